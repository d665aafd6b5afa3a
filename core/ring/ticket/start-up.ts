/**
 * Starts a ticket from the journal, the state of the cluster and the answers of the other members (R7, R8).
 *
 * A member that has lost its journal abstains: it neither votes nor acks, because it may have forgotten a
 * promise. So does a member whose host was booted anew, because its disk may have been restored from a backup.
 * That ends after one lease, or earlier by the answers to the question of this start: when every other member
 * has answered (after a reboot: every other site), because then no unknown holder is left; or when the holder
 * confirms that it still counts on this member (`backers.ts`), because then it has promised nobody else.
 */
import { type Instant, after } from '../../base/instant.ts';
import { liveHolder } from './holders.ts';
import { servesAlone } from './sole-holding.ts';
import {
  MAX_TERM_JUMP,
  isSite,
  peersOf,
  type Turn,
  broadcast,
  change,
  compose,
  freshNonce,
  persist,
  send,
  tell,
} from './turn.ts';
import type { PeerMessage, StartInput } from './input.ts';
import { askEveryone, isForgetful } from './lost-journal.ts';
import { abstentionEnd, surrenderAt } from './lease-times.ts';
import { startRound } from './round.ts';
import { BACKING } from './backers.ts';
import { type DurableTicket, type StartUp, countedAnew } from './state.ts';
import { commitRevoke, refreshCommit } from './commit-to-cluster.ts';
import { electionAfterLoss, promiseEnd, planFailover } from './election-times.ts';
import { assumeLease } from './gate.ts';

/** Booth sends STATUS once; a lost answer would cost a member without journal a whole lease. */
const QUESTION_REPEAT_MS = 1000;

export function start(turn: Turn, input: StartInput): void {
  const { context } = turn;
  const { now } = context;
  if (input.durable !== null) restore(turn, input.durable, input.isSameBoot);
  if (input.durable === null || !input.isMemoryComplete) abstain(turn, 'lost');
  change(turn, {
    isManual: context.config.mode === 'manual',
    isUnconfirmed: isForgetful(turn.state, input, context),
  });
  judgeStoredGrant(turn, input);
  const isMemoryLost = turn.state.abstainUntil !== null;
  if (!isMemoryLost && !input.isSameBoot) abstain(turn, 'old');
  planFromMemory(turn);
  persist(turn);
  const nonce = freshNonce(turn);
  change(turn, {
    startUp: {
      nonce,
      answered: [],
      proven: [],
      highestTerm: 0,
      isMemoryLost,
      repeatAt: after(now, QUESTION_REPEAT_MS),
    },
  });
  broadcast(turn, question(turn, nonce));
  settleStartUp(turn);
}

/** Repeats the question to the members that have not answered. */
export function repeatQuestion(turn: Turn): void {
  const { startUp } = turn.state;
  if (startUp === null) return;
  const { now } = turn.context;
  change(turn, { startUp: { ...startUp, repeatAt: after(now, QUESTION_REPEAT_MS) } });
  const heard = turn.state.abstainUntil === null ? startUp.answered : startUp.proven;
  const unheard = peersOf(turn.context).filter(({ id }) => !heard.includes(id));
  send(
    turn,
    unheard.map(({ id }) => id),
    question(turn, startUp.nonce),
  );
}

/** Ends the abstention after its time, or earlier by the answers of the other members. */
export function settleStartUp(turn: Turn): void {
  const { state, context } = turn;
  const { abstainUntil } = state;
  const isProven = hasProof(turn);
  const isOver = abstainUntil === null || abstainUntil <= context.now;
  if (!isProven && !isOver) return;
  if (abstainUntil !== null) endAbstention(turn, abstainUntil, isProven);
  change(turn, { startUp: null });
}

/** Only a site can hold the ticket; but after a lost journal the arbitrators may know the highest term. */
function hasProof({ state: { startUp }, context }: Turn): boolean {
  if (startUp === null) return false;
  const { proven, isMemoryLost } = startUp;
  const isAsked = ({ role }: { readonly role: string }): boolean => role === 'site' || isMemoryLost;
  return peersOf(context).every((peer) => proven.includes(peer.id) || !isAsked(peer));
}

