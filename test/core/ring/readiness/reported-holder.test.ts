import { expect, test } from 'vitest';
import { readiness } from '../../../../core/ring/view/explain.ts';
import { knowledgeOf, unreachable } from '../view/knowledge.ts';

const down = { agoMs: 60_000, latest: { ...unreachable, agoMs: 60_000 } };
const unknown = { state: 'unknown', leader: null, isHeldHere: false, leaseLeftMs: null } as const;
const supporting = (leftMs: number) => ({
  report: {
    takeovers: {
      db: { wouldVote: true, waitMs: leftMs, holder: { address: '192.0.2.12', term: 3, leftMs } },
    },
  },
});
const seenWith = (arbitrator: object) =>
  readiness(
    knowledgeOf({
      ticket: unknown,
      members: { 1: { ticket: { isHeldHere: false } }, 2: down, 3: arbitrator },
    }),
  ).tickets[0];

test('a site that cannot hear the holder learns of it from the arbitrator', () => {
  expect(seenWith(supporting(28_000))?.verdict?.text).toMatch(
    /192.0.2.12.*192.0.2.13|192.0.2.13.*192.0.2.12/,
  );
  expect(seenWith(supporting(28_000))).toMatchObject({ level: 'unknown' });
});

test('a site that reaches nobody does not say who can take the ticket', () => {
  expect(seenWith(down)).toMatchObject({ level: 'unknown', standbySites: [] });
  expect(seenWith(down)?.verdict?.text).not.toContain('can take');
});
