import { describe, expect, test } from 'vitest';
import type { MoveOutcome, MoveState } from '../../../../core/ring/move/model.ts';
import { sendHome } from '../../../../core/ring/move/return-home.ts';
import { readRecord, recordOf, resumeMove } from '../../../../core/ring/move/record.ts';
import { planMove } from '../../../../core/ring/move/plan.ts';
import { order, PlayedRing } from './played-ring.ts';

type Holder = PlayedRing['holder'];
type StageName = MoveState['stage']['kind'];

function expectEnd(ring: PlayedRing, outcome: MoveOutcome, holder: Holder): void {
  const seen: boolean[] = [];
  for (let steps = 0; steps < 2000 && ring.state.stage.kind !== 'ended'; steps += 1) {
    ring.step();
    seen.push(ring.isDouble);
  }
  expect(ring.state.stage, JSON.stringify(ring.state.steps)).toMatchObject({
    kind: 'ended',
    outcome,
  });
  expect(ring.holder).toBe(holder);
  expect(seen).not.toContain(true);
  expect(ring.sites.from.isStandby && ring.holder === 'from' && !ring.sites.from.refusesWork).toBe(
    false,
  );
  expect(ring.state.steps.every(({ endedEpochMs }) => endedEpochMs !== null)).toBe(true);
}

describe('a move to a site that cannot get the ticket yet', () => {
  const abstaining = { code: 'abstaining', message: 'it does not vote for 50 s' };
  const stepFor = (ring: PlayedRing, ms: number): void => {
    for (const end = ring.nowMs + ms; ring.nowMs < end;) ring.step();
  };

  test.each(['abstaining', 'cluster-unread'])('waits while the service runs: %s', (code) => {
    const ring = new PlayedRing();
    ring.sites.to.obstacles = [{ ...abstaining, code }];
    expect(planMove(order, ring.facts())).toMatchObject({
      obstacles: [],
      waits: ['B is not ready: it does not vote for 50 s'],
    });
    // What is left of the time limit would be too short for the move itself.
    stepFor(ring, order.timeoutMs - 1000);
    expect(ring.asked).toEqual([]);
    expect(ring.state.steps.at(-1)?.message).toContain('B is not ready');
    ring.sites.to.obstacles = [];
    expectEnd(ring, 'succeeded', 'to');
  });

  test('gives up without stopping anything', () => {
    const ring = new PlayedRing();
    ring.sites.to.obstacles = [abstaining];
    expectEnd(ring, 'stayed', 'from');
    expect(ring.asked).toEqual([]);
  });

  test('waits if a voter has found UDP blocked before the target has', () => {
    const ring = new PlayedRing();
    const voter = (...udpFailsTo: string[]) =>
      ({ address: 'C', seen: { kind: 'mute', reason: 'it only votes', udpFailsTo } }) as const;
    ring.quorum = 3;
    ring.others = [voter('B')];
    stepFor(ring, 5000);
    expect(ring.asked).toEqual([]);
    expect(ring.state.steps.at(-1)?.message).toContain('C: UDP');
    ring.others = [voter('D')];
    expectEnd(ring, 'succeeded', 'to');
  });

  test('waits while a change of members denies the target a vote that it needs', () => {
    const ring = new PlayedRing();
    const arbitrator = (...outsiders: string[]) =>
      ({ address: 'C', seen: { kind: 'mute', reason: '', outsiders } }) as const;
    ring.quorum = 3;
    ring.others = [arbitrator('B')];
    stepFor(ring, 5000);
    expect(ring.asked).toEqual([]);
    ring.others = [arbitrator('D')];
    expectEnd(ring, 'succeeded', 'to');
  });

  test('waits for the third vote in a ring of five', () => {
    const ring = new PlayedRing();
    const down = { address: 'D', seen: { kind: 'silent', reason: 'no connection' } } as const;
    const ticket = { ticket: 't', isHeldHere: false, resources: [], waitingFor: [] };
    const third = (...obstacles: (typeof abstaining)[]) =>
      ({ address: 'C', seen: { kind: 'report', ticket: { ...ticket, obstacles } } }) as const;
    ring.quorum = 3;
    ring.others = [third(abstaining), down];
    stepFor(ring, 5000);
    expect(ring.asked).toEqual([]);
    expect(ring.state.steps.at(-1)?.message).toContain(
      'only 2 members can vote for B, 3 are needed',
    );
    ring.others = [third(), down];
    expectEnd(ring, 'succeeded', 'to');
  });
});

