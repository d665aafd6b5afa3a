/**
 * Runs the health checks of NAME.local.conf, each at its own interval. A site whose checks fail takes no ticket by
 * itself; what it holds stays, because a move has to be wanted by somebody who sees both sites.
 */
import { runBounded, type RunningProgram } from '../../host/bounded-program.ts';
import { programFault } from '../../host/program-fault.ts';
import type { HealthCheck } from '../../ring/config/health-check.ts';

const GRACE_MS = 2000;

export interface HealthWatch {
  readonly onFitness: (listener: (unfit: string | null) => void) => void;
  /** Stops running programs. */
  readonly close: () => Promise<void>;
}

interface Watched {
  readonly check: HealthCheck;
  /** null: it passed; at first it has not run. */
  fault: string | null;
  running: RunningProgram | null;
  timer: NodeJS.Timeout | null;
}

export function watchHealth(checks: readonly HealthCheck[], path: string): HealthWatch {
  const all = checks.map((check): Watched => {
    const fault = `${check.program} has not run yet`;
    return { check, fault, running: null, timer: null };
  });
  let tell: (unfit: string | null) => void = () => undefined;
  let isClosed = false;
  const run = (one: Watched): void => {
    const { program: file, args, everyMs } = one.check;
    const limits = { timeoutMs: everyMs, graceMs: GRACE_MS };
    one.running = runBounded({ file, args, environment: { PATH: path }, ...limits }, (end) => {
      one.running = null;
      if (isClosed) return;
      one.fault = programFault(end, file, everyMs);
      tell(unfitBecause(all));
      one.timer = setTimeout(() => run(one), everyMs);
    });
  };
  return {
    onFitness: (listener) => {
      tell = listener;
      tell(unfitBecause(all));
      all.forEach(run);
    },
    close: () => {
      isClosed = true;
      for (const { running, timer } of all) {
        running?.cancel();
        if (timer !== null) clearTimeout(timer);
      }
      return Promise.resolve();
    },
  };
}

/** null: at least half of all points pass. */
export function unfitBecause(
  checks: readonly { readonly check: Pick<HealthCheck, 'score'>; readonly fault: string | null }[],
): string | null {
  const pointsOf = (some: typeof checks): number =>
    some.reduce((sum, { check }) => sum + check.score, 0);
  const failed = checks.filter(({ fault }) => fault !== null);
  const [points, lost] = [pointsOf(checks), pointsOf(failed)];
  if (lost * 2 <= points) return null;
  const faults = failed.map(({ fault }) => fault).join('; ');
  return `health checks pass ${String(points - lost)} of ${String(points)} points: ${faults}`;
}
