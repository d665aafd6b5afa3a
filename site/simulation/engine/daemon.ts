/**
 * A daemon's life on its host, as `core/daemon/lifecycle.ts` leads it: open the journal, read the
 * cluster, run the member over the ports; die, stop, continue, come back after a reboot.
 */
import { type Instant, instantOf } from '../../../core/base/instant.ts';
import type { DurableJournal } from '../../../core/daemon/journal/journal.ts';
import { withoutHangs } from '../../../core/daemon/journal/journal-hang.ts';
import { openJournal } from '../../../core/daemon/journal/open-journal.ts';
import { type RunningMember, runMember } from '../../../core/daemon/run-member.ts';
import { keepSiteMemory, type MemoryKeeper, recallSite } from '../../../core/daemon/site-memory.ts';
import type { Recollection } from '../../../core/ring/member/model.ts';
import type {
  Clock,
  ClusterPort,
  ClusterTicket,
  Handlers,
  Journal,
  Log,
  MemberPorts,
} from '../../../core/ring/member/ports.ts';
import { remember } from '../../../core/ring/member/journal-entry.ts';
import { listProblem } from '../../../core/ring/member/member-list.ts';
import type { Due } from './events.ts';
import {
  type Host,
  HEALTHY_HANDLER_MS,
  ROUNDING_MS,
  bootMs,
  momentOf,
  reach,
  wallMs,
  worst,
} from './host.ts';
import type { Seat } from './pacemaker-cluster.ts';
import type { Ring } from './ring.ts';
import { stream } from './streams.ts';

export const STATE_DIR = '/var/lib/geobooth/sim';
/** systemd starts a daemon again that ended by itself. */
const RESTART_MS = 1000;

/** Starts the daemon, unless it is up or something keeps it down. */
export function startDaemon(ring: Ring, host: Host): void {
  if (host.isUp || host.downs > 0 || host.isSuspended) return;
  host.isUp = true;
  host.run += 1;
  ring.isSettling = true;
  ring.observe({ kind: 'process', host: host.name, what: 'starting', why: '' });
  const { run } = host;
  bringUp(ring, host).catch((thrown: unknown) => {
    if (host.run === run) crash(ring, host, thrown);
  });
}

/** The process is gone at once, its half-done write with it. */
export function endDaemon(ring: Ring, host: Host, tornRate: number, why: string): void {
  if (!host.isUp) return;
  host.running?.stop();
  host.running = null;
  host.isUp = false;
  host.paused = null;
  host.pauses = 0;
  host.run += 1;
  host.disk.loseProcess(tornRate);
  ring.observe({ kind: 'process', host: host.name, what: 'ended', why });
  host.embedded?.noteDaemonEnded();
}

const keepers = new WeakMap<RunningMember, MemoryKeeper>();
/** Sites whose daemon was moved as planned, until the journal of the new node is complete. */
const moved = new WeakSet<Host>();

/** What the daemon of a Pacemaker site does on SIGTERM. Its tool goes on after the end of the process. */
export function handOver({ running, paused, isSuspended }: Host): void {
  if (running === null || paused !== null || isSuspended) return;
  running.stop();
  keepers.get(running)?.handOver(running.snapshot(), () => undefined);
}

/** The checkers excuse nothing for the next start, unless the memory does not arrive. */
export const expectMemory = (host: Host): void => void moved.add(host);

export function stopProcess(ring: Ring, host: Host): void {
  host.pauses += 1;
  if (host.pauses > 1) return;
  host.paused = [];
  ring.observe({ kind: 'process', host: host.name, what: 'stopped', why: '' });
}

export function continueProcess(ring: Ring, host: Host): void {
  host.pauses -= 1;
  if (host.pauses > 0) return;
  const waiting = host.paused ?? [];
  host.paused = null;
  ring.observe({ kind: 'process', host: host.name, what: 'continued', why: '' });
  for (const call of waiting) call();
}

/** What arrives at the host's sockets goes to the process that runs now. */
export function hand(ring: Ring, host: Host, call: (running: RunningMember) => void): void {
  reach(host, host.run, () => {
    guard(ring, host, () => {
      if (host.running !== null) call(host.running);
    });
  });
}

/** An assertion that fails ends the daemon; nothing else may throw. */
export function crash(ring: Ring, host: Host, thrown: unknown): void {
  const why = thrown instanceof Error ? (thrown.stack ?? thrown.message) : String(thrown);
  ring.observe({ kind: 'process', host: host.name, what: 'crashed', why });
  endDaemon(ring, host, 1, 'crashed');
  ring.time.after(RESTART_MS, () => {
    startDaemon(ring, host);
  });
}

