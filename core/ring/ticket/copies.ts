/**
 * The ring remembers which sites lack writes that the service has acknowledged, so that none of them takes over (R20).
 *
 * 1. Only the holder changes the record, and a change counts when a quorum has acknowledged it (`copy-requests.ts`).
 * 2. Every message carries the newest record that its sender knows, and the receiver stores it before it answers
 *    (`hearCopies`). Any two quorums share a member, so the votes of an election include every change that counts.
 * 3. A site that is behind in the newest record does not accept its election (`copyObjection`).
 * 4. The winner stores the record again under its own term (`adoptCopies`). Otherwise a change that its predecessor had
 *    sent to only a few members could replace it later.
 */
import type { MemberId } from '../../base/address.ts';
import { BEHIND_MAX, type Copies, isBehind, isNewer } from '../wire/copies.ts';
import type { PeerMessage } from './input.ts';
import { meetsEveryQuorum } from './quorum.ts';
import { copiesInForce, otherSiteIds } from './sole-holding.ts';
import { MAX_TERM_JUMP, type Turn, change, isSiteId, persist, tell } from './turn.ts';

/** Keeps the record of a message if it is newer. */
export function hearCopies(turn: Turn, { handover: { copies: heard } }: PeerMessage): void {
  const { copies, role, term } = turn.state;
  if (heard === undefined || heard === null || !isNewer(heard, copies)) return;
  if (heard.term - term > MAX_TERM_JUMP) return;
  change(turn, { copies: heard });
  // A leader never drops a mark because of an earlier holder, because the service may rely on it already.
  if (role === 'leader' && heard.term <= term)
    storeCopies(turn, { behind: [...(copies?.behind ?? []), ...heard.behind] });
  if (turn.context.isJournalUsable) persist(turn);
}

/** Makes the next version of the record, as the leader of the present term. */
export function storeCopies(
  turn: Turn,
  part: Partial<Pick<Copies, 'behind' | 'generation'>>,
): void {
  const { state, context } = turn;
  const { copies, term } = state;
  const others = [...new Set(part.behind ?? copies?.behind)].filter((id) => id !== context.self.id);
  // A removed site keeps its mark while there is room, because it may return with its old data.
  const behind = others
    .toSorted((a, b) => Number(isSiteId(context, b)) - Number(isSiteId(context, a)))
    .slice(0, BEHIND_MAX);
  const serial = copies?.term === term ? copies.serial + 1 : 0;
  const generation = Math.max(part.generation ?? 0, copies?.generation ?? 0);
  change(turn, { copies: { term, serial, behind, generation } });
}

/** Called by the winner of an election, before its first heartbeat. */
export function adoptCopies(turn: Turn): void {
  const { copies, term, sole } = turn.state;
  const provisional = copiesInForce(turn.state, otherSiteIds(turn.context));
  if (sole !== undefined && provisional !== undefined) return storeCopies(turn, provisional);
  if (copies === undefined || copies.term > term) return;
  if (isBehind(copies, turn.context.self.id))
    tell(turn, 'error', {
      event: 'copy-forced',
      message:
        'an operator forced the grant although the copy at this site is behind: the writes that it lacks are lost',
    });
  storeCopies(turn, {});
}

export const BEHIND_TEXT = 'the copy of the data at this site is behind';

/** Why a site with enough votes must not take the ticket; null: its copy is current. `sure`: voters with a whole memory. */
export function copyObjection(
  { state: { copies }, context }: Turn,
  sure: readonly MemberId[],
  missing: readonly MemberId[],
): string | null {
  if (copies === undefined) return null;
  if (isBehind(copies, context.self.id)) return BEHIND_TEXT;
  return missing.length === 0 || meetsEveryQuorum(context, sure)
    ? null
    : 'too many members are silent or have lost their journals to know whether the copy of the data at this site is current';
}

/** A candidate of a release before 0.1.0-third would not notice that it is behind, so the voter has to refuse. */
export const isUnawareAndBehind = ({ state }: Turn, { from, handover }: PeerMessage): boolean =>
  handover.copies === undefined && isBehind(state.copies, from);
