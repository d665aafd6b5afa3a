/** What a daemon of a Pacemaker site stores for the next one, and when. */
import { expect, test } from 'vitest';
import { instantOf } from '../../../core/base/instant.ts';
import { problem, type Problem } from '../../../core/base/problem.ts';
import { keepSiteMemory, recallSite } from '../../../core/daemon/site-memory.ts';
import { bootEntry, ticketEntry } from '../../../core/ring/member/journal-entry.ts';
import { listsAfter } from '../../../core/ring/member/member-list.ts';
import type { Recollection } from '../../../core/ring/member/model.ts';
import { initialDurable } from '../../../core/ring/ticket/state.ts';
import { ringConfig } from '../../../site/simulation/ring-config.ts';

const config = ringConfig(2, 1, []);
const self = config.members[0] ?? expect.unreachable('there are two sites');
const clock = { now: () => instantOf(5000), epochMs: () => 1_000_000 };
const boot = bootEntry('boot', 1_000_000, 4, listsAfter(null, config.members));
const voted = { ...initialDurable, term: 3, vote: { term: 3, candidate: self.id } };

function keeper() {
  const writes: { text: string; done: (failure: Problem | null) => void }[] = [];
  const retries: (() => void)[] = [];
  const kept = keepSiteMemory(
    { store: (text, done) => void writes.push({ text, done }) },
    { append: (_entries, done) => done(null) },
    { self: self.id, clock, defer: (_ms, call) => void retries.push(call) },
  );
  return { ...kept, writes, retries };
}

function recall(memory: string): Recollection | undefined {
  const empty = { tickets: new Map(), isSameBoot: false, isMemoryComplete: false, lastStart: 0 };
  const shared = { isOwn: false, memory, store: () => undefined, readStops: () => undefined };
  const found: Recollection[] = [];
  const journal = { ...empty, lists: null, cluster: new Map() };
  recallSite(shared, journal, { config, self, clock }, (one) => found.push(one));
  return found[0];
}

test('a vote never waits for the cluster, but member lists are stored only when the cluster has them', () => {
  const { journal, writes, retries } = keeper();
  const stored: string[] = [];
  journal.append([boot], () => stored.push('lists'));
  journal.append([ticketEntry('db', voted)], () => stored.push('vote'));
  writes[0]?.done(problem('cib-pacemaker', 'not connected'));
  expect(stored).toEqual(['vote']);
  retries[0]?.();
  writes[1]?.done(null);
  expect(stored).toEqual(['vote', 'lists']);
  expect(writes).toHaveLength(2);
  expect(recall(writes[1]?.text ?? '')).toMatchObject({ isMemoryComplete: false, lastStart: 4 });
});

test('the memory of a daemon that stops is its last write, and reaches the next daemon', () => {
  const { journal, handOver, writes, retries } = keeper();
  journal.append([boot], () => undefined);
  handOver([boot, ticketEntry('db', voted)], () => undefined);
  expect(writes).toHaveLength(1);
  writes[0]?.done(problem('cib-pacemaker', 'not connected'));
  retries[0]?.();
  expect(writes).toHaveLength(2);
  const tickets = new Map([['db', voted]]);
  expect(recall(writes[1]?.text ?? '')).toMatchObject({ isMemoryComplete: true, tickets });
});

test('a damaged memory counts as a lost journal', () => {
  const { handOver, writes } = keeper();
  handOver([boot, ticketEntry('db', voted)], () => undefined);
  const text = writes[0]?.text ?? '';
  for (const damaged of ['', 'text', text.slice(0, -8), `${text.slice(0, 40)}${text.slice(44)}`])
    expect(recall(damaged)).toMatchObject({ isMemoryComplete: false, lists: null });
});

test('R20: a holder waits until the cluster has a new record of copies, but not for a renewal', () => {
  const { journal, writes } = keeper();
  const promise = { to: self.id, term: 3, until: instantOf(9000), spanMs: 4000 };
  const copies = { term: 3, serial: 1, behind: [], generation: 2 };
  const stored: string[] = [];
  for (const name of ['change', 'renewal'])
    journal.append([ticketEntry('db', { ...voted, promise, copies })], () => stored.push(name));
  expect(stored).toEqual(['renewal']);
  writes[0]?.done(null);
  expect(stored).toEqual(['renewal', 'change']);
});
