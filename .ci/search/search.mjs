// Tries trials with new seeds until the deadline, and keeps the output of each failure.
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { faultsIn, reduce } from './reduce.mjs';

const quoted = (word) => (/^[\w./=:-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`);

/**
 * Takes the trials in turn, and returns one record for each run. A run that has begun is finished.
 * `run(command, log)` returns whether the command has passed.
 */
export async function search(trials, { folder, nextSeed, isOver, isInterrupted, run, say }) {
  const records = [];
  for (let turn = 0; !isOver() && !isInterrupted(); turn += 1) {
    const { name, unit, command, passedIn } = trials[turn % trials.length];
    const seed = nextSeed();
    const log = join(folder, `${name.replaceAll(/\W+/g, '-')}-${seed}.log`);
    const isPassed = await run(command(seed), log);
    const output = readFileSync(log, 'utf8');
    const isFailure = !isPassed && !isInterrupted();
    records.push({ name, unit, passed: passedIn(output), failure: isFailure ? log : null });
    if (!isFailure) {
      rmSync(log);
      continue;
    }
    const only = (faults) => ['env', `GEOBOOTH_FAULTS=${faults.join(';')}`, ...command(seed)];
    const fails = async (faults) =>
      !isInterrupted() && !(await run(only(faults), log)) && !isInterrupted();
    const faults = await reduce(faultsIn(output), fails);
    const again = (faults.length === 0 ? command(seed) : only(faults)).map(quoted).join(' ');
    writeFileSync(log, `To repeat it: ${again}\n\n${readFileSync(log, 'utf8')}`);
    say(`${name} has failed. See ${log}`);
  }
  return records;
}

export function formatRecords(records) {
  const names = [...new Set(records.map(({ name }) => name))];
  const width = Math.max('Trial'.length, ...names.map(({ length }) => length)) + 2;
  const row = (name, passed, failed) => `${name.padEnd(width)}${passed.padEnd(18)}${failed}`;
  const rowOf = (name) => {
    const own = records.filter((one) => one.name === name);
    const passed = own.reduce((sum, one) => sum + one.passed, 0);
    const failures = own.flatMap(({ failure }) => failure ?? []);
    return row(name, `${passed} ${own[0].unit}`, failures.join(' ') || 'none');
  };
  return [row('Trial', 'Passed', 'Failures'), ...names.map(rowOf)].join('\n');
}
