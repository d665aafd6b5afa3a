/**
 * Every command line that a release accepted is accepted today: all names and options, with the same exit code, errors of the
 * same codes, the same changes, and every field of every document. Text for people may change.
 */
import { expect, test } from 'vitest';
import { describeWith, distDirectory } from '../support/requirements.ts';
import { factsOf, type Facts } from './facts.ts';
import { lossesIn } from './losses.ts';
import { entriesOf, readOf, releases } from './releases.ts';
import { runLinesInTwo, type Line } from './run-lines.ts';
import { makeSandbox, removeSandbox } from './sandbox.ts';

/** By CIB and line. Most lines are the same in all releases, and run only once. */
const answered = new Map<string, Map<string, Facts>>();

async function answersTo(
  all: readonly Line[],
  cib: string,
): Promise<readonly (Facts | undefined)[]> {
  const content = cib.replace(/ cib-last-written="[^"]*"/, '');
  const known = answered.get(content) ?? new Map<string, Facts>();
  answered.set(content, known);
  const lines = all.filter((line) => !known.has(JSON.stringify(line)));
  const sandbox = makeSandbox(cib);
  const answers = await runLinesInTwo({ dist: distDirectory, lines, sandbox }).finally(() =>
    removeSandbox(sandbox),
  );
  for (const [index, answer] of answers.entries())
    known.set(JSON.stringify(lines[index]), factsOf(answer));
  return all.map((line) => known.get(JSON.stringify(line)));
}

describeWith(['geobooth-build'], 'command lines of releases', () => {
  test.each(releases)(
    '%s: each line is accepted, and gives the recorded answer',
    async (release) => {
      const entries = entriesOf(release, 'lines');
      const lines = entries.map(({ line }) => line);
      expect(
        lossesIn(release, entries, await answersTo(lines, readOf(release, 'cib.xml'))),
      ).toEqual([]);
    },
  );
});
