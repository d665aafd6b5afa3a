/**
 * How a ticket stands, and what is said of it, from what members know and say. What may be in the way is in
 * test/site/cluster/named-troubles, real rings are in test/processes/explain.
 */
import { expect, test } from 'vitest';
import type { TicketDocument } from '../../../../core/ring/report/ring-documents.ts';
import { doubtsIn, explainTicket, readiness } from '../../../../core/ring/view/explain.ts';
import { namesIn, standings, type Standing } from '../../../../core/ring/report/named-state.ts';
import { ticketDocument } from '../../../../core/ring/report/ring-snapshot.ts';
import { stepTicket } from '../../../../core/ring/member/run-ticket.ts';
import type { RingMessage } from '../../../../core/ring/wire/message.ts';
import { marginText } from '../../../../core/cli/geo/output/explanation-text.ts';
import { ringConfig } from '../../../../site/simulation/ring-config.ts';
import { breakTicket, openDesk, type Desk } from '../member/desk.ts';
import { questionsWhileDiffering, seenAfterGrant } from '../../daemon/http/two-members.ts';
import { knowledgeOf, TICKET, unreachable, type KnowledgePlan } from './knowledge.ts';

const explain = (plan: KnowledgePlan) => {
  const found = explainTicket(knowledgeOf(plan), TICKET, null);
  if (found === null) throw new Error('the ticket is there');
  return found;
};

const silent = (agoMs: number | null) => ({ agoMs, latest: unreachable });
const at2 = '192.0.2.12';

/** What site 1 says of the ticket after all that, by the code that makes its answers. */
function shown(happens: (desk: Desk) => void, ...lines: readonly string[]): TicketDocument {
  const times = ['expire = 30', 'renewal-freq = 15', 'timeout = 1', 'retries = 3'];
  const desk = openDesk({ config: ringConfig(2, 1, [...times, ...lines]) });
  happens(desk);
  return ticketDocument(desk.member, slotOf(desk), desk.moment());
}

function slotOf({ member }: Desk) {
  const slot = member.tickets.get(TICKET);
  if (slot === undefined) throw new Error('the ticket is there');
  return slot;
}

/** An operator asks site 1. */
function request(desk: Desk, command: 'grant' | 'revoke-request'): void {
  const options = { isImmediate: false, isWaiting: false, isWaitingForCommit: false };
  const from = desk.id('A');
  // Two like requests of the same moment would be a replay.
  desk.wait(1);
  desk.ask(desk.requestBytes({ command, from, ticket: TICKET, options }));
}

/** Site 1 is elected; these members acknowledge its lease. */
function win(desk: Desk, acked: readonly string[]): void {
  request(desk, 'grant');
  const leader = desk.id('A');
  const hear = (from: string, part: Partial<RingMessage>): void => {
    const { term, round } = slotOf(desk).state;
    desk.hear(desk.bytes(from, { leader, term, options: round?.nonce ?? 0, ...part }));
  };
  for (const from of ['B', 'C']) hear(from, { command: 'vote-for', request: 'req-vote' });
  for (const from of acked) hear(from, { command: 'ack', request: 'heartbeat' });
}

/** The cluster of site 1 has stored what it was told. */
function store(desk: Desk): void {
  const { sequence } = slotOf(desk).state.commit;
  stepTicket(desk.member, desk.moment(), TICKET, { kind: 'committed', sequence, failure: null });
}

function hold(desk: Desk): void {
  win(desk, ['B', 'C']);
  store(desk);
}

/** Site 2 has it, and says so. */
function claimOfB(desk: Desk): void {
  const leader = desk.id('B');
  const claim = { command: 'heartbeat', leader, term: 3, validFor: 30, options: 9 } as const;
  desk.hear(desk.bytes('B', claim));
}

