/**
 * When that came in which is acked: a promise counts from then, however long a slow disk holds the ack back, and also
 * when the ack is repeated because stops have ended.
 */
import type { RingMessage } from '../../../core/ring/wire/message.ts';
import type { Observation } from '../../../site/simulation/observation.ts';

export interface Arrivals {
  readonly observe: (seen: Observation) => void;
  /** True time at which the host got what its ack answers; now, if it is not known. */
  readonly ofAcked: (host: string, ack: RingMessage) => number;
  /** What the ack promises: `expire`, or with a short lease what the heartbeat has asked for (R24). */
  readonly promisedMs: (
    host: string,
    ack: RingMessage,
    values: { expireMs: number; shortLeaseMs?: number | undefined },
  ) => number;
  /** False for an ack that tells of ended stops to a holder of which the host knows only from others. */
  readonly isAnswer: (host: string, ack: RingMessage) => boolean;
}

/** The oldest arrivals are forgotten beyond this; an ack may leave after a pause of minutes, and still needs its own. */
const KEPT_MAX = 4096;

export function createArrivals(nowMs: () => number): Arrivals {
  const atMs = new Map<string, number>();
  const askedMs = new Map<string, number>();
  const keyOf = (host: string, { ticket, leader, term, options }: RingMessage): string =>
    `${host} ${ticket} ${String(leader)} ${String(term)} ${String(options)}`;
  return {
    observe: (seen) => {
      if (seen.kind !== 'arrived') return;
      const { command } = seen.message;
      if (command !== 'heartbeat' && command !== 'update') return;
      const key = keyOf(seen.host, seen.message);
      // The first of several that are the same: which of them is acked cannot be seen.
      if (!atMs.has(key)) atMs.set(key, nowMs());
      askedMs.set(key, seen.message.validFor * (seen.message.leaseUnit === 'ms' ? 1 : 1000));
      if (atMs.size <= KEPT_MAX) return;
      const [oldest] = atMs.keys();
      for (const known of [atMs, askedMs]) known.delete(oldest ?? '');
    },
    ofAcked: (host, ack) => atMs.get(keyOf(host, ack)) ?? nowMs(),
    promisedMs: (host, ack, { expireMs, shortLeaseMs = expireMs }) =>
      Math.max(shortLeaseMs, Math.min(expireMs, askedMs.get(keyOf(host, ack)) ?? 0)),
    isAnswer: (host, ack) => atMs.has(keyOf(host, ack)),
  };
}
