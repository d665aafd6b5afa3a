/**
 * A site's Pacemaker cluster. The shipped step function of a Pacemaker site runs over a virtual CIB, which tools change
 * in the order in which they reach it. What runs under a ticket follows the CIB: it needs the grant, and the node
 * attribute that ends with the lease.
 */
import type { SharedMemory } from '../../../core/daemon/site-memory.ts';
import type { ClusterPort, ClusterTicket, TicketCommit } from '../../../core/ring/member/ports.ts';
import type { ClusterTicketReport } from '../../../core/ring/report/member-report.ts';
import type { ToolCall } from '../../pacemaker/contract.ts';
import type { ToolExit } from '../../pacemaker/crm-ticket-arguments.ts';
import { drivePacemaker, type PacemakerDriver } from '../../pacemaker/drive.ts';
import { contradictions, startPacemaker } from '../../pacemaker/step.ts';
import { type StopsWatch, type StopsWorld, watchStops } from '../../pacemaker/watch-stops.ts';
import { troubleOf } from './ailments.ts';
import { trueMsOfWall } from './host-clock.ts';
import type { Resources } from './resources.ts';
import { virtualCib, type VirtualCib } from './virtual-cib.ts';
import type { PacemakerVersion } from '../plan.ts';
import type { Disk } from './disk.ts';
import type { Due } from './events.ts';
import type {
  ClusterDaemon,
  ClusterHealth,
  ClusterScene,
  SiteCluster,
  ClusterHost,
} from './site-cluster.ts';

export interface PacemakerCluster extends SiteCluster {
  readonly stored: ReadonlyMap<string, ClusterTicket>;
  /** For the daemon whose port was made last; null: the cluster does not answer. */
  readonly takeSeat: (done: (seat: Seat | null) => void) => void;
  /** The settings of the service have changed, which Pacemaker writes to the folder that the daemon watches. */
  readonly noteConfiguration: () => void;
  /** Somebody changes a ticket with `crm_ticket -t`. */
  readonly byHand: (ticket: string, change: string) => void;
  /** Somebody does what the daemon says about such changes. */
  readonly repair: () => void;
  /** No lease rule is in force for the ticket. */
  readonly isUnguarded: (ticket: string) => boolean;
  /** For the daemon whose port was made last. A ticket is missing if the cluster has not answered. */
  readonly report: StopsWorld['report'];
}

export interface Seat extends SharedMemory {
  /** The memory of this node is complete from now on. */
  readonly keep: () => void;
}

export interface PacemakerScene extends ClusterScene {
  readonly version: PacemakerVersion;
  readonly tickets: readonly string[];
  readonly host: () => ClusterHost;
}

/** Pacemaker acts on a date at most this late, unless it is busy. */
const LATE_MS = 1000;
const BUSY_AGAIN_MS = 500;
/** So much before the end of a lease its rules stop the resources. */
const EARLY_MS = 2000;
/** The end of a lease is stored in whole seconds: with the ticket rounded, in its rules rounded down. */
const [ROUNDING_MS, ROUNDING_DOWN_MS] = [500, 999];

export function createPacemakerCluster(scene: PacemakerScene): PacemakerCluster {
  const { time, tickets, host } = scene;
  const cib = virtualCib(tickets, scene.version);
  const stored = new Map<string, ClusterTicket>();
  const resources = followDates(scene, cib, stored);
  const change = followChanges(scene, cib, stored, resources);
  const tools = createTools(scene, (call) => change(call, false));
  const byHand = (...args: readonly string[]): void => {
    change({ tool: 'crm_ticket', args: ['-t', ...args], input: '' }, true);
  };
  /** The tokens that a disk keeps. */
  const seats = new WeakMap<Disk, readonly string[]>();
  let tokens = 0;
  let driver: PacemakerDriver | null = null;
  let stops: StopsWatch | null = null;
  let polls: StopsWorld | null = null;
  return {
    stored,
    resources,
    freeAtMs: tools.freeAtMs,
    // Pacemaker announces no stop: the daemon polls.
    grantByHand: (ticket) => {
      byHand(ticket, '-g');
    },
    port: (daemon): ClusterPort => {
      const { clock, log, reply } = daemon;
      const world = {
        clock,
        log,
        defer: (call: () => void) =>
          void time.after(0, () => {
            reply(call);
          }),
        run: (call: ToolCall, done: (exit: ToolExit) => void) => tools.run(daemon, call, done),
      };
      driver = drivePacemaker(world, startPacemaker({ isLeaseEnforced: true }));
      polls = stopsWorld(scene, daemon, stored);
      stops = watchStops(driver, polls);
      return stops.port;
    },
    takeSeat: (done) => {
      const { disk } = host();
      tokens += 1;
      const token = `00000000-0000-0000-0000-${String(tokens).padStart(12, '0')}`;
      const kept = seats.get(disk) ?? [];
      const claim = { ring: 'sim', kept, token };
      if (driver === null || stops === null) return;
      const shared = { store: driver.storeMemory, readStops: stops.readStops };
      driver.takeSeat(claim, ({ isOwn, memory, failure }) => {
        const keep = (): void => void seats.set(disk, [token]);
        if (failure !== null && isOwn) seats.set(disk, [token, ...kept]);
        done(failure === null ? { ...shared, isOwn, memory, keep } : null);
      });
    },
    noteConfiguration: () => stops?.pollSoon(),
    report: (names, done) => polls?.report(names, done),
    byHand,
    repair: () => {
      for (const [, { next = '' }] of driver === null ? [] : contradictions(driver.state()))
        byHand(...next.replace('--grant', '-g').replace('--revoke', '-r').split(' ').slice(2));
    },
    isUnguarded: (ticket) => cib.leaseEndMs(ticket) === null,
  };
}

