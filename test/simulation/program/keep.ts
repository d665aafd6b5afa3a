/** Keeps a failing seed and its shrunk plan, so that the tests replay them. */
import { createHash } from 'node:crypto';
import { appendFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Violation } from '../checkers/checker.ts';
import { keptPlanText } from '../kept-plan.ts';
import type { Plan } from '../../../site/simulation/plan.ts';

/** Beside the file with the seeds. */
const PLANS_DIR = 'kept-plans';

const foundText = ({ checker, text }: Violation): string => `${checker}: ${text}`;

/** Shrinks the seed that these options name, and keeps it. */
export const keepCommand = (option: string): string =>
  `npm run sim -- ${option} --keep test/simulation/seeds.txt`;

/** Adds the seed's line to the file, unless it has one already. */
export function keepSeed(path: string, keptAs: string, violation: Violation): void {
  const kept = existsSync(path) ? readFileSync(path, 'utf8') : '';
  const isKnown = kept.split('\n').some((line) => line.startsWith(`${keptAs} `));
  if (!isKnown) appendFileSync(path, `${keptAs} ${foundText(violation)}\n`);
}

/** Nothing before the violation changes if the faults end just after it, and the rest of the hour only costs time. */
function endedAfter({ atMs }: Violation, plan: Plan): Plan {
  const savedMs = Math.max(0, plan.faultsUntilMs - Math.ceil(atMs) - 1000);
  const faultsUntilMs = plan.faultsUntilMs - savedMs;
  const items = plan.items.filter((item) => item.atMs < faultsUntilMs);
  return savedMs === 0
    ? plan
    : { ...plan, faultsUntilMs, endsAtMs: plan.endsAtMs - savedMs, items };
}

/** Writes the plan into a file of its own; the same seed may break another promise another day. */
export function keepPlan(seedsPath: string, keptAs: string, plan: Plan, found: Violation): void {
  const dir = join(dirname(seedsPath), PLANS_DIR);
  const text = keptPlanText({ found: foundText(found), ...endedAfter(found, plan) });
  const digest = createHash('sha256').update(text).digest('hex').slice(0, 8);
  mkdirSync(dir, { recursive: true });
  writeFileSync(join(dir, `${keptAs.replace(' ', '-')}-${digest}.json`), text);
}
