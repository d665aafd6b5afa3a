/** What site 1 predicts if it died now, the level that follows from that, and when a site lets others come first. */
import { expect, test } from 'vitest';
import { readiness } from '../../../../core/ring/view/explain.ts';
import { ringState } from '../../../../core/ring/view/ring-findings.ts';
import { ticketsToYield } from '../../../../core/ring/readiness/yielded-tickets.ts';
import { knowledgeOf, TICKET, unreachable, type KnowledgePlan } from '../view/knowledge.ts';

const [two, three] = ['192.0.2.12', '192.0.2.13'];
type Members = NonNullable<KnowledgePlan['members']>;

const tied = (state: 'started' | 'stopped', ...ids: readonly string[]) => ({
  resources: ids.map((id) => ({ id, state, reason: '' })),
});
const obstacle = (code: string) => ({ obstacles: [{ code, message: code }] });
const standby = tied('stopped', 'ip', 'web');
const ring = (members: Members, more: KnowledgePlan = {}): KnowledgePlan => ({
  ...more,
  members: { 1: { ticket: tied('started', 'ip', 'web') }, 2: { ticket: standby }, ...members },
});
const withObstacle = (code: string) => ring({ 2: { ticket: { ...standby, ...obstacle(code) } } });
const silent = { agoMs: 60_000, latest: { ...unreachable, agoMs: 60_000 } };
const part = (wouldVote: boolean, waitMs: number | null = 30_000) => ({
  report: { takeovers: { [TICKET]: { wouldVote, waitMs } } },
});
const hearing = (address: string, more: object) => ({
  heard: [{ address, agoMs: 1000, isGeobooth: true, ...more }],
});

const ready = `next: ${two} (ready)`;
const noSite = 'UNPROTECTED: no other site is ready';
const noQuorum = `UNPROTECTED: a failover would have no quorum without the vote of ${three}`;

const rows: readonly (readonly [string, KnowledgePlan, string])[] = [
  ['all is well', ring({}), ready],
  [
    'the other site names its resources differently',
    ring({ 2: { ticket: tied('stopped', 'vip') } }),
    ready,
  ],
  ['a prerequisite concerns only operators', withObstacle('prerequisite-manual'), ready],
  ['the other site has no resource', ring({ 2: { ticket: obstacle('nothing-tied') } }), noSite],
  ['it lacks one resource', ring({ 2: { ticket: tied('stopped', 'ip') } }), noSite],
  ['it lacks the ticket', ring({ 2: { report: { tickets: [] } } }), noSite],
  [
    'it gives no report',
    ring({ 2: { latest: { problem: { ...unreachable.problem, isAsking: true } } } }),
    noSite,
  ],
  ...[
    ...['resource-held-back', 'ticket-standby', 'site-standby', 'handler-failed'],
    ...['prerequisite-auto', 'takeover-excluded', 'cluster-unseen', 'of-a-later-release'],
  ].map((code) => [`it has the obstacle ${code}`, withObstacle(code), noSite] as const),
  ['the arbitrator is silent', ring({ 3: silent }), noQuorum],
  ['its disk is full', ring({ 3: { report: { isJournalUsable: false } } }), noQuorum],
  ['it has lost its journal', ring({ 3: part(false) }), noQuorum],
  ['it lacks the ticket', ring({ 3: { report: { takeovers: {} } } }), noQuorum],
  [
    'it counts on other members',
    ring({ 3: { report: hearing(two, { isOutsider: true }) } }),
    noQuorum,
  ],
  [
    'only the holder reaches it',
    ring({ 2: { ticket: standby, report: hearing(three, { isAnswering: false }) } }),
    noQuorum,
  ],
  [
    'only its TCP port is closed',
    ring({
      2: { ticket: standby, report: hearing(three, { isAnswering: false, isAsking: true }) },
    }),
    ready,
  ],
  [
    'only its UDP port is closed',
    ring({
      1: {
        ticket: tied('started', 'ip', 'web'),
        report: hearing(three, { agoMs: 600_000, isAnswering: true, missesRenewals: true }),
      },
    }),
    noQuorum,
  ],
  ['there is none', ring({}, { arbitrators: 0 }), 'UNPROTECTED: a failover would have no quorum'],
  [
    'it knows of a site that cannot stop',
    ring({ 3: part(true, null) }),
    'UNPROTECTED: automatic failover is paused',
  ],
  [
    'the handler of the other site was not tried',
    ring({ 2: { ticket: { ...standby, unaskedHandler: '/bin/promote' } } }),
    `next: ${two} (if its handler succeeds)`,
  ],
  [
    'the other site runs booth',
    ring({ 2: { report: null, isGeobooth: false } }),
    `next: ${two} (reachable, but gives no reports)`,
  ],
];

const ticketOf = (plan: KnowledgePlan) => readiness(knowledgeOf(plan)).tickets[0];

test.each(rows)('%s', (_, plan, outlook) => {
  const isProtected = outlook.startsWith('next: ');
  expect(ticketOf(plan)).toMatchObject({
    verdict: { text: `up at 192.0.2.11; ${outlook}`, weight: isProtected ? 'good' : 'warning' },
    level: isProtected ? 'protected' : 'unprotected',
    failover: { sites: isProtected ? [two] : [] },
  });
});