async function bringUp(ring: Ring, host: Host): Promise<void> {
  const { run } = host;
  const reply = (call: () => void): void => {
    reach(host, run, () => {
      guard(ring, host, call);
    });
  };
  let snapshot: RunningMember['snapshot'] = () => [];
  const opened = await openJournal({
    dir: STATE_DIR,
    files: host.disk.open(reply),
    note: {
      read: () => host.bootNotes.get(host.bootId) ?? '',
      write: (text) => host.run === run && host.bootNotes.set(host.bootId, text),
    },
    snapshot: () => snapshot(),
    maxBytes: ring.options.journalBytes,
    monotonicMs: () => bootMs(host, ring.time.nowMs()),
    epochMs: () => Math.floor(wallMs(host, ring.time.nowMs())),
  });
  const refuse = (why: string): void => {
    if (host.run !== run) return;
    ring.observe({ kind: 'process', host: host.name, what: 'refused', why });
    endDaemon(ring, host, 1, 'it refused to start');
    ring.time.after(RESTART_MS, () => {
      startDaemon(ring, host);
    });
  };
  if (!opened.ok) {
    refuse(opened.error.message);
    return;
  }
  const { journal, entries, isComplete, findings } = opened.value;
  for (const { code, severity, message } of findings) {
    const event = { level: severity, event: code, message, fields: {} };
    ring.observe({ kind: 'logged', host: host.name, event });
  }
  const remembered = remember(entries, host.bootId);
  const lists = remembered?.lists ?? null;
  const obstacle = lists === null ? null : listProblem(lists, host.config.members);
  if (obstacle !== null) {
    refuse(obstacle.message);
    return;
  }
  const recollection = {
    tickets: remembered?.tickets ?? new Map<string, never>(),
    isSameBoot: remembered?.isSameBoot ?? false,
    isMemoryComplete: isComplete && remembered !== null,
    lastStart: remembered?.lastStart ?? 0,
    lists,
  };
  const clock = clockOf(ring, host);
  const moment = { momentOf: (at: Instant) => momentOf(host, at), clock };
  const port = host.cluster?.port({ ...moment, reply, log: logOf(ring, host) }) ?? null;
  takeSeat(host, (seat) => {
    if (seat === null) return refuse('its cluster does not answer');
    loadCluster(host, port, (cluster) => {
      const setup = { config: host.config, self: host.member, clock };
      recallSite(seat, { ...recollection, cluster }, setup, (memory) => {
        if (moved.has(host) && !memory.isMemoryComplete)
          ring.observe({ kind: 'forgot', host: host.name });
        const running = runDaemon(ring, host, { journal, recollection: memory, port, seat });
        snapshot = running.snapshot;
        journal.declareComplete((failure) => {
          if (failure !== null) return;
          seat.keep();
          moved.delete(host);
        });
        ring.isSettling = true;
      });
    });
  });
}

const onlyNode: Seat = {
  isOwn: true,
  memory: null,
  keep: () => undefined,
  store: () => undefined,
  readStops: () => undefined,
};

/** Only the daemon of a Pacemaker site can run on several nodes. */
function takeSeat({ pacemaker }: Host, done: (seat: Seat | null) => void): void {
  if (pacemaker === null) done(onlyNode);
  else pacemaker.takeSeat(done);
}

function loadCluster(
  host: Host,
  port: ClusterPort | null,
  done: (stored: ReadonlyMap<string, ClusterTicket> | null) => void,
): void {
  if (port === null) return done(new Map());
  port.load(
    host.config.tickets.map(({ name }) => name),
    (loaded) => {
      done(loaded.ok ? loaded.value : null);
    },
  );
}

function runDaemon(
  ring: Ring,
  host: Host,
  {
    recollection,
    seat,
    ...given
  }: {
    readonly seat: Seat;
    readonly journal: DurableJournal;
    readonly recollection: Recollection;
    readonly port: ClusterPort | null;
  },
): RunningMember {
  const { key, seed } = ring.options;
  const { run, name, config } = host;
  const random = stream(seed, `member ${name} ${String(run)}`);
  host.configInForce = config;
  ring.observe({ kind: 'process', host: name, what: 'started', why: '' });
  const ports = portsOf(ring, host, given);
  const defer = (afterMs: number, call: () => void): void => void later(ring, host, afterMs, call);
  const world = { clock: ports.clock, defer };
  const keeper = seat === onlyNode ? null : keepSiteMemory(seat, ports.journal, world);
  const running = runMember(
    {
      setup: {
        config,
        self: host.member,
        key,
        random,
        formatTime: (epochMs) => new Date(epochMs).toISOString().slice(0, 19).replace('T', ' '),
      },
      ports: { ...ports, journal: keeper?.journal ?? ports.journal },
      bootId: host.bootId,
      defer,
    },
    recollection,
  );
  if (keeper !== null) keepers.set(running, keeper);
  // A start may end in a crash of its own making.
  if (host.run === run) host.running = running;
  return running;
}

