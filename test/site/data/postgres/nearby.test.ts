/** The keeper at A, with the neighbour B and the distant sites C and D. */
import { expect, test } from 'vitest';
import { newKeeperMemory } from '../../../../site/data/postgres/decide/memory.ts';
import { slotName, waitingForAll } from '../../../../site/data/postgres/decide/names.ts';
import { neighbourToCopy } from '../../../../site/data/postgres/decide/repair.ts';
import { stepKeeper } from '../../../../site/data/postgres/decide/step.ts';
import { END, factsOf, keeperWith, senderOfB, walUntil } from './keeper-bench.ts';

const SITES = [...'BCD'];
const nameOf = (site: string) => `${slotName(site)}_2`;
const dead = { isAlive: false, isNoteExpected: false, note: null, sender: null };

/** Returns a function that lets the keeper see those sites. Marks and settings take effect in the next step. */
function nearbyKeeper(intent: 'primary' | 'promote') {
  const behind = new Set();
  let [nowMs, outcomes, names] = [0, [], waitingForAll(SITES.map(nameOf))];
  let last = { memory: { ...newKeeperMemory, isUnproven: false }, note: {} };
  const factsWith = (sites, data) => {
    const senders = SITES.filter((one) => sites[one]?.sender !== null).map((one) => ({
      ...senderOfB,
      name: nameOf(one),
      isAwaited: names.includes(nameOf(one)),
      ...sites[one]?.sender,
    }));
    const facts = factsOf(
      intent,
      { session: { names, senders }, floor: { lsn: END - 800 }, data },
      false,
      last.note.question,
    );
    const [model] = facts.ring.others;
    const others = SITES.map((address) => ({
      ...model,
      address,
      slot: slotName(address),
      isNeighbour: address === 'B',
      isBehind: behind.has(address),
      ...sites[address],
      note:
        sites[address]?.note === null
          ? null
          : { ...model.note, isNearby: true, wal: walUntil(END), ...sites[address]?.note },
    }));
    return {
      ...facts,
      ring: { ...facts.ring, others },
      setup: { ...facts.setup, maxLagBytes: 100, isNearby: true },
    };
  };
  return (sites = {}, { seconds = 5, hasQuorum = true, data = {} } = {}) => {
    let promotion;
    for (const endMs = nowMs + 1000 * seconds; nowMs < endMs && !promotion; nowMs += 100) {
      last = stepKeeper(last.memory, { nowMs, outcomes, ...factsWith(sites, data) });
      outcomes = last.actions.map((action) => ({
        action,
        failure: action.wanted && !hasQuorum ? 'no quorum' : undefined,
      }));
      for (const { kind, wanted, waiting } of last.actions) {
        if (kind === 'wait-for') ({ names } = waiting);
        if (wanted?.site && hasQuorum)
          behind[wanted.kind === 'behind' ? 'add' : 'delete'](wanted.site);
      }
      promotion = last.actions.find(({ kind }) => kind === 'promote');
    }
    return {
      ...last,
      promotion,
      awaited: SITES.filter((one) => names.includes(nameOf(one))).join(''),
      behind: [...behind].join(''),
    };
  };
}

const lagging = (bytes: number) => ({ sender: { flushLsn: END - bytes, replayLsn: END - bytes } });

test.each([
  ['all follow', {}, 'B', ''],
  ['a distant site lags within the limit', { C: lagging(96) }, 'B', ''],
  ['a distant site lags by more', { C: lagging(104) }, 'B', 'C'],
  ['a distant site is lost', { C: dead }, 'B', 'C'],
  ['a distant site has another setting', { C: { note: { isNearby: undefined } } }, 'BC', ''],
  ['the neighbour is lost', { B: dead }, 'CD', 'B'],
  ['the neighbour lacks earlier commits', { B: lagging(8) }, 'BCD', ''],
  ['the neighbour streams, but its keeper does not answer', { B: { note: null } }, 'BCD', ''],
  ['the neighbour streams, but its daemon is silent', { B: { isAlive: false } }, 'BCD', ''],
  ['there are no labels', { B: { isNeighbour: false } }, 'BCD', ''],
])('the sites that commits wait for if %s', (_, sites, awaited, behind) => {
  expect(nearbyKeeper('primary')(sites)).toMatchObject({ awaited, behind });
});

test('commits wait for a distant site until it has followed, and a quorum has confirmed the neighbour', () => {
  expect(nearbyKeeper('primary')({ C: { sender: null } }, { seconds: 2 }).awaited).toBe('BC');
  expect(nearbyKeeper('primary')({}, { hasQuorum: false }).awaited).toBe('BCD');
});

test('a lost neighbour is marked only when a distant site has all commits, and returns to its role', () => {
  const see = nearbyKeeper('primary');
  const distant = { C: lagging(8), D: lagging(8) };
  expect(see(distant).awaited).toBe('B');
  expect(see({ ...distant, B: dead })).toMatchObject({ awaited: 'BCD', behind: '' });
  expect(see({ B: dead })).toMatchObject({ awaited: 'CD', behind: 'B' });
  expect(see()).toMatchObject({ awaited: 'B', behind: '' });
});

