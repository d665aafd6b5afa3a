/**
 * The daemon's connection to its guard. It uses the guard of an earlier daemon, or the guard that has started this
 * daemon, or starts a new one. A guard that ends or hangs is replaced.
 */
import { rmSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { type Socket, connect } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Problem, problem, type Result, err, ok } from '../../core/base/problem.ts';
import { keepGuardTrouble } from '../../core/client/here/status-files.ts';
import type { Log } from '../../core/ring/member/ports.ts';
import type { GuardWord } from '../embedded/contract.ts';
import { guardReportPath, guardSocketPath } from '../../core/host/guard-paths.ts';
import { type FromGuard, type GuardReport, GUARD_PROTOCOL, guardLogPath } from './protocol.ts';
import type { GuardParent } from './parent.ts';
import { faultOfSocketPath } from './socket.ts';
import { type StartedGuard, endGuard, guardsServing, startGuard } from './process.ts';
import { startHeartbeat, type GuardHeartbeat } from './heartbeat.ts';
import { readJsonLines, writeJsonLine } from '../../core/host/json-lines.ts';
import type { AgentFolders } from '../../core/host/agent-folders.ts';
import { loadText } from '../../core/host/owned-files.ts';
import { type HangTimer, startHangTimer } from '../../core/host/hang-timer.ts';

export interface GuardLinkOptions {
  readonly stateDir: string;
  /** Program and arguments that run `runGuard`; the state directory is added. */
  readonly command: readonly string[];
  /** The guard that has started this daemon and waits for its order to serve; null or absent: there is none. */
  readonly parent?: GuardParent | null;
  readonly selfFence: readonly string[] | null;
  readonly watchdog: string | null;
  readonly folders: AgentFolders;
  readonly log: Log;
  readonly onThere: (owed: readonly string[]) => void;
  readonly onGone: () => void;
  readonly onHeard: (word: number) => void;
  readonly onActed: (report: GuardReport) => void;
  readonly onFenceFailed: (report: GuardReport) => void;
  /** How long a starting guard may make no progress; default 10 s. */
  readonly patienceMs?: number;
}

export interface GuardLink {
  tell(words: readonly GuardWord[]): void;
  /** Closes the connection. The guard keeps running while it may have to stop resources. */
  close(): void;
}

const PATIENCE_MS = 10_000;
const RETRY_MS = 20;
const RETRY_MAX_MS = 1000;
/** A guard sends its greeting at once; after this time without progress it counts as hanging. */
const GREETING_MS = 2000;
/** A guard that makes no progress may wait for a slow disk, so it is not replaced before this time. */
const STARTING_MAX_MS = 60_000;
/** Pause before the next start, so that a guard that dies at once does not keep the host busy. */
const PAUSE_MS = 500;
/** The pause doubles up to this limit, to keep the log short. */
const PAUSE_MAX_MS = 8000;

interface Link extends GuardLinkOptions {
  socket: Socket | null;
  /**
   * A started guard that does not serve yet. A second one must not be started beside it: it would replace the first,
   * which would then stop resources at a deadline that no daemon can change any more.
   */
  starting: StartedGuard | null;
  /** The connected guard cannot use its watchdog. */
  isUnfit: boolean;
  isClosed: boolean;
  /** Writes for `geo status` run one after the other, so that the newest trouble wins. */
  kept: Promise<void>;
}

/** Resolves when a guard is connected; an error if none can be started. */
export async function linkGuard(options: GuardLinkOptions): Promise<Result<GuardLink, Problem>> {
  const tooLong = faultOfSocketPath(options.stateDir);
  if (tooLong !== null) return err(tooLong);
  const link: Link = {
    ...options,
    socket: null,
    starting: null,
    isUnfit: false,
    isClosed: false,
    kept: Promise.resolve(),
  };
  const failure = await attach(link);
  if (failure !== null) return err(failure);
  keep(link, null);
  return ok({
    tell: (words) => {
      if (link.socket !== null) writeJsonLine(link.socket, { kind: 'words', words });
    },
    close: () => {
      link.isClosed = true;
      link.socket?.end();
    },
  });
}