function endAbstention(turn: Turn, abstainUntil: Instant, isProven: boolean): void {
  const { state, context } = turn;
  const { now } = context;
  const how = isProven
    ? 'the other members confirmed that it has forgotten no promise'
    : 'every promise that it may have forgotten has expired';
  tell(turn, 'info', {
    event: 'abstention-ended',
    message: `this member votes again: ${how}`,
    fields: { isProven },
  });
  // This member may have voted in any term that another member has reached.
  const highestTerm = state.startUp?.highestTerm ?? 0;
  if (highestTerm > 0) closeTerms(turn, highestTerm);
  const { plannedElection } = state;
  change(turn, {
    abstainUntil: null,
    // An election that waited for the end of the abstention starts now.
    plannedElection:
      plannedElection?.at === abstainUntil ? { ...plannedElection, at: now } : plannedElection,
  });
  // A lease that this member has forgotten may have ended only now.
  if (!isProven) assumeLease(turn, now);
  persist(turn);
  if (state.isUnconfirmed && state.holder.kind === 'nobody') askEveryone(turn, null);
}

function restore(turn: Turn, durable: DurableTicket, isSameBoot: boolean): void {
  // R7: instants of before the reboot are invalid.
  change(turn, isSameBoot ? durable : countedAnew(durable, turn.context.now));
  if (!isSameBoot && durable.abstainUntil !== null) abstain(turn, 'lost');
}

/** `old`: the journal is whole, but may be that of a backup. */
function abstain(turn: Turn, memory: 'lost' | 'old'): void {
  const { now, config, members } = turn.context;
  if (members.length < 2 || config.mode === 'manual') return;
  const until = abstentionEnd(now, config);
  change(turn, { abstainUntil: until });
  const seconds = ((until - now) / 1000).toFixed(1);
  const [level, why, who] =
    memory === 'lost'
      ? (['warning', 'no journal of earlier votes', 'member'] as const)
      : (['info', 'the journal may come from a backup, as after any reboot', 'site'] as const);
  tell(turn, level, {
    event: 'abstaining',
    message: `${why}: this member votes again in ${seconds} s, or when every other ${who} has answered`,
    fields: { leftMs: Math.round(until - now) },
  });
}

/** After a boot, a holder without a lease first gives the other members the time to object. */
const awaitsObjections = (turn: Turn, { cluster, isSameBoot }: StartInput): boolean =>
  servesAlone(turn.state) || (cluster?.granted === true && isManualHolder(turn) && !isSameBoot);

/** R8: a grant that the cluster has at start stays only if the journal has a lease that still runs. */
function judgeStoredGrant(turn: Turn, input: StartInput): void {
  const { cluster } = input;
  if (!isSite(turn.context)) return;
  takeOverTerm(turn, cluster?.term ?? 0);
  const isGranted = cluster?.granted === true;
  if (awaitsObjections(turn, input)) return change(turn, { lease: null });
  if (isGranted && (isLeaseLive(turn) || isManualHolder(turn))) {
    const { commit } = turn.state;
    change(turn, { commit: { ...commit, wanted: 'granted', stored: 'granted' } });
    // The last renewal before the restart may not have reached the cluster (R14).
    refreshCommit(turn);
    return;
  }
  if (isGranted) {
    change(turn, { commit: { ...turn.state.commit, stored: 'granted' } });
    tell(turn, 'warning', {
      event: 'stored-grant-suspect',
      message:
        'the ticket is still granted in the cluster here, but its lease is not known to be valid; revoking it',
    });
  }
  // R15: a damaged journal may lack the revoke that the cluster has stored.
  if (!isLeaseLive(turn) || turn.state.isUnconfirmed) change(turn, { lease: null });
  if (isGranted || cluster === null || mayGrantBeUnderWay(turn, input)) {
    keepOwnWord(turn);
    commitRevoke(turn);
  } else change(turn, { commit: { ...turn.state.commit, stored: 'revoked' } });
}

/** The last process may have sent the cluster a grant that it still stores. The journal of a backup does not know of it. */
const mayGrantBeUnderWay = (turn: Turn, { isSameBoot }: StartInput): boolean =>
  !isSameBoot || turn.state.abstainUntil !== null || isOwnWordLive(turn);

