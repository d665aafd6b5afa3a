/**
 * The ring remembers what every current copy of the data has, so that a site which returns with older or other data does not run the
 * service (R23). Like the record of copies, the floor travels with every message, so the winner of an election knows the last one that
 * a quorum has stored. It is a record of its own, so a member that keeps no floors cannot erase one.
 */
import type { MemberId } from '../../base/address.ts';
import { isNewer } from '../wire/copies.ts';
import type { PeerMessage } from './input.ts';
import {
  change,
  compose,
  MAX_TERM_JUMP,
  peersOf,
  persistRenewal,
  send,
  type Turn,
} from './turn.ts';

/** A floor from any other message reaches the disk with the next promise, which every heartbeat renews. */
export function hearFloor(turn: Turn, { command, request, handover }: PeerMessage): void {
  const [{ floor, term }, heard] = [turn.state, handover.floor];
  if (!heard || !isNewer(heard, floor) || heard.term - term > MAX_TERM_JUMP) return;
  change(turn, { floor: heard });
  if (command === 'ack' && request === null && turn.context.isJournalUsable) persistRenewal(turn);
}

/**
 * Sends the floor in an ack that answers no request, which members of every release otherwise ignore. A heartbeat would renew the
 * promises and so delay a failover, and would rewrite the lease in the cluster each time.
 */
export function announceFloor(turn: Turn): void {
  const peers = peersOf(turn.context).map(({ id }) => id);
  send(
    turn,
    peers.filter((id) => turn.context.markedPeers.has(id)),
    compose(turn, { command: 'ack' }),
  );
  persistRenewal(turn);
}

export function storeFloor(turn: Turn, value: string, waivedFor: MemberId | null = null): void {
  const { floor, term } = turn.state;
  change(turn, {
    floor: { term, serial: floor?.term === term ? floor.serial + 1 : 0, waivedFor, value },
  });
}

/** Called by the winner of an election. The waiver lasts until a keeper stores the next floor. */
export function waiveFloorIfForced(turn: Turn): void {
  const { floor, term, grantRequest, sole } = turn.state;
  if (
    floor !== undefined &&
    floor.term <= term &&
    (grantRequest?.isForced === true || sole !== undefined)
  )
    storeFloor(turn, floor.value, turn.context.self.id);
}
