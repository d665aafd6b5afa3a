/** Opens everything that a daemon needs, in order: lock, journal, sockets, cluster, member, HTTP interface. */
import { type Problem, ok, type Result, problem } from '../base/problem.ts';
import { bootClock } from '../host/boot-clock.ts';
import { defer } from '../host/defer.ts';
import type { Log, MemberPorts } from '../ring/member/ports.ts';
import type { ShutdownStep } from '../host/shutdown.ts';
import { configuredHandlers } from './handler/configured-handlers.ts';
import type { DaemonEvents } from './daemon-events.ts';
import { memberDial } from './network/member-dial.ts';
import { lockDaemon } from './process/lock.ts';
import { logProblem, logWarning } from './daemon-log.ts';
import { earlyRequests } from './network/early-requests.ts';
import { openMemory } from './journal/restore-state.ts';
import { raisePriorityFor } from './process/priority.ts';
import { reloading, type Reloading } from './reload/reload.ts';
import { announceStop } from './reports/announcer.ts';
import { reportQueue } from './reports/report-queue.ts';
import type { DaemonRole, DaemonSettings, OpenedCluster } from './settings.ts';
import type { RunningMember } from './run-member.ts';
import { openSockets } from './network/sockets.ts';
import { startMember } from './start-member.ts';
import { rememberAddresses } from '../client/here/host-names.ts';
import { errnoText } from '../host/errno.ts';
import { changeUser } from './process/change-user.ts';
import { siteWitnesses } from './witness/site-witnesses.ts';
import { createKeyOfNewSite } from './site/own-key.ts';
import { takeOverWaiting } from './history/waiting-events.ts';
import type { ControlPlaneOptions } from './control-plane.ts';

/** Time limit of one shutdown step. */
export const STEP_MS = 5000;
/** A site without a guard has to stop its resources itself before the daemon ends (R14). */
const CLUSTER_STEP_MS = 60_000;
/** A Pacemaker site stores its memory, perhaps after another write that hangs. */
const MEMBER_STEP_MS = 10_000;

export interface DaemonStart {
  readonly settings: DaemonSettings;
  readonly role: DaemonRole;
  readonly events: DaemonEvents;
  /** Gets a step for everything that is opened; the shutdown runs them in reverse order. */
  readonly steps: ShutdownStep[];
}

export interface RunningDaemon {
  readonly running: RunningMember;
  readonly cluster: OpenedCluster | null;
  readonly reloads: Reloading;
}

