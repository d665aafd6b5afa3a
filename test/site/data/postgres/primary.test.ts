import { describe, expect, test } from 'vitest';
import type {
  Inspection,
  SessionFacts,
  WalSender,
} from '../../../../site/data/postgres/decide/facts.ts';
import { NO_STANDBY, slotName } from '../../../../site/data/postgres/decide/names.ts';
import {
  calmArchive,
  END,
  FOR_B,
  type KeeperScene,
  keeperWith,
  logicalSlot,
  senderOfB,
  walUntil,
} from './keeper-bench.ts';

function runningPrimary(first: KeeperScene = {}) {
  const see = keeperWith('primary');
  see(first);
  return see;
}
const withSender = (
  part: Partial<WalSender>,
  session: Partial<SessionFacts> = {},
): KeeperScene => ({ session: { senders: [{ ...senderOfB, ...part }], ...session } });
const lost = { session: { senders: [] } };
const lockedOut = {
  session: null,
  login: { kind: 'refused', forMs: 5000, why: 'a password' },
} as const;

test('an idle primary does nothing', () => {
  expect(runningPrimary()({}, 60)).toMatchObject({
    actions: [],
    obstacles: [],
    warnings: [],
    role: 'primary',
  });
});

describe('the standby', () => {
  test.each<[string, KeeperScene]>([
    ['is lost', lost],
    ['has a twin', { session: { senders: [senderOfB, senderOfB] } }],
    ['is only imitated by another role', withSender({ isForeign: true })],
    [
      'shares its name with another role',
      { session: { senders: [senderOfB, { ...senderOfB, isForeign: true }] } },
    ],
    ['confirms less than before', withSender({ flushLsn: END - 8 })],
    ['is about to restart', { note: { isLeaving: true } }],
    ['is being removed from the ring', { other: { isRemoved: true } }],
    ['need not confirm commits', { session: { isCommitSafe: false } }],
    ['is gone while the keeper is locked out', { server: lockedOut, other: { note: null } }],
  ])('is marked if it %s, and commits wait until a quorum has stored that', (_, scene) => {
    const see = runningPrimary();
    expect(see({ ...scene, results: { 'change-record': { failure: 'no quorum' } } }).done).toEqual([
      'behind',
    ]);
    expect(see(scene, 1).memory.state).toMatchObject({ standbys: { B: { isMarked: true } } });
  });

  test.each<[string, KeeperScene]>([
    ['ignores reloads', { ...lost, inspection: { ignoresReloads: true } }],
    ['does not answer', { server: { session: null } }],
    ['lacks commits itself', { ...lost, floor: { lsn: END + 8 } }],
  ])('stays current while the primary %s', (_, scene) => {
    expect(runningPrimary()(scene).done).toEqual([]);
  });

  test('is marked if somebody has changed the setting, which is also repaired', () => {
    expect(
      runningPrimary()({ session: { names: '' }, data: { written: { names: FOR_B, slots: '' } } })
        .done,
    ).toEqual(['behind', 'wait-for']);
  });

  test('is named again in a file that was reset', () => {
    expect(
      runningPrimary()({ data: { written: { names: NO_STANDBY, slots: '' } } }, 0).actions,
    ).toMatchObject([{ kind: 'wait-for', waiting: { names: FOR_B } }]);
  });

  test('is cleared without a checkpoint, after commits wait for it and it has replayed all earlier ones', () => {
    const see = runningPrimary(lost);
    expect(see(withSender({ flushLsn: 8 }, { names: '' })).done).toEqual([]);
    expect(see(withSender({}, { names: '' })).done).toEqual(['wait-for']);
    expect(see(withSender({}, { isEnforced: false })).done).toEqual([]);
    expect(see(withSender({ replayLsn: END - 8 })).done).toEqual([]);
    expect(see({}).done).toEqual(['current']);
  });

  test.each([
    [100, []],
    [104, ['behind']],
  ])('with an asynchronous lag of %i of 100 bytes: %j', (lag, done) => {
    const setup = { run: 'a', resource: 'r', ticket: 'db', maxLagBytes: 100, keepWalBytes: 0 };
    expect(
      keeperWith('primary')({
        ...withSender({ flushLsn: END - lag }, { names: '' }),
        facts: { setup },
        data: { unsyncedLsn: Number.MAX_SAFE_INTEGER },
      }).done,
    ).toEqual(done);
  });
});

test.each([
  [100, 0, Number.MAX_SAFE_INTEGER],
  [null, Number.MAX_SAFE_INTEGER, END],
])(
  'with a lag of %s, the end of the unsynced commits changes from %d',
  (maxLagBytes, from, lsn) => {
    const setup = { run: 'a', resource: 'r', ticket: 'db', maxLagBytes, keepWalBytes: 0 };
    const { actions } = keeperWith('primary')({ facts: { setup }, data: { unsyncedLsn: from } }, 0);
    expect(actions).toContainEqual({ kind: 'note-unsynced', lsn });
  },
);

test.each([
  ['what the standby has', END + 8, END + 8],
  ['nothing in the middle of a record', 0x500_2000, undefined],
])('the floor rises to %s', (_, flushLsn, expected) => {
  expect(
    runningPrimary()({
      ...withSender({ flushLsn }, { recordLsn: 2 * END }),
      data: { wal: walUntil(2 * END) },
    }).floor?.lsn,
  ).toBe(expected);
});

