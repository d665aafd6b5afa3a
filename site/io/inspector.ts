/** Runs the probes and validations that `site/cluster/inspections.ts` asks for, spread over time. */
import {
  OCF,
  type AgentOperation,
  type OperationOutcome,
} from '../../core/cluster/transition/operation.ts';
import type { Answer } from '../../core/cluster/validation/verdict.ts';
import type { Timers } from '../../core/daemon/reports/paced.ts';
import type { OpenedCluster } from '../../core/daemon/settings.ts';
import { examineHost } from '../../core/host/examine-host.ts';
import type { Clock } from '../../core/ring/member/ports.ts';
import { withFollowers, type InspectionTarget } from '../cluster/inspection-targets.ts';
import {
  findingsOf,
  mayBeUnknownAction,
  nextInspection,
  withAnswer,
  withInspections,
  withTarget,
  type Inspected,
  type InspectionKind,
} from '../cluster/inspections.ts';
import { answered } from './agent/program-outcome.ts';
import type { Report } from './cluster-report.ts';

export interface InspectionPorts extends Timers {
  readonly clock: Pick<Clock, 'now' | 'epochMs'>;
  /** `done` gets null if the run has no result. */
  readonly run: (
    operation: AgentOperation,
    done: (outcome: OperationOutcome | null) => void,
  ) => void;
  /** Makes the cluster probe the resources itself, and apply their loss-policy. */
  readonly foundRunning: (resources: readonly string[]) => void;
  readonly onChange: () => void;
}

/** At most five agents start in a second, so a site with more than about 40 stopped resources checks each less often. */
const GAP_MS = 200;
const PARALLEL_MAX = 4;

/** Adds the results to the reports of a cluster, from which it also learns what to inspect. */
export function inspectedReports(report: Report, ports: InspectionPorts): Report {
  const { clock } = ports;
  const known = new Map<string, Inspected>();
  const byTicket = new Map<string, readonly InspectionTarget[]>();
  const inspectDue = inspectionLoop(known, ports);
  const follow = (target: InspectionTarget): void => {
    const { resource, foundEpochMs } = target;
    const next = withTarget(known.get(resource), target, clock.now());
    // The cluster may have missed the last request, so it is repeated.
    const isNews =
      foundEpochMs !== null &&
      (foundEpochMs !== next.foundEpochMs || clock.now() >= (askAgainAtMs.get(resource) ?? 0));
    known.set(resource, isNews ? { ...next, foundEpochMs } : next);
    if (!isNews) return;
    askAgainAtMs.set(resource, clock.now() + target.probeEveryMs);
    ports.foundRunning(withFollowers(target));
  };
  const askAgainAtMs = new Map<string, number>();
  return async (tickets) => {
    const reports = await report(tickets);
    for (const [ticket, { targets }] of reports)
      if (targets !== undefined) byTicket.set(ticket, targets);
    // A resource of several tickets is inspected if the site lacks any of them.
    const all = [...byTicket.values()]
      .flat()
      .toSorted(
        (a, b) =>
          Number(a.probe !== null || a.validation !== null) -
          Number(b.probe !== null || b.validation !== null),
      );
    const targets = new Map(all.map((one) => [one.resource, one]));
    for (const resource of known.keys()) if (!targets.has(resource)) known.delete(resource);
    targets.forEach(follow);
    inspectDue();
    return new Map([...reports].map(([ticket, one]) => [ticket, withInspections(one, known)]));
  };
}

function inspect(
  { run }: InspectionPorts,
  { target, operation }: { readonly target: InspectionTarget; readonly operation: AgentOperation },
  done: (answer: Answer | null) => void,
): void {
  run(operation, (outcome) => {
    if (outcome === null || operation.action !== 'validate-all') return done(outcome);
    if (!mayBeUnknownAction(outcome)) return void examineHost(target, outcome).then(done);
    run({ ...operation, action: 'meta-data' }, (metadata) => {
      if (metadata?.output.includes('validate-all') === true)
        void examineHost(target, outcome).then(done);
      else done(metadata && answered(OCF.unimplemented));
    });
  });
}

function inspectionLoop(known: Map<string, Inspected>, ports: InspectionPorts): () => void {
  const { clock, defer } = ports;
  const busy = new Set<string>();
  let [freeAtMs, wakeAtMs] = [0, Infinity];
  const finish = (
    kind: InspectionKind,
    operation: AgentOperation,
    outcome: Answer | null,
  ): void => {
    const { resource } = operation;
    busy.delete(resource);
    const before = known.get(resource);
    if (before !== undefined) {
      const isCurrent =
        JSON.stringify(before.target[kind]?.parameters) === JSON.stringify(operation.parameters);
      const { inspected, mustAct } = withAnswer(before, kind, isCurrent ? outcome : null, {
        nowMs: clock.now(),
        epochMs: clock.epochMs(),
      });
      known.set(resource, inspected);
      if (mustAct) ports.foundRunning(withFollowers(before.target));
      if (mustAct || JSON.stringify(findingsOf(before)) !== JSON.stringify(findingsOf(inspected)))
        ports.onChange();
    }
    inspectDue();
  };
  const inspectDue = (): void => {
    const [next] = [...known.values()]
      .flatMap((one) => {
        const due = busy.has(one.target.resource) ? null : nextInspection(one);
        return due === null ? [] : { ...due, target: one.target };
      })
      .toSorted((a, b) => a.atMs - b.atMs);
    if (next === undefined || busy.size >= PARALLEL_MAX) return;
    const atMs = Math.max(next.atMs, freeAtMs);
    if (atMs <= clock.now()) {
      freeAtMs = clock.now() + GAP_MS;
      busy.add(next.operation.resource);
      inspect(ports, next, (outcome) => finish(next.kind, next.operation, outcome));
      return inspectDue();
    }
    if (atMs >= wakeAtMs) return;
    wakeAtMs = atMs;
    defer(Math.ceil(atMs - clock.now()), () => {
      if (wakeAtMs !== atMs) return;
      wakeAtMs = Infinity;
      inspectDue();
    });
  };
  return inspectDue;
}

/** The same for a whole cluster, which then also announces the results of inspections. */
export function withInspector(
  cluster: OpenedCluster & { readonly report: Report },
  ports: Omit<InspectionPorts, 'onChange'>,
): OpenedCluster {
  let onChange = (): void => undefined;
  return {
    ...cluster,
    report: inspectedReports(cluster.report, { ...ports, onChange: () => onChange() }),
    onChange: (listener) => {
      onChange = listener;
      cluster.onChange?.(listener);
    },
  };
}
