/**
 * Runs the embedded cluster: performs the effects of `site/embedded` in order, and returns their results as inputs. All
 * decisions are made there.
 */
import { randomBytes } from 'node:crypto';
import { type Instant, msBetween } from '../../core/base/instant.ts';
import { type Problem, type Result, err, ok } from '../../core/base/problem.ts';
import type { CibAnswer, CibRequest } from '../../core/client/here/cib-requests.ts';
import {
  type ReportKeeper,
  readClusterReport,
  reportKeeper,
} from '../../core/client/here/status-files.ts';
import type { CommitOutcome, TicketCommit } from '../../core/ring/member/ports.ts';
import { actionsLeft } from '../../core/cluster/transition/walk-plan.ts';
import type { ClusterChange, SiteCluster } from '../cluster/port.ts';
import type { ClusterSnapshot } from '../cluster/ticket-report.ts';
import { holdingBack, withConfigurationInForce } from '../embedded/configuration.ts';
import type { EmbeddedEffect, EmbeddedInput, Moment } from '../embedded/contract.ts';
import { drainOf } from '../embedded/drain.ts';
import { documentNow } from '../embedded/record-operations.ts';
import { isIdleResource } from '../embedded/replan.ts';
import { reportOf } from '../embedded/report.ts';
import { snapshotOf } from '../embedded/snapshot.ts';
import type { EmbeddedState } from '../embedded/state.ts';
import { type StepResult, nextWakeAt, startEmbedded, stepEmbedded } from '../embedded/step.ts';
import { storedTickets } from '../embedded/stored-tickets.ts';
import { ticketUse } from '../embedded/ticket-commands.ts';
import { type AgentRuns, agentRuns } from './agent/agent-runs.ts';
import { sideRuns, type SideRuns } from './agent/side-runs.ts';
import { answerRequest, type Changeable } from './cib/cib-changes.ts';
import { type CibFile, openCibFile } from './cib/cib-file.ts';
import { nextConfiguration } from './cib/next-configuration.ts';
import {
  logLeftovers,
  logReport,
  momentOf,
  note,
  type EmbeddedOptions,
} from './embedded-options.ts';
import { fenceHost } from './fence/fence-this-host.ts';
import { type GuardLink, linkGuard, takeGuardReports } from '../guard/link.ts';
import { reportText } from '../guard/protocol.ts';
import type { InspectionPorts } from './inspector.ts';
import { createKiller, type Killer } from './kill/killer.ts';
import { knownLosses } from './known-losses.ts';
import { endOrphans, recordsOf } from './agent/operation-record.ts';
import { tellAlerts, type AlertTeller } from './tell-alerts.ts';
import { faultOfWatchdog } from '../guard/watchdog-device.ts';

export interface EmbeddedCluster extends SiteCluster {
  /** Takes renewals that the guard has got already. */
  readonly renew: (changes: readonly TicketCommit[]) => void;
  /** Forgets the failures of a resource, and probes it again. */
  cleanUp(resource: string): void;
  /** The host shuts down: stops all resources, then gives the tickets to other sites. The change `left` ends it. */
  leave(): void;
  readonly inspection: Pick<InspectionPorts, 'run' | 'foundRunning'>;
  /** The state of the cluster for reports. */
  snapshot(): ClusterSnapshot;
  /** Answers `geo`, which reads and changes the running cluster. */
  answer(request: CibRequest): Promise<CibAnswer>;
}

/** Longest timer: timers stop while the host is suspended, so the clock must be checked again soon afterwards. */
const LONGEST_TIMER_MS = 500;

interface Run {
  readonly options: EmbeddedOptions;
  readonly reports: ReportKeeper;
  readonly agents: AgentRuns;
  readonly side: SideRuns;
  readonly killer: Killer;
  readonly alerts: AlertTeller;
  readonly commits: Map<number, (outcomes: readonly CommitOutcome[]) => void>;
  readonly attributes: Map<number, (failure: Problem | null) => void>;
  readonly listeners: Set<(change: ClusterChange) => void>;
  readonly giveUps: Set<(tickets: readonly string[], reason: string) => void>;
  readonly stopped: (() => void)[];
  state: EmbeddedState;
  file: CibFile;
  guard: GuardLink | null;
  timer: NodeJS.Timeout | null;
  lastRequest: number;
  isEnded: boolean;
}

