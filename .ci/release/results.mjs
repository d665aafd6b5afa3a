// Stores the result of each part for a commit, and formats the results as a table.
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const VERDICTS = ['passed', 'failed', 'timed out'];

/** Only the first verdict of a part is kept, so that repeating the gate cannot turn a failure into a pass. */
export function resultsIn(folder) {
  mkdirSync(folder, { recursive: true });
  const fileOf = (name) => join(folder, `${name}.json`);
  const get = (name) =>
    existsSync(fileOf(name)) ? JSON.parse(readFileSync(fileOf(name), 'utf8')) : undefined;
  const keep = (outcome) => {
    if (!VERDICTS.includes(outcome.result) || get(outcome.name) !== undefined) return;
    writeFileSync(`${fileOf(outcome.name)}.new`, JSON.stringify(outcome), { flush: true });
    renameSync(`${fileOf(outcome.name)}.new`, fileOf(outcome.name));
  };
  return { get, keep };
}

/** The time in which at least one of the parts ran. */
function wallMsOf(outcomes) {
  let [totalMs, untilMs] = [0, 0];
  for (const { beganAtMs, endedAtMs } of outcomes.toSorted((a, b) => a.beganAtMs - b.beganAtMs)) {
    totalMs += Math.max(0, endedAtMs - Math.max(beganAtMs, untilMs));
    untilMs = Math.max(untilMs, endedAtMs);
  }
  return totalMs;
}

export function formatResults(outcomes) {
  const width = Math.max('Part'.length, ...outcomes.map(({ name }) => name.length)) + 2;
  const row = (name, result, wall, processor) =>
    `${name.padEnd(width)}${result.padEnd(13)}${wall.padStart(12)}${processor.padStart(19)}`;
  const minutes = (ms) => (ms / 60_000).toFixed(1);
  const rowOf = (name, result, some) => {
    const begun = some.filter(({ beganAtMs }) => beganAtMs !== undefined);
    const processorMs = begun.reduce((sum, one) => sum + one.processorMs, 0);
    return row(name, result, minutes(wallMsOf(begun)), minutes(processorMs));
  };
  const passed = outcomes.filter(({ result }) => result === 'passed').length;
  return [
    row('Part', 'Result', 'Wall minutes', 'Processor minutes'),
    ...outcomes.map((one) => rowOf(one.name, one.result, [one])),
    rowOf('All', `${passed} of ${outcomes.length}`, outcomes),
  ].join('\n');
}
