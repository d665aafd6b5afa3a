/** Decides when a holder moves a ticket away because it cannot run the service (`move-on-failure`). */
import { isUp, type SiteTicketReport } from '../report/member-report.ts';

export interface ServiceWatch {
  /** The failures of all resources when the service was last up here, or not held here. */
  readonly failures: number;
  /** null: it is not up here. */
  readonly upSinceMs: number | null;
  /** This site has tried to move the ticket, and has not run the service for `STABLE_MS` since. */
  readonly hasTried: boolean;
}

/** A site tries once. It must then prove that it can run the service, or two broken sites would pass the ticket back and forth. */
const STABLE_MS = 600_000;
/** The cluster repeats some operations without end, such as a promotion. */
const FAILURES_MAX = 3;

const failuresIn = ({ resources }: SiteTicketReport): number =>
  resources.reduce((sum, { failures }) => sum + (failures?.count ?? 0), 0);

export function watchService(
  watch: ServiceWatch | undefined,
  report: SiteTicketReport,
  nowMs: number,
): ServiceWatch {
  const failures = failuresIn(report);
  const hasTried = watch?.hasTried ?? false;
  if (watch === undefined || !report.isHeldHere) return { failures, upSinceMs: null, hasTried };
  if (!report.resources.every(isUp))
    return { failures: Math.min(watch.failures, failures), upSinceMs: null, hasTried };
  const upSinceMs = watch.upSinceMs ?? nowMs;
  return { failures, upSinceMs, hasTried: hasTried && nowMs - upSinceMs < STABLE_MS };
}

/** The resource that has failed and cannot be restarted; null: none. One that an operator has stopped does not count. */
export function deadResource(watch: ServiceWatch, report: SiteTicketReport): string | null {
  if (!report.isHeldHere || watch.hasTried) return null;
  const isLooping = failuresIn(report) - watch.failures >= FAILURES_MAX;
  const dead = report.resources.find(
    (one) => !isUp(one) && (one.isFinal === true || (isLooping && one.failures !== undefined)),
  );
  return dead?.id ?? null;
}
