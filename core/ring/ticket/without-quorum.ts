/**
 * An operator can let the last site run the service without a quorum (R22).
 *
 * 1. The site grants the ticket in its cluster without a lease, also after a reboot (`keepServing`).
 * 2. It declares that it will never stop, so every member that hears of it starts nothing (`gate.ts`). It supports no other site.
 * 3. When every other site has shown that it did not serve meanwhile (`hearOtherSite`), it stands for election. The holding
 *    ends when its cluster has stored the first lease.
 *
 * If another site has served meanwhile, both sides stay as they are until an operator chooses.
 */
import type { MemberId } from '../../base/address.ts';
import { isBehind } from '../wire/copies.ts';
import { isLeaseless } from '../wire/leaseless.ts';
import { commitRevoke, commitWithoutLease } from './commit-to-cluster.ts';
import { planFailover } from './election-times.ts';
import { abandonElection, standForElection } from './election.ts';
import { lastLedTerm } from './gate.ts';
import { beginStepDown } from './give-away.ts';
import { survivorToYieldTo } from './holders.ts';
import type { CopyInput, PeerMessage } from './input.ts';
import { loseLeadership } from './lease-expiry.ts';
import { onRevokeRequest } from './revoke-requests.ts';
import { otherSiteIds, type SoleHolding } from './sole-holding.ts';
import {
  answer,
  broadcast,
  change,
  compose,
  isSiteId,
  nameOf,
  persist,
  tell,
  type Turn,
} from './turn.ts';

/** Begins the holding. If it has begun already, the operator confirms that the data of this site counts. */
export function holdAlone(turn: Turn): void {
  const { state, context } = turn;
  const { sole, copies, lease, commit } = state;
  const isRunning = commit.wanted === 'granted' && commit.stored === 'granted';
  const kept = isRunning ? (sole?.token ?? lease?.since) : undefined;
  const token = kept ?? Math.max(state.term, lastLedTerm(state.gate, null)) + 1;
  // An operator can overrule only the rivals that status has shown.
  const { sinceEpochMs, wasBehind } =
    sole?.rivals.length === 0
      ? sole
      : { sinceEpochMs: Math.round(context.epochMs), wasBehind: isBehind(copies, context.self.id) };
  turn.why = 'an operator granted it without a quorum';
  tell(turn, 'error', {
    event: 'granted-without-quorum',
    message:
      'this site runs the service without a quorum; keep the lost members switched off unless they can reach this site, or the service may run twice',
  });
  change(turn, {
    role: 'follower',
    term: Math.max(state.term, token),
    isTermContested: true,
    lease: null,
    round: null,
    election: null,
    plannedElection: null,
    nextRenewalAt: null,
    isSteppingDown: false,
    sole: {
      sinceEpochMs,
      token,
      generation: sole?.generation ?? copies?.generation ?? null,
      wasBehind,
      isRevoked: false,
      cleared: [],
      rivals: [],
    },
  });
  persist(turn);
  commitWithoutLease(turn);
}

/** Runs at the end of each step. */
export function keepServing(turn: Turn): void {
  const { sole, lease, commit } = turn.state;
  if (sole === undefined) return yieldToSurvivor(turn);
  if (lease !== null) {
    const isEnforced = commit.leaseUntil !== null && !commit.isInFlight && commit.failures === 0;
    if (isEnforced || sole.isRevoked) rejoin(turn, sole);
    return;
  }
  const isInForce =
    commit.wanted === 'granted' &&
    commit.leaseUntil === null &&
    (commit.isInFlight || commit.stored === 'granted');
  if (!sole.isRevoked && !isInForce && commit.retryAt === null && !isJustBooted(turn))
    commitWithoutLease(turn);
}

/** Otherwise a holder that was only cut off would keep its lease, and the ticket could never become an ordinary one again. */
function yieldToSurvivor(turn: Turn): void {
  const { role, isSteppingDown, revokeRequest } = turn.state;
  const site =
    role === 'leader' && !isSteppingDown && revokeRequest === null ? survivorToYieldTo(turn) : null;
  if (site !== null)
    beginStepDown(turn, `${nameOf(turn.context, site)} runs the service without a quorum`);
}

/** The journal may come from a backup, so the other members get the time to say that the holding has ended. */
const isJustBooted = ({ state: { abstainUntil }, context: { now, config } }: Turn): boolean =>
  abstainUntil !== null &&
  now < abstainUntil - config.expireMs + ROLL_CALL_TIMEOUTS * config.timeoutMs;

export const ROLL_CALL_TIMEOUTS = 2;

/** No client has this number. */
const NO_CLIENT = 0;

function rejoin(turn: Turn, { isRevoked }: SoleHolding): void {
  change(turn, { sole: undefined, nextRenewalAt: turn.context.now });
  persist(turn);
  tell(turn, 'info', {
    event: 'quorum-restored',
    message: 'a quorum has acknowledged this site, so the ticket is an ordinary one again',
  });
  if (isRevoked) onRevokeRequest(turn, NO_CLIENT);
}

