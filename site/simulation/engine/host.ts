/** One host of the ring: what survives its daemon, the daemon while it runs, and what ails both. */
import type { Instant } from '../../../core/base/instant.ts';
import type { RingConfig, RingMember } from '../../../core/ring/config/model.ts';
import type { RunningMember } from '../../../core/daemon/run-member.ts';
import type { Disk } from './disk.ts';
import type { EmbeddedCluster } from './embedded/cluster.ts';
import type { HostTime } from './host-time.ts';
import type { ClusterTrouble, PacemakerCluster } from './pacemaker-cluster.ts';
import type { SiteCluster } from './site-cluster.ts';

export interface Host {
  readonly name: string;
  readonly member: RingMember;
  /** What its daemon reads when it starts next. */
  config: RingConfig;
  /** What its daemon has read last, at its start or by a reload that it took over. */
  configInForce: RingConfig;
  disk: Disk;
  /** null at an arbitrator. */
  readonly cluster: SiteCluster | null;
  /** The same cluster, if it is one of Pacemaker. */
  readonly pacemaker: PacemakerCluster | null;
  /** The same cluster, if it is an embedded one. */
  readonly embedded: EmbeddedCluster | null;
  readonly service: ServiceSettings;
  /** Where the daemon of a Pacemaker site can run instead. */
  otherNode: OtherNode;
  /** Another one after each boot. */
  clock: HostClock;
  /** Rates at which its clocks are made to run, the present one last; none: its own. */
  readonly slews: Set<{ readonly rate: number }>;
  /** Of all that is on the machine besides the daemon. */
  readonly time: HostTime;
  isSuspended: boolean;
  /** What ails it now; each fault adds one and takes it away again. */
  readonly ailments: Set<Ailment>;
  running: RunningMember | null;
  /** The process exists, perhaps still opening its journal. */
  isUp: boolean;
  /** Rises with every start and end: what an earlier run asked for no longer comes back to it. */
  run: number;
  bootId: string;
  /** What the machine remembers of its journal, by the id of the boot. */
  readonly bootNotes: Map<string, string>;
  /** While set nothing reaches the process: it waits here, in order. */
  paused: (() => void)[] | null;
  /** Faults that keep it down at the moment. */
  downs: number;
  /** Faults that keep this run of it stopped at the moment. */
  pauses: number;
}

/** How the resources of a site behave now, and how its cluster is configured for them. */
export interface ServiceSettings {
  /** How long the demotes and stops under a ticket take. */
  stopMs: number;
  /** What the configuration allows them. */
  stopTimeoutMs: number;
  /** Faults that keep the cluster in maintenance mode. */
  maintenances: number;
  /** Faults that make stops fail. */
  stopFaults: number;
  /** That of a promotable resource; null: the resource is a plain one, and stops. */
  readonly lossPolicy: 'demote' | 'stop' | null;
  /** How long a daemon that starts needs for its first look at the resources of a Pacemaker cluster. */
  readonly firstLookMs: number;
}

export interface OtherNode {
  readonly disk: Disk;
  readonly bootId: string;
  /** What its boot clock shows more than that of the node on which the daemon runs. */
  readonly aheadMs: number;
}

export interface HostClock {
  /** Milliseconds of this host's clocks per true millisecond. */
  rate: number;
  /** True time at which the boot clock showed 0. */
  bootedAtMs: number;
  /** What the wall clock shows too much, in milliseconds. */
  wallOffsetMs: number;
  /** Plans anew what waits for a moment of this clock, when its rate has changed. */
  readonly planners: Set<() => void>;
}

/** One trouble of a host; absent parts are healthy. */
export interface Ailment {
  readonly fsyncMs?: number;
  readonly isDiskFull?: boolean;
  readonly isDiskFailing?: boolean;
  readonly commitMs?: number;
  readonly commitFailure?: 'before' | 'after';
  /** Commits of that ticket only. */
  readonly ticket?: string;
  readonly handlerCode?: number;
  readonly handlerMs?: number;
  readonly trouble?: ClusterTrouble;
}

