/**
 * What is always true of a ticket's state, checked after every step, before any effect leaves the
 * member. A claim that fails freezes the ticket (`freeze-on-assertion.ts`): a wrong state could make two sites
 * hold it. Nothing a message or a client says may break a claim; such input is refused before.
 */
import { assert } from '../../base/assert.ts';
import { servesAlone } from './sole-holding.ts';
import type { TicketContext } from './turn.ts';
import { isAbstaining } from './lease-times.ts';
import type { DurableTicket, TicketState } from './state.ts';

export function assertSound(
  before: DurableTicket,
  after: TicketState,
  context: TicketContext,
): void {
  assertWordKept(before, after, context);
  assertElectionSound(after, context);
  assertCommitSound(after, context);
  if (context.config.mode === 'automatic') assertLeadershipSound(after, context);
}

/** What this member has said binds it (R4, R5, R11). */
function assertWordKept(
  before: DurableTicket,
  after: TicketState,
  { now, self }: TicketContext,
): void {
  assert(after.term >= before.term, 'the term never falls');
  const { vote } = before;
  if (vote !== null) {
    assert(after.vote !== null, 'a vote is never forgotten');
    assert(after.vote.term >= vote.term, 'no vote goes to a term before the last one');
    assert(
      after.vote.term > vote.term || after.vote.candidate === vote.candidate,
      'there is one vote in each term',
    );
  }
  const { promise } = before;
  if (promise === null || promise.to === self.id || promise.until <= now) return;
  // An old journal may name another promise than the last one (R7).
  if (isAbstaining(before, now)) return;
  if (after.promise === null) return;
  assert(after.promise.to === promise.to, 'a live promise is not given to another member');
  assert(after.promise.until >= promise.until, 'a live promise is never shortened');
}

function assertElectionSound({ election, role, term, vote }: TicketState, context: TicketContext) {
  assert(vote === null || vote.term <= term, 'no vote is in a term above the own one');
  assert(
    context.self.role === 'site' || (role !== 'leader' && role !== 'candidate'),
    'an arbitrator neither leads nor stands for election',
  );
  if (election === null) return;
  assert(role === 'candidate', 'only a candidate has an election');
  assert(election.term === term, 'an election is in the present term');
  assert(vote?.candidate === context.self.id, 'a candidate has voted for itself');
}

function assertCommitSound(state: TicketState, { config }: TicketContext): void {
  const { commit, lease, role, grantRequest, revokeRequest } = state;
  assert(
    grantRequest === null || revokeRequest === null,
    'a grant and a revoke are never under way together',
  );
  if (commit.wanted !== 'granted') return;
  if (config.mode === 'manual')
    assert(role === 'leader', 'a manual ticket is granted to its leader');
  else
    assert(lease !== null || servesAlone(state), 'what is granted in the cluster here has a lease');
}

/** The chain that keeps two sites apart: promise, then lease, then holder (R1, R9). */
function assertLeadershipSound(state: TicketState, { self }: TicketContext): void {
  const { role, term, vote, promise, lease, holder, abstainUntil } = state;
  if (role === 'leader') {
    assert(promise?.to === self.id, 'a leader has promised itself the ticket');
    assert(promise.term === term, "a leader's own promise is of the present term");
    assert(vote?.term === term, 'a leader has voted in its term');
    assert(abstainUntil === null, 'a leader has all its memory');
  }
  if (lease === null) return;
  assert(promise?.to === self.id, 'a lease rests on the own promise');
  assert(lease.term <= term, 'no lease is of a term above the own one');
  const holderId = holder.kind === 'member' ? holder.id : null;
  assert(holderId === self.id, 'the holder of a ticket with a lease here is this member');
}