/** Reads and deletes the reports of what the guard did while no daemon was connected. */
export async function takeGuardReports(stateDir: string): Promise<readonly GuardReport[]> {
  try {
    const reports: unknown = JSON.parse(await loadText(guardReportPath(stateDir)));
    await rm(guardReportPath(stateDir), { force: true });
    return Array.isArray(reports) ? (reports as readonly GuardReport[]) : [];
  } catch {
    return [];
  }
}

async function attach(link: Link): Promise<Problem | null> {
  forgetStarted(link);
  const timer = startHangTimer(link.patienceMs ?? PATIENCE_MS, () => link.starting?.pids ?? []);
  try {
    return await connectGuard(link, timer);
  } finally {
    timer.cancel();
  }
}

async function connectGuard(link: Link, timer: HangTimer): Promise<Problem | null> {
  let last = 'it closes each connection at once';
  const beganMs = performance.now();
  while (!timer.hasExpired && !link.isClosed && link.starting?.hasEnded !== true) {
    const dialled = await dial(guardSocketPath(link.stateDir));
    if (typeof dialled === 'string') {
      last = dialled;
      link.starting ??= start(link);
    } else {
      const outcome = await greet(link, dialled);
      if (outcome !== 'again') return outcome;
      forgetStarted(link);
    }
    // On a slow host, frequent attempts would take the processor from the guard.
    await sleep(RETRY_MS + Math.min(RETRY_MAX_MS, (performance.now() - beganMs) / 20));
  }
  return noAnswer(link, last);
}

/** Kills a started guard that will never serve, so that another one can be started. */
function forgetStarted(link: Link): void {
  const { starting } = link;
  if (starting === null) return;
  if (!starting.hasEnded && performance.now() - starting.sinceMs < STARTING_MAX_MS) return;
  starting.end();
  link.starting = null;
}

function noAnswer(link: Link, reason: string): Problem {
  const where = { file: guardLogPath(link.stateDir) };
  return problem('guard-not-there', `the guard does not answer: ${reason}; see its log`, where);
}

/** The connection, or an error message. */
const dial = (path: string): Promise<Socket | string> =>
  new Promise((resolve) => {
    const socket = connect(path);
    socket.once('connect', () => {
      socket.removeAllListeners('error');
      resolve(socket);
    });
    socket.once('error', (error) => {
      resolve(error.message);
    });
  });

/** Waits for the greeting of the guard, and passes its later messages on. */
function greet(link: Link, socket: Socket): Promise<Problem | 'again' | null> {
  return new Promise((resolve) => {
    let phase: 'waiting' | 'there' | 'given-up' = 'waiting';
    let questions: GuardHeartbeat | null = null;
    let pids: readonly number[] | undefined;
    // A paused guard accepts connections, as the kernel does that, but sends nothing.
    const timer = startHangTimer(
      GREETING_MS,
      () => (pids ??= guardsServing(link.stateDir)),
      () => {
        phase = 'given-up';
        socket.destroy();
        const reason =
          'it accepts connections but does not answer; kill its process, geobooth-guard';
        resolve(endSilentGuards(link) ? 'again' : noAnswer(link, reason));
      },
    );
    socket.on('error', () => undefined);
    readJsonLines(socket, (value) => {
      const message = value as FromGuard;
      if (message.kind === 'answer') questions?.answered();
      else if (message.kind !== 'hello') passOn(link, message);
      else if (message.protocol !== GUARD_PROTOCOL) replaceGuard(link, message.pid);
      else {
        phase = 'there';
        timer.cancel();
        link.socket = socket;
        link.starting = null;
        link.isUnfit = false;
        const { folders, selfFence, watchdog } = link;
        writeJsonLine(socket, { kind: 'hello', folders, selfFence, watchdog });
        questions = watchGuard(link, socket, message);
        link.onThere(message.owed);
        resolve(null);
      }
    });
    socket.once('close', () => {
      timer.cancel();
      questions?.end();
      if (link.socket === socket) link.socket = null;
      if (phase === 'there' && !link.isClosed) lose(link);
      if (phase === 'waiting') resolve('again');
    });
  });
}

