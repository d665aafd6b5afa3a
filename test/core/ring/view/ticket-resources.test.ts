import { expect, test } from 'vitest';
import { readiness } from '../../../../core/ring/view/explain.ts';
import { knowledgeOf, unreachable, type KnowledgePlan } from './knowledge.ts';

const web = (state: 'started' | 'stopping' | 'stopped') => ({
  ticket: { resources: [{ id: 'web', state, reason: '' }] },
});
const silent = { agoMs: 60_000, latest: { ...unreachable, agoMs: 60_000 } };
const atTwo = { leader: '192.0.2.12', isHeldHere: false };
const revoked = { leader: null, state: 'nobody', isHeldHere: false } as const;

test.each<[string, string, KnowledgePlan]>([
  [
    'at another holder',
    'started',
    { ticket: atTwo, members: { 1: web('stopped'), 2: web('started') } },
  ],
  [
    'at a silent holder',
    'unknown',
    { ticket: atTwo, members: { 1: web('stopped'), 2: { ...web('started'), ...silent } } },
  ],
  [
    'at the last holder',
    'stopping',
    { ticket: revoked, members: { 1: web('stopped'), 2: web('stopping') } },
  ],
  ['at no site', 'stopped', { ticket: revoked, members: { 1: web('stopped'), 2: web('stopped') } }],
  [
    'perhaps at a silent site',
    'unknown',
    { ticket: revoked, members: { 1: web('stopped'), 2: silent } },
  ],
])('a resource %s is %s', (_, state, plan) => {
  expect(readiness(knowledgeOf(plan)).tickets[0]?.resources).toEqual([{ id: 'web', state }]);
});
