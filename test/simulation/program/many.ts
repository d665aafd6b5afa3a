/** Runs directed plans, then seeds in numbers, and explains what broke. */
import { violationLine, type Violation } from '../checkers/checker.ts';
import { createCrew } from './crew.ts';
import { playDirected } from './directed.ts';
import { explanationText, retell } from './explain.ts';
import { awaitInterruption, EXIT_INTERRUPTED } from './interruption.ts';
import { keepPlan, keepSeed } from './keep.ts';
import { BROKEN_MAX, type SimulatorOptions } from './options.ts';
import { createProgress } from './progress.ts';
import { keptAs, storyOfSeed, type Story } from './story.ts';
import { planWith } from '../shrink.ts';
import { seedsFrom, seedsOfTheme, seedText, type ThemedSeed } from '../themed-seed.ts';
import {
  addReport,
  emptySummary,
  inOrder,
  summaryJson,
  summaryText,
  type Summary,
} from './summary.ts';

/** Broken plans that are shrunk and told, directed ones first; more are only named. */
const EXPLAINED_MAX = 3;
const EXPLAINED_DIRECTED_MAX = 2;

export type ManyOptions = Extract<SimulatorOptions, { mode: 'seeds' }>;

/** Resolves with the exit code. */
export async function runMany(options: ManyOptions): Promise<number> {
  const { from, jobs, count, theme = null, keepIn, outputFormat } = options;
  const isText = outputFormat === 'text';
  const stop = awaitInterruption({
    on: (signal, call) => process.on(signal, call),
    exit: (code) => process.exit(code),
  });
  if (isText) process.stdout.write(headText(options));
  const startedAtMs = performance.now();
  const summary = emptySummary(from);
  const progress = createProgress(process.stderr, count);
  if (theme === null)
    summary.directed = await playDirected(stop.isAsked, ({ story, violations: [first] }) => {
      if (first !== undefined) progress.say(`${story.name}: ${violationLine(first).trim()}`);
    });
  const directedMs = processorMs();
  const seeds = theme === null ? seedsFrom(from) : seedsOfTheme(theme, from);
  let left = count;
  const next = (): ThemedSeed | null => {
    if (stop.isAsked() || summary.broken.length >= BROKEN_MAX) return null;
    const { value } = seeds.next();
    // Those of themes come on top of what was asked for, the last one behind the last seed.
    if (value.theme === theme) left -= 1;
    return left < 0 ? null : value;
  };
  await createCrew(process.argv[1] ?? '', jobs).run(next, (report) => {
    addReport(summary, report);
    summary.wallMs = performance.now() - startedAtMs;
    summary.processorMs = processorMs();
    summary.busyMs = summary.processorMs - directedMs;
    const [first] = report.violations;
    if (first !== undefined) {
      progress.say(`${seedText(report.of)}: ${violationLine(first).trim()}`);
      if (keepIn !== null) keepSeed(keepIn, keptAs(report.of), first);
    }
    progress.update(summary);
  });
  progress.end();
  process.stdout.write(isText ? summaryText(summary) : summaryJson(summary));
  const broken = brokenStories(summary);
  await tellBroken(broken, options);
  const isSceneBroken = summary.directed.scenes.some((scene) => scene.broken !== null);
  if (broken.length > 0 || isSceneBroken) return 1;
  return stop.isAsked() ? EXIT_INTERRUPTED : 0;
}

function headText({ from, jobs, ...options }: ManyOptions): string {
  const head = `from seed ${String(from)}, ${String(jobs)} at a time`;
  const theme = options.theme === undefined ? '' : ` --theme ${options.theme}`;
  return `${head}; the same again: npm run sim -- --seeds ${String(options.count)}${theme} --from ${String(from)}\n`;
}

/** What this process has used so far, whatever else the machine does. */
function processorMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

/** Explains the first of them; all that are to be kept are shrunk. */
export async function tellBroken(
  broken: readonly Story[],
  { keepIn, outputFormat }: Pick<ManyOptions, 'keepIn' | 'outputFormat'>,
): Promise<void> {
  const out = outputFormat === 'text' ? process.stdout : process.stderr;
  for (const [place, story] of broken.entries()) {
    const { name, keptAs, plan } = story;
    const isExplained = place < EXPLAINED_MAX;
    const isKept = keepIn !== null && keptAs !== null;
    if (!isExplained && !isKept) continue;
    const told = await retell(story);
    if (isKept && told !== null)
      keepPlan(keepIn, keptAs, planWith(plan, told.kept), told.violation);
    if (!isExplained) continue;
    out.write(
      told === null
        ? `\n${name} broke a promise, but not when it was run again\n`
        : explanationText(told),
    );
  }
}

/** The order in which they are explained. */
function brokenStories({ directed, broken }: Summary): Story[] {
  const plans = worstFirst(directed.broken).map(({ story }) => story);
  const seeds = worstFirst(inOrder(broken)).map(({ of }) => storyOfSeed(of));
  return [
    ...plans.slice(0, EXPLAINED_DIRECTED_MAX),
    ...seeds,
    ...plans.slice(EXPLAINED_DIRECTED_MAX),
  ];
}

/** A ticket that nobody holds in the end says less of a rule than a word that was broken. */
function worstFirst<T extends { readonly violations: readonly Violation[] }>(
  found: readonly T[],
): T[] {
  const isLate = ({ violations: [first] }: T): boolean => first?.checker === 'liveness';
  return [...found.filter((one) => !isLate(one)), ...found.filter(isLate)];
}
