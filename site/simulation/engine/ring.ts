/**
 * A ring in one process under virtual time: the production loop (`run-member`) and the production
 * journal over virtual networks, disks, clusters and clocks. The same seed gives the same run.
 */
import { assert } from '../../../core/base/assert.ts';
import type { MemberId } from '../../../core/base/address.ts';
import type { RingConfig } from '../../../core/ring/config/model.ts';
import type { AuthKey } from '../../../core/ring/wire/authentication.ts';
import { decodeDatagram } from '../../../core/ring/wire/decode-datagram.ts';
import type { RingMessage } from '../../../core/ring/wire/message.ts';
import type { Observe } from '../observation.ts';
import { type HostPlan, plannedStopMs } from '../plan.ts';
import { withMembers } from '../plan-config.ts';
import { createDisk, type Disk } from './disk.ts';
import { createEmbeddedCluster } from './embedded/cluster.ts';
import { type TrueTime, createTrueTime } from './events.ts';
import {
  type Host,
  HEALTHY_COMMIT_MS,
  HEALTHY_FSYNC_MS,
  commitFailure,
  hasAilment,
  worst,
} from './host.ts';
import { type HostTime, createHostTime } from './host-time.ts';
import { type Links, createLinks } from './links.ts';
import { createPacemakerCluster } from './pacemaker-cluster.ts';
import { createResources, type ResourceState } from './resources.ts';
import type { ClusterScene } from './site-cluster.ts';

export interface RingOptions {
  readonly config: RingConfig;
  readonly seed: number;
  readonly key: AuthKey | null;
  /** In the order of the configuration. */
  readonly hosts: readonly HostPlan[];
  readonly latencyMs: number;
  /** The journal is rewritten when it is longer than this. */
  readonly journalBytes: number;
  readonly observe: Observe;
}

/** What the parts of a running ring share. */
export interface Ring {
  readonly options: RingOptions;
  readonly time: TrueTime;
  readonly hosts: ReadonlyMap<string, Host>;
  readonly links: Links;
  /** A copy of the host: it runs as the same member, and `hearing` reach it instead of the other. */
  readonly copyHost: (name: string, hearing: readonly string[]) => Host;
  readonly removeCopy: (copy: Host) => void;
  readonly observe: Observe;
  /** Somebody's promises were settled: continuations must run before time goes on. */
  isSettling: boolean;
  /** Requests so far; each has its number. */
  requests: number;
  /** Hands a datagram to the process of a host. */
  deliver: (host: Host, bytes: Uint8Array) => void;
  onAnswer: (host: string, connection: number, bytes: Uint8Array, isFinal: boolean) => void;
}

/** Lets time pass up to `untilMs`, doing what falls due and what follows from it. */
export async function runUntil(
  ring: Ring,
  untilMs: number,
  isOver: () => boolean = () => false,
): Promise<void> {
  const { time } = ring;
  for (;;) {
    if (ring.isSettling) {
      // From a continuation Node comes to its ticks only when no other continuation is left; a
      // tick asked for outside of one would come before them.
      await Promise.resolve();
      await new Promise<void>((resolve) => {
        process.nextTick(resolve);
      });
      ring.isSettling = false;
    }
    if (isOver() || !time.doNext(untilMs)) return;
  }
}

