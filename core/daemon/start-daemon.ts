/** Opens everything that a daemon needs, in order: lock, journal, sockets, cluster, member, HTTP interface. */
import { type Problem, ok, type Result, problem } from '../base/problem.ts';
import { bootClock } from '../host/boot-clock.ts';
import { defer } from '../host/defer.ts';
import type { Clock, Log } from '../ring/member/ports.ts';
import type { ShutdownStep } from '../host/shutdown.ts';
import type { DaemonEvents } from './daemon-events.ts';
import { memberDial } from './network/member-dial.ts';
import { lockDaemon } from './process/lock.ts';
import { logProblem, logWarning } from './daemon-log.ts';
import type { LeasePart, StartCalls } from './leases/calls.ts';
import { remoteMember, type RemoteMember } from './leases/remote-member.ts';
import { startLeaseThread, type LeaseThread } from './leases/start-thread.ts';
import type { MemberAccess } from './member-access.ts';
import { raisePriorityFor } from './process/priority.ts';
import { reloading, type Reloading } from './reload/reload.ts';
import { announceStop } from './reports/announcer.ts';
import { reportQueue } from './reports/report-queue.ts';
import type { DaemonRole, DaemonSettings, OpenedCluster } from './settings.ts';
import { rememberAddresses } from '../client/here/host-names.ts';
import { errnoText } from '../host/errno.ts';
import { changeUser } from './process/change-user.ts';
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
  readonly running: MemberAccess;
  readonly cluster: OpenedCluster | null;
  readonly reloads: Reloading;
}

interface Opening extends DaemonStart {
  readonly thread: LeaseThread;
  readonly clock: Clock;
  readonly closeLater: (name: string, run: () => Promise<void>, boundMs?: number) => void;
}

/** After a failure, run the steps to close what was opened. */
export async function startDaemon(start: DaemonStart): Promise<Result<RunningDaemon, Problem>> {
  const { settings, role, events } = start;
  const { log, history } = events;
  const closeLater: Opening['closeLater'] = (name, run, boundMs = STEP_MS) =>
    void start.steps.push({ name, boundMs, run });
  const clock = bootClock();
  const reportRequests = reportQueue({ clock, defer });
  const thread = startLeaseThread({
    file: role.leaseThread,
    settings,
    events,
    report: reportRequests,
  });
  closeLater('lease thread', () => Promise.resolve(thread.release()));
  for (const found of settings.warnings) logProblem(log, found);
  const lock = await lockDaemon(settings);
  if (!lock.ok) return lock;
  closeLater('lock file', lock.value.release);
  const opened = await openMember({ ...start, thread, clock, closeLater });
  if (!opened.ok) return opened;
  const { running, cluster, seat } = opened.value;
  const followers = [running.follow, events.follow, raisePriorityFor, keepAddressesIn(log)];
  const onChange = (next: DaemonSettings): void => followers.forEach((heed) => void heed(next));
  const remembered = keepAddresses(settings, log);
  const reloads = reloading(settings, { running, clock, log, onChange });
  // Loaded only now, so that the member starts sooner.
  const { openControlPlane } = await import('./control-plane.ts');
  const plane = await openControlPlane({
    settings,
    clock,
    log,
    reportRequests,
    cluster,
    seat,
    ...eventParts(events),
    ...running,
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

interface OpenedMember extends Pick<ControlPlaneOptions, 'cluster' | 'seat'> {
  readonly running: RemoteMember;
}

/** The stages of the two threads alternate. */
async function openMember(opening: Opening): Promise<Result<OpenedMember, Problem>> {
  const { settings, role, events, thread, clock, closeLater } = opening;
  const [{ log }, { line }] = [events, thread];
  const { ask, tell } = line.remote<StartCalls>();
  const closeThere = (part: LeasePart, boundMs?: number): void =>
    closeLater(part, () => ask('close', part), boundMs);
  const keyProblems = await createKeyOfNewSite(settings);
  const findings = await ask('openJournal');
  if (!findings.ok) return findings;
  closeThere('journal');
  for (const found of [...keyProblems, ...findings.value]) logProblem(log, found);
  closeLater('history', events.openHistory());
  let farewell = (): Promise<void> => Promise.resolve();
  closeLater('farewell', () => farewell());
  const listening = await ask('openSockets');
  if (!listening.ok) return listening;
  closeThere('sockets');
  const changed = changeUser(settings);
  const opened = changed.ok ? await role.openCluster(settings, { clock, log, line }) : changed;
  if (!opened.ok) return opened;
  const cluster = opened.value;
  if (cluster !== null) closeLater('cluster', cluster.close, CLUSTER_STEP_MS);
  const seat = await ask('openCluster');
  if (!seat.ok) return seat;
  closeThere('cluster');
  await watchHealthOf(opening, (unfit) => tell('noteFitness', unfit));
  closeThere('handlers');
  closeThere('witnesses');
  const started = await ask('startMember');
  if (!started.ok) return started;
  closeThere('member', MEMBER_STEP_MS);
  const running = remoteMember(thread, settings);
  cluster?.onChange?.(() => running.changes.note());
  farewell = () => announceStop(running.member, memberDial(running.member, clock));
  return ok({ running, cluster, seat: seat.value });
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

/** An arbitrator takes no tickets. */
async function watchHealthOf(
  { settings: { local, self }, closeLater }: Opening,
  listener: StartCalls['noteFitness'],
): Promise<void> {
  if (local.healthChecks.length === 0 || self.role !== 'site') return;
  const { watchHealth } = await import('./handler/health-checks.ts');
  const { onFitness, close } = watchHealth(local.healthChecks, process.env['PATH'] ?? '');
  closeLater('health checks', close);
  onFitness(listener);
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

const keepAddressesIn =
  (log: Log) =>
  (next: DaemonSettings): unknown =>
    keepAddresses(next, log);
