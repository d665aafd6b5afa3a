/** Interrupts each kind of move at every moment at which something happens in it (R25). */
import { expect, test } from 'vitest';
import type { HostPlan, Plan, PlanItem } from '../../../site/simulation/plan.ts';
import { violationLine } from '../../simulation/checkers/checker.ts';
import { runPlan } from '../../simulation/run-seed.ts';
import { grant, host, planOf, revoke, ringOfThree } from '../../simulation/scenarios/plan-of.ts';

const [BEGIN_MS, END_MS] = [15_000, 70_000];
const ticket = { expireMs: 10_000, renewalMs: 5000, timeoutMs: 1000 };
const wanted = { atMs: BEGIN_MS, ticket: 'db', to: 'B' } as const;
const sites = [host('A', 'site'), host('B', 'site')];
const rings = {
  'an arbitrator': ringOfThree,
  'a witness': [...sites, { ...host('C', 'arbitrator'), isWitness: true }],
  'an older arbitrator': [...sites, { ...host('C', 'arbitrator'), isOlder: true }],
  'an older target': [
    host('A', 'site'),
    { ...host('B', 'site'), isOlder: true },
    host('C', 'arbitrator'),
  ],
  Pacemaker: ringOfThree.map((one): HostPlan =>
    one.role === 'site' ? { ...one, pacemaker: '3.0.0' } : one,
  ),
};
const moveBy = (driver: string): PlanItem[] => [{ ...wanted, kind: 'move', host: driver }];
const automate = (name: string): PlanItem => ({
  atMs: 5000,
  kind: 'automate',
  host: name,
  ticket: 'db',
  stableMs: 5000,
});

const cases: readonly [string, keyof typeof rings, PlanItem[]][] = [
  ['a move by the holder', 'an arbitrator', moveBy('A')],
  ['a move by the target', 'an arbitrator', moveBy('B')],
  ['a move by the arbitrator', 'an arbitrator', moveBy('C')],
  ['a move by the holder', 'a witness', moveBy('A')],
  ['a move by the target', 'a witness', moveBy('B')],
  ['a move by the holder', 'an older arbitrator', moveBy('A')],
  ['a move by the holder', 'an older target', moveBy('A')],
  ['a move by the holder', 'Pacemaker', moveBy('A')],
  ['a drill', 'an arbitrator', [{ ...wanted, kind: 'drill', host: 'A', stayMs: 3000 }]],
  ['a failback', 'an arbitrator', [automate('B')]],
  [
    'move-on-failure',
    'an arbitrator',
    [automate('A'), { atMs: BEGIN_MS, kind: 'broken-service', host: 'A', forMs: 12_000 }],
  ],
];

const planWith = (ring: keyof typeof rings, items: readonly PlanItem[]): Plan => ({
  ...planOf({ hosts: rings[ring], ticket, items: [grant('A'), ...items], faultsUntilMs: END_MS }),
  endsAtMs: END_MS + 30_000,
});

/** Just after each message of the hand-over and of the election that follows it. */
async function momentsOf(plan: Plan): Promise<number[]> {
  const moments = new Set<number>();
  await runPlan(plan, {
    checkers: [
      {
        name: 'moments',
        create: ({ nowMs }) => ({
          observe: (seen) => {
            const isOfMove =
              seen.kind === 'asked'
                ? seen.movedBy !== undefined
                : seen.kind === 'sent' &&
                  nowMs() > 5000 &&
                  ['revoke', 'req-vote'].includes(seen.message.request ?? seen.message.command);
            if (isOfMove) moments.add(Math.ceil(nowMs() + 0.01));
          },
        }),
      },
    ],
  });
  expect(moments.size).toBeGreaterThan(3);
  return [...moments].slice(0, 14);
}

const play = async (plan: Plan, what: string) => {
  const { violations, counts } = await runPlan(plan);
  return { counts, failures: violations.map((one) => `${what}: ${violationLine(one)}`) };
};

test.each(cases)(
  'R25: %s with %s becomes a failover whenever a site dies',
  async (_, ring, items) => {
    const failures: string[] = [];
    const victims = items.some((item) => item.kind === 'move' && item.host === 'C') ? 'ABC' : 'AB';
    for (const atMs of await momentsOf(planWith(ring, items)))
      for (const victim of victims) {
        const death: PlanItem = {
          atMs,
          kind: 'power-loss',
          host: victim,
          draw: 0,
          forMs: END_MS - atMs,
        };
        failures.push(
          ...(await play(planWith(ring, [...items, death]), `${victim} at ${atMs}`)).failures,
        );
      }
    expect(failures).toEqual([]);
  },
);

test.each(cases.slice(1, 4))('R25: %s with %s never undoes a revoke', async (_, ring, items) => {
  const failures: string[] = [];
  let revoked = 0;
  for (const atMs of await momentsOf(planWith(ring, items)))
    for (const site of 'AB') {
      const played = await play(
        planWith(ring, [...items, revoke(site, atMs)]),
        `${site} at ${atMs}`,
      );
      failures.push(...played.failures);
      if (played.counts['runs'] === 1) revoked += 1;
    }
  expect(failures).toEqual([]);
  expect(revoked).toBeGreaterThan(3);
});

test.each([
  ['an arbitrator', 'A', 2],
  ['an arbitrator', 'B', 2],
  ['an arbitrator', 'C', 2],
  ['a witness', 'B', 2],
  ['Pacemaker', 'A', 0],
] as const)('R25: with %s, a move by %s takes %i steps unasked', async (ring, driver, count) => {
  const steps: string[] = [];
  const plan = planWith(ring, moveBy(driver));
  const hosts = plan.hosts.map((one) => (one.role === 'site' ? { ...one, stopMs: 1300 } : one));
  const { violations, counts } = await runPlan(
    { ...plan, hosts },
    {
      checkers: [
        {
          name: 'steps',
          create: () => ({
            observe: (seen) => {
              if (seen.kind === 'logged' && seen.event.fields['isPassedOn'] === true)
                steps.push(`${seen.host} ${seen.event.event}`);
            },
          }),
        },
      ],
    },
  );
  expect(violations).toEqual([]);
  expect(counts['runs']).toBe(2);
  expect(steps).toEqual(['A revoke-requested', 'B grant-requested'].slice(0, count));
});

test('a move ends soon after the ticket has returned from a target that does not answer', async () => {
  const times = new Map<string, number>();
  const pause: PlanItem = { atMs: BEGIN_MS + 1200, kind: 'pause', host: 'B', forMs: 50_000 };
  const plan = planWith('an arbitrator', [...moveBy('C'), pause]);
  const hosts = plan.hosts.map((one) => (one.role === 'site' ? { ...one, stopMs: 1300 } : one));
  const create = ({ nowMs }) => ({
    observe: (seen) => {
      if (seen.kind === 'logged') times.set(seen.event.event, nowMs());
      if (seen.kind === 'resource') times.set(`${seen.host} ${seen.state}`, nowMs());
    },
  });
  await runPlan({ ...plan, hosts }, { checkers: [{ name: 'times', create }] });
  expect(times.get('A running')).toBeGreaterThan(pause.atMs);
  // Each of its last three steps waits 5 s for a report of the target.
  expect(times.get('move-ended') - times.get('A running')).toBeLessThan(16_000);
});
