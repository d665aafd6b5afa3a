/** Plans `min-copies` and `slots`. A key that the file lacks stays as it is, so that no file lifts the rule by omission. */
import { problem } from '../../../../core/base/problem.ts';
import { differencesOf, partOf } from '../../../../core/apply/parts.ts';
import type { Part } from '../../../../core/apply/model.ts';
import {
  addDifferences,
  located,
  taskStep,
  type PlanInput,
  type RingPlan,
} from '../../../../core/apply/ring/plan.ts';
import { refusalOfCopies } from '../decide/options.ts';
import type { DatabaseTask } from '../documents/apply.ts';
import type { DatabaseOptions } from '../documents/notes.ts';
import { databaseAt, type Server } from './databases.ts';

/** It comes after the new standbys, without which a higher minimum would stop all commits. `main` has the primary, or gets it. */
export function planOptions(
  servers: readonly Server[],
  { site, host, found, wanted: { ticket, line, options = {} } }: Server,
  { behind, file }: PlanInput,
  plan: RingPlan,
): void {
  if (found === undefined) return;
  const present = found.options ?? { minCopies: 1, slots: [] };
  const next = { ...present, ...options };
  const parts = ({ minCopies, slots }: Required<DatabaseOptions>): Part[] => {
    const facts = { 'min-copies': String(minCopies), slots: slots.join(', ') || 'none' };
    return [partOf('database', ticket, facts, ticket)];
  };
  const differences = differencesOf(parts(present), parts(next));
  const refusal =
    found.options === undefined && differences.length > 0
      ? `${site.label} needs geobooth 0.14.0 for the keys min-copies and slots`
      : refusalOfCopies(next.minCopies, {
          sites: file.members.filter(({ role }) => role === 'site').length,
          isAsynchronous: servers.some(({ wanted }) => wanted.parameters['max_lag']),
        });
  if (refusal !== null)
    return void plan.problems.push(problem('postgres-settings', refusal, { line }));
  if (differences.length === 0) return;
  addDifferences(plan, located(site, host), differences);
  const current = servers.filter(
    (one) => !one.isSetUp || behind.get(ticket)?.includes(one.site.address) !== true,
  );
  const isForced = next.minCopies > Math.max(present.minCopies, current.length);
  if (isForced)
    plan.interruptions.push({
      ...located(site, host),
      what: `stop the commits of ${ticket} until ${String(next.minCopies)} sites are current`,
    });
  // A keeper refuses the minimum until its replication has changed, so the next round sets it.
  const isEarly = servers.some((one) => databaseAt(one.site, ticket)?.parameters['max_lag']);
  if (isEarly && next.minCopies > 1) return;
  const task: DatabaseTask = { kind: 'database', job: 'options', ticket, options, isForced };
  plan.steps.push({
    ...taskStep(`set min-copies and slots of ${ticket}`, site, task, host),
    handlesAbsentSites: true,
  });
}
