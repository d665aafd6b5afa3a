/**
 * Translates between the handover block and the messages of members that have none: booth, release 0.1.0-first, and release
 * 0.1.0-second. The last one reports stops and waits in fields that votes and acks do not need otherwise.
 */
import type { MemberId } from '../../base/address.ts';
import type { Handover, Statement } from './handover.ts';
import type { Reason, RingMessage } from './message.ts';

type Fields = Pick<RingMessage, 'command' | 'request' | 'reason' | 'leader' | 'term'> & {
  readonly validForMs: number;
};

/** The peer, and what a member takes for granted about a site that declares nothing. */
export interface Assumptions {
  /** The peer runs 0.1.0-second or a later release. */
  readonly reportsStops: boolean;
  readonly expireMs: number;
  readonly timeoutMs: number;
  readonly acquireAfterMs: number;
  /** How long all stops of such a site may take. */
  readonly stopMs: number;
  /** How much of that may be left at the end of its lease. The gate adds this to every assumed lease. */
  readonly overrunMs: number;
}

/** In a vote of an arbitrator: the time is what is left of one more `expire` after the end of the last lease. */
const LEASE_ENDED: Reason = 'ticket-lost';
/** In an ack: the site still stops resources, for at most the time in the message. */
const [STOPPING, STUCK] = ['step-down', 'local-fail'] as const;

type Received = Fields & Pick<RingMessage, 'from' | 'isMarked'>;

/** What a message without a block says. `known`: the last statement of its sender. */
export function impliedHandover(
  message: Received,
  known: Statement | undefined,
  assumed: Assumptions,
): Handover {
  const statement = impliedStatement(message, known, assumed);
  return {
    statements: statement === null ? [] : [statement],
    clearedTerm: 0,
    unnamedLeftMs: impliedLease(message, assumed),
    isSure: true,
  };
}

function impliedStatement(
  message: Received,
  known: Statement | undefined,
  assumed: Assumptions,
): Handover['statements'][number] | null {
  const { from: site, command, request, leader, term, validForMs, isMarked } = message;
  const { expireMs, acquireAfterMs, stopMs, overrunMs } = assumed;
  const lease = { site, term, serial: 0, state: 'assumed', token: 0, overrunMs: 0 } as const;
  if (command === 'heartbeat' || command === 'update')
    return leader === site ? { ...lease, leftMs: Math.max(validForMs, expireMs) } : null;
  const ended = (waitMs: number) => ({ ...lease, serial: 1, leftMs: waitMs - overrunMs });
  // booth may announce a revoke before its cluster has stored it.
  if (command === 'revoke') return ended((isMarked ? 0 : expireMs) + stopMs);
  if (command === 'vote-for' && leader === null) return ended(acquireAfterMs);
  const isAck = command === 'ack' && request !== 'revoke' && isMarked;
  const stops = isAck ? reportedStops(message, known, assumed) : null;
  return stops && { ...lease, ...stops };
}

/** What an ack of 0.1.0-second says. That release numbers nothing, so its ack counts as newer than what is known. */
function reportedStops(
  { reason, validForMs }: Received,
  known: Statement | undefined,
  { reportsStops, timeoutMs }: Assumptions,
): Omit<Handover['statements'][number], 'site' | 'token' | 'overrunMs'> | null {
  const state = reason === STOPPING ? 'stopping' : reason === STUCK ? 'stuck' : 'stopped';
  // A long ticket name hides the release of a peer, until it reports a stop.
  const hasReported = known?.state === 'stopping' || known?.state === 'stuck';
  if (state === 'stopped' && !reportsStops && !hasReported) return null;
  const serial = (known?.serial ?? 0) + (known?.state === state ? 0 : 1);
  // Only another ack can correct it, so it must not prevent the next heartbeat for long.
  return { term: known?.term ?? 0, serial, state, leftMs: Math.max(validForMs, 2 * timeoutMs) };
}

function impliedLease(
  { command, leader, reason, validForMs, isMarked }: Received,
  { expireMs, overrunMs }: Assumptions,
): number | null {
  if (command !== 'vote-for' || leader === null || !isMarked || validForMs <= 0) return null;
  return validForMs - (reason === LEASE_ENDED ? expireMs : overrunMs);
}

/** The member that answers. */
export interface Answering extends Assumptions {
  readonly self: MemberId;
  readonly isSite: boolean;
  readonly isRevoked: boolean;
}

/** The fields of a vote or an ack for a geobooth peer that may not read the block. */
export function fieldsForReleases(
  { command, request, leader }: Fields,
  handover: Handover,
  sender: Answering,
): Partial<Pick<Fields, 'reason' | 'validForMs'>> {
  const statements = handover.statements.filter(
    ({ site, state, term }) =>
      site !== leader && state !== 'stopped' && term >= handover.clearedTerm,
  );
  // After a revoke the candidate learns of stops from acks. No ack would shorten a wait that a vote has set.
  if (command === 'vote-for' && leader !== null)
    return sender.isRevoked ? {} : waitInVote({ ...handover, statements }, sender);
  const own = statements.find(({ site }) => site === sender.self);
  if (command !== 'ack' || request === 'revoke' || own === undefined) return {};
  const isStuck = own.state === 'stuck' || own.overrunMs === Infinity;
  return { reason: isStuck ? STUCK : STOPPING, validForMs: wholeSeconds(sender.stopMs) };
}

function waitInVote(
  { statements, unnamedLeftMs }: Handover,
  { isSite, reportsStops, expireMs, acquireAfterMs, overrunMs }: Answering,
): Partial<Pick<Fields, 'reason' | 'validForMs'>> {
  const leases = statements.filter(({ state, serial }) => state === 'assumed' && serial === 0);
  const leaseMs = Math.max(unnamedLeftMs ?? -Infinity, ...leases.map(({ leftMs }) => leftMs));
  // A member votes only after the end of the last lease, so at most the overrun is left.
  const waitsMs = statements.map((one) =>
    one.state === 'assumed' ? one.leftMs + overrunMs : Math.min(one.leftMs, one.overrunMs),
  );
  const waitMs = Math.max(leaseMs + overrunMs, ...waitsMs);
  // An arbitrator may not know how long stops take, so it leaves that to the candidate.
  const isLeftOpen = !isSite && reportsStops && waitMs <= leaseMs + acquireAfterMs;
  return isLeftOpen && leaseMs + expireMs > 0
    ? { reason: LEASE_ENDED, validForMs: wholeSeconds(leaseMs + expireMs) }
    : { validForMs: wholeSeconds(waitMs) };
}

/** Rounded up, because the wire may carry whole seconds. */
const wholeSeconds = (ms: number): number => Math.max(0, Math.ceil(ms / 1000) * 1000);
