/** What many seeds came to, for people and as JSON. */
import type { SeedReport } from './crew.ts';
import { SNAPSHOT_LOSSES } from '../database/ledger.ts';
import { seedText } from '../themed-seed.ts';
import {
  addExcused,
  emptyExceptionTable,
  exceptionLines,
  type ExceptionTable,
} from './exception-table.ts';
import { keepCommand } from './keep.ts';
import { seedOption } from './story.ts';
import type { DirectedReport } from './directed.ts';

export interface Summary {
  readonly from: number;
  /** Of the plans played before the seeds. */
  directed: DirectedReport;
  /** Without a theme. */
  seeds: number;
  /** Of themes, between them. */
  themed: number;
  simulatedMs: number;
  /** Processor time of the seeds, of all threads together. */
  busyMs: number;
  /** The same of the whole run. */
  processorMs: number;
  wallMs: number;
  readonly counts: Record<string, number>;
  /** Of the seeds, with and without a theme. */
  readonly exceptions: ExceptionTable;
  readonly broken: SeedReport[];
}

const HOUR_MS = 3_600_000;
const YEAR_MS = 365.25 * 24 * HOUR_MS;

export const emptySummary = (from: number): Summary => ({
  from,
  directed: { played: 0, broken: [], scenes: [] },
  seeds: 0,
  themed: 0,
  simulatedMs: 0,
  busyMs: 0,
  processorMs: 0,
  wallMs: 0,
  counts: {},
  exceptions: emptyExceptionTable(),
  broken: [],
});

export function addReport(summary: Summary, report: SeedReport): void {
  if (report.of.theme === null) summary.seeds += 1;
  else summary.themed += 1;
  summary.simulatedMs += report.simulatedMs;
  for (const [what, count] of Object.entries(report.counts))
    summary.counts[what] = (summary.counts[what] ?? 0) + count;
  addExcused(summary.exceptions, report.excused);
  if (report.violations.length > 0) summary.broken.push(report);
}

const hoursPerMinute = ({ simulatedMs, busyMs }: Summary): number =>
  simulatedMs / HOUR_MS / (busyMs / 60_000);

/** One line while it runs. */
export const progressText = (summary: Summary, wanted: number): string =>
  `${String(summary.seeds || summary.themed)} of ${String(wanted)} seeds, ` +
  `${years(summary)} simulated, ${String(summary.broken.length)} broken, ` +
  `${(summary.wallMs / 1000).toFixed(0)} s`;

/** Those without a theme first. */
export const inOrder = (broken: readonly SeedReport[]): SeedReport[] =>
  [...broken].sort(
    (a, b) => (a.of.theme ?? '').localeCompare(b.of.theme ?? '') || a.of.seed - b.of.seed,
  );

export function summaryText(summary: Summary): string {
  const { from, directed, seeds, themed, wallMs, processorMs, counts } = summary;
  const range = `seeds ${String(from)} to ${String(from + seeds - 1)}: ${String(seeds)} seeds, `;
  const lost = counts[SNAPSHOT_LOSSES] ?? 0;
  const sorted = Object.entries(counts).sort(([a], [b]) => (a < b ? -1 : 1));
  return [
    `directed plans: ${String(directed.played)}`,
    `scenes: ${String(directed.scenes.length)}`,
    `seeds of themes: ${String(themed)}`,
    `${seeds === 0 ? '' : range}${years(summary)} simulated in ${(wallMs / 1000).toFixed(0)} s`,
    `speed: ${hoursPerMinute(summary).toFixed(0)} simulated hours per minute and processor`,
    `processor time: ${(processorMs / 60_000).toFixed(1)} minutes, directed plans included`,
    `seen: ${sorted.map(([what, count]) => `${what} ${String(count)}`).join(', ')}`,
    ...('commits' in counts ? [`${SNAPSHOT_LOSSES}: ${String(lost)}`] : []),
    ...exceptionLines(summary.exceptions),
    ...violationsText(summary),
    '',
  ].join('\n');
}

/** What was broken, and where: a line for each checker that found something. */
function violationsText({ directed, broken }: Summary): string[] {
  const found = new Map<string, string[]>();
  const note = (where: string, checker: string | undefined): void => {
    if (checker !== undefined) found.set(checker, [...(found.get(checker) ?? []), where]);
  };
  for (const { story, violations } of directed.broken) note(story.name, violations[0]?.checker);
  for (const { of, violations } of inOrder(broken)) note(seedText(of), violations[0]?.checker);
  for (const { name, broken: text } of directed.scenes)
    if (text !== null) found.set(`the scene ${name}`, [text]);
  if (found.size === 0) return ['violations: none'];
  const lines = [...found].map(
    ([checker, where]) => `violations of ${checker}: ${where.join(', ')}`,
  );
  const [first] = inOrder(broken);
  if (first === undefined) return lines;
  return [...lines, `to shrink and keep each: ${keepCommand(seedOption(first.of))}`];
}

const years = ({ simulatedMs }: Summary): string =>
  `${(simulatedMs / HOUR_MS).toFixed(1)} hours (${(simulatedMs / YEAR_MS).toFixed(4)} years)`;

export const summaryJson = (summary: Summary): string =>
  `${JSON.stringify({
    from: summary.from,
    seeds: summary.seeds,
    themedSeeds: summary.themed,
    simulatedHours: summary.simulatedMs / HOUR_MS,
    simulatedYears: summary.simulatedMs / YEAR_MS,
    wallSecs: summary.wallMs / 1000,
    processorSecs: summary.processorMs / 1000,
    hoursPerMinutePerCore: hoursPerMinute(summary),
    counts: summary.counts,
    exceptions: Object.fromEntries(summary.exceptions),
    directedPlans: summary.directed.played,
    brokenPlans: summary.directed.broken.map(({ story, violations }) => ({
      plan: story.name,
      violations,
    })),
    brokenScenes: summary.directed.scenes.filter((scene) => scene.broken !== null),
    violations: summary.broken.map(({ of, violations }) => ({ ...of, violations })),
  })}\n`;
