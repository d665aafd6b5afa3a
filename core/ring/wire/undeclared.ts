/**
 * Translates between the handover block and the messages of members that have none: booth, release 213be57, and release
 * 0eebd09a. The last one reports stops and waits in fields that votes and acks do not need otherwise.
 */
import type { MemberId } from '../../base/address.ts';
import type { Handover, ServiceState, Statement } from './handover.ts';
import type { Reason, RingMessage } from './message.ts';

type Fields = Pick<RingMessage, 'command' | 'request' | 'reason' | 'leader' | 'term'> & {
  readonly validForMs: number;
};

/** The peer, and what a member takes for granted about a site that declares nothing. */
export interface Assumptions {
  /** The peer runs 0eebd09a or a later release. */
  readonly reportsStops: boolean;
  readonly expireMs: number;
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
  { reportsStops, expireMs, acquireAfterMs, stopMs, overrunMs }: Assumptions,
): Handover['statements'][number] | null {
  const { from: site, command, request, reason, leader, term, validForMs, isMarked } = message;
  const lease = { site, term, serial: 0, state: 'assumed', token: 0, overrunMs: 0 } as const;
  const leftMs = Math.max(validForMs, expireMs);
  if (command === 'heartbeat' || command === 'update')
    return leader === site ? { ...lease, leftMs } : null;
  const ended = (waitMs: number) => ({ ...lease, serial: 1, leftMs: waitMs - overrunMs });
  // booth may announce a revoke before its cluster has stored it.
  if (command === 'revoke') return ended((isMarked ? 0 : expireMs) + stopMs);
  if (command === 'vote-for' && leader === null) return ended(acquireAfterMs);
  return command === 'ack' && request !== 'revoke' && reportsStops
    ? { ...lease, ...reported(reason, known), leftMs }
    : null;
}

/** The state in an ack of 0eebd09a. That release numbers nothing, so its ack counts as newer than what is known. */
function reported(
  reason: Reason,
  known: Statement | undefined,
): Pick<Statement, 'term' | 'serial' | 'state'> {
  const state = reason === STOPPING ? 'stopping' : reason === STUCK ? 'stuck' : 'stopped';
  const serial = (known?.serial ?? 0) + (known?.state === state ? 0 : 1);
  return { term: known?.term ?? 0, serial, state };
}

function impliedLease(
  { command, leader, reason, validForMs, isMarked }: Received,
  { expireMs, overrunMs }: Assumptions,
): number | null {
  if (command !== 'vote-for' || leader === null || !isMarked || validForMs <= 0) return null;
  return validForMs - (reason === LEASE_ENDED ? expireMs : overrunMs);
}

/** The fields of a vote or an ack for a geobooth peer that may not read the block. */
export function fieldsForReleases(
  { command, request, leader }: Fields,
  { statements, clearedTerm, unnamedLeftMs }: Handover,
  { self, isSite, ...assumed }: Assumptions & { readonly self: MemberId; readonly isSite: boolean },
): Partial<Pick<Fields, 'reason' | 'validForMs'>> {
  const running = statements.filter(
    ({ site, state, term }) => site !== leader && state !== 'stopped' && term >= clearedTerm,
  );
  if (command === 'ack' && request !== 'revoke') {
    const own = running.find(({ site }) => site === self);
    if (own === undefined) return {};
    const isStuck = own.state === 'stuck' || own.overrunMs === Infinity;
    return { reason: isStuck ? STUCK : STOPPING, validForMs: wholeSeconds(assumed.stopMs) };
  }
  if (command !== 'vote-for' || leader === null) return {};
  const longest = (isCounted: (state: ServiceState) => boolean): number =>
    Math.max(...running.flatMap(({ state, leftMs }) => (isCounted(state) ? leftMs : [])));
  const leaseMs = Math.max(
    longest((state) => state === 'assumed'),
    unnamedLeftMs ?? -Infinity,
  );
  const waitMs = Math.max(
    longest((state) => state !== 'assumed'),
    leaseMs + assumed.overrunMs,
  );
  // An arbitrator may not know how long stops take, so it leaves that to the candidate.
  const isLeftOpen = !isSite && assumed.reportsStops && waitMs <= leaseMs + assumed.acquireAfterMs;
  return isLeftOpen && leaseMs + assumed.expireMs > 0
    ? { reason: LEASE_ENDED, validForMs: wholeSeconds(leaseMs + assumed.expireMs) }
    : { validForMs: wholeSeconds(waitMs) };
}

/** Rounded up, because the wire may carry whole seconds. */
const wholeSeconds = (ms: number): number => Math.max(0, Math.ceil(ms / 1000) * 1000);
