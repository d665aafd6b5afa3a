/** Manual tickets: no lease, no election; an operator alone decides. */
import { expect, test } from 'vitest';
import {
  A,
  ackRound,
  answers,
  B,
  bench,
  C,
  commits,
  confirm,
  sent,
  startFresh,
  ticketConfig,
  type Bench,
} from './bench.ts';

const manual = { config: { mode: 'manual' } } as const;
const grant = (request: number, isForced = false) =>
  ({ kind: 'grant', request, isForced, isWaitingForCommit: false }) as const;
const claim = (from: typeof B, term: number) =>
  ({ command: 'heartbeat', leader: from.id, term, options: 4 }) as const;

function open(self = A): Bench {
  const on = bench({ ...manual, self });
  startFresh(on);
  return on;
}

function held(): Bench {
  const on = open();
  on.give(grant(1));
  ackRound(on, [C]);
  confirm(on);
  return on;
}

test('a grant needs no votes; it is committed, without an end, when a majority has acked', () => {
  const on = open();
  on.give(grant(1));
  expect(sent(on.effects()).map(({ command }) => command)).toEqual(['heartbeat']);
  expect(commits(on.effects())).toEqual([]);
  ackRound(on, [C]);
  expect(commits(on.effects())).toMatchObject([{ granted: true, leaseUntil: null }]);
  confirm(on);
  expect(answers(on.effects())).toEqual(['success']);
});

test('it is never lost: the claim is repeated every minute, the cluster written again', () => {
  const on = held();
  ackRound(on, [B, C]);
  expect(sent(on.wait(59_000))).toEqual([]);
  on.wait(1000);
  expect(sent(on.effects(), 'heartbeat')).toMatchObject([{ leader: A.id, validForMs: 0 }]);
  ackRound(on, [C]);
  expect(commits(on.effects())).toMatchObject([{ granted: true }]);
  confirm(on);
  expect(commits(on.effects())).toEqual([]);
});

test('held elsewhere it is refused, unless forced; granted here already it is a success', () => {
  const on = open();
  on.hear(B, claim(B, 1));
  expect(sent(on.effects(), 'ack')).toMatchObject([{ leader: B.id }]);
  on.give(grant(1));
  expect(answers(on.effects())).toEqual(['overgrant']);
  on.give(grant(2, true));
  expect(on.state()).toMatchObject({ role: 'leader', term: 2, claims: [B.id, A.id] });
  on.give(grant(3));
  expect(answers(on.effects())).toEqual(['failed']);
  ackRound(on, [C]);
  confirm(on);
  expect(answers(on.effects())).toEqual(['success']);
  on.give(grant(4));
  expect(answers(on.effects())).toEqual(['success']);
});

test.each([
  ['after timeout', false, ticketConfig.timeoutMs],
  ['at once by force', true, 0],
])('without a quorum the grant is committed %s', (_title, isForced, waitMs) => {
  const on = open();
  const effects = [on.give({ ...grant(1), isForced }), on.wait(Math.max(0, waitMs - 1))].flat();
  expect(commits(effects)).toHaveLength(isForced ? 1 : 0);
  on.wait(1);
  expect(answers(confirm(on))).toEqual(['success']);
});

test('without a quorum the holder can revoke and grant again, and keeps repeating its claim', () => {
  const on = held();
  on.give({ kind: 'revoke', request: 2 });
  confirm(on);
  expect(answers(on.wait(ticketConfig.timeoutMs))).toContain('success');
  on.give(grant(3));
  expect(commits(on.wait(ticketConfig.timeoutMs))).toMatchObject([{ granted: true }]);
  on.wait(30_000);
  expect(sent(on.wait(ticketConfig.timeoutMs), 'heartbeat')).not.toEqual([]);
});

test('a holder that restarts is reminded of the second claim', () => {
  const on = held();
  on.hear(B, claim(B, 2));
  expect(sent(on.hear(B, { command: 'status' }), 'heartbeat')).toMatchObject([{ leader: A.id }]);
});

test('a second claim is told loudly, and does not make the holder give way', () => {
  const on = held();
  on.hear(B, claim(B, 2));
  expect(on.state()).toMatchObject({ role: 'leader', claims: [A.id, B.id] });
  expect(sent(on.effects())).toMatchObject([
    { command: 'ack', leader: B.id, term: 2 },
    { command: 'heartbeat', leader: A.id },
  ]);
  expect(on.effects()).toContainEqual(
    expect.objectContaining({
      event: expect.objectContaining({ event: 'granted-twice', level: 'error' }),
    }),
  );
  const again = on.hear(B, claim(B, 2));
  expect(again.map(({ kind }) => kind)).toEqual(['send']);
});

