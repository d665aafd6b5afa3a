/**
 * A ring in one process under virtual time: the production loop (`run-member`) and the production
 * journal over virtual networks, disks, clusters and clocks. The same seed gives the same run.
 */
import { assert } from '../../../core/base/assert.ts';
import type { MemberId } from '../../../core/base/address.ts';
import type { RunningMember } from '../../../core/daemon/run-member.ts';
import type { RingConfig } from '../../../core/ring/config/model.ts';
import type { OwnReport } from '../../../core/ring/member/ports.ts';
import type { AuthKey } from '../../../core/ring/wire/authentication.ts';
import { decodeDatagram } from '../../../core/ring/wire/decode-datagram.ts';
import type { RingMessage } from '../../../core/ring/wire/message.ts';
import type { Observe } from '../observation.ts';
import type { HostPlan } from '../plan.ts';
import { createHost, type HostWorld } from './create-host.ts';
import { type TrueTime, createTrueTime } from './events.ts';
import type { Host } from './host.ts';
import { type Links, createLinks } from './links.ts';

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
  /** Starts the reports and moves of a daemon, and returns what answers requests for its report; null: it has none. */
  openControlPlane: (host: Host, running: RunningMember) => OwnReport | null;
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
  const messageOf = cachingDecoder();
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
  const onSettled = (): void => {
    ring.isSettling = true;
  };
  const world: HostWorld = { config, hosts: options.hosts, time, observe, onSettled };
  /** Copied hosts, by the link that reaches them. */
  const copies = new Map<string, Host>();
  const ring: Ring = {
    copyHost: (name, hearing) => {
      const index = options.hosts.findIndex((plan) => plan.name === name);
      const [plan, original] = [options.hosts[index], ring.hosts.get(name)];
      assert(plan !== undefined && original !== undefined, `there is a host ${name}`);
      const copy = createHost(world, index, { ...plan, name: `${name}2`, uptimeMs: -time.nowMs() });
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
    hosts: new Map(options.hosts.map((plan, index) => [plan.name, createHost(world, index, plan)])),
    links,
    observe,
    isSettling: false,
    requests: 0,
    deliver: () => undefined,
    openControlPlane: () => null,
    onAnswer: () => undefined,
  };
  return ring;
}

/** Decodes each datagram once, although it is observed when it is sent and when it arrives. */
function cachingDecoder(): (bytes: Uint8Array) => RingMessage {
  const decoded = new WeakMap<Uint8Array, RingMessage>();
  return (bytes) => {
    const known = decoded.get(bytes);
    if (known !== undefined) return known;
    const datagram = decodeDatagram(bytes);
    assert(datagram.ok, 'members send well-formed datagrams');
    decoded.set(bytes, datagram.value.message);
    return datagram.value.message;
  };
}
