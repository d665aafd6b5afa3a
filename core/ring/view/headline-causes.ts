/** Selects the findings that the first line of a ticket is about, so that the command below that line is no remedy for something else. */
import { quotedFault } from '../readiness/failover-outlook.ts';
import { failoverReadiness, otherSites } from '../readiness/ready-sites.ts';
import { isRefused } from '../readiness/reachability.ts';
import { concernsClients } from '../report/database-troubles.ts';
import { ticketIn } from '../report/member-report.ts';
import type { Trouble } from '../report/named-state.ts';
import type { Finding, Verdict } from './explanation.ts';
import { waitAt } from './gate-text.ts';
import { isUntied, serviceAt } from './service-state.ts';
import type { VerdictFacts } from './verdict-facts.ts';

type Test = (found: Finding) => boolean;

/** A member gives no vote or no report, or is not heard. */
const CONTACT: ReadonlySet<Trouble> = new Set([
  ...(['no-quorum', 'member-silent', 'one-way', 'port-closed', 'port-differs'] as const),
  ...(['key-refused', 'clock-skew', 'runs-twice', 'journal-unusable', 'report-missing'] as const),
  ...(['ticket-frozen', 'ticket-missing', 'revoke-unknown', 'abstaining'] as const),
  ...(['members-changing', 'config-differs', 'config-not-active'] as const),
]);

const isAboutContact: Test = ({ code, severity }) =>
  CONTACT.has(code) || (code.startsWith('witness-') && severity === 'error');

/** A site runs the service without the ticket, or could not stop it. */
const STOPS: ReadonlySet<Trouble> = new Set([
  ...(['still-stopping', 'stop-unconfirmed', 'resource-blocked', 'resource-unmanaged'] as const),
  ...(['granted-in-cluster', 'revoke-not-stored', 'no-guard', 'cib-not-written'] as const),
]);

/** The warnings that a first line names after "but", or in parentheses. */
const isFlaw: Test = (found) =>
  concernsClients(found) ||
  found.code.startsWith('resource-') ||
  found.code === 'disk-failed' ||
  found.code === 'definitions-differ';

/** A line without a complaint has no cause, and status shows no command below it. Its JSON has the remedy of any finding. */
export function causesOfHeadline(
  verdict: Verdict,
  facts: VerdictFacts,
  findings: readonly Finding[],
): readonly Finding[] {
  if (verdict.weight === 'good') return findings;
  const tests = verdict.text.startsWith('DANGER')
    ? [isRunningTwice(facts)]
    : [ofContact(verdict, facts), ofStops(verdict, facts), ofHolder(facts), ofStandbys(facts)];
  return findings.filter((found) => tests.some((isCause) => isCause(found)));
}

const isRunningTwice =
  ({ holder }: VerdictFacts): Test =>
  ({ code, severity, member }) =>
    code === 'resources-differ'
      ? severity === 'error'
      : STOPS.has(code) && member !== holder?.address;

function ofContact({ state }: Verdict, facts: VerdictFacts): Test {
  const { ring, holder, failover, locationFailover } = facts;
  const lacksVotes = [failover, locationFailover].some((outlook) =>
    ['no-quorum', 'unconfirmed'].includes(outlook?.obstacle?.cause ?? ''),
  );
  const isInDoubt = holder === null ? state === 'down' : isRefused(holder);
  return lacksVotes || isInDoubt || state === 'unknown' || ring.spare < 0
    ? isAboutContact
    : (found) =>
        holder?.latest?.problem?.code !== undefined &&
        found.member === holder.address &&
        isAboutContact(found);
}

function ofStops({ state }: Verdict, { ticket, holder, failover }: VerdictFacts): Test {
  const site = ticket.pause?.site ?? waitAt(holder, ticket)?.site;
  const isAnySite = state === 'stopping' || failover.obstacle?.cause === 'paused';
  return (found) =>
    site === undefined
      ? isAnySite && STOPS.has(found.code)
      : found.member === site && (STOPS.has(found.code) || found.code === 'member-silent');
}

/** The obstacles of the holder are causes only while the line says that its service has a fault, or that its state is unknown. */
function ofHolder(facts: VerdictFacts): Test {
  const { ticket, holder } = facts;
  if (holder === null) return () => false;
  const { state, weight } = serviceAt(holder, facts);
  const report = ticketIn(holder.report, ticket.ticket);
  const obstacles = report?.obstacles ?? [];
  const isImpaired = state !== 'up' || weight === 'notice' || isUntied(report);
  return (found) =>
    (weight === 'warning' && concernsClients(found)) ||
    (found.member === holder.address &&
      ((isFlaw(found) && (weight !== 'good' || !found.code.startsWith('resource-'))) ||
        (isImpaired && obstacles.some(({ code }) => code === found.code))));
}

/** If the line quotes one obstacle of a site, the other obstacles of that site are no causes. */
function ofStandbys(facts: VerdictFacts): Test {
  const { failover, locationFailover, standby, standing, ring } = facts;
  if (standing === 'revoked') return () => false;
  const quoted = quotedFault(failover, facts);
  if (quoted !== undefined)
    return ({ member, code, message }) =>
      member === quoted.member &&
      code === quoted.code &&
      quoted.message.includes(message.replace(/^this site\b/, ''));
  const isUnready = [failover, locationFailover].some((one) => one?.obstacle?.cause === 'no-site');
  const tests = otherSites(facts).map((site): Test => {
    const isThere: Test = ({ member }) => member === site.address;
    if (standby.includes(site.address)) return (found) => isThere(found) && isFlaw(found);
    const codes = new Set(failoverReadiness(site, facts).obstacles.map(({ code }) => code));
    return (found) =>
      isUnready &&
      (codes.has('target-silent')
        ? isAboutContact(found) && (isThere(found) || ring.ownFault !== null)
        : isThere(found) &&
          (codes.has(found.code) || (found.code === 'copy-unusable' && codes.has('copy-behind'))));
  });
  return (found) => tests.some((isCause) => isCause(found));
}
