/** Decides when a holder has failed to serve for so long that it hands the ticket over (`move-on-failure`). */
import { spanText } from '../../base/span.ts';
import { ruleOf } from '../readiness/obstacles.ts';
import type { SiteTicketReport } from '../report/member-report.ts';
import { isUnseen } from '../report/member-report.ts';
import { isUp } from '../report/resource-report.ts';

export interface ServiceWatch {
  /** The sum of the fail counts in the last report. */
  readonly failCount: number;
  readonly observedAtMs: number;
  /** The last report showed the service down, without a start or promotion under way. */
  readonly isDown: boolean;
  /** How long it has been down in that way since it was last up. */
  readonly downMs: number;
  /** When its latest failures were noticed. */
  readonly failedAtMs: readonly number[];
  /** null: it is not up here. */
  readonly upSinceMs: number | null;
  /** This site has tried to move the ticket, and has not run the service for `STABLE_MS` since. */
  readonly hasTried: boolean;
}

/** A site tries once. It must then prove that it can run the service, or two broken sites would pass the ticket back and forth. */
const STABLE_MS = 600_000;
const DOWN_MS_MAX = 30_000;
/** A service keeps crashing if it fails this often within `STABLE_MS`. */
const FAILURES_MAX = 3;

type Resource = SiteTicketReport['resources'][number];

/** The resources that should be up, and are not. A stalled disk can block the keeper of a database before it has reported that. */
const missing = ({ resources, obstacles }: SiteTicketReport): readonly Resource[] =>
  resources.filter(
    (one) =>
      one.isSwitchedOff !== true &&
      (!isUp(one) ||
        (one.state === 'promoted' && obstacles.some(({ code }) => code === 'keeper-silent'))),
  );

/** A move would start at another site what an operator has stopped, or is working on. */
const isLeftToOperator = ({ resources, obstacles }: SiteTicketReport): boolean =>
  resources.every((one) => one.isSwitchedOff === true) ||
  obstacles.some((one) => ruleOf(one).pinsService);

export function watchService(
  before: ServiceWatch | undefined,
  report: SiteTicketReport,
  nowMs: number,
): ServiceWatch {
  if (before !== undefined && isUnseen(report)) return { ...before, isDown: false };
  const failCount = report.resources.reduce((sum, { failures }) => sum + (failures?.count ?? 0), 0);
  const calm: ServiceWatch = {
    failCount,
    observedAtMs: nowMs,
    isDown: false,
    downMs: 0,
    failedAtMs: [],
    upSinceMs: null,
    hasTried: before?.hasTried ?? false,
  };
  if (before === undefined || !report.isHeldHere || isLeftToOperator(report)) return calm;
  const hasFailed = failCount > before.failCount;
  const failedAtMs = [...before.failedAtMs, ...(hasFailed ? [nowMs] : [])]
    .filter((atMs) => nowMs - atMs < STABLE_MS)
    .slice(-FAILURES_MAX);
  if (missing(report).length === 0) {
    const upSinceMs = hasFailed ? nowMs : (before.upSinceMs ?? nowMs);
    return {
      ...calm,
      failedAtMs,
      upSinceMs,
      hasTried: before.hasTried && nowMs - upSinceMs < STABLE_MS,
    };
  }
  const isBusy = report.resources.some(({ state }) => state === 'starting' || state === 'stopping');
  return {
    ...calm,
    failedAtMs,
    isDown: !isBusy,
    downMs: before.downMs + (before.isDown ? nowMs - before.observedAtMs : 0),
  };
}

export interface ServiceFailure {
  readonly resource: string;
  readonly why: string;
}

/** null: the holder keeps the ticket. */
export function serviceFailure(
  watch: ServiceWatch,
  report: SiteTicketReport,
): ServiceFailure | null {
  if (!report.isHeldHere || isLeftToOperator(report)) return null;
  if (report.keeper?.declines === true)
    return { resource: 'the database', why: 'must not run with the data here' };
  // Keepers observe whether a database could commit, also at the target, so such a move is no blind attempt.
  if (watch.hasTried && !report.obstacles.some(({ code }) => code === 'database-stalled'))
    return null;
  const down = missing(report);
  const dead = down.find(({ isFinal }) => isFinal === true);
  if (dead !== undefined) return { resource: dead.id, why: 'cannot be restarted here' };
  const [newest] = report.resources.toSorted(
    (a, b) => (b.failures?.lastEpochMs ?? 0) - (a.failures?.lastEpochMs ?? 0),
  );
  // If no site was ready at the time of the crash, a service that has recovered stays where it is.
  const isRecent = watch.observedAtMs - (watch.failedAtMs.at(-1) ?? -Infinity) < DOWN_MS_MAX;
  if (newest !== undefined && isRecent && watch.failedAtMs.length >= FAILURES_MAX)
    return { resource: newest.id, why: 'keeps failing here' };
  const [first] = down;
  return first !== undefined && watch.isDown && watch.downMs >= DOWN_MS_MAX
    ? { resource: first.id, why: `has been down here for ${spanText(watch.downMs)}` }
    : null;
}
