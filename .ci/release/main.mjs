// `npm run test:release [PART...]`: runs the tests that take long or depend on chance.
import { parts } from './parts.mjs';
import { formatResults, runParts } from './run-parts.mjs';

const LIMIT_MS = 30 * 60_000;
const names = parts.map(({ name }) => name);
const usage = `Usage: npm run test:release [PART...]
       npm run test:release -- --list    prints the parts as JSON

Parts: ${names.join(' ')}
Without a PART, all parts run. test/README.md describes them.`;

const args = process.argv.slice(2);
if (args.some((arg) => ['--help', '-h', '--list'].includes(arg))) {
  console.log(args.includes('--list') ? JSON.stringify(names) : usage);
  process.exit(0);
}
const unknown = args.find((arg) => !names.includes(arg));
if (unknown !== undefined) {
  console.error(`test:release: unknown part "${unknown}"\n\n${usage}`);
  process.exit(2);
}

const interruption = new AbortController();
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'])
  process.on(signal, () => interruption.abort());

// A part must not pass by skipping its tests.
process.env.GEOBOOTH_REQUIRE_ALL = '1';
const chosen = parts
  .filter(({ name }) => args.length === 0 || args.includes(name))
  .map(({ installs, ...part }) => ({
    ...part,
    preparation: [
      ['.ci/install', ...installs],
      ['node', '.ci/set-up.mjs'],
    ],
  }));
const results = await runParts(chosen, {
  limitMs: LIMIT_MS,
  interruption: interruption.signal,
  log: (text) => console.log(`test:release: ${text}`),
});
console.log(`\n${formatResults(results)}`);
process.exitCode = results.every(({ result }) => result === 'passed') ? 0 : 1;
