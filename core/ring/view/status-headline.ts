/**
 * The first line that an operator reads of a ticket: whether its service runs, where, why not, and who would take
 * over. Every surface shows this text. What another member may know better is called unknown.
 */
import { blockedText, PAUSED, votesWithoutReport } from '../readiness/failover-outlook.ts';
import { udpWorks } from '../readiness/paths.ts';
import { ruleOf } from '../readiness/obstacles.ts';
import { dataLossText } from './copy-findings.ts';
import { handOverText, leftElsewhere, revokeText, stillRunning, twiceText } from './leftovers.ts';
import { lastResortText } from './outlook-text.ts';
import { unknownRevokeText } from './unknown-revokes.ts';
import { lastSiteText, soleHolderVerdict } from './sole-holder.ts';
import type { VerdictFacts } from './verdict-facts.ts';
import { mayRunText } from './without-quorum.ts';
import { forcedGrant, overrunText, pauseText, startWaitText, waitAt } from './gate-text.ts';
import { allBehindText } from '../readiness/copies.ts';
import { silentClaims } from './double-grant.ts';
import {
  cannotReport,
  currentReport,
  hasCurrentReport,
  isOutdated,
  missingOptional,
} from '../readiness/ready-sites.ts';
import { promisesLeftMs } from '../readiness/reported-holder.ts';
import { doubtfulFailureAt, failedText } from './repeated-failures.ts';
import { serviceAt, verdict } from './service-state.ts';
import type { Verdict } from './explanation.ts';
import { ticketIn, type MoveUnderWay, type SiteTicketReport } from '../report/member-report.ts';
import type { RingState } from './ring-findings.ts';
import { hasNoDaemon, isRefused, type SeenMember } from '../readiness/reachability.ts';
import { spanText } from '../../base/span.ts';

export function verdictOf(facts: VerdictFacts): Verdict {
  const { standing, holder, ring } = facts;
  if (standing === 'frozen') {
    return unknown('this host takes no part in the ticket, because an internal check failed');
  }
  if (standing === 'held-twice') return heldTwice(facts);
  const alone = soleHolderVerdict(facts);
  if (alone !== null) return alone;
  const move = moveOf(facts);
  if (move !== null) {
    // Without what the step waits for, which may be many resources.
    const [step = ''] = move.doing.split(': ');
    const text = `moving from ${move.from} to ${move.to}, started by ${move.user}; now: ${step}`;
    return verdict('starting', 'notice', text);
  }
  const rival = rivalOf(facts);
  if (holder !== null && rival !== null)
    return unknown(
      `this host last saw ${holder.address} as the holder, but ${rival.address} reports that it holds the ticket`,
    );
  const isHeard = holder?.isThere === true && (ring.ownFault === null || !isRefused(holder));
  return isHeard ? atHolder(facts, holder) : withoutContact(facts);
}

function withoutContact(facts: VerdictFacts): Verdict {
  const { ticket, holder, ring, reporter } = facts;
  if (holder !== null && reporter !== null)
    return verdict(
      'unknown',
      'warning',
      `held by ${holder.address}, as ${reporter} reports; this host cannot reach ${holder.address}, so it is unknown here what runs there`,
    );
  const pause = pauseOf(facts);
  if (ring.cutOff !== null) {
    const paused = pause === null ? '' : `${PAUSED}, as last heard; `;
    return unknown(
      `${paused}${ring.cutOff.text}; ${mayRunText(ring, ticket)}${lastSiteText(facts)}`,
    );
  }
  return holder === null ? heldByNobody(facts) : atSilentHolder(facts, holder);
}

/** A member that has missed a change keeps showing the former holder until its promise ends; null: no sign of that. */
function rivalOf({ ticket, ring, holder }: VerdictFacts): SeenMember | null {
  const isHeldAt = ({ isThere, latest, report }: SeenMember): boolean | undefined =>
    isThere && latest?.problem === null ? ticketIn(report, ticket.ticket)?.isHeldHere : undefined;
  // Of itself, a member knows more than its last report says.
  if (holder === null || holder.isSelf || isHeldAt(holder) === true) return null;
  return ring.seen.find((one) => one !== holder && !one.isSelf && isHeldAt(one) === true) ?? null;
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
  const warning = `also granted to ${silent.join(' and ')}, which does not answer and runs the service whenever it is up; as soon as it answers: geo revoke ${ticket.ticket} ${silent[0] ?? ''}`;
  return verdict(state, atLeastWarning(weight), `${text}; ${warning}`);
}

