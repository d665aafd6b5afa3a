/** Follows whether the service of each ticket runs, so that the history has every interval in which it did not. */
import * as Type from 'typebox';
import type { Static } from 'typebox';
import type { LogEvent } from '../../base/log-event.ts';
import type { RingKnowledge, SeenMember } from '../readiness/reachability.ts';
import { hasCurrentReport } from '../readiness/ready-sites.ts';
import { ringVotes } from '../readiness/ring-votes.ts';
import { unheldTickets } from '../readiness/unheld-tickets.ts';
import type { SiteTicketReport } from '../report/member-report.ts';
import { isUnseen, ticketIn } from '../report/member-report.ts';
import { orNull } from '../report/or-null.ts';
import { Outage, PastOutage } from '../report/outage.ts';
import { isNeeded, isUp } from '../report/resource-report.ts';
import { KEEPER_SILENT_MS } from '../report/with-keeper.ts';
import { logDown, logUp, type OutageEvents } from './outage-events.ts';

/** Stored whenever it changes, so that an outage outlasts a restart of the daemon. */
export const ServiceRecord = Type.Object({
  site: Type.String(),
  resources: Type.Array(Type.String()),
  startEpochMs: Type.Number(),
  /** `startEpochMs` when the service came up. Since then, a resource may have been added. */
  firstStartEpochMs: Type.Optional(Type.Number()),
  /** It was still up then. This limits the length of an outage that no member has seen begin. */
  seenEpochMs: Type.Number(),
  open: orNull(Outage),
  past: orNull(PastOutage),
});
export type ServiceRecord = Static<typeof ServiceRecord>;

export interface WatchedService {
  readonly record: ServiceRecord;
  /** When it was last known to be up; null: not since this daemon started. */
  readonly upEpochMs: number | null;
  /** Its site has not answered at some time since then. */
  readonly wasSilent: boolean;
  /** The latest report of the holder was current, and showed the service down. */
  readonly isSeenDown?: boolean;
  /** Its keeper has not reported since then, so it may only have seemed to be up. */
  readonly doubtEpochMs?: number | undefined;
}

export type OutageWatch = ReadonlyMap<string, WatchedService>;

interface Scene extends OutageEvents {
  readonly seen: readonly SeenMember[];
  readonly nowEpochMs: number;
  readonly isUnheld: boolean;
  /** The command that is changing the ticket; null: none. */
  readonly change: string | null;
}

type Resource = SiteTicketReport['resources'][number];

/** Call it with each new set of reports. `changeOf`: the command that is changing a ticket, if any. */
export function watchOutages(
  before: OutageWatch,
  knowledge: RingKnowledge,
  changeOf: (ticket: string) => string | null = () => null,
): { readonly watch: OutageWatch; readonly events: readonly LogEvent[] } {
  const ring = ringVotes(knowledge);
  const unheld = unheldTickets(knowledge, ring);
  const events: LogEvent[] = [];
  const watched = knowledge.ring.tickets.flatMap((ticket) => {
    const next = follow(before.get(ticket.ticket), {
      ticket,
      seen: ring.seen,
      nowEpochMs: knowledge.ring.takenEpochMs,
      isUnheld: unheld.has(ticket.ticket),
      change: changeOf(ticket.ticket),
      events,
    });
    return next === undefined ? [] : [[ticket.ticket, next] as const];
  });
  return { watch: new Map(watched), events };
}

/** Without the resources that the service does not need. undefined: there is no current evidence. A cluster that has just started does not know its resources yet. */
function evidenceAt(site: SeenMember | undefined, { ticket }: Scene): SiteTicketReport | undefined {
  const isCurrent = site?.isThere === true && hasCurrentReport(site);
  const report = isCurrent ? ticketIn(site.report, ticket.ticket) : undefined;
  if (report === undefined || isUnseen(report)) return undefined;
  const resources = report.resources.filter(isNeeded);
  return resources.some(({ state }) => state === 'unknown') ? undefined : { ...report, resources };
}

