/**
 * The guard: a separate process that stops the resources of a ticket if the daemon fails (R14). At each renewal the
 * daemon sends the end of the lease. If the daemon is dead, hangs or is paused, and sends no later time, the guard runs
 * the stop actions itself. Usually the guard has started the daemon. It ends when no daemon is connected and there is
 * nothing left to stop.
 */
import { rm } from 'node:fs/promises';
import { type Server, type Socket, createServer } from 'node:net';
import { msBetween } from '../../core/base/instant.ts';
import { bootClock } from '../../core/host/boot-clock.ts';
import { errnoText } from '../../core/host/errno.ts';
import { readJsonLines, writeJsonLine } from '../../core/host/json-lines.ts';
import type { GuardStop, GuardWord } from '../embedded/contract.ts';
import { recordsOf } from '../io/agent/operation-record.ts';
import { createKiller } from '../io/kill/killer.ts';
import { guardKills, type GuardKills } from './kills.ts';
import {
  afterActing,
  afterAttendance,
  afterRenewals,
  afterWord,
  emptyMemory,
  hasPendingStops,
  isObsolete,
  nextActAt,
  takeDue,
  takeKills,
  takeOverdue,
  type GuardMemory,
} from './step.ts';
import { type SupervisedDaemon, START_DAEMON, superviseDaemon } from './supervised-daemon.ts';
import { log, logEnded } from './log.ts';
import { keepRotating, rotateLog } from '../../core/host/rotate-log.ts';
import { guardSocketPath } from '../../core/host/guard-paths.ts';
import {
  type FromGuard,
  type ToGuard,
  GUARD_PROTOCOL,
  type GuardReport,
  guardLogPath,
  guardTitle,
  reportText,
} from './protocol.ts';
import { raisePriority } from './priority.ts';
import { type GuardReports, guardReports } from './reports.ts';
import { obeySignals } from './signals.ts';
import { runGuardStops } from './stops.ts';
import { type GuardWatchdog, guardWatchdog } from './watchdog.ts';
import type { AgentFolders } from '../../core/host/agent-folders.ts';
import { runSelfFence, type SelfFence } from '../io/fence/self-fence-command.ts';

/** Time between two writes to the watchdog; devices reset the host after 10 s or more. */
const FEED_MS = 1000;
/** How long a new guard waits for its first daemon. */
const FIRST_HELLO_MS = 10_000;

interface Guard {
  readonly kills: GuardKills;
  readonly stateDir: string;
  readonly server: Server;
  readonly clock: ReturnType<typeof bootClock>;
  memory: GuardMemory;
  /** The newest connection of a daemon. */
  daemon: Socket | null;
  folders: AgentFolders | null;
  selfFence: readonly string[] | null;
  /** The daemon that this guard has started; null: a daemon has started the guard. */
  supervised: SupervisedDaemon | null;
  readonly watchdog: GuardWatchdog;
  /** Why the watchdog cannot be used, as sent to the daemon; null: it can. */
  unfit: string | null;
  readonly reports: GuardReports;
  /** Self-fence commands that run. */
  fences: number;
  readonly end: () => void;
}

/** Serves the state directory while the guard is needed; resolves with the exit code. */
export function runGuard(args: readonly string[]): Promise<number> {
  const [stateDir, mode] = args;
  if (stateDir === undefined) {
    log(`usage: geobooth-guard STATE-DIR [${START_DAEMON}]`);
    return logEnded().then(() => 2);
  }
  process.title = guardTitle(stateDir);
  keepRotating(() => rotateLog(guardLogPath(stateDir)));
  return new Promise((resolve) => {
    const end = (code: number): void => void logEnded().then(() => resolve(code));
    const guard = newGuard(stateDir, end);
    obeySignals({
      needOf: () => needOf(guard),
      end: guard.end,
      stopAll: () => {
        log('the host is shutting down');
        guard.memory = { ...guard.memory, isHostStopping: true };
        look(guard);
      },
    });
    if (mode !== START_DAEMON) {
      raisePriority();
      serve(guard, end);
      setTimeout(() => {
        if (guard.daemon === null) endIfObsolete(guard);
      }, FIRST_HELLO_MS).unref();
      return;
    }
    guard.supervised = superviseDaemon({
      // Only after the start of the daemon, which would inherit the priority.
      onStart: raisePriority,
      onServe: () => serve(guard, end),
      onEnd: () => endIfObsolete(guard),
    });
  });
}

