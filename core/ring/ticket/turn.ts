/**
 * The working data of one `step`: the state as it changes, the effects so far, and the member's surroundings. All parts of
 * the state machine change the state, persist, send and log through the functions of this file.
 */
import type { LogEvent } from '../../base/log-event.ts';
import type { MemberId } from '../../base/address.ts';
import type { ResultCode } from '../wire/message.ts';
import { copyState } from './copy-state.ts';
import type { OutgoingMessage, TicketEffect } from './effect.ts';
import { liveHolder, manualHolder, shownHolder } from './holders.ts';
import type { PeerMessage } from './input.ts';
import { type TicketState, durableOf } from './state.ts';
import type { Instant } from '../../base/instant.ts';
import type { Random } from '../../base/random.ts';
import type { RingMember, TicketConfig } from '../config/model.ts';
import { successorIn } from './successor.ts';

export interface Turn {
  state: TicketState;
  readonly context: TicketContext;
  readonly effects: TicketEffect[];
  /** Why the state changes; goes into the log line about it and into the history. */
  why: string;
  /** Set if this member learns late of a holder that was elected without it; `term` null: unknown. */
  late: { readonly term: number | null } | null;
}

export const newTurn = (state: TicketState, context: TicketContext): Turn => ({
  state,
  context,
  effects: [],
  why: '',
  late: null,
});

export function change(turn: Turn, part: Partial<TicketState>): void {
  turn.state = Object.assign(copyState(turn.state), part);
}

/** Writes the durable part of the state to disk; effects that follow wait for it (R3). */
export function persist(turn: Turn): void {
  turn.effects.push({ kind: 'persist', record: durableOf(turn.state) });
}

/** Like `persist`, but with a short lease the effects wait only if the disk does not cover them yet (R27). */
export function persistRenewal(turn: Turn): void {
  const { shortLeaseMs, expireMs } = turn.context.config;
  if (shortLeaseMs === undefined) persist(turn);
  else turn.effects.push({ kind: 'persist', record: durableOf(turn.state), aheadMs: expireMs });
}

export function tell(
  turn: Turn,
  level: LogEvent['level'],
  { event, message, fields = {} }: Pick<LogEvent, 'event' | 'message'> & Partial<LogEvent>,
): void {
  turn.effects.push({ kind: 'event', event: { level, event, message, fields } });
}

export function answer(turn: Turn, request: number, result: ResultCode, isFinal: boolean): void {
  answerWith(turn, request, { result, isFinal });
}

/** An answer that may say why. */
export function answerWith(
  turn: Turn,
  request: number,
  what: Omit<Extract<TicketEffect, { kind: 'answer' }>, 'kind' | 'request' | 'leader'>,
): void {
  turn.effects.push({ kind: 'answer', request, ...what, leader: leaderShown(turn) });
}

/** Tells the client that its grant failed, and whether the journal was the reason. */
export function failGrant(turn: Turn, request: number): void {
  const why = turn.context.isJournalUsable ? {} : ({ reason: 'local-fail' } as const);
  answerWith(turn, request, { result: 'failed', isFinal: true, ...why });
}

/** Stops showing the sender as the holder, when it says itself that it has lost the ticket. */
export function forgetHeard(turn: Turn, message: PeerMessage): void {
  const { from, command, term } = message;
  const { state, context } = turn;
  const shown = shownHolder(state, { now: context.now, self: context.self.id });
  if (shown?.id !== from || term < shown.term) return;
  if (context.isJournalUsable && state.heard === null) return;
  const isRevoked = command === 'revoke';
  const successor = successorIn(message);
  turn.why =
    isRevoked && successor === null ? 'revoked at that site' : 'that site released the ticket';
  const heard = { kind: 'nobody', term, ...(successor === null ? {} : { successor }) } as const;
  change(turn, { heard: isRevoked ? heard : null });
}

/** The holder that clients are told; null: none is known. */
export const leaderShown = ({ state, context: { now, self, config } }: Turn): MemberId | null =>
  (config.mode === 'manual' ? manualHolder(state) : shownHolder(state, { now, self: self.id }))
    ?.id ?? null;

/** A message about the ticket as it is now; `part` replaces single fields. */
export function compose(
  turn: Turn,
  part: Pick<OutgoingMessage, 'command'> & Partial<OutgoingMessage>,
): OutgoingMessage {
  return {
    request: null,
    options: 0,
    reason: 'none',
    result: 'success',
    leader: liveHolder(turn.state, turn.context.now),
    term: turn.state.term,
    validForMs: 0,
    ...part,
  };
}

export function send(
  turn: Turn,
  to: readonly MemberId[],
  message: OutgoingMessage,
  isResend = false,
): void {
  if (to.length > 0) turn.effects.push({ kind: 'send', to, message, isResend });
}

