/**
 * Lists the resources that are not in their configured state although the cluster has finished its work: what commands
 * with `--wait` report at the end.
 */
import { failureText, lastFailed } from '../../cib/failed-operation.ts';
import type { Cib, HistoryEntry } from '../../cib/model.ts';
import { metaOf } from '../cluster/meta.ts';
import { type PrimitiveRsc, withoutNumber, type Run, allPrimitives } from '../cluster/model.ts';
import { isProbe, RC } from '../history/outcome.ts';
import { type PlanContext, decide, readRun } from '../plan-cluster.ts';
import { reasonsForNoChange } from '../result/why.ts';
import { resourceIdOf } from '../resource-state.ts';

export interface Trouble {
  /** The id of the resource in the operation history. */
  readonly resource: string;
  /**
   * `failed`: an operation failed, or the resource runs although it should not. `held-back`: the configuration or another
   * resource keeps it from running. `ticket`: it only lacks its ticket, which is normal at a site without the ticket.
   */
  readonly kind: 'failed' | 'held-back' | 'ticket';
  /** For people: `web is not running: its start on alpha failed (…)`. */
  readonly text: string;
}

/** One trouble for each resource; the instances of an anonymous clone count as one resource. */
export function troublesIn(cib: Cib, context: PlanContext): readonly Trouble[] {
  const run = readRun(cib, context);
  decide(run);
  const all = allPrimitives(run);
  const running = new Set(all.filter(isRunning).map(resourceIdOf));
  const troubles = all
    .filter((rsc) => isRunning(rsc) || !running.has(resourceIdOf(rsc)))
    .flatMap((rsc) => troubleOf(run, rsc) ?? []);
  return [...new Map(troubles.map((trouble) => [trouble.resource, trouble])).values()];
}

const isRunning = ({ runningOn }: PrimitiveRsc): boolean => runningOn.length > 0;

function troubleOf(run: Run, rsc: PrimitiveRsc): Trouble | null {
  const isWanted = metaOf(run, rsc, 'target-role')?.toLowerCase() !== 'stopped' && !rsc.isOrphan;
  const state = isRunning(rsc) ? stateOfRunning(rsc, isWanted) : isWanted ? 'is not running' : null;
  if (state === null) return null;
  const failure = lastFailure(rsc);
  const reasons = reasonsForNoChange(run, rsc);
  const resource = resourceIdOf(rsc);
  const why =
    failure !== null && (reasons.length === 0 || rsc.isBlocked || (rsc.isFailed && isRunning(rsc)))
      ? [
          failure,
          ...(rsc.isBlocked
            ? [`fix the cause, then run "geo resource cleanup ${withoutNumber(resource)}"`]
            : []),
        ]
      : reasons;
  return {
    resource,
    kind: isRunning(rsc) || failure !== null ? 'failed' : rsc.isTicketLost ? 'ticket' : 'held-back',
    text: `${resource} ${state}${why.length === 0 ? '' : `: ${why.join('; ')}`}`,
  };
}

/** Null when the resource runs as it should. */
function stateOfRunning(rsc: PrimitiveRsc, isWanted: boolean): string | null {
  if (rsc.isBlocked || rsc.isFailed) return 'failed and may still be running';
  return isWanted && !rsc.isTicketLost ? null : 'is still running';
}

/** The last failure in the operation history; null when no operation failed. */
function lastFailure({ records, primitive }: PrimitiveRsc): string | null {
  for (const [node, { operations }] of records) {
    const failed = lastFailed(operations.filter((entry) => !isAnsweredProbe(entry)));
    if (failed !== null) return failureText(failed, node.name, primitive);
  }
  return null;
}

/** A probe that finds the resource running is recorded like a failure, because it was expected to be stopped. */
const isAnsweredProbe = (entry: HistoryEntry): boolean =>
  isProbe(entry) && [RC.notRunning, RC.ok, RC.promoted].some((code) => code === entry.returnCode);