const pauseOf = ({ ticket, ring, standby }: VerdictFacts): string | null =>
  pauseText({ ticket, seen: ring.seen, standby });

function atSilentHolder(facts: VerdictFacts, holder: SeenMember): Verdict {
  const { ticket } = facts;
  const { sites, obstacle } = facts.failover;
  const pause = pauseOf(facts);
  if (pause !== null) return pausedUnseen(pause);

  const end = ticket.leaseLeftMs === null ? '' : ` in ${spanText(promisesLeftMs(sites, facts))}`;
  const successor =
    ticket.mode === 'manual'
      ? manualTakeoverText(facts, holder)
      : obstacle !== null
        ? obstacle.cause === 'no-site'
          ? withoutSuccessor(facts, 'no other site is ready to take it')
          : obstacle.message
        : `${sites.join(' or ')} takes it over${end}${overrunText(ticket.overrunMs)}`;
  const silence = hasNoDaemon(holder) ? ', but no daemon answers there' : ' and does not answer';
  return unknown(`${holder.address} held it${silence}; ${successor}`, '');
}

function withoutSuccessor(facts: VerdictFacts, otherwise: string): string {
  const [behind, { unreadySites }] = [allBehindText(facts), facts.failover];
  if (unreadySites !== undefined) return lastResortText(unreadySites);
  return behind === '' ? otherwise : `no failover, because ${behind}`;
}

/** The command is part of the text, and no next step: only an operator can know that the holder is down. */
function manualTakeoverText({ ticket, standby }: VerdictFacts, { address }: SeenMember): string {
  const [site] = standby;
  const automatic = 'no site takes a manual ticket automatically';
  return site === undefined
    ? automatic
    : `${automatic}; only if nothing runs at ${address}: ${forcedGrant(ticket.ticket, site)}`;
}

const unknown = (why: string, where = ' here'): Verdict =>
  verdict('unknown', 'error', `unknown${where}: ${why}`);

const pausedUnseen = (pause: string): Verdict => ({
  ...unknown(`${PAUSED}: ${pause}`, ''),
  explainsPause: true,
});

function atHolder(facts: VerdictFacts, holder: SeenMember): Verdict {
  const { ticket, ring } = facts;
  const { address, isGeobooth } = holder;
  const found = currentReport(holder, facts);
  const wait = waitAt(holder, ticket);
  if (wait !== undefined) {
    const weight = wait.leftMs === null || wait.cause === 'stuck' ? 'error' : 'notice';
    return verdict('starting', weight, startWaitText(holder, ticket.ticket, wait));
  }
  const { state, weight, text: service, ...marks } = serviceAt(holder, facts);
  // This member keeps its promise to a holder that has restarted and lost its lease.
  if (state === 'starting' && found?.isHeldHere === false && ticket.commitPendingMs === null) {
    const text = `not started at ${address}, which reports that its cluster does not have the ticket`;
    return verdict(state, weight, text);
  }
  const age = state === 'up' ? ageText(holder) : '';
  const twice = found?.isHeldHere === false ? null : leftElsewhere(ring, ticket.ticket, holder);
  if (twice !== null) return verdict(state, 'error', twiceText(twice, `${service}${age}`));
  if (isRefused(holder)) {
    const text = `held by ${address}, whose messages this host refuses: unknown what runs there`;
    return verdict('up', 'warning', text);
  }
  if (found === undefined && !isGeobooth) {
    const text = `held by ${address}, which runs booth: unknown what runs there`;
    return withSuccessor(facts, verdict('up', 'notice', text), false);
  }
  const flaws = flawsOf(holder, found, facts);
  const own =
    flaws === ''
      ? verdict(state, weight, service)
      : verdict(state, atLeastWarning(weight), `${service} (${flaws})`);
  return { ...withOutlook(facts, found, own, age), ...marks };
}

const OLDER = 'older definition';

const flawsOf = (
  holder: SeenMember,
  found: SiteTicketReport | undefined,
  facts: VerdictFacts,
): string =>
  [
    ...(isOutdated(holder, facts) ? [OLDER] : []),
    ...(found?.warnings?.some(({ code }) => code === 'disk-failed') ? ['its disk has failed'] : []),
  ].join(', ');

const atLeastWarning = (weight: Verdict['weight']): Verdict['weight'] =>
  weight === 'error' ? weight : 'warning';

