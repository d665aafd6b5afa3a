import { expect, test } from 'vitest';
import type { Observation } from '../../../site/simulation/observation.ts';
import type { PlanItem } from '../../../site/simulation/plan.ts';
import { assertions } from '../../simulation/checkers/assertions.ts';
import { runPlan } from '../../simulation/run-seed.ts';
import { playWorstDay } from '../../simulation/worst-day/play.ts';

import { cut, grant, host, planOf } from '../../simulation/scenarios/plan-of.ts';

const SEEDS = Number(process.env['GEOBOOTH_WORST_DAYS'] ?? 36);

test.each(Array.from({ length: SEEDS }, (_, seed) => seed))(
  'R22: the last site serves alone, and the ring recovers (seed %i)',
  async (seed) => {
    expect((await playWorstDay(seed)).violations).toEqual([]);
  },
);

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
      items: [
        grant('A'),
        fault,
        cut('B', 'C', outage.atMs, 41_000),
        {
          atMs: 70_000,
          kind: 'grant',
          host: 'B',
          ticket: 'db',
          isForced: true,
          isWithoutQuorum: true,
          isWaitingForCommit: true,
        },
      ],
    });
    const story: string[] = [];
    const observe = (seen: Observation): void => {
      if (seen.kind === 'resource' && seen.state !== 'stopping')
        story.push(`${seen.host} ${seen.state}`);
      if (seen.kind === 'logged' && ['rival-site', 'quorum-restored'].includes(seen.event.event))
        story.push(seen.event.event);
    };
    const { violations } = await runPlan(plan, {
      checkers: [assertions, { name: 'story', create: () => ({ observe }) }],
    });
    expect([...violations, ...story]).toEqual([
      'A running',
      'A stopped',
      'B running',
      'quorum-restored',
    ]);
  },
);
