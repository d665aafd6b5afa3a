/** Reads the proxy for HTTPS requests from an environment. */

/** As curl does, takes `proxy:3128` for an HTTP proxy. Empty: none. */
export function httpsProxyIn({
  https_proxy: lower,
  HTTPS_PROXY: upper,
}: NodeJS.ProcessEnv): string {
  const proxy = lower ?? upper ?? '';
  return proxy === '' || proxy.includes('://') ? proxy : `http://${proxy}`;
}