describe('a move', () => {
  test('asks for one thing after the other, and only for what is there to be asked for', () => {
    const ring = new PlayedRing();
    expectEnd(ring, 'succeeded', 'to');
    expect(ring.asked).toEqual(['standby A', 'revoke A', 'grant B']);
    expect(ring.sites).toMatchObject({ from: { state: 'stopped' }, to: { state: 'started' } });
    expect(ring.state.steps.map(({ step, site }) => `${step} ${site ?? ''}`)).toEqual([
      ...['check ', 'drain A', 'revoke A', 'grant B', 'start B'],
    ]);
  });

  const before: readonly (readonly [string, (ring: PlayedRing) => void, string])[] = [
    ['the target is down', ({ sites }) => (sites.to.isUp = false), 'B does not answer'],
    ['the holder is down', ({ sites }) => (sites.from.isUp = false), 'cannot be asked to stop'],
    [
      'the target has an obstacle',
      ({ sites }) => (sites.to.obstacles = [{ code: 'x', message: 'web has no constraint' }]),
      'web has no constraint',
    ],
    ['a third site has it', (ring) => (ring.holder = 'C'), 'no longer holds the ticket'],
    ['nobody has it', (ring) => (ring.holder = null), 'no longer holds the ticket'],
  ];
  test.each(before)('does not begin when %s', (_, disturb, reason) => {
    const ring = new PlayedRing();
    disturb(ring);
    const { holder } = ring;
    ring.run();
    expect(ring.state.stage).toMatchObject({ outcome: 'stayed' });
    expect(ring.state.stage).toHaveProperty('message', expect.stringContaining(reason));
    expect([ring.asked, ring.holder]).toEqual([[], holder]);
  });

  test.each(['fence', 'freeze'] as const)(
    'under loss-policy=%s stops all before the ticket leaves',
    (policy) => {
      const ring = new PlayedRing();
      ring.sites.from.policy = policy;
      ring.sites.to.policy = policy;
      expectEnd(ring, 'succeeded', 'to');
      expect(ring.sites.from).toMatchObject({ isFenced: false, isStandby: false });
      expect(ring.sites.from.state).toBe('stopped');
    },
  );

  test.each(['isOlder', 'isMute'] as const)(
    'does not begin where a loss would fence and the holder cannot stop all first: %s',
    (why) => {
      const ring = new PlayedRing();
      ring.sites.from[why] = true;
      ring.sites.to.policy = 'fence';
      const { obstacles } = planMove(order, ring.facts());
      expect(obstacles).toMatchObject([{ code: 'loss-policy' }]);
      expect(planMove({ ...order, isForced: true }, ring.facts()).obstacles).toEqual([]);
      expectEnd(ring, 'stayed', 'from');
      expect(ring.asked).toEqual([]);
      expect(ring.state.stage).toHaveProperty('message', expect.stringContaining('--standby'));
    },
  );

  test('leaves the standby of an operator as it is', () => {
    const ring = new PlayedRing();
    Object.assign(ring.sites.from, { isStandby: true, state: 'stopped' });
    expectEnd(ring, 'succeeded', 'to');
    expect(ring.asked).toEqual(['revoke A', 'grant B']);
  });

  test('names a standby that it cannot end, and the command that does', () => {
    const ring = new PlayedRing();
    ring.run('standby');
    ring.sites.from.refusesWork = true;
    ring.step((state, facts) => sendHome(state, { cause: 'called-off', reason: 'no' }, facts));
    expectEnd(ring, 'returned', 'from');
    expect(ring.state.stage).toHaveProperty(
      'message',
      expect.stringMatching(
        /in standby \(crm_ticket has failed\).*run on .*: geo booth ticket unstandby t$/,
      ),
    );
  });

  test.each(['fence', 'freeze'] as const)(
    'under loss-policy=%s stops all at the target, too, before it takes the ticket home',
    (policy) => {
      const ring = new PlayedRing();
      ring.sites.to.policy = policy;
      ring.run('start');
      ring.step((state, facts) => sendHome(state, { cause: 'called-off', reason: 'no' }, facts));
      expectEnd(ring, 'returned', 'from');
      expect(ring.sites.to).toMatchObject({ isFenced: false, isStuck: false, state: 'stopped' });
      expect(ring.asked.slice(-3)).toEqual(['standby B', 'revoke B', 'grant A']);
    },
  );

  test('does not end as long as a revoke is under way whose answer was lost', () => {
    const ring = new PlayedRing();
    ring.sites.from.revokeSteps = 60;
    expectEnd(ring, 'succeeded', 'to');
    const late = new PlayedRing();
    late.sites.from.revokeSteps = 160;
    expectEnd(late, 'returned', 'from');
  });

  test('comes home to work: a standby that the revoke has not ended is ended', () => {
    const ring = new PlayedRing();
    Object.assign(ring.sites.from, { refusesWork: true });
    ring.sites.to.refuses = true;
    ring.run('grant');
    for (let steps = 0; steps < 20; steps += 1) ring.step();
    expect(ring.state.stage.kind).not.toBe('ended');
    ring.sites.from.refusesWork = false;
    expectEnd(ring, 'returned', 'from');
    expect(ring.sites.from.isStandby).toBe(false);
  });

  const stages: readonly StageName[] = ['standby', 'revoke', 'drain', 'grant', 'start'];
  test.each(stages)('whose target dies while it is at "%s" returns', (stage) => {
    const ring = new PlayedRing();
    ring.run(stage);
    ring.sites.to.isUp = false;
    expectEnd(ring, 'returned', 'from');
  });

  test('whose target dies during the stops leaves the ticket at home', () => {
    const ring = new PlayedRing();
    ring.run('standby');
    ring.sites.to.isUp = false;
    expectEnd(ring, 'returned', 'from');
    expect(ring.asked).toEqual(['standby A', 'unstandby A']);
  });

  test.each(stages)('whose holder dies while it is at "%s" gets to the target', (stage) => {
    const ring = new PlayedRing();
    ring.run(stage);
    ring.sites.from.isUp = false;
    expectEnd(ring, 'succeeded', 'to');
  });

  test.each(stages)('that is called off at "%s" returns', (stage) => {
    const ring = new PlayedRing();
    ring.run(stage);
    ring.step((state, facts) => sendHome(state, { cause: 'called-off', reason: 'no' }, facts));
    expectEnd(ring, 'returned', 'from');
    expect(ring.state.stage).toHaveProperty('message', expect.stringContaining('again: no'));
  });

  const all: readonly (readonly [StageName, MoveOutcome, Holder])[] = [
    ['standby', 'returned', 'from'],
    ['revoke', 'returned', 'from'],
    ['drain', 'returned', 'from'],
    ['grant', 'succeeded', 'to'],
    ['start', 'succeeded', 'to'],
  ];
  test.each(all)('whose daemon ends at "%s" goes on after its start: %s', (stage, outcome, end) => {
    const ring = new PlayedRing();
    ring.run(stage);
    const record = readRecord(JSON.parse(JSON.stringify(recordOf(ring.state))));
    expect(record).not.toBeNull();
    if (record === null) return;
    ring.answer = null;
    ring.nowMs += 5000;
    ring.state = resumeMove(record, { nowMs: ring.nowMs, epochMs: ring.nowMs });
    expectEnd(ring, outcome, end);
  });

  const faults: readonly (readonly [string, (ring: PlayedRing) => void, MoveOutcome, Holder])[] = [
    ['the target refuses the grant', ({ sites }) => (sites.to.refuses = true), 'returned', 'from'],
    ['nothing starts there', ({ sites }) => (sites.to.isBroken = true), 'returned', 'from'],
    ['home does not stop', ({ sites }) => (sites.from.isStuck = true), 'returned', 'from'],
  ];
  test.each(faults)('returns when %s', (_, disturb, outcome, holder) => {
    const ring = new PlayedRing();
    disturb(ring);
    expectEnd(ring, outcome, holder);
  });

  test.each([
    [true, 'succeeded', 'to'],
    [false, 'returned', 'from'],
  ] as const)(
    'with a failed resource at the target that is optional: %s',
    (isOptional, outcome, holder) => {
      const ring = new PlayedRing();
      const logs = { id: 'logs', reason: '', isOptional };
      ring.sites.from.others = [{ ...logs, state: 'started' }];
      ring.sites.to.others = [{ ...logs, state: 'failed', isFinal: true }];
      expectEnd(ring, outcome, holder);
      expect(ring.state.stage).toHaveProperty('message', expect.stringContaining('logs'));
    },
  );

  test.each([
    ['to', 'isBroken', 'B cannot run web (no disk)'],
    ['from', 'isStuck', 'A cannot stop web (no disk)'],
  ] as const)('goes home at once when it has failed for good: %s %s', (side, fault, reason) => {
    const ring = new PlayedRing();
    Object.assign(ring.sites[side], { [fault]: true, isFinal: true });
    const begunMs = ring.nowMs;
    expectEnd(ring, 'returned', 'from');
    expect(ring.state.stage).toHaveProperty('message', expect.stringContaining(reason));
    expect(ring.nowMs - begunMs).toBeLessThan(10_000);
  });

  test.each([
    [2000, false],
    [30_000, true],
  ])('a start that fails after %i ms turns back at once: %s', (spanMs, isBack) => {
    const ring = new PlayedRing();
    ring.run('start');
    for (const end = ring.nowMs + spanMs; ring.nowMs <= end; ring.step())
      ring.sites.to.state = ring.nowMs < end ? 'starting' : 'failed';
    expect(ring.state.returning !== null).toBe(isBack);
  });

  test.each([
    ['for 25 s is awaited', 25_000, false, false],
    ['for 35 s turns the move back', 35_000, false, true],
    ['until a standby has caught up is awaited', 35_000, true, false],
  ])('a database at the target that cannot commit %s', (_, spanMs, awaitsCatchUp, isBack) => {
    const ring = new PlayedRing();
    ring.sites.to.unpromotedSteps = Infinity;
    ring.run('start');
    const obstacles = [{ code: 'database-stalled', message: 'its disk is full' }];
    Object.assign(ring.sites.to, { obstacles, keeper: { awaitsCatchUp } });
    for (const end = ring.nowMs + spanMs; ring.nowMs <= end;) ring.step();
    expect(ring.state.returning !== null).toBe(isBack);
  });

  test.each([
    [true, true],
    [false, false],
  ])('with a keeper at the target that declines (%s), it turns back: %s', (declines, isBack) => {
    const ring = new PlayedRing();
    ring.sites.to.unpromotedSteps = Infinity;
    ring.run('start');
    const obstacles = [{ code: 'disk-failed', message: 'its disk has failed' }];
    Object.assign(ring.sites.to, { obstacles, keeper: { declines } });
    for (const end = ring.nowMs + 32_000; ring.nowMs <= end;) ring.step();
    expect(ring.state.returning !== null).toBe(isBack);
  });

  test.each([
    ['start', []],
    ['standby', ['standby B', 'revoke B', 'grant B']],
    ['revoke', ['standby B', 'revoke B', 'grant B']],
  ] as const)(
    'leaves the ticket at the target if home falls behind in the stage %s',
    (at, more) => {
      const ring = new PlayedRing();
      Object.assign(ring.sites.to, { isBroken: true, isFinal: true });
      ring.run('start');
      const forward = [...ring.asked];
      ring.run(at);
      ring.isHomeBehind = true;
      expectEnd(ring, 'elsewhere', 'to');
      expect(ring.asked).toEqual([...forward, ...more]);
      expect(ring.sites.to.isStandby).toBe(false);
      expect(ring.state.stage).toHaveProperty(
        'message',
        't stays at B although the move has failed, because A lacks the newest writes: B cannot run web (no disk)',
      );
    },
  );

  test('waits until an instance of a promotable clone is promoted at the target', () => {
    const ring = new PlayedRing();
    ring.sites.to.unpromotedSteps = 8;
    expectEnd(ring, 'succeeded', 'to');
    expect(ring.sites.to.unpromotedSteps).toBeLessThan(0);
  });

  test('names it when neither site takes the ticket', () => {
    const ring = new PlayedRing();
    ring.sites.to.refuses = true;
    ring.sites.from.refuses = true;
    expectEnd(ring, 'nowhere', null);
    expect(ring.state.stage).toHaveProperty(
      'message',
      expect.stringMatching(/no site holds t.*handler failed.*grant t SITE$/),
    );
  });

  test('leaves a ticket alone that an operator has revoked at the target', () => {
    const ring = new PlayedRing();
    ring.sites.to.isBroken = true;
    ring.run('start');
    ring.step();
    ring.holder = null;
    ring.term += 1;
    ring.run();
    expect(ring.state.stage).toMatchObject({ outcome: 'nowhere' });
    expect(ring.asked).toEqual(['standby A', 'revoke A', 'grant B']);
  });

  test('does not take a cluster for drained that cannot be asked', () => {
    const ring = new PlayedRing();
    ring.sites.from.isUnseen = true;
    ring.run('drain');
    const begunMs = ring.nowMs;
    ring.run('grant');
    expect(ring.nowMs - begunMs).toBeGreaterThanOrEqual(2000);
    expectEnd(ring, 'succeeded', 'to');
  });

  test('with booth daemons waits out acquire-after, and says what it cannot know', () => {
    const ring = new PlayedRing();
    ring.sites.from.isMute = true;
    ring.sites.to.isMute = true;
    ring.run('drain');
    const begunMs = ring.nowMs;
    ring.run('grant');
    expect(ring.nowMs - begunMs).toBeGreaterThanOrEqual(2000);
    expectEnd(ring, 'succeeded', 'to');
    expect(ring.state.stage).toHaveProperty('message', 't is at B (a booth daemon)');
  });
});
