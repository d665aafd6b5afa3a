/** Plans a move: what stops and starts at both sites, and which obstacles prevent the move. */
import { refusalsOfRing } from '../readiness/copies.ts';
import { ruleOf } from '../readiness/obstacles.ts';
import {
  readinessFor,
  withRemedy,
  type SiteObservation,
  type SiteReadiness,
} from '../readiness/site-readiness.ts';
import { isUnseen, type Obstacle, type SiteTicketReport } from '../report/member-report.ts';
import { type Copy, copyAt } from '../report/copy-report.ts';
import { isOnlyPartOf, requiredOf, untiedHere } from '../readiness/tied-resources.ts';
import { brokenOptional, furtherReason, isUp } from '../report/resource-report.ts';
import { untriedHandler } from '../report/untried-handler.ts';
import type { MoveOrder, MoveFacts } from './model.ts';
import { hasFailedAt, lossesOfMove, runsAt } from './preparation.ts';
import { missingVotes } from './voters.ts';

export interface MovePlan {
  /** Empty: the move can begin. */
  readonly obstacles: readonly Obstacle[];
  /** What the move waits for before it stops anything. */
  readonly waits: readonly string[];
  /** Resources that run at home and will stop, in the order of the configuration. */
  readonly stops: readonly string[];
  /** Resources that will run at the target. */
  readonly starts: readonly string[];
  /** Resources tied to the ticket at home but not at the target. */
  readonly lacking: readonly string[];
  /** The target has only some of the resources of home, and no others in their place. */
  readonly isIncomplete: boolean;
  /** Resources that would not run at the target, and that the service does not need. */
  readonly broken: readonly string[];
  /** Facts that are unknown, each with its site. */
  readonly unknown: readonly string[];
  /** What may go wrong after the move, at the target. */
  readonly warnings: readonly string[];
  /** The shortest time without running resources: `acquire-after`, unless home confirms that they have stopped. */
  readonly gapMs: number;
}

type Resource = SiteTicketReport['resources'][number];

const running: ReadonlySet<Resource['state']> = new Set(['started', 'promoted']);
const moving: ReadonlySet<Resource['state']> = new Set(['starting', 'stopping']);

export const isRunning = ({ state }: Resource): boolean => running.has(state);

/** Resources of the ticket that may still run at the site, with the reason if there is one. */
export function mayStillRun({
  resources,
  waitingFor,
  standby,
}: SiteTicketReport): readonly string[] {
  const known = waitingFor.map(({ resource, reason }) => named(resource, reason));
  const ids = new Set(waitingFor.map(({ resource }) => resource));
  if (standby !== undefined) {
    const others = standby.running.filter(({ resource }) => !ids.has(resource));
    return [...known, ...others.map(({ resource, reason }) => named(resource, reason))];
  }
  const active = resources.filter(
    (one) => !ids.has(one.id) && (isRunning(one) || moving.has(one.state)),
  );
  return [...known, ...active.map(({ id, reason }) => named(id, reason))];
}

/** Resources that may still run at the site because their stop has failed for good. */
export function unstoppable({ resources, waitingFor, standby }: SiteTicketReport): string {
  const active = [...waitingFor, ...(standby?.running ?? [])].map(({ resource }) => resource);
  return resources
    .filter(({ id, isFinal }) => isFinal === true && active.includes(id))
    .map(({ id, reason }) => named(id, reason))
    .join(', ');
}

export function named(resource: string, reason: string): string {
  const why = furtherReason(reason);
  return why === '' ? resource : `${resource} (${why})`;
}

/**
 * Resources that have to stop before the ticket leaves the site; empty: none; null: the site cannot stop them while it
 * holds the ticket.
 */
export function stopsFirst(seen: SiteObservation): string | null {
  if (seen.kind !== 'report' || seen.ticket.standby === undefined) return null;
  const { isOn, running } = seen.ticket.standby;
  if (!isOn) return 'the cluster of that site';
  return running.map(({ resource, reason }) => named(resource, reason)).join(', ');
}

type Seen = Pick<MoveFacts, 'holder' | 'from' | 'to' | 'timing' | 'quorum' | 'others'>;

type Wanted = Pick<MoveOrder, 'ticket' | 'from' | 'to' | 'isForced' | 'purpose' | 'isDrain'>;

