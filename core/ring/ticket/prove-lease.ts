/**
 * A holder that has reason to doubt its lease proves it: it renews at once, and keeps the ticket only if a quorum
 * acknowledges that within `timeout`. The reasons: this host stood still (`member/suspend-detection.ts`), or a newer holder's
 * message was refused because of its time. A healthy holder pays one more renewal, at most one a `timeout`.
 */
import { after, earlier } from '../../base/instant.ts';
import { isRightHere, yieldTo } from './follower.ts';
import { lastLedTerm } from './gate.ts';
import type { RefusedClaim } from './input.ts';
import { sendHeartbeat } from './leader-renewal.ts';
import { termOfRight } from './lease-times.ts';
import { planAfterLoss } from './lease-expiry.ts';
import { MAX_TERM_JUMP, type Turn, change, isSiteId, nameOf, persist, tell } from './turn.ts';

export function doubtLease(turn: Turn, why: string): void {
  const { lease, role, doubtedAt } = turn.state;
  const { now, config, commitMarginMs, isJournalUsable } = turn.context;
  if (config.mode === 'manual' || !isRightHere(turn)) return;
  if (doubtedAt !== null && after(doubtedAt, config.timeoutMs) > now) return;
  change(turn, { doubtedAt: now });
  if (lease !== null) {
    const until = after(now, config.timeoutMs + commitMarginMs);
    change(turn, { lease: { ...lease, until: earlier(lease.until, until) } });
    const seconds = (config.timeoutMs / 1000).toFixed(1);
    tell(turn, 'warning', {
      event: 'lease-doubted',
      message: `${why}: this site gives the ticket up unless a quorum acknowledges it within ${seconds} s`,
      fields: { term: lease.term },
    });
  }
  // The acks that are on their way may be older than the doubt.
  if (role === 'leader' && isJournalUsable) sendHeartbeat(turn);
}

/** Another site has led since the lease here began, so that lease was broken: this host must have been suspended. */
export function heedLaterHolder(turn: Turn): void {
  const { gate, lease, term } = turn.state;
  const ledTerm = lastLedTerm(gate, turn.context.self.id);
  if (!isRightHere(turn) || ledTerm <= (lease?.since ?? term)) return;
  yieldTo(turn, gate.declarations.find((one) => one.term === ledTerm)?.site ?? null, ledTerm);
  planAfterLoss(turn, 'reacquire');
  persist(turn);
}

/**
 * A message of a newer holder, refused because of its time. Nobody can have repeated a heartbeat from the future, so
 * the clocks here are behind; an old one may be a copy.
 */
export function onRefusedClaim(turn: Turn, { from, term, isFromTheFuture }: RefusedClaim): void {
  const { state, context } = turn;
  if (context.config.mode === 'manual' || !isRightHere(turn) || !isSiteId(context, from)) return;
  if (term <= termOfRight(state) || term - state.term > MAX_TERM_JUMP) return;
  if (!isFromTheFuture) return doubtLease(turn, `${nameOf(context, from)} is in a later term`);
  yieldTo(turn, from, term);
  planAfterLoss(turn, 'reacquire');
  persist(turn);
}
