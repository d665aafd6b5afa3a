/** The decisions of the keeper, one round at a time. The simulator's theme `drbd` plays them through. */
import { describe, expect, test } from 'vitest';
import { ruleOf } from '../../../../core/ring/readiness/obstacles.ts';
import { newMemory, type KeeperFacts } from '../../../../site/data/drbd/decide/facts.ts';
import { failingSteps, attachesAlone } from '../../../../site/data/drbd/decide/failed-writes.ts';
import {
  floorWithout,
  type RingRecord,
  type Site,
} from '../../../../site/data/drbd/decide/ring-record.ts';
import type { DrbdState } from '../../../../site/data/drbd/decide/state.ts';
import { afterStored, stepKeeper } from '../../../../site/data/drbd/decide/step.ts';

interface Situation extends Partial<Omit<KeeperFacts, 'drbd' | 'ring'>> {
  drbd?: Partial<DrbdState> | null;
  ring?: Partial<RingRecord> | null;
  other?: Partial<Site>;
}

const note = {
  serves: false,
  isSource: false,
  isCurrent: true,
  differs: false,
  isRefused: false,
  isProven: true,
};
const siteAt = (address: string): Site => ({ address, isBehind: false, hasNoKeeper: false, note });

/** By default, A is a healthy primary. */
const factsOf = ({ drbd, ring, other, ...rest }: Situation): KeeperFacts => ({
  nowMs: 1000,
  epochMs: rest.nowMs ?? 1000,
  ticket: 't',
  id: 'drbd-t',
  resource: 'r0',
  version: '8.4.11',
  phase: 'promoted',
  isFenceAsked: false,
  isProven: true,
  isIntact: false,
  isConfirmed: true,
  isAhead: true,
  isReleased: false,
  isReplacing: false,
  isRepairing: false,
  misconfiguration: null,
  weakSetting: null,
  unreadable: null,
  attachFailure: null,
  failures: [],
  drbd:
    drbd === null
      ? null
      : {
          isPrimary: true,
          isPeerPrimary: false,
          peerId: '0',
          suspension: null,
          link: 'connected',
          disk: 'UpToDate',
          peerDisk: 'UpToDate',
          hasData: true,
          volumes: [],
          sizeBytes: 100,
          outOfSyncBytes: 0,
          isResyncPaused: false,
          isResyncSource: false,
          pendingAt: null,
          ...drbd,
        },
  ring:
    ring === null
      ? null
      : {
          self: siteAt('A'),
          others: [{ ...siteAt('B'), ...other }],
          otherHolder: null,
          token: 3,
          stopsInMs: 30_000,
          isProvisional: false,
          isForced: false,
          floor: floorWithout(null),
          takesFloor: true,
          move: null,
          ...ring,
        },
  ...rest,
});

/** The step for the last situation. A quorum stores every change. */
function play(...situations: Situation[]) {
  let [memory, step] = [newMemory(null), stepKeeper(newMemory(null), factsOf({}))];
  for (const situation of situations) {
    step = stepKeeper(memory, factsOf(situation));
    memory = step.change === null ? step.memory : afterStored(step.memory, step.change);
  }
  return step;
}

const alone = { link: 'waiting', peerDisk: null } as const;
const suspended = { drbd: { ...alone, suspension: 'fencing' }, isFenceAsked: true };
const marked = { other: { isBehind: true } };
const codesOf = ({ report }: ReturnType<typeof play>) => report.obstacles.map(({ code }) => code);

