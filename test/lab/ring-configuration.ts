// booth.conf of a test ring, as an administrator would write it.
import { printConfiguration } from '../support/ring-daemon.ts';

/** Timings of all tickets of a ring, in whole seconds (a fraction would change the unit on the wire). */
export interface RingTimings {
  readonly expireSeconds: number;
  readonly timeoutSeconds: number;
  readonly retries: number;
  /** By default half of `expireSeconds`. */
  readonly renewalSeconds?: number;
}

/** What a ring's configuration says. */
export interface RingPlan {
  readonly sites: readonly string[];
  readonly arbitrators: readonly string[];
  readonly tickets: readonly string[];
  readonly timings: RingTimings;
  /** Path of the key file, or null for a ring without authentication. */
  readonly authfile: string | null;
}

/** Text of the configuration. */
export const printRing = ({ sites, arbitrators, tickets, timings, authfile }: RingPlan): string =>
  'transport = UDP\n' +
  printConfiguration({
    port: 9929,
    authfile,
    members: [
      ...arbitrators.map((address) => ['arbitrator', address] as const),
      ...sites.map((address) => ['site', address] as const),
    ],
    tickets: [
      'ticket = "__defaults__"',
      `  expire = ${String(timings.expireSeconds)}`,
      ...(timings.renewalSeconds === undefined
        ? []
        : [`  renewal-freq = ${String(timings.renewalSeconds)}`]),
      `  timeout = ${String(timings.timeoutSeconds)}`,
      `  retries = ${String(timings.retries)}`,
      ...tickets.map((ticket) => `ticket = "${ticket}"`),
    ],
  });