/** Called every `timeout`. The question carries the declaration of this site, and each answer carries that of its sender. */
export function seekQuorum(turn: Turn): void {
  const { state, context } = turn;
  if (state.sole === undefined || state.role === 'leader' || state.election !== null) return;
  const { cleared } = state.sole;
  if (otherSiteIds(context).every((id) => cleared.includes(id))) standForElection(turn, 'admin');
  else broadcast(turn, compose(turn, { command: 'status' }));
}

export function hearOtherSite(turn: Turn, message: PeerMessage): void {
  const { state, context } = turn;
  const { sole } = state;
  const { from } = message;
  if (sole === undefined) return;
  const echo = message.handover.statements.find(({ site }) => site === context.self.id);
  const hasEnded =
    state.abstainUntil !== null &&
    echo !== undefined &&
    !isLeaseless(echo) &&
    echo.term > state.term;
  if (hasEnded) return withdraw(turn, 'its journal is older than what the ring remembers');
  const verdict = isSiteId(context, from)
    ? verdictOn(message, sole, { self: context.self.id, isInformed: isLeaseless(echo) })
    : null;
  if (verdict === null || sole[verdict].includes(from)) return;
  const others = {
    cleared: sole.cleared.filter((id) => id !== from),
    rivals: sole.rivals.filter((id) => id !== from),
  };
  change(turn, { sole: { ...sole, ...others, [verdict]: [...others[verdict], from] } });
  if (context.isJournalUsable) persist(turn);
  if (verdict === 'cleared') return;
  if (state.election !== null) abandonElection(turn);
  const site = nameOf(context, from);
  tell(turn, 'error', {
    event: 'rival-site',
    message: `${site} has also run the service, and may have data that this site lacks; an operator must choose between them: see "geo status"`,
    fields: { site },
  });
}

/** null: the message proves nothing. */
function verdictOn(
  { from, command, leader, handover }: PeerMessage,
  sole: SoleHolding,
  { self, isInformed }: { readonly self: MemberId; readonly isInformed: boolean },
): 'cleared' | 'rivals' | null {
  const { statements, copies, servedEpochS } = handover;
  // booth, and releases before 0.1.0-third, show only whether they hold the ticket now.
  if (copies === undefined)
    return command !== 'my-index' ? null : leader === from ? 'rivals' : 'cleared';
  const own = statements.find(({ site }) => site === from);
  if (own === undefined || !isInformed) return null;
  // The time is rounded down to seconds, which must not hide a holder that runs the service now.
  const hasServed =
    own.state === 'held'
      ? (servedEpochS ?? Infinity) * 1000 + 1000 > sole.sinceEpochMs
      : (servedEpochS ?? 0) * 1000 > sole.sinceEpochMs;
  const hasOtherWrites =
    !sole.wasBehind && servedEpochS !== 0 && isBehind(copies ?? undefined, self);
  if (hasServed || hasOtherWrites || isLeaseless(own)) return 'rivals';
  return own.state === 'stopped' ? 'cleared' : null;
}

/** With a rival, the operator has chosen that site. Without one, this site has the newest data, so it keeps the others waiting. */
export function revokeAlone(turn: Turn, sole: SoleHolding, request: number): void {
  const { grantRequest, revokeRequest } = turn.state;
  if (revokeRequest !== null || !turn.context.isJournalUsable)
    return answer(turn, request, 'failed', true);
  if (grantRequest !== null) answer(turn, grantRequest.id, 'failed', true);
  tell(turn, 'info', { event: 'revoke-requested', message: 'an operator revokes the ticket' });
  change(turn, {
    grantRequest: null,
    revokeRequest: { id: request, tellMoreAt: null, electedTerm: null, isLocal: true },
  });
  if (sole.rivals.length > 0) return withdraw(turn, 'an operator has chosen another site');
  turn.why = 'an operator revoked it at this site';
  change(turn, { sole: { ...sole, isRevoked: true } });
  persist(turn);
  commitRevoke(turn);
}

function withdraw(turn: Turn, why: string): void {
  turn.why = why;
  tell(turn, 'warning', {
    event: 'step-down',
    message: `releasing the ticket: ${why}`,
    fields: { term: turn.state.term },
  });
  change(turn, { sole: undefined, servedEpochMs: undefined });
  loseLeadership(turn);
  commitRevoke(turn);
  planFailover(turn);
  persist(turn);
}

/** No other copy can be current, because no quorum could store that it has fallen behind again. */
export function changeCopyAlone(
  turn: Turn,
  sole: SoleHolding,
  { request, wanted, token }: CopyInput,
): void {
  if (sole.isRevoked) return answer(turn, request, 'redirect', true);
  if (token !== null && token !== sole.token) return answer(turn, request, 'term-outdated', true);
  if ((wanted.kind !== 'behind' && wanted.kind !== 'generation') || !turn.context.isJournalUsable)
    return answer(turn, request, 'failed', true);
  const generation = Math.max(
    sole.generation ?? 0,
    wanted.kind === 'generation' ? wanted.value : 0,
  );
  // The record that a new leader is just sending to its quorum lacks this change.
  if (turn.state.role === 'leader' && generation !== sole.generation)
    return answer(turn, request, 'failed', true);
  change(turn, { sole: { ...sole, generation } });
  persist(turn);
  answer(turn, request, 'success', true);
}