function newGuard(stateDir: string, end: (code: number) => void): Guard {
  const server = createServer();
  const guard: Guard = {
    stateDir,
    clock: bootClock(),
    memory: emptyMemory,
    kills: guardKills(
      createKiller(() => guard.folders ?? { runtime: '' }, stateDir),
      log,
    ),
    server,
    daemon: null,
    supervised: null,
    folders: null,
    selfFence: null,
    watchdog: guardWatchdog(),
    unfit: null,
    reports: guardReports(stateDir),
    fences: 0,
    end: () => {
      clearInterval(feeding);
      guard.watchdog.leave(guard.memory, guard.clock.now());
      guard.clock.setAlarm(null, () => undefined);
      guard.daemon?.destroy();
      server.close();
      end(0);
    },
  };
  const feeding = setInterval(() => {
    tendWatchdog(guard);
  }, FEED_MS);
  return guard;
}

function serve(guard: Guard, end: (code: number) => void): void {
  const { server } = guard;
  const path = guardSocketPath(guard.stateDir);
  server.on('connection', (socket) => {
    greet(guard, socket);
  });
  const refuse = (thrown: unknown): void => {
    log(`cannot listen on ${path}: ${errnoText(thrown)}`);
    end(1);
  };
  server.on('error', refuse);
  listen(server, path).catch(refuse);
}

async function listen(server: Server, path: string): Promise<void> {
  await rm(path, { force: true });
  // The socket is created within the call. Agents that the guard starts later need the usual umask.
  const umask = process.umask(0o177);
  server.listen(path, () => {
    log(`process ${process.pid} listens on ${path}`);
  });
  process.umask(umask);
}

/** Greets a new connection. It counts as a daemon once it sends its own greeting; others bring renewals, or only check for a guard. */
function greet(guard: Guard, socket: Socket): void {
  readJsonLines(socket, (value) => {
    const message = value as ToGuard;
    if (message.kind === 'hello') attend(guard, socket);
    if (guard.daemon === socket || message.kind === 'renewals') hear(guard, message);
  });
  socket.on('error', () => undefined);
  socket.on('close', () => {
    if (guard.daemon !== socket) return;
    guard.daemon = null;
    guard.memory = afterAttendance(guard.memory, false);
    look(guard);
  });
  const hello: FromGuard = {
    kind: 'hello',
    protocol: GUARD_PROTOCOL,
    pid: process.pid,
    owed: pendingTickets(guard),
    stopsAt: stopTimes(guard),
  };
  writeJsonLine(socket, hello);
}

/** Replaces an older connection: only one daemon can run, so the older one is dead or hangs. */
function attend(guard: Guard, socket: Socket): void {
  const before = guard.daemon;
  guard.daemon = socket;
  if (before !== socket) before?.destroy();
  guard.memory = afterAttendance(guard.memory, true);
}

const stopTimes = ({ memory, clock }: Guard): Readonly<Record<string, number>> =>
  Object.fromEntries(
    [...memory.pending]
      .filter(([, { phase }]) => phase === 'waiting')
      .map(([ticket, { actAt }]) => [ticket, Date.now() + msBetween(clock.now(), actAt)]),
  );

const pendingTickets = ({ memory }: Guard): readonly string[] =>
  [...memory.pending].flatMap(([ticket, { phase }]) => (phase === 'acted' ? [] : [ticket]));

function hear(guard: Guard, message: ToGuard): void {
  switch (message.kind) {
    case 'hello':
      guard.folders = message.folders;
      guard.selfFence = message.selfFence;
      guard.watchdog.configure(message.watchdog, message.folders.watchdogFacts);
      // A new daemon does not know yet that the watchdog cannot be used.
      guard.unfit = null;
      tendWatchdog(guard);
      return;
    case 'ask':
      say(guard, { kind: 'answer' });
      return;
    case 'renewals':
      guard.memory = afterRenewals(guard.memory, message.renewals);
      return look(guard);
    case 'words':
      return takeIn(guard, message.words);
  }
}

function takeIn(guard: Guard, words: readonly GuardWord[]): void {
  for (const word of words) guard.memory = afterWord(guard.memory, word);
  for (const word of words)
    if (word.kind === 'owe') void guard.kills.watch(stopsFor(guard, word.ticket));
  look(guard);
  // Nothing waits for the confirmation of a new deadline, and a short lease brings several in each second.
  const last = words.findLast((word) => word.kind !== 'owe' || word.stops !== null);
  // The daemon starts resources only after the confirmation, so without the watchdog there is none.
  if (last !== undefined && guard.unfit === null) say(guard, { kind: 'heard', word: last.word });
}

/** Feeds the watchdog, and tells the daemon once when it fails, and once when it works again. */
function tendWatchdog(guard: Guard): void {
  const fault = guard.watchdog.tend(guard.memory, guard.clock.now());
  if (fault === guard.unfit) return;
  guard.unfit = fault;
  log(fault ?? 'the watchdog works again');
  if (fault === null) say(guard, { kind: 'fit', owed: pendingTickets(guard) });
  else say(guard, { kind: 'unfit', message: fault });
}

