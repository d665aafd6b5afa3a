/**
 * A daemon's life on its host, as `core/daemon/lifecycle.ts` leads it: open the journal, read the
 * cluster, run the member over the ports; die, stop, continue, come back after a reboot.
 */
import type { DurableJournal } from '../../../core/daemon/journal/journal.ts';
import { openJournal } from '../../../core/daemon/journal/open-journal.ts';
import { type RunningMember, runMember } from '../../../core/daemon/run-member.ts';
import { keepSiteMemory, type MemoryKeeper, recallSite } from '../../../core/daemon/site-memory.ts';
import type { Recollection } from '../../../core/ring/member/model.ts';
import type { ClusterPort, ClusterTicket, OwnReport } from '../../../core/ring/member/ports.ts';
import { remember } from '../../../core/ring/member/journal-entry.ts';
import { listProblem } from '../../../core/ring/member/member-list.ts';
import { withMoveStandby } from '../../cluster/move-standby.ts';
import { clockOf, type DaemonScene, later, logOf, portsOf } from './daemon-ports.ts';
import { bootMs, momentOf, wallMs } from './host-clock.ts';
import { type Host, reach } from './host.ts';
import type { Seat } from './pacemaker-cluster.ts';
import type { Ring } from './ring.ts';
import type { ClusterDaemon } from './site-cluster.ts';
import { witnessPort } from './store-port.ts';
import { stream } from './streams.ts';

export const STATE_DIR = '/var/lib/geobooth/sim';
/** systemd restarts a failed daemon after this delay. */
const RESTART_MS = 1000;

/** Starts the daemon, unless it is up or something keeps it down. */
export function startDaemon(ring: Ring, host: Host): void {
  if (host.isUp || host.downs > 0 || host.isSuspended || host.store !== null) return;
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

/** What the daemon of a Pacemaker site does on SIGTERM. Its tool keeps running after the process has ended. */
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
  endAndRestart(ring, host, 'crashed');
}

function refuseStart(ring: Ring, host: Host, why: string): void {
  ring.observe({ kind: 'process', host: host.name, what: 'refused', why });
  endAndRestart(ring, host, 'it refused to start');
}

function endAndRestart(ring: Ring, host: Host, why: string): void {
  endDaemon(ring, host, 1, why);
  ring.time.after(RESTART_MS, () => {
    startDaemon(ring, host);
  });
}

export const daemonScene = (ring: Ring, host: Host): DaemonScene => ({
  ring,
  host,
  guard: (call) => guard(ring, host, call),
});

async function bringUp(ring: Ring, host: Host): Promise<void> {
  const { run } = host;
  const scene = daemonScene(ring, host);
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
    if (host.run === run) refuseStart(ring, host, why);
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
  const clock = clockOf(scene);
  const port = openCluster(scene, { clock, reply });
  takeSeat(host, (seat) => {
    if (seat === null) return refuse('its cluster does not answer');
    loadCluster(host, port, (cluster) => {
      const setup = { config: host.config, self: host.member, clock };
      recallSite(seat, { ...recollection, cluster }, setup, (memory) => {
        if (moved.has(host) && !memory.isMemoryComplete)
          ring.observe({ kind: 'forgot', host: host.name });
        const running = runDaemon(scene, { journal, recollection: memory, port, seat });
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

function openCluster(
  scene: DaemonScene,
  daemon: Pick<ClusterDaemon, 'clock' | 'reply'>,
): ClusterPort | null {
  const { host } = scene;
  const log = logOf(scene);
  if (host.cluster === null) return null;
  const port = host.cluster.port({ ...daemon, log, momentOf: (at) => momentOf(host, at) });
  return withMoveStandby(port, { log, defer: (afterMs, call) => void later(scene, afterMs, call) });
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
  scene: DaemonScene,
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
  const { ring, host } = scene;
  const { key, seed } = ring.options;
  const { run, name, config } = host;
  const random = stream(seed, `member ${name} ${String(run)}`);
  host.configInForce = config;
  ring.observe({ kind: 'process', host: name, what: 'started', why: '' });
  const ports = portsOf(scene, given);
  const defer = (afterMs: number, call: () => void): void => void later(scene, afterMs, call);
  const world = { clock: ports.clock, defer };
  const keeper =
    seat === onlyNode
      ? null
      : keepSiteMemory(seat, ports.journal, { ...world, self: host.member.id });
  let answering: OwnReport | null = null;
  const report: OwnReport = {
    ask: (done, from) => (answering === null ? done(null) : answering.ask(done, from)),
    serveKeeper: (request, client, done) =>
      answering === null ? done(null) : answering.serveKeeper(request, client, done),
  };
  const running = runMember(
    {
      setup: {
        config,
        self: host.member,
        key,
        random,
        formatTime: (epochMs) => new Date(epochMs).toISOString().slice(0, 19).replace('T', ' '),
      },
      ports: { ...ports, report, journal: keeper?.journal ?? ports.journal },
      bootId: host.bootId,
      defer,
      openWitness: (witness) => witnessPort(scene, witness),
    },
    recollection,
  );
  if (keeper !== null) keepers.set(running, keeper);
  // A start may end in a crash of its own making.
  if (host.run !== run) return running;
  host.running = running;
  answering = ring.openControlPlane(host, running);
  return running;
}

function guard(ring: Ring, host: Host, call: () => void): void {
  try {
    call();
  } catch (thrown) {
    crash(ring, host, thrown);
  }
}
