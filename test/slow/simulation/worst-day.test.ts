import { expect, test } from 'vitest';
import type { Observation } from '../../../site/simulation/observation.ts';
import type { Plan, PlanItem } from '../../../site/simulation/plan.ts';
import { assertions } from '../../simulation/checkers/assertions.ts';
import { runPlan } from '../../simulation/run-seed.ts';
import {
  cut,
  grant,
  host,
  planOf,
  revoke,
  ringOfThree,
} from '../../simulation/scenarios/plan-of.ts';

const aloneAtB = (atMs: number): PlanItem => ({
  atMs,
  kind: 'grant',
  host: 'B',
  ticket: 'db',
  isForced: true,
  isWithoutQuorum: true,
  isWaitingForCommit: true,
});

async function eventsOf(plan: Plan) {
  const events: string[] = [];
  const observe = (seen: Observation): void => {
    if (seen.kind === 'resource' && seen.state !== 'stopping')
      events.push(`${seen.host} ${seen.state}`);
    if (seen.kind === 'logged' && ['rival-site', 'quorum-restored'].includes(seen.event.event))
      events.push(seen.event.event);
  };
  const { violations } = await runPlan(plan, {
    checkers: [assertions, { name: 'events', create: () => ({ observe }) }],
  });
  return [...violations, ...events];
}

const outage = { atMs: 35_000, forMs: 45_000 };

test.each<[string, PlanItem]>([
  ['was cut off', cut('A', 'BC', outage.atMs, outage.forMs)],
  ['had no daemon', { ...outage, kind: 'kill', host: 'A', tornRate: 1 }],
])(
  'R22: a holder that %s and returns within its lease leaves the service to the last site',
  async (_, fault) => {
    const plan = planOf({
      hosts: [
        { ...host('A', 'site'), stopMs: 100, stopTimeoutMs: 20_000 },
        host('B', 'site'),
        host('C', 'arbitrator'),
      ],
      items: [grant('A'), fault, cut('B', 'C', outage.atMs, 41_000), aloneAtB(70_000)],
    });
    expect(await eventsOf(plan)).toEqual([
      'A running',
      'A stopped',
      'B running',
      'quorum-restored',
    ]);
  },
);

test.each<[string, PlanItem[], string[]]>([
  ['keeps it', [revoke('B', 50_000)], ['rival-site', 'B stopped']],
  [
    'gives it up',
    [revoke('A', 50_000), aloneAtB(55_000)],
    ['rival-site', 'A stopped', 'quorum-restored'],
  ],
  ['has only stopped it', [revoke('A', 30_000)], ['A stopped', 'rival-site']],
])(
  'R22: a holder is a rival before its next renewal, and the operator %s',
  async (_, choice, end) => {
    const plan = planOf({
      hosts: ringOfThree,
      ticket: { expireMs: 600_000, renewalMs: 300_000, timeoutMs: 1000 },
      items: [grant('A'), cut('B', 'AC', 15_000, 25_000), aloneAtB(20_000), ...choice],
    });
    expect(await eventsOf(plan)).toEqual(['A running', 'B running', ...end]);
  },
);
