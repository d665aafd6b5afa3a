/**
 * After a lost journal a member may have forgotten that an operator revoked the ticket, or how long the service of the
 * last holder may run (R9). The word of the candidate is not enough, because a candidate may have missed the same. So
 * the member helps no site to take the ticket over until the last state of the ticket is confirmed (R15):
 *
 * * by the holder, while its lease runs: then nobody has revoked the ticket;
 * * by so many members with a whole memory that one of them must know of a revoke;
 * * by an operator, who grants the ticket.
 */
import { type Instant, after } from '../../base/instant.ts';
import type { MemberId } from '../../base/address.ts';
import type { Reason } from '../wire/message.ts';
import { liveHolder } from './holders.ts';
import type { PeerMessage, StartInput } from './input.ts';
import { isAbstaining } from './lease-times.ts';
import type { TicketState } from './state.ts';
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

const REPEAT_MS = 1000;
/** In an answer to STATUS: its sender does not know the last state of the ticket. */
const UNSURE: Reason = 'local-fail';
/**
 * The same to a member that an operator is just adding. Until the change of the list ends, a revoke needs a quorum of
 * the former list (R18). The new member is not in it, so it cannot have forgotten a revoke that counts.
 */
const NEW_HERE: Reason = 'admin';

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
  if (!state.isUnconfirmed) return false;
  const name = nameOf(context, site);
  tell(turn, (state.lastState?.wantedBy ?? null) === null ? 'warning' : 'debug', {
    event: 'takeover-refused',
    message: `${name} wants to take the ticket over, but ${unknownText}; this member supports the takeover when enough other members report that it was not, or when an operator grants the ticket: ${grantCommand(context.config.name, name)}`,
  });
  askEveryone(turn, site);
  return true;
}

export function askEveryone(turn: Turn, wantedBy: MemberId | null): void {
  const peers = peersOf(turn.context).map(({ id }) => id);
  ask(turn, peers, wantedBy);
}

export const unknownText =
  'this member is new or has lost its journal, and cannot know whether the ticket was revoked';

export const grantCommand = (ticket: string, site: string): string =>
  `geo booth ticket grant ${ticket} ${site}`;

/** The site that cannot take the ticket over because of this member; null: none, or the ticket is held or revoked. */
export function helplessSite(state: TicketState, now: Instant): MemberId | null {
  const { holder, isUnconfirmed, lastState } = state;
  if (!isUnconfirmed || holder.kind === 'nobody' || liveHolder(state, now) !== null) return null;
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
  const { isUnconfirmed, lastAdminRequest: grant } = turn.state;
  if (!isUnconfirmed) return;
  const isGrantedNow = grant?.from === from && grant.term === term;
  if (isMarked && !isGrantedNow) ask(turn, [from], null);
  else confirm(turn);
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
  const before = state.lastState ?? { number: freshNonce(turn), knownBy: [], wantedBy: null };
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
  const { isUnconfirmed, lastState, startUp } = turn.state;
  const { from, leader, isMarked, options, reason } = message;
  if (!isUnconfirmed || !isMarked || options === 0 || reason === UNSURE) return;
  const isAnswer = options === lastState?.number;
  const isProof = leader === from || reason === NEW_HERE;
  if (isProof && (isAnswer || options === startUp?.nonce)) return confirm(turn);
  if (!isAnswer || lastState.knownBy.includes(from)) return;
  const knownBy = [...lastState.knownBy, from];
  change(turn, { lastState: { ...lastState, knownBy } });
  // A quorum acknowledges each revoke, maybe with this member. Without `knownBy` there is none: one of them knows.
  if (meetsEveryQuorum(turn.context, knownBy)) confirm(turn);
}

function confirm(turn: Turn): void {
  change(turn, { isUnconfirmed: false, lastState: null });
  persist(turn);
}

/**
 * Whether this member knows the last state of the ticket, for its answer to the STATUS of `asker`. `toldTerms`: what
 * the answer says of a revoke; null: nothing.
 */
export function sureness(
  { state, context }: Turn,
  asker: MemberId,
  toldTerms: number | null,
): Reason {
  const { holder, isUnconfirmed, lease, role } = state;
  if (lease !== null) return 'none';
  const isRevokeHidden = holder.kind === 'nobody' && toldTerms === null;
  // A leader without a lease has only won an election: an older revoke may still reach its voters.
  if (isUnconfirmed || isRevokeHidden || role === 'leader') return UNSURE;
  const [, former] = context.lists;
  return former?.includes(asker) === false ? NEW_HERE : 'none';
}
