/** Makes suspended writes end, so that the service can stop, without letting any of them be acknowledged. */
import { setTimeout as sleep } from 'node:timers/promises';
import { killAll } from '../../../io/kill/kill-all.ts';
import { failingSteps } from '../decide/failed-writes.ts';
import { isAheadIn, isVersionNine, type DrbdState } from '../decide/state.ts';
import { writeNote } from '../host/notes.ts';
import { ask, eventsOf, stateOf } from '../host/tools.ts';
import { processesUsing, serverInKernel } from '../host/users.ts';

const DRBD_MAJOR = '147';
const DETACH_MS = 10_000;

/** `onProgress` is called between the steps, which together can take longer than a round may. */
export async function failWrites(
  resource: string,
  version: string,
  { volumes, peerId }: DrbdState,
  onProgress: () => void,
): Promise<void> {
  // DRBD reports a suspended write as a success if the local disk has it, even after a detach or a demotion. Nobody may be left to hear that.
  const server = serverInKernel();
  if (server !== null)
    throw new Error(
      `the suspended writes of ${resource} cannot be ended, because ${server} could acknowledge them; restore the link of DRBD or the quorum, or reset this host`,
    );
  if (!killAll(() => processesUsing(volumes.map(({ minor }) => `${DRBD_MAJOR}:${minor}`))))
    throw new Error(`cannot kill all processes that use ${resource}`);
  onProgress();
  if (!isVersionNine(version)) disconnectByAddresses(resource);
  else if (peerId !== null) ask('drbdsetup', 'disconnect', resource, peerId, '--force');
  // If the disk answers a request after a forced detach, the kernel panics.
  await untilGone(resource, / lower-pending:[1-9]/, 'hangs; reset this host');
  const drbd = stateOf(resource);
  if (drbd === null) return;
  for (const step of failingSteps(version, drbd)) {
    onProgress();
    if (step === 'begin-generation') beginGeneration(resource, drbd);
    if (step === 'demote') ask('drbdsetup', 'secondary', '--force', resource);
    if (step === 'detach') await detach(resource, drbd);
    if (step === 'resume') resumeWrites(drbd.volumes.map(({ minor }) => minor));
  }
}

/** After a second one, DRBD would have to copy the whole disk. */
function beginGeneration(resource: string, { volumes, peerId }: DrbdState): void {
  for (const { number, minor } of volumes)
    if (peerId === null || !isAheadIn(ask('drbdsetup', 'get-gi', resource, peerId, number)))
      ask('drbdsetup', 'new-current-uuid', minor);
}

async function detach(resource: string, { disk, volumes }: DrbdState): Promise<void> {
  if (disk === 'UpToDate') writeNote(resource, 'intact', '');
  for (const volume of volumes)
    if (volume.disk !== 'Diskless') ask('drbdsetup', 'detach', volume.minor, '--force');
  // While a disk is only Failed, a resume gives it a new generation, which DRBD later takes for a split brain.
  await untilGone(resource, / disk:(?!Diskless)/, 'does not detach');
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
function disconnectByAddresses(resource: string): void {
  const addresses = [
    ...ask('drbdsetup', 'show', resource).matchAll(/^\s*address\s+(\w+) (\S+);/gm),
  ];
  const [remote, own] = addresses.map(([, family = '', address = '']) => `${family}:${address}`);
  if (own !== undefined && remote !== undefined)
    ask('drbdsetup', 'disconnect', own, remote, '--force');
}