describe('suspended writes', () => {
  test('resume only after a quorum has confirmed the mark, even if the record has it already', () => {
    const asked = { ...suspended, ...marked };
    expect(play(asked)).toMatchObject({ change: { kind: 'behind', site: 'B' }, fence: null });
    expect(play(asked, asked)).toMatchObject({ change: null, fence: 'fenced' });
  });

  test.each([
    ['a request to clear it', marked],
    ['another term', { ...suspended, ...marked, ring: { token: null, stopsInMs: null } }],
  ])('need a new confirmation after %s', (_, between) => {
    expect(play(suspended, between, { ...suspended, ...marked }).fence).toBeNull();
  });

  test('wait for a daemon that restarts, and fail when the resources begin to stop', () => {
    const at = (nowMs: number) => play({}, { ...suspended, ring: null, nowMs });
    expect(at(30_999)).toMatchObject({ fence: null, writes: null });
    expect(at(31_000)).toMatchObject({ fence: null, writes: 'fail' });
    const failed = { ...suspended, drbd: alone, ring: null, nowMs: 32_000 };
    expect(play({}, failed)).toMatchObject({ fence: 'refused', writes: null });
  });

  test('are resumed by the keeper if the handler is gone', () => {
    const orphaned = { ...suspended, ...marked, isFenceAsked: false };
    expect(play(orphaned, { ...orphaned, nowMs: 10_999 }).writes).toBeNull();
    expect(play(orphaned, { ...orphaned, nowMs: 11_000 }).writes).toBe('resume');
    const byHand = { ...orphaned, drbd: { ...alone, suspension: 'user' } };
    expect(play(byHand, { ...byHand, nowMs: 11_000 }).writes).toBeNull();
  });

  test.each([
    ['suspended writes', suspended, { ...suspended, nowMs: 3000 }, true],
    [
      'requests that stand still',
      { drbd: { pendingAt: 5 } },
      { drbd: { pendingAt: 5 }, nowMs: 21_000 },
      true,
    ],
    ['a busy disk', { drbd: { pendingAt: 5 } }, { drbd: { pendingAt: 6 }, nowMs: 21_000 }, false],
  ])('an outage is reported only where it is one: %s', (_, first, second, isDown) => {
    expect(play(first, second).report.outage !== undefined).toBe(isDown);
  });

  test('are an outage from the last round before they began to hang', () => {
    const hanging = [6000, 11_000].map((nowMs) => ({ drbd: { pendingAt: 5 }, nowMs }));
    const later = [12_000, 14_000].map((nowMs) => ({ ...suspended, nowMs }));
    expect(play({ nowMs: 0 }, {}, ...hanging, ...later).report.faultEpochMs).toBe(1000);
  });
});

test.each<[string, Situation, string | undefined]>([
  ['both disks are in sync', marked, 'current'],
  ['a handler still waits', { ...marked, isFenceAsked: true }, undefined],
  ['the other keeper does not confirm it', { other: { isBehind: true, note: null } }, undefined],
  ['the disk of the peer has failed', { drbd: { peerDisk: 'Diskless' } }, 'behind'],
  ['the settings are unsafe', { misconfiguration: 'protocol is A' }, 'behind'],
  ['the other site has no keeper', { other: { hasNoKeeper: true } }, 'behind'],
  ['its own disk has failed', { drbd: { disk: 'Diskless' } }, 'floor'],
  [
    'it has neither a disk nor a peer',
    { drbd: { ...alone, disk: 'Diskless', hasData: false } },
    undefined,
  ],
  [
    'the service is switched off',
    { phase: 'standby', drbd: { ...alone, isPrimary: false } },
    undefined,
  ],
])('if %s, the holder stores the right change', (_, situation, kind) => {
  expect(play(situation).change?.kind).toBe(kind);
});

test.each<[string, Situation, string]>([
  ['an up-to-date disk', {}, 'promote'],
  [
    'a disk that was attached without its peer',
    { drbd: { disk: 'Consistent' }, isAhead: false },
    'declines',
  ],
  ['one that had been working alone', { drbd: { disk: 'Consistent' } }, 'force'],
  [
    'one that the keeper has detached itself',
    { drbd: { disk: 'Consistent' }, isIntact: true, isAhead: false },
    'force',
  ],
  [
    'one that has failed while the service ran on',
    { ring: { floor: floorWithout('A') }, isConfirmed: false },
    'declines',
  ],
  ['one that the ring has never seen', { ring: { floor: null } }, 'declines'],
  ['one whose release was interrupted', { isReleased: true }, 'declines'],
  ['an outdated disk', { drbd: { disk: 'Outdated' } }, 'declines'],
  [
    'an outdated disk that is forced',
    { drbd: { disk: 'Outdated' }, ring: { isForced: true }, isProven: false },
    'force',
  ],
  ['a forced disk whose history is not stored yet', { ring: { isForced: true } }, 'waits'],
  [
    'an inconsistent disk that is forced',
    { drbd: { disk: 'Inconsistent' }, ring: { isForced: true } },
    'declines',
  ],
])('judges a promotion without the peer, with %s', (_, situation, verdict) => {
  const asked: Situation = {
    ...situation,
    ...marked,
    phase: 'promote',
    drbd: { ...alone, isPrimary: false, ...situation.drbd },
  };
  expect(play(asked, asked).verdict).toBe(verdict);
});

