/** What a witness stores so that the other site, which sees only the object, waits as an arbitrator would make it wait. */
import { expect, test } from 'vitest';
import { assert } from '../../../../core/base/assert.ts';
import { instantOf } from '../../../../core/base/instant.ts';
import { seededRandom } from '../../../../core/base/random.ts';
import { listsAfter, showLists } from '../../../../core/ring/member/member-list.ts';
import { createMember, type Member } from '../../../../core/ring/member/model.ts';
import type { ServiceState } from '../../../../core/ring/wire/handover.ts';
import type { RingMessage } from '../../../../core/ring/wire/message.ts';
import { decide } from '../../../../core/ring/witness/decide.ts';
import {
  firstMemory,
  memoryText,
  readMemory,
  type WitnessMemory,
} from '../../../../core/ring/witness/memory.ts';
import { configOfRoles } from '../../../../site/simulation/ring-config.ts';

const config = configOfRoles(
  ['site', 'site', 'witness', 'site'],
  ['ticket = db', 'expire = 60', 'retries = 3'],
);
const [a, b, self, d] = config.members;
assert(a !== undefined && b !== undefined && self !== undefined && d !== undefined, 'four members');
const members = [a, b, self];
const place = { witness: self.address.text, location: 'https://store.example/bucket/ring' };
const random = seededRandom(1);

function siteOf(own: typeof a & {}, present = members): Member {
  const setup = {
    config: { ...config, members: present },
    self: own,
    key: null,
    random,
    formatTime: String,
  };
  const site = createMember(setup, listsAfter(null, members));
  site.senderInfo = { ...site.senderInfo, ...showLists(site.lists, false) };
  return site;
}

const messageOf = (
  site: Member,
  command: RingMessage['command'],
  state: ServiceState,
  validFor = 60,
): RingMessage => {
  const { id } = site.setup.self;
  const statement = {
    site: id,
    term: 1,
    serial: state === 'held' ? 0 : 1,
    state,
    token: 1,
    overrunMs: 0,
    leftMs: 60_000,
  };
  const isHolding = command === 'heartbeat';
  return {
    from: id,
    command,
    request: null,
    options: isHolding ? random.nextU32() : 0,
    reason: 'none',
    result: 'success',
    ticket: 'db',
    leader: isHolding ? id : null,
    term: 1,
    validFor: isHolding ? validFor : 0,
    isMarked: true,
    leaseUnit: 's',
    senderInfo: site.senderInfo,
    handover: {
      statements: [statement],
      clearedTerm: 1,
      unnamedLeftMs: null,
      isSure: true,
      copies: null,
    },
  };
};

const ask = (site: Member, memory: WitnessMemory, nowMs: number, ...messages: RingMessage[]) =>
  decide({
    self,
    site,
    memory,
    last: null,
    messages,
    moment: { now: instantOf(nowMs), epochMs: 0 },
    random,
  });

/** The memory as a site has it that reads the object at that time. */
function readAt(
  memory: WitnessMemory | null,
  nowMs: number,
  known: WitnessMemory | null = null,
): WitnessMemory {
  assert(memory !== null, 'the decision is stored');
  const context = { witness: place.witness, answeredAt: instantOf(nowMs), known };
  const read = readMemory({ text: memoryText(memory), location: place.location }, context);
  assert(read.ok, 'the object can be read');
  return read.value;
}

test('a question changes nothing, so it costs no write', () => {
  const site = siteOf(a);
  const first = readAt(
    ask(site, firstMemory(place, members), 0, messageOf(site, 'heartbeat', 'held')).next,
    0,
  );
  const { next, answers } = ask(site, first, 0, messageOf(site, 'status', 'held'));
  expect(next).toBeNull();
  expect(answers).toMatchObject([{ command: 'my-index', leader: a.id }]);
});

test.each(['stopping', 'unknown'] as const)(
  'R9: each repetition of "%s" prolongs the wait at the other site',
  (state) => {
    const site = siteOf(a);
    const message = messageOf(site, 'my-index', state);
    const first = readAt(ask(site, firstMemory(place, members), 0, message).next, 0);
    const repeated = readAt(ask(site, first, 50_000, message).next, 51_000, first);
    expect(repeated.tickets.get('db')?.value.gate.declarations).toMatchObject([
      { state, until: 111_000 },
    ]);
  },
);

test('R18: a renewal with the former list binds the witness at every site, however late its own site counts', () => {
  const [lagging, leading] = [siteOf(a), siteOf(b, [...members, d])];
  const held = ask(
    lagging,
    firstMemory(place, members),
    0,
    messageOf(lagging, 'heartbeat', 'held', 600),
  );
  const changing = readAt(ask(leading, readAt(held.next, 0), 0).next, 0);
  expect(changing.members.value.progress?.boundUntil).toBe(600_000);
  const afterRestart = readAt(changing, 500_000);
  const renewed = ask(lagging, afterRestart, 590_000, messageOf(lagging, 'heartbeat', 'held'));
  expect(renewed.answers).toContainEqual(expect.objectContaining({ command: 'ack' }));
  const seen = readAt(renewed.next, 591_000, changing);
  expect(seen.members.value.progress?.boundUntil).toBeGreaterThanOrEqual(650_000);
});
