/** What members ask and tell each other about a ticket outside of elections: STATUS, and its answer MY_INDEX. */
import { heedCall, isCall } from './call-for-takeover.ts';
import { BACKING, isBacking } from './backers.ts';
import { liveHolder } from './holders.ts';
import type { PeerMessage } from './input.ts';
import { hearLastState, sureness, isInDoubt } from './lost-journal.ts';
import { learnHolder } from './learn-holder.ts';
import { leftMs } from './lease-times.ts';
import { repeatClaim } from './manual.ts';
import { isOwnWordLive, question, recordAnswer, settleStartUp } from './start-up.ts';
import type { TicketState } from './state.ts';
import { type Turn, change, compose, persist, send } from './turn.ts';
import { rankOf } from './successor.ts';

const MS_PER_TERM = 1000;
const TERMS_TOLD_MAX = 2000;

/** Always answers STATUS, with the holder if its lease may still run. */
export function onStatus(turn: Turn, message: PeerMessage): void {
  const { state, context } = turn;
  const isHere = state.role === 'leader';
  const leader = isHere ? context.self.id : liveHolder(state, context.now);
  const terms = message.isMarked && leader === null ? termsSinceRevoke(turn) : null;
  // The asking member may have acked this site and forgotten it: the answer must not end its abstention (R7).
  const isOwnWordBinding = !isHere && isOwnWordLive(turn);
  const leftOrTermsMs =
    leader === null
      ? (terms ?? 0) * MS_PER_TERM
      : leftMs(state.promise?.until ?? null, context.now);
  send(
    turn,
    [message.from],
    compose(turn, {
      command: 'my-index',
      request: 'status',
      options: isOwnWordBinding ? 0 : message.options,
      leader,
      result: isBacking(turn, message.from) ? BACKING : terms === null ? 'success' : 'ticket-idle',
      reason: message.isMarked ? sureness(turn, message, terms) : 'none',
      // The leader's promise to itself lasts longer than its lease and than acks that are still on their way.
      validForMs: leftOrTermsMs,
    }),
  );
  repeatClaim(turn, message.from);
  // The asking member has just started, so it may have missed the question of this one.
  const { startUp } = state;
  if (startUp !== null && !startUp.answered.includes(message.from))
    send(turn, [message.from], question(turn, startUp.nonce));
}

/** Learns from MY_INDEX what another member knows. That alone never starts an election. */
export function onMyIndex(turn: Turn, message: PeerMessage): void {
  if (isCall(message)) return heedCall(turn, message);
  learnHolder(turn, message);
  recordAnswer(turn, message);
  const { role, election, plannedElection } = turn.state;
  const term = revokedTermIn(message);
  // The term must not change during an election or while this site leads.
  const isFree = role !== 'leader' && election === null && isRevokeNews(turn.state, term);
  if (message.result === 'ticket-idle' && isFree) {
    change(turn, {
      holder: { kind: 'nobody', term },
      term: Math.max(turn.state.term, term),
      isTermContested: true,
      plannedElection: plannedElection?.reason === 'admin' ? plannedElection : null,
    });
    persist(turn);
  }
  // The grant of a manual ticket needs no vote that would tell it, and an older term than theirs is ignored by the others.
  if (turn.context.config.mode === 'manual' && turn.state.role !== 'leader')
    change(turn, { term: Math.max(turn.state.term, message.term) });
  hearLastState(turn, message);
  settleStartUp(turn);
}

/** The term of the revoke that an answer "idle" tells. */
export const revokedTermIn = ({
  term,
  validForMs,
}: Pick<PeerMessage, 'term' | 'validForMs'>): number =>
  Math.max(0, term - Math.round(validForMs / MS_PER_TERM));

/** Without its journal a member may know of a holder only from somebody who has missed the revoke. */
function isRevokeNews(state: TicketState, term: number): boolean {
  const { holder, lease } = state;
  if (holder.kind === 'unknown') return true;
  return (
    isInDoubt(state) &&
    lease === null &&
    (holder.kind === 'member' ? rankOf(holder) <= term : holder.term < term)
  );
}

/**
 * How many terms ago the ticket was revoked, for a member that has lost its journal. It cannot use the
 * term of the message, because a heartbeat of that term may be on its way. The number travels in the
 * field for the lease, which is free then; null if it does not fit.
 */
function termsSinceRevoke({ state }: Turn): number | null {
  if (state.holder.kind !== 'nobody') return null;
  const terms = state.term - state.holder.term;
  return terms <= TERMS_TOLD_MAX ? terms : null;
}
