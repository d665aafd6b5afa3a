/** Runs the shipped reports, moves, drills, failbacks and `move-on-failure` in each simulated daemon. */
import { probeLine, type ProbeLine } from '../../../core/daemon/network/probe-line.ts';
import { reportedMove } from '../../../core/daemon/move/describe-move.ts';
import type { ListFile } from '../../../core/daemon/move/saved-under-way.ts';
import {
  startMoves,
  type MoveOptions,
  type StartedMoves,
} from '../../../core/daemon/move/start-moves.ts';
import { reportQueue } from '../../../core/daemon/reports/report-queue.ts';
import { ringReports, type ReportExchange } from '../../../core/daemon/reports/ring-reports.ts';
import type { RunningMember } from '../../../core/daemon/run-member.ts';
import type { Defer } from '../../../core/ring/member/ports.ts';
import { reportText } from '../../../core/ring/report/own-report.ts';
import { hasAilment, HEALTHY_FSYNC_MS, worst } from '../../../site/simulation/engine/ailments.ts';
import { clockOf, later, logOf } from '../../../site/simulation/engine/daemon-ports.ts';
import { daemonScene, hand } from '../../../site/simulation/engine/daemon.ts';
import { ROUNDING_MS } from '../../../site/simulation/engine/host-clock.ts';
import type { Host } from '../../../site/simulation/engine/host.ts';
import type { Ring } from '../../../site/simulation/engine/ring.ts';
import type { MoveAct } from '../../../site/simulation/plan.ts';
import { hostOf } from '../../../site/simulation/strike.ts';
import { createConnections } from './connections.ts';
import { reportMaker, witnessView } from './own-report.ts';

export interface ControlPlanes {
  readonly act: (act: MoveAct) => void;
  /** No further automatic moves begin. */
  readonly endAutomation: () => void;
}

const planes = new WeakMap<
  RunningMember,
  { reports: ReportExchange; probes: ProbeLine; started: StartedMoves | null; defer: Defer }
>();

/** What that daemon answers to a request for the reports of all members. */
export const reportsOf = (running: RunningMember) => planes.get(running)?.reports.all();

type Automate = Extract<MoveAct, { kind: 'automate' }>;

/** Reports cost time, so they are requested regularly only from the first act `automate` on. */
export function runControlPlanes(
  ring: Ring,
  dropsProbes = (_host: string): boolean => false,
): ControlPlanes {
  const dialOf = createConnections(ring);
  const addressOf = (name: string): string => hostOf(ring, name).member.address.text;
  let [automated, isWatching]: [readonly Automate[], boolean] = [[], false];
  const local: MoveOptions['local'] = () => ({
    movesOnFailure: automated.length > 0,
    prefer: automated.map(({ ticket, host, stableMs }) => ({
      ticket,
      site: addressOf(host),
      failback: { kind: 'automatic', stableMs, window: null },
    })),
  });

  ring.openControlPlane = (host, running) => {
    if (!ring.hosts.has(host.name)) return null;
    const scene = daemonScene(ring, host);
    const { member, changes, note, yieldTickets, noteSuccessors } = running;
    const { run } = host;
    const defer: Defer = (afterMs, call) => {
      if (host.run === run)
        later(scene, afterMs / host.clock.rate + ROUNDING_MS, () => {
          ring.isSettling = true;
          call();
        });
    };
    changes.listen(() => (ring.isSettling = true));
    const world = {
      member,
      changes,
      defer,
      clock: clockOf(scene),
      log: logOf(scene),
      dial: dialOf(scene, defer),
    };
    const moving = () =>
      (plane.started?.moves.underWay() ?? []).map((move) =>
        reportedMove(move, world.clock.epochMs()),
      );
    // Probes take the links directly, because the checkers of datagrams know only messages about tickets.
    const probes = probeLine(member, {
      clock: world.clock,
      datagrams: {
        send: (to, bytes) => {
          const other = [...ring.hosts.values()].find((one) => one.member.id === to.id);
          if (other === undefined || [host.name, other.name].some(dropsProbes)) return;
          ring.links.carry(host.name, other.name, () => {
            if (other.running !== null && !other.isSuspended)
              planes.get(other.running)?.probes.receive(bytes);
          });
        },
      },
    });
    const reports = ringReports({
      ...world,
      probes,
      note,
      yieldTickets,
      noteSuccessors,
      onKnowledge: (knowledge) => plane.started?.onKnowledge(knowledge),
      makeReport: reportMaker(scene, member, moving),
      witnesses: witnessView(running),
      askers: { from: () => [], wantedOf: () => null, learn: () => undefined },
      otherPortOf: () => Promise.resolve(null),
      withMemory: (members) => members,
    });
    const plane = { reports, probes, defer, started: null as StartedMoves | null };
    planes.set(running, plane);
    if (isWatching) reports.watch();
    const settings = {
      self: host.member,
      listenAddress: host.member.address.text,
      dial: world.dial,
      isGeobooth: () => true,
      get config() {
        return member.setup.config;
      },
    };
    const files = { moves: fileOn(host, 'moves', defer), drills: fileOn(host, 'drills', defer) };
    void startMoves({ ...world, settings, reports, files, local }).then(
      (started) => (plane.started = started),
    );
    const queue = reportQueue(world);
    queue.open(async () => {
      const report = await reports.own();
      return () => reportText(report);
    }, reports.serveKeeper);
    return queue;
  };

  async function begin(act: Exclude<MoveAct, Automate>, running: RunningMember): Promise<void> {
    const { started, defer } = planes.get(running) ?? {};
    if (!started) return;
    const wanted = { ticket: act.ticket, site: addressOf(act.to), user: 'operator' };
    const begun = await (act.kind === 'move'
      ? started.moves.begin(wanted)
      : started.drills.begin({ ...wanted, stayMs: act.stayMs }));
    if (begun.ok && act.cancelAfterMs !== undefined)
      defer?.(
        act.cancelAfterMs,
        () =>
          void started[act.kind === 'move' ? 'moves' : 'drills'].cancel(
            begun.value.now().id,
            'operator',
          ),
      );
  }

  return {
    endAutomation: () => void (automated = []),
    act: (act) => {
      if (act.kind !== 'automate')
        return hand(ring, hostOf(ring, act.host), (running) => {
          ring.isSettling = true;
          void begin(act, running);
        });
      automated = [...automated.filter(({ ticket }) => ticket !== act.ticket), act];
      if (!isWatching)
        for (const { running } of ring.hosts.values())
          if (running !== null) planes.get(running)?.reports.watch();
      isWatching = true;
    },
  };
}

const texts = new WeakMap<Host, Map<string, string>>();

/** The file has the delays and failures of the host's disk. The nodes of a Pacemaker site share it. */
function fileOn(host: Host, what: ListFile['what'], defer: Defer): ListFile {
  const stored = texts.get(host) ?? new Map<string, string>();
  texts.set(host, stored);
  return {
    what,
    path: `${what}.json`,
    read: () => Promise.resolve(stored.get(what) ?? '[]'),
    write: (text) =>
      new Promise((resolve, reject) =>
        defer(worst(host, 'fsyncMs', HEALTHY_FSYNC_MS), () => {
          if (hasAilment(host, 'isDiskFull') || hasAilment(host, 'isDiskFailing'))
            return reject(new Error('the disk fails'));
          stored.set(what, text);
          resolve();
        }),
      ),
  };
}
