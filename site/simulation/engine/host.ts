/** One host of the ring: its persistent state, its daemon and its current faults. */
import type { MemberId } from '../../../core/base/address.ts';
import type { WitnessTrust } from '../../../core/daemon/witness/run-witness.ts';
import type { RingConfig, RingMember } from '../../../core/ring/config/model.ts';
import type { RunningMember } from '../../../core/daemon/run-member.ts';
import type { Ailment } from './ailments.ts';
import type { Disk } from './disk.ts';
import type { EmbeddedCluster } from './embedded/cluster.ts';
import { bootMs, type HostClock } from './host-clock.ts';
import type { HostTime } from './host-time.ts';
import type { PacemakerCluster } from './pacemaker-cluster.ts';
import type { ServiceSettings } from './resources.ts';
import type { SiteCluster } from './site-cluster.ts';
import type { Store } from './store.ts';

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
  /** null: it is not a witness. */
  readonly store: Store | null;
  /** What its state directory has about each witness. */
  readonly trusts: Map<MemberId, WitnessTrust>;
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

export interface OtherNode {
  readonly disk: Disk;
  readonly bootId: string;
  /** What its boot clock shows more than that of the node on which the daemon runs. */
  readonly aheadMs: number;
}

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
