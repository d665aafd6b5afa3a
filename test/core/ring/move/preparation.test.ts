import { expect, test } from 'vitest';
import type { KeeperSummary } from '../../../../core/ring/member/keeper-report.ts';
import type { MoveOrder } from '../../../../core/ring/move/model.ts';
import { CLIENTS_MS } from '../../../../core/ring/move/await-clients.ts';
import { expectedAt, moveReadiness } from '../../../../core/ring/move/plan.ts';
import { lossesOfMove, preparingKeepers } from '../../../../core/ring/move/preparation.ts';
import { order, PlayedRing } from './played-ring.ts';
import { newMove, stepMove } from '../../../../core/ring/move/step.ts';

type Preparation = KeeperSummary['preparation'];

function ringWith(preparation: Preparation, part: Partial<MoveOrder> = {}): PlayedRing {
  const ring = new PlayedRing();
  ring.state = newMove({ ...order, ...part }, ring.nowMs);
  const keeper = {
    database: { role: 'primary' },
    takeoverMs: 0,
    ...(preparation && { preparation }),
  } as const;
  for (let steps = 0; steps < 200 && ring.state.stage.kind !== 'ended'; steps += 1)
    ring.step((state, { from, ...facts }) =>
      stepMove(state, {
        ...facts,
        from: from.kind === 'report' ? { ...from, ticket: { ...from.ticket, keeper } } : from,
      }),
    );
  return ring;
}

test.each<[string, Preparation]>([
  ['does not begin', undefined],
  ['does not end', { move: order.id, state: 'busy', text: '' }],
  ['fails', { move: order.id, state: 'failed', text: '' }],
  ['was for another move', { move: 'earlier', state: 'done', text: '' }],
])('a move stops nothing if the preparation %s', (_, preparation) => {
  expect(ringWith(preparation)).toMatchObject({
    asked: [],
    state: { stage: { outcome: 'stayed' } },
  });
});

test.each<[Preparation, Partial<MoveOrder>]>([
  [{ move: order.id, state: 'done', text: '' }, {}],
  [undefined, { isForced: true }],
  [undefined, { purpose: 'move-on-failure' }],
])('a move succeeds with the preparation %j and the order %j', (preparation, part) => {
  expect(ringWith(preparation, part).state.stage).toMatchObject({ outcome: 'succeeded' });
});

test.each([
  ['has failed before the move is moved at once', 0, { state: 'failed' }, 'succeeded'],
  ['has no keeper before the move is moved at once', 0, { keeper: undefined }, 'succeeded'],
  ['fails during the preparation ends the move', 3, { state: 'failed' }, 'stayed'],
  ['loses its keeper during the preparation ends the move', 3, { keeper: undefined }, 'stayed'],
])('a service that %s', (_, steps, fault, outcome) => {
  const ring = new PlayedRing();
  ring.sites.from.keeper = { database: { role: 'primary' }, takeoverMs: 0 };
  for (let step = 0; step < steps; step += 1) ring.step();
  Object.assign(ring.sites.from, fault);
  ring.step();
  expect(ring.asked.length > 0).toBe(outcome === 'succeeded');
  expect(ring.run()).toMatchObject({ outcome });
});

test.each([
  ['starting', 1],
  ['failed', 0],
  ['stopped', 0],
] as const)('a service that is %s at home has %i keepers prepare', (state, count) => {
  const ticket = { resources: [{ id: 'db', state, reason: '' }], keeper: { takeoverMs: 0 } };
  const facts = { from: { kind: 'report', ticket }, to: { kind: 'silent' } };
  expect(preparingKeepers(order, facts)).toHaveLength(count);
});

test.each([
  [true, 2, ['db']],
  [undefined, 0, []],
])(
  'a primary that cannot commit, with awaitsCatchUp %s, has %i keepers prepare, and the move expects %j to run',
  (awaitsCatchUp, count, expected) => {
    const resources = [{ id: 'db', state: 'started', isUnpromoted: true, reason: '' }];
    const site = { kind: 'report', ticket: { resources, keeper: { awaitsCatchUp } } };
    expect(preparingKeepers(order, { from: site, to: site })).toHaveLength(count);
    expect(expectedAt(site, site)).toEqual(expected);
  },
);

test.each([
  ['started', false, 'waits'],
  ['starting', false, 'waits'],
  ['failed', true, 'waits'],
  ['failed', false, 'ends'],
])(
  'a move to a site that is behind, with a service that is %s, and a third site that is behind: %s',
  (state, isBehind, expected) => {
    const copies = [
      { site: order.from, isBehind: false },
      { site: order.to, isBehind: true },
      { site: 'third', isBehind },
    ];
    const siteWith = (resource) => ({
      kind: 'report',
      ticket: {
        resources: [{ id: 'db', state: resource, reason: '' }],
        obstacles: [],
        waitingFor: [],
        keeper: { takeoverMs: 0 },
        copies,
      },
    });
    const { obstacles, waits } = moveReadiness(order, {
      holder: { kind: 'site', address: order.from, term: 1 },
      from: siteWith(state),
      to: siteWith('stopped'),
      others: [],
      quorum: 2,
    });
    expect([obstacles.map(({ code }) => code), waits.length]).toEqual(
      expected === 'ends' ? [['copy-behind'], 0] : [[], 1],
    );
  },
);

/** The keeper at the target reports pending clients for so long after the start. */
function endWithPendingClients(spanMs: number, part: Partial<MoveOrder> = {}) {
  const ring = new PlayedRing();
  ring.state = newMove({ ...order, ...part }, ring.nowMs);
  for (let steps = 0; steps < 2000 && ring.state.stage.kind !== 'ended'; steps += 1)
    ring.step((state, { to, ...facts }) => {
      const keeper = {
        database: { role: 'primary' },
        takeoverMs: 0,
        pendingClients: 'a pooler is late',
      } as const;
      const isPending = state.stage.kind === 'start' && facts.nowMs < state.stageSinceMs + spanMs;
      return stepMove(state, {
        ...facts,
        to: to.kind === 'report' && isPending ? { ...to, ticket: { ...to.ticket, keeper } } : to,
      });
    });
  return { ...ring.state.stage, waitedMs: ring.nowMs - ring.state.stageSinceMs };
}

test('a move ends only when the clients reach the target', () => {
  const { waitedMs, ...stage } = endWithPendingClients(CLIENTS_MS / 2);
  expect(stage).toMatchObject({ outcome: 'succeeded' });
  expect(waitedMs).toBeGreaterThanOrEqual(CLIENTS_MS / 2);
});

test.each([
  ['move', 'elsewhere'],
  ['drill', 'returned'],
  ['move-on-failure', 'succeeded'],
] as const)(
  'if clients never follow a %s, it names them, and has the outcome "%s"',
  (purpose, outcome) => {
    expect(endWithPendingClients(Infinity, { purpose })).toMatchObject({
      outcome,
      message: expect.stringContaining('a pooler is late'),
    });
  },
);

test.each([
  ['database-misconfigured', 1],
  ['resource-failed', 0],
])('%s at the holder gives %i warnings', (code, count) => {
  expect(lossesOfMove({ obstacles: [{ code, message: 'x' }] })).toHaveLength(count);
});