test.each([
  ['still answers the holder', 60_000, { isAnswering: true }, 'unconfirmed'],
  ['may have died since it answered the holder', 5000, { isAnswering: true }, 'no-site'],
  ['misses the renewals', 60_000, { isAnswering: true, missesRenewals: true }, 'no-site'],
  ['does not answer the holder either', 60_000, { isAnswering: false }, 'no-site'],
])('a third member cannot reach the only ready site, which %s', (_, agoMs, contact, cause) => {
  const members = {
    1: { ticket: { ...standby, ...obstacle('site-standby'), isHeldHere: false } },
    2: { ticket: standby, agoMs: 600_000, latest: { ...unreachable, agoMs } },
    3: {
      ticket: { ...tied('started', 'ip', 'web'), isHeldHere: true },
      report: hearing(two, contact),
    },
  };
  const ticket = { leader: three, isHeldHere: false, role: 'follower' } as const;
  expect(ticketOf({ sites: 3, arbitrators: 0, ticket, members })?.failover?.obstacle?.cause).toBe(
    cause,
  );
});

test('the time is that of the lease and an election, or of the longest wait that any member knows', () => {
  expect(ticketOf(ring({}))?.failover?.withinMs).toBe(34_810);
  expect(ticketOf(ring({ 3: part(true, 100_000) }))?.failover?.withinMs).toBe(104_500);
  const late = { ...standby, standsWithinMs: 200_000 };
  expect(ticketOf(ring({ 2: { ticket: late } }))?.failover?.withinMs).toBe(205_500);
  const first = ring({ 2: { ticket: late }, 3: { ticket: standby } }, { sites: 3, arbitrators: 0 });
  expect(ticketOf(first)?.failover).toMatchObject({ sites: [three, two], withinMs: 38_910 });
});

test('an old report of the holder proves nothing', () => {
  const latest = { problem: { ...unreachable.problem, isAsking: true }, agoMs: 3_600_000 };
  const members = { 1: { ticket: standby }, 2: { ticket: tied('started', 'ip', 'web'), latest } };
  expect(ticketOf({ ticket: { leader: two, isHeldHere: false }, members })).toMatchObject({
    level: 'unknown',
    verdict: { text: expect.stringMatching(/\(not confirmed\)$/) },
  });
});

test('a site of an earlier release that would run nothing may come first', () => {
  const members = { 2: { ticket: obstacle('nothing-tied') }, 3: { ticket: standby } };
  const plan = (more: object) =>
    ring({ ...members, 2: { ...members[2], ...more } }, { sites: 3, arbitrators: 0 });
  expect(ticketOf(plan(part(true)))?.level).toBe('protected');
  expect(
    ticketOf(plan({ report: { takeovers: undefined } }))?.failover?.obstacle?.message,
  ).toContain(`${two} is not ready, but may take over first`);
});

test.each([
  [true, undefined],
  [false, `${two} is not ready, but may take over first because it cannot reach ${three}`],
])(
  'a site that would run nothing, and whose ready rival answers it: %s',
  (isAnswering, message) => {
    const others = [11, 14, 15, 16, 17].flatMap((last) => hearing(`192.0.2.${last}`, {}).heard);
    const report = {
      ...part(true).report,
      heard: [...others, ...hearing(three, { isAnswering }).heard],
    };
    const members = { 2: { ticket: obstacle('nothing-tied'), report }, 3: { ticket: standby } };
    const ticket = ticketOf(ring(members, { sites: 3, arbitrators: 4 }));
    expect(ticket?.failover?.obstacle?.message).toBe(message);
    expect(ticket?.level).toBe(isAnswering ? 'protected' : 'unprotected');
  },
);

test('a holder without resources is down if a site had some when it last answered', () => {
  const remembered = { cluster: 'embedded' as const, tiedTickets: [TICKET] };
  const dead = { ...silent, report: null, latest: { ...silent.latest, remembered } };
  const holder = { ticket: obstacle('nothing-tied') };
  expect(ticketOf({ members: { 1: holder, 2: dead } })?.level).toBe('down');
  expect(ticketOf({ members: { 1: holder, 2: holder } })?.level).toBe('unprotected');
});

test('a member that has missed a change does not name the former holder', () => {
  const plan = {
    sites: 3,
    arbitrators: 0,
    ticket: { leader: two, isHeldHere: false },
    members: { 3: { ticket: { isHeldHere: true } } },
  };
  expect(ticketOf(plan)).toMatchObject({
    level: 'unknown',
    verdict: { text: expect.stringContaining(`but ${three} reports that it holds the ticket`) },
  });
});

const nothing = obstacle('nothing-tied');
const some = tied('stopped', 'ip');

test.each([
  ['it is ready', standby, { ticket: standby }, false],
  ['it would run nothing', nothing, { ticket: standby }, true],
  ['it would run a part', some, { ticket: standby }, true],
  ['it would run nothing, and the other one a part', nothing, { ticket: some }, true],
  ['both would run a part', some, { ticket: some }, false],
  ['the better one is silent', nothing, { ...silent, ticket: standby }, false],
] as const)('site 1 lets another site come first: %s', (_, own, other, isYielding) => {
  const holder = { ticket: { ...tied('started', 'ip', 'web'), isHeldHere: true } };
  const knowledge = knowledgeOf({
    sites: 3,
    ticket: { leader: two, isHeldHere: false },
    members: { 1: { ticket: { ...own, isHeldHere: false } }, 2: holder, 3: other },
  });
  expect(ticketsToYield(knowledge, ringState(knowledge)).has(TICKET)).toBe(isYielding);
});
