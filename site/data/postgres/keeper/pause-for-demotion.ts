/** The keeper's part of `agent/demotion.ts`. */
import { confirmPause, demotionOf, endPause } from '../agent/demotion.ts';
import { writeKeeperState } from '../agent/keeper-process.ts';
import type { ObserveHost } from './host-watch.ts';
import { inspectNow } from './observe.ts';
import type { KeeperParts } from './perform.ts';

/** The action wakes the keeper when it has finished, but not if it is killed. */
const CHECK_MS = 500;

interface Pausing {
  /** No action of the keeper is running. */
  readonly isIdle: boolean;
  readonly observeHost: ObserveHost;
  readonly sleep: (spanMs: number) => Promise<void>;
}

/** True: it has paused. The server may have been stopped meanwhile, so the keeper must continue like a new one. */
export async function pauseForDemotion(
  { watched, link }: KeeperParts,
  { isIdle, observeHost, sleep }: Pausing,
): Promise<boolean> {
  const { resource } = watched;
  const asked = demotionOf(resource);
  if (asked === null) return false;
  if (!asked.isKeeperPaused) {
    const isMove = link.view()?.move !== undefined;
    if (!isMove) endPause(resource);
    if (!isMove || !isIdle) return false;
    await inspectNow(watched);
    const inspected = watched.inspectionFailure === null ? watched.inspected : null;
    watched.beforeDemotion = inspected && { inspected, atMs: performance.now() };
    // This discards a running check of the host, which the shutdown would make fail.
    observeHost(null, { ring: null, intent: 'stopped' });
    confirmPause(resource, asked);
  }
  while (demotionOf(resource)?.pid === asked.pid) {
    writeKeeperState(resource, { condition: 'changing', canPromote: true, reason: '' });
    await sleep(CHECK_MS);
  }
  return true;
}
