import { expect, test } from 'vitest';
import type { Slot } from '../../../../site/data/postgres/decide/facts.ts';
import { SLOTS } from '../../../../site/data/postgres/decide/options.ts';
import type { SlotRecord } from '../../../../site/data/postgres/documents/notes.ts';
import { factsOf, keeperWith, logicalSlot, type KeeperScene } from './keeper-bench.ts';

const SEGMENT = 1 << 24;
/** In segments. The WAL ends within segment 100, and `keep_wal` is 10 segments. */
const slotAt = (segment: number, part: Partial<Slot> = {}): Slot => ({
  ...logicalSlot,
  name: 'backups',
  kind: 'physical',
  lsn: segment * SEGMENT,
  keptBytes: (100.5 - segment) * SEGMENT,
  ...part,
});

interface SlotScene extends KeeperScene {
  declared?: string;
  record?: Partial<SlotRecord>;
  client?: number;
  oldest?: number;
}

function stepWith(role: 'primary' | 'standby', slots: Slot[], scene: SlotScene = {}) {
  const { declared = 'backups', record, client, oldest = 80 } = scene;
  const known = { [SLOTS]: { value: declared, version: 7 } };
  const slotRecord = { declared: declared ? [declared] : [], expected: [], version: 0, ...record };
  const step = keeperWith(role)(
    {
      ...scene,
      facts: { setup: { ...factsOf(role, {}, false).setup, keepWalBytes: 10 * SEGMENT } },
      data: { settings: { known, offered: known }, slotRecord },
      inspection: { slots, segments: { bytes: SEGMENT, oldestLsn: oldest * SEGMENT } },
      note: { ...(client && { slotLsns: { backups: client * SEGMENT } }), ...scene.note },
    },
    0.2,
  );
  const changes = step.actions.flatMap((one) =>
    one.kind === 'advance-slot' ? one.lsn / SEGMENT : /-slot$/.test(one.kind) ? one.kind : [],
  );
  const stored = step.actions.find((one) => one.kind === 'note-slots')?.record;
  return {
    ...step,
    changes,
    stored,
    text: step.report.warnings.map(({ message }) => message).join(),
  };
}

test.each<[string, Slot[], unknown[], RegExp]>([
  ['is missing', [], ['create-slot'], /^$/],
  ['is in use', [slotAt(99, { isActive: true })], [], /^$/],
  ['has just lost its client', [slotAt(91, { idleMs: 9000 })], [], /^$/],
  ['has no client', [slotAt(99, { idleMs: 61_000 })], [], /no client.*0\/100, where timeline 2/],
  ['has a dead client', [slotAt(85)], [90], /before 0\/5A000000 is given up/],
  ['was advanced for a dead client', [slotAt(90)], [], /before 0\/5A000000 is given up/],
  ['has a slow client', [slotAt(85, { isActive: true })], [], /lags/],
  ['has a stuck client', [slotAt(79, { isActive: true })], [90], /lags/],
  ['keeps no WAL yet', [slotAt(0, { keptBytes: 0 })], ['drop-slot'], /^$/],
  ['has just got its first client', [slotAt(0, { keptBytes: 0, isActive: true })], [], /^$/],
  ['holds rows for a replica', [slotAt(99, { holdsRows: true })], [], /^$/],
  ['is logical', [slotAt(95, { kind: 'logical' })], [], /is a logical one/],
])('at the primary, a declared slot that %s', (_, slots, changes, text) => {
  expect(stepWith('primary', slots)).toMatchObject({ changes, text: expect.stringMatching(text) });
});

test.each<[string, Slot[], SlotScene, unknown[], string[]]>([
  ['is missing', [], { client: 95 }, ['create-slot'], []],
  ['is behind the client', [slotAt(92)], { client: 95 }, [95], []],
  ['is not replayed as far as the client', [slotAt(92)], { client: 120 }, [100], []],
  ['waits for the replay', [slotAt(100)], { client: 120 }, [], []],
  ['is after the client', [slotAt(97)], { client: 95 }, [], []],
  ['lacks WAL for the client', [slotAt(97)], { client: 95, oldest: 96 }, [], ['slot-not-synced']],
  ['hears of no client', [slotAt(92)], {}, [], []],
  ['grows without a primary', [slotAt(50)], { ring: { holder: null } }, [90], []],
  [
    'holds rows from its time as the primary',
    [slotAt(95, { holdsRows: true })],
    {},
    ['drop-slot'],
    [],
  ],
])('at a standby, a declared slot that %s', (...[, slots, scene, changes, warnings]) => {
  expect(stepWith('standby', slots, scene)).toMatchObject({ changes, warnings });
});

