/**
 * The three hosts and the network between them. Without a fault it has one future: messages arrive at once and in order,
 * and time passes only when none is on its way.
 */
import { NAMES, type Name, QUIET_MS, SITES, type Site, otherSite } from './bounds.ts';
import { fingerprint, paired } from './fingerprint.ts';
import { newHost } from './host.ts';
import { type Ledger, emptyLedger, isActive, recorded, withExcuse } from './oracle.ts';
import {
  type Delivery,
  type KeyedEvent,
  type KeyedHost,
  type Transitions,
  keyedEvent,
  keyedHost,
} from './transitions.ts';

/** A name: that member is isolated. Two names: the link between them is cut. */
export const CUTS = ['none', 'A', 'B', 'X', 'AB', 'AX', 'BX'] as const;
export type Cut = (typeof CUTS)[number];

export interface World {
  readonly transitions: Transitions;
  readonly hosts: Record<Name, KeyedHost>;
  readonly queue: Delivery[];
  cut: Cut;
  suspended: Site | null;
  /** The target of a move that waits until the service has stopped at the other site. */
  movingTo: Site | null;
  ledger: Ledger;
  elapsedMs: number;
  /** A fault may strike at this instant: a journal or a cluster has changed, or nothing has for `QUIET_MS`. */
  isNews: boolean;
  /** The last such instant before this one. */
  newsMs: number;
}

export const copyOf = (world: World): World => ({
  ...world,
  hosts: { ...world.hosts },
  queue: [...world.queue],
});

export const grantEvent = (how: 'plain' | 'forced' | 'handed-over'): KeyedEvent =>
  keyedEvent({
    kind: 'request',
    input: {
      kind: 'grant',
      request: 1,
      isForced: how === 'forced',
      isHandedOver: how === 'handed-over',
      isUnlessRevoked: how === 'handed-over',
      isWaitingForCommit: true,
    },
  });

/** Long enough for the first start to leave no trace. */
const WARM_UP_MS = 60_000;

export function firstWorld(transitions: Transitions): World {
  const hostOf = (name: Name): KeyedHost => keyedHost(newHost(name));
  const world: World = {
    transitions,
    hosts: { A: hostOf('A'), B: hostOf('B'), X: hostOf('X') },
    queue: [],
    cut: 'none',
    suspended: null,
    movingTo: null,
    ledger: emptyLedger,
    elapsedMs: 0,
    isNews: true,
    newsMs: 0,
  };
  for (const name of NAMES) give(world, name, keyedEvent({ kind: 'start', how: 'lost-journal' }));
  while (world.queue.length > 0) advance(world);
  give(world, 'A', grantEvent('plain'));
  while (world.elapsedMs < WARM_UP_MS || world.queue.length > 0) advance(world);
  return { ...world, elapsedMs: 0, newsMs: 0 };
}

export function give(world: World, name: Name, keyed: KeyedEvent): void {
  const transition = world.transitions(world.hosts[name], keyed);
  world.hosts[name] = transition.next;
  world.isNews ||= transition.isNews;
  for (const delivery of transition.sent)
    if (isDeliverable(world, delivery)) world.queue.push(delivery);
  if (name === 'X') return;
  const other = world.hosts[otherSite(name)].host;
  world.ledger = recorded(world.ledger, name, { event: keyed.event, transition, other });
}

export function isDeliverable({ cut, suspended }: World, { from, to }: Delivery): boolean {
  if (to === suspended) return false;
  if (cut === 'none') return true;
  return cut.length === 1 ? from !== cut && to !== cut : !cut.includes(from) || !cut.includes(to);
}

const HANDED_OVER = grantEvent('handed-over');

/** Delivers one message, or continues a move, or lets time pass until the next timer. */
export function advance(world: World): void {
  const { hosts, suspended, movingTo } = world;
  const delivery = world.queue.shift();
  if (delivery !== undefined) give(world, delivery.to, delivery);
  else if (movingTo !== null && suspended === null && isDrained(hosts[otherSite(movingTo)])) {
    world.movingTo = null;
    give(world, movingTo, HANDED_OVER);
  } else elapse(world);
}

const isDrained = ({ host }: KeyedHost): boolean =>
  !isActive(host) && host.ticket.revokeRequest === null;

function elapse(world: World): void {
  const { hosts, suspended } = world;
  if (world.isNews) world.newsMs = world.elapsedMs;
  world.isNews = false;
  let spanMs = world.newsMs + QUIET_MS - world.elapsedMs;
  for (const name of NAMES) if (name !== suspended) spanMs = Math.min(spanMs, hosts[name].dueInMs);
  world.elapsedMs += spanMs;
  world.isNews ||= world.elapsedMs === world.newsMs + QUIET_MS;
  const event: KeyedEvent = { key: spanMs, event: { kind: 'elapse', spanMs } };
  for (const name of NAMES) if (name !== suspended) give(world, name, event);
  for (const site of SITES) {
    const isUnreachable = world.cut === site || suspended === site;
    if (isUnreachable && hosts[site].host.cluster?.service === 'failed')
      world.ledger = withExcuse(world.ledger, site, 'failed-stop');
  }
}

const ledgerKeys = new WeakMap<Ledger, number>();
const siteCode = (site: Site | null): number => (site === null ? 0 : SITES.indexOf(site) + 1);

export function keyOf({ hosts, queue, cut, suspended, movingTo, ledger }: World): number {
  const ledgerKey = ledgerKeys.get(ledger) ?? fingerprint(ledger);
  ledgerKeys.set(ledger, ledgerKey);
  let key = paired(ledgerKey, CUTS.indexOf(cut) * 9 + siteCode(suspended) * 3 + siteCode(movingTo));
  for (const name of NAMES) key = paired(key, hosts[name].key);
  for (const one of queue) key = paired(key, one.key);
  return key;
}
