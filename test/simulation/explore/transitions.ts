/**
 * Remembers how a host reacts to an event. Most states of the ring are new combinations of known states of its hosts, so
 * this saves most calls of `step` and most fingerprints.
 */
import { msBetween } from '../../../core/base/instant.ts';
import type { Name } from './bounds.ts';
import { fingerprint, paired } from './fingerprint.ts';
import { type Host, type HostEvent, type Reaction, hostDueAt, react } from './host.ts';

export interface KeyedHost {
  readonly key: number;
  readonly host: Host;
  /** Until its next timer; Infinity: it has none. */
  readonly dueInMs: number;
}

export interface KeyedEvent {
  readonly key: number;
  readonly event: HostEvent;
}

export interface Delivery extends KeyedEvent {
  readonly from: Name;
  readonly to: Name;
}

export interface Transition extends Pick<Reaction, 'grant' | 'isNews'> {
  readonly next: KeyedHost;
  readonly sent: readonly Delivery[];
  /** A quorum has acknowledged the lease of this host. */
  readonly isRenewed: boolean;
}

export type Transitions = (from: KeyedHost, event: KeyedEvent) => Transition;

export const keyedEvent = (event: HostEvent): KeyedEvent => ({ key: fingerprint(event), event });

export function keyedHost(host: Host): KeyedHost {
  const dueAt = hostDueAt(host);
  const dueInMs = dueAt === null ? Infinity : msBetween(host.now, dueAt);
  return { key: fingerprint(host, host.now), host, dueInMs };
}

/** Calls `step` every time. */
export const computed: Transitions = ({ host }, { event }) => {
  const { host: next, sent, grant, isNews } = react(host, event);
  const leaseEnd = ({ ticket }: Host): number => ticket.lease?.until ?? 0;
  return {
    next: keyedHost(next),
    sent: sent.map(({ to, datagram }) => {
      const { key, event: received } = keyedEvent({ kind: 'receive', datagram });
      return { key, event: received, from: host.name, to };
    }),
    grant,
    isNews,
    isRenewed: event.kind === 'receive' && leaseEnd(next) > leaseEnd(host),
  };
};

/** This bounds the memory to about 1 GB. */
const REMEMBERED_MAX = 600_000;

export function remembered(): Transitions {
  const transitions = new Map<number, Transition>();
  const hosts = new Map<number, KeyedHost>();
  const deliveries = new Map<number, Delivery>();
  return (from, event) => {
    const key = paired(from.key, event.key);
    const known = transitions.get(key);
    if (known !== undefined) return known;
    if (transitions.size >= REMEMBERED_MAX)
      for (const table of [transitions, hosts, deliveries]) table.clear();
    const made = computed(from, event);
    const transition = {
      ...made,
      next: shared(hosts, made.next.key, made.next),
      sent: made.sent.map((one) => shared(deliveries, paired(one.key, fingerprint(one.to)), one)),
    };
    transitions.set(key, transition);
    return transition;
  };
}

function shared<T>(table: Map<number, T>, key: number, value: T): T {
  const known = table.get(key);
  if (known === undefined) table.set(key, value);
  return known ?? value;
}
