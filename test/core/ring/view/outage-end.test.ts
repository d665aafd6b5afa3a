import { expect, test } from 'vitest';
import { watchOutages, type OutageWatch } from '../../../../core/ring/view/outage-watch.ts';
import { knowledgeOf, unreachable, type KnowledgePlan } from './knowledge.ts';

const START = knowledgeOf().ring.takenEpochMs;
const silent = { agoMs: null, latest: unreachable };
const held = (sinceEpochMs: number, more = {}) => ({
  ticket: {
    isHeldHere: true,
    resources: [{ id: 'db', state: 'started' as const, reason: '', sinceEpochMs, ...more }],
  },
});
const standby = { ticket: { isHeldHere: false } };
const afterFailover = (more = {}): KnowledgePlan => ({
  ticket: { leader: '192.0.2.11' },
  members: { 1: held(START + 19_000, more), 2: silent },
});

test('a failover lasts until the promoted database can commit', () => {
  const waiting = afterFailover({ isUnpromoted: true, wrong: 'cannot commit' });
  const plans: KnowledgePlan[] = [
    { ticket: { leader: '192.0.2.12' }, members: { 1: standby, 2: held(START - 60_000) } },
    { ticket: { leader: '192.0.2.12' }, members: { 1: standby, 2: silent } },
    waiting,
    waiting,
    waiting,
    afterFailover(),
  ];
  let watch: OutageWatch = new Map();
  const events = plans.flatMap((plan, index) => {
    const knowledge = knowledgeOf(plan);
    const ring = { ...knowledge.ring, takenEpochMs: START + index * 10_000 };
    const found = watchOutages(watch, { ...knowledge, ring });
    ({ watch } = found);
    return found.events;
  });
  expect(events).toMatchObject([
    { event: 'service-down' },
    { event: 'service-up', fields: { downMs: 50_000 } },
  ]);
});