/** A ring of hosts, none of them started. */
export function createRing(options: RingOptions): Ring {
  const { config, seed, observe, latencyMs } = options;
  const time = createTrueTime();
  const nameOf = new Map<MemberId, string>(
    config.members.map(({ id }, index) => [id, options.hosts[index]?.name ?? '']),
  );
  // What the checkers and the receiver see of a datagram is decoded once.
  const decoded = new WeakMap<Uint8Array, RingMessage>();
  const messageOf = (bytes: Uint8Array): RingMessage => {
    const known = decoded.get(bytes);
    if (known !== undefined) return known;
    const datagram = decodeDatagram(bytes);
    assert(datagram.ok, 'members send well-formed datagrams');
    decoded.set(bytes, datagram.value.message);
    return datagram.value.message;
  };
  const links = createLinks({
    time,
    seed,
    nameOf,
    baseLatencyMs: latencyMs,
    onSent: (host, to, bytes) => {
      observe({ kind: 'sent', host, to, message: messageOf(bytes) });
    },
    deliver: (from, to, bytes) => {
      const host = copies.get(`${from}>${to}`) ?? ring.hosts.get(to);
      // Nobody listens there.
      if (host?.running === undefined || host.running === null || host.isSuspended) return;
      observe({ kind: 'arrived', host: host.name, from, message: messageOf(bytes) });
      ring.deliver(host, bytes);
    },
    onLost: (from, to, bytes) => {
      observe({ kind: 'lost', host: to, from, message: messageOf(bytes) });
    },
  });
  /** By the link on which they are heard. */
  const copies = new Map<string, Host>();
  const ring: Ring = {
    copyHost: (name, hearing) => {
      const index = options.hosts.findIndex((plan) => plan.name === name);
      const [plan, original] = [options.hosts[index], ring.hosts.get(name)];
      assert(plan !== undefined && original !== undefined, `there is a host ${name}`);
      const copy = newHost(index, { ...plan, name: `${name}2`, uptimeMs: -time.nowMs() });
      copy.disk.putBack(original.disk.copy());
      copy.bootId = `${original.bootId} copy`;
      for (const from of hearing) copies.set(`${from}>${name}`, copy);
      return copy;
    },
    removeCopy: (copy) => {
      for (const [link, one] of copies) if (one === copy) copies.delete(link);
    },
    options,
    time,
    hosts: new Map(options.hosts.map((plan, index) => [plan.name, newHost(index, plan)])),
    links,
    observe,
    isSettling: false,
    requests: 0,
    deliver: () => undefined,
    onAnswer: () => undefined,
  };
  return ring;

  function newHost(index: number, plan: HostPlan): Host {
    const { name } = plan;
    const hostTime = createHostTime(time);
    const member = config.members[index];
    assert(member !== undefined, 'there is a host for every member');
    const hosts = options.hosts.map((one) => one.name);
    const own =
      plan.ring === undefined ? config : withMembers(config, { ...config, hosts }, plan.ring);
    const scene = clusterScene(() => host, plan, hostTime);
    const tickets = config.tickets.map((ticket) => ticket.name);
    const onChange = (ticket: string, state: ResourceState, why: string): void => {
      observe({ kind: 'resource', host: name, ticket, state, why });
    };
    const embedded =
      member.role === 'site' && plan.pacemaker === undefined
        ? createEmbeddedCluster({ ...scene, tickets, host: () => host, onChange })
        : null;
    const pacemaker =
      plan.pacemaker === undefined
        ? null
        : createPacemakerCluster({
            ...scene,
            version: plan.pacemaker,
            tickets,
            host: () => host,
          });
    const host: Host = {
      name,
      member,
      config: own,
      configInForce: own,
      disk: newDisk(() => host),
      cluster: pacemaker ?? embedded,
      embedded,
      pacemaker,
      service: {
        stopMs: plan.stopMs,
        stopTimeoutMs: plannedStopMs(plan),
        maintenances: 0,
        stopFaults: 0,
        lossPolicy: plan.lossPolicy ?? null,
        firstLookMs: plan.firstLookMs ?? 0,
      },
      otherNode: { disk: newDisk(() => host), bootId: 'boot-1 elsewhere', aheadMs: 1_000_000 },
      clock: {
        rate: plan.clockRate,
        bootedAtMs: -plan.uptimeMs,
        wallOffsetMs: plan.wallOffsetMs,
        planners: new Set(),
      },
      slews: new Set(),
      time: hostTime,
      isSuspended: false,
      ailments: new Set(),
      running: null,
      isUp: false,
      run: 0,
      bootId: 'boot-1',
      bootNotes: new Map(),
      paused: null,
      downs: plan.isAbsent === true ? 1 : 0,
      pauses: 0,
    };
    return host;
  }

  function newDisk(hostOf: () => Host): Disk {
    return createDisk({
      time,
      health: () => ({
        fsyncMs: worst(hostOf(), 'fsyncMs', HEALTHY_FSYNC_MS),
        isFull: hasAilment(hostOf(), 'isDiskFull'),
        isFailing: hasAilment(hostOf(), 'isDiskFailing'),
      }),
      onSettled: () => {
        ring.isSettling = true;
      },
    });
  }

  function clusterScene(hostOf: () => Host, plan: HostPlan, hostTime: HostTime): ClusterScene {
    const { name } = plan;
    return {
      time: hostTime,
      isIdle: plan.isIdle === true,
      resources: createResources({
        time: hostTime,
        settings: () => hostOf().service,
        onChange: (ticket, state, why) => {
          observe({ kind: 'resource', host: name, ticket, state, why });
        },
      }),
      health: (ticket) => ({
        commitMs: worst(hostOf(), 'commitMs', HEALTHY_COMMIT_MS, ticket),
        failure: commitFailure(hostOf(), ticket),
      }),
      onWrite: (change, wasGranted) => {
        observe({ kind: 'written', host: name, ticket: change.ticket, change, wasGranted });
      },
    };
  }
}
