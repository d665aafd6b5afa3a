/** R18: what a member takes over of a ticket when the ring decides without its former members. */
import { expect, test } from 'vitest';
import { D_MS, bench, following, granted, startFresh } from './bench.ts';

const news = (highestTerm: number, revokedTerm: number | null) =>
  ({ kind: 'ring-changed', highestTerm, revokedTerm, former: [], added: [], heard: [] }) as const;

test('it stands above the terms that others know', () => {
  const on = bench();
  startFresh(on);
  on.give(news(7, null));
  expect(on.state()).toMatchObject({ term: 7, isTermContested: true });
});

test('a revoke that it has missed ends its plan to take the ticket over', () => {
  const on = following();
  expect(on.state().plannedElection).not.toBeNull();
  const { holder } = on.state();
  const heldTerm = holder.kind === 'member' ? holder.term : 0;
  on.give(news(heldTerm, heldTerm - 1));
  expect(on.state().holder.kind, 'that revoke was of an earlier holder').toBe('member');
  on.give(news(heldTerm, heldTerm));
  expect(on.state()).toMatchObject({ holder: { kind: 'nobody' }, plannedElection: null });
});

test('a holder keeps its ticket and its term', () => {
  const on = granted();
  const before = on.state();
  on.give(news(before.term + 5, before.term));
  expect(on.state()).toEqual(before);
  on.wait(D_MS / 4);
  expect(on.state().role).toBe('leader');
});
