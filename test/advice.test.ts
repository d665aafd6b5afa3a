/** Every command that a message or a page suggests exists, and every problem that suggests one has a test that runs it. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { namesIn, troubles } from '../core/ring/report/named-state.ts';
import {
  commandsInPage,
  commandsInSource,
  faultOf,
  nameOfCommand,
} from './support/suggested-commands.ts';
import { notFollowed, withoutCommand } from './interop/advice/exceptions.ts';

const tracked = execFileSync('git', ['ls-files', '--cached', '--others', '--exclude-standard'], {
  encoding: 'utf8',
}).split('\n');
const textsOf = (pattern: RegExp) =>
  tracked
    .filter((path) => pattern.test(path))
    .map((path) => ({ path, text: readFileSync(path, 'utf8') }));

const sources = textsOf(/^(?:core|site|arbitrator)\/.*\.tsx?$/).map((file) => ({
  ...file,
  commands: commandsInSource(file.path, file.text),
}));

describe('suggested commands', () => {
  test.each([
    ['geo booth reload --name shop && geo status', null],
    ['geo grant ‹› SITE --force', null],
    ['geo booth relod', 'no such command'],
    ['geo booth ticket frobnicate db', 'no such command'],
    ['geo booth reload --skip-offline', 'no option --skip-offline'],
    ['geo status --frobnicate', 'no option --frobnicate'],
  ])('the check of "%s" finds: %s', (line, fault) => {
    expect(
      commandsInSource('a.ts', `f('run: ${line}')`)
        .map((one) => faultOf(one.line))
        .find(Boolean) ?? null,
    ).toBe(fault);
  });

  test('of messages, alerts and pages are in the command table, with their options', () => {
    const pages = textsOf(
      /^(?!CHANGELOG|test\/).*\.md$|^core\/packaging\/.*\.ya?ml$|^site\/agents\//,
    );
    const found = [
      ...sources,
      ...pages.map(({ path, text }) => ({ path, commands: commandsInPage(text) })),
    ].flatMap(({ path, commands }) =>
      commands.map(({ line }) => ({ path, line, fault: faultOf(line) })),
    );
    expect(found.length).toBeGreaterThan(500);
    expect(
      found
        .filter(({ fault }) => fault !== null)
        .map(({ path, line, fault }) => `${path}: ${line}: ${fault}`),
    ).toEqual([]);
  });
});

describe('the part advice of test:release', () => {
  const followed = textsOf(/^test\/interop\/.*\.ts$/).flatMap(({ text }) =>
    [...text.matchAll(/problem: '([\w-]+)',\s+runs: (\[[^\]]*\]|'[^']*'|`[^`]*`)/g)].flatMap(
      ([, problem, runs]) =>
        [...runs.matchAll(/['`]([^'`]+)['`]/g)].map(([, start]) => ({
          problem,
          command: nameOfCommand(start),
        })),
    ),
  );
  const known = [...followed, ...notFollowed.map(([problem, command]) => ({ problem, command }))];
  const codes: readonly string[] = namesIn(troubles);

  test('has a row for each problem, unless that suggests no command', () => {
    const tested = new Set(known.map(({ problem }) => problem));
    expect(codes.filter((code) => !tested.has(code)).toSorted()).toEqual(withoutCommand.toSorted());
  });

  test('runs each command that the sources of problems suggest, for a problem of that source', () => {
    const ofStatus =
      /^core\/(?:ring\/(?:view|report|readiness)|cli\/geo\/(?:status|doctor))\/|\/(?:start-step|daemon-resource)\.ts$/;
    const ofOthers =
      /^core\/(?:base|cli|operations|client|api|page|daemon\/move|ring\/(?:history|metrics|move|wire|ticket))\/|\/(?:commands|operations|apply|simulation)\//;
    const missing = sources.flatMap(({ path, text, commands }) => {
      const own = codes.filter((code) => text.includes(`'${code}'`));
      if (!ofStatus.test(path) && (own.length === 0 || ofOthers.test(path))) return [];
      // The first lines and the checks of `geo doctor` have no codes that could be compared.
      const rows = known.filter(
        ({ problem }) => own.length === 0 || own.includes(problem) || !codes.includes(problem),
      );
      return commands
        .filter(({ isAdvice }) => isAdvice)
        .map(({ line }) => nameOfCommand(line))
        .filter((name) => name !== null && !rows.some(({ command }) => command === name))
        .map((name) => `${path}: ${name}`);
    });
    expect([...new Set(missing)]).toEqual([]);
  });

  test('lists no exception that has a row', () => {
    expect(
      notFollowed.filter(([problem, command]) =>
        followed.some((one) => problem === one.problem && command === one.command),
      ),
    ).toEqual([]);
  });
});
