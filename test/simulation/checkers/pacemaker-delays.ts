/** The exceptions `busy-pacemaker` and `unacknowledged-change`: why a Pacemaker site stops later than the ring expects. */
import type { Observation } from '../../../site/simulation/observation.ts';
import { isStopChange, leastQuorum, type PlanItem } from '../../../site/simulation/plan.ts';
import type { CheckScene } from './checker.ts';
import type { ServiceRun } from './service-runs.ts';

export interface PacemakerDelays {
  readonly observe: (seen: Observation) => void;
  /** For how long a busy cluster has delayed the stop of the run so far. */
  readonly busyMs: (run: ServiceRun) => number;
  /** The stops of the run became longer or impossible, and a fault kept a quorum from acknowledging that before `atMs`. */
  readonly isUnacknowledged: (run: ServiceRun, atMs: number) => boolean;
}

/** A busy cluster is asked again this late, and checks dates once a second. */
const LATE_MS = 1500;
/** The daemon notices a change of the configuration and announces it within this time. */
const NOTICE_MS = 5000;

interface BusySpan {
  readonly host: string;
  readonly fromMs: number;
  untilMs: number;
}

interface StopChange {
  readonly atMs: number;
  /** Another fault was in force before a quorum had acknowledged the change. */
  isHindered: boolean;
  /** The site has sent a heartbeat since; before that, every ack is a late one. */
  isAnnounced: boolean;
  /** By ticket: the members that have acknowledged a heartbeat since the daemon could know, and when they first did. */
  readonly acks: Map<string, Map<string, number>>;
}

export function createPacemakerDelays({ plan, hosts, nowMs }: CheckScene): PacemakerDelays {
  const sites = new Set(hosts.flatMap(({ name, isPacemaker }) => (isPacemaker ? name : [])));
  const spans = new Map<PlanItem, BusySpan>();
  const changes = new Map<string, StopChange>();
  const quorum = leastQuorum(plan);
  let faults = 0;
  const onFault = ({ item, isOver }: Extract<Observation, { kind: 'fault' }>): void => {
    if (isStopChange(item)) {
      if (sites.has(item.host) && !isOver)
        changes.set(item.host, {
          atMs: nowMs(),
          isHindered: faults > 0,
          isAnnounced: false,
          acks: new Map(),
        });
      return;
    }
    faults += isOver ? -1 : 1;
    for (const change of changes.values()) change.isHindered ||= nowMs() < change.atMs + NOTICE_MS;
    if (item.kind !== 'cluster-trouble' || item.trouble === 'refuses') return;
    const span = spans.get(item) ?? { host: item.host, fromMs: nowMs(), untilMs: Infinity };
    if (isOver) span.untilMs = nowMs() + LATE_MS;
    spans.set(item, span);
  };
  const onAck = ({ host, from, message }: Extract<Observation, { kind: 'arrived' }>): void => {
    const change = changes.get(host);
    if (change?.isAnnounced !== true || nowMs() < change.atMs + NOTICE_MS) return;
    if (message.command !== 'ack' || message.request !== 'heartbeat') return;
    const acks = change.acks.get(message.ticket) ?? new Map<string, number>();
    change.acks.set(message.ticket, acks.set(from, acks.get(from) ?? nowMs()));
  };
  return {
    observe: (seen) => {
      if (seen.kind === 'fault') onFault(seen);
      else if (seen.kind === 'arrived') onAck(seen);
      else if (seen.kind === 'sent' && seen.message.command === 'heartbeat') {
        const change = changes.get(seen.host);
        if (change !== undefined) change.isAnnounced = true;
      }
    },
    busyMs: ({ site, stop }) => {
      const atMs = stop?.beganAtMs ?? nowMs();
      const inForce = [...spans.values()].filter(
        ({ host, fromMs, untilMs }) => host === site.name && fromMs <= atMs && atMs <= untilMs,
      );
      return Math.max(0, ...inForce.map(({ fromMs }) => atMs - fromMs));
    },
    isUnacknowledged: ({ site, ticket }, atMs) => {
      const change = changes.get(site.name);
      const acks = [...(change?.acks.get(ticket)?.values() ?? [])].filter((one) => one <= atMs);
      return change?.isHindered === true && 1 + acks.length < quorum;
    },
  };
}
