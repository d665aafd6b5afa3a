/** Derives the state of a Pacemaker cluster for reports from its CIB, with geobooth's own scheduler. */
import type { Cib } from '../../core/cluster/cib/model.ts';
import { type Run, withoutNumber } from '../../core/cluster/scheduler/cluster/model.ts';
import {
  stillActive,
  ticketDependents,
} from '../../core/cluster/scheduler/ticket-loss/dependents.ts';
import { instancesIn } from '../../core/cluster/scheduler/instances.ts';
import { linksOf } from '../../core/cluster/scheduler/ticket-loss/links.ts';
import {
  type Member,
  membersOf,
  spareParts,
} from '../../core/cluster/scheduler/host-primitives.ts';
import { readRun } from '../../core/cluster/scheduler/plan-cluster.ts';
import { isActive, statesIn } from '../../core/cluster/scheduler/resource-state.ts';
import { type Scene, stateOf, ticketsOf } from '../../core/cluster/scheduler/host-state.ts';
import { whyStopped } from '../../core/cluster/scheduler/explain/why-stopped.ts';
import { retryByTimeout } from '../cluster/failures.ts';
import type { Drain } from '../cluster/port.ts';
import type { ClusterSnapshot, ResourceSnapshot } from '../cluster/ticket-report.ts';
import { placesIn } from './places.ts';

/** `basis` is the text of the CIB: equal texts give equal plans. */
export function snapshotOfCib(cib: Cib, basis: string, nowEpochS: number): ClusterSnapshot {
  const run = readRun(cib, { nowEpochS });
  const states = statesIn(run);
  const instances = instancesIn(run);
  const reasons = whyStopped(cib, { nowEpochS });
  const members = membersOf(cib);
  const resources = members.map((member): ResourceSnapshot => {
    const { id } = member.primitive;
    return {
      id,
      ...stateOf({ states }, member),
      tickets: ticketsOf(cib, member),
      reason: reasons.get(id) ?? '',
      instances: instances.get(withoutNumber(id)) ?? [],
      retry: retryByTimeout(run, id),
    };
  });
  // Dependents are costly to find. They are needed only while a tied resource runs, or a follower outlives its base.
  const active = new Set(
    resources.flatMap(({ role, tickets }) => (role === 'stopped' ? [] : tickets)),
  );
  const runs = (member: Member): boolean => isActive(stateOf({ states }, member).role);
  const hasStragglers = linksOf(cib, members).some(
    ({ base, follower }) => runs(follower) && !runs(base),
  );
  const spare = spareParts(cib, (id) => isActive(states.get(id)?.role ?? 'unknown'));
  return {
    cib,
    basis,
    nowEpochS,
    resources: resources.filter(({ id, isFailed }) => isFailed || !spare.has(id)),
    drained: (ticket) =>
      hasStragglers || active.has(ticket) ? drainOf(cib, ticket, states) : { isDrained: true },
    places: placesIn(run),
    obstacles: isHalted(run) ? [halted] : [],
  };
}

/** True without quorum, unless no-quorum-policy is `ignore`. */
const isHalted = ({ settings }: Run): boolean =>
  !settings.hasQuorum && settings.quorumPolicy !== 'ignore';

const halted: ClusterSnapshot['obstacles'][number] = {
  code: 'cluster-no-quorum',
  message:
    'its cluster has no quorum: it starts nothing until enough nodes are back; what the lost nodes run is unknown',
};

/** `sinceAt` is always null, as Pacemaker does not store when a ticket was lost. */
function drainOf(cib: Cib, ticket: string, states: Scene['states']): Drain {
  const waitingFor = stillActive({ states }, ticketDependents(cib, ticket));
  return waitingFor.length === 0
    ? { isDrained: true }
    : { isDrained: false, waitingFor, sinceAt: null };
}
