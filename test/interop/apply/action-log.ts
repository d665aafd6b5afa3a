/** Dummy resources that log their actions at each site, so that a test can check the order afterwards. */
import type { Lab } from '../../lab/lab.ts';

export const ACTION_LOG = '/run/actions';

/** A resource for a list in YAML. Resources with the same `state` find each other running, like two mounts of one volume. */
export const logged = (name: string, state: string, more = ''): string =>
  `{ name: ${name}, agent: ocf:geobooth:dummy, parameters: { state: /run/${state}, log: ${ACTION_LOG} }, operations: { stop: { timeout: 4s } }${more} }`;

/** The starts and stops at a host since the last call. */
export async function takeActions<Name extends string>(
  hosts: Lab<Name>,
  host: Name,
): Promise<string[]> {
  const { stdout } = await hosts.run(host, `cat ${ACTION_LOG}; : >${ACTION_LOG}`);
  return stdout.split('\n').filter((line) => /^(?:start|stop) /.test(line));
}

/** The actions that left `app` running without its volume. Both ran before, and the names of volumes begin with `volume`. */
export function actionsWithoutVolume(actions: readonly string[]): string[] {
  const isRunning = { app: true, volume: true };
  return actions.filter((line) => {
    const [, action, resource] = /^(start|stop) (app|volume)/.exec(line) ?? [];
    if (resource !== 'app' && resource !== 'volume') return false;
    isRunning[resource] = action === 'start';
    return isRunning.app && !isRunning.volume;
  });
}