/** A slow guard counts as missing at the same moment as one that hangs. It only is not killed. */
const watchGuard = (
  link: Link,
  socket: Socket,
  { pid, owed }: Extract<FromGuard, { kind: 'hello' }>,
): GuardHeartbeat =>
  startHeartbeat(socket, pid, {
    onHang: () => endHungGuard(link, socket, pid),
    onSlow: () => {
      if (link.isUnfit) return;
      const message = `the guard (process ${pid}) is busy and answers late; no resource of a ticket starts until it answers`;
      note(link, { event: 'guard-silent', message });
      link.onGone();
    },
    onCaughtUp: () => {
      if (link.isUnfit) return;
      note(link, { event: 'guard-back', message: 'the guard answers again' });
      link.onThere(owed);
    },
  });

function passOn(link: Link, message: Exclude<FromGuard, { kind: 'hello' | 'answer' }>): void {
  switch (message.kind) {
    case 'heard':
      return link.onHeard(message.word);
    case 'acted':
      return link.onActed(message.report);
    case 'fence-failed':
      return link.onFenceFailed(message.report);
    case 'unfit':
      link.isUnfit = true;
      note(link, {
        event: 'watchdog-unusable',
        message: `${message.message}; until it works, this site accepts no ticket and gives up those for which another site is ready`,
      });
      return link.onGone();
    case 'fit':
      link.isUnfit = false;
      note(link, { event: 'guard-back', message: 'the watchdog works again' });
      return link.onThere(message.owed);
  }
}

/** Kills a guard that hangs: if it woke up later, it would stop resources at an old deadline. */
function endHungGuard(link: Link, socket: Socket, pid: number): void {
  note(link, {
    event: 'guard-silent',
    message: `killing the guard (process ${pid}): it no longer answers`,
  });
  endGuard(pid, link.stateDir);
  socket.destroy();
}

/**
 * Kills all guards that accept connections but send nothing. Their socket is removed, because a process that waits for
 * a dead disk does not end, and the next guard needs the path.
 */
function endSilentGuards(link: Link): boolean {
  const socketPath = guardSocketPath(link.stateDir);
  const pids = guardsServing(link.stateDir);
  for (const pid of pids) {
    note(link, {
      event: 'guard-silent',
      message: `killing a guard (process ${pid}): it accepts connections but does not answer`,
    });
    endGuard(pid, link.stateDir);
  }
  if (pids.length === 0) return false;
  rmSync(socketPath, { force: true });
  link.starting = null;
  return true;
}

/** Kills a guard from another release, which speaks another protocol. The next guard gets all deadlines again. */
function replaceGuard(link: Link, pid: number): void {
  note(link, {
    event: 'guard-replaced',
    message: `replacing the guard (process ${pid}): it is from another release`,
  });
  endGuard(pid, link.stateDir);
}

function lose(link: Link): void {
  note(link, {
    event: 'guard-gone',
    message:
      'the guard has exited; starting another one; no resource of a ticket starts until it runs',
  });
  link.onGone();
  void recover(link);
}

async function recover(link: Link): Promise<void> {
  let pauseMs = PAUSE_MS;
  while (!link.isClosed) {
    const failure = await attach(link);
    if (failure === null) {
      note(link, { event: 'guard-back', message: 'the guard runs again' });
      return;
    }
    note(link, { event: failure.code, message: failure.message });
    await sleep(pauseMs);
    pauseMs = Math.min(2 * pauseMs, PAUSE_MAX_MS);
  }
}

const start = (link: Link): StartedGuard =>
  link.parent?.serve(link.stateDir) ??
  startGuard(link, (message) => {
    note(link, { event: 'guard-not-started', message: `the guard cannot be started: ${message}` });
  });

const note = (link: Link, said: { readonly event: string; readonly message: string }): void => {
  const isBack = said.event === 'guard-back';
  link.log.write({ level: isBack ? 'info' : 'error', ...said, fields: {} });
  keep(link, isBack ? null : said.message);
};

const keep = (link: Link, trouble: string | null): void => {
  link.kept = link.kept.then(() => keepGuardTrouble(link.stateDir, trouble));
};
