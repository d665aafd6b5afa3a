/** Uses Prometheus' `promtool` to check when each alert fires and when it does not. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { describeWith } from '../../../../support/requirements.ts';
import { runCommand } from '../../../../support/run-command.ts';
import { makeTemporaryDirectory } from '../../../../support/temporary-directory.ts';
import {
  atAll,
  END_S,
  flushes,
  inputOf,
  names,
  renewed,
  ringWith,
  series,
  STEP_S,
  ticket,
  withOwn,
  without,
  type Course,
  type Story,
} from '../../../../core/packaging/monitoring/ring-series.ts';

const START_S = 1200;
const MIN = 60;

/** `inside` for a time; before and after `outside`. */
const during =
  (spanS: number, inside: number | null, outside: number | null): Course =>
  (atS) =>
    atS >= START_S && atS < START_S + spanS ? inside : outside;

/** All members see the ticket in this standing for a time. */
const standing = (spanS: number, name: string): Story =>
  atAll((member) => [
    [series('ticket_standing', member, { ...ticket, standing: 'held' }), during(spanS, null, 1)],
    [series('ticket_standing', member, { ...ticket, standing: name }), during(spanS, 1, null)],
  ]);
const counted = (
  name: 'service_down_seconds_total' | 'runs_without_ticket_total',
  value: number,
): Story => atAll((member) => [[series(name, member, ticket), during(Infinity, value, 0)]]);
const withoutQuorum = (count: number): Story =>
  ringWith([series('findings', 'a', { state: 'without-quorum' }), during(2 * MIN, count, 0)]);
const locationAtRisk = (spanS: number): Story =>
  ringWith(
    [series('ticket_level', 'a', { ...ticket, level: 'protected' }), () => 1],
    [
      series('ticket_survives_location', 'a', { ...ticket, location: 'paris' }),
      during(spanS, 0, 1),
    ],
  );
const bothHold = (spanS: number): Story =>
  ringWith([series('ticket_held', 'b', ticket), during(spanS, 1, 0)]);
const spare = (spanS: number, count: number): Story =>
  atAll((member) => [[series('spare_members', member), during(spanS, count, 1)]]);
/** Only a manual ticket has no `expire`. */
const noStandby = (spanS: number): Story =>
  atAll((member) => [
    [series('ticket_standby_sites', member, ticket), during(spanS, 0, 1)],
    [series('ticket_expire_seconds', member, ticket), () => null],
  ]);
const level = (spanS: number, name: string, isManual = false): Story =>
  atAll((member) => [
    [series('ticket_level', member, { ...ticket, level: name }), during(spanS, 1, null)],
    ...(isManual ? [[series('ticket_expire_seconds', member, ticket), () => null] as const] : []),
  ]);
const behind = (spanS: number): Story =>
  atAll((member) => [
    [series('copy_behind', member, { ...ticket, site: 'b' }), during(spanS, 1, 0)],
  ]);
const archiveFailing = (spanS: number): Story =>
  atAll((member) => [
    [
      series('findings', member, { state: 'archive-failing', weight: 'warning' }),
      during(spanS, 1, 0),
    ],
  ]);
const replayLag = (bytes: number): Story =>
  atAll((member) => [
    [
      series('database_replay_lag_bytes', member, { ...ticket, site: 'b' }),
      during(16 * MIN, bytes, 0),
    ],
  ]);
const failures = (course: Course): Story =>
  ringWith([series('resource_failures', 'a', { ...ticket, resource: 'web' }), course]);
const webhookFailing = (spanS: number): Story =>
  ringWith([series('webhook_failing', 'a'), during(spanS, 1, 0)]);
const witnessDeleted = (spanS: number): Story =>
  ringWith([
    series('findings', 'a', { state: 'witness-deleted', weight: 'error' }),
    during(spanS, 1, 0),
  ]);
const zeroAtA = (name: string, spanS: number, labels = {}): Story =>
  ringWith([series(name, 'a', labels), during(spanS, 0, 1)]);
const unrenewed = (spanS: number): Story =>
  ringWith([
    series('ticket_lease_expiry_timestamp_seconds', 'a', ticket),
    (atS) => during(spanS, renewed(START_S), renewed(atS))(atS),
  ]);
/** One every ten minutes. */
const failovers = (count: number): Story =>
  atAll((member) => [
    [
      series('ticket_changes_total', member, { ...ticket, task: 'grant', by: 'failover' }),
      (atS) => Math.min(count, Math.floor(atS / (10 * MIN))),
    ],
  ]);
const finding = (spanS: number, state: string, weight: string): Story =>
  ringWith([series('findings', 'a', { state, weight }), during(spanS, 1, null)]);
const certificate = (days: number): Story =>
  ringWith([series('certificate_expiry_timestamp_seconds', 'a'), () => days * 86_400]);

type Row = readonly [what: string, story: Story, times: number];