/** Adds the conditions at the holder and in the ring to the readiness of the target. */
export function moveReadiness(order: Wanted, seen: Omit<Seen, 'timing'>): SiteReadiness {
  const { from, to } = seen;
  const service = tiedAt(from);
  const target = readinessFor(order.purpose ?? 'move', {
    address: order.to,
    site: to,
    copy: copyBehind(order.to, [from, to]),
    isFailoverDue: isFailoverDue(order.from, from),
    hasService: service.length > 0,
    models: [requiredOf(from.kind === 'report' ? from.ticket.resources : [], tiedAt(to))],
    others: [from, ...seen.others.map((one) => one.seen)],
  });
  return {
    obstacles: [
      ...obstaclesAtHome(order, seen),
      ...target.obstacles.filter((one) => !order.isForced || isBeyondForce(one)),
    ],
    waits: target.waits.length > 0 ? target.waits : missingVotes(order, seen),
  };
}

/** The service has failed at home, and another site is current. No failover to it begins while a move is under way. */
const isFailoverDue = (home: string, from: SiteObservation): boolean =>
  from.kind === 'report' &&
  hasFailedAt(from.ticket) &&
  (from.ticket.copies ?? []).some(({ site, isBehind }) => site !== home && !isBehind);

export function planMove(order: MoveOrder, seen: Seen): MovePlan {
  const { from, to } = seen;
  // The ring file may want some resources only at other sites.
  const omitted = to.kind === 'report' ? (to.ticket.omitted ?? []) : [];
  const wanted = tiedAt(from).filter((id) => !omitted.includes(id));
  const warnings = to.kind === 'report' ? (to.ticket.warnings ?? []) : [];
  return {
    ...moveReadiness(order, seen),
    stops: from.kind === 'report' ? from.ticket.resources.filter(isRunning).map(idOf) : [],
    starts: startsAt(from, to),
    lacking: untiedHere(tiedAt(to), wanted),
    isIncomplete: to.kind === 'report' && isOnlyPartOf(tiedAt(to), wanted),
    broken: to.kind === 'report' ? brokenOptional(to.ticket.resources) : [],
    unknown: [
      unknownOf(order.from, from),
      unknownOf(order.to, to),
      untriedAt(order.to, to),
      ...warnings.filter(isDoubt).map(({ message }) => `at ${order.to}, ${message}`),
    ].filter((text) => text !== ''),
    warnings: [
      ...(from.kind === 'report' ? lossesOfMove(from.ticket) : []),
      ...warnings.filter((one) => !isDoubt(one)).map(({ message }) => message),
    ],
    gapMs: isStopConfirmed(seen) ? 0 : seen.timing.acquireAfterMs,
  };
}

/** Home can tell the ring that everything has stopped, and the target understands that. */
const isStopConfirmed = ({ from, to }: Seen): boolean =>
  [from, to].every(
    (site) =>
      site.kind === 'report' && site.ticket.declaresStops === true && !isUnseen(site.ticket),
  );

const tiedAt = (site: SiteObservation): readonly string[] =>
  site.kind === 'report' ? site.ticket.resources.map(idOf) : [];

/** Resources that run at home and exist at the target by the same name: they have to run there. */
export function expectedAt(from: SiteObservation, to: SiteObservation): readonly string[] {
  if (to.kind !== 'report' || from.kind !== 'report') return [];
  const ran = new Set(from.ticket.resources.filter((one) => runsAt(from.ticket, one)).map(idOf));
  return to.ticket.resources.map(idOf).filter((id) => ran.has(id));
}

/** If the sites have no resource name in common: all resources tied to the ticket at the target. */
function startsAt(from: SiteObservation, to: SiteObservation): readonly string[] {
  const expected = expectedAt(from, to);
  return expected.length > 0 ? expected : tiedAt(to);
}

const idOf = ({ id }: Resource): string => id;

const isDoubt = ({ code }: { readonly code: string }): boolean => code === 'not-confirmed';

const unknownOf = (address: string, seen: SiteObservation): string =>
  seen.kind === 'mute' ? `${address}: ${seen.reason}` : '';

const untriedAt = (address: string, seen: SiteObservation): string =>
  seen.kind === 'report' ? (untriedHandler(seen.ticket, address) ?? '') : '';

/** All obstacles in one message, with the flag that overrides them if that is possible. */
export function obstacleText(
  obstacles: readonly Obstacle[],
  purpose: Wanted['purpose'] = 'move',
): string {
  const text = obstacles.map(({ message }) => message.trim().replaceAll(/\s+/g, ' ')).join('; ');
  const isFinal = purpose === 'drill' || obstacles.length === 0 || obstacles.some(isBeyondForce);
  return isFinal ? text : `${text}, use --force to override`;
}

const isBeyondForce = (one: Obstacle): boolean => ruleOf(one).move === 'refused';

