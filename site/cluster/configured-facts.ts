/** What the configuration of a cluster adds to the report on a ticket. */
import { isFencingEnabled } from '../../core/cluster/cib/cluster-property.ts';
import { siteOverrides } from '../../core/cluster/cib/edit/apply-notes.ts';
import type { Cib } from '../../core/cluster/cib/model.ts';
import { withoutNumber } from '../../core/cluster/scheduler/cluster/model.ts';
import {
  membersOf,
  parametersOfMember,
  type Member,
} from '../../core/cluster/scheduler/host-primitives.ts';
import { isActive } from '../../core/cluster/scheduler/resource-state.ts';
import { ticketDependents } from '../../core/cluster/scheduler/ticket-loss/dependents.ts';
import { killVerdict } from '../../core/cluster/scheduler/ticket-loss/killable.ts';
import { isMonitor } from '../../core/cluster/scheduler/ticket-loss/stop-monitors.ts';
import { agentText } from '../../core/cluster/transition/operation.ts';
import type { ClusterTicketReport, Obstacle } from '../../core/ring/report/member-report.ts';
import type { ClusterSnapshot } from './ticket-report.ts';
import { replicationDoubts } from '../../core/cluster/scheduler/ticket-loss/replication.ts';

export type ConfiguredFacts = Required<
  Pick<ClusterTicketReport, 'definitions' | 'warnings' | 'alsoStops' | 'hasFencing' | 'omitted'>
>;

export function configuredFacts({
  cib,
  resources,
}: ClusterSnapshot): (ticket: string) => ConfiguredFacts {
  const byId = new Map(resources.map((one) => [one.id, one]));
  const hasFencing =
    isFencingEnabled(cib.properties) &&
    (cib.isOneHost !== true ||
      membersOf(cib).some(({ primitive }) => primitive.class === 'stonith'));
  const notes = siteOverrides(cib.properties);
  return (ticket) => {
    const { keys = {}, omitted = [] } = notes.get(ticket) ?? {};
    const overrides = new Map(Object.entries(keys));
    const members = ticketDependents(cib, ticket).flat();
    const active = members.filter(({ primitive }) =>
      isActive(byId.get(primitive.id)?.role ?? 'stopped'),
    );
    return {
      hasFencing,
      omitted,
      definitions: Object.fromEntries(
        members.map((one) => [
          one.primitive.id,
          {
            agent: agentText(one.primitive),
            parameters: Object.fromEntries(parametersOfMember(one)),
            overrides: overrides.get(withoutNumber(one.primitive.id)) ?? [],
          },
        ]),
      ),
      warnings: [
        ...members.flatMap((one) => killWarning(cib, one)),
        ...active.flatMap(monitorNotice),
        ...uncheckedReplication(cib, ticket),
      ],
      alsoStops: [
        ...new Set(active.flatMap(({ primitive }) => byId.get(primitive.id)?.tickets ?? [])),
      ].filter((other) => other !== ticket && cib.tickets.get(other)?.isGranted === true),
    };
  };
}

/** These agents promote a standby whether or not it has followed the primary at another site. */
const uncheckedReplication = (cib: Cib, ticket: string): readonly Obstacle[] =>
  cib.tickets.get(ticket)?.isGranted === true
    ? []
    : (replicationDoubts(cib).get(ticket) ?? [])
        .filter(({ cause }) => cause === null)
        .map(({ resource, override }) => ({
          code: 'not-confirmed',
          message: `unknown whether ${resource} replicates from the holder, because its agent checks only its own cluster; if you monitor that yourself, ${override}`,
        }));

function killWarning(cib: Cib, member: Member): readonly Obstacle[] {
  const verdict = killVerdict(cib, member);
  return verdict === null || verdict.ok
    ? []
    : [
        {
          code: 'kill-unavailable',
          message: `${member.primitive.id} is not killed at the deadline, so a failover waits for its timeouts: ${verdict.error}`,
        },
      ];
}

const monitorNotice = ({ primitive: { id, operations }, inBundle }: Member): readonly Obstacle[] =>
  inBundle !== undefined || operations.some((one) => isMonitor(one) && one.role !== 'Stopped')
    ? []
    : [
        {
          code: 'not-monitored',
          message: `${id} was started, but has no monitor that would notice a failure`,
          next: `geo resource op add ${id} monitor interval=10s${operations.some(isMonitor) ? ' --force' : ''}`,
        },
      ];
