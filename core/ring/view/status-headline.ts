/**
 * The first line that an operator reads of a ticket: whether its service runs, where, why not, and who would take
 * over. Every surface shows this text. What another member may know better is called unknown.
 */
import { mayRunText } from './without-quorum.ts';
import { forcedGrant, overrunText, PAUSED, pauseText, startWaitText, waitAt } from './gate-text.ts';
import { silentClaims } from './double-grant.ts';
import { runsNothing } from './failover-outlook.ts';
import type { FailoverOutlook, Origin, Verdict, VerdictState } from './explanation.ts';
import {
  furtherReason,
  isUnseen,
  isUp,
  ticketIn,
  type MoveUnderWay,
  type SiteTicketReport,
} from './member-report.ts';
import type { Standing } from './named-state.ts';
import { isRefused } from './own-fault.ts';
import type { RingState } from './readiness.ts';
import type { TicketDocument } from './ring-documents.ts';
import { hasNoDaemon, type SeenMember } from './reachability.ts';
import type { Severity } from '../../base/problem.ts';
import { spanText } from '../../base/span.ts';

export interface VerdictFacts {
  readonly ticket: TicketDocument;
  readonly standing: Standing;
  readonly ring: RingState;
  /** null: no holder is known. */
  readonly holder: SeenMember | null;
  /** Sites that are ready to take the ticket, in the order of booth.conf. */
  readonly standby: readonly string[];
  readonly failover: FailoverOutlook;
  /** The event that led to this state; null: unknown. */
  readonly origin: Origin | null;
  readonly takenEpochMs: number;
}

export function verdictOf(facts: VerdictFacts): Verdict {
  const { ticket, standing, holder, ring } = facts;
  if (standing === 'frozen') {
    return unknown('this host takes no part in the ticket, because an internal check failed');
  }
  if (standing === 'held-twice') return heldTwice(facts);
  const move = moveOf(facts);
  if (move !== null) {
    // Without what the step waits for, which may be many resources.
    const [step = ''] = move.doing.split(': ');
    const text = `moving from ${move.from} to ${move.to}, started by ${move.user}; now: ${step}`;
    return verdict('starting', 'notice', text);
  }
  const isHeard = holder?.isThere === true && (ring.ownFault === null || !isRefused(holder));
  if (isHeard) return atHolder(facts, holder);
  const pause = pauseOf(facts);
  if (ring.cutOff !== null) {
    const paused = pause === null ? '' : `${PAUSED}, as last heard; `;
    return unknown(`${paused}${ring.cutOff.text}; ${mayRunText(ring, ticket)}`);
  }
  return holder === null ? heldByNobody(facts) : atSilentHolder(facts, holder);
}

function heldTwice(facts: VerdictFacts): Verdict {
  const { ticket, ring, holder } = facts;
  const silent = silentClaims(ticket, ring.seen);
  if (holder?.isThere !== true || silent.length < ticket.claims.length - 1) {
    const sites = ticket.claims.toSorted().join(' and ');
    const text = `HELD TWICE: granted to ${sites}, so the service may run at each; revoke it at the site that must stop`;
    return verdict('up', 'error', text);
  }
  const { state, weight, text } = serviceAt(holder, facts);
  const warning = `also granted to ${silent.join(' and ')}, which does not answer and runs the service whenever it is up; as soon as it answers: geo booth ticket revoke ${ticket.ticket} ${silent[0] ?? ''}`;
  return verdict(state, weight === 'error' ? weight : 'warning', `${text}; ${warning}`);
}

const pauseOf = ({ ticket, ring, standby }: VerdictFacts): string | null =>
  pauseText({ ticket, seen: ring.seen, standby });

function atSilentHolder(facts: VerdictFacts, holder: SeenMember): Verdict {
  const { ticket } = facts;
  const pause = pauseOf(facts);
  if (pause !== null) return unknown(`${PAUSED}: ${pause}`, '');

  const end = ticket.leaseLeftMs === null ? '' : ` in ${spanText(ticket.leaseLeftMs)}`;
  const successor =
    ticket.mode === 'manual'
      ? manualTakeoverText(facts, holder)
      : facts.standby.length === 0
        ? 'no other site is ready to take it'
        : `${facts.standby.join(' or ')} takes it when the lease ends${end}${overrunText(ticket.overrunMs)}`;
  const silence = hasNoDaemon(holder) ? ', but no daemon answers there' : ' and does not answer';
  return unknown(`${holder.address} held it${silence}; ${successor}`, '');
}