function follow(before: WatchedService | undefined, scene: Scene): WatchedService | undefined {
  const { seen, ticket } = scene;
  const holder = seen.find(({ address }) => address === ticket.leader);
  const held = evidenceAt(holder, scene);
  // A resource that was added, or that is disabled while the others run, is no outage.
  const counts = (one: Resource): boolean =>
    before === undefined || before.record.site !== ticket.leader || before.record.open !== null
      ? !isDisabled(one)
      : before.record.resources.includes(one.id);
  if (
    holder !== undefined &&
    held?.isHeldHere === true &&
    held.resources.some(isUp) &&
    held.resources.every((one) => isUp(one) || isDisabled(one) || !counts(one))
  )
    return whileUp(before, { holder, held }, scene);
  const next = before?.record.open === null ? whileInDoubt(before, scene) : before;
  // This member now sees the holder's service down, so it will also see it come up.
  return next?.record.open ? { ...next, isSeenDown: held?.isHeldHere === true } : next;
}

/** `geo apply` disables a resource to restart it, which is an outage. Reports have that reason only as text. */
const isDisabled = ({ isSwitchedOff, reason }: Resource): boolean =>
  isSwitchedOff === true && !reason.includes('geo apply has stopped it for a change');

function whileInDoubt(before: WatchedService, scene: Scene): WatchedService {
  const { record } = before;
  const { seen, ticket, isUnheld } = scene;
  const site = seen.find(({ address }) => address === record.site);
  const there = evidenceAt(site, scene);
  const hasLeft =
    isUnheld || ticket.state === 'nobody' || (ticket.leader ?? record.site) !== record.site;
  const isDown =
    there === undefined
      ? hasLeft
      : there.resources.some((one) => !isUp(one) && record.resources.includes(one.id));
  // After a restart, or without a quorum, the service may have been running elsewhere all the time.
  if (
    !isDown ||
    (before.upEpochMs === null &&
      ticket.leader !== record.site &&
      !isUnheld &&
      ticket.state !== 'nobody')
  )
    return { ...before, wasSilent: before.wasSilent || site?.isThere !== true };
  const open = outageSince(before, scene, there !== undefined);
  logDown(scene, record.site, open);
  return { ...before, record: { ...record, open } };
}

const isKeeperMissed = ({ obstacles, resources }: SiteTicketReport): boolean =>
  obstacles.some(({ code }) => code === 'keeper-silent') &&
  resources.every(({ servesWithoutKeeper }) => servesWithoutKeeper !== true);

const firstStartOf = ({ firstStartEpochMs, startEpochMs }: ServiceRecord): number =>
  firstStartEpochMs ?? startEpochMs;

/** The record is written whenever it changes, so this time is rounded down. */
const SEEN_STEP_MS = 60_000;

function whileUp(
  before: WatchedService | undefined,
  { holder, held }: { readonly holder: SeenMember; readonly held: SiteTicketReport },
  scene: Scene,
): WatchedService {
  const running = held.resources.filter(isUp);
  const startOf = (some: readonly Resource[]): number =>
    Math.max(0, ...some.map(({ sinceEpochMs = 0 }) => sinceEpochMs));
  const upEpochMs = scene.nowEpochMs - (holder.latest?.agoMs ?? 0);
  const now = {
    site: holder.address,
    resources: running.map(({ id }) => id),
    startEpochMs: startOf(running),
    seenEpochMs: Math.max(before?.record.seenEpochMs ?? 0, upEpochMs - (upEpochMs % SEEN_STEP_MS)),
    open: null,
  };
  const watched = (record: ServiceRecord): WatchedService => ({
    record,
    upEpochMs,
    wasSilent: false,
    doubtEpochMs: isKeeperMissed(held)
      ? (before?.doubtEpochMs ?? (before?.upEpochMs ?? upEpochMs) - KEEPER_SILENT_MS)
      : undefined,
  });
  if (before === undefined) return watched({ ...now, past: null });
  const { record } = before;
  // An instance of a clone may start while the others serve.
  const hasRestarted =
    startOf(
      running.filter(
        ({ id, instances }) => instances === undefined && record.resources.includes(id),
      ),
    ) > record.startEpochMs;
  if (record.open === null && record.site === now.site && !hasRestarted)
    return watched({
      ...record,
      ...now,
      startEpochMs: Math.max(now.startEpochMs, record.startEpochMs),
      ...(now.startEpochMs > record.startEpochMs
        ? { firstStartEpochMs: firstStartOf(record) }
        : {}),
    });
  const past = endedOutage(before, now.startEpochMs, scene);
  if (record.open === null) logDown(scene, siteOf(past, record.site, scene), past);
  logUp(scene, now.site, past);
  return watched({ ...now, past });
}

