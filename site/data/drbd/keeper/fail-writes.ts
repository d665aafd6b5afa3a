/** Makes suspended writes end, so that the service can stop, without letting any of them be acknowledged. */
import { setTimeout as sleep } from 'node:timers/promises';
import { killAll } from '../../../io/kill/kill-all.ts';
import type { DrbdState } from '../decide/state.ts';
import { writeNote } from '../host/notes.ts';
import { ask, eventsOf, stateOf } from '../host/tools.ts';
import { processesUsing, serverInKernel } from '../host/users.ts';

const DRBD_MAJOR = '147';
const DETACH_MS = 10_000;

/** `onProgress` is called between the steps, which together can take longer than a round may. */
export async function failWrites(
  resource: string,
  version: string,
  { volumes }: DrbdState,
  onProgress: () => void,
): Promise<void> {
  const minors = volumes.map(({ minor }) => minor);
  const killUsers = (): boolean =>
    killAll(() => processesUsing(minors.map((minor) => `${DRBD_MAJOR}:${minor}`)));
  if (!version.startsWith('8.')) {
    killUsers();
    return void ask('drbdsetup', 'secondary', '--force', resource);
  }
  // DRBD 8.4 reports a suspended write as a success if the local disk has it, even after a detach. Nobody may be left to hear that.
  const server = serverInKernel();
  if (server !== null)
    throw new Error(
      `the suspended writes of ${resource} cannot be ended, because ${server} could acknowledge them; restore the link of DRBD or the quorum, or reset this host`,
    );
  if (!killUsers()) throw new Error(`cannot kill all processes that use ${resource}`);
  onProgress();
  disconnect(resource);
  // If the disk answers a request after a forced detach, the kernel panics.
  await untilGone(resource, / lower-pending:[1-9]/, 'hangs; reset this host');
  const before = stateOf(resource);
  if (before?.disk === 'UpToDate') writeNote(resource, 'intact', '');
  onProgress();
  for (const { minor, disk } of before?.volumes ?? [])
    if (disk !== 'Diskless') ask('drbdsetup', 'detach', minor, '--force');
  // While a disk is only Failed, a resume gives it a new generation, which DRBD later takes for a split brain.
  await untilGone(resource, / disk:(?!Diskless)/, 'does not detach');
  resumeWrites(minors);
}

async function untilGone(resource: string, event: RegExp, failure: string): Promise<void> {
  for (
    const untilMs = performance.now() + DETACH_MS;
    event.test(eventsOf(resource));
    await sleep(50)
  )
    if (performance.now() > untilMs) throw new Error(`the disk of ${resource} ${failure}`);
}

export function resumeWrites(minors: readonly string[]): void {
  for (const minor of minors) ask('drbdsetup', 'resume-io', minor);
}

/** DRBD 8.4 knows a connection by its two addresses. */
function disconnect(resource: string): void {
  const addresses = [
    ...ask('drbdsetup', 'show', resource).matchAll(/^\s*address\s+(\w+) (\S+);/gm),
  ];
  const [remote, own] = addresses.map(([, family = '', address = '']) => `${family}:${address}`);
  if (own !== undefined && remote !== undefined)
    ask('drbdsetup', 'disconnect', own, remote, '--force');
}