function guard(ring: Ring, host: Host, call: () => void): void {
  try {
    call();
  } catch (thrown) {
    crash(ring, host, thrown);
  }
}

/** Something that comes back to this run of the process, or not at all. */
function later(ring: Ring, host: Host, afterMs: number, call: () => void): Due {
  const { run } = host;
  return ring.time.after(afterMs, () => {
    reach(host, run, () => {
      guard(ring, host, call);
    });
  });
}

const logOf = (ring: Ring, { name }: Host): Log => ({
  write: (event) => {
    ring.observe({ kind: 'logged', host: name, event });
  },
});

function portsOf(
  ring: Ring,
  host: Host,
  { journal, port }: { readonly journal: DurableJournal; readonly port: ClusterPort | null },
): MemberPorts {
  const { run, name } = host;
  return {
    clock: clockOf(ring, host),
    random: stream(ring.options.seed, `ports ${name} ${String(run)}`),
    datagrams: {
      send: (to, bytes) => {
        if (host.run === run) ring.links.send(name, to.id, bytes);
      },
    },
    clients: {
      answer: (connection, bytes, isFinal) => {
        if (host.run === run) ring.onAnswer(name, connection, bytes, isFinal);
      },
    },
    journal: withoutHangs(journalOf(ring, host, journal), (afterMs, call) => {
      later(ring, host, afterMs, call);
    }),
    cluster: port === null ? null : observedPort(ring, host, port),
    handlers: handlersOf(ring, host),
    log: logOf(ring, host),
  };
}

/** Shows the moment at which the daemon decides on a start, which a slow cluster carries out later. */
function observedPort(ring: Ring, { name }: Host, port: ClusterPort): ClusterPort {
  const granted = new Set<string>();
  return {
    ...port,
    commit: (changes, done) => {
      for (const { ticket, granted: isGranted } of changes) {
        if (isGranted && !granted.has(ticket))
          ring.observe({ kind: 'granting', host: name, ticket });
        if (isGranted) granted.add(ticket);
        else granted.delete(ticket);
      }
      port.commit(changes, done);
    },
  };
}

/** The journal's `done` runs where a throw would be lost. */
function journalOf(ring: Ring, host: Host, journal: DurableJournal): Journal {
  const { run } = host;
  return {
    append: (entries, done) => {
      ring.isSettling = true;
      journal.append(entries, (failure) => {
        if (host.run !== run) return;
        guard(ring, host, () => {
          done(failure);
        });
      });
    },
  };
}

/** One planned wake-up, moved only when the alarm comes to lie before it. */
function clockOf(ring: Ring, host: Host): Clock {
  const { time } = ring;
  const { run } = host;
  let wanted: { readonly atMs: () => number; readonly call: () => void } | null = null;
  let planned: Due | null = null;
  const plan = (): void => {
    if (wanted === null || host.run !== run) return;
    const atMs = wanted.atMs() + ROUNDING_MS;
    if (planned !== null && planned.atMs <= atMs) return;
    if (planned !== null) time.cancel(planned);
    planned = later(ring, host, atMs - time.nowMs(), () => {
      planned = null;
      if (wanted === null) return;
      if (wanted.atMs() + ROUNDING_MS > time.nowMs()) return plan();
      const { call } = wanted;
      wanted = null;
      call();
    });
  };
  host.clock.planners.add(plan);
  return {
    now: () => instantOf(bootMs(host, time.nowMs())),
    epochMs: () => wallMs(host, time.nowMs()),
    setAlarm: (at, call) => {
      wanted = at === null ? null : { atMs: momentOf(host, at), call };
      plan();
    },
  };
}

function handlersOf(ring: Ring, host: Host): Handlers {
  const stops = new Map<string, () => void>();
  return {
    start: ({ ticket }, done) => {
      const code = worst(host, 'handlerCode', 0);
      const tookMs = worst(host, 'handlerMs', HEALTHY_HANDLER_MS);
      const due = later(ring, host, tookMs, () => {
        stops.delete(ticket);
        done({ code, detail: `exit code ${String(code)}` });
      });
      stops.set(ticket, () => {
        ring.time.cancel(due);
        stops.delete(ticket);
        later(ring, host, 1, () => {
          done({ code: null, detail: 'ended by a signal' });
        });
      });
    },
    stop: (ticket) => {
      stops.get(ticket)?.();
    },
  };
}