/** After a failure, run the steps to close what was opened. */
export async function startDaemon(start: DaemonStart): Promise<Result<RunningDaemon, Problem>> {
  const { settings, role, events } = start;
  const { log, history, tally } = events;
  const closeLater = (name: string, run: () => Promise<void>, boundMs = STEP_MS): void =>
    void start.steps.push({ name, boundMs, run });
  const report = (all: readonly Problem[]): void => all.forEach((found) => logProblem(log, found));
  report(settings.warnings);
  const lock = await lockDaemon(settings);
  if (!lock.ok) return lock;
  closeLater('lock file', lock.value.release);
  const keyProblems = await createKeyOfNewSite(settings);
  const memory = await openMemory(settings.stateDir, settings.self.role, tally.onFlush);
  if (!memory.ok) return memory;
  closeLater('journal', memory.value.close);
  report([...keyProblems, ...memory.value.findings]);
  closeLater('history', events.openHistory());
  const requests = earlyRequests((failure) => logWarning(log, failure));
  const clock = bootClock();
  const servesSince = clock.now();
  let farewell = (): Promise<void> => Promise.resolve();
  closeLater('farewell', () => farewell());
  const sockets = await openSockets(settings, requests.listener);
  if (!sockets.ok) return sockets;
  closeLater('sockets', sockets.value.close);
  const changed = changeUser(settings);
  const opened = changed.ok ? await role.openCluster(settings, { clock, log }) : changed;
  if (!opened.ok) return opened;
  const cluster = opened.value;
  if (cluster !== null) closeLater('cluster', cluster.close, CLUSTER_STEP_MS);
  const { handlers, follow } = configuredHandlers(settings);
  closeLater('handlers', handlers.close);
  const reportRequests = reportQueue({ clock, defer });
  const { datagrams, clients } = sockets.value;
  const health = await healthOf(settings, closeLater);
  const ports = { clock, datagrams, clients, handlers, report: reportRequests, log, ...health };
  const witnesses = siteWitnesses(settings, log);
  closeLater('witnesses', witnesses.close);
  const known = { memory: memory.value, cluster, servesSince, openWitness: witnesses.open };
  const started = await startMember({ settings, ...known, ports });
  if (!started.ok) return started;
  const { running, close } = started.value;
  closeLater('member', close, MEMBER_STEP_MS);
  farewell = () => announceStop(running.member, memberDial(running.member, clock));
  requests.passTo(running, history);
  const followers = [follow, events.follow, raisePriorityFor, keepAddressesIn(log)];
  const onChange = (next: DaemonSettings): void => followers.forEach((heed) => void heed(next));
  const remembered = keepAddresses(settings, log);
  const reloads = reloading(settings, { running, clock, log, onChange });
  // Loaded only now: the member already renews its leases meanwhile.
  const { openControlPlane } = await import('./control-plane.ts');
  const plane = await openControlPlane({
    settings,
    clock,
    log,
    ...eventParts(events),
    reportRequests,
    handlers,
    cluster,
    ...partsOf(running),
    witnesses: witnesses.view(running.witnesses),
    reloading: reloads,
    loadOffers: role.loadOffers,
    onFinding: (found) => logWarning(log, found),
  });
  closeLater('api', plane.close);
  takeOverWaiting(history, settings.stateDir);
  await remembered;
  const declared = lock.value.declareStarted();
  return declared.ok ? ok({ running, cluster, reloads }) : declared;
}

export function keepAddresses(settings: DaemonSettings, log: Log): Promise<void> {
  const { stateDir, config, addresses, self, local } = settings;
  const isPacemakerSite = self.role === 'site' && local.cluster === 'pacemaker';
  const memory = { stateDir, ring: config.name };
  return rememberAddresses(memory, addresses, isPacemakerSite).catch((thrown: unknown) => {
    const message = `cannot store the addresses of the members: ${errnoText(thrown)}; the next start needs the name service`;
    logWarning(log, problem('file-io-error', message));
  });
}

/** Nothing without health checks; an arbitrator takes no tickets. */
async function healthOf(
  { local, self }: DaemonSettings,
  closeLater: (name: string, run: () => Promise<void>) => void,
): Promise<Pick<MemberPorts, 'onFitness'>> {
  if (local.healthChecks.length === 0 || self.role !== 'site') return {};
  const { watchHealth } = await import('./handler/health-checks.ts');
  const { onFitness, close } = watchHealth(local.healthChecks, process.env['PATH'] ?? '');
  closeLater('health checks', close);
  return { onFitness };
}

const eventParts = ({
  stream,
  tally,
  history,
  webhookTrouble,
}: DaemonEvents): Pick<ControlPlaneOptions, 'events' | 'tally' | 'askers' | 'webhookTrouble'> => ({
  events: stream,
  tally,
  askers: history.askers,
  webhookTrouble,
});

const partsOf = ({
  member,
  yieldTickets,
  noteSuccessors,
  changes,
  probes,
}: RunningMember): Pick<
  RunningMember,
  'member' | 'yieldTickets' | 'noteSuccessors' | 'changes' | 'probes'
> => ({
  probes,
  member,
  yieldTickets,
  noteSuccessors,
  changes,
});

const keepAddressesIn =
  (log: Log) =>
  (next: DaemonSettings): unknown =>
    keepAddresses(next, log);