/** By alert: what happens, and at how many members, or of how many tickets, it fires. */
const cases: Readonly<Record<string, readonly Row[]>> = {
  TicketHeldTwice: [
    ['granted twice by hand', standing(30, 'held-twice'), 1],
    ['held twice for 90 s', bothHold(90), 1],
    ['held twice in one scrape', bothHold(STEP_S), 0],
  ],
  TicketUnheld: [
    ['unheld for 2 min', standing(2 * MIN, 'unheld'), 3],
    ['an election for 2 min', standing(2 * MIN, 'electing'), 3],
    ['unheld for 45 s', standing(45, 'unheld'), 0],
    ['revoked', standing(30 * MIN, 'revoked'), 0],
  ],
  NoQuorum: [
    ['no quorum for 2 min', spare(2 * MIN, -1), 3],
    ['no quorum for 45 s', spare(45, -1), 0],
    [
      'only manual tickets',
      atAll((member) => [
        [series('spare_members', member), () => -1],
        [series('ticket_expire_seconds', member, ticket), () => null],
      ]),
      0,
    ],
  ],
  NoSpareMember: [
    ['no spare member for 20 min', spare(20 * MIN, 0), 3],
    ['no spare member for 10 min', spare(10 * MIN, 0), 0],
    [
      'two members',
      atAll((member) => [
        [series('members', member), () => 2],
        [series('spare_members', member), () => 0],
      ]),
      0,
    ],
  ],
  ServiceDown: [
    ['down for 6 min', level(6 * MIN, 'down'), 1],
    ['a start of 4 min', level(4 * MIN, 'down'), 0],
  ],
  ServiceWasDown: [
    ['an outage of 90 s', counted('service_down_seconds_total', 90), 1],
    ['an outage of 5 s', counted('service_down_seconds_total', 5), 0],
  ],
  RanWithoutTicket: [
    ['started by hand', counted('runs_without_ticket_total', 1), 1],
    ['never started by hand', counted('runs_without_ticket_total', 0), 0],
  ],
  TicketWithoutQuorum: [
    ['the last site serves', withoutQuorum(1), 1],
    ['no site serves alone', withoutQuorum(0), 0],
  ],
  TicketUnprotected: [
    ['unprotected for 6 min', level(6 * MIN, 'unprotected'), 1],
    ['unprotected for 4 min', level(4 * MIN, 'unprotected'), 0],
    ['a manual ticket', level(30 * MIN, 'unprotected', true), 0],
  ],
  LocationUnprotected: [
    ['no distant site is ready for 16 min', locationAtRisk(16 * MIN), 1],
    ['no distant site is ready for 14 min', locationAtRisk(14 * MIN), 0],
  ],
  CopyBehind: [
    ['behind for 6 min', behind(6 * MIN), 1],
    ['behind for 4 min', behind(4 * MIN), 0],
  ],
  DatabaseNeedsAttention: [
    ['a failing archiver for 16 min', archiveFailing(16 * MIN), 1],
    ['a failing archiver for 14 min', archiveFailing(14 * MIN), 0],
  ],
  DatabaseReplayLags: [
    ['2 GB for 16 min', replayLag(2e9), 1],
    ['100 MB for 16 min', replayLag(1e8), 0],
  ],
  ResourceFailing: [
    ['a failure of a resource', failures((atS) => Number(atS >= START_S)), 1],
    ['a cleanup of old failures', failures((atS) => (atS < START_S ? 3 : 0)), 0],
  ],
  WebhookFailing: [
    ['a failing webhook for 6 min', webhookFailing(6 * MIN), 1],
    ['a failing webhook for 4 min', webhookFailing(4 * MIN), 0],
  ],
  WitnessFailing: [
    ['a deleted witness for 6 min', witnessDeleted(6 * MIN), 1],
    ['a deleted witness for 4 min', witnessDeleted(4 * MIN), 0],
  ],
  NoStandbySite: [
    ['no standby site for 20 min', noStandby(20 * MIN), 1],
    ['no standby site for 10 min', noStandby(10 * MIN), 0],
  ],
  MemberSilent: [
    ['a silent member for 6 min', zeroAtA('peer_up', 6 * MIN, { peer: 'c' }), 1],
    ['a silent member for 4 min', zeroAtA('peer_up', 4 * MIN, { peer: 'c' }), 0],
  ],
  RenewalLate: [
    ['no renewal for 90 s', unrenewed(90), 1],
    ['a renewal 15 s late', unrenewed(45), 0],
  ],
  TicketFlapping: [
    ['4 failovers in an hour', failovers(4), 3],
    ['3 failovers in an hour', failovers(3), 0],
  ],
  JournalSlow: [
    ['flushes of 1 s', ringWith(...flushes('a', 1)), 1],
    ['flushes of 0.25 s', ringWith(...flushes('a', 0.25)), 0],
  ],
  GuardGone: [
    ['no guard for 6 min', zeroAtA('guard_up', 6 * MIN), 1],
    ['no guard for 4 min', zeroAtA('guard_up', 4 * MIN), 0],
  ],
  ErrorFinding: [
    ['an error for 6 min', finding(6 * MIN, 'resource-failed', 'error'), 1],
    ['an error for 4 min', finding(4 * MIN, 'resource-failed', 'error'), 0],
    ['a warning', finding(30 * MIN, 'clock-differs', 'warning'), 0],
    ['an error with an alert of its own', finding(30 * MIN, 'member-silent', 'error'), 0],
  ],
  CertificateExpires: [
    ['a certificate for 13 days', certificate(13), 1],
    ['a certificate for 15 days', certificate(15), 0],
  ],
  MetricsMissing: [
    ['failing scrapes for 6 min', zeroAtA('up', 6 * MIN), 1],
    ['a file that nobody writes', withOwn('a', (course, atS) => course(Math.min(atS, 600))), 1],
    ['a scrape that fails', zeroAtA('up', STEP_S), 0],
  ],
};

