/** Runs `geo status --check`, which answers as a plugin of Nagios or Icinga does. */
import { renderProblem, type Problem } from '../../../base/problem.ts';
import type { Level } from '../../../ring/view/explanation.ts';
import { withNames } from '../../../ring/view/member-names.ts';
import { printJson, type Terminal } from '../../terminal/terminal.ts';
import type { ShownStatus, TicketVerdict } from '../ring-queries/shown-status.ts';
import { oneLine } from '../output/problem-lines.ts';

/** The exit code is the index. */
const STATES = ['OK', 'WARNING', 'CRITICAL', 'UNKNOWN'] as const;
type State = (typeof STATES)[number];

/** A service that is known to be down matters more than one of which nothing is known. */
const WORST_FIRST: readonly State[] = ['CRITICAL', 'UNKNOWN', 'WARNING', 'OK'];

function stateOf({ level = 'unknown', weight }: TicketVerdict): State {
  if (level === 'unknown') return 'UNKNOWN';
  if (level === 'down' || weight === 'error') return 'CRITICAL';
  return level === 'unprotected' || weight === 'warning' ? 'WARNING' : 'OK';
}

const LEVELS: readonly Level[] = ['protected', 'unprotected', 'down', 'unknown'];

/** The first line has the worst ticket, and the number of tickets at each level as performance data. */
export function printCheck(
  { verdicts, readiness }: Pick<ShownStatus, 'verdicts' | 'readiness'>,
  { problems, isJson }: { readonly problems: readonly Problem[]; readonly isJson: boolean },
  terminal: Terminal,
): number {
  const sorted = WORST_FIRST.flatMap((state) => verdicts.filter((one) => stateOf(one) === state));
  const [worst] = sorted;
  const state = worst === undefined ? 'UNKNOWN' : stateOf(worst);
  if (isJson) {
    printJson(terminal, { state, verdicts, findings: problems });
    return STATES.indexOf(state);
  }
  const names = readiness?.memberNames ?? {};
  const [first = 'no tickets are configured', ...others] = [
    ...sorted.map(({ ticket, text }) => `${ticket} ${withNames(names, text)}`),
    ...problems.map((found) => renderProblem(found)),
    // A bar would begin the performance data.
  ].map((line) => oneLine(line).replaceAll('|', '/'));
  const counts = LEVELS.map((level) => {
    const count = verdicts.filter((one) => (one.level ?? 'unknown') === level).length;
    return `${level}=${String(count)}`;
  });
  terminal.out([`${state}: ${first} | ${counts.join(' ')}`, ...others, ''].join('\n'));
  return STATES.indexOf(state);
}
