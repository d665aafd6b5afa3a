// `npm run search`: looks for new failures with new seeds. Unlike the gate, it gives another result each time.
import { randomInt } from 'node:crypto';
import { mkdirSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { groupsMount, interruptionSignal, runIsolated } from '../isolated.mjs';
import { build, install, onShippedNode } from '../prepare.mjs';
import { formatRecords, search } from './search.mjs';
import { computed, withDaemons } from './trials.mjs';

const FOLDER = 'dist-search';
/** It only ends a run that hangs. */
const LIMIT_MS = 60 * 60_000;
/** Leaves room for the seeds that follow the first one of a run. */
const SEED_SPACE = 2 ** 31;
const usage = `Usage: npm run search -- --minutes N [--only TEXT]

Tries new seeds of the simulator, new inputs for the parsers, and random orders of faults with real daemons.
After N minutes it finishes the runs that have begun. --only chooses the trials whose name contains TEXT.
It keeps the output of each failure in ${FOLDER}, and failing seeds in test/simulation/seeds.txt.

Exit codes: 0 nothing failed, 1 something did, 2 wrong arguments, 130 interrupted.`;

function readOptions() {
  const options = { minutes: { type: 'string' }, only: { type: 'string', default: '' } };
  const { minutes, only } = parseArgs({ options }).values;
  if (!(Number(minutes) > 0)) throw new Error('--minutes must be a number above 0');
  const chosen = (trials) => trials.filter(({ name }) => name.includes(only));
  // A short search does not reach all of the long trials, so each search begins with another one.
  const labs = chosen(withDaemons());
  labs.push(...labs.splice(0, randomInt(labs.length + 1)));
  const lanes = [
    { trials: chosen(computed()), isBackground: true },
    { trials: labs, isBackground: false },
  ].filter(({ trials }) => trials.length > 0);
  if (lanes.length > 0) return { minutes: Number(minutes), lanes };
  const names = [...computed(), ...withDaemons()].map(({ name }) => name);
  throw new Error(`"${only}" is in the name of no trial. The trials are:\n${names.join('\n')}`);
}

async function main({ minutes, lanes }) {
  groupsMount();
  install(['ci', 'release', 'machines']);
  build();
  mkdirSync(FOLDER, { recursive: true });
  const interruption = interruptionSignal();
  const endsAtMs = performance.now() + minutes * 60_000;
  const searchLane = ({ trials, isBackground }) =>
    search(trials, {
      folder: FOLDER,
      nextSeed: () => randomInt(SEED_SPACE),
      isOver: () => performance.now() >= endsAtMs,
      isInterrupted: () => interruption.aborted,
      say: (text) => console.log(`search: ${text}`),
      run: async (command, log) => {
        const signal = AbortSignal.any([interruption, AbortSignal.timeout(LIMIT_MS)]);
        const options = { env: onShippedNode, log, signal, isBackground };
        return (await runIsolated(command, options)).isPassed;
      },
    });
  const records = (await Promise.all(lanes.map(searchLane))).flat();
  console.log(`\n${formatRecords(records)}`);
  if (records.some(({ failure }) => failure !== null)) return 1;
  return interruption.aborted ? 130 : 0;
}

let options;
try {
  if (process.argv.includes('--help') || process.argv.includes('-h')) console.log(usage);
  else {
    options = readOptions();
    process.exitCode = await main(options);
  }
} catch (error) {
  console.error(`search: ${error.message}${options === undefined ? `\n\n${usage}` : ''}`);
  process.exitCode = options === undefined ? 2 : 1;
}
