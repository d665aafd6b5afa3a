/**
 * After a lost journal a member may have forgotten that an operator revoked the ticket, or how long the service of the
 * last holder may run (R9). The word of the candidate is not enough, because a candidate may have missed the same. So
 * the member helps no site to take the ticket over until the last state of the ticket is confirmed (R15):
 *
 * * by the holder, while its lease runs: then nobody has revoked the ticket;
 * * by so many members with a whole memory that one of them must know of a revoke;
 * * by an operator, who grants the ticket.
 *
 * A new member has a lost journal in this sense (R26).
 */
import { type Instant, after } from '../../base/instant.ts';
import type { MemberId } from '../../base/address.ts';
import type { Reason } from '../wire/message.ts';
import { liveHolder } from './holders.ts';
import type { PeerMessage, StartInput } from './input.ts';
import { isAbstaining } from './lease-times.ts';
import type { TicketState, LastStateQuestion } from './state.ts';
import {
  type TicketContext,
  nameOf,
  peersOf,
  type Turn,
  change,
  compose,
  freshNonce,
  persist,
  send,
  tell,
} from './turn.ts';
import { meetsEveryQuorum } from './quorum.ts';
import { areEnoughHeard, isBeingAdded } from './former-members.ts';

const REPEAT_MS = 1000;
/** In an answer to STATUS: its sender does not know the last state of the ticket. */
export const UNSURE: Reason = 'local-fail';
/**
 * To a member that is being added: every quorum of the former members includes the sender, so its answer is enough (R26).
 * Releases up to 0.6.0 send `admin` to every such member, however little they know, so that proves nothing.
 */
const KNOWS_ALL: Reason = 'reacquire';

/** This member does not know the last state of the ticket: it is new, has lost its journal, or waits for former members. */
export const isInDoubt = ({ isUnconfirmed, unheard }: TicketState): boolean =>
  isUnconfirmed || unheard !== undefined;

/** Whether this member may have forgotten a revoke when it starts. */
export const isForgetful = (
  { isUnconfirmed }: TicketState,
  { durable, isMemoryComplete, areRevokesKnown = isMemoryComplete }: StartInput,
  { config, members }: TicketContext,
): boolean =>
  config.mode === 'automatic' &&
  members.length > 1 &&
  (isUnconfirmed || durable === null || !areRevokesKnown);

/**
 * True if this member must not help `site` to take the ticket over. Then it asks all others for the last state,
 * so that it can help when the site tries again.
 */
export function mustNotHelp(turn: Turn, site: MemberId): boolean {
  const { state, context } = turn;
  if (!isInDoubt(state)) return false;
  const name = nameOf(context, site);
  tell(turn, (state.lastState?.wantedBy ?? null) === null ? 'warning' : 'debug', {
    event: 'takeover-refused',
    message: `${name} wants to take the ticket over, but ${unknownText(state)}; this member supports the takeover when enough other members report that it was not, or when an operator grants the ticket: ${grantCommand(context.config.name, name)}`,
  });
  askEveryone(turn, site);
  return true;
}

export function askEveryone(turn: Turn, wantedBy: MemberId | null): void {
  const peers = peersOf(turn.context).map(({ id }) => id);
  ask(turn, peers, wantedBy);
}

export const unknownText = ({ isUnconfirmed }: TicketState): string =>
  isUnconfirmed
    ? 'this member is new or has lost its journal, and cannot know whether the ticket was revoked'
    : 'the members have changed, and only members that do not answer can know whether data is behind, or whether the ticket was revoked';

export const grantCommand = (ticket: string, site: string): string => `geo grant ${ticket} ${site}`;

/** The site that cannot take the ticket over because of this member; null: none, or the ticket is held or revoked. */
export function helplessSite(state: TicketState, now: Instant): MemberId | null {
  const { holder, lastState } = state;
  if (!isInDoubt(state) || holder.kind === 'nobody' || liveHolder(state, now) !== null) return null;
  return lastState?.wantedBy ?? null;
}

/**
 * Asks a holder that this member has just acknowledged. Nobody needs to be asked in the term in which an operator has granted
 * it the ticket. A booth daemon cannot repeat the number, so it is believed.
 */
export function askHolder(
  turn: Turn,
  { from, isMarked, term }: Pick<PeerMessage, 'from' | 'isMarked' | 'term'>,
): void {
  const { lastAdminRequest: grant } = turn.state;
  if (!isInDoubt(turn.state)) return;
  const isGrantedNow = grant?.from === from && grant.term === term;
  if (isMarked && !isGrantedNow) ask(turn, [from], null);
  else confirmAll(turn);
}

