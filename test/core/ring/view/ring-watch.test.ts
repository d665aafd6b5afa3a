/** Who is told to be lost and back, and when. Real members are lost in test/processes/nights/ring. */
import { expect, test } from 'vitest';
import { instantOf } from '../../../../core/base/instant.ts';
import { ringState } from '../../../../core/ring/view/ring-findings.ts';
import { newRingWatch, watchRing } from '../../../../core/ring/view/ring-watch.ts';
import { knowledgeOf, unreachable, type KnowledgePlan } from './knowledge.ts';

const silent = (agoMs: number) => ({ agoMs, report: null, latest: unreachable });
const formatTime = (epochMs: number): string => `second ${String(Math.round(epochMs / 1000))}`;

/** What is logged while the ring looks like this, a second each. */
function latest(...looks: readonly (KnowledgePlan | undefined)[]): readonly string[] {
  let watch = newRingWatch;
  return looks.flatMap((plan, second) => {
    const moment = { now: instantOf(5000 + second * 1000), epochMs: second * 1000 };
    const found = watchRing(watch, ringState(knowledgeOf(plan)), moment, {
      delayMs: 3000,
      formatTime,
    });
    ({ watch } = found);
    return found.events.map(({ event, message }) => `${String(second)} ${event}: ${message}`);
  });
}

const repeat = (count: number, plan?: KnowledgePlan) => Array.from({ length: count }, () => plan);
const noArbitrator: KnowledgePlan = { members: { 3: silent(30_000) } };
const nobody: KnowledgePlan = { members: { 2: silent(30_000), 3: silent(30_000) } };

test('a member that stays away is lost, and back when it stays', () => {
  expect(latest(...repeat(4), ...repeat(5, noArbitrator), ...repeat(5))).toEqual([
    '7 member-lost: 192.0.2.13 has not answered this host since second -23; the loss of 1 more member stops all tickets',
    '12 member-back: 192.0.2.13 is back; it was lost at second -23; the ring tolerates the loss of 1 more member',
  ]);
});

test('a host that has not joined is lost only once a ticket has been granted', () => {
  const members = { 3: { ...silent(0), agoMs: null } };
  const ticket = { term: 0, state: 'unknown', leader: null } as const;
  expect(latest(...repeat(6, { members, ticket }))).toEqual([]);
  expect(latest(...repeat(6, { members }))).toEqual([expect.stringContaining('member-lost')]);
});

test('a shaky connection is no loss', () => {
  const shaky = [...repeat(3, noArbitrator), undefined];
  expect(latest(...shaky, ...shaky, ...shaky)).toEqual([]);
});

test('a host that reaches nobody says so, and does not speak for the others', () => {
  const lines = latest(...repeat(4, nobody), ...repeat(4));
  expect(lines.map((line) => line.split(':')[0])).toEqual([
    ...['3 member-lost', '3 member-lost', '3 quorum-lost'],
    ...['7 member-back', '7 member-back', '7 quorum-back'],
  ]);
  expect(lines[0]).toMatch(/; this host reaches no quorum$/);
  expect(lines[2]).toBe(
    '3 quorum-lost: this host has had no quorum since second -27: it reaches 1 of 3 members, itself included, and needs 2; it can neither keep nor take an automatic ticket, but another site may',
  );
});

test('a host with the wrong key speaks of itself, not of the others', () => {
  const problem = { code: 'answer-not-authentic', message: 'no' };
  const refusing = { report: null, latest: { problem } };
  const lines = latest(...repeat(5, { members: { 2: refusing, 3: refusing } }), ...repeat(4));
  expect(lines.map((line) => line.split('; ')[0])).toEqual([
    '3 quorum-lost: this host has had no quorum since second 0: the key here differs from that of 192.0.2.12 and 192.0.2.13',
    '8 quorum-back: this host has a quorum again, which it lost at second 0',
  ]);
});

test('a silent booth daemon is not told to be lost while nobody has to talk to it', () => {
  const booth = { isGeobooth: false, report: null, agoMs: 600_000 };
  const idle = { state: 'nobody', leader: null, leaseLeftMs: null } as const;
  const plan: KnowledgePlan = { ticket: idle, members: { 3: booth } };
  expect(latest(...repeat(6, plan))).toEqual([]);
});
