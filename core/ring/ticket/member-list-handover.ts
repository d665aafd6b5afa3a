/**
 * Takes over what a quorum of the former members knows of a ticket, when the present ones begin to decide without it
 * (R18). A revoke, an election or a holder that this member has missed would be forgotten otherwise: the next quorum may
 * have none of the members that remember it.
 */
import { loseElection } from './election.ts';
import type { RingChangedInput } from './input.ts';
import { type Turn, change, persist } from './turn.ts';
import { rankOf } from './successor.ts';
import { meetsEveryQuorum } from './quorum.ts';

export function onRingChanged(turn: Turn, input: RingChangedInput): void {
  const { highestTerm, revokedTerm } = input;
  const { role, lease, holder, election, plannedElection } = turn.state;
  // The holder has a quorum of both lists behind it, and knows all of this.
  if (role === 'leader' || lease !== null) return;
  if (election !== null) loseElection(turn, highestTerm, 'the members of the ring have changed');
  const { state } = turn;
  const isRevoked =
    revokedTerm !== null && (holder.kind === 'unknown' || rankOf(holder) <= revokedTerm);
  const reason = state.plannedElection?.reason ?? plannedElection?.reason;
  change(turn, {
    term: Math.max(state.term, highestTerm),
    // Somebody may have been elected in that very term.
    isTermContested: state.isTermContested || highestTerm >= state.term,
    ...(isRevoked ? { holder: { kind: 'nobody', term: revokedTerm } } : {}),
    ...(isRevoked && reason !== 'admin' ? { plannedElection: null } : {}),
  });
  noteUnheard(turn, input);
  persist(turn);
}

/** R26: an operator may have ended the change although the members that know most were never heard. */
function noteUnheard(turn: Turn, { former, added, heard }: RingChangedInput): void {
  const { state, context } = turn;
  const { id } = context.self;
  // An operator has chosen the data of a site that serves without a quorum. A member with a new address has left its former ring.
  if (context.config.mode === 'manual' || state.sole !== undefined || !former.includes(id)) return;
  if (meetsEveryQuorum({ lists: [former] }, state.isUnconfirmed ? heard : [...heard, id])) return;
  change(turn, {
    unheard: { lists: [...(state.unheard?.lists ?? []), former], added },
    lastState: null,
  });
}
