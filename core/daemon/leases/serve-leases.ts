/**
 * The lease thread. It owns everything that a renewal needs: the sockets of the ring, the member, its journal, the witnesses and the
 * handlers. It never waits for the main thread, and loads and parses nothing large.
 */
import { workerData } from 'node:worker_threads';
import { assert } from '../../base/assert.ts';
import { ok } from '../../base/problem.ts';
import { bootClock } from '../../host/boot-clock.ts';
import { openLine, type Remote, type ThreadLine } from '../../host/thread-line.ts';
import type { Instant } from '../../base/instant.ts';
import { noteFlush, usualFlushMs } from '../../ring/member/flush-times.ts';
import type { Clock, Log, OwnReport } from '../../ring/member/ports.ts';
import { logWarning } from '../daemon-log.ts';
import { configuredHandlers } from '../handler/configured-handlers.ts';
import { probeFlushes } from '../journal/probe-flushes.ts';
import { openMemory, type Memory } from '../journal/restore-state.ts';
import { requestQueue, type RequestQueue } from '../network/request-queue.ts';
import { openSockets, type Sockets } from '../network/sockets.ts';
import type { LeaseRole, MemberCluster } from '../settings.ts';
import { startMember } from '../start-member.ts';
import { siteWitnesses } from '../witness/site-witnesses.ts';
import type { LeasePart, MainCalls, StartCalls, ThreadStart } from './calls.ts';
import { serveMember } from './serve-member.ts';
import { watchMainThread } from './watch-main-thread.ts';

interface Thread extends ThreadStart {
  readonly line: ThreadLine;
  readonly main: Remote<MainCalls>;
  readonly clock: Clock;
  readonly log: Log;
  readonly requests: RequestQueue;
  readonly closers: Map<LeasePart, () => unknown>;
  /** The client whose request the member handles at this moment. */
  client: string | null;
  memory: Memory | null;
  sockets: (Sockets & { readonly servesSince: Instant }) | null;
  cluster: MemberCluster | null;
  unfit: string | null;
  onFitness: (unfit: string | null) => void;
}

/** Makes this worker the lease thread. */
export function serveLeases(role: LeaseRole): void {
  const thread = newThread(workerData as ThreadStart);
  const { settings, line, main, clock, log, closers } = thread;
  process.on('uncaughtException', line.fail);
  const isBusy = watchMainThread(thread);
  line.serve<StartCalls>({
    openJournal: async () => {
      const onFlush = (tookMs: number): void => main.tellSoon('noteFlush', tookMs);
      const memory = await openMemory(settings.stateDir, settings.self.role, onFlush);
      if (!memory.ok) return memory;
      thread.memory = memory.value;
      closers.set('journal', memory.value.close);
      return ok(memory.value.findings);
    },
    openSockets: async () => {
      const servesSince = clock.now();
      const sockets = await openSockets(settings, thread.requests.listener);
      if (!sockets.ok) return sockets;
      thread.sockets = { ...sockets.value, servesSince };
      closers.set('sockets', sockets.value.close);
      return ok(null);
    },
    openCluster: async () => {
      const cluster = await role.openCluster(settings, { clock, log, line });
      if (!cluster.ok) return cluster;
      thread.cluster = cluster.value;
      closers.set('cluster', () => cluster.value?.close());
      const seat = cluster.value?.seat;
      return ok(seat === undefined ? null : { isOwn: seat.isOwn });
    },
    startMember: () => start(thread, isBusy),
    close: async (part) => void (await closers.get(part)?.()),
    noteFitness: (unfit) => thread.onFitness((thread.unfit = unfit)),
  });
}

function newThread(given: ThreadStart): Thread {
  const line = openLine(given.end, 'worker');
  const main = line.remote<MainCalls>();
  const log: Log = {
    write: (event) => {
      const tell = event.level === 'debug' ? main.tellSoon : main.tell;
      tell('log', event, { epochMs: Date.now(), client: thread.client });
    },
  };
  const thread: Thread = {
    ...given,
    line,
    main,
    log,
    clock: bootClock(),
    requests: requestQueue((failure) => logWarning(log, failure)),
    closers: new Map(),
    client: null,
    memory: null,
    sockets: null,
    cluster: null,
    unfit: null,
    onFitness: () => undefined,
  };
  return thread;
}

async function start(thread: Thread, isBusy: () => boolean): ReturnType<StartCalls['startMember']> {
  const { settings, memory, sockets, cluster, clock, log, closers } = thread;
  assert(memory !== null && sockets !== null, 'journal and sockets are opened before the member');
  const { datagrams, clients, servesSince } = sockets;
  const handlers = configuredHandlers(settings);
  const witnesses = siteWitnesses(settings, log);
  closers.set('handlers', handlers.handlers.close).set('witnesses', witnesses.close);
  const onFitness = (listener: Thread['onFitness']): void => {
    thread.onFitness = listener;
    listener(thread.unfit);
  };
  const noteChange = (): void => void Atomics.add(thread.version, 0, 1);
  const report = reportOf(thread.main);
  const started = await startMember({
    settings,
    memory,
    cluster,
    servesSince,
    openWitness: witnesses.open,
    onInput: noteChange,
    ports: {
      clock,
      datagrams,
      clients,
      handlers: handlers.handlers,
      report,
      log,
      onFitness,
      isBusy,
    },
  });
  if (!started.ok) return started;
  const { running, close } = started.value;
  closers.set('member', close);
  serveMember(thread, { running, handlers, witnesses: witnesses.view(running.witnesses) });
  void probeFlushes(settings.stateDir, {
    usualMs: () => usualFlushMs(running.member),
    note: (tookMs) => {
      noteFlush(running.member, tookMs);
      noteChange();
    },
  });
  thread.requests.passTo({
    datagram: running.receiveDatagram,
    request: (connection, bytes, client) => {
      thread.client = client;
      running.receiveRequest(connection, bytes, client);
      thread.client = null;
    },
  });
  return ok(null);
}

const reportOf = ({ ask }: Remote<MainCalls>): OwnReport => ({
  ask: (done, historyFrom) => void ask('report', historyFrom).then(done),
  serveKeeper: (request, client, done) =>
    void ask('serveKeeper', request, client).then(({ text, needsSiteKey }) =>
      done(text, needsSiteKey),
    ),
});