/** An outage that another member has seen may have begun after the service had left `lastSite`. Only its cause says where. */
function siteOf({ why }: Outage, lastSite: string, { seen }: Scene): string {
  const named = why.split(/[,:;]? /).filter((word) => seen.some(({ address }) => address === word));
  return named.includes(lastSite) ? lastSite : (named[0] ?? lastSite);
}

/** Clusters record whole seconds, and a report takes a moment. */
const START_SLACK_MS = 2000;

/** Another member may have seen the outage while this one was down or cut off. */
function endedOutage(before: WatchedService, startEpochMs: number, scene: Scene): PastOutage {
  const { seen, ticket, nowEpochMs } = scene;
  const theirs = seen
    .flatMap(({ isSelf, report }) => (isSelf ? [] : (report?.outages?.[ticket.ticket] ?? [])))
    .find(
      (one) =>
        startEpochMs > 0 &&
        one.startEpochMs === startEpochMs &&
        // An outage that needs no restart has the same start as the one before it.
        one.toEpochMs > (before.record.open?.fromEpochMs ?? 0) &&
        (one.noticedEpochMs ?? one.fromEpochMs) >= before.record.seenEpochMs - SEEN_STEP_MS,
    );
  const outage = before.record.open ?? theirs ?? outageSince(before, scene, false);
  const isLate =
    before.isSeenDown !== true &&
    startEpochMs > outage.fromEpochMs &&
    nowEpochMs - startEpochMs > START_SLACK_MS &&
    (before.upEpochMs === null || before.wasSilent);
  return {
    ...outage,
    why: `${outage.why}${standbyText(before, scene)}`,
    startEpochMs,
    toEpochMs: Math.min(theirs?.toEpochMs ?? Infinity, isLate ? startEpochMs + 1000 : nowEpochMs),
  };
}

/** `isObserved`: a current report shows the service down. Otherwise it has been down at most since it was last seen up. */
function outageSince(before: WatchedService, scene: Scene, isObserved: boolean): Outage {
  const { doubtEpochMs, record } = before;
  const cause: Cause =
    doubtEpochMs === undefined
      ? causeOf(before, scene)
      : { why: `the keeper at ${record.site} stopped reporting`, earliestEpochMs: doubtEpochMs };
  const { why, isPlanned = false, earliestEpochMs } = cause;
  const isExact =
    isObserved && !before.wasSilent && before.upEpochMs !== null && earliestEpochMs === undefined;
  const about = { isPlanned, why: why.slice(0, 1000) };
  if (isExact) return { fromEpochMs: scene.nowEpochMs, isExact, ...about };
  const noticedEpochMs = cause.atEpochMs ?? (isObserved ? scene.nowEpochMs : undefined);
  const fromEpochMs = earliestStart(before, cause);
  return {
    fromEpochMs,
    isExact,
    ...(noticedEpochMs === undefined
      ? {}
      : { noticedEpochMs: Math.max(noticedEpochMs, fromEpochMs) }),
    ...about,
  };
}

function earliestStart(
  { record, upEpochMs }: WatchedService,
  { atEpochMs, earliestEpochMs }: Cause,
): number {
  if (atEpochMs !== undefined && earliestEpochMs === undefined)
    return Math.max(atEpochMs, upEpochMs ?? 0);
  const seenEpochMs = upEpochMs ?? Math.max(record.seenEpochMs, record.startEpochMs);
  // Clusters record a start in whole seconds.
  const upSinceEpochMs = record.past?.toEpochMs ?? firstStartOf(record) + 1000;
  const latestEpochMs = atEpochMs ?? seenEpochMs;
  return Math.min(
    Math.max(latestEpochMs, record.past?.toEpochMs ?? 0),
    Math.max(earliestEpochMs ?? Infinity, upSinceEpochMs),
  );
}

interface Cause {
  readonly why: string;
  readonly isPlanned?: boolean;
  /** When the cluster has found the failure. */
  readonly atEpochMs?: number;
  /** Some faults are noticed only after a time in which the service was still reported as up. */
  readonly earliestEpochMs?: number | undefined;
}

