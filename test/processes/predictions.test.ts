/**
 * Real daemons say what would happen if the holder died. Then it dies, and the prediction is compared with what happens.
 * Site 1 holds the ticket. One ring can show several obstacles, because any site that wrongly counts as ready changes the outcome.
 * test/bench/timing/forecast.test.ts compares the predicted time.
 */
import { rmSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from 'vitest';
import type { Explanation } from '../../core/ring/view/explanation.ts';
import { describeWith } from '../support/requirements.ts';
import { TICKET } from './member-process.ts';
import type { Ring } from './ring.ts';
import { startServiceRing, type ServicePlan, type ServiceRing } from './service-ring.ts';

interface Row {
  readonly state: string;
  readonly plan?: Partial<ServicePlan>;
  readonly make?: (ring: ServiceRing) => Promise<unknown>;
  /** The member that runs the service afterwards; or why none does. */
  readonly outcome: number | 'no-site' | 'no-quorum' | 'paused';
}

const EXPIRE_MS = 8000;
const untie = (ring: Ring, site: number) => rmSync(ring.pathOf(site, 'state/cib.xml'));
const disable = (ring: Ring, site: number) => ring.say(site, 'resource disable web');
const standBy = (ring: Ring, site: number) => ring.say(site, 'booth site standby');

const rows: readonly Row[] = [
  {
    state:
      'one site has nothing tied, one is unhealthy, one has a disabled resource, and one is in standby',
    plan: {
      sites: 5,
      arbitrators: 0,
      prepare: (ring) => [untie(ring, 2), ring.addLocal(3, 'health-check = 1 1 /bin/false')],
    },
    make: (ring) => Promise.all([disable(ring, 4), standBy(ring, 5)]),
    outcome: 'no-site',
  },
  {
    state: 'a prerequisite is not met',
    plan: { ticket: ['attr-prereq = auto synced eq yes'] },
    outcome: 'no-site',
  },
  { state: 'the arbitrator is dead', make: (ring) => ring.killDaemon(3), outcome: 'no-quorum' },
  {
    state: 'the holder is in maintenance',
    make: (ring) => ring.say(1, 'property set maintenance-mode=true'),
    outcome: 'paused',
  },
  {
    state: 'a site with nothing tied and a site in standby give their votes to a ready one',
    plan: { sites: 4, arbitrators: 0, prepare: (ring) => untie(ring, 2) },
    make: (ring) => standBy(ring, 3),
    outcome: 4,
  },
  {
    state: 'a site with a disabled resource gives its vote to a ready one',
    plan: { sites: 3, arbitrators: 0 },
    make: (ring) => disable(ring, 2),
    outcome: 3,
  },
];

/** Waits until the reports are current: the first three members must come to the same prediction. */
async function expectPredicted(ring: ServiceRing, { outcome }: Row): Promise<void> {
  const wanted = typeof outcome === 'number' ? ring.addressOf(outcome) : outcome;
  const isExpected = ({ failover, verdict }: Explanation) =>
    (failover?.obstacle?.cause ?? failover?.sites.join()) === wanted && verdict?.state === 'up';
  for (const member of outcome === 'no-quorum' ? [2, 1] : [3, 2, 1]) {
    const { level } = await ring.until(member, `/tickets/${TICKET}/explain`, isExpected);
    expect(level).toBe(typeof outcome === 'number' ? 'protected' : 'unprotected');
  }
}

describeWith(['linux', 'geobooth-build'], 'predictions of a failover', () => {
  test.concurrent.each(rows)('$state', async (row) => {
    const stops = [{ takesMs: 0, timeoutMs: 1000 }];
    const ring = await startServiceRing({ expireMs: EXPIRE_MS, stops, ...row.plan });
    try {
      await row.make?.(ring);
      await expectPredicted(ring, row);
      await ring.member(1).kill();
      const { outcome } = row;
      // The absence of a failover can only be seen by waiting for longer than one would take.
      await (typeof outcome === 'number' ? ring.untilRunning(outcome) : sleep(2 * EXPIRE_MS));
      const others = ring.members.slice(1, ring.plan.sites ?? 2);
      const started = others.filter((site) => ring.ledger(site).length > 0);
      expect(started, ring.timeline()).toEqual(typeof outcome === 'number' ? [outcome] : []);
    } finally {
      await ring.close();
    }
  });
});