test('if all standbys are lost, the neighbour is marked last', () => {
  const see = nearbyKeeper('primary');
  see({ C: lagging(8), D: lagging(8) });
  expect(see({ B: dead, C: dead, D: dead })).toMatchObject({ awaited: '', behind: 'CDB' });
});

const later = { note: { wal: walUntil(END + 8) } };
const mute = { note: null };

test.each([
  ['one site is lost', { B: dead }, 'lossless'],
  ['one keeper hangs', { B: mute }, 'lossless'],
  ['only one site has later WAL', { B: later }, 'lossless'],
  ['the second lost site is behind', { B: dead, C: { ...dead, isBehind: true } }, 'lossless'],
  [
    'the last primary has answered',
    { B: { note: { ownTimeline: 2 } }, C: dead, D: dead },
    'lossless',
  ],
  ['two sites are lost', { C: dead, D: dead }, 'lossy'],
  ['one is lost, and one has no data', { C: dead, D: { note: { wal: undefined } } }, 'lossy'],
  ['one is lost, and one has later WAL', { C: dead, D: later }, 'fetches'],
  [
    'one has later WAL, and one may show a snapshot',
    { C: later, D: { note: { isUnproven: true } } },
    'fetches',
  ],
  ['one is lost, and a keeper hangs', { C: dead, D: mute }, 'waits'],
])('a promotion if %s', (_, sites, expected) => {
  const { promotion, note } = nearbyKeeper('promote')(sites, {
    seconds: expected === 'waits' ? 60 : 2,
  });
  const outcome = promotion
    ? promotion.isLossless
      ? 'lossless'
      : 'lossy'
    : note.walRequest
      ? 'fetches'
      : 'waits';
  expect(outcome).toBe(expected);
  expect(promotion?.loss !== undefined).toBe(expected === 'lossy');
});

test('a fetch continues while it advances, and fails when it does not', () => {
  const see = nearbyKeeper('promote');
  const sites = { C: dead, D: { note: { wal: walUntil(END + 80) } } };
  expect(see(sites, { seconds: 30 }).memory.failure).toBeNull();
  const advanced = { seconds: 30, data: { wal: walUntil(END + 8) } };
  expect(see(sites, advanced).memory.failure).toBeNull();
  expect(see(sites, advanced).memory.failure).not.toBeNull();
});

test('commits that wait for distant sites to catch up are an outage that no move would end', () => {
  const see = nearbyKeeper('primary');
  const distant = { C: lagging(8), D: lagging(8) };
  see(distant);
  const { report } = see({ ...distant, B: dead }, { seconds: 12 });
  expect(report).toMatchObject({
    outage: expect.stringContaining('8 bytes'),
    summary: { awaitsCatchUp: true },
  });
});

test('a new keeper warns of a recent loss', () => {
  const { warnings, report } = keeperWith('primary')({
    data: { loss: { epochMs: 7, message: 'lost' } },
  });
  expect([warnings, report.summary.lossEpochMs]).toEqual([['commits-lost'], 7]);
});

test('the last primary has every commit, even if other sites do not answer', () => {
  const { promotion } = nearbyKeeper('promote')({ C: dead, D: dead }, { data: { ownTimeline: 2 } });
  expect(promotion.isLossless).toBe(true);
});

test.each([
  [{}, false, 'B'],
  [{ isBehind: true }, false, undefined],
  [{ note: { isStreaming: false } }, false, undefined],
  [{}, true, undefined],
])(
  'the source of a copy with the neighbour %j, if the holder is near: %s',
  (part, isNeighbour, source) => {
    const site = { address: 'B', isNeighbour: true, note: { isStreaming: true }, ...part };
    expect(neighbourToCopy({ holder: { isNeighbour }, others: [site] })).toBe(source);
  },
);

test.each([
  [{}, true],
  [{ server: { isStreaming: false } }, undefined],
  [{ server: { login: { kind: 'silent', forMs: 0, why: '' } } }, undefined],
  [{ server: { session: null } }, undefined],
  [{ session: { recordLsn: END - (17 << 20) } }, undefined],
])('whether a standby with %j serves reads', (scene, serves) => {
  expect(keeperWith('standby')(scene).report.servesReads).toBe(serves);
});

const setup = { ...factsOf('standby', {}, false).setup, maxLagBytes: 64 << 20, isNearby: true };

test('a standby leaves the former holder when the next one asks for its WAL', () => {
  const see = keeperWith('standby');
  see({ facts: { setup } });
  const asked = {
    facts: { setup },
    other: { address: 'C' },
    note: { question: 'q' },
    results: { 'ask-primary': {} },
  };
  expect(see(asked).actions).toContainEqual({ kind: 'follow', following: null });
});

test.each([
  [1, 'done'],
  [5, 'busy'],
])('the preparation of a move while a standby lacks %d MB is %s', (megabytes, state) => {
  const { report } = keeperWith('primary')({
    facts: { setup },
    ring: { move: { id: 'm', from: 'A', to: 'B' } },
    note: { checkpointFor: 'm' },
    data: { wal: walUntil(END + (megabytes << 20)) },
  });
  expect(report.summary.preparation.state).toBe(state);
});
