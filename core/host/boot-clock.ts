/**
 * The clock by which a member measures leases: milliseconds since
 * boot, including suspend, never set back or forward. Node offers CLOCK_MONOTONIC, which is exact but stops
 * during suspend, and the uptime, which includes suspend but has steps of 10 ms. This clock uses the
 * first, and adds the time of suspend that the second shows.
 */
import { readFileSync } from 'node:fs';
import { uptime } from 'node:os';
import { instantOf, msBetween, type Instant } from '../base/instant.ts';
import type { Clock } from '../ring/member/ports.ts';

/** Sources of the time; tests replace them. */
export interface TimeSources {
  /** CLOCK_MONOTONIC. */
  monotonicMs(): number;
  /** Time since boot, including suspend, in steps of about 10 ms. */
  uptimeMs(): number;
  epochMs(): number;
}

/** The clocks of this host. */
export const systemTime: TimeSources = {
  monotonicMs: () => {
    const time = process.hrtime();
    return time[0] * 1000 + time[1] / 1e6;
  },
  uptimeMs: () => uptime() * 1000,
  epochMs: () => Date.now(),
};

/**
 * A smaller difference between the two clocks is not counted as suspend, because the uptime has steps of
 * 10 ms. Shorter suspends add up until they reach this.
 */
const STEP_MS = 100;

/**
 * Reading the uptime costs three system calls. A suspend also moves the wall clock against CLOCK_MONOTONIC, so the uptime is read
 * at once when that has happened, and otherwise only this often, in case the wall clock was set back by as much.
 */
const UPTIME_EVERY_MS = 500;
/** The wall clock has steps of 1 ms. */
const WALL_STEP_MS = 5;

/**
 * Node's timers stop during suspend. Alarms are split into timers of at most this length, so that an alarm
 * that was due during suspend goes off at most this long after it.
 */
const LONGEST_TIMER_MS = 500;

/** Time until the next half second of the clock. Waking costs more than looking, so all that looks regularly does it then. */
export const untilNextLookMs = (now: Instant): number =>
  Math.ceil(LONGEST_TIMER_MS - (now % LONGEST_TIMER_MS));

/** The clock with its one alarm. A set alarm keeps the process alive. */
export const bootClock = (sources: TimeSources = systemTime): Clock =>
  withOwnAlarm({ now: bootTime(sources), epochMs: () => sources.epochMs() });

/** For many members in one process, which then read the uptime together. */
export function withOwnAlarm({ now, epochMs }: Pick<Clock, 'now' | 'epochMs'>): Clock {
  let timer: NodeJS.Timeout | undefined;
  let alarm: { readonly at: Instant; readonly call: () => void } | null = null;

  const arm = (at: Instant, from: Instant): void => {
    const aheadMs = Math.max(1, Math.ceil(msBetween(from, at)));
    timer = setTimeout(ring, Math.min(aheadMs, untilNextLookMs(from)));
  };
  const ring = (): void => {
    if (alarm === null) return;
    const { at, call } = alarm;
    const from = now();
    // Node's timers may fire up to 1 ms early, and long alarms are split.
    if (from < at) return arm(at, from);
    alarm = null;
    call();
  };

  return {
    now,
    epochMs,
    setAlarm: (at, call) => {
      const isArmed = alarm?.at === at;
      alarm = at === null ? null : { at, call };
      if (isArmed) return;
      clearTimeout(timer);
      if (at !== null) arm(at, now());
    },
  };
}

function bootTime(sources: TimeSources): () => Instant {
  // The uptime is read first. In the other order, a pause of the process between the two readings would
  // count as suspend, and the clock would stay ahead by it, so that promises end too early.
  const leastSuspendedMs = (): number => sources.uptimeMs() - sources.monotonicMs();
  /** Time of suspend since boot, which CLOCK_MONOTONIC lacks; only grows. */
  let suspendedMs = Math.max(0, leastSuspendedMs());
  let monotonicMs = sources.monotonicMs();
  let compared = { atMs: monotonicMs, wallAheadMs: sources.epochMs() - monotonicMs };
  return () => {
    monotonicMs = Math.max(monotonicMs, sources.monotonicMs());
    const wallAheadMs = sources.epochMs() - monotonicMs;
    const hasWallMoved = Math.abs(wallAheadMs - compared.wallAheadMs) > WALL_STEP_MS;
    if (hasWallMoved || monotonicMs - compared.atMs >= UPTIME_EVERY_MS) {
      compared = { atMs: monotonicMs, wallAheadMs };
      const differenceMs = leastSuspendedMs();
      if (differenceMs > suspendedMs + STEP_MS) suspendedMs = differenceMs;
    }
    return instantOf(monotonicMs + suspendedMs);
  };
}

const BOOT_ID_PATH = '/proc/sys/kernel/random/boot_id';

/**
 * Identifies this boot of the host, so that stored times are never compared across a reboot. null: unknown
 * (no Linux, no /proc); treat it as different from any stored id.
 */
export function bootId(path = BOOT_ID_PATH): string | null {
  try {
    const text = readFileSync(path, 'utf8').trim();
    return /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/.test(text) ? text : null;
  } catch {
    return null;
  }
}