/** Why these sites may not run the service as it should, although they would take over; empty: no reason. */
function reservations(facts: VerdictFacts, addresses: readonly string[]): string {
  const sites = facts.ring.seen.filter(({ address }) => addresses.includes(address));
  return sites
    .flatMap((site) => {
      const failure = doubtfulFailureAt(site, facts);
      const place = sites.length === 1 ? 'there' : `at ${site.address}`;
      const missing = missingOptional(site, facts).join(' and ');
      return [
        ...(missing === '' ? [] : [`the non-critical ${missing} would not run ${place}`]),
        ...(isOutdated(site, facts) ? [`${OLDER} ${place}`] : []),
        ...(failure === undefined ? [] : [`${failedText(failure)} ${place}`]),
      ];
    })
    .join(', ');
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
    const paused = `${where}; ${PAUSED}${age}: ${detail}${pause}`;
    return { ...verdict(state, isGrave ? 'error' : 'warning', paused), explainsPause: true };
  }
  if ((ring.spare < 0 || isBlockedFromQuorum(facts)) && ticket.mode === 'automatic')
    return unrenewed(facts, found, { state, text });
  const isDown = state === 'down' || state === 'partly';
  // The next step is to mend it where it is.
  if (isDown && isStuckAt(found)) return verdict(state, weight, text);
  return withSuccessor(facts, { state, weight, text }, isDown);
}

const isBlockedFromQuorum = ({ ring, holder }: VerdictFacts): boolean =>
  holder !== null &&
  ring.able.filter((one) => udpWorks(holder, one) !== false).length < ring.quorum;

/** The holder gives the ticket up when its lease ends. */
function unrenewed(
  { ticket, ring, holder }: VerdictFacts,
  found: SiteTicketReport | undefined,
  { state, text }: Pick<Verdict, 'state' | 'text'>,
): Verdict {
  const end = ticket.leaseLeftMs === null ? 'soon' : `within ${spanText(ticket.leaseLeftMs)}`;
  const why =
    ring.cutOff?.text ?? blockedText(holder === null ? [] : [holder], { ring }) ?? quorumText(ring);
  // A site stops everything some time before that.
  const hasStopped = found?.resources.some((one) => one.state === 'stopped') === true;
  if (state === 'starting' && ticket.commitPendingMs === null && hasStopped)
    return verdict('down', 'error', `stopped at ${ticket.leader ?? ''}: ${why}`);
  return verdict(state, 'error', `${text}; it stops ${end}: ${why}`);
}

/** Less than this old, a report is as good as new. */
const FRESH_MS = 1000;

/** The service may have stopped since the last report of its site, or the whole host. */
const ageText = ({ latest, isSelf }: SeenMember): string =>
  isSelf || latest?.problem !== null || latest.agoMs === null || latest.agoMs < FRESH_MS
    ? ''
    : `, as of ${spanText(latest.agoMs)} ago`;

/** While the holder has the ticket, no site takes it automatically, even if the service is down there. */
function withSuccessor(facts: VerdictFacts, service: Verdict, isDown: boolean): Verdict {
  const { standby, failover } = facts;
  const { state, weight, text } = service;
  const { sites, obstacle } = failover;
  const doubts = reservations(facts, isDown || obstacle !== null ? standby : sites);
  const remark = doubts === '' ? '' : ` (${doubts})`;
  const canTake = standby.length === 0 ? '' : `; ${standby.join(' or ')} can take it${remark}`;
  if (isDown && canTake !== '') return verdict(state, weight, `${text}${canTake}`);
  if (obstacle === null) {
    const next = `${text}; next: ${sites.join(' or ')}`;
    if (doubts === '')
      return withLocation(facts, verdict(state, weight, `${next} (${readyText(facts)})`));
    // "not confirmed" and a possible loss of data still have to be said.
    const rest = readyText(facts).replace(/^ready(?:, |$)/, '');
    return withLocation(
      facts,
      verdict(state, atLeastWarning(weight), `${next} (${doubts}${rest && `, ${rest}`})`),
    );
  }
  if (isDown) return verdict(state, weight, `${text}; ${obstacle.message}`);
  if (obstacle.cause === 'unconfirmed')
    return verdict(
      state,
      atLeastWarning(weight),
      `${text}; failover not confirmed: ${obstacle.message}`,
    );
  // The operator has chosen a manual ticket, so it is neither green nor an alarm.
  if (obstacle.cause === 'manual')
    return verdict(
      state,
      weight === 'good' ? 'notice' : weight,
      `${text}; ${obstacle.message}${canTake}`,
    );
  return verdict(state, atLeastWarning(weight), `${text}; UNPROTECTED: ${obstacle.message}`);
}

