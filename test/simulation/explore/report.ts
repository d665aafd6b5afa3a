/** The text that `npm run explore` prints. */
import {
  HORIZON_MS,
  LONGER_STOP_BY_MS,
  QUIET_MS,
  SLOW_LOOK_MS,
  STOP_MS,
  TICKET_LINES,
} from './bounds.ts';
import type { Findings, Level, Search, Violation } from './explore.ts';
import { ALL_KINDS } from './faults.ts';

const seconds = (ms: number): string => `${String(ms / 1000)} s`;

export const boundsText = ({ faults, kinds = ALL_KINDS, part }: Search): string => `\
Ring:    sites A and B, arbitrator X; A holds the ticket; ${TICKET_LINES.join(', ')}
Stops:   ${seconds(STOP_MS.A)} at A, ${seconds(STOP_MS.B)} at B, ${seconds(LONGER_STOP_BY_MS)} more after longer-stop; a slow look takes ${seconds(SLOW_LOOK_MS)}
Faults:  up to ${String(faults)} of ${kinds.join(', ')}${part === undefined ? '' : `; part ${String(part.index)} of ${String(part.of)}`}
When:    after each change of a journal or a cluster, or ${seconds(QUIET_MS)} without one; a drop hits any one message
Horizon: ${seconds(HORIZON_MS)} after each fault; messages, journals and commits take no time
`;

export const levelText = ({ faults, states, schedules }: Level): string =>
  `faults <= ${String(faults)}: ${states.toLocaleString('en')} states, ${schedules.toLocaleString('en')} schedules`;

export const violationTitle = ({ text, faults }: Violation): string =>
  `${text} after: ${faults.join('; ')}`;

export const violationText = (violation: Violation): string =>
  `\n${violationTitle(violation)}\n${violation.story.join('\n')}\n`;

export function findingsText({ excused, violations }: Findings): string {
  const counts = Object.entries(excused).map(([name, count]) => `${name} ${String(count)}`);
  const titles = violations.map(
    (one) => `  ${violationTitle(one)} (schedules: ${String(one.count)})\n`,
  );
  return `
Schedules with an overlap under an exception: ${counts.sort().join(', ') || 'none'}
Violations: ${String(violations.length)}
${titles.join('')}`;
}
