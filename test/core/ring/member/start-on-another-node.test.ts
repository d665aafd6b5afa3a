/** A daemon that comes up on another host of its site: what it may believe (R7, R8). */
import { describe, expect, test } from 'vitest';
import { assert } from '../../../../core/base/assert.ts';
import { instantOf } from '../../../../core/base/instant.ts';
import { memberIdOf } from '../../../../core/base/address.ts';
import type { ClusterTicket } from '../../../../core/ring/member/ports.ts';
import { listsAfter, type MemberLists } from '../../../../core/ring/member/member-list.ts';
import {
  type Elsewhere,
  recollectElsewhere,
  type SiteMemory,
} from '../../../../core/ring/member/start-on-another-node.ts';
import { initialDurable, type DurableTicket } from '../../../../core/ring/ticket/state.ts';
import { ringConfig } from '../../../../site/simulation/ring-config.ts';

const config = ringConfig(2, 1, ['expire = 60', 'timeout = 1']);
const TICKET = 'db';
const [self, other] = config.members;
assert(self !== undefined && other !== undefined, 'there are two sites');
const holder = self;
const moment = { now: instantOf(500_000), epochMs: 1_000_000_000 };

const stored = (more: Partial<ClusterTicket> = {}): ClusterTicket => ({
  granted: true,
  standby: false,
  owner: self.id,
  term: 7,
  attributes: new Map(),
  expiresEpochSecs: moment.epochMs / 1000 + 30,
  ...more,
});

function recollect(
  cluster: ClusterTicket | null,
  known: Partial<DurableTicket> = {},
  isSameBoot = true,
): DurableTicket {
  const journal = new Map([[TICKET, { ...initialDurable, ...known }]]);
  const cib = new Map(cluster === null ? [] : [[TICKET, cluster]]);
  const memory = {
    tickets: journal,
    isSameBoot,
    isMemoryComplete: true,
    lastStart: 0,
    lists: null,
    cluster: cib,
  };
  const setup = { config, self: holder, memory: null, stops: new Map() };
  const { tickets, isMemoryComplete } = recollectElsewhere(memory, setup, moment);
  expect(isMemoryComplete).toBe(false);
  return tickets.get(TICKET) ?? expect.unreachable('the ticket is configured');
}

describe('the lease of the cluster', () => {
  test('is ours until it ends there, less what clocks may differ', () => {
    const until = instantOf(moment.now + 28_000);
    expect(recollect(stored())).toMatchObject({
      term: 7,
      holder: { kind: 'member', id: self.id, term: 7 },
      lease: { term: 7, since: 7, until },
      promise: { to: self.id, until },
    });
  });

  test('is never longer than a lease can be', () => {
    const { lease } = recollect(stored({ expiresEpochSecs: 9_999_999_999 }));
    expect(lease?.until).toBe(moment.now + 58_000);
  });

  test.each<[string, ClusterTicket | null]>([
    ['unknown there', null],
    ['revoked', stored({ granted: false })],
    ['over', stored({ expiresEpochSecs: moment.epochMs / 1000 + 1 })],
    ['without an end', stored({ expiresEpochSecs: null })],
    ["another site's", stored({ owner: other.id })],
  ])('is none where it is %s', (_, cluster) => {
    expect(recollect(cluster)).toMatchObject({ lease: null, holder: { kind: 'unknown' } });
  });
});

test('what the journal here says of the holder is out of date, its votes and promises count', () => {
  const until = instantOf(moment.now + 5000);
  const promise = { to: memberIdOf(other.id), term: 3, until, spanMs: 40_000 };
  const vote = { term: 3, candidate: memberIdOf(other.id) };
  const lease = { term: 2, since: 2, stopMs: 0, until };
  const held = { kind: 'member', id: self.id, term: 2, isReleased: false } as const;
  const known = { term: 3, promise, vote, lease, holder: held };
  expect(recollect(null, known)).toMatchObject({
    term: 3,
    promise,
    vote,
    lease: null,
    holder: { kind: 'unknown' },
  });
  // After a reboot its instants say nothing: the promise is good for its whole length.
  expect(recollect(null, known, false).promise?.until).toBe(moment.now + 40_000);
});

test('an old list of members is forgotten only where the present one cannot follow it', () => {
  const listsFrom = (lists: MemberLists): MemberLists | null => {
    const memory = { tickets: new Map(), isSameBoot: true, isMemoryComplete: true, lastStart: 1 };
    const setup = { config, self: holder, memory: null, stops: new Map() };
    return recollectElsewhere({ ...memory, lists, cluster: null }, setup, moment).lists;
  };
  const near = listsAfter(null, config.members.slice(1));
  expect(listsFrom(near)).toBe(near);
  expect(listsFrom(listsAfter(null, config.members.slice(2)))).toBeNull();
});

const crashed: SiteMemory = {
  tickets: new Map(),
  lists: listsAfter(null, config.members),
  lastStart: 9,
  startedEpochMs: moment.epochMs - 100_000,
  stopped: null,
};

