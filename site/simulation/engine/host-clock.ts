/** Converts between true time and the boot clock and wall clock of a host. */
import type { Instant } from '../../../core/base/instant.ts';

export interface HostClock {
  /** Milliseconds of this host's clocks per true millisecond. */
  rate: number;
  /** True time at which the boot clock showed 0. */
  bootedAtMs: number;
  /** What the wall clock shows too much, in milliseconds. */
  wallOffsetMs: number;
  /** Called after a change of rate, to reschedule the timers of this clock. */
  readonly planners: Set<() => void>;
}

export interface ClockedHost {
  readonly clock: HostClock;
}

/** Exceeds the rounding error of a rate conversion, so that an alarm never fires early. */
export const ROUNDING_MS = 1e-5;

/** What the wall clocks show when the simulation begins. */
export const EPOCH_MS = Date.UTC(2026, 10, 20, 12, 0, 0);

/** What the wall clock of the host shows. */
export const wallMs = ({ clock }: ClockedHost, trueMs: number): number =>
  EPOCH_MS + trueMs * clock.rate + clock.wallOffsetMs;

/** The true time at which the wall clock shows `epochMs`. */
export const trueMsOfWall = ({ clock }: ClockedHost, epochMs: number): number =>
  (epochMs - clock.wallOffsetMs - EPOCH_MS) / clock.rate;

export const bootMs = ({ clock }: ClockedHost, trueMs: number): number =>
  (trueMs - clock.bootedAtMs) * clock.rate;

export const trueMsOf = ({ clock }: ClockedHost, at: Instant): number =>
  at / clock.rate + clock.bootedAtMs;

/** The true time at which the boot clock shows `at`. The result follows later changes of rate. */
export const momentOf =
  ({ clock }: ClockedHost, at: Instant) =>
  (): number =>
    trueMsOf({ clock }, at);
