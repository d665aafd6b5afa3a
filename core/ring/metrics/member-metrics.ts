/** Makes the metrics of a member from what it knows of itself, its ring and its tickets. */
import type { Member, Moment } from '../member/model.ts';
import { renewalSpanMs, shortestLeaseMs } from '../ticket/lease-times.ts';
import { readiness } from '../view/explain.ts';
import type { Readiness } from '../view/explanation.ts';
import type { MemberReport } from '../report/member-report.ts';
import { contactAgoMs, membersSeen, type RingKnowledge } from '../readiness/reachability.ts';
import { readyDocument } from '../report/ring-snapshot.ts';
import { databaseMetrics } from './database-metrics.ts';
import type { Metrics, Series } from './families.ts';
import type { Tally } from './tally.ts';

/** What only the daemon knows. */
export interface ProcessFacts {
  /** null: there is no HTTPS. */
  readonly certificateEndsEpochMs: number | null;
  /** null: not measured yet. */
  readonly eventLoopDelayMs: number | null;
}

export interface MetricsSources {
  readonly member: Member;
  readonly moment: Moment;
  readonly knowledge: RingKnowledge;
  readonly own: MemberReport;
  readonly tally: Tally;
  readonly process: ProcessFacts;
}

export function memberMetrics(sources: MetricsSources): Metrics {
  const { member, moment, knowledge, own, tally, process } = sources;
  const state = readiness(knowledge);
  const { address: server, role, version } = own;
  return {
    build_info: one(1, { name: knowledge.ring.name, member: server, role, version }),
    time_seconds: one(knowledge.ring.takenEpochMs / 1000),
    ready: one(readyDocument(member, moment).isReady),
    guard_up: own.cluster === 'embedded' ? one(!hasObstacle(own, 'no-guard')) : [],
    webhook_failing: one(own.shortcomings?.some(({ code }) => code === 'webhook-failing') === true),
    resource_failures: own.tickets.flatMap(({ ticket, resources }) =>
      resources.map(({ id, failures }): Series => [{ ticket, resource: id }, failures?.count ?? 0]),
    ),
    event_loop_delay_seconds: seconds(process.eventLoopDelayMs),
    certificate_expiry_timestamp_seconds: seconds(process.certificateEndsEpochMs),
    members: one(state.members),
    spare_members: one(state.spare),
    ...peerMetrics(knowledge, state),
    packets_refused_total: refusals(member),
    ...ticketMetrics(knowledge, state),
    ticket_lease_headroom_seconds: own.tickets.flatMap(({ ticket, headroomMs = null }) =>
      seconds(headroomMs, { ticket }),
    ),
    ...databaseMetrics(state),
    ticket_changes_total: knowledge.ring.tickets.flatMap(({ ticket }) => tally.changes(ticket)),
    service_down_seconds_total: knowledge.ring.tickets.map(({ ticket }) =>
      tally.downSeconds(ticket),
    ),
    runs_without_ticket_total: knowledge.ring.tickets.map(({ ticket }) =>
      tally.runsWithoutTicket(ticket),
    ),
    elections_failed_total: knowledge.ring.tickets.map(({ ticket }) =>
      tally.electionsFailed(ticket),
    ),
    renewal_duration_seconds: [[{}, tally.renewals()]],
    journal_flush_duration_seconds: [[{}, tally.flushes()]],
    moves_total: tally.moves(),
    findings: findingCounts(state),
  };
}

const one = (value: number | boolean, labels: Series[0] = {}): readonly Series[] => [
  [labels, Number(value)],
];

/** Nothing for null. */
const seconds = (ms: number | null, labels: Series[0] = {}): readonly Series[] =>
  ms === null ? [] : [[labels, ms / 1000]];

const hasObstacle = ({ tickets }: MemberReport, wanted: string): boolean =>
  tickets.some(({ obstacles }) => obstacles.some(({ code }) => code === wanted));