/** More than the arithmetic of a clock's rate loses, so that no alarm comes too early for ever. */
export const ROUNDING_MS = 1e-5;

export const HEALTHY_FSYNC_MS = 1;
export const HEALTHY_COMMIT_MS = 2;
export const HEALTHY_HANDLER_MS = 5;

/** The worst of a number that its ailments say, else what is healthy. */
export function worst(
  host: Host,
  field: 'fsyncMs' | 'commitMs' | 'handlerMs' | 'handlerCode',
  healthy: number,
  ticket?: string,
): number {
  let found = healthy;
  for (const ailment of host.ailments) {
    if (ailment.ticket !== undefined && ailment.ticket !== ticket) continue;
    found = Math.max(found, ailment[field] ?? healthy);
  }
  return found;
}

export function commitFailure(host: Host, ticket: string): 'none' | 'before' | 'after' {
  for (const ailment of host.ailments) {
    if (ailment.commitFailure === undefined) continue;
    if (ailment.ticket === undefined || ailment.ticket === ticket) return ailment.commitFailure;
  }
  return 'none';
}

export const hasAilment = (host: Host, field: 'isDiskFull' | 'isDiskFailing'): boolean =>
  host.ailments.size > 0 && [...host.ailments].some((ailment) => ailment[field] === true);

export const troubleOf = ({ ailments }: Host): ClusterTrouble | null =>
  [...ailments].find(({ trouble }) => trouble !== undefined)?.trouble ?? null;

/** What the wall clocks show when the simulation begins. */
export const EPOCH_MS = Date.UTC(2026, 10, 20, 12, 0, 0);

/** What the wall clock of the host shows. */
export const wallMs = ({ clock }: Host, trueMs: number): number =>
  EPOCH_MS + trueMs * clock.rate + clock.wallOffsetMs;

/** When it shows that, in true time. */
export const trueMsOfWall = ({ clock }: Host, epochMs: number): number =>
  (epochMs - clock.wallOffsetMs - EPOCH_MS) / clock.rate;

export const bootMs = ({ clock }: Pick<Host, 'clock'>, trueMs: number): number =>
  (trueMs - clock.bootedAtMs) * clock.rate;

export const trueMsOf = ({ clock }: Pick<Host, 'clock'>, at: Instant): number =>
  at / clock.rate + clock.bootedAtMs;

/** When that clock shows that moment, in true time; asked again after its rate has changed. */
export const momentOf =
  ({ clock }: Pick<Host, 'clock'>, at: Instant) =>
  (): number =>
    trueMsOf({ clock }, at);

/** From now on the host's clocks run at that rate; neither steps. */
export function setClockRate(host: Host, nowMs: number, rate: number): void {
  const { clock } = host;
  const shownMs = bootMs(host, nowMs);
  clock.wallOffsetMs += nowMs * (clock.rate - rate);
  clock.rate = rate;
  clock.bootedAtMs = nowMs - shownMs / rate;
  for (const plan of clock.planners) plan();
  host.cluster?.resources.planGuards();
}

/** The host's clocks have stood still for so long; returns by how much its wall clock is behind now. */
export function stopClocks(host: Host, spanMs: number): number {
  const { clock } = host;
  const missedMs = spanMs * clock.rate;
  clock.bootedAtMs += spanMs;
  clock.wallOffsetMs -= missedMs;
  for (const plan of clock.planners) plan();
  host.cluster?.resources.planGuards();
  return missedMs;
}

/** Hands something to the process of that run, now or when it is no longer stopped. */
export function reach(host: Host, run: number, call: () => void): void {
  if (host.run !== run) return;
  if (host.paused === null) call();
  else
    host.paused.push(() => {
      if (host.run === run) call();
    });
}