/** The command is part of the text, and no next step: only an operator can know that the holder is down. */
function manualTakeoverText({ ticket, standby }: VerdictFacts, { address }: SeenMember): string {
  const [site] = standby;
  const automatic = 'no site takes a manual ticket automatically';
  return site === undefined
    ? automatic
    : `${automatic}; only if nothing runs at ${address}: ${forcedGrant(ticket.ticket, site)}`;
}

const verdict = (state: VerdictState, weight: Severity, text: string): Verdict => ({
  state,
  weight,
  text,
});
const unknown = (why: string, where = ' here'): Verdict =>
  verdict('unknown', 'error', `unknown${where}: ${why}`);

function atHolder(facts: VerdictFacts, holder: SeenMember): Verdict {
  const { ticket, ring } = facts;
  const { address, report, isGeobooth } = holder;
  const found = ticketIn(report, ticket.ticket);
  const wait = waitAt(holder, ticket);
  if (wait !== undefined) {
    const weight = wait.leftMs === null || wait.cause === 'stuck' ? 'error' : 'notice';
    return verdict('starting', weight, startWaitText(holder, ticket.ticket, wait));
  }
  const { state, weight, text: service } = serviceAt(holder, facts);
  const age = state === 'up' ? ageText(holder) : '';
  const twice = found?.isHeldHere === false ? null : leftElsewhere(ring, ticket.ticket, holder);
  if (twice !== null) return verdict(state, 'error', twiceText(twice, `${service}${age}`));
  if (isRefused(holder)) {
    const text = `held by ${address}, whose messages this host refuses: unknown what runs there`;
    return verdict('up', 'warning', text);
  }
  if (found === undefined && !isGeobooth) {
    return verdict('up', 'notice', `held by ${address}, which runs booth: unknown what runs there`);
  }
  return withOutlook(facts, found, { state, weight, text: service }, age);
}

/** Adds to the state of the service what would happen to it next. */
function withOutlook(
  facts: VerdictFacts,
  found: SiteTicketReport | undefined,
  { state, weight, text: service }: Verdict,
  age: string,
): Verdict {
  const { ticket, ring } = facts;
  const text = `${service}${age}`;
  const pause = pauseOf(facts);
  if (pause !== null) {
    const isGrave = weight === 'error' || ring.spare < 0;
    // The pause must fit on the first line of the output.
    const [where = '', ...more] = service.split(': ');
    const detail = more.length === 0 ? '' : `${more.join(': ')}; `;
    return verdict(
      state,
      isGrave ? 'error' : 'warning',
      `${where}; ${PAUSED}${age}: ${detail}${pause}`,
    );
  }
  if (ring.spare < 0 && ticket.mode === 'automatic')
    return unrenewed(facts, found, { state, text });
  const isDown = state === 'down' || state === 'partly';
  // The next step is to mend it where it is.
  if (isDown && isStuckAt(found)) return verdict(state, weight, text);
  return withSuccessor(facts, { state, weight, text }, isDown);
}

/** The holder gives the ticket up when its lease ends. */
function unrenewed(
  { ticket, ring }: VerdictFacts,
  found: SiteTicketReport | undefined,
  { state, text }: Pick<Verdict, 'state' | 'text'>,
): Verdict {
  const end = ticket.leaseLeftMs === null ? 'soon' : `within ${spanText(ticket.leaseLeftMs)}`;
  const why = ring.cutOff?.text ?? quorumText(ring);
  // A site stops everything some time before that.
  const hasStopped = found?.resources.some((one) => one.state === 'stopped') === true;
  if (state === 'starting' && ticket.commitPendingMs === null && hasStopped)
    return verdict('down', 'error', `stopped at ${ticket.leader ?? ''}: ${why}`);
  return verdict(state, 'error', `${text}; it stops ${end}: ${why}`);
}

