/** The checkers of overlaps and downtime excuse what the manual excuses, and report the rest. */
import { expect, test } from 'vitest';
import type { Observation } from '../../../site/simulation/observation.ts';
import type { Plan, PlanItem } from '../../../site/simulation/plan.ts';
import { runPlan } from '../run-seed.ts';
import { cut, grant, LEASE_MS, planOf, revoke, ringOfThree } from '../scenarios/plan-of.ts';
import type { CheckerKind } from './checker.ts';
import { mutualExclusion } from './mutual-exclusion.ts';
import { recovery } from './recovery.ts';
import { routineWork } from './routine-work.ts';

const hosts = ringOfThree.map((host) => ({ ...host, stopMs: LEASE_MS }));
const planWith = (items: readonly PlanItem[], acquireAfterMs = 0): Plan =>
  planOf({ hosts, items: [grant('A'), ...items], ticket: { acquireAfterMs } });

const atA = { atMs: 20_000, host: 'A', forMs: 5 * LEASE_MS } as const;
const isolated = cut('A', 'BC', 40_000, 4 * LEASE_MS);
const forced: readonly PlanItem[] = [
  revoke('A', 40_000),
  {
    atMs: 41_000,
    kind: 'grant',
    host: 'B',
    ticket: 'db',
    isForced: true,
    isWaitingForCommit: true,
  },
];

test.for<readonly [string, Plan, readonly string[]]>([
  ['a long stop at an unreachable site', planWith([isolated]), []],
  ['the same with a short acquire-after', planWith([isolated], 1000), ['short-acquire-after']],
  [
    'a stop that fails there',
    planWith([{ ...atA, kind: 'failing-stops' }, isolated]),
    ['failed-stop'],
  ],
  [
    'a stop that fails at a reachable site',
    planWith([{ ...atA, kind: 'failing-stops' }, revoke('A', 40_000), grant('B', 41_000)], 1000),
    [],
  ],
  [
    'maintenance mode at an unreachable site',
    planWith([{ ...atA, kind: 'maintenance' }, isolated]),
    [],
  ],
  ['a forced grant', planWith(forced), ['forced-grant']],
])('exceptions for %s', async ([, plan, exceptions]) => {
  const { violations, excused } = await runPlan(plan, { checkers: [mutualExclusion] });
  expect(violations).toEqual([]);
  expect(Object.keys(excused)).toEqual(exceptions);
  for (const forMs of Object.values(excused)) expect(forMs).toBeGreaterThan(1000);
});

/** What the checker reports if it does not see the cause of the trouble. */
async function reportsWithout(
  plan: Plan,
  { name, create }: CheckerKind,
  isHidden: (seen: Observation) => boolean,
): Promise<string> {
  const blind: CheckerKind = {
    name,
    create: (scene) => {
      const { observe } = create(scene);
      return { observe: (seen) => (isHidden(seen) ? undefined : observe(seen)) };
    },
  };
  const { violations } = await runPlan(plan, { checkers: [blind] });
  return violations.map(({ text }) => text).join('\n');
}

test('a start beside a stop is a violation without an exception', async () => {
  const text = await reportsWithout(
    planWith(forced),
    mutualExclusion,
    ({ kind }) => kind === 'asked',
  );
  expect(text).toContain('db runs at B while A is still stopping it');
});

test.each([
  ['with an isolated holder', isolated],
  [
    'with a holder that can still send',
    { ...isolated, from: ['B', 'C'], to: ['A'], isOneWay: true },
  ],
])('a failover that does not happen is a violation, %s', async (_, partition) => {
  const plan = planWith([partition, { ...atA, host: 'B', kind: 'handler-refuses' }]);
  const text = await reportsWithout(
    { ...plan, tickets: plan.tickets.map((ticket) => ({ ...ticket, hasHandler: true })) },
    recovery,
    (seen) => seen.kind === 'fault' && seen.item.kind === 'handler-refuses',
  );
  expect(text).toContain('db runs at none of B, C');
});

test('a stop during routine work is a violation', async () => {
  const plan = { ...planWith([isolated]), isRoutine: true };
  const text = await reportsWithout(plan, routineWork, ({ kind }) => kind === 'fault');
  expect(text).toContain('A stops db during routine work');
});
