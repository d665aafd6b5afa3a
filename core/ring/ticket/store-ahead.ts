/**
 * Lets the renewals of a short lease go out without waiting for the disk (R27).
 *
 * The journal gets a promise that ends `expire` later than the one that was given. A renewal that changes nothing but times
 * within that promise is then on disk already. The stored promise is prolonged in the background, long before it runs out.
 */
import { type Instant, after, earlier, msBetween } from '../../base/instant.ts';
import type { Declaration } from './declarations.ts';
import type { PersistEffect } from './effect.ts';
import type { DurableTicket, TicketPromise } from './state.ts';

/**
 * The records that a restart may find, oldest first: the one that effects rely on, and those that are being written in the
 * background. Empty: nothing is stored ahead.
 */
export type StoredAhead = readonly DurableTicket[];

export interface JournalWrite {
  readonly record: DurableTicket;
  /** False: the effects after it need not wait. */
  readonly isAwaited: boolean;
}

/** When this share of the lead is used up, the promise is stored again. The rest is the time for which the disk may stall. */
const REFRESH_SHARE = 1 / 4;
/** A disk with so many unfinished writes hangs, and further ones would only wait behind them. */
const BACKGROUND_WRITES_MAX = 8;
/** The wire carries whole milliseconds. */
const ROUNDING_MS = 1;

/** What the journal needs for a `persist` effect. `write` null: nothing. */
export function planWrite(
  stored: StoredAhead,
  { record, aheadMs }: PersistEffect,
  now: Instant,
): { readonly stored: StoredAhead; readonly write: JournalWrite | null } {
  const { promise } = record;
  if (aheadMs === undefined || promise === null || promise.until <= now)
    return { stored: [], write: { record, isAwaited: true } };
  const newest = stored.at(-1);
  const isCovered = newest !== undefined && stored.every((one) => covers(one, record, now));
  if (isCovered && (stored.length > BACKGROUND_WRITES_MAX || isCurrent(newest, record, aheadMs)))
    return { stored, write: null };
  const ahead = withLead(record, promise, { now, aheadMs });
  return {
    stored: isCovered ? [...stored, ahead] : [ahead],
    write: { record: ahead, isAwaited: !isCovered },
  };
}

/** The record is on disk, so no restart finds an earlier one. */
export const afterWrite = (stored: StoredAhead, record: DurableTicket): StoredAhead =>
  stored.slice(Math.max(0, stored.indexOf(record)));

/** After a restart, no promise that was given from memory lasts longer than one that begins now. */
export function withoutLead({ isAhead, ...record }: DurableTicket, now: Instant): DurableTicket {
  const { promise, gate } = record;
  if (isAhead !== true || promise === null) return record;
  const limited = <T extends Wait>(wait: T): T => ({ ...wait, until: endAfterRestart(wait, now) });
  const declarations = gate.declarations.map((one) =>
    isRenewedWith(promise, one) ? limited(one) : one,
  );
  return { ...record, promise: limited(promise), gate: { ...gate, declarations } };
}

type Wait = Pick<TicketPromise, 'until' | 'spanMs'>;

const endAfterRestart = ({ until, spanMs }: Wait, now: Instant): Instant =>
  earlier(until, after(now, spanMs));

/** Each heartbeat also prolongs the time for which the holder's service may run. A site keeps no such time for itself. */
const isRenewedWith = ({ to }: TicketPromise, { site, state, spanMs }: Declaration): boolean =>
  site === to && state === 'held' && spanMs > 0;

function withLead(
  record: DurableTicket,
  promise: TicketPromise,
  { now, aheadMs }: { readonly now: Instant; readonly aheadMs: number },
): DurableTicket {
  const led = <T extends Wait>(wait: T, leastMs: number): T => ({
    ...wait,
    until: after(wait.until, aheadMs),
    spanMs: Math.max(leastMs, wait.spanMs, Math.ceil(msBetween(now, wait.until))),
  });
  // A repeated heartbeat declares less time than the next new one will.
  const declaredMs = ({ overrunMs }: Declaration): number =>
    promise.spanMs + (Number.isFinite(overrunMs) ? overrunMs : 0) + ROUNDING_MS;
  const declarations = record.gate.declarations.map((one) =>
    isRenewedWith(promise, one) ? led(one, declaredMs(one)) : one,
  );
  const gate = { ...record.gate, declarations };
  return { ...record, promise: led(promise, 0), gate, isAhead: true };
}

/** A member that restarted now with the stored record would keep everything that the wanted one promises. */
function covers(stored: DurableTicket, wanted: DurableTicket, now: Instant): boolean {
  const outlasts = (one: Wait | null | undefined, other: Wait | null): boolean =>
    one !== null && one !== undefined && endAfterRestart(one, now) >= (other?.until ?? now);
  return (
    outlasts(stored.promise, wanted.promise) &&
    wanted.gate.declarations.every(
      (one) =>
        one.spanMs === 0 ||
        one.until <= now ||
        outlasts(
          stored.gate.declarations.find(({ site }) => site === one.site),
          one,
        ),
    ) &&
    contentOf(stored) === contentOf(wanted)
  );
}

const contents = new WeakMap<DurableTicket, string>();

/** Everything that a renewal does not change. A new field therefore waits for the disk unless it is named here. */
function contentOf(record: DurableTicket): string {
  const { promise, lease, gate } = record;
  const content =
    contents.get(record) ??
    JSON.stringify({
      ...record,
      promise: [promise?.to, promise?.term],
      lease: [lease?.term, lease?.since, lease?.stopMs],
      gate: { ...gate, declarations: gate.declarations.map(statementText).toSorted() },
      floor: [record.floor?.term, record.floor?.waivedFor],
      servedEpochMs: undefined,
      isAhead: undefined,
    });
  contents.set(record, content);
  return content;
}

const statementText = ({ site, term, serial, state, token, overrunMs }: Declaration): string =>
  [site, term, serial, state, token, overrunMs].join();

/** No other member relies on the lease or on a raised floor, but a holder that restarts needs its lease to keep the service. */
const isCurrent = (stored: DurableTicket, wanted: DurableTicket, aheadMs: number): boolean =>
  stored.lease?.until === wanted.lease?.until &&
  stored.lease?.stopAt === wanted.lease?.stopAt &&
  stored.floor?.serial === wanted.floor?.serial &&
  (stored.promise?.until ?? 0) - (wanted.promise?.until ?? 0) > (1 - REFRESH_SHARE) * aheadMs;
