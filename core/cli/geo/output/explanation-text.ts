/** Formats the explanation of a ticket and the readiness of its ring as text. */
import { spanText } from '../../../base/span.ts';
import { stepText } from '../../../ring/view/headline-without-daemon.ts';
import { isWitnessAddress } from '../../../ring/config/witness-address.ts';
import type { Explanation, ReportedFinding, Readiness } from '../../../ring/view/explanation.ts';
import { withNames } from '../../../ring/view/member-names.ts';
import { locationText, outlookText } from '../../../ring/view/outlook-text.ts';
import { NO_QUORUM_NEEDED, toleranceText } from '../../../ring/view/tolerance.ts';
import { localTimeText } from '../../../host/local-time.ts';
import { folded, foldedCommand } from '../../terminal/wrap-lines.ts';
import { printable } from '../../terminal/terminal.ts';
import { plain } from './colours.ts';
import { problemLines } from './problem-lines.ts';
import { isProminent } from './prominent-findings.ts';

/** The output of `geo booth ticket explain`: the line of `geo status`, and what is behind it. */
export function renderExplanation(of: Explanation): string {
  const { ticket, verdict, summary, since, findings, next, holder } = of;
  const origin =
    since === null
      ? []
      : [`since ${localTimeText(since.epochMs)}: ${since.message} (event ${since.eventId})`];
  const { memberNames: names = {} } = of;
  // While the service runs as it should, a command alone would not say what it is good for: the problems below do.
  const step = verdict?.weight === 'good' ? null : next;
  const isSummarized =
    verdict !== undefined &&
    (of.unknownSinceEpochMs !== undefined || summary.endsWith(verdict.text));
  const lines = [
    ...(verdict === undefined ? [] : [folded(`${ticket}  ${withNames(names, verdict.text)}`, 2)]),
    ...(step === null ? [] : [foldedCommand(`  ${stepText(step, names)}`, 4)]),
    ...(verdict === undefined && step === null ? [] : ['']),
    ...[
      ...(isSummarized ? [] : [summary]),
      ...origin,
      ...(of.resources ?? []).map(({ id, state }) => `at ${holder ?? ''}: ${id} ${state}`),
      ...(of.unknownSinceEpochMs === undefined ? outlookLines(of) : []),
    ].map((line) => folded(withNames(names, line), 2)),
    ...(findings.length === 0
      ? []
      : ['', ...problemLines(findings, plain, [{ ticket, holder, next: step }], names)]),
  ];
  return printable(lines.map((line) => `${line}\n`).join(''));
}

/** Which sites can take the ticket, and what would happen if its holder died now. */
export function outlookLines({
  holder,
  standbySites,
  failover,
  locationFailover,
  headroomMs,
}: Pick<
  Explanation,
  'holder' | 'standbySites' | 'failover' | 'locationFailover' | 'headroomMs'
>): readonly string[] {
  if (holder === null)
    return [`sites that can take the ticket: ${standbySites.join(', ') || 'none'}`];
  if (failover === undefined)
    return [`sites that can take over: ${standbySites.join(', ') || 'none'}`];
  return [
    outlookText(holder, failover),
    ...(locationFailover === undefined ? [] : [locationText(locationFailover)]),
    ...(headroomMs === undefined
      ? []
      : [`the worst recent renewal of its short lease had ${spanText(headroomMs)} to spare`]),
  ];
}

/** One line per finding, with the command that helps on the next line. */
const findingLines = (findings: readonly ReportedFinding[]): readonly string[] =>
  findings.flatMap(({ state, weight, member, message, next }) => [
    `  ${weight}: ${state}${member === null ? '' : ` at ${member}`}: ${message}`,
    ...(next === null ? [] : [`    ${stepText({ member, command: next })}`]),
  ]);

/** The lines of `geo booth status --full`: members, then tickets, then all findings. */
export const readinessLines = (of: Readiness): readonly string[] => [
  marginText(of),
  ...of.peers.map(peerLine),
  ...of.tickets.map(
    ({ ticket, standbySites, failover }) =>
      `${ticket}: ${(failover?.unreadySites ?? failover?.sites ?? standbySites).join(', ') || 'no site'} can take over`,
  ),
  ...findingLines(of.findings),
];

/** The worst finding, those that every status shows, and the number of others; empty: no errors or warnings. */
export function troubleLines(of: Readiness): readonly string[] {
  const errors = of.findings.filter(({ weight }) => weight === 'error');
  const warnings = of.findings.filter(({ weight }) => weight === 'warning');
  const [worst, ...others] = [...errors, ...warnings];
  if (worst === undefined) return [];
  const loud = others.filter(isProminent);
  const count = others.length - loud.length;
  const more = count === 0 ? '' : ` (and ${String(count)} more: geo booth status --full)`;
  const shown = [worst, ...loud].map((one) => ({ ...one, next: null }));
  return [marginText(of), `${findingLines(shown).join('\n')}${more}`];
}

function peerLine({
  address,
  isThere,
  isAssumed,
  isGeobooth,
  clock,
  ...of
}: Readiness['peers'][number]) {
  if (isWitnessAddress(address))
    return `${address}: witness, ${isThere ? 'reachable' : 'gives no vote'}`;
  const commit = of.commit === undefined ? '' : ` (${of.commit})`;
  const release =
    of.version === null
      ? isGeobooth
        ? 'geobooth'
        : 'booth'
      : `geobooth ${of.version}${commit}, protocol ${of.protocol ?? 'unknown'}`;
  const presence = isAssumed === true ? 'unknown' : isThere ? 'reachable' : 'unreachable';
  const facts = [presence, release];
  if (clock !== null) {
    const ahead = `${clock.aheadMs < 0 ? '' : '+'}${clock.aheadMs.toFixed(0)} ms`;
    const drift = clock.driftPpm === null ? '' : `, drift ${String(clock.driftPpm)} ppm`;
    facts.push(`clock ${ahead} (± ${clock.withinMs.toFixed(0)} ms${drift})`);
  }
  return `${address}: ${facts.join(', ')}`;
}

/** How many members can vote, and the loss of how many more the ring tolerates. */
export function marginText(ready: Readiness): string {
  const { members, present, spare, quorum, peers, needsQuorum = true } = ready;
  if (!needsQuorum)
    return `${String(present)} of ${String(members)} members take part; ${NO_QUORUM_NEEDED}`;
  const assumed = peers.filter(({ isAssumed }) => isAssumed === true);
  const head = `${String(present - assumed.length)} of ${String(members)} members can vote`;
  if (spare < 0)
    return `${head}, ${String(quorum)} are needed: this host can neither take nor renew an automatic ticket`;
  if (assumed.length > 0) {
    const unknown = assumed.map(({ address }) => address).join(' and ');
    return `${head}; unknown: ${unknown} (a booth daemon only answers sites that hold or request a ticket)`;
  }
  return `${head}: ${toleranceText(spare)}`;
}
