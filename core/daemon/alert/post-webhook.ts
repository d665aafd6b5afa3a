/**
 * Sends one message to a webhook. The build puts this module into a separate file, so that
 * the HTTP client is loaded only when there is an event to send.
 */
import { createSecureContext, type SecureContext } from 'node:tls';
import { EnvHttpProxyAgent, request } from 'undici';
import { ok, type Result } from '../../base/problem.ts';
import type { WebhookMessage } from '../../ring/alert/webhook.ts';
import { errnoText } from '../../host/errno.ts';
import { httpsProxyIn } from '../../host/https-proxy.ts';
import { isUntrustedCertificate, trustedAuthorities } from '../../host/trusted-authorities.ts';

/** Time from the connection to the end of the answer. */
const POST_MS = 10_000;
const ANSWER_BYTES_MAX = 64 << 10;

export interface WebhookRoute {
  /** `webhook-ca`; null: not set. */
  readonly authoritiesPath: string | null;
  /** Has the proxy settings. */
  readonly environment: NodeJS.ProcessEnv;
}

/** null: accepted; else the reason. Does not follow redirects, as the signature is for this receiver. */
export async function postWebhook(
  url: string,
  message: WebhookMessage,
  route: WebhookRoute,
): Promise<string | null> {
  const isSecure = new URL(url).protocol === 'https:';
  const context = isSecure ? contextFor(route) : ok(null);
  if (!context.ok) return `webhook-ca: ${context.error}`;
  const httpsProxy = isSecure ? httpsProxyIn(route.environment) : '';
  // The address of a proxy may hold a password, so no message repeats it.
  if (httpsProxy !== '' && !URL.canParse(httpsProxy)) return 'HTTPS_PROXY is not a valid address';
  const tls = {
    timeout: POST_MS,
    ...(context.value === null ? {} : { secureContext: context.value }),
  };
  const { no_proxy: lower, NO_PROXY: upper } = route.environment;
  let agent: EnvHttpProxyAgent | undefined;
  try {
    agent = new EnvHttpProxyAgent({
      headersTimeout: POST_MS,
      bodyTimeout: POST_MS,
      pipelining: 1,
      httpProxy: '',
      httpsProxy,
      noProxy: lower ?? upper ?? '',
      connect: tls,
      requestTls: tls,
      proxyTls: tls,
    });
    return await send(url, message, agent);
  } catch (thrown) {
    return `${failureText(thrown)}${httpsProxy === '' ? '' : ' (HTTPS_PROXY is set)'}`;
  } finally {
    await agent?.destroy();
  }
}

async function send(
  url: string,
  { headers, body: sent }: WebhookMessage,
  dispatcher: EnvHttpProxyAgent,
): Promise<string | null> {
  const signal = AbortSignal.timeout(POST_MS);
  const options = { method: 'POST', dispatcher, signal, headers, body: sent } as const;
  const { statusCode, body } = await request(url, options);
  // The answer is not used. Without this listener an answer that breaks off would end the process.
  body.on('error', () => undefined);
  await body.dump({ limit: ANSWER_BYTES_MAX }).catch(() => undefined);
  return statusCode >= 200 && statusCode < 300
    ? null
    : `it answered with status ${String(statusCode)}`;
}

let last: { readonly text: string; readonly context: SecureContext } | null = null;

/** Parsing a whole store keeps the daemon busy, so that is repeated only when the store has changed. */
function contextFor({ authoritiesPath, environment }: WebhookRoute): Result<SecureContext, string> {
  const ca = trustedAuthorities(authoritiesPath, environment);
  if (!ca.ok) return ca;
  const text = ca.value.join('');
  if (last?.text !== text) last = { text, context: createSecureContext({ ca: [...ca.value] }) };
  return ok(last.context);
}

function failureText(thrown: unknown): string {
  const cause = thrown instanceof Error && thrown.cause !== undefined ? thrown.cause : thrown;
  const hint = isUntrustedCertificate(cause)
    ? '; name its authority with webhook-ca in NAME.local.conf'
    : '';
  return `${errnoText(cause)}${hint}`;
}