/** Less than this old, a report is as good as new. */
const FRESH_MS = 1000;

/** The service may have stopped since the last report of its site, or the whole host. */
const ageText = ({ told, isSelf }: SeenMember): string =>
  isSelf || told === null || told.agoMs === null || told.agoMs < FRESH_MS
    ? ''
    : `, as of ${spanText(told.agoMs)} ago`;

/** While the holder has the ticket, no site takes it automatically, even if the service is down there. */
function withSuccessor(
  { standby, failover }: VerdictFacts,
  service: Verdict,
  isDown: boolean,
): Verdict {
  const { state, weight, text } = service;
  const { sites, obstacle } = failover;
  const canTake = standby.length === 0 ? '' : `; ${standby.join(' or ')} can take it`;
  if (isDown && canTake !== '') return verdict(state, weight, `${text}${canTake}`);
  if (obstacle === null)
    return verdict(state, weight, `${text}; next: ${sites.join(' or ')} (ready)`);
  if (isDown) return verdict(state, weight, `${text}; ${obstacle.message}`);
  // The operator has chosen a manual ticket, so it is neither green nor an alarm.
  if (obstacle.cause === 'manual')
    return verdict(
      state,
      weight === 'good' ? 'notice' : weight,
      `${text}; ${obstacle.message}${canTake}`,
    );
  return verdict(
    state,
    weight === 'error' ? weight : 'warning',
    `${text}; UNPROTECTED: ${obstacle.message}`,
  );
}

/** What the holder says of its resources. */
function serviceAt(holder: SeenMember, facts: VerdictFacts): Verdict {
  const { ticket, takenEpochMs } = facts;
  const { address } = holder;
  const found = ticketIn(holder.report, ticket.ticket);
  if (ticket.commitPendingMs !== null) {
    const span = spanText(ticket.commitPendingMs);
    return verdict('starting', 'notice', `starts at ${address} in ${span} at the latest`);
  }
  if (found === undefined || isUnseen(found)) {
    return verdict('up', 'notice', `held by ${address}; unknown what runs there`);
  }
  const { resources, isHeldHere, standby } = found;
  if (runsNothing(holder, facts))
    return verdict('down', 'error', `DOWN at ${address}: no resource is tied to the ticket there`);
  if (resources.length === 0) return verdict('up', 'good', `held by ${address}`);
  if (standby?.isOn === true) {
    return verdict('down', 'warning', `stopped at ${address}: the ticket is in standby there`);
  }
  const running = resources.filter(isUp);
  const left = resources.filter((one) => !isUp(one));
  const wrong = left.find((one) => one.wrong !== undefined);
  if (wrong !== undefined && isHeldHere) {
    const [state, word] =
      running.length === 0 ? (['down', 'DOWN'] as const) : (['partly', 'PARTLY DOWN'] as const);
    return verdict(state, 'error', `${word} at ${address}: ${wrong.id} ${wrong.wrong ?? ''}`);
  }
  if (left.length === 0) return withFailures(upAt(address, found, facts), found, takenEpochMs);
  const names = left.map(({ id, isUnpromoted }) =>
    isUnpromoted === true ? `${id} is not promoted` : id,
  );
  if (left.some(({ isUnmanaged }) => isUnmanaged === true)) {
    const text = `DOWN at ${address}: ${names.join(', ')}, because ${unmanagedText(found, left)}`;
    return verdict('down', 'error', text);
  }
  const starting = verdict('starting', 'notice', `starting at ${address}: ${names.join(', ')}`);
  return withFailures(starting, found, takenEpochMs);
}

/** A fail count stays until it is cleaned up, so only recent failures belong on the first line. */
const RECENT_MS = 3_600_000;