/** Stops resources whose time has come, and sets the alarm for the next ones. */
function look(guard: Guard): void {
  const kills = takeKills(guard.memory, guard.clock.now());
  for (const ticket of kills.due) void guard.kills.kill(ticket, stopsFor(guard, ticket));
  const { memory, due } = takeDue(kills.memory, guard.clock.now());
  const late = takeOverdue(memory, guard.clock.now());
  guard.memory = late.memory;
  for (const ticket of due) void act(guard, ticket);
  for (const ticket of late.overdue) void fence(guard, ticket);
  guard.clock.setAlarm(nextActAt(guard.memory), () => {
    look(guard);
  });
  // The watchdog comes last: a device that hangs must not delay a stop.
  tendWatchdog(guard);
  endIfObsolete(guard);
}

const stopsFor = ({ memory }: Guard, ticket: string): readonly GuardStop[] =>
  memory.pending.get(ticket)?.stops.flat() ?? [];

async function act(guard: Guard, ticket: string): Promise<void> {
  const pending = guard.memory.pending.get(ticket);
  if (pending === undefined || guard.folders === null) return;
  const late = pending.isDraining ? 'has not stopped them in time' : 'did not report in time';
  const cause = guard.memory.isAttended ? late : 'has ended';
  log(`ticket ${ticket}: stopping its resources, because the daemon ${cause}`);
  const { report, fence } = await runGuardStops({
    ticket,
    stops: pending.stops,
    kills: guard.kills,
    isKillDue: () => guard.memory.pending.get(ticket)?.isKilled === true,
    folders: guard.folders,
    records: recordsOf(guard.stateDir, guard.folders.runtime),
    selfFence: guard.selfFence,
    sinceLeaseEndMs: () => {
      const tookMs = Math.round(msBetween(pending.actAt, guard.clock.now()));
      return pending.isDraining || tookMs < 0 ? null : tookMs;
    },
    log: (message) => {
      log(`ticket ${ticket}: ${message}`);
    },
  });
  log(`ticket ${ticket}: ${reportText(report)}`);
  const isStopped = report.failed.length === 0;
  guard.memory = afterActing(guard.memory, ticket, { actedFor: pending.actAt, isStopped });
  const kept = guard.reports.keep(report);
  look(guard);
  await kept;
  say(guard, { kind: 'acted', report });
  if (fence !== null) await followFence(guard, report, fence);
  endIfObsolete(guard);
}

/** Tells operators that the host still runs although it should have been fenced. */
async function followFence(guard: Guard, report: GuardReport, { failure }: SelfFence) {
  guard.fences += 1;
  const fenceFailure = await failure;
  guard.fences -= 1;
  if (fenceFailure === null) return;
  const failed = { ...report, fenceFailure };
  await guard.reports.keep(failed);
  say(guard, { kind: 'fence-failed', report: failed });
}

/** Runs the self-fence command, as the resources of the ticket did not stop in time. */
async function fence(guard: Guard, ticket: string): Promise<void> {
  const { folders, selfFence } = guard;
  const stops = guard.memory.pending.get(ticket)?.stops ?? [];
  if (folders === null) return;
  const failed = stops.flat().map(({ resource }) => resource);
  const say = (message: string): void => {
    log(`ticket ${ticket}: ${message}`);
  };
  say('its resources did not stop in time');
  const begun = runSelfFence({ ticket, selfFence, folders, log: say }, failed);
  const at = { atEpochMs: Date.now(), tookMs: null };
  await followFence(
    guard,
    { ticket, ...at, stopped: [], failed, isFenced: begun.isStarted },
    begun,
  );
  endIfObsolete(guard);
}

/** Ends the guard if it is no longer needed. A daemon that it has started may still need it. */
function endIfObsolete(guard: Guard): void {
  const isWanted = guard.supervised?.hasEnded === false || guard.reports.isBusy || guard.fences > 0;
  if (!isObsolete(guard.memory) || isWanted) return;
  const need = guard.memory.isHostStopping ? null : needOfWatchdog(guard);
  if (need === null) guard.end();
  else log(`no daemon runs, but the guard stays: ${need}`);
}

const say = (guard: Guard, message: FromGuard): void => {
  if (guard.daemon !== null) writeJsonLine(guard.daemon, message);
};

/** Why the guard is needed; null: it is not. */
function needOf(guard: Guard): string | null {
  if (guard.supervised?.hasEnded === false) return 'the daemon runs';
  if (hasPendingStops(guard.memory)) return 'the guard may still have to stop resources';
  return needOfWatchdog(guard);
}

const needOfWatchdog = ({ watchdog, memory, clock }: Guard): string | null =>
  watchdog.needsGuard(memory, clock.now())
    ? 'its watchdog cannot be disarmed (nowayout), and would reset this host'
    : null;