export function broadcast(turn: Turn, message: OutgoingMessage): void {
  send(
    turn,
    peersOf(turn.context).map((peer) => peer.id),
    message,
  );
}

/** A number that geobooth peers repeat in their answer; never 0, which booth daemons send. */
export const freshNonce = (turn: Turn): number => turn.context.random.nextU32() || 1;

export type SomeMembers = Pick<ReadonlySet<MemberId>, 'has'>;

export interface TicketContext {
  readonly now: Instant;
  /** Wall clock at `now`, only for what people read. */
  readonly epochMs: number;
  readonly random: Random;
  readonly config: TicketConfig;
  readonly self: RingMember;
  readonly members: readonly RingMember[];
  /** A quorum is more than half of each of these: the members, and until a change of them has ended those before (R18). */
  readonly lists: readonly (readonly MemberId[])[];
  /** Members that do not know all of these lists: this one supports them only if it has promised to (R18). */
  readonly outsiders: SomeMembers;
  /** Peers that run geobooth, and so keep R1 and R2: their last authentic packet carried its mark. */
  readonly markedPeers: SomeMembers;
  /** False while the journal cannot be written: no vote, no ack, no lease (R3). */
  readonly isJournalUsable: boolean;
  /** Geo attributes of this ticket at this site, for prerequisites. */
  readonly attributes: Pick<ReadonlyMap<string, string>, 'get'>;
  /** The revoke of an expiring lease starts this much earlier, so that the cluster has stored it in time (R6). */
  readonly commitMarginMs: number;
  /** Tickets whose holder this member is, and of which it reminds members that do not answer. */
  readonly remindedTickets: number;
  /** All tickets that this member has. */
  readonly ticketCount: number;
  /** null: the cluster here has not been read yet. */
  readonly stops: TicketStops | null;
  /** Why the health checks of this host let it take no ticket by itself; null: they do. */
  readonly unfit: string | null;
  /** See `Member.isBusy`. */
  readonly isBusy: boolean;
  /** Another site would run more of the service than this one. */
  readonly isYielding: boolean;
  /** A guard ends the resources on time without a write to the cluster, which a short lease requires (R24). */
  readonly isGuarded: boolean;
}

/** What a cluster says about the stops of all resources under a ticket. */
export interface TicketStops {
  /** They end within this time, or something hangs: the timeouts of the longest chain of demotes and stops. */
  readonly longestMs: number;
  /** Why the loss of the ticket would leave resources running, such as maintenance mode; absent: it would stop them. */
  readonly cannotStop?: string;
  /** All nodes are in standby, so that nothing would run under the ticket. */
  readonly isIdle: boolean;
  /** An operator has put the whole site into standby, so that it takes no ticket automatically. */
  readonly isSiteInStandby?: boolean;
  /** Why the data does not reach this site while another one holds the ticket; absent: no reason is known. */
  readonly unreplicated?: string;
  /** The ticket is in standby for a move, and all its resources have stopped. Absent also if the cluster does not announce that. */
  readonly hasStoppedForMove?: boolean;
  /** Present while resources still run although the site has lost the ticket. */
  readonly stopping?: StopsUnderWay;
}

/** Resources of a lost ticket that are being stopped. */
export interface StopsUnderWay {
  /** Everything has stopped by then, or something hangs. */
  readonly until: Instant;
  /** The resource that does not stop, and why; null: none is known. */
  readonly failure: string | null;
  /** No resource has been found running, but not all have been probed yet. */
  readonly isUnprobed?: boolean;
}

/** A message whose term is further ahead than this is damaged, and refused (R11). */
export const MAX_TERM_JUMP = 0x4000_0000;

export const isSite = (context: TicketContext): boolean => context.self.role === 'site';

export const peersOf = (context: TicketContext): readonly RingMember[] =>
  context.members.filter((member) => member.id !== context.self.id);

export const isSiteId = (context: TicketContext, id: MemberId): boolean =>
  context.members.some((member) => member.id === id && member.role === 'site');

/** All other members run geobooth, so all keep R1 and R2. */
export const isWholeRingMarked = (context: TicketContext): boolean =>
  peersOf(context).every((peer) => context.markedPeers.has(peer.id));

/** Address of a member, for messages. */
export const nameOf = (context: TicketContext, id: MemberId | null): string =>
  id === null
    ? 'nobody'
    : (context.members.find((member) => member.id === id)?.address.text ?? `member ${String(id)}`);

/** Ends the request for a hand-over, if one waits here (R25). */
export function failHandOver(turn: Turn): void {
  const { revokeRequest } = turn.state;
  if (revokeRequest?.successor === undefined) return;
  answer(turn, revokeRequest.id, 'failed', true);
  change(turn, { revokeRequest: null });
}
