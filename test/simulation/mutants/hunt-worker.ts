// What a mutant is bundled into: runs its seeds and its directed plans, and tells what the checkers saw.
import { parentPort } from 'node:worker_threads';
import { allCheckers } from '../checkers/all.ts';
import { assertions } from '../checkers/assertions.ts';
import type { CheckerKind, Violation } from '../checkers/checker.ts';
import { type Search, explore } from '../explore/explore.ts';
import { violationTitle } from '../explore/report.ts';
import type { Plan } from '../../../site/simulation/plan.ts';
import { runPlan } from '../run-seed.ts';
import { scenarioNamed } from '../scenarios/all.ts';
import { playScene, sceneNamed, type Scene } from '../scenarios/scenes.ts';
import { planOfSeed } from '../themed-seed.ts';
import { playWorstDay, WORST_DAY_THEME } from '../worst-day/play.ts';

export interface Hunt {
  readonly scenarios: readonly string[];
  readonly theme: string | null;
  readonly seeds: number;
  readonly firstSeed: number;
  /** null: the simulator hunts it, not the explorer. */
  readonly search: Search | null;
  /** Every seed is run, to see how many catch it; else up to the first that does. */
  readonly areAllRun: boolean;
  /** null: all. */
  readonly checkers: readonly string[] | null;
  /** null: assertions are off. */
  readonly claim: string | null;
  readonly isTraced: boolean;
}

export interface Catches {
  /** The first of the seeds; null: it survived them. */
  readonly first: Catch | null;
  /** How many of the seeds that were run. */
  readonly count: number;
  /** Directed plans in which nobody saw it. */
  readonly missed: readonly string[];
}

export interface Catch {
  /** Of the explorer: the number of faults. */
  readonly seed: number;
  readonly violation: Violation;
  /** The last lines of the trace; none unless asked for. */
  readonly trace: readonly string[];
}

const TRACE_LINES_MAX = 120;

async function hunt(asked: Hunt): Promise<Catches> {
  const { theme, seeds, search, areAllRun, scenarios } = asked;
  if (search !== null) return huntWithExplorer(search, asked.isTraced);
  let first: Catch | null = null;
  let count = 0;
  for (let tried = 0; tried < seeds && (areAllRun || first === null); tried += 1) {
    const seed = (asked.firstSeed + tried) % seeds;
    const seen = await seeSeed(seed, theme, asked);
    if (seen === null) continue;
    first ??= { seed, ...seen };
    count += 1;
  }
  const missed: string[] = [];
  for (const name of scenarios) if ((await seeNamed(name, asked)) === null) missed.push(name);
  return { first, count, missed };
}

function huntWithExplorer(search: Search, isTraced: boolean): Catches {
  const { violations } = explore({ ...search, isFirstEnough: true });
  const found = violations.find(({ isReproduced }) => isReproduced);
  if (found === undefined) return { first: null, count: 0, missed: [] };
  const violation = { atMs: 0, checker: 'explorer', text: violationTitle(found) };
  const trace = isTraced ? found.story : [];
  return { first: { seed: found.faults.length, violation, trace }, count: 1, missed: [] };
}

type Seen = Omit<Catch, 'seed'> | null;

async function seeSeed(seed: number, theme: string | null, asked: Hunt): Promise<Seen> {
  if (theme === WORST_DAY_THEME) {
    const [violation] = (await playWorstDay(seed)).violations;
    return violation === undefined ? null : { violation, trace: [] };
  }
  const scene = theme === null ? null : sceneNamed(theme);
  return scene === null ? see(planOfSeed({ seed, theme }), asked) : seeScene(scene, seed);
}

function seeNamed(name: string, asked: Hunt): Promise<Seen> {
  const scene = sceneNamed(name);
  return scene === null ? see(scenarioNamed(name).plan, asked) : seeScene(scene, 0);
}

async function seeScene(scene: Scene, seed: number): Promise<Seen> {
  const text = await playScene(scene, seed);
  return text === null ? null : { violation: { atMs: 0, checker: 'scene', text }, trace: [] };
}

async function see(plan: Plan, asked: Hunt): Promise<Seen> {
  const { claim } = asked;
  const checkers = claim === null ? rulesOf(asked) : [assertions];
  const trace: string[] = [];
  const onLine = (line: string): void => {
    trace.push(line);
  };
  const options = { checkers, ...(asked.isTraced ? { onLine } : {}) };
  const { violations } = await runPlan(plan, options);
  const violation = violations.find(({ text }) => claim === null || text.endsWith(claim));
  return violation === undefined ? null : { violation, trace: trace.slice(-TRACE_LINES_MAX) };
}

const rulesOf = (asked: Hunt): readonly CheckerKind[] =>
  allCheckers.filter((one) => one !== assertions && (asked.checkers?.includes(one.name) ?? true));

parentPort?.on('message', (asked: Hunt) => {
  void hunt(asked).then((caught) => {
    parentPort?.postMessage(caught);
  });
});
