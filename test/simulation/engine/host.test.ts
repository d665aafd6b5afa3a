import { expect, test } from 'vitest';
import { instantOf } from '../../../core/base/instant.ts';
import { bootMs, momentOf, wallMs } from '../../../site/simulation/engine/host-clock.ts';
import { planOf } from '../scenarios/plan-of.ts';
import { configOfPlan } from '../../../site/simulation/plan-config.ts';
import { setClockRate } from '../../../site/simulation/engine/host.ts';
import { createRing } from '../../../site/simulation/engine/ring.ts';

test('a clock that is corrected shows no step, and what waits for it comes earlier or later', () => {
  const plan = planOf({ items: [] });
  const ring = createRing({
    config: configOfPlan(plan),
    seed: 1,
    key: null,
    hosts: plan.hosts,
    latencyMs: 1,
    journalBytes: 1,
    observe: () => undefined,
  });
  const host = ring.hosts.get('A');
  if (host === undefined) throw new Error('there is a host A');
  const shown = () => [bootMs(host, 5000), wallMs(host, 5000)].map(Math.round);
  const before = shown();
  const inAMinute = momentOf(host, instantOf(bootMs(host, 65_000)));
  setClockRate(host, 5000, 13 / 12);
  expect(shown()).toEqual(before);
  expect(inAMinute()).toBeCloseTo(5000 + (60_000 * 12) / 13, 3);
  expect(bootMs(host, 17_000) - bootMs(host, 5000)).toBeCloseTo(13_000, 3);
});
