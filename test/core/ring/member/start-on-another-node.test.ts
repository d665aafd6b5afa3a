/** A daemon that comes up on another host of its site: what it may believe (R7, R8). */
import { describe, expect, test } from 'vitest';
import { assert } from '../../../../core/base/assert.ts';
import { instantOf } from '../../../../core/base/instant.ts';
import { memberIdOf } from '../../../../core/base/address.ts';
import type { ClusterTicket } from '../../../../core/ring/member/ports.ts';
import { listsAfter, type MemberLists } from '../../../../core/ring/member/member-list.ts';
import { recollectElsewhere } from '../../../../core/ring/member/start-on-another-node.ts';
import { initialDurable, type DurableTicket } from '../../../../core/ring/ticket/state.ts';
import { ringConfig } from '../../../simulation/ring-config.ts';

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
  const setup = { config, self: holder };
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
      lease: { term: 7, since: 7, stopMs: 0, until },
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
    const setup = { config, self: holder };
    return recollectElsewhere({ ...memory, lists, cluster: null }, setup, moment).lists;
  };
  const near = listsAfter(null, config.members.slice(1));
  expect(listsFrom(near)).toBe(near);
  expect(listsFrom(listsAfter(null, config.members.slice(2)))).toBeNull();
});