describe('the primary', () => {
  test.each<[string, KeeperScene]>([
    ['its disk is frozen', { facts: { diskSilentMs: 2000 } }],
    ['its disk is full', { facts: { isDiskFull: true } }],
    ['its commits wait', { session: { waitsForDisk: true, recordLsn: END + 8 } }],
    [
      'it cannot stop waiting for a lost standby',
      { ...lost, inspection: { ignoresReloads: true } },
    ],
    ['it recovers from a crash', { server: { isOpen: false, session: null } }],
  ])('is down, but is not restarted, if %s', (_, scene) => {
    const { report, memory, obstacles } = runningPrimary()(scene, 40);
    expect([report.outage !== undefined, memory.failure, obstacles]).toEqual([
      true,
      null,
      ['database-stalled'],
    ]);
  });

  test('is up while it is saturated', () => {
    const see = runningPrimary();
    for (let end = END + 8; end < END + 80; end += 8)
      expect(
        see(
          {
            ...withSender({ flushLsn: end }, { waitsForDisk: true, recordLsn: end + 8 }),
            data: { wal: walUntil(end) },
            facts: { diskSilentMs: 30_000 },
          },
          8,
        ).report.outage,
      ).toBeUndefined();
  });

  test.each<KeeperScene>([
    { facts: { server: null } },
    { server: { login: { kind: 'silent', forMs: 4000, why: '' } } },
  ])('needs a restart with %j', (scene) => {
    expect(runningPrimary()(scene, 35).memory.failure).not.toBeNull();
  });
});

describe('the archive', () => {
  const withGap = { floor: { archivedLsn: 0x100_0000 }, inspection: { archive: calmArchive } };
  test.each<[string, KeeperScene]>([
    [
      'the former primary has archived it',
      { note: { archived: { from: 0x100_0000, until: 0x300_0000 } } },
    ],
    [
      'there is a new backup',
      { inspection: { archive: { ...calmArchive, backupLsn: 0x400_0000 } } },
    ],
  ])('has a gap until %s', (_, scene) => {
    const see = keeperWith('primary');
    expect(see(withGap)).toMatchObject({ warnings: ['archive-gap'], floor: undefined });
    expect(see({ ...withGap, ...scene })).toMatchObject({
      warnings: [],
      floor: { archivedLsn: calmArchive.nextLsn },
    });
  });

  test.each([
    [1, { done: ['set-aside'], warnings: [] }],
    [2, { done: [], warnings: ['archive-failing'] }],
  ])('refuses a file of timeline %i: %j', (timeline, expected) => {
    expect(
      runningPrimary()(
        { inspection: { archive: { ...calmArchive, refused: { name: 'file', timeline } } } },
        6,
      ),
    ).toMatchObject(expected);
  });
});

test.each<[Partial<Inspection>, string]>([
  [{ hasUnlogged: true }, 'lost-in-move'],
  [{ unsynced: ['app'] }, 'commits-unsynced'],
  [{ slots: [logicalSlot] }, 'lost-in-move'],
  [{ slots: [{ ...logicalSlot, isFailover: true }] }, 'slot-not-synced'],
  [{ pendingRestart: ['shared_buffers'] }, 'restart-pending'],
  [{ archive: { ...calmArchive, isReadable: false } }, 'archive-unreadable'],
])('%j is reported as %s', (inspection, code) => {
  expect(runningPrimary()({ inspection }).warnings).toEqual([code]);
});

test('the slot of a standby is bounded, but only after its site is marked', () => {
  const name = slotName('B');
  const scene = {
    server: { usesSlot: true },
    data: { written: { names: FOR_B, slots: name } },
    inspection: { slots: [{ ...logicalSlot, name, keptBytes: 2000 }] },
  };
  const see = runningPrimary(scene);
  expect(see(scene).done).toEqual([]);
  expect(see({ ...scene, ...lost }).done).toEqual(['behind', 'wait-for', 'drop-slot']);
});

test('a move is prepared after the checkpoints of both sites, and when the archiver has caught up', () => {
  const see = runningPrimary();
  const stateWith = (scene: KeeperScene) =>
    see({ ring: { move: { id: 'm', from: 'A', to: 'B' } }, ...scene }).report.summary.preparation
      ?.state;
  const note = { checkpointFor: 'm' };
  expect(stateWith({ note, results: { checkpoint: { failure: 'no disk' } } })).toBe('busy');
  expect(stateWith({ note, inspection: { archive: { ...calmArchive, nextLsn: 0 } } })).toBe('busy');
  expect(stateWith({})).toBe('busy');
  expect(stateWith({ note })).toBe('done');
});

test('a move is not prepared before the standby of its target has connected', () => {
  const { report } = runningPrimary({ data: { minCopies: 2 } })({
    ring: { move: { id: 'm', from: 'A', to: 'B' } },
    note: { checkpointFor: 'm' },
    data: { minCopies: 2 },
    session: { senders: [] },
  });
  expect(report.summary.preparation?.state).toBe('busy');
});

test('an order is carried out once', () => {
  const scene: KeeperScene = {
    facts: { order: { id: 'one', after: 'a', task: { kind: 'set', changes: {} } } },
  };
  expect(runningPrimary()(scene)).toMatchObject({
    actions: [{ kind: 'obey' }],
    note: { reply: { id: 'one' } },
  });
});

test('a primary that does not archive keeps the end of the archive, unless no site archives', () => {
  const [see, floor] = [runningPrimary(), { archivedLsn: 8 }];
  expect(see({ floor })).toMatchObject({ warnings: ['archive-gap'], floor: undefined });
  expect(see({ floor, note: { configuration: { settings: {}, clientRules: [] } } })).toMatchObject({
    warnings: [],
    floor: { archivedLsn: 0 },
  });
});
