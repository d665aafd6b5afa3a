// The program behind `npm run sim`: many seeds, or one plan in full.
import { violationLine } from '../checkers/checker.ts';
import { tryPredictions } from '../predictions/many-predictions.ts';
import { tryPrediction } from '../predictions/try-prediction.ts';
import { runPlan } from '../run-seed.ts';
import { scenarioNamed } from '../scenarios/all.ts';
import { playScene, sceneNamed, type Scene } from '../scenarios/scenes.ts';
import { planWith } from '../shrink.ts';
import type { ThemedSeed } from '../themed-seed.ts';
import { traceHead } from '../trace.ts';
import { brokenRule } from './broken-rules.ts';
import { isCrewMember, serveCrew } from './crew.ts';
import { planText } from './explain.ts';
import { keepSeed } from './keep.ts';
import { runMany, tellBroken } from './many.ts';
import { isPlanFile, readOptions, usage, type SimulatorOptions } from './options.ts';
import { storyOfFile, storyOfScenario, storyOfSeed, type Story } from './story.ts';

const EXIT_USAGE = 2;

async function main(argv: readonly string[]): Promise<number> {
  const options = readOptions(argv);
  if (options === 'help') return print(usage, 0);
  if ('wrong' in options) {
    process.stderr.write(`error: ${options.wrong}\n\n${usage}`);
    return EXIT_USAGE;
  }
  switch (options.mode) {
    case 'one':
      return runOne(options);
    case 'seeds':
      return runMany(options);
    case 'predictions':
      return runPredictions(options);
  }
}

async function runPredictions({
  from,
  count,
  isTraced,
  outputFormat,
}: Extract<SimulatorOptions, { mode: 'predictions' }>): Promise<number> {
  if (isTraced) {
    const lines = [traceHead];
    const outcome = await tryPrediction(from, (line) => lines.push(line));
    return print(
      `${[...lines, JSON.stringify(outcome)].join('\n')}\n`,
      Number(outcome.kind === 'wrong'),
    );
  }
  const summary = await tryPredictions(from, count);
  const { seeds, right, rightWhileAiling, medianShare, wrong } = summary;
  const code = Number(right < count);
  if (outputFormat === 'json') return print(`${JSON.stringify(summary)}\n`, code);
  const told = `${String(seeds)} seeds from ${String(from)}: ${String(right)} predictions were right (${String(rightWhileAiling)} under a fault), ${String(wrong.length)} wrong; the median failover took ${(100 * medianShare).toFixed(0)} % of the predicted time`;
  return print(`${[...wrong, told].join('\n')}\n`, code);
}

async function runOne(options: Extract<SimulatorOptions, { mode: 'one' }>): Promise<number> {
  const { what, only, isTraced, keepIn, outputFormat } = options;
  const scene = typeof what === 'string' ? sceneNamed(what) : null;
  if (scene !== null) return runScene(scene, outputFormat);
  const story = storyOf(what);
  const plan = only === null ? story.plan : planWith(story.plan, only);
  const isText = outputFormat === 'text';
  if (isText) process.stdout.write(planText(story, only));
  const lines: string[] = [];
  const onLine = (line: string): void => {
    lines.push(line);
  };
  const { violations, counts, excused, simulatedMs } = await runPlan(
    plan,
    isTraced ? { onLine } : {},
  );
  const [first] = violations;
  const code = first === undefined ? 0 : 1;
  if (first !== undefined && keepIn !== null && story.keptAs !== null) {
    keepSeed(keepIn, story.keptAs, first);
    await tellBroken([story], options);
    return code;
  }
  if (!isText) {
    const trace = isTraced ? { trace: lines } : {};
    return print(
      `${JSON.stringify({ plan, violations, counts, excusedMs: excused, simulatedMs, ...trace })}\n`,
      code,
    );
  }
  const told = isTraced ? [traceHead, ...lines] : violations.map(violationLine);
  const end =
    first === undefined
      ? `no promise was broken in ${String(simulatedMs / 1000)} s`
      : `broken: ${brokenRule(first.checker)}`;
  const overlaps = Object.entries(excused).map(
    ([name, forMs]) => `the exception ${name} covered an overlap of ${(forMs / 1000).toFixed(1)} s`,
  );
  return print(`${[...told, '', ...overlaps, end].join('\n')}\n`, code);
}

function storyOf(what: ThemedSeed | string): Story {
  if (typeof what !== 'string') return storyOfSeed(what);
  return isPlanFile(what) ? storyOfFile(what) : storyOfScenario(scenarioNamed(what));
}

async function runScene(
  scene: Scene,
  outputFormat: SimulatorOptions['outputFormat'],
): Promise<number> {
  const { name, story } = scene;
  const broken = await playScene(scene, 0);
  const code = broken === null ? 0 : 1;
  if (outputFormat === 'json') return print(`${JSON.stringify({ name, broken })}\n`, code);
  const end = broken === null ? 'no promise was broken' : `broken: ${broken}`;
  return print(`scene ${name}\n${story}\n\n${end}\n`, code);
}

const print = (text: string, code: number): Promise<number> =>
  new Promise((resolve) => {
    process.stdout.write(text, () => {
      resolve(code);
    });
  });

if (isCrewMember) serveCrew();
else {
  // A reader that has gone (`npm run sim | head`) ends nothing.
  for (const out of [process.stdout, process.stderr]) out.on('error', () => undefined);
  void main(process.argv.slice(2)).then((code) => process.exit(code));
}