/** Names the resource that has failed most often, if it keeps failing. */
function withFailures(
  service: Verdict,
  { resources }: SiteTicketReport,
  nowEpochMs: number,
): Verdict {
  const [worst] = resources
    .flatMap(({ id, failures }) => (failures === undefined ? [] : { id, ...failures }))
    .filter(({ count, lastEpochMs }) => count > 1 && nowEpochMs - lastEpochMs < RECENT_MS)
    .toSorted((a, b) => b.count - a.count);
  if (worst === undefined) return service;
  const text = `${service.text}, but ${worst.id} has failed ${String(worst.count)} times`;
  return verdict(service.state, 'warning', text);
}

type Resource = SiteTicketReport['resources'][number];

/** The site itself says why, for example that it is in maintenance. */
const unmanagedText = ({ obstacles }: SiteTicketReport, resources: readonly Resource[]): string =>
  obstacles.find(({ code }) => code === UNMANAGED)?.message ??
  `nothing starts or stops ${resources.map(({ id }) => id).join(', ')}`;

function upAt(
  address: string,
  found: SiteTicketReport,
  { ticket, takenEpochMs }: Pick<VerdictFacts, 'ticket' | 'takenEpochMs'>,
): Verdict {
  const { resources } = found;
  const starts = resources.flatMap(({ sinceEpochMs }) => sinceEpochMs ?? []);
  const isKnown = starts.length === resources.length;
  const span = isKnown ? ` for ${spanText(Math.max(0, takenEpochMs - Math.max(...starts)))}` : '';
  const unmanaged = resources.filter(({ isUnmanaged }) => isUnmanaged);
  // The text of a pause follows. It names the cause, and needs the room on the first line.
  if (ticket.pause !== undefined) return verdict('up', 'good', `up at ${address}`);
  if (unmanaged.length === 0) return verdict('up', 'good', `up at ${address}${span}`);
  const text = `up at ${address}${span}, but ${unmanagedText(found, unmanaged)}`;
  return verdict('up', 'warning', text);
}

const quorumText = ({ present, seen, quorum }: RingState): string =>
  `only ${String(present.length)} of ${String(seen.length)} members can vote, ${String(quorum)} are needed`;

function heldByNobody(facts: VerdictFacts): Verdict {
  const { standing, ring, standby } = facts;
  const left = stillRunning(facts);
  const pause = pauseOf(facts);
  if (left !== null) return verdict('stopping', 'warning', left);
  if (pause !== null) return unknown(`${PAUSED}: ${pause}`, '');
  if (standing === 'revoked') {
    const silent = ring.seen.filter(({ member, isThere }) => member.role === 'site' && !isThere);
    const names = silent.map(({ address }) => address).join(' or ');
    // A manual ticket can be granted without a word to this member.
    return facts.ticket.mode === 'manual' && silent.length > 0
      ? verdict(
          'nobody',
          'warning',
          `no holder is known here: ${revokeText(facts)}; unknown whether ${names} holds it, which does not answer`,
        )
      : verdict('nobody', 'notice', `nobody holds it: ${revokeText(facts)}`);
  }
  if (standing === 'never-granted') {
    return verdict('nobody', 'notice', 'nobody holds it: it has never been granted');
  }
  const why =
    ring.spare < 0
      ? quorumText(ring)
      : standing === 'electing'
        ? 'an election is in progress'
        : standby.length === 0
          ? 'no site is ready to take it'
          : `${standby.join(' or ')} can take it`;
  // Just after a cut, the members on the other side still count as reachable.
  return verdict('down', 'error', `no holder is known here; ${why}`);
}

/** While a ticket is on its way, its service is stopped on purpose, and for a moment no site holds it. */
function moveOf({ ticket, ring, holder }: VerdictFacts): MoveUnderWay | null {
  if (ring.spare < 0 || holder?.isThere === false) return null;
  const moves = ring.seen.flatMap(({ isThere, report }) => (isThere ? (report?.moves ?? []) : []));
  return moves.find((move) => move.ticket === ticket.ticket && move.to !== holder?.address) ?? null;
}

/** The obstacle at a site whose host is to be fenced. */
export const FENCED = 'host-fenced';
/** The obstacle at a holder whose cluster leaves resources alone. */
export const UNMANAGED = 'resource-unmanaged';
/** What keeps the service where it is: a resource that does not stop, a ticket in standby, or a maintenance. */
export const STUCK: readonly string[] = ['resource-blocked', 'ticket-standby', UNMANAGED];