/** Promises the ticket to this member itself, so that it helps no other site before the revoke is stored (R5, R8). */
function keepOwnWord(turn: Turn): void {
  const { state, context } = turn;
  if (state.promise !== null || context.config.mode === 'manual') return;
  const until = abstentionEnd(context.now, context.config);
  const spanMs = until - context.now;
  change(turn, { promise: { to: context.self.id, term: state.term, until, spanMs } });
}

/**
 * Takes a higher term from the cluster if the journal was lost. A term that is very far ahead is damaged:
 * the other members would refuse all messages with it (R11).
 */
function takeOverTerm(turn: Turn, term: number): void {
  const jump = term - turn.state.term;
  if (jump > 0 && jump <= MAX_TERM_JUMP) change(turn, { term });
}

const isOwnTicket = ({ state: { holder }, context }: Turn): boolean =>
  holder.kind === 'member' && holder.id === context.self.id;

const isManualHolder = (turn: Turn): boolean =>
  turn.context.config.mode === 'manual' && isOwnTicket(turn);

const isLeaseLive = ({ state, context }: Turn): boolean =>
  state.lease !== null && surrenderAt(state.lease.until, context.commitMarginMs) > context.now;

export const isOwnWordLive = ({ state, context }: Turn): boolean =>
  state.promise !== null &&
  state.promise.to === context.self.id &&
  state.promise.until > context.now;

/** Resumes the role that this member had before the restart. */
function planFromMemory(turn: Turn): void {
  const { state, context } = turn;
  const { now, config, self } = context;
  const { holder } = state;
  if (holder.kind !== 'member' || !isSite(context)) {
    change(turn, { role: holder.kind === 'member' ? 'follower' : 'init' });
    return;
  }
  const isOwn = holder.id === self.id;
  if (config.mode === 'manual') {
    change(turn, { role: isOwn ? 'leader' : 'follower', claims: [holder.id] });
    if (isOwn) startRound(turn, 'heartbeat');
    return;
  }
  change(turn, { role: 'follower' });
  if (holder.successor !== undefined) return planFailover(turn);
  if (isOwn && state.lease !== null) {
    turn.why = 'this member restarted before its lease expired';
    change(turn, { plannedElection: { at: now, reason: 'reacquire' } });
    return;
  }
  const at = electionAfterLoss(promiseEnd(state, now), context, config.timeoutMs);
  change(turn, { plannedElection: { at, reason: isOwn ? 'reacquire' : 'ticket-lost' } });
}

export function recordAnswer(turn: Turn, message: PeerMessage): void {
  const { startUp } = turn.state;
  if (startUp === null || message.request !== 'status') return;
  // R7: this member may have promised the ticket to the holder that the answer names, and forgotten it.
  // Such an answer does not end the abstention, and the question is repeated.
  const holder = liveHolder(turn.state, turn.context.now);
  const isKnownAsOwn =
    message.leader === turn.context.self.id && isOwnTicket(turn) && !startUp.isMemoryLost;
  const isClear = message.leader === null || message.leader === holder || isKnownAsOwn;
  const isProof = message.isMarked && message.options === startUp.nonce && isClear;
  const proven = isProof ? withMember(startUp.proven, message.from) : startUp.proven;
  const isBacked = isProof && message.result === BACKING && message.leader === message.from;
  change(turn, {
    startUp: {
      ...startUp,
      answered: withMember(startUp.answered, message.from),
      proven: isBacked ? peersOf(turn.context).map(({ id }) => id) : proven,
      highestTerm: Math.max(startUp.highestTerm, message.term),
    },
  });
}

const withMember = (members: StartUp['answered'], id: PeerMessage['from']): StartUp['answered'] =>
  members.includes(id) ? members : [...members, id];

/** Rules out all terms in which this member may have voted and forgotten it. */
function closeTerms(turn: Turn, term: number): void {
  const { state } = turn;
  if (state.vote !== null && state.vote.term >= term) return;
  change(turn, { term: Math.max(state.term, term), vote: { term, candidate: null } });
}

export const question = (turn: Turn, nonce: number) =>
  compose(turn, { command: 'status', options: nonce });
