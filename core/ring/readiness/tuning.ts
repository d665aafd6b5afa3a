/** Derives the options of a ticket from the failover time that a user wants, and says what given options achieve. */
import { spanText } from '../../base/span.ts';
import { printSpan } from '../config/duration.ts';
import type { TicketConfig } from '../config/model.ts';
import { MAX_DRIFT } from '../ticket/clock-drift.ts';
import { standsAfterMs } from '../ticket/election-times.ts';
import { COMMIT_MARGIN_MS_MIN, shortestLeaseMs } from '../ticket/lease-times.ts';
import { overrunMs, fullHeadroomMs } from '../ticket/stop-in-time.ts';
import { type ElectionScene, SLOW_CLOCK, electionMs } from './failover-outlook.ts';

export interface TuningFacts extends ElectionScene {
  /** The slowest ones in the ring. */
  readonly roundTripMs: number;
  readonly flushMs: number;
  readonly stopMs: number;
  /** What rules out short leases; null: nothing does. */
  readonly limit: LeaseLimit | null;
}

export interface LeaseLimit {
  readonly leastExpireMs: number;
  readonly leastTimeoutMs: number;
  readonly cause: string;
}

export interface TimingEffect {
  /** From the death of the holder until another site begins to start the service. */
  readonly failoverMs: number;
  /** The longest outage or stall that does not stop the service, wherever it falls between two renewals. */
  readonly survivesMs: number;
}

/** The same bound as in the status of a healthy ring. */
export function effectOf(config: TicketConfig, facts: TuningFacts): TimingEffect {
  const waitMs = Math.max(
    standsAfterMs(config),
    shortestLeaseMs(config) + overrunMs(config, facts.stopMs),
  );
  return {
    failoverMs: Math.ceil(waitMs * SLOW_CLOCK) + electionMs(config, facts),
    // After the outage, the next retry has to be sent and answered.
    survivesMs: Math.max(
      0,
      Math.floor(fullHeadroomMs(config, facts.stopMs) - config.timeoutMs - exchangeMs(facts)),
    ),
  };
}

/** A message and its answer are each written to a journal first. */
const exchangeMs = ({ roundTripMs, flushMs }: TuningFacts): number => roundTripMs + 2 * flushMs;

/** Longer leases would not fit the wire format of every ring. */
export const FAILOVER_MS_MAX = 3_600_000;

/** Enough for the restart of a daemon on a busy host. */
export const LONG_LEASE_MS = 20_000;
const TIMEOUT_MS = { least: 150, most: 5000 } as const;
/** booth allows no fewer. An unanswered renewal starts again anyway. */
const RETRIES = 3;
/** Garbage collections and disks stall for up to about this long on healthy hosts. */
const SURVIVES_MS_MIN = 1000;
/** With this share of the failover time as its `timeout`, a ticket is renewed about six times in each lease. */
const TIMEOUT_SHARE = 1 / 32;

/** Whole seconds keep the unit on the wire, which booth changes only at a restart. */
const stepOf = (timeoutMs: number): number => (timeoutMs < 1000 ? 50 : 1000);
const rounded = (ms: number, round: (steps: number) => number): number =>
  round(ms / stepOf(ms)) * stepOf(ms);

const leastTimeoutMs = (facts: TuningFacts): number =>
  rounded(
    Math.max(facts.limit?.leastTimeoutMs ?? TIMEOUT_MS.least, 2 * exchangeMs(facts)),
    Math.ceil,
  );

function withLease(
  config: TicketConfig,
  facts: TuningFacts,
  timeoutMs: number,
  leaseMs: number,
): TicketConfig {
  const longMs = LONG_LEASE_MS + Math.floor(facts.stopMs / (1 - MAX_DRIFT) / 1000) * 1000;
  const isShort = facts.limit === null && leaseMs < longMs;
  return {
    ...config,
    expireMs: isShort ? longMs : leaseMs,
    shortLeaseMs: isShort ? leaseMs : undefined,
    renewalMs: (RETRIES + 1) * timeoutMs + stepOf(timeoutMs),
    timeoutMs,
    retries: RETRIES,
  };
}

