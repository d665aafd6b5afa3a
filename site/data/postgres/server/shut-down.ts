/** Stops a server without SQL and without the keeper. */
import { readControl } from './control-file.ts';
import { ROLE } from './replication-settings.ts';
import {
  hasEnded,
  isKilled,
  postmasterOf,
  processesOf,
  processesTitled,
  signal,
  waitFor,
  type Server,
} from './server.ts';
import { PostgresFailure } from './failure.ts';
import { stallWatch } from './work-done.ts';

/** A shutdown waits for every client of replication to confirm all WAL, but only the site that continues needs it now. */
const OTHER_CLIENTS_MS = 2000;
/** After its last checkpoint and its senders, the server waits only for the archiver. The next primary archives what is left. */
const ARCHIVER_MS = 3000;
const IMMEDIATE_MS = 500;
const KILL_MS = 1000;
const CHECK_MS = 5;
const SENDERS_EVERY_MS = 25;

/** After the checkpoint, a standby that keeps up needs no more than this. */
const OTHER_SITES_MS = 300;

interface ShutdownLimits {
  /** For a shutdown that stands still. */
  readonly stuckMs?: number;
  /** The senders that may take `limitMs` after the checkpoint, or any time if that is null. Absent: those of all sites. */
  readonly pids?: readonly number[];
  readonly limitMs?: number | null;
}

/** A fast shutdown sends all WAL to the standbys. If it takes longer than `patienceMs`, the server is ended without that. */
export async function shutDown(
  server: Server,
  patienceMs: number,
  limits: ShutdownLimits = {},
): Promise<void> {
  // The owner can make the files of the server unreadable, which must not prevent its end.
  if (patienceMs > 0) await askToEnd(server, patienceMs, limits).catch(() => undefined);
  const isGone = (): boolean => {
    const left = processesOf(server);
    for (const one of left) signal(one, 'SIGKILL');
    return left.length === 0;
  };
  if (!(await waitFor(isGone, KILL_MS, CHECK_MS)) && !processesOf(server).every(isKilled))
    throw new PostgresFailure(
      `processes of the server in ${server.pgdata} do not end, even after SIGKILL`,
    );
}

async function askToEnd(server: Server, patienceMs: number, limits: ShutdownLimits): Promise<void> {
  const { pid } = postmasterOf(server) ?? {};
  if (pid === undefined) return;
  const { stuckMs = Infinity, pids, limitMs = null } = limits;
  const isDown = (): boolean => hasEnded(pid);
  const startMs = performance.now();
  const within = (spanMs: number): number =>
    Math.min(spanMs, startMs + patienceMs - performance.now());
  signal(pid, 'SIGINT');
  if (await waitFor(isDown, within(OTHER_SITES_MS), CHECK_MS)) return;
  const isStuck = stallWatch(pid, stuckMs);
  let [writtenMs, isHung] = [Infinity, false];
  // A sender whose socket is full reports its end to the client first, and gives that up only after a further signal.
  const areSendersGone = (): boolean => {
    const nowMs = performance.now();
    const { state } = readControl(server);
    if (state?.startsWith('shut down') === true) writtenMs = Math.min(writtenMs, nowMs);
    const ours = processesTitled(server, new RegExp(`: walsender ${ROLE} `));
    for (const one of processesTitled(server, /: walsender/)) {
      const dueMs = (pids ?? ours).includes(one)
        ? writtenMs + (limitMs ?? Infinity)
        : Math.min(writtenMs + OTHER_SITES_MS, startMs + OTHER_CLIENTS_MS);
      if (nowMs >= dueMs) signal(one, 'SIGTERM');
      // It would hold up the checkpoint too, which only a copy that lacks commits has to wait for.
      isHung ||= limitMs !== null && nowMs >= dueMs + OTHER_CLIENTS_MS;
    }
    return (
      state === 'shut down' && processesTitled(server, /: (?:walsender|checkpointer)/).length === 0
    );
  };
  await waitFor(
    () => isDown() || isStuck() || areSendersGone() || isHung,
    within(Infinity),
    SENDERS_EVERY_MS,
  );
  if (!(await waitFor(isDown, within(isHung ? 0 : ARCHIVER_MS), CHECK_MS))) signal(pid, 'SIGQUIT');
  await waitFor(isDown, IMMEDIATE_MS);
}
