/**
 * Remembers how a host reacts to an event. Most states of the ring are new combinations of known states of its hosts, so
 * this saves most calls of `step` and most fingerprints.
 */
import { msBetween } from '../../../core/base/instant.ts';
import { NAMES, type Name } from './bounds.ts';
import { fingerprint, paired } from './fingerprint.ts';
import { type Host, type HostEvent, type Reaction, hostDueAt, react } from './host.ts';

export interface KeyedHost {
  readonly key: number;
  readonly host: Host;
  /** Until its next timer; Infinity: it has none. */
  readonly dueInMs: number;
  /** The remembered transitions from this state, as a linked list. */
  known: Link | null;
}

interface Link extends Transition {
  readonly eventKey: number;
  readonly rest: Link | null;
}

export interface KeyedEvent {
  readonly key: number;
  readonly event: HostEvent;
}

export interface Delivery extends KeyedEvent {
  readonly from: Name;
  readonly to: Name;
}

export interface Transition extends Pick<Reaction, 'grant' | 'isAlone' | 'isRevoked' | 'isNews'> {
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
  return { key: fingerprint(host, host.now), host, dueInMs, known: null };
}

/** Calls `step` every time. */
export const computed: Transitions = ({ host }, { event }) => {
  const { host: next, sent, grant, isAlone, isRevoked, isNews } = react(host, event);
  const leaseEnd = ({ ticket }: Host): number => ticket.lease?.until ?? 0;
  return {
    next: keyedHost(next),
    sent: sent.map(({ to, datagram }) => {
      const { key, event: received } = keyedEvent({ kind: 'receive', datagram });
      return { key: paired(key, NAMES.indexOf(to)), event: received, from: host.name, to };
    }),
    grant,
    isAlone,
    isRevoked,
    isNews,
    isRenewed: event.kind === 'receive' && leaseEnd(next) > leaseEnd(host),
  };
};

/** This bounds the memory to about 2 GB. */
const REMEMBERED_MAX = 1_500_000;

export function remembered(): Transitions {
  const hosts = new Map<number, KeyedHost>();
  const deliveries = new Map<number, Delivery>();
  /** The host of each remembered transition. */
  let sources: KeyedHost[] = [];
  return (from, event) => {
    for (let link = from.known; link !== null; link = link.rest)
      if (link.eventKey === event.key) return link;
    if (sources.length >= REMEMBERED_MAX) {
      for (const source of sources) source.known = null;
      sources = [];
      hosts.clear();
      deliveries.clear();
    }
    const { next, sent, grant, isAlone, isRevoked, isNews, isRenewed } = computed(from, event);
    sources.push(from);
    from.known = {
      eventKey: event.key,
      rest: from.known,
      next: shared(hosts, next),
      sent: sent.map((one) => shared(deliveries, one)),
      grant,
      isAlone,
      isRevoked,
      isNews,
      isRenewed,
    };
    return from.known;
  };
}

/** The table uses only 30 bits of the key, because V8 is much faster with small integers. */
function shared<T extends { readonly key: number }>(table: Map<number, T>, value: T): T {
  const known = table.get(value.key & 0x3fff_ffff);
  if (known?.key === value.key) return known;
  table.set(value.key & 0x3fff_ffff, value);
  return value;
}
