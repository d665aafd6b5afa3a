/** Makes the snapshot of the embedded cluster that reports are based on. */
import { fencingText } from '../../core/cluster/cib/cluster-report.ts';
import type { Obstacle } from '../../core/ring/report/member-report.ts';
import { withoutNumber } from '../../core/cluster/scheduler/cluster/model.ts';
import { instancesIn } from '../../core/cluster/scheduler/instances.ts';
import {
  type Scene,
  sceneOf,
  stateOf,
  ticketsOf,
} from '../../core/cluster/scheduler/host-state.ts';
import type { ClusterSnapshot, ResourceSnapshot } from '../cluster/ticket-report.ts';
import { retryByTimeout } from '../cluster/failures.ts';
import { drainOf } from './drain.ts';
import { fencingReport } from './fencing.ts';
import { type EmbeddedState, scheduleContextOf } from './state.ts';

/** The snapshot for the current state. */
export function snapshotOf(state: EmbeddedState, epochMs: number): ClusterSnapshot {
  const scene = sceneOf(state.cib, scheduleContextOf(state, epochMs));
  return {
    cib: scene.run.cib,
    basis: state.cib,
    nowEpochS: epochMs / 1000,
    resources: resourcesIn(state, scene),
    drained: (ticket) => drainOf(state, ticket, epochMs),
    obstacles: [...unguarded(state), ...fenced(state), ...unwritten(state)],
  };
}

/** Configured resources in their order, then removed ones that are still active. */
function resourcesIn(state: EmbeddedState, scene: Scene): readonly ResourceSnapshot[] {
  const { members, startedAs, walk } = state;
  const instances = instancesIn(scene.run);
  const reasons = new Map(
    walk.transition.resources.map(({ resource, reason }) => [resource, reason]),
  );
  const orphans = [...startedAs].filter(([id]) => !members.has(id));
  return [...members, ...orphans].map(([id, member]) => ({
    id,
    ...stateOf(scene, member),
    tickets: ticketsOf(state.cib, member),
    reason: reasons.get(id) ?? '',
    instances: instances.get(withoutNumber(id)) ?? [],
    retry: retryOf(state, scene, id),
  }));
}

function retryOf(
  { retries }: EmbeddedState,
  { run }: Scene,
  id: string,
): ResourceSnapshot['retry'] {
  const { due = null, total = 0 } = retries.get(id) ?? {};
  return due === null ? retryByTimeout(run, id) : { epochMs: due.epochMs, failures: total };
}

const unguarded = ({ guard }: EmbeddedState): readonly Obstacle[] =>
  guard.isWanted && !guard.isThere
    ? [
        {
          code: 'no-guard',
          message: `the site accepts no ticket${guard.kept.length === 0 ? '' : ', and keeps a service only until another site is ready'}: its guard does not work; see the log of its daemon`,
        },
      ]
    : [];

function fenced(state: EmbeddedState): readonly Obstacle[] {
  const fencing = fencingReport(state);
  if (fencing === null) return [];
  const next = fencing.phase === 'failed' ? { next: 'poweroff -f' } : {};
  return [{ code: 'host-fenced', message: fencingText(fencing), ...next }];
}

const unwritten = ({ disk: { failure } }: EmbeddedState): readonly Obstacle[] => {
  if (failure === null) return [];
  const message = `${failure.message}; the site accepts no ticket until that works`;
  const { file } = failure.where ?? {};
  return [
    { code: 'cib-not-written', message, ...(file === undefined ? {} : { next: `df -h ${file}` }) },
  ];
};
