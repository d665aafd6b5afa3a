// Every state between two requests of a change of booth.conf is safe, and the same command completes the change.
import { describe, expect, test } from 'vitest';
import { loadMutant } from '../../simulation/changes/mutant.ts';
import {
  afterAbsence,
  enumerate,
  faults,
  operations,
} from '../../simulation/changes/ring-changes.ts';

const LONG_MS = 600_000;

describe.each(Object.keys(operations))('%s', (name) => {
  // At the holder, the command dies with it. At the standby, it sees the holder die.
  test.each(faults)('is safe if %s', { timeout: LONG_MS }, async (fault) => {
    for (const at of /dies|second/.test(fault) ? 'AB' : 'B') {
      const { cases, violations } = await enumerate(name, at, fault);
      expect(violations).toEqual([]);
      expect(cases).toBeGreaterThan(2);
    }
  });

  test('is safe with members of release 0.6.0', { timeout: LONG_MS }, async () => {
    expect((await enumerate(name, 'B', 'the command is killed', 'ACDE')).violations).toEqual([]);
  });

  test.each([
    [0, ''],
    [2, ''],
    [0, 'ACD'],
    [2, 'ACD'],
  ])('is refused at a site that was away, after %i own changes (0.6.0: %s)', async (own, old) => {
    const { losers, codes } = await afterAbsence(name, own, old);
    expect(losers).toEqual([]);
    expect(codes).toContain('config-newer');
  });
});

const SECOND = 'a second operation runs';
const KILLED = 'the command is killed';

test.each([
  {
    name: 'the member does not check the expected state',
    file: 'core/daemon/http/config-files.ts',
    from: 'if (file === now.file && running === now.running) return [];',
    to: 'return [];',
    scenario: ['ticket tune', 'B', SECOND],
    found: 'has lost the second change',
  },
  {
    name: 'an activation has no undo',
    file: 'core/operations/config/plan-config.ts',
    from: 'hasAlready(member, next) ? step :',
    to: 'true ? step :',
    scenario: ['ticket tune', 'B', 'Ctrl-C'],
    found: 'a member uses the new file',
  },
  {
    name: 'an activation needs no confirmation',
    file: 'core/operations/config/send-config.ts',
    from: "kind === 'activate' ? { ...body, revertAfterMs } : body",
    to: 'body',
    scenario: ['ticket tune', 'B', KILLED],
    found: 'nobody has confirmed',
  },
  {
    name: 'a repeated change of members is not recognised',
    file: 'core/operations/members/survey-members.ts',
    from: 'earlier.some(lacksEdit)',
    to: 'false',
    scenario: ['member remove', 'B', KILLED],
    found: 'the repeated command fails',
  },
])(
  'the enumeration fails if $name',
  { timeout: LONG_MS },
  async ({ scenario, found, ...mutant }) => {
    const broken = await loadMutant('test/simulation/changes/ring-changes.ts', mutant);
    expect((await broken.enumerate(...scenario)).violations.join('\n')).toContain(found);
  },
);

test(
  'a site that was away reverts a change if only revision numbers are compared',
  async () => {
    const broken = await loadMutant('test/simulation/changes/ring-changes.ts', {
      name: 'no ancestry',
      file: 'core/operations/config/plan-versions.ts',
      from: 'isUnknown || ',
      to: '',
    });
    expect((await broken.afterAbsence('ticket tune', 2)).losers).toEqual(['A', 'C']);
  },
  LONG_MS,
);