const standingRows: Readonly<Record<Standing, readonly [KnowledgePlan, string]>> = {
  held: [
    {
      ticket: shown((desk) => {
        hold(desk);
        desk.wait(10_000);
      }),
    },
    'db is held by 192.0.2.11; the lease expires in 15 s unless it is renewed',
  ],
  'commit-pending': [
    {
      ticket: shown((desk) => {
        win(desk, ['C']);
      }, 'acquire-after = 8'),
    },
    'db was won by 192.0.2.11; its resources start there in 38 s, after the previous holder has had time to stop them',
  ],
  'holder-silent': [
    {
      ticket: shown((desk) => {
        claimOfB(desk);
        desk.wait(10_000);
      }),
      members: { 2: silent(9000) },
    },
    'db was last held by 192.0.2.12, which is unreachable; its lease expires in 20 s at the latest, then 192.0.2.11 takes over',
  ],
  electing: [
    {
      ticket: shown((desk) => {
        request(desk, 'grant');
      }),
    },
    'no holder of db is known here; an election is in progress',
  ],
  unheld: [
    {
      ticket: shown((desk) => {
        request(desk, 'grant');
        desk.wait(10_000);
      }),
    },
    'no holder of db is known here',
  ],
  revoked: [
    {
      ticket: shown((desk) => {
        hold(desk);
        request(desk, 'revoke-request');
        store(desk);
      }),
    },
    'nobody holds db: it was revoked; to grant it again: geo grant db SITE',
  ],
  'never-granted': [
    { ticket: shown(() => undefined) },
    'nobody holds db yet: an operator has to grant it for the first time',
  ],
  frozen: [
    { ticket: shown(breakTicket) },
    'db is frozen at this member, so its holder is unknown here; to see it, ask another member',
  ],
  'held-twice': [
    {
      ticket: shown((desk) => {
        hold(desk);
        claimOfB(desk);
      }, 'mode = manual'),
    },
    'db is granted manually to 2 sites at the same time: 192.0.2.11 and 192.0.2.12',
  ],
};

test.each(namesIn(standings))('a ticket that is %s', (name) => {
  const [plan, summary] = standingRows[name];
  expect(explain(plan)).toMatchObject({ standing: name, summary });
});

const obstacle = (code: string): KnowledgePlan => ({
  members: {
    2: { ticket: { obstacles: [{ code, message: `what ${code} says`, next: 'geo x' }] } },
  },
});
const clock = (aheadMs: number, driftPpm = 0): KnowledgePlan => ({
  members: { 2: { latest: { clock: { aheadMs, withinMs: 5, driftPpm } } } },
});

test('without a key nothing is refused for its time, and the clocks are compared', () => {
  const { findings } = explain(clock(-601_000));
  expect(findings).toMatchObject([{ state: 'clock-skew', member: at2 }]);
});

test('who could take over, and how many members may go', () => {
  expect(explain({}).standbySites).toEqual([at2]);
  expect(readiness(knowledgeOf())).toMatchObject({ members: 3, present: 3, quorum: 2, spare: 1 });
  expect(readiness(knowledgeOf({ sites: 3, arbitrators: 2 })).spare).toBe(2);
  const lost = readiness(knowledgeOf({ members: { 2: silent(null), 3: silent(null) } }));
  expect(lost).toMatchObject({ spare: -1, absent: [at2, '192.0.2.13'] });
  expect(lost.tickets).toMatchObject([{ standbySites: [] }]);
  const refused = {
    latest: { problem: { code: 'answer-not-authentic', message: 'no' } },
    report: null,
  };
  const alien = readiness(knowledgeOf({ members: { 2: refused } }));
  expect(alien).toMatchObject({ present: 2, spare: 0 });
  expect(alien.tickets).toMatchObject([{ standbySites: [] }]);
});

test('a member without a quorum does not know who holds a ticket', () => {
  const lost = (agoMs: number) => ({ agoMs, latest: { ...unreachable, agoMs } });
  const alone = { members: { 2: lost(35_000), 3: lost(50_000) } };
  const why = 'this host has reached no other member for';
  const latest = (plan: KnowledgePlan) => {
    const { standing, summary, next, unknownSinceEpochMs } = explain(plan);
    return [standing, summary, next?.member, unknownSinceEpochMs !== undefined];
  };
  for (const name of ['unheld', 'electing', 'revoked', 'never-granted'] as const)
    expect(latest({ ...standingRows[name][0], ...alone })).toEqual([
      'holder-silent',
      `the holder of db is unknown here: ${why} 35 s; another site may hold it`,
      ...[undefined, true],
    ]);
  expect(latest({ ...standingRows['holder-silent'][0], ...alone })[1]).toBe(
    `the holder of db is unknown here: ${why} 35 s; 192.0.2.12 or another site may hold it`,
  );
  expect(latest({ ...standingRows.held[0], ...alone })).toEqual([
    'held',
    `db is held by 192.0.2.11; the lease expires in 15 s unless it is renewed, which needs a quorum: ${why} 35 s`,
    ...[undefined, false],
  ]);
  // Every site says that it does not hold the ticket: only the votes are missing.
  const votes = { sites: 2, arbitrators: 3, members: { 3: silent(9), 4: silent(9), 5: silent(9) } };
  expect(latest({ ...standingRows.unheld[0], ...votes })[0]).toBe('unheld');
});

