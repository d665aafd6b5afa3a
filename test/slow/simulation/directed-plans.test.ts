/** Runs every directed plan. No plan may cause a violation, and the service must run at least once in each. */
import { expect, test } from 'vitest';
import { violationLine } from '../../simulation/checkers/checker.ts';
import { runPlan } from '../../simulation/run-seed.ts';
import { allScenarios, scenarioNamed } from '../../simulation/scenarios/all.ts';

test.for(allScenarios.map((scenario) => [scenario.name, scenario] as const))(
  '%s',
  async ([, { plan }]) => {
    const { violations, counts } = await runPlan(plan);
    expect(violations.map(violationLine)).toEqual([]);
    expect(counts['runs'] ?? 0).toBeGreaterThan(0);
    expect(counts['ticket-unfrozen']).toBe(counts['ticket-frozen']);
    // What is reloaded is taken over, not only asked for.
    expect(counts['reloaded'] ?? 0).toBeGreaterThanOrEqual(counts['reload'] === undefined ? 0 : 1);
  },
);

test('the service keeps running if the arbitrator reboots while the other site is down', async () => {
  const { counts } = await runPlan(scenarioNamed('arbitrator-reboots-beside-a-dead-site').plan);
  expect(counts['runs']).toBe(1);
});

test('the service keeps running if the daemon of a Pacemaker holder moves while the arbitrator is down', async () => {
  const { plan } = scenarioNamed('pacemaker-holder-moves-without-the-arbitrator');
  expect((await runPlan(plan)).counts['runs']).toBe(1);
});

test('a Pacemaker holder whose daemon moves while it is cut off has stopped before the next site starts', async () => {
  const lines: string[] = [];
  const { plan } = scenarioNamed('pacemaker-daemon-moves-while-cut-off');
  await runPlan(plan, { onLine: (line) => lines.push(line) });
  const states = lines.flatMap((line) => /RESOURCES (\w+)/.exec(line)?.[1] ?? []);
  expect(states).toEqual(['running', 'stopping', 'stopped', 'running']);
});

test('another site takes over before a host that shut down returns, and keeps the service', async () => {
  const lines: string[] = [];
  await runPlan(scenarioNamed('host-shuts-down').plan, { onLine: (line) => lines.push(line) });
  const seen = lines.flatMap((line) => {
    const [, at, site, state] = /^ *(\S+) ([AB]) .*RESOURCES (\w+)/.exec(line) ?? [];
    return at === undefined ? [] : [{ atS: Number(at), what: `${site ?? ''} ${state ?? ''}` }];
  });
  expect(seen.map(({ what }) => what)).toEqual([
    'A running',
    'A stopping',
    'A stopped',
    'B running',
  ]);
  expect(seen.at(-1)?.atS).toBeLessThan(45);
});

test.each([
  ['standby-site-stands-back', 'C', 145],
  ['standby-site-is-the-last', 'B', 225],
  ['pacemaker-successor-moves-before-a-failover', 'B', 105],
  ['witness-holder-dies', 'B', 96],
  ['witness-and-an-abandoned-change', 'B', 156],
  ['witness-misses-the-end-of-a-change', 'D', 340],
] as const)('%s: %s runs the service in time', async (name, site, untilS) => {
  const lines: string[] = [];
  await runPlan(scenarioNamed(name).plan, { onLine: (line) => lines.push(line) });
  const starts = lines.flatMap((line) => {
    const [, at, where] = /^ *(\S+) ([A-E]) .*RESOURCES running/.exec(line) ?? [];
    return at === undefined ? [] : [{ atS: Number(at), where }];
  });
  expect(starts.map(({ where }) => where)).toEqual(['A', site]);
  expect(starts[1]?.atS).toBeLessThan(untilS);
});

test('with a witness, the service keeps running if the link between the sites is cut', async () => {
  expect((await runPlan(scenarioNamed('witness-link-cut').plan)).counts['runs']).toBe(1);
});

test('a resumed holder learns of its successor from the witness within one timeout', async () => {
  const lines: string[] = [];
  const { plan } = scenarioNamed('witness-holder-suspended');
  await runPlan(plan, { onLine: (line) => lines.push(line) });
  const stops = lines.flatMap((line) => /^ *(\S+) A .*RESOURCES stopped/.exec(line)?.[1] ?? []);
  expect(Number(stops[0])).toBeLessThan(123 + 2);
});

test('scenario names are unique', () => {
  const names = allScenarios.map(({ name }) => name);
  expect(new Set(names).size).toBe(names.length);
});
