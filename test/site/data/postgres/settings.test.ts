import { expect, test } from 'vitest';
import { planSettings } from '../../../../site/data/postgres/operations/plan-keeper-orders.ts';
import { lackOfMemory } from '../../../../site/data/postgres/server/start-check.ts';
import { type KeeperScene, keeperWith } from './keeper-bench.ts';

const at = (version: number, value: string | null = `${version}MB`) => ({ value, version });
const knowing = (known = {}) => ({ settings: { known, offered: known } });

test('a site takes only the changes that are newer than its own', () => {
  const { actions } = keeperWith('standby')({
    data: knowing({ work_mem: at(1), temp_buffers: at(5), wal_buffers: at(3) }),
    note: {
      settings: {
        work_mem: at(2, null),
        temp_buffers: at(4),
        wal_buffers: at(3),
        jit: at(1, 'off'),
      },
    },
  });
  expect(actions[0]).toEqual({
    kind: 'take-settings',
    settings: { work_mem: at(2, null), jit: at(1, 'off') },
  });
});

test('a server that cannot start gets the correction before it counts as failed', () => {
  const step = keeperWith('standby')(
    {
      facts: { server: null },
      inspection: { configError: 'no such library' },
      note: { settings: { shared_preload_libraries: at(2, null) } },
    },
    0.2,
  );
  expect([step.done, step.memory.failure]).toEqual([['take-settings'], null]);
});

test('a change that would not work at a site is reported there', () => {
  const scene = {
    note: { settings: { huge_pages: at(2, 'on') } },
    results: { 'take-settings': { failure: 'no huge pages' } },
  };
  expect(keeperWith('standby')(scene, 17).warnings).toEqual(['keeper-failing']);
});

test.each([
  [[], ['checkpoint', 'stop']],
  [['shared_buffers'], []],
])(
  'if the primary waits for a restart for %j, a standby that has got the value late does %j',
  (pendingRestart, done) => {
    const [see, settings] = [keeperWith('standby'), { shared_buffers: at(2) }];
    const scene: KeeperScene = {
      note: { settings, pendingRestart },
      results: { 'take-settings': { written: { shared_buffers: '2MB' } } },
    };
    expect(see(scene, 0.2).done).toEqual(['take-settings']);
    expect(
      see({ ...scene, data: knowing(settings), inspection: { pendingRestart: ['shared_buffers'] } })
        .done,
    ).toEqual(done);
  },
);

const survey = {
  ticket: 'db',
  sites: ['B', 'A'].map((site) => ({ site, written: { jit: null } })),
  absent: ['C'],
  canPassOn: true,
  version: 7,
};

test('only the last step passes a change on, and its undo is newer still', () => {
  const { steps, problems } = planSettings(survey, { jit: 'off' });
  expect(steps.map(({ action, undo }) => [action.task.version, undo?.task.version])).toEqual([
    [undefined, undefined],
    [7, 8],
  ]);
  expect(problems).toMatchObject([{ severity: 'warning' }]);
});

test('a change is refused if nobody could pass it on to an absent site', () => {
  expect(planSettings({ ...survey, canPassOn: false }, { jit: 'off' })).toMatchObject({
    steps: [],
    problems: [{ code: 'keeper-silent' }],
  });
});

const MB = 2 ** 20;

test.each([
  [{ hugePageBytes: 2 * MB }, {}, 'vm.nr_hugepages'],
  [{ hugePageBytes: 2 * MB }, { hugeBytes: () => 142 * MB }, 'vm.nr_hugepages'],
  [{ hugePageBytes: 2 * MB }, { hugeBytes: () => 144 * MB }, null],
  [{}, { committableBytes: 100 * MB }, 'vm.overcommit_memory'],
  [{ isSysV: true }, { segmentBytesMax: 32 * MB }, 'kernel.shmmax'],
  [{}, { segmentBytesMax: 32 * MB }, null],
])('the check of memory with %j (%#)', (need, host, remedy) => {
  expect(
    lackOfMemory(
      { bytes: 143 * MB, hugePageBytes: 0, isSysV: false, ...need },
      { hugeBytes: () => 0, segmentBytesMax: Infinity, committableBytes: Infinity, ...host },
    ),
  ).toEqual(remedy && expect.stringContaining(remedy));
});
