import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { nestedPorts, runOperation } from '../../../../core/operations/runner.ts';
import {
  ASSUMED_COPIES,
  MIN_COPIES,
  optionsIn,
  SLOTS,
} from '../../../../site/data/postgres/decide/options.ts';
import {
  changeOptions,
  optionsInWords,
} from '../../../../site/data/postgres/operations/options.ts';
import { changeSettings } from '../../../../site/data/postgres/operations/settings.ts';
import {
  obeyOptionsTask,
  takeSettings,
} from '../../../../site/data/postgres/server/change-settings.ts';
import {
  minCopiesFile,
  readSharedSettings,
  sharedSettingsFile,
} from '../../../../site/data/postgres/server/shared-settings.ts';
import { keeperWith } from './keeper-bench.ts';

test.each([
  [['min-copies=2', 'slots=b,a,b'], { minCopies: 2, slots: ['a', 'b'] }],
  [['min-copies=DEFAULT', 'slots=DEFAULT'], { minCopies: 1, slots: [] }],
  [['slots='], { slots: [] }],
  [['MIN_COPIES=1'], { minCopies: 1 }],
  [['work_mem=1MB'], null],
])('the words %j', (words, options) => expect(optionsInWords(words)).toEqual(options));

test.each([
  'min-copies=0',
  'min-copies=',
  'min-copies=1.5',
  'slots=Barman',
  "slots=a'b",
  'slots=geobooth_0123abcd',
  `slots=${Array.from({ length: 17 }, (_, index) => index).join()}`,
  'slots=a slots=b',
  'slots=a jit=off',
])('%s is refused', (line) =>
  expect(() => optionsInWords(line.split(' '))).toThrow(/slots|min-copies/),
);

/** A holds the ticket. */
async function change(
  minCopies: number,
  { present = 1, silent = '', old = '', behind = '', isForced = false },
) {
  const orders: string[] = [];
  const keepers = {
    ticket: 'db',
    sites: ['C', 'B', 'A'].map((site) => ({ site, isBehind: behind.includes(site) })),
    note: (site) =>
      silent.includes(site)
        ? Promise.reject(new Error('silent'))
        : Promise.resolve({ settings: {}, ...(!old.includes(site) && { minCopies: present }) }),
    order: async (site, { kind }) => void (kind === 'set' && orders.push(site)),
  };
  const { problems } = await runOperation(
    changeOptions(async () => keepers, { minCopies }, isForced),
    nestedPorts(new AbortController().signal),
  );
  return problems.find(({ severity }) => severity === 'error')?.code ?? orders.join('');
}

test.each([
  [2, {}, 'CBA'],
  [4, { isForced: true }, 'postgres-settings'],
  [2, { silent: 'C', isForced: true }, 'keeper-silent'],
  [2, { old: 'C' }, 'keeper-silent'],
  [2, { silent: 'C', behind: 'C' }, 'BA'],
  [3, { behind: 'C' }, 'postgres-settings'],
  [3, { behind: 'C', isForced: true }, 'BA'],
  [1, { present: 2, silent: 'BC' }, 'A'],
  [2, { present: 3, silent: 'BC', behind: 'BC' }, 'A'],
  [1, { present: 2, silent: 'ABC' }, 'keeper-silent'],
])('min-copies=%i with %j: %s', async (minCopies, scene, outcome) =>
  expect(await change(minCopies, scene)).toBe(outcome),
);

test('lifting the rule waits neither for the lock nor for a silent standby', async () => {
  const waits: Record<string, number | undefined> = {};
  const keepers = {
    holder: 'A',
    sites: [{ site: 'B' }, { site: 'A' }],
    note: async (site, _, timeoutMs) => ((waits[site] = timeoutMs), { minCopies: 2 }),
    order: async () => undefined,
  };
  const outcomes = [];
  for (const minCopies of [1, 3]) {
    const operation = changeOptions(async () => keepers, { minCopies }, false);
    await operation.survey();
    outcomes.push([operation.needsNoLock, { ...waits }]);
  }
  expect(outcomes).toEqual([
    [true, { B: 1000 }],
    [false, {}],
  ]);
});

const namesOf = (count: number): string[] => Array.from({ length: count }, (_, at) => `s${at}`);

