// A sample of the interruptions in test/seeds/ring-changes.test.ts, and the mutants that show that their checks can fail.
import { expect, test } from 'vitest';
import { loadMutant } from '../../simulation/mutants/build-mutant.ts';
import { afterAbsence, enumerate } from '../../simulation/changes/ring-changes.ts';

const SECOND = 'a second operation runs';
const KILLED = 'the command is killed';

test.each([
  ['ticket tune', 'B', SECOND],
  ['member add', 'A', 'the standby dies'],
  ['member remove', 'B', SECOND],
  ['member replace', 'B', 'the holder dies'],
])('%s at %s is safe if %s', async (name, at, fault) => {
  const { cases, violations } = await enumerate(name, at, fault);
  expect(violations).toEqual([]);
  expect(cases).toBeGreaterThan(2);
});

test('a site that was away loses no change of the others', async () => {
  expect(await afterAbsence('ticket tune', 2)).toEqual({ losers: [], codes: ['config-newer'] });
});

test.each([
  {
    name: 'the member does not check the expected state',
    file: 'core/daemon/http/config-files.ts',
    find: 'if (file === now.file && running === now.running) return [];',
    replace: 'return [];',
    scenario: ['ticket tune', 'B', SECOND],
    found: 'has lost the second change',
  },
  {
    name: 'an activation has no undo',
    file: 'core/operations/config/plan-config.ts',
    find: 'hasAlready(member, next) ? step :',
    replace: 'true ? step :',
    scenario: ['ticket tune', 'B', 'Ctrl-C'],
    found: 'a member uses the new file',
  },
  {
    name: 'an activation needs no confirmation',
    file: 'core/operations/config/send-config.ts',
    find: "kind === 'activate' ? { ...body, revertAfterMs } : body",
    replace: 'body',
    scenario: ['ticket tune', 'B', KILLED],
    found: 'nobody has confirmed',
  },
  {
    name: 'a repeated change of members is not recognised',
    file: 'core/operations/members/survey-members.ts',
    find: 'earlier.some(lacksEdit)',
    replace: 'false',
    scenario: ['member remove', 'B', KILLED],
    found: 'the repeated command fails',
  },
])('the enumeration fails if $name', async ({ scenario, found, ...mutant }) => {
  const broken = await loadMutant('test/simulation/changes/ring-changes.ts', mutant);
  expect(
    (await broken.enumerate(...scenario, { lastBoundary: 1 })).violations.join('\n'),
  ).toContain(found);
});

test('a site that was away reverts a change if only revision numbers are compared', async () => {
  const broken = await loadMutant('test/simulation/changes/ring-changes.ts', {
    file: 'core/operations/config/plan-versions.ts',
    find: 'isUnknown || ',
    replace: '',
  });
  expect((await broken.afterAbsence('ticket tune', 2)).losers).toEqual(['A', 'C']);
});