const isStuckAt = (found: SiteTicketReport | undefined): boolean =>
  [...(found?.obstacles ?? []), ...(found?.warnings ?? [])].some(({ code }) =>
    STUCK.includes(code),
  );

/** Resources that a site has not stopped although it does not hold the ticket any more. */
interface Leftover {
  readonly address: string;
  readonly ids: string;
  /** A stop has failed, or the host is to be fenced: waiting does not help. */
  readonly isStuck: boolean;
  readonly isFenced: boolean;
  readonly reason: string;
  readonly longestStopMs: number | null;
}

function leftoverOf({ address, report, isThere }: SeenMember, name: string): Leftover | null {
  const found = isThere ? ticketIn(report, name) : undefined;
  const { waitingFor: left = [], longestStopMs = null, resources = [] } = found ?? {};
  const [first] = left;
  if (first === undefined) return null;
  const isFenced = found?.obstacles.some(({ code }) => code === FENCED) === true;
  // The others may only wait for the one that does not stop.
  const stuck = left.find(({ resource }) =>
    resources.some(
      ({ id, isFinal, isUnmanaged }) =>
        id === resource && (isFinal === true || isUnmanaged === true),
    ),
  );
  const why = furtherReason((stuck ?? first).reason);
  const ids = left.map(({ resource }) => resource).join(', ');
  const reason = why === '' ? '' : ` (${why})`;
  return {
    address,
    ids,
    isStuck: isFenced || stuck !== undefined,
    isFenced,
    reason,
    longestStopMs,
  };
}

/** A grant would start these a second time. */
function stillRunning(facts: VerdictFacts): string | null {
  const { ring, ticket, origin, takenEpochMs } = facts;
  const found = ring.seen.flatMap((one) => leftoverOf(one, ticket.ticket) ?? [])[0];
  if (found === undefined) return null;
  const { address, ids, isStuck, isFenced, reason, longestStopMs } = found;
  const cause = origin?.event === 'revoke' ? `${revokeText(facts)}; ` : '';
  const left = `${address}: ${cause}${ids} may still run`;
  if (isStuck) {
    const fence = isFenced ? ', and switch that host off by hand unless its fencing does' : '';
    const isPaused = ticket.pause?.cause === 'cannot-stop' && origin?.event !== 'revoke';
    const head = isPaused ? `${address}, ${PAUSED}: ${ids} may still run` : left;
    return `NOT STOPPED at ${head}${reason}; do not grant it${fence}`;
  }
  // The loss may not be recorded yet.
  const isRecorded = origin !== null && origin.event !== 'grant';
  const sinceMs = isRecorded ? Math.max(0, takenEpochMs - origin.epochMs) : 0;
  const leftMs = (longestStopMs ?? 0) - sinceMs;
  const span =
    longestStopMs === null
      ? ''
      : leftMs > 0
        ? ` for up to ${spanText(leftMs)}`
        : `, ${spanText(-leftMs)} longer than a stop may take`;
  return `stopping at ${left}${span}${reason}; grant it only when everything has stopped`;
}

/** What a former holder could not stop, and so may run at two sites; null: nothing is known. */
function leftElsewhere({ seen }: RingState, name: string, holder: SeenMember): Leftover | null {
  const others = seen.filter((one) => one !== holder);
  return others.flatMap((one) => leftoverOf(one, name) ?? []).find((one) => one.isStuck) ?? null;
}

/** `service`: what the holder says. The command that follows only tells the cluster to try again. */
const twiceText = ({ ids, address, reason }: Leftover, service: string): string =>
  `DANGER: ${ids} may run at two sites: ${service}, and not stopped at ${address}${reason}; first stop it there by hand, or switch that host off`;

function revokeText({ origin, takenEpochMs }: VerdictFacts): string {
  if (origin?.event !== 'revoke' || origin.by === undefined) return 'it was revoked';
  return `revoked by ${origin.by} ${spanText(Math.max(0, takenEpochMs - origin.epochMs))} ago`;
}