test.each([
  [0, 9, {}, 'done'],
  [0, 10, {}, 'refused'],
  [0, 10, { max_replication_slots: '11' }, 'done'],
  [12, 11, {}, 'done'],
  [2, { max_replication_slots: '3' }, {}, 'done'],
  [2, { max_replication_slots: '2' }, {}, 'refused'],
  [10, { max_replication_slots: null }, {}, 'refused'],
])('with %i slots, a change to %j at %j is %s', async (present, wanted, settings, outcome) => {
  const open = async () => ({
    holder: 'A',
    sites: [{ site: 'B' }, { site: 'A' }],
    note: async () => ({
      minCopies: 1,
      configuration: { settings },
      settings: { [SLOTS]: { value: namesOf(present).join(), version: 1 } },
    }),
    order: async () => ({}),
  });
  const { state } = await runOperation(
    typeof wanted === 'number'
      ? changeOptions(open, { slots: namesOf(wanted) }, false)
      : changeSettings(open, wanted),
    nestedPorts(new AbortController().signal),
  );
  expect(state).toBe(outcome);
});

const use = { isSynchronous: true, hasLogicalSlots: false };
const task = { kind: 'set', changes: { [MIN_COPIES]: '3', [SLOTS]: 'a' }, version: 5 } as const;

function emptyServer() {
  const folder = mkdtempSync(join(tmpdir(), 'options-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const name of ['data', 'data.geobooth']) mkdirSync(join(folder, name));
  return { pgdata: join(folder, 'data'), owner: { uid: process.getuid(), gid: process.getgid() } };
}

test('the options are offered whatever postgresql.auto.conf says', () => {
  const server = emptyServer();
  obeyOptionsTask(server, task, use);
  writeFileSync(join(server.pgdata, 'postgresql.auto.conf'), `${MIN_COPIES} = '1'\n`);
  expect(optionsIn(readSharedSettings(server).offered)).toEqual({ minCopies: 3, slots: ['a'] });
});

test('a keeper with asynchronous replication refuses a minimum', () => {
  const server = emptyServer();
  expect(obeyOptionsTask(server, task, { ...use, isSynchronous: false }).failure).toContain(
    'asynchronous',
  );
  expect(readSharedSettings(server).known).toEqual({});
});

test('a setting that does not work at a site does not hold the options back', async () => {
  const server = emptyServer();
  const settings = { [MIN_COPIES]: { value: '2', version: 1 }, jit: { value: 'off', version: 1 } };
  await expect(takeSettings(server, settings, use)).rejects.toThrow();
  expect(Object.keys(readSharedSettings(server).known)).toEqual([MIN_COPIES]);
});

test.each([
  [[sharedSettingsFile], 3],
  [[minCopiesFile], 3],
  [[sharedSettingsFile, minCopiesFile], 2],
])('a damaged record does not lift the rule (%#)', (files, minCopies) => {
  const server = emptyServer();
  obeyOptionsTask(server, task, use);
  for (const file of files) writeFileSync(file(server), '');
  obeyOptionsTask(server, { ...task, changes: { [SLOTS]: 'b' }, version: 6 }, use);
  expect(optionsIn(readSharedSettings(server).known)).toEqual({ minCopies, slots: ['b'] });
});

test('a keeper says that it assumes the minimum, and takes that of another site', () => {
  const [known, settings] = [
    { [MIN_COPIES]: ASSUMED_COPIES },
    { [MIN_COPIES]: { value: '1', version: 1 } },
  ];
  const step = keeperWith('primary')({
    data: { settings: { known, offered: known } },
    note: { settings },
  });
  expect(step.warnings).toEqual(['keeper-failing']);
  expect(step.actions).toContainEqual({ kind: 'take-settings', settings });
});

test('a primary reports a new minimum as pending until the floor has it', () => {
  const see = keeperWith('primary');
  const raised = see({ data: { minCopies: 2 } });
  expect([raised.done, raised.floor?.minCopies]).toEqual([['floor'], 2]);
  expect(raised.note.isMinCopiesPending).toBe(true);
  const stored = see({ data: { minCopies: 2 }, floor: { minCopies: 2 } });
  expect(stored.note.isMinCopiesPending).toBeUndefined();
  const lifted = see({ floor: { minCopies: 2 } });
  expect([lifted.done, lifted.floor?.system, lifted.floor?.minCopies]).toEqual([
    [],
    '7',
    undefined,
  ]);
});

test('a forced grant promotes no site before it has stored the minimum of the floor', () => {
  const known = { [MIN_COPIES]: { value: '1', version: 5 } };
  const scene = {
    floor: { minCopies: 2 },
    ring: { isWaived: true },
    other: { isPresent: false, isNoteExpected: false, note: null },
    data: { settings: { known, offered: known } },
  };
  const see = keeperWith('promote');
  const failed = see({ ...scene, results: { 'take-settings': { failure: 'no' } } }, 10);
  expect(failed.actions).toEqual([
    { kind: 'take-settings', settings: { [MIN_COPIES]: { value: '2', version: 6 } } },
  ]);
  expect(see({ ...scene, data: { minCopies: 2 } }, 10).done).toContain('promote');
  const usual = keeperWith('promote')({ ...scene, ring: {} }, 10);
  expect(usual.done).not.toContain('take-settings');
});