function obstaclesAtHome(
  order: Wanted,
  { holder, from, to, others }: Omit<Seen, 'timing'>,
): readonly Obstacle[] {
  const found: Obstacle[] = [];
  if (holder.kind !== 'site' || holder.address !== order.from) {
    const message = `${order.from} no longer holds the ticket`;
    found.push({ code: 'holder-changed', message });
  }
  if (from.kind === 'silent') {
    const message = `${order.from} does not answer and cannot be asked to stop its resources (${from.reason}); if it is down, another site takes the ticket over`;
    found.push({ code: 'holder-silent', message });
  }
  const rival = [{ address: order.to, seen: to }, ...others].find(({ seen }) =>
    holdsManually(seen),
  );
  if (rival !== undefined && holdsManually(from)) {
    const message = `${order.ticket} is held twice, by ${order.from} and ${rival.address}; revoke it at the site that must stop: geo revoke ${order.ticket} SITE`;
    found.push({ code: 'held-twice', message });
  }
  if (from.kind === 'report' && from.ticket.withoutQuorum !== undefined)
    found.push({
      code: 'without-quorum',
      message: `${from.ticket.withoutQuorum.site} holds ${order.ticket} without a quorum; see "geo status"`,
    });
  found.push(
    ...unmanagedAt(order.from, from),
    ...noWayBack(order, from),
    ...refusalsOfRing(from.kind === 'report' ? from.ticket : undefined),
  );
  if (!order.isForced) found.push(...otherServices(order, from));
  if (to.kind !== 'report' || order.isForced) return found;
  return [...found, ...blockedAt(order.from, from), ...harshLoss(order, from, to.ticket)];
}

/** A drill must not leave a site that would refuse to take the ticket back. */
function noWayBack(
  { purpose, ticket, from: home }: Wanted,
  from: SiteObservation,
): readonly Obstacle[] {
  if (purpose !== 'drill' || from.kind !== 'report') return [];
  return (from.ticket.warnings ?? [])
    .filter(({ code }) => code === 'site-standby')
    .map((one) => withRemedy(one, home))
    .map((one) => ({ ...one, message: `${ticket} could not return to ${home}: ${one.message}` }));
}

const holdsManually = (site: SiteObservation): boolean =>
  site.kind === 'report' && site.ticket.manualTerm !== undefined;

/** The copy at that address, if one of the sites reports that it is behind. */
export const copyBehind = (address: string, sites: readonly SiteObservation[]): Copy | undefined =>
  sites
    .map((site) => (site.kind === 'report' ? copyAt(site.ticket.copies, address) : undefined))
    .find((one) => one?.isBehind === true);

/** What home neither stops nor may leave running: it would run at two sites. */
function unmanagedAt(home: string, from: SiteObservation): readonly Obstacle[] {
  if (from.kind !== 'report' || !from.ticket.resources.some((one) => one.isUnmanaged && isUp(one)))
    return [];
  const { obstacles, warnings = [] } = from.ticket;
  return [...obstacles, ...warnings]
    .filter(({ code }) => code === 'resource-unmanaged')
    .map((one) => withRemedy(one, home));
}

function otherServices(
  { ticket, from, isDrain = false }: Wanted,
  seen: SiteObservation,
): readonly Obstacle[] {
  const others = seen.kind === 'report' && !isDrain ? (seen.ticket.alsoStops ?? []) : [];
  const message = `resources of ${others.join(' and ')} at ${from} depend on ${ticket}, and would stop too; to move all tickets of that site: geo booth site drain ${from}`;
  return others.length === 0 ? [] : [{ code: 'stops-other-service', message }];
}

/** A move would stop the other resources, fail at this one, and start them again. */
function blockedAt(home: string, from: SiteObservation): readonly Obstacle[] {
  const blocked = from.kind === 'report' ? unstoppable(from.ticket) : '';
  const message = `${home} cannot stop ${blocked}; fix that, then run on ${home}: geo resource cleanup`;
  return blocked === '' ? [] : [{ code: 'holder-blocked', message }];
}

/**
 * A home that cannot report its loss-policies is assumed to have those of the target: losing the ticket there may fence
 * the host or leave resources running.
 */
function harshLoss(
  { ticket, from }: Wanted,
  seen: SiteObservation,
  { standby }: SiteTicketReport,
): readonly Obstacle[] {
  const harsh = standby?.harsh ?? [];
  if (seen.kind === 'silent' || stopsFirst(seen) !== null || harsh.length === 0) return [];
  const why =
    seen.kind === 'mute' ? seen.reason : 'its cluster or its release does not support that';
  const message = `${from} cannot stop its resources before ${ticket} leaves (${why}), and losing ${ticket} would fence the host or leave resources running: ${harsh.join(', ')}; to stop them first, run on ${from}: crm_ticket --ticket ${ticket} --standby`;
  return [{ code: 'loss-policy', message }];
}