/** Adds what the loss of the holder's whole location would do, if that differs. */
function withLocation(facts: VerdictFacts, found: Verdict): Verdict {
  const { locationFailover: outlook, failover } = facts;
  if (outlook === undefined || outlook.sites.join() === failover.sites.join()) return found;
  const { location, sites, obstacle, unreadySites } = outlook;
  const head = `${found.text}; without ${location}: `;
  if (obstacle === null)
    return {
      ...found,
      text: `${head}${sites.join(' or ')} (${readyText({ ...facts, failover: outlook }, location)})`,
    };
  const otherwise = unreadySites === undefined ? 'NO FAILOVER' : lastResortText(unreadySites);
  const word = obstacle.cause === 'unconfirmed' ? 'not confirmed' : otherwise;
  return {
    ...found,
    weight: atLeastWarning(found.weight),
    text: `${head}${word}, because ${obstacle.message}`,
  };
}

/** Says "ready" only of sites that have confirmed it. */
function readyText(facts: VerdictFacts, lostLocation?: string): string {
  const { ring, ticket, failover, holder } = facts;
  const next = ring.seen.filter(({ address }) => failover.sites.includes(address));
  if (next.some(cannotReport)) return 'reachable, but gives no reports';
  // This member may have missed a revoke, after which no site would take over.
  const isConfirmed = holder === null || cannotReport(holder) || hasCurrentReport(holder);
  const isUnvalidated = next.every(({ report }) =>
    ticketIn(report, ticket.ticket)?.warnings?.some(({ code }) => code === 'not-confirmed'),
  );
  const isUnprobed = (voter: SeenMember): boolean =>
    votesWithoutReport(voter, facts) && next.some((site) => udpWorks(site, voter) === null);
  if (!isConfirmed || isUnvalidated || ring.present.some(isUnprobed)) return 'not confirmed';
  const isUntried = next.every(
    ({ report }) => ticketIn(report, ticket.ticket)?.unaskedHandler !== undefined,
  );
  const loss = dataLossText(next, facts, lostLocation);
  return `${isUntried ? 'if its handler succeeds' : 'ready'}${loss === '' ? '' : `, ${loss}`}`;
}

const quorumText = ({ present, seen, quorum }: RingState): string =>
  `only ${String(present.length)} of ${String(seen.length)} members can vote, ${String(quorum)} are needed`;

function heldByNobody(facts: VerdictFacts): Verdict {
  const { standing, ring, standby } = facts;
  const left = stillRunning(facts);
  const pause = pauseOf(facts);
  if (left !== null) return verdict('stopping', 'warning', left);
  if (pause !== null) return pausedUnseen(pause);
  if (facts.ticket.successor !== undefined && ring.spare >= 0 && standby.length > 0)
    return verdict('starting', 'warning', handOverText(facts.ticket.successor));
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
  const why = whyUnheld(facts);
  // Just after a cut, the members on the other side still count as reachable.
  if (facts.isUnheld) return verdict('down', 'error', `DOWN: no site holds it; ${why}`);
  return unknown(`no holder is known, but not every site has confirmed that; ${why}`);
}

function whyUnheld(facts: VerdictFacts): string {
  const { standing, ring, standby, failover } = facts;
  if (ring.spare < 0) return blockedText(ring.seen, facts) ?? quorumText(ring);
  const waiting = failover.obstacle === null ? null : unknownRevokeText(facts);
  if (waiting !== null) return waiting;
  if (standing === 'electing') return 'an election is in progress';
  return standby.length === 0
    ? withoutSuccessor(facts, 'no site is ready to take it')
    : 'no site has won an election yet';
}

/** While a ticket is on its way, its service is stopped on purpose, and for a moment no site holds it. */
function moveOf({ ticket, ring, holder }: VerdictFacts): MoveUnderWay | null {
  if (ring.spare < 0 || holder?.isThere === false) return null;
  const moves = ring.seen.flatMap((one) =>
    one.isThere && hasCurrentReport(one) ? (one.report?.moves ?? []) : [],
  );
  return moves.find((move) => move.ticket === ticket.ticket && move.to !== holder?.address) ?? null;
}

const isStuckAt = (found: SiteTicketReport | undefined): boolean =>
  found?.keeper?.awaitsCatchUp === true ||
  [...(found?.obstacles ?? []), ...(found?.warnings ?? [])].some((one) => ruleOf(one).pinsService);
