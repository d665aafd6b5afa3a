import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { outageLog } from '../../../../core/daemon/reports/outage-log.ts';
import { readiness } from '../../../../core/ring/view/explain.ts';
import type { SiteTicketReport } from '../../../../core/ring/report/member-report.ts';
import { watchOutages, type OutageWatch } from '../../../../core/ring/view/outage-watch.ts';
import { knowledgeOf, unreachable, type KnowledgePlan } from './knowledge.ts';

const START = knowledgeOf().ring.takenEpochMs;
type Resource = SiteTicketReport['resources'][number];
const up = { id: 'web', state: 'started', reason: '', sinceEpochMs: START - 60_000 } as const;
const at = (
  site: 1 | 2,
  web: Partial<Resource> = {},
  more: Partial<SiteTicketReport> = {},
): KnowledgePlan => ({
  ticket: { leader: `192.0.2.1${String(site)}` },
  members: {
    1: { ticket: { isHeldHere: false } },
    [site]: { ticket: { isHeldHere: true, resources: [{ ...up, ...web }], ...more } },
  },
});
const silent = (plan: KnowledgePlan): KnowledgePlan => ({
  ...plan,
  members: { ...plan.members, 2: { agoMs: null, latest: unreachable } },
});
const failures = { count: 1, lastEpochMs: START + 9000, last: 'has crashed' };
const again = { sinceEpochMs: START + 20_000 };

/** The reports are 10 s apart. */
function outagesIn(plans: KnowledgePlan[], change: string | null = null) {
  let watch: OutageWatch = new Map();
  return plans.flatMap((plan, index) => {
    const knowledge = knowledgeOf(plan);
    const found = watchOutages(
      watch,
      {
        ...knowledge,
        ring: { ...knowledge.ring, takenEpochMs: START + index * 10_000 },
      },
      () => change,
    );
    ({ watch } = found);
    return found.events;
  });
}

test.each<[string, KnowledgePlan[], number, string, boolean]>([
  [
    'a crash',
    [at(1), at(1, { state: 'failed', failures }), at(1, again)],
    10_000,
    'crashed',
    false,
  ],
  [
    'a crash between two reports',
    [at(1), at(1, { sinceEpochMs: START + 10_000, failures })],
    1000,
    'crashed',
    false,
  ],
  [
    'a keeper that has long been silent',
    [
      at(1),
      at(1, {}, { obstacles: [{ code: 'keeper-silent', message: '' }] }),
      at(1, { state: 'stopping' }),
      at(2, again),
    ],
    45_000,
    'keeper',
    false,
  ],
  [
    'a disabled resource',
    [at(1), at(1, { state: 'stopped', isSwitchedOff: true, wrong: 'is disabled' }), at(1, again)],
    10_000,
    'disabled',
    true,
  ],
  [
    'a lease that was renewed too late',
    [
      at(1),
      at(1, { state: 'stopped' }, { release: { why: 'its disk is full', epochMs: START + 9000 } }),
      at(1, again),
    ],
    10_000,
    'disk',
    false,
  ],
  ['a failover', [at(2), silent(at(2)), silent(at(1, again))], 20_000, '192.0.2.12', false],
])('%s is recorded with its length and its cause', (_, plans, ...[downMs, why, isPlanned]) => {
  expect(outagesIn(plans)).toMatchObject([
    { event: 'service-down' },
    { event: 'service-up', fields: { downMs, isPlanned, why: expect.stringContaining(why) } },
  ]);
});

const hung = (passedEpochMs: number) => ({ failures: { ...failures, passedEpochMs } });

test.each([
  [
    'from the last good check',
    [at(1, { state: 'failed', ...hung(START - 21_000) }), at(1, again)],
    41_000,
    11_000,
  ],
  ['like that between two reports', [at(1, { ...again, ...hung(START - 21_000) })], 31_000, 1000],
  ['from no earlier than the start', [at(1, { ...again, ...hung(START - 90_000) })], 69_000, 1000],
  [
    'from no earlier than the end of the last one',
    [
      at(1, { sinceEpochMs: START + 10_000, ...hung(START) }),
      at(1, {
        ...again,
        failures: { count: 2, lastEpochMs: START + 18_000, passedEpochMs: START },
      }),
    ],
    10_000,
    2000,
  ],
])('an outage that a monitor has found counts %s', (_, plans, downMs, downMinMs) => {
  expect(outagesIn([at(1), ...plans]).at(-1)).toMatchObject({
    message: expect.stringContaining('down for between'),
    fields: { downMs, downMinMs },
  });
});

test('status counts the time of a service that is up from before a resource was added', () => {
  const stateDir = mkdtempSync(join(tmpdir(), 'outages-'));
  onTestFinished(() => rmSync(stateDir, { recursive: true, force: true }));
  const log = outageLog(stateDir, { write: () => undefined }, () => null);
  const upFor = (...resources: Resource[]) => {
    log.follow(knowledgeOf(at(1, {}, { resources })));
    const report = { longerRuns: log.longerRuns('192.0.2.11') };
    const plan = { members: { 1: { ticket: { resources }, report } } };
    return /for (\d+) s/.exec(readiness(knowledgeOf(plan)).tickets[0]?.verdict?.text ?? '')?.[1];
  };
  const added = { ...up, id: 'cache', sinceEpochMs: START - 35_000 };
  const restarted = { ...added, sinceEpochMs: START - 20_000 };
  expect([upFor(up), upFor(up, added), upFor(up, restarted)]).toEqual(['60', '60', '20']);
});

