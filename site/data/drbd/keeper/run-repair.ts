/** Connects DRBD, or attaches its disks. */
import { needsFreshStart } from '../decide/failed-writes.ts';
import type { Repair } from '../decide/repair.ts';
import { hasCrashedIn, type DrbdState, type Volume } from '../decide/state.ts';
import { ask, run } from '../host/tools.ts';

export interface Damaged {
  readonly resource: string;
  readonly version: string;
  readonly drbd: DrbdState;
  /** Ends when the keeper is not reading the state of DRBD. */
  readonly untilUnobserved: () => Promise<unknown>;
}

export async function runRepair(repair: Repair, damaged: Damaged): Promise<void> {
  const { resource, version, drbd } = damaged;
  const isAttach = repair.endsWith('attach');
  const lost = drbd.volumes.filter(({ disk }) => disk === 'Diskless');
  const isFresh = isAttach && needsFreshStart(version, drbd) && (await hasCrashed(resource, lost));
  if ((isFresh || repair !== 'attach') && drbd.link !== 'alone')
    await run('drbdadm', 'disconnect', resource);
  if (isFresh) await startAfresh(damaged, lost);
  else if (isAttach)
    for (const { number } of lost) await run('drbdadm', 'attach', `${resource}/${number}`);
  else {
    const options = repair === 'connect' ? [] : ['--discard-my-data'];
    await run('drbdadm', '--', ...options, 'connect', resource);
  }
}

/** It throws while a disk cannot be read. */
async function hasCrashed(resource: string, lost: readonly Volume[]): Promise<boolean> {
  for (const { number } of lost)
    if (hasCrashedIn(await run('drbdadm', 'get-gi', `${resource}/${number}`))) return true;
  return false;
}

/** The resource stays up, because an agent would count that as a failure, and the other volumes would lose their state. */
async function startAfresh(damaged: Damaged, lost: readonly Volume[]): Promise<void> {
  const { resource, drbd } = damaged;
  // A round that missed a volume would take the resource for complete.
  await damaged.untilUnobserved();
  for (const { number, minor } of lost) {
    ask('drbdsetup', 'del-minor', minor);
    ask('drbdsetup', 'new-minor', resource, minor, number);
  }
  if (drbd.peerId !== null) await run('drbdsetup', 'del-peer', resource, drbd.peerId);
  await run('drbdadm', 'adjust', resource);
}
