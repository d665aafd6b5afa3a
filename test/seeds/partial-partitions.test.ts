/** Cuts every combination of the six one-way links of a ring of three, for longer than a failover may take. */
import { expect, test } from 'vitest';
import { violationLine } from '../simulation/checkers/checker.ts';
import { runPlan } from '../simulation/run-seed.ts';
import { grant, host, mute, planOf } from '../simulation/scenarios/plan-of.ts';

const LINKS = ['AB', 'AC', 'BA', 'BC', 'CA', 'CB'];
const combinations = Array.from({ length: 2 ** LINKS.length }, (_, bits) =>
  LINKS.filter((_link, index) => (bits >> index) % 2 === 1),
);

test.each([
  ['an arbitrator', host('C', 'arbitrator')],
  ['a site', host('C', 'site')],
  ['a witness', { ...host('C', 'arbitrator'), isWitness: true }],
])('with %s as the third member, a connected majority runs the service', async (_, third) => {
  let judged = 0;
  for (const links of combinations) {
    const cuts = links.map((link) => mute(link.charAt(0), link.charAt(1), 17_000, 60_000));
    const { violations, counts } = await runPlan(
      planOf({
        hosts: [host('A', 'site'), host('B', 'site'), third],
        ticket: { expireMs: 10_000, renewalMs: 5000, timeoutMs: 1000 },
        faultsUntilMs: 60_000,
        items: [grant('A'), ...cuts],
      }),
    );
    expect(violations.map(violationLine), links.join(' ')).toEqual([]);
    if (counts['recoveries in a partial partition'] !== undefined) judged += 1;
  }
  // In 27 combinations no two members can talk, one has no cut, and three isolate a member completely.
  expect(judged).toBe(64 - 27 - 1 - 3);
});
