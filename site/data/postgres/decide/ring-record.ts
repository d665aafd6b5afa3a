/** What a keeper knows of the ring and of the other keepers. */
import type { KeeperNote } from '../documents/notes.ts';
import { serialOfSealed } from '../documents/secrets.ts';
import { areNeighbours } from '../../../../core/ring/config/locations.ts';
import type { KeeperView } from '../../../../core/ring/member/keeper-requests.ts';
import { type ComingMove } from '../../../../core/ring/member/keeper-requests.ts';
import { floorOf, type DataFloor } from './data-floor.ts';
import { slotName } from './names.ts';

export interface Site {
  readonly address: string;
  /** The name of its replication slot, and the beginning of the name of its standby. */
  readonly slot: string;
  readonly isBehind: boolean;
  /** It is in the same location as this site. */
  readonly isNeighbour?: boolean;
  /** Messages of its daemon arrive here. */
  readonly isPresent: boolean;
  /** Its daemon answers, and its keeper writes notes or is about to. */
  readonly isNoteExpected: boolean;
  readonly isRemoved: boolean;
  /** Its keeper writes no notes. */
  readonly isTooOld: boolean;
  /** Its server was released, or has never been set up. */
  readonly hasNoServer?: boolean;
  /** The serial of the secret that its note claims to be sealed with, also if this site cannot open it. */
  readonly sealedWith?: number;
  readonly note: KeeperNote | null;
}

export interface RingRecord {
  readonly self: Site;
  readonly others: readonly Site[];
  readonly holder: Site | null;
  /** The fencing token; null: this site may not run the service. */
  readonly token: number | null;
  readonly generation: number;
  /** The ticket is held without a quorum. */
  readonly isProvisional: boolean;
  readonly floor: DataFloor | null;
  readonly isWaived: boolean;
  /** An operator has forced the ticket to this site, although its host differs. */
  readonly isForced?: boolean;
  readonly takesFloor: boolean;
  readonly move: ComingMove | null;
}

/** null: the daemon is not that of a site. */
export function ringRecordOf(
  view: KeeperView,
  open: (note: string) => KeeperNote | null,
): RingRecord | null {
  const { copies, floor } = view;
  const own = copies.sites.find(({ isSelf }) => isSelf);
  const sites = copies.sites.map(({ address, isBehind, isAnswering, isSelf }, index): Site => {
    const { isRemoved = false, isTooOld = true, isOverdue = false, note } = view.sites[index] ?? {};
    return {
      address,
      slot: slotName(address),
      isBehind,
      isNeighbour: areNeighbours(copies.sites[index], own),
      // The daemon of an earlier release keeps running for a while during an upgrade.
      isPresent:
        view.sites[index]?.isPresent ?? (isAnswering || (note !== undefined && !isOverdue)),
      isNoteExpected: view.sites[index]?.isNoteExpected === true,
      isRemoved,
      isTooOld,
      hasNoServer: view.sites[index]?.hasNoServer === true,
      sealedWith: serialOfSealed(note ?? ''),
      note: note === undefined || isSelf ? null : open(note),
    };
  });
  const self = sites[copies.sites.findIndex(({ isSelf }) => isSelf)];
  if (self === undefined) return null;
  return {
    self,
    others: sites.filter((one) => one !== self),
    holder: sites.find(({ address }) => address === copies.holder) ?? null,
    token: copies.isGranted ? copies.token : null,
    generation: copies.generation,
    isProvisional: copies.isProvisional === true,
    floor: floor === undefined ? null : floorOf(floor),
    isWaived: view.isFloorWaived,
    isForced: view.isForced === true,
    takesFloor: view.takesFloor,
    move: view.move ?? null,
  };
}