test('granted twice, the others name the newer one, and acknowledge the older one’s claim', () => {
  const on = open(C);
  on.hear(A, claim(A, 1));
  on.hear(B, claim(B, 2));
  on.hear(A, claim(A, 1));
  expect(sent(on.effects(), 'ack')).toMatchObject([{ leader: A.id, term: 1 }]);
  expect(on.state().holder).toMatchObject({ id: B.id, term: 2 });
  expect(on.state().claims).toEqual([A.id, B.id]);
  on.hear(B, claim(B, 1));
  expect(sent(on.effects())).toEqual([]);
});

test('revoked at one of the two sites, it stays with the other', () => {
  const on = held();
  on.hear(B, claim(B, 2));
  on.hear(B, { command: 'revoke', leader: null, term: 2, options: 6 });
  expect(sent(on.effects(), 'ack')).toMatchObject([{ request: 'revoke', options: 6 }]);
  expect(on.state()).toMatchObject({ role: 'leader', claims: [A.id] });
});

test('revoked here, the claim ends and the ring is told', () => {
  const on = held();
  on.give({ kind: 'revoke', request: 2 });
  expect(commits(on.effects())).toMatchObject([{ granted: false }]);
  confirm(on);
  expect(sent(on.effects(), 'revoke')).toHaveLength(1);
  ackRound(on, [C]);
  expect(answers(on.effects())).toEqual(['success']);
  expect(on.state()).toMatchObject({ role: 'init', claims: [], holder: { kind: 'nobody' } });
});

test('a restarted holder goes on holding, and claims at once', () => {
  const before = held().state();
  const on = bench(manual);
  startFresh(on, before, { granted: true, owner: A.id, term: 1 });
  expect(commits(on.effects()).every((commit) => commit.granted)).toBe(true);
  expect(sent(on.effects(), 'heartbeat')).toHaveLength(1);
  expect(on.state()).toMatchObject({ role: 'leader', claims: [A.id] });
});

test('a restarted follower follows; a claim in another’s name is refused', () => {
  const before = open(C);
  before.hear(A, claim(A, 1));
  const on = bench({ ...manual, self: C });
  startFresh(on, before.state());
  expect(on.state()).toMatchObject({ role: 'follower', holder: { id: A.id } });
  on.hear(B, { ...claim(B, 9), leader: A.id });
  expect(on.effects()).toEqual([{ kind: 'refused', from: B.id, reason: 'leader-is-not-sender' }]);
  const site = open();
  site.hear(C, claim(C, 9));
  expect(site.effects()).toEqual([{ kind: 'refused', from: C.id, reason: 'not-a-site' }]);
});

test('votes mean nothing to a manual ticket', () => {
  const on = held();
  on.hear(B, { command: 'req-vote', leader: B.id, term: 9, reason: 'admin' });
  // The candidate takes the ticket for an automatic one, and must learn that it is held.
  expect(on.effects()).toMatchObject([{ kind: 'send', message: { leader: A.id } }]);
  on.hear(C, { command: 'rejected', request: 'heartbeat', result: 'term-outdated', term: 9 });
  expect(on.state().role).toBe('leader');
});

test('a site that knows of a later grant elsewhere lets an earlier holder give up its own', () => {
  const on = open(C);
  on.hear(A, claim(A, 1));
  on.hear(B, claim(B, 4));
  const told = on.hear(A, { command: 'revoke', leader: null, term: 1, options: 7 });
  expect(sent(told, 'ack')).toMatchObject([{ request: 'revoke', term: 1 }]);
  expect(on.state()).toMatchObject({
    holder: { kind: 'member', id: B.id, term: 4 },
    claims: [B.id],
  });
});

test('asked at another site, a revoke is sent on to the holder', () => {
  const on = open();
  on.hear(B, claim(B, 1));
  expect(on.give({ kind: 'revoke', request: 1 })).toContainEqual(
    expect.objectContaining({ kind: 'answer', result: 'redirect', leader: B.id }),
  );
});

test('where no cluster stores the grant the ticket is free again, for operators only', () => {
  const on = open();
  on.give(grant(1));
  ackRound(on, [C]);
  for (let tries = 0; tries < 3; tries += 1) {
    confirm(on, 'the cluster is down');
    on.wait(3000);
  }
  confirm(on);
  expect(answers(on.effects())).toEqual([]);
  expect(on.state()).toMatchObject({ role: 'follower', claims: [], plannedElection: null });
  on.give({ kind: 'revoke', request: 2 });
  expect(answers(on.effects())).toEqual(['ticket-idle']);
  const other = open(B);
  other.hear(A, claim(A, 1));
  other.hear(A, { command: 'vote-for', leader: null, term: 1, reason: 'local-fail' });
  expect(other.state()).toMatchObject({ claims: [], plannedElection: null });
  other.give(grant(1));
  expect(other.state()).toMatchObject({ role: 'leader', term: 2 });
});