/** Applies a tool call to the CIB, then updates the stored tickets and their resources. */
function followChanges(
  scene: PacemakerScene,
  cib: VirtualCib,
  stored: Map<string, ClusterTicket>,
  resources: LeasedResources,
): (call: Pick<ToolCall, 'tool' | 'args' | 'input'>, isByHand: boolean) => ToolExit {
  const { tickets } = scene;
  return (call, isByHand) => {
    const before = tickets.map(cib.textOf);
    const exit = cib.answer(call);
    for (const [index, ticket] of tickets.entries()) {
      if (cib.textOf(ticket) === before[index]) continue;
      const wasGranted = stored.get(ticket)?.granted === true;
      const found = cib.ticket(ticket);
      if (found === null) stored.delete(ticket);
      else stored.set(ticket, found);
      if (found !== null && !isByHand) scene.onWrite(writtenAs(ticket, found), wasGranted);
      resources.follow(ticket);
    }
    return exit;
  };
}

/** Reading the whole CIB and planning with it takes this much longer than a tool. */
const PLANNING_MS = 200;
/** The daemon gives up on a report after this time. */
const REPORT_MS_MAX = 5000;

/** A report shows the cluster as it was some time before the daemon gets it. */
function stopsWorld(
  scene: PacemakerScene,
  { clock, reply }: ClusterDaemon,
  stored: ReadonlyMap<string, ClusterTicket>,
): StopsWorld {
  const { time } = scene;
  let { firstLookMs } = scene.host().service;
  const after: StopsWorld['after'] = (ms, call) => {
    let isCancelled = false;
    const due = time.after(ms, () => {
      reply(() => {
        if (!isCancelled) call();
      });
    });
    return () => {
      isCancelled = true;
      time.cancel(due);
    };
  };
  return {
    now: () => clock.now(),
    after,
    report: (tickets, done) => {
      const { commitMs, failure } = worstOf(scene.tickets.map(scene.health));
      if (failure === 'before' || commitMs > REPORT_MS_MAX)
        return void after(Math.min(commitMs, REPORT_MS_MAX), () => done(new Map()));
      time.after(commitMs * SENT, () => {
        const reports = new Map(tickets.map((one) => [one, reportOn(scene, one, stored.get(one))]));
        after(commitMs * (1 - SENT) + Math.max(PLANNING_MS, firstLookMs), () => done(reports));
        firstLookMs = 0;
      });
    },
  };
}

/** One resource, named like its ticket. */
function reportOn(
  { resources, host, isIdle }: PacemakerScene,
  ticket: string,
  stored: ClusterTicket | undefined,
): ClusterTicketReport {
  const now = resources.state(ticket);
  const { stopTimeoutMs, maintenances } = host().service;
  const failed = { state: 'failed', isFinal: true, reason: 'its stop has failed' } as const;
  const sound = {
    state: now === 'running' ? 'started' : now,
    reason: '',
    isUnmanaged: maintenances > 0 && now !== 'stopped',
  } as const;
  const isWaitedFor = stored?.granted !== true && now !== 'stopped';
  return {
    resources: [{ id: ticket, ...(resources.hasFailed(ticket) ? failed : sound) }],
    waitingFor: isWaitedFor ? [{ resource: ticket, reason: '' }] : [],
    obstacles:
      maintenances === 0
        ? []
        : [
            {
              code: now === 'stopped' ? 'resource-held-back' : 'resource-unmanaged',
              message: 'maintenance mode',
            },
          ],
    standby: {
      isOn: stored?.standby === true,
      running: now === 'stopped' ? [] : [{ resource: ticket, reason: '' }],
      harsh: [],
    },
    longestStopMs: stopTimeoutMs,
    ...(maintenances > 0 ? { cannotStop: 'the cluster is in maintenance mode' } : {}),
    isIdle,
  };
}

const writtenAs = (ticket: string, found: ClusterTicket): TicketCommit => ({
  ticket,
  granted: found.granted,
  owner: found.owner ?? 0,
  expiresEpochSecs: found.expiresEpochSecs ?? 0,
  term: found.term ?? 0,
  configName: 'sim',
  leaseUntil: null,
});

interface LeasedResources extends Resources {
  /** Starts or stops the ticket's resources according to the CIB. */
  readonly follow: (ticket: string) => void;
}

