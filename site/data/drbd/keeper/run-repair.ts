/** Connects DRBD, or attaches its disks. */
import { attachesAlone } from '../decide/failed-writes.ts';
import type { Repair } from '../decide/repair.ts';
import { hasCrashedIn, isVersionNine, type DrbdState, type Volume } from '../decide/state.ts';
import { readNote, writeNote } from '../host/notes.ts';
import { ask, eventsOf, run } from '../host/tools.ts';

export interface Damaged {
  readonly resource: string;
  readonly version: string;
  readonly drbd: DrbdState;
  /** Ends when the keeper is not reading the state of DRBD. */
  readonly untilUnobserved: () => Promise<unknown>;
}

export const runRepair = (repair: Repair, damaged: Damaged): Promise<void> =>
  repair.endsWith('attach')
    ? attach(damaged, repair === 'disconnect-and-attach')
    : connect(damaged, repair);

/** A primary of DRBD 9 refuses to let a peer leave that has no disk, and so cannot mark itself as outdated. */
async function disconnect({ resource, version, drbd }: Damaged): Promise<void> {
  const options = isVersionNine(version) && drbd.disk === 'Diskless' ? ['--force'] : [];
  if (drbd.link !== 'alone') await run('drbdadm', '--', ...options, 'disconnect', resource);
}

async function forgetPeer({ resource, drbd }: Damaged): Promise<void> {
  if (drbd.peerId !== null) await run('drbdsetup', 'del-peer', resource, drbd.peerId);
}

async function connect(damaged: Damaged, repair: Repair): Promise<void> {
  const { resource, version } = damaged;
  if (repair === 'connect-afresh') await forgetPeer(damaged);
  else await disconnect(damaged);
  const options = repair === 'connect-and-discard' ? ['--discard-my-data'] : [];
  try {
    await run('drbdadm', '--', ...options, 'connect', resource);
  } catch (thrown) {
    if (!isVersionNine(version)) throw thrown;
    // DRBD 9 connects only to a peer that has been set up with its addresses, and an interrupted command can leave that undone.
    await run('drbdadm', 'adjust', '--skip-disk', resource);
  }
}

async function attach(damaged: Damaged, disconnects: boolean): Promise<void> {
  const { resource, version, drbd } = damaged;
  const lost = drbd.volumes.filter(({ disk }) => disk === 'Diskless');
  const isAlone = attachesAlone(version, drbd);
  if (isAlone && (await hasCrashed(resource, lost))) return startAfresh(damaged, lost);
  if (isAlone || disconnects) await disconnect(damaged);
  for (const { number } of lost) await run('drbdadm', 'attach', `${resource}/${number}`);
}

/** It throws while a disk cannot be read, so that no disconnect pauses the holder in vain. */
async function hasCrashed(resource: string, lost: readonly Volume[]): Promise<boolean> {
  for (const { number } of lost)
    if (hasCrashedIn(await run('drbdadm', 'get-gi', `${resource}/${number}`))) return true;
  return false;
}

/** The resource stays up, because an agent would count that as a failure, and the other volumes would lose their state. */
async function startAfresh(damaged: Damaged, lost: readonly Volume[]): Promise<void> {
  const { resource } = damaged;
  await disconnect(damaged);
  await damaged.untilUnobserved();
  for (const { number, minor } of lost) {
    writeNote(resource, 'deleted', `${minor} ${number}`);
    ask('drbdsetup', 'del-minor', minor);
    restoreDeletedVolume(resource);
  }
  await forgetPeer(damaged);
  await run('drbdadm', 'adjust', resource);
}

/** Each round begins with this, because it would take a resource that lacks a volume for complete. */
export function restoreDeletedVolume(resource: string): void {
  const [minor, number] = readNote(resource, 'deleted')?.split(' ') ?? [];
  if (minor === undefined || number === undefined) return;
  const events = eventsOf(resource);
  if (events.includes('exists resource ') && !events.includes(` minor:${minor} `))
    ask('drbdsetup', 'new-minor', resource, minor, number);
  writeNote(resource, 'deleted', null);
}
