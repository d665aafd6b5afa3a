/** The state of DRBD at one host of the model, and of its disk. */
import type { Disk } from '../../../site/data/drbd/decide/state.ts';

/** The writes on a disk, or the generations of its data. */
export interface Chain {
  readonly before: Chain | null;
  readonly length: number;
}

export const extend = (before: Chain | null): Chain => ({
  before,
  length: (before?.length ?? 0) + 1,
});

export function includes(chain: Chain, link: Chain): boolean {
  let at: Chain | null = chain;
  while (at !== null && at.length > link.length) at = at.before;
  return at === link;
}

export interface Platter {
  writes: Chain;
  generation: Chain;
  /** What an attach finds. */
  stored: Disk;
  isPeerOutdated: boolean;
  /** Its bitmap has an identifier. */
  isAhead: boolean;
  /** It may have writes that no generation accounts for. DRBD 9 stores `isPrimary || isCrashed` here. */
  wasPrimary: boolean;
  isBroken: boolean;
}

export interface Node {
  readonly name: string;
  readonly platter: Platter;
  isUp: boolean;
  isPrimary: boolean;
  /** Its writes wait for the fence-peer handler. */
  isSuspended: boolean;
  /** Its writes wait, because it has lost its last disk that was up to date. */
  isStarved: boolean;
  hadData: boolean;
  disk: Disk;
  peerDisk: Disk | null;
  link: 'StandAlone' | 'Connecting' | 'Connected';
  discards: boolean;
  /** Its disk has not met the other one since it was attached, or only after that one had failed. */
  isUncompared: boolean;
  /** DRBD 9: it has lost a connection since it was set up. */
  hasMetPeer: boolean;
  /** DRBD 9: a new device has found that its disk was that of a primary. */
  isCrashed: boolean;
  /** DRBD 9 begins some generations only with the next write. */
  owesGeneration: boolean;
  /** DRBD 9: a standby that has lost its primary calls its disk `Consistent` until then. */
  doubtsUntilMs: number;
  /** The generation that the device has last served, which outlasts its disk. */
  exposed: Chain | null;
  /** A write that the local disk has, and that waits for the peer. */
  pending: Chain | null;
  written: number;
  /** DRBD ignores the answer of a handler from before its last connection. */
  connections: number;
  noticeAtMs: number | null;
  syncedAtMs: number | null;
}

export const hasDisk = ({ disk }: Node): boolean => disk !== 'Diskless';
