/** No row that was reproduced with booth is left without a mutant that brings it back here. */
import { expect, test } from 'vitest';
import { allMutants } from '../mutants/all.ts';
import { allScenarios } from './all.ts';
import { hazardRows } from './hazard-rows.ts';
import { allScenes, playScene } from './scenes.ts';

const rowNames = Object.keys(hazardRows);
const told = [...allScenarios, ...allScenes];

test('the table has exactly the hazards that the plans and scenes name', () => {
  expect(new Set(told.flatMap(({ rows = [] }) => rows))).toEqual(new Set(rowNames));
});

test.for(Object.entries(hazardRows))('%s', ([row, mutants]) => {
  const ofRow = told.filter(({ rows }) => rows?.includes(row)).map(({ name }) => name);
  expect(mutants.length).toBeGreaterThan(0);
  for (const name of mutants) {
    const scenarios = allMutants.find((one) => one.name === name)?.scenarios ?? [];
    expect(scenarios.filter((scenario) => ofRow.includes(scenario)).length, name).toBeGreaterThan(
      0,
    );
  }
});

test.for(allScenes.map((scene) => [scene.name, scene] as const))(
  'the scene %s breaks nothing',
  async ([, scene]) => {
    for (const seed of [0, 1, 2]) expect(await playScene(scene, seed)).toBeNull();
  },
);
