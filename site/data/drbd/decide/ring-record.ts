/** What a keeper knows of the ring, and of the keeper at the other site. */
import { parseJsonObject } from '../../../../core/base/json.ts';
import type { KeeperView } from '../../../../core/ring/member/keeper-requests.ts';
import { NO_FLOOR } from '../../../../core/ring/wire/floor.ts';

/** What a keeper tells the other one. It holds no secret. */
export interface KeeperNote {
  /** It is the primary, on a disk of its own. */
  readonly serves: boolean;
  /** It holds the ticket, and the service may run on its own disk. DRBD 9 lets even an older disk overwrite one that offers to discard. */
  readonly isSource: boolean;
  /** It is connected, and its disk is up to date. */
  readonly isCurrent: boolean;
  /** See `countsDifference`. */
  readonly differs: boolean;
  /** DRBD keeps dropping the connection, as it does in a split brain. */
  readonly isRefused: boolean;
  /** See `KeeperFacts`. */
  readonly isProven: boolean;
}

export interface Site {
  readonly address: string;
  readonly isBehind: boolean;
  /** Its cluster does not have the resource. */
  readonly hasNoKeeper: boolean;
  /** null: there is no recent one. */
  readonly note: KeeperNote | null;
}

export interface RingRecord {
  readonly self: Site;
  readonly others: readonly Site[];
  /** null: this site holds the ticket, or none does. */
  readonly otherHolder: Site | null;
  /** The fencing token; null: this site may not run the service. */
  readonly token: number | null;
  /** When the resources of this site begin to stop, unless the lease is renewed; null: that is not known. */
  readonly stopsInMs: number | null;
  /** The ticket is held without a quorum, so nothing can be stored, and all other sites count as behind. */
  readonly isProvisional: boolean;
  /** An operator has forced the ticket to this site. */
  readonly isForced: boolean;
  /** null: no keeper of DRBD has stored one. */
  readonly floor: string | null;
  readonly takesFloor: boolean;
  /** The id of a move that waits for this keeper. */
  readonly move: string | null;
}

/** The floors of PostgreSQL begin with 01. */
const FORMAT = '02';

/**
 * The record of copies cannot say that the holder is behind, which it is while it works from the disk of its peer. So the floor names that
 * site; null: none. It is a stored format (docs/protocol.md#the-floor).
 */
export const floorWithout = (address: string | null): string =>
  `${FORMAT}${Buffer.from(address ?? '').toString('hex')}`
    .padEnd(NO_FLOOR.length, '0')
    .slice(0, NO_FLOOR.length);

function noteIn(text: string): KeeperNote {
  const { serves, isSource, isCurrent, differs, isRefused, isProven } = parseJsonObject(text);
  return {
    serves: serves === true,
    isSource: isSource === true,
    isCurrent: isCurrent === true,
    differs: differs === true,
    isRefused: isRefused === true,
    isProven: isProven === true,
  };
}

/** null: the daemon is not that of a site. */
export function ringRecordOf(view: KeeperView): RingRecord | null {
  const { copies, floor } = view;
  const sites = copies.sites.map(({ address, isBehind }, index): Site => {
    const { note, isOverdue, hasNoServer = false } = view.sites[index] ?? {};
    const isRecent = note !== undefined && isOverdue !== true;
    return { address, isBehind, hasNoKeeper: hasNoServer, note: isRecent ? noteIn(note) : null };
  });
  const self = sites[copies.sites.findIndex(({ isSelf }) => isSelf)];
  if (self === undefined) return null;
  const others = sites.filter((one) => one !== self);
  return {
    self,
    others,
    otherHolder: others.find(({ address }) => address === copies.holder) ?? null,
    token: copies.isGranted ? copies.token : null,
    stopsInMs: view.stopsInMs ?? null,
    isProvisional: copies.isProvisional === true,
    isForced: copies.isGranted && view.isFloorWaived,
    floor: floor?.startsWith(FORMAT) === true ? floor : null,
    takesFloor: view.takesFloor,
    move: view.move?.id ?? null,
  };
}