/** Starts the cluster: reads `cib.xml`, connects to a guard, and begins to probe all resources. */
export async function runEmbedded(
  options: EmbeddedOptions,
): Promise<Result<EmbeddedCluster, Problem>> {
  let run: Run | null = null;
  const opened = await openCibFile({
    folder: options.stateDir,
    node: options.node,
    nowEpochMs: () => options.clock.epochMs(),
    onFinding: (found) => {
      note(options, found);
    },
    onForeignConfiguration: (foreign) => {
      if (run !== null) give(run, { kind: 'configuration', foreign });
    },
  });
  if (!opened.ok) return opened;
  const records = recordsOf(options.stateDir, options.agents.runtime);
  await endOrphans(records, options.log);
  const reports = await takeGuardReports(options.stateDir);
  const told = readClusterReport(options.stateDir);
  const first = startEmbedded(
    {
      document: opened.value.current(),
      node: options.node,
      run: randomBytes(8).toString('hex'),
      isGuarded: options.guard !== null,
      hasFenceCommand: (options.guard?.selfFence ?? null) !== null,
      losses: knownLosses(told.drains, reports),
    },
    momentOf(options),
  );
  const agents = agentRuns(options.stateDir, options.agents, records);
  run = {
    options,
    reports: reportKeeper(options.stateDir),
    agents,
    side: sideRuns(agents, (resource) => run !== null && isIdleResource(run.state, resource)),
    killer: createKiller(() => options.agents, options.stateDir),
    alerts: tellAlerts(options, (found) => {
      note(options, found);
    }),
    commits: new Map(),
    attributes: new Map(),
    listeners: new Set(),
    giveUps: new Set(),
    stopped: [],
    state: first.state,
    file: opened.value,
    guard: null,
    timer: null,
    lastRequest: 0,
    isEnded: false,
  };
  if (told.fencing !== null) run.reports.keep({ ...told, fencing: null });
  perform(run, first);
  for (const report of reports) logReport(options, report);
  const guarded = await openGuard(run);
  if (!guarded.ok) {
    await end(run);
    return guarded;
  }
  return ok(portOf(run));
}

/** The part that requests of `geo` need. */
const changeable = (run: Run): Changeable => ({
  document: () => run.state.document,
  documentNow: () => documentNow(run.state),
  documentInForce: () => withConfigurationInForce(documentNow(run.state), run.state.waitingChange),
  holdingBack: () => holdingBack(run.state),
  nextConfiguration: (limitMs) => nextConfiguration(run.listeners, limitMs),
  report: () => reportOf(run.state),
  resources: () => new Set([...run.state.members.keys(), ...run.state.startedAs.keys()]),
  ticketUse: (ticket) => ticketUse(run.state, ticket, run.options.clock.epochMs()),
  nowEpochMs: () => run.options.clock.epochMs(),
  pending: () => actionsLeft(run.state.walk),
  give: (input) => {
    give(run, input);
  },
  write: () => run.file.write(run.state.document),
});

function portOf(run: Run): EmbeddedCluster {
  const request = (): number => (run.lastRequest += 1);
  return {
    load(tickets, done) {
      give(run, { kind: 'watch', tickets });
      const loaded = storedTickets(run.state.cib, tickets);
      setImmediate(() => {
        done(ok(loaded));
      });
    },
    commit(changes, done) {
      const number = request();
      run.commits.set(number, done);
      give(run, { kind: 'commit', request: number, changes });
    },
    follow(tickets) {
      give(run, { kind: 'watch', tickets });
    },
    setAttribute(change, done) {
      const number = request();
      run.attributes.set(number, done);
      give(run, { kind: 'attribute', request: number, ...change });
    },
    renew: (changes) => give(run, { kind: 'renew', changes }),
    noteSuccessors: (tickets) => give(run, { kind: 'successors', tickets }),
    onGivingUp: (listener) => {
      run.giveUps.add(listener);
    },
    onStops: (listener) => {
      run.listeners.add((change) => {
        if (change.kind === 'stops') listener(change.ticket, change.stops);
      });
      // Read now, so that a later report cannot overtake the changes that lead to it.
      const { byTicket } = run.state.reportedStops;
      setImmediate(() => {
        for (const [ticket, stops] of byTicket) listener(ticket, stops);
      });
    },
    inspection: {
      run: run.side.run,
      foundRunning: (resources) => give(run, { kind: 'found-running', resources }),
    },
    answer: (request) => answerRequest(changeable(run), request),
    snapshot: () => snapshotOf(run.state, run.options.clock.epochMs()),
    drained: (ticket) => drainOf(run.state, ticket, run.options.clock.epochMs()),
    onChange(listener) {
      run.listeners.add(listener);
      return () => run.listeners.delete(listener);
    },
    cleanUp: (resource) => {
      give(run, { kind: 'cleanup', resource });
    },
    leave: () => {
      give(run, { kind: 'leave' });
    },
    stop: ({ stopResources }) =>
      new Promise((resolve) => {
        run.stopped.push(resolve);
        if (run.isEnded) resolve();
        else give(run, { kind: 'stop', stopResources });
      }),
  };
}

/** Renewals that are still on their way come first, as this thread may have been busy for longer than a lease. */
function give(run: Run, input: EmbeddedInput): void {
  const changes = input.kind === 'renew' ? [] : (run.options.takeRenewals?.() ?? []);
  if (changes.length > 0) step(run, { kind: 'renew', changes });
  step(run, input);
}

function step(run: Run, input: EmbeddedInput): void {
  if (run.isEnded) return;
  perform(run, stepEmbedded(run.state, input, momentOf(run.options)));
}

function perform(run: Run, { state, effects }: StepResult): void {
  run.state = state;
  for (const effect of effects) execute(run, effect);
  setTimer(run);
}

