// What the search tries. A trial turns a seed into a command, and reads from its output how many runs have passed.
import { execFileSync } from 'node:child_process';

const KEPT_SEEDS = 'test/simulation/seeds.txt';

const testsWith = (...texts) =>
  execFileSync('git', ['grep', '-lF', ...texts.flatMap((text) => ['-e', text]), '--', '*.test.ts'])
    .toString()
    .trim()
    .split('\n');

const summaryIn = (output) => JSON.parse(/^\{.*\}$/m.exec(output)?.[0] ?? 'null');

/** The simulator reduces each failing plan, and keeps it with its seed. */
const simulation = (theme, count) => ({
  name: `simulator, ${theme ?? 'free and directed'}`,
  unit: 'seeds',
  command: (seed) => [
    ...['node', 'dist/sim', '--seeds', String(count), '--from', String(seed)],
    ...(theme === null ? [] : ['--theme', theme]),
    ...['--keep', KEPT_SEEDS, '--output-format', 'json'],
  ],
  passedIn: (output) => {
    const { seeds = 0, themedSeeds = 0, violations = [] } = summaryIn(output) ?? {};
    return seeds + themedSeeds - violations.length;
  },
});

/** The fuzzer prints the shortest failing input. */
const parsers = {
  name: 'parsers',
  unit: 'inputs',
  command: (seed) => [
    ...['node', 'dist/fuzz', '--seconds', '30', '--seed', String(seed)],
    ...['--output-format', 'json'],
  ],
  passedIn: (output) =>
    (summaryIn(output)?.targets ?? []).reduce(
      (sum, { inputs, failure }) => sum + inputs - Number(failure !== null),
      0,
    ),
};

const tests = (name, files, ...options) => ({
  name,
  unit: 'tests',
  command: (seed) => [
    ...['env', `GEOBOOTH_SEED=${seed}`, 'GEOBOOTH_SOAK_ROUNDS=30'],
    ...['node_modules/.bin/vitest', 'run', ...files, ...options],
  ],
  passedIn: (output) => Number(/^ *Tests .*?(\d+) passed/m.exec(output)?.[1] ?? 0),
});

/** A round takes a few minutes, and gives each theme about the same time. */
export const computed = () => [
  simulation('postgres-recovery', 60),
  simulation('drbd', 30),
  simulation('drbd-nine', 30),
  simulation('short-leases', 30),
  simulation('witness', 20),
  simulation('locations', 20),
  simulation('slow-links', 40),
  simulation('postgres', 10),
  simulation(null, 40),
  parsers,
  tests('properties', testsWith('fc.assert(')),
  tests('simulator, copies, predictions and changes', ['test/seeds/drawn/']),
  tests('oracles', ['test/interop/booth-files.test.ts', 'test/interop/oracles/cib-faults.test.ts']),
];

export const withDaemons = () =>
  [
    ...testsWith('playOrdeal('),
    'test/processes/chaos/schedules.test.ts',
    'test/processes/crash.test.ts',
    'test/processes/soak/',
  ].map((file) => tests(file.replace(/^test\/|\.test\.ts$|\/$/g, ''), [file]));