const invalidated = slotAt(0, { keptBytes: 0, isUsable: false });
const givenUp = { expected: ['backups'], version: 7 };

test.each([
  ['the server has invalidated', invalidated],
  ['holds rows for a replica that is given up', slotAt(90, { holdsRows: true })],
])('the primary records the gap, and only then replaces a slot that %s', (_, slot) => {
  const text = expect.stringMatching(/is given up: backups;/);
  expect(stepWith('primary', [slot])).toMatchObject({ changes: [], stored: givenUp, text });
  expect(stepWith('primary', [slot], { record: givenUp }).changes).toEqual(['drop-slot']);
});

test('the gap of a replaced slot is reported until the slot has a client', () => {
  const scene = { record: givenUp };
  expect(stepWith('primary', [slotAt(100)], scene)).toMatchObject({
    text: expect.stringMatching(/^the clients .* is given up: backups;.* slots=backups$/),
    stored: undefined,
    note: { otherSlots: ['backups'] },
  });
  expect(stepWith('primary', [slotAt(100, { isActive: true })], scene)).toMatchObject({
    warnings: [],
    stored: { expected: [] },
  });
});

test('a connected replica that lags keeps its slot and its rows', () => {
  const slot = slotAt(85, { holdsRows: true, isActive: true });
  expect(stepWith('primary', [slot])).toMatchObject({ changes: [], stored: undefined });
});

test('a standby replaces an invalidated slot at once', () => {
  expect(stepWith('standby', [invalidated]).changes).toEqual(['drop-slot']);
});

test('an invalidated slot that is no longer declared is dropped too', () => {
  const scene = { declared: '', record: { declared: ['backups'] } };
  expect(stepWith('primary', [invalidated], scene)).toMatchObject({
    changes: ['drop-slot'],
    stored: undefined,
  });
});

test('the note has the segment of each declared slot, and the names of the others', () => {
  const slots = [slotAt(95.5), logicalSlot, { ...logicalSlot, name: 'temporary', isUsable: false }];
  const { slotLsns, otherSlots } = stepWith('primary', slots).note;
  expect([slotLsns, otherSlots]).toEqual([{ backups: 95 * SEGMENT }, ['cdc']]);
});

test('a slot that is no longer declared is dropped once it has no client, and no other one is', () => {
  const scene = { declared: '', record: { declared: ['backups'] } };
  expect(stepWith('standby', [slotAt(95)], scene)).toMatchObject({
    changes: ['drop-slot'],
    stored: undefined,
  });
  expect(stepWith('primary', [slotAt(95, { isActive: true })], scene)).toMatchObject({
    changes: [],
    stored: undefined,
    warnings: ['lost-in-move'],
  });
  expect(stepWith('standby', [slotAt(95)], { declared: '' }).changes).toEqual([]);
  expect(stepWith('standby', [], scene).stored).toMatchObject({ declared: [] });
});

test("a standby stores the primary's other slots, and keeps them while those are unknown", () => {
  const { stored } = stepWith('standby', [slotAt(95)], { note: { otherSlots: ['cdc'] } });
  expect(stored).toMatchObject({ expected: ['cdc'], version: 7 });
  expect(stepWith('standby', [slotAt(95)], { record: stored }).stored).toBeUndefined();
});

test('a new primary names the slots that it lacks, also to its standbys', () => {
  const record = { expected: ['cdc', 'other'], version: 7 };
  expect(stepWith('primary', [slotAt(95), logicalSlot], { record })).toMatchObject({
    text: expect.stringMatching(/stopped: other;.*geo postgres config db slots=backups$/),
    stored: { expected: ['other'] },
    note: { otherSlots: ['other', 'cdc'] },
  });
});

test('setting the option dismisses the lost slots', () => {
  const record = { expected: ['cdc'], version: 6 };
  expect(stepWith('primary', [slotAt(95)], { record })).toMatchObject({
    warnings: [],
    stored: { expected: [] },
  });
});