/** Resources that run while their ticket is granted and the date of its lease has not come. */
function followDates(
  { time, resources, tickets, host }: PacemakerScene,
  cib: VirtualCib,
  stored: ReadonlyMap<string, ClusterTicket>,
): LeasedResources {
  const timers = new Map<string, Due>();
  /** When the cluster sees the date, in true time; null: no rules end the lease. */
  const seenAtMs = (ticket: string): number | null => {
    const endMs = cib.leaseEndMs(ticket);
    return endMs === null ? null : trueMsOfWall(host(), endMs) + LATE_MS;
  };
  const plan = (ticket: string, atMs: number | null): void => {
    const timer = timers.get(ticket);
    if (timer !== undefined) time.cancel(timer);
    if (atMs === null) return;
    const see = (): void => {
      follow(ticket);
    };
    timers.set(ticket, time.at(atMs, see));
  };
  const follow = (ticket: string): void => {
    const atMs = seenAtMs(ticket);
    const found = stored.get(ticket);
    const trouble = troubleOf(host());
    const isLate = trouble === 'busy' || trouble === 'no-controller';
    if (found?.granted !== true || found.standby) {
      plan(ticket, null);
      resources.revoke(ticket);
    } else if (atMs === null || atMs > time.nowMs()) {
      plan(ticket, atMs);
      resources.grant(ticket, null);
    } else if (isLate) plan(ticket, time.nowMs() + BUSY_AGAIN_MS);
    else resources.grant(ticket, time.nowMs);
  };
  return {
    ...resources,
    follow,
    planGuards: () => {
      for (const ticket of tickets) if (stored.get(ticket)?.granted === true) follow(ticket);
    },
    stopsAtMs: (ticket: string) => (stored.get(ticket)?.granted === true ? seenAtMs(ticket) : null),
    guardedUntilMs: (ticket: string): number | null => {
      const { granted = false, expiresEpochSecs = null } = stored.get(ticket) ?? {};
      const endMs = cib.leaseEndMs(ticket);
      if (!granted || expiresEpochSecs === null || endMs === null) return null;
      // After the clock was set, and by the renewals of newer versions, only the date of the rules is rewritten.
      const ends = [expiresEpochSecs * 1000 + ROUNDING_MS, endMs + EARLY_MS + ROUNDING_DOWN_MS];
      return trueMsOfWall(host(), Math.max(...ends));
    },
  };
}

/** A tool takes longer than what the simulator has for an embedded cluster. */
const TOOL_MS = 40;
/** After this part of its time the cluster has a tool's request, whatever becomes of the tool. */
const SENT = 0.3;

/** After a call without an answer the daemon waits half a second before the next one. */
const AGAIN_MS = 600;

const failed = (code: number | null, detail: string): ToolExit => ({ code, stdout: '', detail });

/** `cibadmin` writes many tickets at once, so a fault of one ticket affects all of them. */
const worstOf = (all: readonly ClusterHealth[]): ClusterHealth => ({
  commitMs: Math.max(TOOL_MS, ...all.map(({ commitMs }) => commitMs)),
  failure: all.map(({ failure }) => failure).find((failure) => failure !== 'none') ?? 'none',
});

interface Tools {
  readonly freeAtMs: () => number;
  /** Returns a function that cancels the call. */
  readonly run: (
    daemon: ClusterDaemon,
    call: ToolCall,
    done: (exit: ToolExit) => void,
  ) => () => void;
}

/** Tools are separate processes, so they keep running after the daemon has ended. */
function createTools(
  { time, tickets, health, host }: PacemakerScene,
  change: (call: ToolCall) => ToolExit,
): Tools {
  let lastWrite: Due | null = null;
  let lastAnswerMs = 0;
  const writtenAtMs = (): number => lastWrite?.atMs ?? 0;
  const answer = (call: ToolCall, failure: ClusterHealth['failure']): ToolExit => {
    const trouble = troubleOf(host());
    if (trouble === 'refuses' && call.input.includes('rsc_location')) return failed(78, 'invalid');
    if (failure === 'before' || trouble === 'no-controller') return failed(102, 'not connected');
    const exit = change(call);
    return failure === 'after' ? failed(null, 'the connection is gone') : exit;
  };
  return {
    freeAtMs: () => Math.max(writtenAtMs(), lastAnswerMs),
    run: ({ reply }, call, done) => {
      const { commitMs, failure } = worstOf(tickets.map(health));
      const longestMs = Math.min(commitMs, call.timeoutMs + AGAIN_MS);
      lastAnswerMs = Math.max(lastAnswerMs, time.nowMs() + longestMs);
      let isOver = false;
      const end = (exit: ToolExit): void => {
        if (isOver) return;
        isOver = true;
        reply(() => {
          done(exit);
        });
      };
      time.after(commitMs * SENT, () => {
        if (isOver) return;
        const atMs = Math.max(writtenAtMs(), time.nowMs() + commitMs * (1 - SENT));
        lastWrite = time.at(atMs, () => {
          end(answer(call, failure));
        });
      });
      const limit = time.after(call.timeoutMs, () => {
        end(failed(null, 'no answer in time'));
      });
      return () => {
        isOver = true;
        time.cancel(limit);
      };
    },
  };
}
