/** Derives the options of a ticket from the failover time that a user wants, and says what given options achieve. */
import { spanText } from '../../base/span.ts';
import { printSpan } from '../config/duration.ts';
import type { TicketConfig } from '../config/model.ts';
import { MAX_DRIFT } from '../ticket/clock-drift.ts';
import { standsAfterMs } from '../ticket/election-times.ts';
import { COMMIT_MARGIN_MS_MIN, retrySpanMs, shortestLeaseMs } from '../ticket/lease-times.ts';
import { overrunMs, fullHeadroomMs } from '../ticket/stop-in-time.ts';
import { type ElectionScene, SLOW_CLOCK, electionMs } from './failover-outlook.ts';

export interface TuningFacts extends ElectionScene {
  /** The slowest ones in the ring. */
  readonly roundTripMs: number;
  readonly flushMs: number;
  readonly stopMs: number;
  /** What rules out short leases; null: nothing does. */
  readonly limit: LeaseLimit | null;
  /** False: a member runs a release before 0.12.0, which waits for its disk in each renewal and ignores `short-renewal`. */
  readonly renewsFromMemory: boolean;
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
export function effectOf(written: TicketConfig, facts: TuningFacts): TimingEffect {
  const config = facts.renewsFromMemory ? written : { ...written, shortRenewalMs: undefined };
  const waitMs = Math.max(
    standsAfterMs(config),
    shortestLeaseMs(config) + overrunMs(config, facts.stopMs),
  );
  return {
    failoverMs: Math.ceil(waitMs * SLOW_CLOCK) + electionMs(config, facts),
    survivesMs: Math.max(
      0,
      Math.floor(fullHeadroomMs(config, facts.stopMs) - retryMs(config, facts)),
    ),
  };
}

/** After an outage, the next retry has to be sent and answered. */
const retryMs = (pace: Pace, facts: TuningFacts): number =>
  retrySpanMs(pace) + (pace.shortRenewalMs === undefined ? exchangeMs(facts) : facts.roundTripMs);

/** A message and its answer are each written to a journal first. */
const exchangeMs = ({ roundTripMs, flushMs }: TuningFacts): number => roundTripMs + 2 * flushMs;

/** Longer leases would not fit the wire format of every ring. */
export const FAILOVER_MS_MAX = 3_600_000;

/** Enough for the restart of a daemon on a busy host. */
export const LONG_LEASE_MS = 20_000;
const TIMEOUT_MS = { least: 150, most: 5000 } as const;
/** booth allows no fewer. An unanswered renewal starts again anyway. */
const RETRIES = 3;
/** On healthy hosts, a disk stalls for up to about the first time, and a process or a link for up to the second. */
const SURVIVES_MS_MIN = { withDisk: 1000, fromMemory: 500 } as const;
/**
 * The share of the failover time that `timeout` gets. A ticket is then renewed about 6 or 23 times in each lease. The rare pace is for
 * rings in which a renewal is expensive, because it writes to Pacemaker or a witness, or runs a handler.
 */
const TIMEOUT_SHARE = { rare: 1 / 32, frequent: 1 / 100 } as const;
/** The same for `short-renewal`, which keeps the frequent pace where `timeout` cannot be shorter. */
const RENEWAL_SHARE = 1 / 25;
/** Existing options are replaced only by ones that survive outages this much longer, because each measurement differs a little. */
const WORTHWHILE_GAIN = 1.1;

/** How often a ticket is renewed and retried. */
type Pace = Pick<TicketConfig, 'timeoutMs' | 'retries' | 'renewalMs' | 'shortRenewalMs'>;

const mayRenewOften = ({ limit, renewsFromMemory }: TuningFacts): boolean =>
  limit === null && renewsFromMemory;

/** Whole seconds keep the unit on the wire, which booth changes only at a restart. */
const stepOf = (timeoutMs: number): number => (timeoutMs < 1000 ? 50 : 1000);
const rounded = (ms: number, round: (steps: number) => number): number =>
  round(ms / stepOf(ms)) * stepOf(ms);

const leastTimeoutMs = (facts: TuningFacts): number =>
  rounded(
    Math.max(facts.limit?.leastTimeoutMs ?? TIMEOUT_MS.least, 2 * exchangeMs(facts)),
    Math.ceil,
  );

/** booth requires that `renewal-freq` is longer than all retries. `short-renewal` is added only where it at least doubles the pace. */
function paceOf(facts: TuningFacts, timeoutMs: number, wantedRenewalMs: number): Pace {
  const renewalMs = (RETRIES + 1) * timeoutMs + stepOf(timeoutMs);
  const shortMs = Math.max(timeoutMs + stepOf(timeoutMs), rounded(wantedRenewalMs, Math.floor));
  const isUseful = mayRenewOften(facts) && timeoutMs < 1000 && 2 * shortMs <= renewalMs;
  return { timeoutMs, retries: RETRIES, renewalMs, shortRenewalMs: isUseful ? shortMs : undefined };
}

const leaseStepMs = ({ timeoutMs, shortRenewalMs }: Pace): number =>
  shortRenewalMs === undefined ? stepOf(timeoutMs) : 10;

function withLease(
  config: TicketConfig,
  facts: TuningFacts,
  pace: Pace,
  leaseMs: number,
): TicketConfig {
  const longMs = LONG_LEASE_MS + Math.floor(facts.stopMs / (1 - MAX_DRIFT) / 1000) * 1000;
  // A slow disk could outlast all retries of such a short `timeout`, and only a short lease is renewed without the disk.
  const needsMemory = mayRenewOften(facts) && pace.timeoutMs < 1000;
  const times =
    needsMemory || (facts.limit === null && leaseMs < longMs)
      ? {
          expireMs: Math.max(longMs, (Math.floor(leaseMs / 1000) + 1) * 1000),
          shortLeaseMs: leaseMs,
        }
      : { expireMs: leaseMs, shortLeaseMs: undefined, shortRenewalMs: undefined };
  return { ...config, ...pace, ...times };
}

const leastSurvivedMs = ({ shortRenewalMs }: Pace): number =>
  SURVIVES_MS_MIN[shortRenewalMs === undefined ? 'withDisk' : 'fromMemory'];

/** The lease has room for a renewal with all its retries, and then for the stops. A shorter one would only add an overrun. */
function leastLeaseMs(facts: TuningFacts, pace: Pace): number {
  const { timeoutMs, renewalMs, shortRenewalMs = renewalMs } = pace;
  const reserveMs =
    Math.max((RETRIES + 1) * timeoutMs, leastSurvivedMs(pace) + retryMs(pace, facts)) +
    COMMIT_MARGIN_MS_MIN;
  const neededMs = (shortRenewalMs + reserveMs + facts.stopMs) / (1 - MAX_DRIFT);
  const stepMs = leaseStepMs(pace);
  return Math.max(
    facts.limit?.leastExpireMs ?? 0,
    2 * renewalMs,
    Math.ceil(neededMs / stepMs) * stepMs,
  );
}

const fastestPace = (facts: TuningFacts): Pace => paceOf(facts, leastTimeoutMs(facts), 0);

export function fastestOptions(config: TicketConfig, facts: TuningFacts): TicketConfig {
  const pace = fastestPace(facts);
  return withLease(config, facts, pace, leastLeaseMs(facts, pace));
}

/** The longest lease that keeps the time, because it survives the longest outages; null: none does. */
function longestFitting(
  config: TicketConfig,
  facts: TuningFacts,
  pace: Pace,
  wantedMs: number,
): TicketConfig | null {
  const [stepMs, leastMs] = [leaseStepMs(pace), leastLeaseMs(facts, pace)];
  for (
    let leaseMs = Math.floor(wantedMs / stepMs) * stepMs;
    leaseMs >= leastMs;
    leaseMs -= stepMs
  ) {
    const options = withLease(config, facts, pace, leaseMs);
    if (effectOf(options, facts).failoverMs <= wantedMs) return options;
  }
  return null;
}

/** The options come from an earlier run for that time, perhaps of an earlier release, and still keep it. */
export function isTunedTo(config: TicketConfig, facts: TuningFacts, wantedMs: number): boolean {
  const { timeoutMs, shortRenewalMs = Infinity } = config;
  if (timeoutMs < Math.max(facts.limit?.leastTimeoutMs ?? 0, 0.75 * leastTimeoutMs(facts)))
    return false;
  return [facts, { ...facts, renewsFromMemory: false }].some((ring) => {
    const again = longestFitting(config, ring, paceOf(ring, timeoutMs, shortRenewalMs), wantedMs);
    return again !== null && haveSameTimes(again, config);
  });
}

/** null: the ring cannot keep that time. */
export function tunedOptions(
  config: TicketConfig,
  facts: TuningFacts,
  wantedMs: number,
): TicketConfig | null {
  const best = bestOptions(config, facts, wantedMs);
  const isBetter =
    best !== null &&
    mayRenewOften(facts) &&
    effectOf(best, facts).survivesMs > WORTHWHILE_GAIN * effectOf(config, facts).survivesMs;
  return !isBetter && isTunedTo(config, facts, wantedMs) ? config : best;
}

/** How much longer an outage could be if the ticket were tuned again with fast disks; 0: its options would stay. */
export function costOfDisksMs(tuned: TicketConfig, facts: TuningFacts, wantedMs: number): number {
  const fast = { ...facts, flushMs: 0 };
  const better = tunedOptions(tuned, fast, wantedMs) ?? tuned;
  return Math.max(0, effectOf(better, fast).survivesMs - effectOf(tuned, fast).survivesMs);
}

function bestOptions(
  config: TicketConfig,
  facts: TuningFacts,
  wantedMs: number,
): TicketConfig | null {
  const leastMs = leastTimeoutMs(facts);
  const share = TIMEOUT_SHARE[mayRenewOften(facts) ? 'frequent' : 'rare'];
  const usualMs = rounded(Math.min(TIMEOUT_MS.most, wantedMs * share), Math.floor);
  for (
    let timeoutMs = Math.max(leastMs, usualMs);
    timeoutMs >= leastMs;
    timeoutMs -= stepOf(timeoutMs - 1)
  ) {
    const pace = paceOf(facts, timeoutMs, wantedMs * RENEWAL_SHARE);
    const options = longestFitting(config, facts, pace, wantedMs);
    if (options !== null) return options;
  }
  return longestFitting(config, facts, fastestPace(facts), wantedMs);
}

/** As `geo booth ticket update` takes them: an empty value removes the option. */
export const timeOptions = (config: TicketConfig): Readonly<Record<string, string>> => ({
  expire: printSpan(config.expireMs),
  'short-lease': config.shortLeaseMs === undefined ? '' : printSpan(config.shortLeaseMs),
  'short-renewal': config.shortRenewalMs === undefined ? '' : printSpan(config.shortRenewalMs),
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
      limit === null && !facts.renewsFromMemory,
      'a member runs a release before 0.12.0, which waits for its disk in each renewal',
    ],
    [
      stopMs > SURVIVES_MS_MIN.withDisk,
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
    `the service has to survive a stall of ${spanText(leastSurvivedMs(fastestPace(facts)))}`
  );
}