/** On a node that has never run the daemon. */
function onNewNode(cluster: ClusterTicket, more: Partial<Elsewhere> = {}) {
  const empty = { tickets: new Map(), isSameBoot: false, isMemoryComplete: false, lastStart: 0 };
  const stops = new Map([[TICKET, { longestMs: 5000, isIdle: false }]]);
  const site = { config, self: holder, memory: crashed, stops, ...more };
  const journal = { ...empty, lists: null, cluster: new Map([[TICKET, cluster]]) };
  const found = recollectElsewhere(journal, site, moment);
  const isComplete = found.isMemoryComplete || found.provenTickets?.has(TICKET) === true;
  return { ...found, isComplete, record: found.tickets.get(TICKET) };
}

describe('after a crash', () => {
  test('the holder keeps its token, its stop time and the member lists, and need not abstain', () => {
    const lists = listsAfter(listsAfter(null, config.members.slice(1)), config.members);
    expect(onNewNode(stored(), { memory: { ...crashed, lists } })).toMatchObject({
      isComplete: true,
      lastStart: 9,
      lists: { isChanging: true },
      record: { lease: { since: 7, stopMs: 5000, stopAt: moment.now + 23_000 } },
    });
  });

  test('the stops begin no later than the date in the cluster', () => {
    const { record } = onNewNode(stored({ stopAtEpochMs: moment.epochMs + 5000 }));
    expect(record?.lease?.stopAt).toBe(moment.now + 4001);
  });

  const alone = ringConfig(1, 0, ['expire = 60', 'timeout = 1']);
  const single = { ...crashed, lists: listsAfter(null, alone.members) };
  const shrinking = { ...crashed, lists: listsAfter(listsAfter(null, [self, other]), [self]) };
  const later = { ...single, startedEpochMs: moment.epochMs };

  test.each<[string, string, Partial<Elsewhere>]>([
    ['a ring of one', 'member', { config: alone, memory: single }],
    ['a larger ring', 'unknown', {}],
    ['a ring whose other site is being removed', 'unknown', { config: alone, memory: shrinking }],
    ['a ring whose last daemon has not renewed it', 'unknown', { config: alone, memory: later }],
    ['a ring without an earlier daemon', 'unknown', { config: alone, memory: null }],
  ])('with an expired lease in %s, the last holder is: %s', (_, kind, site) => {
    const expired = stored({ expiresEpochSecs: moment.epochMs / 1000 - 5 });
    expect(onNewNode(expired, site).record).toMatchObject({ holder: { kind }, lease: null });
  });

  test('unknown stops are not taken for zero', () => {
    expect(onNewNode(stored(), { stops: new Map() }).record?.lease?.stopMs).toBe(Infinity);
  });

  test.each<[string, ClusterTicket, Partial<Elsewhere>]>([
    ['the site does not hold the ticket', stored({ granted: false }), {}],
    ['the last daemon has stored no member lists', stored(), { memory: null }],
    ['the stops are unknown', stored(), { stops: new Map() }],
    [
      'the last daemon has never renewed the lease',
      stored(),
      { memory: { ...crashed, startedEpochMs: moment.epochMs - 10_000 } },
    ],
    [
      'booth.conf cannot follow the stored members',
      stored(),
      { memory: { ...crashed, lists: listsAfter(null, config.members.slice(2)) } },
    ],
  ])('the journal counts as lost if %s', (_, cluster, more) => {
    expect(onNewNode(cluster, more).isComplete).toBe(false);
  });

  test('the holder of a manual ticket keeps it', () => {
    const manual = ringConfig(2, 1, ['mode = manual']);
    const { record } = onNewNode(stored(), { config: manual });
    expect(record).toMatchObject({ holder: { id: holder.id }, lease: null, isManual: true });
  });
});

describe('after a stop', () => {
  const at = (ms: number) => instantOf(7000 + ms);
  const declared = { site: holder.id, term: 8, serial: 1, token: 7, overrunMs: 0, spanMs: 0 };
  const left: DurableTicket = {
    ...initialDurable,
    term: 8,
    promise: { to: holder.id, term: 8, until: at(50_000), spanMs: 60_000 },
    lease: { term: 8, since: 7, stopMs: 20_000, until: at(49_000), stopAt: at(29_000) },
    abstainUntil: at(1000),
    gate: {
      declarations: [{ ...declared, state: 'held', until: at(2000) }],
      clearedTerm: 7,
      unnamedUntil: at(3000),
    },
  };
  const stoppedAgo = (ms: number): Partial<Elsewhere> => {
    const stopped = { now: at(0), epochMs: moment.epochMs - ms };
    return { memory: { ...crashed, tickets: new Map([[TICKET, left]]), stopped } };
  };

  test('what binds the member keeps its length, and the lease loses the time of the move', () => {
    const { now } = moment;
    expect(onNewNode(stored(), stoppedAgo(5000))).toMatchObject({
      isMemoryComplete: true,
      record: {
        term: 8,
        promise: { until: now + 50_000 },
        lease: { since: 7, stopMs: 20_000, until: now + 42_000, stopAt: now + 24_000 },
        abstainUntil: now + 1000,
        gate: { declarations: [{ until: now + 2000 }], unnamedUntil: now + 3000 },
      },
    });
  });

  test.each([
    ['is old', stored({ granted: false }), 61_000],
    ['is from the future', stored({ granted: false }), -61_000],
    ['lacks a term that the cluster has', stored({ granted: false, term: 9 }), 5000],
  ])('a memory that %s counts as a lost journal', (_, cluster, agoMs) => {
    expect(onNewNode(cluster, stoppedAgo(agoMs)).isComplete).toBe(false);
  });
});
