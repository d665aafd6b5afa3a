/** The table of a mutant run: rule, mutant, the seed it was caught at, by which checker. */
import { hazardRows } from '../scenarios/hazard-rows.ts';
import type { Catches, Hunt } from './hunt-worker.ts';
import type { HuntReport } from './hunt.ts';

/** Within the seeds that it states, and in every directed plan of its own. */
export const isCaught = ({ mutant, catches }: HuntReport): boolean =>
  catches !== null &&
  catches.first !== null &&
  catches.first.seed < (mutant.seeds ?? Infinity) &&
  catches.missed.length === 0;

const RULE_WIDTH = 6;
const NAME_WIDTH = 37;
const SEEDS_WIDTH = 22;
const CHECKER_WIDTH = 18;

/** A row, as soon as its mutant's hunt is over. */
export function reportLine(report: HuntReport): string {
  const { mutant, hunt, catches, failure, tookMs } = report;
  const head = `${mutant.rule.padEnd(RULE_WIDTH)} ${mutant.name.padEnd(NAME_WIDTH)} `;
  const took = `${(tookMs / 1000).toFixed(1)} s`;
  if (catches === null) return `${head}NOT RUN: ${failure ?? 'for no reason known'}`;
  const { first, missed } = catches;
  if (mutant.search !== undefined)
    return first === null
      ? `${head}SURVIVED the explorer with ${String(mutant.search.faults)} faults, ${took}`
      : `${head}${`faults: ${String(first.seed)}`.padEnd(SEEDS_WIDTH)} ${'explorer'.padEnd(CHECKER_WIDTH)} ${took}, ${first.violation.text}`;
  const unseen = missed.length === 0 ? '' : `, SURVIVED the plans ${missed.join(', ')}`;
  const theme = hunt.theme === null ? '' : `, theme ${hunt.theme}`;
  if (first === null)
    return `${head}SURVIVED ${String(hunt.seeds)} seeds${theme}${unseen}, ${took}`;
  const isLate = first.seed >= mutant.seeds;
  const late = isLate ? `, SURVIVED the ${String(mutant.seeds)} seeds that it states` : '';
  const told = `${seedsText(hunt, catches).padEnd(SEEDS_WIDTH)} ${first.violation.checker.padEnd(CHECKER_WIDTH)}`;
  return `${head}${told} ${took}${theme}${late}${unseen}`;
}

/** The seed that caught it, of how many it may take; where all were run, how many did. */
const seedsText = ({ areAllRun, seeds }: Hunt, { first, count }: Catches): string =>
  areAllRun
    ? `${String(count)} of ${String(seeds)}, the first ${String(first?.seed)}`
    : `seed ${String(first?.seed)}, stated ${String(seeds)}`;

export const traceText = ({ catches }: HuntReport): string =>
  (catches?.first?.trace ?? []).map((line) => `  ${line}\n`).join('');

export function summaryLine(reports: readonly HuntReport[], wallMs: number): string {
  const caught = reports.filter(isCaught).length;
  const lost = reports.filter((report) => !isCaught(report)).map(({ mutant }) => mutant.name);
  const rest = lost.length === 0 ? '' : `; not caught as they state: ${lost.join(', ')}`;
  const plans = reports.reduce((sum, { hunt }) => sum + hunt.scenarios.length, 0);
  return `${String(caught)} of ${String(reports.length)} mutants caught within the seeds or faults they state, and in their ${String(plans)} directed plans, in ${(wallMs / 1000).toFixed(0)} s${rest}\n`;
}

const ROW_WIDTH = Math.max(...Object.keys(hazardRows).map((row) => row.length)) + 1;

/** The faults of booth that were reproduced, each with what brings it back here. */
export function rowsText(reports: readonly HuntReport[]): string {
  const caught = new Set(reports.filter(isCaught).map(({ mutant }) => mutant.name));
  const lines = Object.entries(hazardRows).map(([row, mutants]) => {
    const isAll = mutants.every((name) => caught.has(name));
    return `  ${row.padEnd(ROW_WIDTH)}${isAll ? 'caught ' : 'NOT CAUGHT '} ${mutants.join(', ')}\n`;
  });
  return `booth's faults, in the ring and with clients:\n${lines.join('')}`;
}

export function reportJson(reports: readonly HuntReport[], wallMs: number): string {
  const mutants = reports.map((report) => {
    const { mutant, hunt, catches, failure, tookMs } = report;
    const first = catches?.first ?? null;
    return {
      name: mutant.name,
      rule: mutant.rule,
      recreates: mutant.recreates,
      theme: hunt.theme,
      statedSeeds: mutant.seeds ?? null,
      search: hunt.search,
      seeds: hunt.seeds,
      scenarios: hunt.scenarios,
      isCaught: isCaught(report),
      seed: hunt.search === null ? (first?.seed ?? null) : null,
      caughtBySeeds: catches?.count ?? null,
      missedScenarios: catches?.missed ?? null,
      checker: first?.violation.checker ?? null,
      violation: first?.violation.text ?? null,
      failure,
      tookMs: Math.round(tookMs),
    };
  });
  return `${JSON.stringify({ mutants, wallMs: Math.round(wallMs) })}\n`;
}