test.each<[string, Situation, boolean]>([
  ['nothing says which disk has failed first', {}, true],
  ['it has stayed attached since it met the other disk', { isConfirmed: true }, false],
  ['the other site is behind', marked, false],
  [
    'the other site has caught up, but the ring has not stored that',
    { ...marked, isAhead: false },
    true,
  ],
  ['the other site has served without its disk', { ring: { floor: floorWithout('B') } }, false],
])('judges a disk whose peer has none, if %s', (_, situation, declines) => {
  const drbd = { isPrimary: false, peerDisk: 'Diskless' } as const;
  const { report } = play({ phase: 'standby', isConfirmed: false, drbd, ...situation });
  expect(report.summary.declines).toBe(declines);
});

test.each([
  [false, { isConfirmed: true }],
  [true, { isConfirmed: false }],
])('if the holder has no keeper (%s), a standby in sync remembers %j', (hasNoKeeper, history) => {
  const ring = { token: null, otherHolder: { ...siteAt('B'), hasNoKeeper } };
  expect(play({ phase: 'standby', drbd: { isPrimary: false }, ring })).toMatchObject({ history });
});

test('a failed disk that has caught up since then corrects the floor before its promotion', () => {
  const drbd = { ...alone, isPrimary: false };
  expect(play({ phase: 'promote', drbd, ring: { floor: floorWithout('A') } })).toMatchObject({
    verdict: 'waits',
    change: { kind: 'floor', value: floorWithout(null) },
  });
});

test.each<[string, Situation]>([
  ['it counts them', { drbd: { outOfSyncBytes: 4096 } }],
  ['only the standby counts them', { other: { note: { ...note, differs: true } } }],
])('a holder does not call the standby in sync while blocks differ, if %s', (_, situation) => {
  expect(play({}).report.replicas).toMatchObject([{ state: 'sync' }]);
  const { replicas, summary } = play(situation).report;
  expect(replicas).toEqual([]);
  // Two keepers that repeated each other's word would never take it back.
  expect(JSON.parse(summary.note ?? '').differs).toBe(situation.drbd !== undefined);
});

test('a weak setting is a warning, and does not mark the other site', () => {
  const { change, report } = play({ weakSetting: 'on-no-data-accessible is io-error' });
  expect([change, report.obstacles]).toEqual([null, []]);
  expect(report.warnings).toMatchObject([{ code: 'database-misconfigured' }]);
});

test.each<[string, Partial<DrbdState>, string[], boolean]>([
  ['8.4.11', {}, ['detach', 'resume'], false],
  ['8.4.11', { isPrimary: false, disk: 'Diskless' }, ['detach', 'resume'], false],
  ['9.2.18', {}, ['begin-generation', 'demote'], false],
  ['9.2.18', { disk: 'Diskless' }, ['detach', 'demote'], false],
  [
    '9.2.18',
    { isPrimary: false, disk: 'Diskless', isPeerPrimary: true },
    ['detach', 'demote'],
    true,
  ],
  [
    '9.2.18',
    { isPrimary: false, disk: 'Diskless', isPeerPrimary: true, peerDisk: 'Diskless' },
    ['detach', 'demote'],
    false,
  ],
])('DRBD %s with %j fails writes by %j, and attaches alone: %s', (version, state, ...expected) => {
  const drbd = factsOf({ drbd: state }).drbd ?? expect.fail();
  expect([failingSteps(version, drbd), attachesAlone(version, drbd)]).toEqual(expected);
});

describe('a standby whose disk is Consistent', () => {
  const seen = (drbd: Partial<DrbdState>, nowMs = 1000): Situation => ({
    ...marked,
    nowMs,
    phase: 'promote',
    isAhead: false,
    drbd: { isPrimary: false, ...drbd },
  });
  const consistent = (nowMs?: number) => seen({ ...alone, disk: 'Consistent' }, nowMs);

  test.each<[string, Situation[], string]>([
    ['just after it has lost its primary', [seen({}), consistent(), consistent(5999)], 'waits'],
    ['for longer', [seen({}), consistent(), consistent(6000)], 'declines'],
    ['when the keeper starts', [consistent()], 'declines'],
    ['after it has failed', [seen({}), seen({ disk: 'Diskless' }), consistent()], 'declines'],
    ['long after it has lost its primary', [seen({}), seen(alone), consistent()], 'declines'],
  ])('%s gets the right verdict', (_, rounds, verdict) => {
    const history = { isConfirmed: verdict === 'waits' };
    expect(play(...rounds)).toMatchObject({ verdict, history, change: null });
  });
});

