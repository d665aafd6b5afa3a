/**
 * A write that fails while the link is dead may have reached the primary's disk alone. DRBD 8.4 finds it in the activity log of a disk
 * that a primary has lost. DRBD 9 skips the resync if both hosts remember their last connection, and have the same generation of the data.
 */
import type { KeeperFacts } from './facts.ts';
import { isVersionNine, type DrbdState } from './state.ts';

export type FailingStep = 'begin-generation' | 'detach' | 'demote' | 'resume';

/**
 * Ends the suspended writes of a primary that is disconnected. The generation comes first, because nothing would repeat it after the
 * demotion. It would vouch for a volume that has failed (`isAhead`), so such a primary gives up its other disks too.
 */
export function failingSteps(version: string, { disk }: DrbdState): readonly FailingStep[] {
  if (!isVersionNine(version)) return ['detach', 'resume'];
  // DRBD 9.2.21 suspends a primary without a disk again after each resume.
  return disk === 'UpToDate' ? ['begin-generation', 'demote'] : ['detach', 'demote'];
}

/**
 * Whether a disk is attached without a connection. With one, DRBD 9 can skip the resync after a crash, or make both hosts its source. A
 * disk that a primary has lost also gets a new device, as after a boot. Both would end a service that runs here, or that needs another
 * volume of this host. A generation has then begun without the lost disk.
 */
export const attachesAlone = (version: string, drbd: DrbdState): boolean =>
  isVersionNine(version) &&
  !drbd.isPrimary &&
  !(drbd.isPeerPrimary && drbd.peerDisk !== 'UpToDate');

/**
 * Whether only a first connection would resynchronise this disk. After a crash, it counts the blocks of its activity log, but has no
 * generation of its own. That is still so after a connection to a peer that had no disk.
 */
export const needsFirstConnection = (drbd: DrbdState, facts: KeeperFacts): boolean =>
  isVersionNine(facts.version) &&
  drbd.volumes.some(({ disk }) => disk === 'UpToDate' || disk === 'Consistent') &&
  drbd.peerDisk === null &&
  drbd.outOfSyncBytes > 0 &&
  !(drbd.isPrimary || facts.isConfirmed || facts.isAhead);
