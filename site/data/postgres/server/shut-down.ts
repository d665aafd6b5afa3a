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

/** A shutdown waits for every client of replication to confirm all WAL, but only the other sites need it now. */
const OTHER_CLIENTS_MS = 2000;
/** After its last checkpoint and its senders, the server waits only for the archiver. The next primary archives what is left. */
const ARCHIVER_MS = 3000;
const IMMEDIATE_MS = 500;
const KILL_MS = 1000;
const CHECK_MS = 5;

/** A fast shutdown sends all WAL to the standbys. If it takes longer than `patienceMs`, or stands still for `stuckMs`, the server is ended without that. */
export async function shutDown(
  server: Server,
  patienceMs: number,
  stuckMs: number = Infinity,
): Promise<void> {
  // The owner can make the files of the server unreadable, which must not prevent its end.
  if (patienceMs > 0) await askToEnd(server, patienceMs, stuckMs).catch(() => undefined);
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

async function askToEnd(server: Server, patienceMs: number, stuckMs: number): Promise<void> {
  const { pid } = postmasterOf(server) ?? {};
  if (pid === undefined) return;
  const isDown = (): boolean => hasEnded(pid);
  const endMs = performance.now() + patienceMs;
  const within = (limitMs: number): number => Math.min(limitMs, endMs - performance.now());
  signal(pid, 'SIGINT');
  if (await waitFor(isDown, within(OTHER_CLIENTS_MS), CHECK_MS)) return;
  for (const other of processesTitled(server, new RegExp(`: walsender (?!${ROLE} )`)))
    signal(other, 'SIGTERM');
  const isStuck = stallWatch(pid, stuckMs);
  await waitFor(
    () =>
      isDown() ||
      isStuck() ||
      (readControl(server).state === 'shut down' &&
        processesTitled(server, /: (?:walsender|checkpointer)/).length === 0),
    within(Infinity),
  );
  if (!(await waitFor(isDown, within(ARCHIVER_MS)))) signal(pid, 'SIGQUIT');
  await waitFor(isDown, IMMEDIATE_MS);
}