test.each<[string, Situation, string | null]>([
  ['has crashed', {}, 'connect-afresh'],
  ['has a generation of its own', { isAhead: true }, null],
  ['has met the other disk', { isConfirmed: true }, null],
  ['runs DRBD 8.4', { version: '8.4.11' }, null],
])('a secondary that %s reacts once to the end of a connection', (_, situation, repair) => {
  const seen = (drbd: Partial<DrbdState>): Situation => ({
    version: '9.2.18',
    phase: 'standby',
    isConfirmed: false,
    isAhead: false,
    // Another volume is being resynchronised.
    drbd: {
      isPrimary: false,
      disk: 'Inconsistent',
      outOfSyncBytes: 4096,
      volumes: [{ number: '1', minor: '1', disk: 'UpToDate' }],
      ...drbd,
    },
    ...situation,
  });
  const [met, lost] = [seen({ peerDisk: 'Diskless' }), seen(alone)];
  const repairs = [play(lost), play(met, lost), play(met, lost, lost)].map((step) => step.repair);
  expect(repairs).toEqual([null, repair, null]);
});

test.each([
  ['promoted', null],
  ['standby', 'attach'],
] as const)('after a forced demotion in the phase %s, the repair is %s', (phase, repair) => {
  const drbd = { ...alone, isPrimary: false, disk: 'Diskless', hasData: false } as const;
  expect(play({ phase, drbd }, { phase, drbd, nowMs: 5000 }).repair).toBe(repair);
});

test('a holder whose disk is refused does not let the other site discard its data', () => {
  const isSource = (drbd: Partial<DrbdState>) =>
    JSON.parse(play({ phase: 'standby', drbd }).report.summary.note ?? '').isSource;
  const secondary = { ...alone, isPrimary: false };
  expect([isSource(secondary), isSource({ ...secondary, disk: 'Consistent' })]).toEqual([
    true,
    false,
  ]);
});

test('a holder whose disk hangs is not advised to move the ticket', () => {
  const hanging = { drbd: { pendingAt: 5 } };
  const [obstacle] = play(hanging, { ...hanging, nowMs: 21_000 }).report.obstacles;
  expect(obstacle && ruleOf(obstacle).pinsService).toBe(true);
});

test('writes that were resumed by hand without a quorum are never discarded unasked', () => {
  const resumed = { drbd: alone, ring: { token: null, stopsInMs: 0 } };
  expect(play(resumed).history.isProven).toBe(false);
  expect(play({ ...resumed, ...suspended }).history.isProven).toBe(true);
});