/** The holder may have answered before a quorum acknowledged it, or the answer was lost. */
export function askHolderAgain(turn: Turn): void {
  const { state, context } = turn;
  if (state.lastState === null) return;
  change(turn, { lastState: { ...state.lastState, repeatAt: null } });
  const holder = liveHolder(state, context.now);
  if (holder !== null && holder !== context.self.id) ask(turn, [holder], null);
}

function ask(turn: Turn, to: readonly MemberId[], wantedBy: MemberId | null): void {
  const { state, context } = turn;
  // Answers that were given earlier may be older than the last ack that this member has forgotten.
  if (isAbstaining(state, context.now)) return;
  const before = state.lastState ?? {
    number: freshNonce(turn),
    knownBy: [],
    wholeAt: [],
    wantedBy: null,
  };
  change(turn, {
    lastState: {
      ...before,
      wantedBy: wantedBy ?? before.wantedBy,
      repeatAt: after(context.now, REPEAT_MS),
    },
  });
  send(turn, to, compose(turn, { command: 'status', options: before.number }));
}

/** An answer to STATUS may confirm the last state of the ticket. */
export function hearLastState(turn: Turn, message: PeerMessage): void {
  const { lastState, startUp } = turn.state;
  const { from, leader, isMarked, options, reason } = message;
  if (!isInDoubt(turn.state)) return;
  const isAnswer = isMarked && options === lastState?.number;
  const isSure = isMarked && reason !== UNSURE;
  if (isSure && options !== 0 && (isAnswer || options === startUp?.nonce)) {
    if (leader === from) return confirmAll(turn);
    if (reason === KNOWS_ALL && turn.state.isUnconfirmed) return confirm(turn);
  }
  // booth repeats no number, and refuses the failover of a revoked ticket by itself.
  if (lastState !== null && (isAnswer || !isMarked)) countAnswer(turn, lastState, message);
}

function countAnswer(
  turn: Turn,
  lastState: LastStateQuestion,
  { from, isMarked, reason, handover }: PeerMessage,
): void {
  const isSure = isMarked && reason !== UNSURE;
  const isWhole = isSure || !isMarked || (handover.isSure && handover.copies !== undefined);
  const knownBy = isSure ? [...new Set([...lastState.knownBy, from])] : lastState.knownBy;
  const wholeAt = isWhole ? [...new Set([...lastState.wholeAt, from])] : lastState.wholeAt;
  change(turn, { lastState: { ...lastState, knownBy, wholeAt } });
  const { isUnconfirmed, unheard } = turn.state;
  const whole = isUnconfirmed ? wholeAt : [...wholeAt, turn.context.self.id];
  if (unheard !== undefined && areEnoughHeard(unheard, whole, knownBy))
    settle(turn, { unheard: undefined });
  // A quorum acknowledges each revoke, maybe with this member. Without `knownBy` there is none: one of them knows.
  if (!isUnconfirmed) return;
  if (meetsEveryQuorum(turn.context, knownBy)) confirm(turn);
}

const confirm = (turn: Turn): void => settle(turn, { isUnconfirmed: false });

const confirmAll = (turn: Turn): void => settle(turn, { isUnconfirmed: false, unheard: undefined });

function settle(turn: Turn, known: Partial<Pick<TicketState, 'isUnconfirmed' | 'unheard'>>): void {
  change(turn, known);
  if (!isInDoubt(turn.state)) change(turn, { lastState: null });
  persist(turn);
}

/**
 * Whether this member knows the last state of the ticket, for its answer to a STATUS. `toldTerms`: what
 * the answer says of a revoke; null: nothing.
 */
export function sureness(
  { state, context }: Turn,
  { from, handover }: PeerMessage,
  toldTerms: number | null,
): Reason {
  const { holder, lease, role } = state;
  if (lease !== null) return 'none';
  const isRevokeHidden = holder.kind === 'nobody' && toldTerms === null;
  // A leader without a lease has only won an election: an older revoke may still reach its voters.
  if (isInDoubt(state) || isRevokeHidden || role === 'leader') return UNSURE;
  const [present = [], former = []] = context.lists;
  const isNew = isBeingAdded(context, from);
  if (isNew && meetsEveryQuorum({ lists: [former] }, [context.self.id])) return KNOWS_ALL;
  // R26: a member without a journal counts answers by the new list, which asks for too few if that is the shorter one.
  const isCounting = isNew || !handover.isSure || handover.copies === undefined;
  return isCounting && present.length < former.length ? UNSURE : 'none';
}
