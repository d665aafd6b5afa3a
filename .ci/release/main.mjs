// `npm run test:release [PART...]`: the gate, which runs everything that a release must pass. Its inputs are fixed.
import { execFileSync } from 'node:child_process';
import { readFileSync, rmSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { groupsMount, interruptionSignal } from '../isolated.mjs';
import { build, install } from '../prepare.mjs';
import { parts } from './parts.mjs';
import { formatResults, resultsIn } from './results.mjs';
import { runPart } from './run-part.mjs';
import { schedule } from './schedule.mjs';

/** It only ends a part that hangs. One in the background may last nearly as long as the gate. */
const LIMIT_MS = 150 * 60_000;
const SHOWN_LINES = 150;
const names = parts.map(({ name }) => name);
const usage = `Usage: npm run test:release [PART...]

Parts: ${names.join(' ')}
Without a PART, it runs the parts that have no result for this commit yet. test/README.md describes them.`;

const git = (...args) => execFileSync('git', args, { encoding: 'utf8' }).trim();
const say = (text) => console.log(`test:release: ${text}`);
/** The name of the folder for the results. */
const checkout = () => (git('status', '--porcelain') === '' ? git('rev-parse', 'HEAD') : 'changed');

async function main(named) {
  groupsMount();
  // The search sets these.
  for (const name of ['GEOBOOTH_SEED', 'GEOBOOTH_FAULTS', 'UPDATE']) delete process.env[name];
  const tested = checkout();
  const folder = join('dist-release', tested);
  if (tested === 'changed') rmSync(folder, { recursive: true, force: true });
  const stored = resultsIn(folder);
  const chosen = parts.filter(({ name }) => named.length === 0 || named.includes(name));
  const outcomes = new Map(named.length > 0 ? [] : names.map((name) => [name, stored.get(name)]));
  const left = chosen.filter(({ name }) => outcomes.get(name) === undefined);
  say(`running ${left.length} of ${chosen.length} parts. Results and logs are in ${folder}.`);
  install(left.flatMap(({ installs }) => installs));
  const interruption = interruptionSignal();
  const run = async (part) => {
    const log = join(folder, `${part.name}${stored.get(part.name) ? '.again' : ''}.log`);
    if (!interruption.aborted) {
      // A part on another Node has rebuilt the programs.
      build();
      rmSync(log, { force: true });
      say(`${part.name}: started`);
    }
    const outcome = await runPart(part, { log, limitMs: LIMIT_MS, interruption });
    if (checkout() !== tested) outcome.result = 'tree changed';
    outcomes.set(part.name, outcome);
    stored.keep(outcome);
    if (['failed', 'timed out'].includes(outcome.result))
      console.log(readFileSync(log, 'utf8').split('\n').slice(-SHOWN_LINES).join('\n'));
    if (outcome.result !== 'not run') say(`${part.name}: ${outcome.result}`);
  };
  await schedule(left, { capacity: availableParallelism(), run });
  const all = chosen.map(({ name }) => outcomes.get(name));
  console.log(`\n${formatResults(all)}`);
  return all.every(({ result }) => result === 'passed') ? 0 : 1;
}

const args = process.argv.slice(2);
const unknown = args.find((arg) => !names.includes(arg));
if (args.some((arg) => ['--help', '-h'].includes(arg))) {
  console.log(usage);
} else if (unknown !== undefined) {
  console.error(`test:release: unknown part "${unknown}"\n\n${usage}`);
  process.exitCode = 2;
} else {
  process.exitCode = await main(args).catch((error) => {
    console.error(`test:release: ${error.message}`);
    return 1;
  });
}
