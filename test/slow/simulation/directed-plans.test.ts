/** Runs every directed plan. No plan may cause a violation, and the service must run at least once in each. */
import { expect, test } from 'vitest';
import { violationLine, type CheckerKind } from '../../simulation/checkers/checker.ts';
import { playOnce } from '../../simulation/play-once.ts';
import { runPlan } from '../../simulation/run-seed.ts';
import { allScenarios, scenarioNamed } from '../../simulation/scenarios/all.ts';

/** Each change of the service, such as `A running`, with its time in seconds. */
const played = playOnce(async (name: string) => {
  const changes: { atS: number; what: string }[] = [];
  const watcher: CheckerKind = {
    name: 'changes',
    create: ({ nowMs }) => ({
      observe: (seen) => {
        if (seen.kind === 'resource')
          changes.push({ atS: nowMs() / 1000, what: `${seen.host} ${seen.state}` });
      },
    }),
  };
  const result = await runPlan(scenarioNamed(name).plan, { actors: [() => watcher] });
  return { ...result, changes };
});

test.for(allScenarios.map(({ name }) => name))('%s', async (name) => {
  const { violations, counts } = await played(name);
  expect(violations.map(violationLine)).toEqual([]);
  expect(counts['runs'] ?? 0).toBeGreaterThan(0);
  expect(counts['ticket-unfrozen']).toBe(counts['ticket-frozen']);
  // What is reloaded is taken over, not only asked for.
  expect(counts['reloaded'] ?? 0).toBeGreaterThanOrEqual(counts['reload'] === undefined ? 0 : 1);
});

test.for([
  'arbitrator-reboots-beside-a-dead-site',
  'pacemaker-holder-moves-without-the-arbitrator',
  'witness-link-cut',
])('%s: the service keeps running', async (name) => {
  expect((await played(name)).counts['runs']).toBe(1);
});

test.for(['pacemaker-daemon-moves-while-cut-off', 'host-shuts-down'])(
  '%s: the holder has stopped before the next site starts, and that site keeps the service',
  async (name) => {
    const { changes } = await played(name);
    expect(changes.map(({ what }) => what).join()).toBe('A running,A stopping,A stopped,B running');
  },
);

test.each([
  ['host-shuts-down', 'B', 45],
  ['standby-site-stands-back', 'C', 145],
  ['standby-site-is-the-last', 'B', 225],
  ['pacemaker-successor-moves-before-a-failover', 'B', 105],
  ['witness-holder-dies', 'B', 96],
  ['witness-and-an-abandoned-change', 'B', 156],
  ['witness-misses-the-end-of-a-change', 'D', 340],
] as const)('%s: %s runs the service in time', async (name, site, untilS) => {
  const starts = (await played(name)).changes.filter(({ what }) => what.endsWith('running'));
  expect(starts.map(({ what }) => what)).toEqual(['A running', `${site} running`]);
  expect(starts[1]?.atS).toBeLessThan(untilS);
});

test('a resumed holder learns of its successor from the witness within one timeout', async () => {
  const { changes } = await played('witness-holder-suspended');
  expect(changes.find(({ what }) => what === 'A stopped')?.atS).toBeLessThan(123 + 2);
});

test('scenario names are unique', () => {
  const names = allScenarios.map(({ name }) => name);
  expect(new Set(names).size).toBe(names.length);
});