describe('a standby', () => {
  const standby = (
    drbd: Partial<DrbdState>,
    holder = {},
    rest: Situation = {},
    isBehind = true,
  ): Situation => ({
    phase: 'standby',
    drbd: { isPrimary: false, ...drbd },
    ring: {
      token: null,
      stopsInMs: 0,
      self: { ...siteAt('A'), isBehind },
      otherHolder: { ...siteAt('B'), note: { ...note, serves: true, isSource: true, ...holder } },
    },
    ...rest,
  });

  test.each<[string, Situation, string[]]>([
    ['in sync', standby({}), []],
    ['not connected', standby(alone), ['copy-not-ready']],
    ['not connected to a holder that cannot serve', standby(alone, { serves: false }), []],
    ['in a resync', standby({ disk: 'Inconsistent' }), ['copy-not-ready']],
    ['found to differ by a verify', standby({ outOfSyncBytes: 4096 }), ['disks-differ']],
    [
      'found to differ only at the holder',
      standby({}, {}, { other: { note: { ...note, differs: true } } }),
      ['disks-differ'],
    ],
    ['without a disk', standby({ disk: 'Diskless' }), ['disk-failed']],
    [
      'unable to run its handler',
      standby({}, {}, { unreadable: 'a typo' }),
      ['database-misconfigured'],
    ],
  ])('that is %s reports its obstacles', (_, situation, codes) => {
    expect(codesOf(play(situation))).toEqual(codes);
  });

  test.each([
    ['8.4.11', true, '"drbdadm disconnect r0"'],
    ['8.4.11', false, '"drbdadm invalidate r0"'],
    ['9.2.18', true, '"drbdadm invalidate --reset-bitmap=no r0"'],
  ])(
    'of DRBD %s that differs from a primary (%s) advises %s',
    (version, isPeerPrimary, command) => {
      const { report } = play(standby({ outOfSyncBytes: 4096, isPeerPrimary }, {}, { version }));
      expect(report.obstacles[0]?.message).toContain(command);
    },
  );

  test.each([
    ['8.4.11', '"drbdadm primary --force r0/1"'],
    ['9.2.18', '"drbdadm new-current-uuid --force-resync r0/1"'],
  ])('of DRBD %s with a new volume advises %s', (version, command) => {
    const volumes = (['UpToDate', 'Inconsistent'] as const).map((disk, n) => ({
      number: String(n),
      minor: String(n),
      disk,
    }));
    const { report } = play(
      standby({ disk: 'Inconsistent', hasData: false, volumes }, {}, { version }),
    );
    expect(report.obstacles[0]?.message).toContain(command);
  });

  const refused = { link: 'alone', peerDisk: null } as const;
  test.each<[string, Situation, string]>([
    ['is behind', standby(refused), 'connect-and-discard'],
    [
      'follows a holder that waits for it',
      standby(refused, { serves: false }),
      'connect-and-discard',
    ],
    ['follows a holder whose disk has failed', standby(refused, { isSource: false }), 'connect'],
    ['is not behind', standby(refused, {}, {}, false), 'connect'],
    ['has never been in sync', standby(refused, {}, { isProven: false }), 'connect'],
    ['follows a holder that was forced', standby(refused, { isProven: false }), 'connect'],
    [
      'was told to give way',
      standby(refused, { isProven: false }, { isReplacing: true }),
      'connect-and-discard',
    ],
  ])('that %s connects in the right way', (_, situation, repair) => {
    expect(play(situation, { ...situation, nowMs: 5000 }).repair).toBe(repair);
  });

  test.each([
    [null, 'disconnect-and-attach'],
    ['an I/O error', 'attach'],
  ])('that has no disk after an attach with the failure %s tries %s', (attachFailure, repair) => {
    const at = (nowMs: number) => standby({ disk: 'Diskless' }, {}, { nowMs, attachFailure });
    expect(play(at(0), at(5000)).repair).toBe('attach');
    expect(play(at(0), at(5000), at(6000), at(15_000)).repair).toBe(repair);
  });

  test.each([
    ['attach', { disk: 'Diskless' }],
    ['connect', refused],
  ] as const)('leaves the %s to an agent that has just brought DRBD up again', (repair, drbd) => {
    const at = (nowMs: number) => standby(drbd, {}, { nowMs }, false);
    const restart = [at(0), { ...at(2000), drbd: null }, at(10_000)];
    expect(play(...restart).repair).toBeNull();
    expect(play(...restart, at(14_000)).repair).toBe(repair);
  });

  test('keeps trying, and asks for no new copy, if DRBD refuses it although it gives way', () => {
    const rounds = Array.from({ length: 20 }, (_, n) =>
      standby(refused, {}, { nowMs: n * 20_000 }),
    );
    expect(codesOf(play(...rounds))).toEqual(['copy-not-ready']);
    expect(play(...rounds).repair).toBe('connect-and-discard');
  });

  test('asks for an operator if DRBD keeps refusing it after a forced grant', () => {
    expect(codesOf(play(standby(alone, { isProven: false, isRefused: true })))).toEqual([
      'copy-unusable',
    ]);
  });
});

test.each([
  ['is accepted', {}, []],
  [
    'is refused if the service has run on without it',
    { floor: floorWithout('A') },
    ['copy-unconfirmed'],
  ],
])('the source of a resync that the keeper has missed %s', (_, ring, codes) => {
  const drbd = {
    isPrimary: false,
    link: 'waiting',
    peerDisk: 'Inconsistent',
    isResyncSource: true,
  } as const;
  const { report } = stepKeeper(
    newMemory(null),
    factsOf({ phase: 'promote', isConfirmed: false, drbd, ring }),
  );
  expect(report.obstacles.map(({ code }) => code)).toEqual(codes);
});
