import { expect, test } from 'vitest';
import { keptPlanText } from './kept-plan.ts';
import { allScenarios } from './scenarios/all.ts';
import { FREE_THEMES, planOfSeed } from './themed-seed.ts';

test('a plan of any theme is read back as it was kept', () => {
  for (const theme of [null, ...FREE_THEMES, ...allScenarios.map(({ name }) => name)]) {
    // seeds.txt tells a theme from its seed by these letters.
    expect(theme ?? 'none').toMatch(/^[a-z-]+$/);
    const plan = { found: 'checker: text', ...planOfSeed({ theme, seed: 1 }) };
    expect(JSON.parse(keptPlanText(plan)), theme ?? 'no theme').toEqual(plan);
  }
});
