/** Formats what is wrong with the ring and its tickets, with the commands that help. */
import { stepText } from '../../../ring/view/headline-without-daemon.ts';
import type { ReportedFinding, Readiness } from '../../../ring/view/explanation.ts';
import { withNames, type MemberNames } from '../../../ring/view/member-names.ts';
import { adviceLines } from '../../terminal/advice-lines.ts';
import { foldedCommand } from '../../terminal/wrap-lines.ts';
import { printable } from '../../terminal/terminal.ts';
import type { Paint } from './colours.ts';
import type { Severity } from '../../../base/problem.ts';

const loudest: readonly Severity[] = ['error', 'warning', 'notice'];

type Tickets = readonly Pick<Readiness['tickets'][number], 'ticket' | 'holder' | 'next'>[];

/**
 * The gravest first, and among equals those with a remedy; empty: nothing is wrong. `tickets`: what the lines above
 * suggest.
 */
export function problemLines(
  findings: readonly ReportedFinding[],
  paint: Paint,
  tickets: Tickets = [],
  names: MemberNames = {},
): readonly string[] {
  const causes = findings.filter((one, index) => !isRepeated(one, findings.slice(0, index)));
  const sorted = loudest.flatMap((weight) => {
    const equal = causes.filter((one) => one.weight === weight);
    return [
      ...equal.filter(({ next }) => next !== null),
      ...equal.filter(({ next }) => next === null),
    ];
  });
  return ['Problems:', 'Notes:'].flatMap((title) => {
    const own = sorted.filter(({ weight }) => (weight === 'notice') === (title === 'Notes:'));
    return own.length === 0
      ? []
      : [title, ...own.flatMap((one) => findingLines(one, paint, tickets, names))];
  });
}

/** Resources that need each other fail for one cause, and one command helps all of them. */
const isRepeated = (
  { next, state, member }: ReportedFinding,
  before: readonly ReportedFinding[],
): boolean =>
  next !== null &&
  before.some((one) => one.next === next && one.state === state && one.member === member);

function findingLines(
  of: ReportedFinding,
  paint: Paint,
  tickets: Tickets,
  names: MemberNames,
): readonly string[] {
  const { member, message, weight, next } = of;
  const isOther = tickets.some((one) => one.holder === member && isMovedAway(one, of));
  const or = isOther ? 'or, instead of the move, ' : '';
  const place = member === null || message.includes(member) ? '' : `${member}: `;
  return [
    ...adviceLines('  ', oneLine(withNames(names, `${place}${message}`)), 4).map((line) =>
      paint(weight, line),
    ),
    ...(next === null
      ? []
      : [foldedCommand(`    ${or}${stepText({ member, command: next }, names)}`, 6)]),
  ];
}

const serviceFaults: readonly ReportedFinding['state'][] = [
  'resource-failed',
  'resource-held-back',
  'ticket-standby',
  'nothing-tied',
  'resources-differ',
  'cluster-no-quorum',
];

/** A move brings the service back, and so does the remedy at the holder. */
const isMovedAway = ({ ticket, next }: Tickets[number], of: ReportedFinding): boolean =>
  ticket === of.ticket &&
  serviceFaults.includes(of.state) &&
  next?.command.startsWith('geo move ') === true;

export const oneLine = (text: string): string => printable(text.replaceAll(/\s+/g, ' '));