test('several members that refuse one are right, a single one may be wrong itself', () => {
  const refusing = (code: string, aheadMs: number | null = null) => ({
    report: null,
    latest: {
      problem: { code, message: code },
      clock: aheadMs === null ? null : { aheadMs, withinMs: 1, driftPpm: null },
    },
  });
  const first = (members: KnowledgePlan['members'] = {}, sites = 2) => {
    const { findings, next } = explain({ sites, members });
    return [findings[0]?.state, findings[0]?.member, findings[0]?.message, next?.command];
  };
  const key = refusing('answer-not-authentic');
  expect(first({ 2: key, 3: key })).toEqual([
    ...['key-refused', '192.0.2.11'],
    expect.stringMatching(
      /^the key here differs from that of 192.0.2.12 and 192.0.2.13.*geo booth pull 192.0.2.12 --force.*booth destroy.*geo invite 192.0.2.11.*geo join/,
    ),
    undefined,
  ]);
  const withoutUs = { ...key, report: { heard: [] } };
  expect(first({ 2: withoutUs, 3: withoutUs })).toEqual([
    ...['key-refused', '192.0.2.11'],
    expect.stringMatching(/^this host was removed from the ring/),
    'geo booth stop && geo booth disable',
  ]);
  const clock = refusing('report-clock-refused', -1_200_000);
  expect(first({ 2: clock, 3: clock })).toEqual([
    ...['clock-skew', '192.0.2.11'],
    'the clock here is 20 min ahead of that of 192.0.2.12 and 192.0.2.13, so they refuse its messages: set it',
    'chronyc makestep',
  ]);
  expect(first({ 2: key })[1]).not.toBe('192.0.2.11');
  expect(first({ 2: key, 3: key }, 4)[1]).not.toBe('192.0.2.11');
});

test('a member was last heard when its last report came, if it has sent no packet since', () => {
  const members = { 3: { agoMs: 600_000, latest: { ...unreachable, agoMs: 40_000 } } };
  expect(readiness(knowledgeOf({ members })).findings).toContainEqual(
    expect.objectContaining({ state: 'member-silent', message: expect.stringContaining('40 s') }),
  );
});

test('a member that leaves the packets of a holder unanswered does not count, though no question has failed yet', () => {
  // The renewals are 15 s apart.
  const quiet = (agoMs: number) => ({ agoMs, latest: { agoMs } });
  const ring = (agoMs: number, ticket = {}) =>
    readiness(knowledgeOf({ ticket, members: { 2: quiet(agoMs), 3: quiet(agoMs) } }));
  expect(ring(16_000)).toMatchObject({ present: 3, findings: [] });
  const lost = ring(17_000);
  expect(lost).toMatchObject({ present: 1, spare: -1 });
  expect(lost.findings[1]?.message).toBe(`${at2} does not answer (last heard 17 s ago)`);
  expect(lost.tickets[0]?.verdict?.text).toContain('has reached no other member for 17 s');
  // Site 2 sends to this one, and the arbitrator to nobody.
  const follower = { leader: at2, isHeldHere: false, role: 'follower' };
  expect(ring(17_000, follower).absent).toEqual([at2]);
});

test('who takes a connection and says nothing is not there when no ticket is renewed', () => {
  const problem = { code: 'no-answer-in-time', message: 'no answer in 5 s' };
  const frozen = { agoMs: 60_000, latest: { problem } };
  const ring = knowledgeOf({ ...standingRows.unheld[0], members: { 2: frozen, 3: frozen } });
  expect(readiness(ring)).toMatchObject({ present: 1, spare: -1, tickets: [{ standbySites: [] }] });
});