function execute(run: Run, effect: EmbeddedEffect): void {
  switch (effect.kind) {
    case 'write':
      void run.file.write(effect.document).then((written) => {
        const failure = written.ok ? null : written.error;
        give(run, { kind: 'written', revision: effect.revision, failure });
      });
      return;
    case 'kill': {
      const { ticket, killAt, stops } = effect;
      void run.killer
        .kill(stops)
        .then((resources) => give(run, { kind: 'killed', ticket, killAt, resources }));
      return;
    }
    case 'run':
      run.side.giveWay(effect.operation.resource);
      return run.agents.start(effect.callId, effect.operation, (outcome) => {
        give(run, { kind: 'operation-ended', callId: effect.callId, outcome });
      });
    case 'cancel':
      return run.agents.cancel(effect.callId);
    case 'tell-guard':
      run.guard?.tell(effect.words);
      return;
    case 'settle-commit':
      return answer(run.commits, effect.request, effect.outcomes);
    case 'settle-attribute':
      return answer(run.attributes, effect.request, effect.failure);
    case 'change':
      setImmediate(() => {
        for (const listener of run.listeners) listener(effect.change);
      });
      return;
    case 'give-up':
      setImmediate(() => {
        for (const listener of run.giveUps) listener(effect.tickets, effect.reason);
      });
      return;
    case 'report':
      return run.reports.keep(effect.report);
    case 'fence':
      return fence(run, effect);
    case 'log':
      run.options.log.write(effect.event);
      return;
    case 'alert':
      return run.alerts.tell(run.state.document, effect.alert);
    case 'stopped':
      void end(run);
  }
}

/** Answers a request, but never from within the call that made it. */
function answer<T>(waiting: Map<number, (value: T) => void>, request: number, value: T): void {
  const done = waiting.get(request);
  waiting.delete(request);
  if (done !== undefined) {
    setImmediate(() => {
      done(value);
    });
  }
}

function fence(run: Run, { reason, devices }: Extract<EmbeddedEffect, { kind: 'fence' }>): void {
  const { agents: folders, guard, log } = run.options;
  const selfFence = guard?.selfFence ?? null;
  const say = (message: string): void => {
    log.write({ level: 'error', event: 'fencing', message, fields: {} });
  };
  void fenceHost({ reason, devices, selfFence, folders, log: say }).then((failure) => {
    give(run, { kind: 'fence-ended', failure });
  });
}

function setTimer(run: Run): void {
  if (run.timer !== null) clearTimeout(run.timer);
  run.timer = null;
  if (run.isEnded) return;
  const moment = momentOf(run.options);
  const wakeAt = nextWakeAt(run.state, moment);
  if (wakeAt !== null) run.timer = setTimeout(() => ring(run, wakeAt), delayUntil(wakeAt, moment));
}

/** Sends `wake` if the time has come. Timers can fire early, and long waits consist of several timers. */
function ring(run: Run, wakeAt: Instant): void {
  run.timer = null;
  if (run.options.clock.now() >= wakeAt) give(run, { kind: 'wake' });
  else setTimer(run);
}

const delayUntil = (wakeAt: Instant, { now }: Moment): number =>
  Math.min(LONGEST_TIMER_MS, Math.max(1, Math.ceil(msBetween(now, wakeAt))));

async function openGuard(run: Run): Promise<Result<null, Problem>> {
  const { options } = run;
  if (options.guard === null) return ok(null);
  const { command, parent = null, selfFence, watchdog } = options.guard;
  const unusable = watchdog === null ? null : faultOfWatchdog(watchdog);
  if (unusable !== null) return err(unusable);
  const early: EmbeddedInput[] = [];
  const hear = (input: EmbeddedInput): void => {
    if (run.guard === null) early.push(input);
    else give(run, input);
  };
  const linked = await linkGuard({
    stateDir: options.stateDir,
    command,
    parent,
    selfFence,
    watchdog,
    folders: options.agents,
    log: options.log,
    onThere: (owed) => {
      hear({ kind: 'guard-there', owed });
    },
    onGone: () => {
      hear({ kind: 'guard-gone' });
    },
    onHeard: (word) => {
      hear({ kind: 'guard-heard', word });
    },
    onActed: (report) => {
      void takeGuardReports(options.stateDir);
      logLeftovers(options, report);
      hear({ kind: 'guard-acted', ticket: report.ticket, detail: reportText(report) });
    },
    onFenceFailed: ({ ticket, failed, fenceFailure = '' }) => {
      void takeGuardReports(options.stateDir);
      hear({ kind: 'guard-fence-failed', ticket, resources: failed, failure: fenceFailure });
    },
  });
  if (!linked.ok) return linked;
  run.guard = linked.value;
  for (const input of early) give(run, input);
  return ok(null);
}

async function end(run: Run): Promise<void> {
  run.isEnded = true;
  if (run.timer !== null) clearTimeout(run.timer);
  run.guard?.close();
  await run.file.close();
  await run.reports.idle();
  run.agents.close();
  await run.alerts.close();
  for (const resolve of run.stopped) resolve();
}