function peerMetrics(knowledge: RingKnowledge, { peers }: Readiness): Metrics {
  const { takenEpochMs } = knowledge.ring;
  return {
    // A booth daemon without a reason to send anything may be lost or not.
    peer_up: peers
      .filter(({ isAssumed }) => isAssumed !== true)
      .map(({ address, isThere }) => [{ peer: address }, Number(isThere)]),
    peer_last_heard_timestamp_seconds: membersSeen(knowledge).flatMap((peer) => {
      const agoMs = contactAgoMs(peer);
      const heard = peer.isSelf || agoMs === null ? null : takenEpochMs - agoMs;
      return seconds(heard, { peer: peer.address });
    }),
    peer_clock_offset_seconds: peers.flatMap(({ address, clock }) =>
      seconds(clock?.aheadMs ?? null, { peer: address }),
    ),
  };
}

/** Packets of unknown senders have no label `peer`. */
export const refusals = ({ peers, strangers }: Member): readonly Series[] => [
  ...[...peers.values()].flatMap(({ member, refused }) =>
    [...refused].map(([reason, value]): Series => [{ peer: member.address.text, reason }, value]),
  ),
  ...[...strangers].map(([reason, value]): Series => [{ reason }, value]),
];

function ticketMetrics({ config, ring }: RingKnowledge, state: Readiness): Metrics {
  const about = ring.tickets.map((found) => ({ labels: { ticket: found.ticket }, ...found }));
  // A manual ticket has no lease.
  const leases = config.tickets.filter(({ mode }) => mode === 'automatic');
  return {
    ticket_held: about.map(({ labels, isHeldHere }) => [labels, Number(isHeldHere)]),
    ticket_standing: state.tickets.map(({ ticket, standing }) => [{ ticket, standing }, 1]),
    ticket_level: state.tickets.map(({ ticket, level = 'unknown' }) => [{ ticket, level }, 1]),
    ticket_failover_seconds: state.tickets.flatMap(({ ticket, holder, failover }) =>
      seconds(holder === null ? null : (failover?.withinMs ?? null), { ticket }),
    ),
    ticket_survives_location: state.tickets.flatMap(
      ({ ticket, locationFailover: one }): Series[] =>
        one ? [[{ ticket, location: one.location }, Number(one.obstacle === null)]] : [],
    ),
    ticket_location_failover_seconds: state.tickets.flatMap(({ ticket, locationFailover: one }) =>
      one ? seconds(one.withinMs, { ticket, location: one.location }) : [],
    ),
    copy_behind: state.tickets.flatMap(({ ticket, copies = [] }) =>
      copies.map(({ site, isBehind }): Series => [{ ticket, site }, Number(isBehind)]),
    ),
    copy_lag_bytes: state.tickets.flatMap(({ ticket, copies = [] }) =>
      copies.flatMap(({ site, lagBytes }): Series[] =>
        lagBytes === undefined ? [] : [[{ ticket, site }, lagBytes]],
      ),
    ),
    ticket_term: about.map(({ labels, term }) => [labels, term]),
    ticket_expire_seconds: leases.flatMap((ticket) =>
      seconds(shortestLeaseMs(ticket), { ticket: ticket.name }),
    ),
    ticket_renewal_interval_seconds: leases.flatMap((ticket) =>
      seconds(renewalSpanMs(ticket), { ticket: ticket.name }),
    ),
    ticket_lease_expiry_timestamp_seconds: about.flatMap(({ labels, leaseLeftMs }) =>
      seconds(leaseLeftMs === null ? null : ring.takenEpochMs + leaseLeftMs, labels),
    ),
    ticket_standby_sites: state.tickets.map(({ ticket, standbySites, failover }) => [
      { ticket },
      failover?.obstacle?.cause === 'manual' ? standbySites.length : (failover?.sites.length ?? 0),
    ]),
  };
}

function findingCounts({ findings }: Readiness): readonly Series[] {
  const counts = new Map<string, Series>();
  for (const { state, weight } of findings) {
    const before = Number(counts.get(state)?.[1] ?? 0);
    counts.set(state, [{ state, weight }, before + 1]);
  }
  return [...counts.values()];
}