/** The lease has room for a renewal with all its retries, and then for the stops. A shorter one would only add an overrun. */
function leastLeaseMs(facts: TuningFacts, timeoutMs: number): number {
  const [retriedMs, stepMs] = [(RETRIES + 1) * timeoutMs, stepOf(timeoutMs)];
  const reserveMs =
    Math.max(retriedMs, SURVIVES_MS_MIN + timeoutMs + exchangeMs(facts)) + COMMIT_MARGIN_MS_MIN;
  const neededMs = (retriedMs + stepMs + reserveMs + facts.stopMs) / (1 - MAX_DRIFT);
  return Math.max(facts.limit?.leastExpireMs ?? 0, Math.ceil(neededMs / stepMs) * stepMs);
}

export function fastestOptions(config: TicketConfig, facts: TuningFacts): TicketConfig {
  const timeoutMs = leastTimeoutMs(facts);
  return withLease(config, facts, timeoutMs, leastLeaseMs(facts, timeoutMs));
}

/** The longest lease that keeps the time, because it survives the longest outages; null: none does. */
function longestFitting(
  config: TicketConfig,
  facts: TuningFacts,
  timeoutMs: number,
  wantedMs: number,
): TicketConfig | null {
  const stepMs = stepOf(timeoutMs);
  for (
    let leaseMs = Math.floor(wantedMs / stepMs) * stepMs;
    leaseMs >= leastLeaseMs(facts, timeoutMs);
    leaseMs -= stepMs
  ) {
    const options = withLease(config, facts, timeoutMs, leaseMs);
    if (effectOf(options, facts).failoverMs <= wantedMs) return options;
  }
  return null;
}

/** null: the ring cannot keep that time. Options from an earlier run stay, although each measurement differs a little. */
export function tunedOptions(
  config: TicketConfig,
  facts: TuningFacts,
  wantedMs: number,
): TicketConfig | null {
  const leastMs = leastTimeoutMs(facts);
  const isStillEnough =
    config.timeoutMs >= Math.max(facts.limit?.leastTimeoutMs ?? 0, 0.75 * leastMs);
  const again = isStillEnough ? longestFitting(config, facts, config.timeoutMs, wantedMs) : null;
  if (again !== null && haveSameTimes(again, config)) return config;
  const usualMs = rounded(Math.min(TIMEOUT_MS.most, wantedMs * TIMEOUT_SHARE), Math.floor);
  for (
    let timeoutMs = Math.max(leastMs, usualMs);
    timeoutMs >= leastMs;
    timeoutMs -= stepOf(timeoutMs - 1)
  ) {
    const options = longestFitting(config, facts, timeoutMs, wantedMs);
    if (options !== null) return options;
  }
  return null;
}

/** As `geo booth ticket update` takes them: an empty value removes the option. */
export const timeOptions = (config: TicketConfig): Readonly<Record<string, string>> => ({
  expire: printSpan(config.expireMs),
  'short-lease': config.shortLeaseMs === undefined ? '' : printSpan(config.shortLeaseMs),
  'renewal-freq': printSpan(config.renewalMs),
  timeout: printSpan(config.timeoutMs),
  retries: String(config.retries),
});

export const haveSameTimes = (one: TicketConfig, other: TicketConfig): boolean =>
  JSON.stringify(timeOptions(one)) === JSON.stringify(timeOptions(other));

/** Why no failover can be faster than with `fastestOptions`. */
export function boundingCauses(config: TicketConfig, facts: TuningFacts): string {
  const { limit, stopMs, roundTripMs, flushMs } = facts;
  const causes: readonly (readonly [applies: boolean, text: string])[] = [
    [limit !== null, limit?.cause ?? ''],
    [
      stopMs > SURVIVES_MS_MIN,
      `its resources may need ${spanText(stopMs)} to stop (shorten their stop timeouts, or let them be killed at the deadline)`,
    ],
    [config.acquireAfterMs > 0, `acquire-after adds ${spanText(config.acquireAfterMs)}`],
    [
      2 * exchangeMs(facts) > (limit?.leastTimeoutMs ?? TIMEOUT_MS.least),
      `a round trip may take ${String(roundTripMs)} ms and a disk flush ${String(flushMs)} ms`,
    ],
  ];
  return (
    causes.flatMap(([applies, text]) => (applies ? text : [])).join(', and ') ||
    `the service has to survive a stall of ${spanText(SURVIVES_MS_MIN)}`
  );
}