test('a booth daemon that answers no election is not there; without one it is not known', () => {
  const booth = { isGeobooth: false, report: null };
  const margin = (agoMs: number, failedElections: number) => {
    const ring = readiness(
      knowledgeOf({
        ticket: { ...standingRows.unheld[0].ticket, failedElections },
        members: { 1: { report: { heard: [] } }, 2: { ...booth, agoMs }, 3: { ...booth, agoMs } },
      }),
    );
    return [ring.spare, marginText(ring)];
  };
  const lost =
    '1 of 3 members can vote, 2 are needed: this host can neither take nor renew an automatic ticket';
  expect(margin(60_000, 2)).toEqual([-1, lost]);
  for (const failed of [0, 2])
    expect(margin(5000, failed)).toEqual([
      1,
      '3 of 3 members can vote: the ring tolerates the loss of 1 more member',
    ]);
  expect(margin(60_000, 0)).toEqual([
    0,
    `1 of 3 members can vote; unknown: ${at2} and 192.0.2.13 (a booth daemon only answers sites that hold or request a ticket)`,
  ]);
});

test('a booth daemon that acknowledges to another one is not taken for silent', () => {
  const booth = { isGeobooth: false, report: null };
  const members = (agoMs: number) => ({
    1: { report: { heard: [] } },
    2: { ...booth, agoMs },
    3: { ...booth, agoMs: 600_000 },
  });
  const ticket = { leader: at2, isHeldHere: false, role: 'follower' } as const;
  const ring = readiness(knowledgeOf({ ticket, members: members(1000) }));
  expect(ring).toMatchObject({ absent: [], present: 3, spare: 0 });
  expect(ring.findings.map(({ state }) => state)).not.toContain('member-silent');
  // Who holds a ticket speaks to all.
  expect(readiness(knowledgeOf({ ticket, members: members(60_000) })).absent).toEqual([at2]);
});

test('elections are in vain only while the member goes on standing for them', () => {
  const vain = (happens: (desk: Desk) => void) => shown(happens).failedElections;
  const lose = (desk: Desk): void => {
    request(desk, 'grant');
    desk.wait(2000);
  };
  expect(vain(lose)).toBe(1);
  const callOff = (desk: Desk): void => {
    lose(desk);
    request(desk, 'revoke-request');
  };
  expect(vain(callOff)).toBe(0);
  const abstaining = openDesk({ recollection: { isMemoryComplete: false } });
  request(abstaining, 'grant');
  expect(slotOf(abstaining).state.failedElections).toBe(1);
  expect(ticketDocument(abstaining.member, slotOf(abstaining), abstaining.moment())).toMatchObject({
    failedElections: 0,
  });
});

test('who cannot write down what it would answer is not behind a closed port', () => {
  const at1 = '192.0.2.11';
  // The holder is heard there, and has not heard from there for long.
  const unheard = [
    { address: at2, agoMs: 60_000, isGeobooth: true },
    { address: '192.0.2.13', agoMs: 1000, isGeobooth: true },
  ];
  const holder = { report: { heard: unheard } };
  expect(explain({ members: { 1: holder } }).findings).toMatchObject([
    { state: 'one-way', member: at1 },
  ]);
  const journalFailure = 'cannot write the journal in /x: no space left: free some space there';
  const full = { report: { isJournalUsable: false, journalFailure } };
  const { findings } = explain({ members: { 1: holder, 2: full } });
  expect(findings.map(({ state }) => state)).toEqual(['no-spare-member', 'journal-unusable']);
  expect(findings[1]?.message).toBe(`${at2} does not vote: ${journalFailure}`);
});

test('that all were silent before a grant is no one-way connection after it', async () => {
  const { findings = [] } = explainTicket(await seenAfterGrant(), TICKET, null) ?? {};
  expect(findings.map(({ state }) => state)).not.toContain('one-way');
});

