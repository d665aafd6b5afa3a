/** An operator ends a holding without a quorum in favour of another site (R22). */
import { expect, test } from 'vitest';
import { answers, B, confirm, EPOCH_MS, granted, heartbeat } from './bench.ts';

test('the revoke succeeds, although the other site renews before the cluster has stored it', () => {
  const on = granted();
  const sole = {
    sinceEpochMs: EPOCH_MS,
    token: on.state().term,
    generation: null,
    wasBehind: false,
    isRevoked: false,
    cleared: [],
    rivals: [B.id],
  };
  on.replace({
    ...on.state(),
    role: 'follower',
    lease: null,
    promise: null,
    round: null,
    nextRenewalAt: null,
    sole,
  });
  const effects = [
    ...on.give({ kind: 'revoke', request: 7 }),
    ...on.hear(B, heartbeat(B, on.state().term + 5)),
  ];
  expect(on.state().holder).toMatchObject({ kind: 'member', id: B.id });
  expect(answers([...effects, ...confirm(on)])).toEqual(['success']);
});
