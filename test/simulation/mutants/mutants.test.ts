/** That the mutants fit the sources they break; whether they are caught, `npm run sim:mutants` shows. */
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { scenarioNamed } from '../scenarios/all.ts';
import { sceneNamed } from '../scenarios/scenes.ts';
import { FREE_THEMES } from '../themed-seed.ts';
import { WORST_DAY_THEME } from '../worst-day/play.ts';
import { allMutants } from './all.ts';
import { historicFaults } from './historic-faults.ts';
import { applyEdits, MOST_SEEDS } from './mutant.ts';
import { testWith } from '../../support/requirements.ts';

const root = join(import.meta.dirname, '../../..');
const read = (path: string): string => readFileSync(join(root, path), 'utf8');

describe('mutants', () => {
  test.for(allMutants.map((mutant) => [mutant.name, mutant] as const))(
    '%s fits the sources',
    ([, { edits, theme, scenarios = [] }]) => {
      expect(edits.length).toBeGreaterThan(0);
      for (const edit of edits) {
        expect(edit.replace).not.toBe(edit.find);
        expect(() => applyEdits(read(edit.file), [edit])).not.toThrow();
      }
      for (const name of [
        ...scenarios,
        ...(theme === undefined || [WORST_DAY_THEME, ...FREE_THEMES].includes(theme)
          ? []
          : [theme]),
      ])
        expect(() => sceneNamed(name) ?? scenarioNamed(name)).not.toThrow();
    },
  );

  test('have names of their own, and something to catch them', () => {
    const names = allMutants.map(({ name }) => name);
    expect(new Set(names).size).toBe(names.length);
    for (const { name, seeds } of allMutants) {
      expect(name).toMatch(/^[a-z0-9-]+$/);
      if (seeds === undefined) continue;
      expect(seeds, name).toBeGreaterThan(0);
      expect(seeds, name).toBeLessThanOrEqual(MOST_SEEDS);
    }
  });

  test('break every rule, and bring back every fault of old', () => {
    const rules = Array.from({ length: 27 }, (_, index) => `R${String(index + 1)}`);
    const broken = new Set(allMutants.map(({ rule }) => rule));
    expect(rules.filter((rule) => !broken.has(rule))).toEqual([]);
    expect([...broken].filter((rule) => !rules.includes(rule))).toEqual(['auth']);
    const names = new Set(allMutants.map(({ name }) => name));
    for (const [fault, mutants] of Object.entries(historicFaults)) {
      expect(mutants.length, fault).toBeGreaterThan(0);
      expect(
        mutants.filter((name) => !names.has(name)),
        fault,
      ).toEqual([]);
    }
  });

  test('an edit that fits nowhere, or twice, is an error', () => {
    const edit = { file: 'x.ts', find: 'a', replace: 'b' };
    expect(() => applyEdits('c', [edit])).toThrow('0 places');
    expect(() => applyEdits('aa', [edit])).toThrow('2 places');
    expect(applyEdits('cat', [edit])).toBe('cbt');
  });
});

/** What no edit's text can have in common with the sources. */
const marks = allMutants.map(({ recreates }) => recreates);

testWith(['geobooth-build'], 'no built program contains a mutant', () => {
  const programs = readdirSync(join(root, 'dist'), { recursive: true, encoding: 'utf8' })
    .map((name) => join(root, 'dist', name))
    .filter((path) => statSync(path).isFile());
  expect(programs.length).toBeGreaterThan(5);
  for (const path of programs) {
    const text = readFileSync(path, 'latin1');
    expect(
      marks.filter((mark) => text.includes(mark)),
      path,
    ).toEqual([]);
  }
});

test('every assertion about a ticket has a mutant that makes it fail', () => {
  const folder = 'core/ring/ticket';
  const sources = readdirSync(join(root, folder)).map((name) => read(join(folder, name)));
  const claims = sources.flatMap((text) =>
    [...text.matchAll(/\bassert\([^;]*;/g)].map(([call]) => {
      const [, plain, quoted] = /(?:'([^']*)'|"([^"]*)"),?\s*\);$/.exec(call) ?? [];
      return plain ?? quoted;
    }),
  );
  const broken = allMutants.flatMap(({ claim }) => claim ?? []);
  expect(claims.length).toBeGreaterThan(20);
  expect(broken.sort()).toEqual(claims.sort());
});