function causeOf({ record, upEpochMs, wasSilent }: WatchedService, scene: Scene): Cause {
  const { site } = record;
  const { ticket, seen } = scene;
  const member = seen.find(({ address }) => address === site);
  const report = evidenceAt(member, scene);
  const own =
    report === undefined
      ? null
      : faultIn(report, site, (upEpochMs ?? record.startEpochMs) - START_SLACK_MS);
  if (own !== null) return own;
  const move = seen
    .flatMap((one) => (one.isThere ? (one.report?.moves ?? []) : []))
    .find((one) => one.ticket === ticket.ticket);
  if (move !== undefined)
    return {
      why: `a move from ${move.from} to ${move.to} by ${move.user}`,
      isPlanned: move.user !== 'failover',
    };
  if (ticket.successor !== undefined)
    return { why: `a move from ${site} to ${ticket.successor}`, isPlanned: true };
  if (ticket.state === 'nobody') return { why: 'an operator revoked the ticket', isPlanned: true };
  if (upEpochMs === null)
    return {
      why: `it stopped at ${site} while the daemon of ${seen.find(({ isSelf }) => isSelf)?.address ?? site} was not running`,
    };
  if (report === undefined || wasSilent || hasLostUnannounced(member, report, scene))
    return { why: `${site} stopped answering` };
  return scene.change === null
    ? stopIn(report, site)
    : { why: `a planned stop at ${site}, for ${scene.change}`, isPlanned: true };
}

/** With a short lease, another site takes over while the last report of a dead holder still counts as recent. */
const hasLostUnannounced = (
  member: SeenMember | undefined,
  { isHeldHere, resources }: SiteTicketReport,
  { ticket }: Scene,
): boolean =>
  member?.report?.announcesChanges === true &&
  isHeldHere &&
  resources.every(isUp) &&
  ticket.leader !== member.address;

/** A site reports its standby only when it no longer holds the ticket, so this is known only at the end of a move. */
function standbyText({ record: { site, open }, upEpochMs }: WatchedService, scene: Scene): string {
  if (upEpochMs === null || open?.why.startsWith('a move from ') !== true) return '';
  const member = scene.seen.find(({ address }) => address === site);
  const isInStandby = evidenceAt(member, scene)?.obstacles.some(
    (one) => one.code === 'site-standby',
  );
  return isInStandby === true ? `, while ${site} was in standby` : '';
}

function faultIn(
  { release, resources, keeper }: SiteTicketReport,
  site: string,
  sinceEpochMs: number,
): Cause | null {
  if (release !== undefined && release.epochMs >= sinceEpochMs)
    return {
      why: release.why.includes('this site')
        ? release.why.replace('this site', site)
        : `${site} gave up the ticket: ${release.why}`,
      // Replicated writes already hang when the site is cut off.
      earliestEpochMs: keeper === undefined ? undefined : release.renewedEpochMs,
    };
  const kept = resources.find(({ faultEpochMs }) => faultEpochMs !== undefined);
  if (kept?.faultEpochMs !== undefined)
    return {
      why: `at ${site}, ${kept.id} ${kept.wrong ?? 'failed'}`,
      earliestEpochMs: kept.faultEpochMs,
    };
  const failed = resources.find(({ failures }) => (failures?.lastEpochMs ?? 0) >= sinceEpochMs);
  return failed?.failures === undefined
    ? null
    : {
        why: `${failed.id} ${failed.wrong ?? failed.failures.last ?? 'failed'} at ${site}`,
        atEpochMs: failed.failures.lastEpochMs,
        earliestEpochMs: failed.failures.passedEpochMs,
      };
}

/** Reports have the scheduler's reason only as text. */
const isReconfigured = ({ reason }: Resource): boolean =>
  reason.includes('its configuration has changed');

function stopIn({ standby, resources, isHeldHere }: SiteTicketReport, site: string): Cause {
  if (standby?.isOn === true)
    return { why: `the ticket was put into standby at ${site}`, isPlanned: true };
  if (!isHeldHere) return { why: `the ticket was revoked at ${site}`, isPlanned: true };
  const down =
    resources.find((one) => !isUp(one) && one.wrong !== undefined) ??
    resources.find((one) => !isUp(one));
  if (down === undefined) return { why: `it was restarted at ${site}` };
  return {
    why: `at ${site}, ${down.id} ${down.wrong ?? `was stopped${down.reason === '' ? '' : `: ${down.reason}`}`}`,
    isPlanned: down.isSwitchedOff === true || resources.some(isReconfigured),
  };
}