test('what may have changed between two reports is in doubt, another release is not', () => {
  const tied = (...ids: readonly string[]) => ({
    ticket: { resources: ids.map((id) => ({ id, state: 'started' as const, reason: '' })) },
  });
  expect(doubtsIn(knowledgeOf({ members: { 1: tied('ip', 'web'), 2: tied('ip') } }))).toEqual([
    'db: not tied to the ticket at this site, but at another site: web',
    `db: ${at2} takes over as a last resort if 192.0.2.11 fails; not ready: ${at2}`,
  ]);
  const untied = { code: 'nothing-tied', message: 'no resource is tied to it' };
  expect(doubtsIn(knowledgeOf({ members: { 2: { ticket: { obstacles: [untied] } } } }))).toEqual([
    'db: no resource is tied to it',
  ]);
  const move = { ticket: TICKET, from: at2, to: '192.0.2.11', user: 'ops', doing: 'draining' };
  expect(doubtsIn(knowledgeOf({ members: { 2: { report: { moves: [move] } } } }))).toEqual([
    `db: the ticket is being moved from ${at2} to 192.0.2.11, started by ops; now: draining`,
  ]);
  const starting = { id: 'web', state: 'starting', reason: '' } as const;
  const held = { isHeldHere: true, resources: [starting] };
  expect(doubtsIn(knowledgeOf({ members: { 1: { ticket: held } } }))).toEqual([
    `${TICKET}: starting`,
  ]);
  expect(doubtsIn(knowledgeOf({ members: { 2: { report: { version: '0.9.0' } } } }))).toEqual([]);
});

test('members that do differ are not asked anew for everyone who wants to know', async () => {
  expect(await questionsWhileDiffering(5)).toBeLessThanOrEqual(1);
});

test('a member that only others have heard yet is what they know it to be', () => {
  const problem = { code: 'report-unheard', message: 'nothing has been heard of it yet' };
  const unheard = { report: null, isGeobooth: false, agoMs: null, latest: { problem } };
  expect(explain({ members: { 3: unheard } }).findings).toMatchObject([
    { state: 'report-missing', member: '192.0.2.13', message: problem.message },
  ]);
});

test('where no booth.conf is known to be the newest, it says who agrees with whom', () => {
  const differing = (...prints: readonly string[]) => {
    const plans = prints.map((print, index) => {
      const config = { running: `sha256:${print}`, file: `sha256:${print}` };
      return [index + 1, { report: { config } }] as const;
    });
    const members = Object.fromEntries(plans);
    return explain({ sites: prints.length - 1, members }).findings.filter(
      ({ state }) => state === 'config-differs',
    );
  };
  const [each, ...more] = differing('aaaaaaaaaa', 'bbbbbbbbbb', 'cccccccccc');
  expect(more).toEqual([]);
  expect(each).toMatchObject({ member: null, next: null });
  expect(each?.message).toContain(
    'members use 3 different versions of booth.conf: 192.0.2.11 with sha256:aaaaaaaa, 192.0.2.12 with sha256:bbbbbbbb, 192.0.2.13 with sha256:cccccccc;',
  );
  expect(differing('a', 'b', 'b', 'c', 'a')[0]?.message).toContain(
    '3 different versions of booth.conf: 192.0.2.11 and 192.0.2.15 with sha256:a, 192.0.2.12 and 192.0.2.13 with sha256:b, 192.0.2.14 with sha256:c;',
  );
});

test('what to type next', () => {
  expect(explain({}).next).toBeNull();
  expect(explain(standingRows['never-granted'][0]).next).toEqual({
    member: null,
    command: 'geo grant db 192.0.2.11',
  });
  // Somebody may have revoked it on purpose a moment ago.
  expect(explain(standingRows.revoked[0]).next).toBeNull();
  expect(explain(obstacle('resource-failed')).next).toEqual({ member: at2, command: 'geo x' });
  const revoked = (...terms: readonly number[]): string | undefined => {
    const members = Object.fromEntries(
      terms.map((manualTerm, at) => [at + 1, { ticket: { manualTerm } }]),
    );
    return explain({ ...standingRows['held-twice'][0], members }).next?.command;
  };
  expect(revoked(1, 2)).toBe('geo revoke db 192.0.2.11');
  expect(revoked(3, 2)).toBe('geo revoke db 192.0.2.12');
  expect([revoked(2), revoked(2, 2)]).toEqual(Array(2).fill('geo revoke db SITE'));
});

test('while a revoked service still stops, how long a takeover would wait is not told', () => {
  const slow = {
    warnings: [{ code: 'stops-too-long', message: 'its stops may need longer than the lease' }],
    waitingFor: [{ resource: 'web', reason: '' }],
  };
  const revoked = { state: 'nobody', leader: null, leaseLeftMs: null } as const;
  const foundFor = (ticket: object): readonly string[] =>
    explain({ ticket, members: { 2: { ticket: slow } } }).findings.map(({ state }) => state);
  expect(foundFor(revoked)).toEqual(['still-stopping']);
  expect(foundFor({})).toContain('stops-too-long');
});