test('the failure of a resource that the service does not need is no outage', () => {
  const withLogs = (logs: Partial<Resource>) =>
    at(1, {}, { resources: [up, { ...up, id: 'logs', isOptional: true, ...logs }] });
  expect(
    outagesIn([withLogs({}), withLogs({ state: 'failed', failures }), withLogs(again)]),
  ).toEqual([]);
});

test('a failover that ends while the last report of the dead holder is recent is no restart', () => {
  const { members, ...after } = at(1, again);
  const dead = { ...at(2).members?.[2], report: { announcesChanges: true } };
  const whyAfter = (plan: KnowledgePlan) => outagesIn([at(2), plan]).at(-1)?.fields['why'];
  expect(whyAfter({ ...after, members: { ...members, 2: dead } })).toBe(
    '192.0.2.12 stopped answering',
  );
});

test.each([
  ['a replicated service is down since the last renewal', { keeper: {} }, 26_000],
  ['another service is down since its stop', {}, 10_000],
])('at a holder that is cut off, %s', (_, more: object, downMs) => {
  const release = { why: 'no quorum', epochMs: START + 19_000, renewedEpochMs: START + 4000 };
  const stopped = at(1, { state: 'stopped' }, { release, ...more });
  expect(outagesIn([at(1), at(1), stopped, at(1)]).at(-1)?.fields).toMatchObject({ downMs });
});

test('a fault that a keeper reports late counts from its start, and is not planned even while a command runs', () => {
  const suspended = at(1, { isUnpromoted: true, wrong: 'hangs', faultEpochMs: START + 4000 });
  const events = outagesIn([at(1), at(1), suspended, at(1)], 'geo apply');
  expect(events.at(-1)?.fields).toMatchObject({ downMs: 26_000, isPlanned: false });
});

test.each<[string, KnowledgePlan[]]>([
  ['a holder that was only out of reach', [at(2), silent(at(2)), at(2)]],
  ['a restart of the daemon of the holder', [at(2), at(2, { state: 'unknown' }), at(2)]],
  [
    'a resource that is added',
    [at(1), at(1, {}, { resources: [up, { id: 'new', state: 'starting', reason: '' }] })],
  ],
])('%s is no outage', (_, plans) => {
  expect(outagesIn(plans)).toEqual([]);
});

test.each([
  ['geo apply has stopped it for a change, and it starts again automatically', [10_000]],
  ['it is disabled (target-role=Stopped)', []],
])('one of two resources is switched off: %s', (reason, downtimes) => {
  const both = (web: Partial<Resource>) =>
    at(
      1,
      {},
      {
        resources: [
          { ...up, id: 'vip' },
          { ...up, ...web },
        ],
      },
    );
  const off = both({ state: 'stopped', isSwitchedOff: true, reason });
  const ended = outagesIn([both({}), off, both(again)]).filter((one) => one.event === 'service-up');
  expect(ended.map(({ fields }) => fields['downMs'])).toEqual(downtimes);
});

test.each<[string, Partial<Resource>, string | null, boolean]>([
  ['a restart during a run', again, 'geo apply', true],
  ['a stop during a run', { state: 'stopping' }, 'geo apply', true],
  ['a crash during a run', { state: 'failed', failures }, 'geo apply', false],
  ['a restart without a run', again, null, false],
  [
    'a changed resource',
    { state: 'stopping', reason: 'its configuration has changed' },
    null,
    true,
  ],
])('whether %s is planned', (_, web, change, isPlanned) => {
  expect(outagesIn([at(1), at(1, web)], change)[0]).toMatchObject({
    event: 'service-down',
    level: isPlanned ? 'info' : 'error',
    fields: { isPlanned },
  });
});

test('the end of a move says that the site which it has left is in standby', () => {
  const moving = at(1, { state: 'stopping' });
  const obstacles = [{ code: 'site-standby', message: '', next: '' }];
  const plans: KnowledgePlan[] = [
    at(1),
    { ...moving, ticket: { ...moving.ticket, successor: '192.0.2.12' } },
    {
      ...at(2),
      members: { ...at(2, again).members, 1: { ticket: { isHeldHere: false, obstacles } } },
    },
  ];
  expect(outagesIn(plans).at(-1)?.fields['why']).toMatch(/, while 192.0.2.11 was in standby$/);
});

test('an outage that another member has seen is recorded at the site that it names', () => {
  const outage = {
    fromEpochMs: START + 1000,
    toEpochMs: START + 2000,
    startEpochMs: START + 2000,
    isExact: true,
    isPlanned: true,
    why: 'a planned stop at 192.0.2.12, for geo apply',
  };
  const later = at(2, { sinceEpochMs: outage.startEpochMs });
  const members = { ...later.members, 3: { report: { outages: { db: outage } } } };
  expect(outagesIn([at(1), { ...later, members }])).toMatchObject([
    { event: 'service-down', fields: { site: '192.0.2.12', why: outage.why } },
    { event: 'service-up', fields: { site: '192.0.2.12', downMs: 1000 } },
  ]);
});

test('an outage without a restart does not end with the previous one, which another member reports', () => {
  const { sinceEpochMs: startEpochMs } = up;
  const times = { fromEpochMs: START - 5000, toEpochMs: START - 1000, startEpochMs };
  const outage = { ...times, isExact: true, isPlanned: false, why: 'a failover' };
  const members = { ...at(1).members, 3: { report: { outages: { db: outage } } } };
  const stalled = at(1, { isUnpromoted: true, wrong: 'cannot commit' });
  expect(outagesIn([at(1), stalled, { ...at(1), members }]).at(-1)).toMatchObject({
    event: 'service-up',
    fields: { downMs: 10_000 },
  });
});