/** `b` gets the ticket after `gapS` without a holder. */
const takenOver = (gapS: number): Story =>
  new Map([
    ...standing(gapS, 'unheld'),
    [series('ticket_held', 'a', ticket), (atS) => Number(atS < START_S)],
    [series('ticket_held', 'b', ticket), (atS) => Number(atS >= START_S + gapS)],
    ...names.map((member): [string, Course] => [
      series('ticket_changes_total', member, { ...ticket, task: 'grant', by: 'failover' }),
      (atS) => Number(atS >= START_S + gapS),
    ]),
  ]);
const restarted = (story: Story, atS: number, index: number): Story =>
  without(names[index] ?? 'a', (nowS) => nowS >= atS && nowS < atS + 30, story);

const normal: Readonly<Record<string, Story>> = {
  'a healthy ring': ringWith(),
  'a move': takenOver(30),
  'a rolling restart': [START_S, START_S + 60, START_S + 120].reduce(restarted, spare(3 * MIN, 0)),
  'a failover whose site is back after 3 min': without(
    'a',
    (atS) => atS >= START_S - 60 && atS < START_S + 120,
    takenOver(45),
  ),
};

const rules = join(
  import.meta.dirname,
  '../../../../../core/packaging/monitoring/geobooth.rules.yml',
);
/** By name of the alert: its part of the file. */
const alerts = new Map(
  readFileSync(rules, 'utf8')
    .split('- alert: ')
    .slice(1)
    .map((text) => [text.split('\n')[0] ?? '', text]),
);

/** Which of its series have fired at any time, by ring; only those that have all labels that the texts of the alert name. */
function firedQuery(alert: string): string {
  const used = (alerts.get(alert) ?? '').matchAll(/\{\{ \$labels\.(\w+)/g);
  const labels = new Set([...used].map(([, label = '']) => `,${label}!=""`));
  const firing = `ALERTS{alertstate="firing",alertname="${alert}"${[...labels].join('')}}`;
  return `count by (ring) (count_over_time(${firing}[${String(END_S)}s]))`;
}

/** promtool plays virtual time, and takes minutes for it on a busy machine. */
const PLAY_MS = 1_200_000;

/** Each story is that of a ring of its own, in one Prometheus. */
async function expectFired(
  stories: readonly Row[],
  expected: Readonly<Record<string, readonly Row[]>>,
): Promise<void> {
  const folder = await makeTemporaryDirectory('alerts');
  const file = join(folder.path, 'stories.json');
  const play = {
    interval: `${String(STEP_S)}s`,
    input_series: stories.flatMap(([what, story]) => inputOf(what, story)),
    promql_expr_test: [...alerts.keys()].map((alert) => ({
      expr: firedQuery(alert),
      eval_time: `${String(END_S)}s`,
      exp_samples: (expected[alert] ?? [])
        .filter(([, , times]) => times > 0)
        .map(([what, , value]) => ({ labels: what === '' ? '{}' : `{ring="${what}"}`, value })),
    })),
  };
  const all = { rule_files: [rules], evaluation_interval: '30s', tests: [play] };
  writeFileSync(file, JSON.stringify(all));
  const { code, stdout, stderr } = await runCommand('promtool', ['test', 'rules', file], {
    timeoutMs: PLAY_MS,
  });
  await folder.remove();
  expect(code, stdout + stderr).toBe(0);
}

describeWith(['promtool'], 'alerts', () => {
  test('promtool accepts the file, and every alert has a case in which it fires and one in which it does not', async () => {
    expect(await runCommand('promtool', ['check', 'rules', rules])).toMatchObject({ code: 0 });
    expect([...alerts.keys()]).toEqual(Object.keys(cases));
    for (const [alert, rows] of Object.entries(cases))
      expect(new Set(rows.map(([, , times]) => times > 0)), alert).toEqual(new Set([true, false]));
  });

  test(
    'each alert fires only in its own cases, and none fires during normal operation',
    async () => {
      const quiet = Object.entries(normal).map(([what, story]): Row => [what, story, 0]);
      await expectFired([...Object.values(cases).flat(), ...quiet], cases);
    },
    PLAY_MS,
  );

  test('MetricsMissing fires if there are no metrics', () =>
    expectFired([], { MetricsMissing: [['', new Map(), 1]] }));
});
