/** The age of the oldest commit, the standbys that hold it up, `min-copies`, and what a move waits for. */
import { describe, expect, test } from 'vitest';
import { NO_STANDBY } from '../../../../site/data/postgres/decide/names.ts';
import { delayMs, nextHistory } from '../../../../site/data/postgres/decide/wal-history.ts';
import { dead, lagging, nearbyKeeper } from './four-sites-bench.ts';
import { END, keeperWith, walUntil } from './keeper-bench.ts';

const everywhere = { maxLagBytes: null, isNearby: false };
const MB = 1 << 20;
const at = (lsn: number, replayLsn = lsn) => ({ sender: { flushLsn: lsn, replayLsn } });
const waitOf = ({ report }) => report.summary.database.commitWait;

/** Clients write a megabyte each second, and a commit always waits. `delays`: by how many seconds each site lags. */
function underLoad(setup = everywhere, data = {}) {
  const see = nearbyKeeper('primary', setup);
  let [second, transaction] = [0, 0];
  const confirmed = { B: END, C: END, D: END };
  see({}, { data });
  return (delays: Record<string, number>, seconds: number, ring = {}) => {
    let last;
    for (const end = second + seconds; second < end;) {
      const lsn = END + (second += 1) * MB;
      for (const site of 'BCD')
        confirmed[site] = Math.max(confirmed[site], lsn - (delays[site] ?? 0) * MB);
      const note = { checkpointFor: 'm', minCopies: data.minCopies };
      last = see(
        Object.fromEntries([...'BCD'].map((one) => [one, { ...at(confirmed[one]), note }])),
        {
          seconds: 1,
          ring,
          data: { ...data, wal: walUntil(lsn) },
          session: { recordLsn: lsn, waitingTransaction: (transaction += 1) },
        },
      );
    }
    return last;
  };
}

test('a standby that lags by less than a lost one would cost stays current', () => {
  const step = underLoad()({ C: 3 }, 60);
  expect(step).toMatchObject({ behind: '', report: { obstacles: [] } });
  expect(waitOf(step)).toEqual({ ageMs: 2900, cause: 'the standby at C' });
});

test('a standby that holds commits up for longer is marked, although it advances', () => {
  const see = underLoad();
  expect(see({ C: 6 }, 7)).toMatchObject({ behind: 'C', awaited: 'BD' });
  expect(see({ C: 6 }, 60)).toMatchObject({ awaited: 'BD', report: { obstacles: [] } });
});

test('such a standby returns after it has kept up for 10 s, and after 20 s the next time', () => {
  const see = underLoad();
  for (const seconds of [10, 20]) {
    expect(see({ C: 6 }, 7).behind).toBe('C');
    expect(see({}, seconds - 2).awaited).toBe('BD');
    expect(see({}, 4)).toMatchObject({ awaited: 'BCD', behind: '' });
  }
});

test('a standby whose replay holds a commit up is marked, and returns only when it replays', () => {
  const see = nearbyKeeper('primary', everywhere);
  const paused = { C: at(END, END - 8) };
  expect(see(paused, { seconds: 30 }).behind).toBe('');
  const waiting = { session: { waitingTransaction: 7 } };
  expect(waitOf(see(paused, { seconds: 3, ...waiting })).cause).toBe('the replay at C');
  expect(see(paused, { seconds: 2, ...waiting }).behind).toBe('C');
  expect(see(paused, { seconds: 60 }).awaited).toBe('BD');
  expect(see({}, { seconds: 12 }).behind).toBe('');
});

test('distant sites that are too slow to replace a neighbour do not keep a commit waiting for it', () => {
  const see = nearbyKeeper('primary');
  see({});
  const waiting = { waitingTransaction: 7 };
  see({ B: at(END, END - 8) }, { seconds: 1, session: waiting });
  const load = { data: { wal: walUntil(END + 80) }, session: { ...waiting, recordLsn: END + 80 } };
  const sites = { B: at(END + 80, END - 8) };
  expect(see(sites, { ...load, seconds: 6 })).toMatchObject({ awaited: 'BCD', behind: '' });
  expect(see(sites, { ...load, seconds: 3 })).toMatchObject({ names: '', behind: 'CDB' });
});

test('a neighbour whose replay holds a commit up stays blamed when a distant site lacks that commit', () => {
  const see = nearbyKeeper('primary');
  see({});
  const scene = { seconds: 7, session: { waitingTransaction: 7 } };
  const sites = { B: at(END, END - 8), C: lagging(8), D: lagging(8) };
  expect(see(sites, scene)).toMatchObject({ names: '', behind: 'CDB' });
});

test('a replay that crawls is noticed although the oldest commit keeps changing', () => {
  const see = nearbyKeeper('primary', everywhere);
  let step;
  for (let second = 1; second <= 14; second += 1) {
    const [lsn, replayed] = [END + 80 * second, END + 32 * second];
    const scene = { data: { wal: walUntil(lsn) }, session: { waitingTransaction: second >> 1 } };
    step = see({ B: at(lsn), C: at(lsn, replayed), D: at(lsn) }, { seconds: 1, ...scene });
  }
  expect(step.behind).toBe('C');
});

test('the age is that of a later commit once the standby has the earlier WAL', () => {
  const see = nearbyKeeper('primary', everywhere);
  const scene = (end, waitingTransaction, seconds) => ({
    seconds,
    hasQuorum: false,
    data: { wal: walUntil(end) },
    session: { waitingTransaction },
  });
  const sites = (lsn) => ({ B: at(END + 16), C: at(lsn), D: at(END + 16) });
  see({ C: lagging(8) }, scene(END, 1, 6));
  see(sites(END - 8), scene(END + 16, 2, 1));
  expect(waitOf(see(sites(END), scene(END + 16, 2, 1)))).toEqual({
    ageMs: 1900,
    cause: 'the standby at C',
  });
});

describe('a commit whose client has cancelled the wait', () => {
  const waiting = { seconds: 1, session: { waitingTransaction: 7 } };

  test('still gets its standby marked', () => {
    const see = nearbyKeeper('primary', everywhere);
    see({ C: lagging(8) }, waiting);
    expect(waitOf(see({ C: lagging(8) }, { seconds: 2 })).cause).toBe('the standby at C');
    const step = see({ C: lagging(8) }, { seconds: 3 });
    expect([step.behind, waitOf(step).ageMs]).toEqual(['C', 0]);
  });

  test('counts no longer once the standby has it, whatever else that one lacks', () => {
    const see = nearbyKeeper('primary', everywhere);
    see({ C: lagging(8) }, waiting);
    const step = see({}, { seconds: 30, data: { wal: walUntil(END + MB) } });
    expect([step.behind, waitOf(step).ageMs]).toEqual(['', 0]);
  });

  test('keeps the database down with `min-copies: 2`', () => {
    const see = nearbyKeeper('primary', everywhere);
    const [slow, data] = [{ B: lagging(8), C: lagging(8), D: lagging(8) }, { minCopies: 2 }];
    see(slow, { ...waiting, data });
    expect(see(slow, { seconds: 30, data }).report.outage).toMatch(/min-copies/);
    expect(see({}, { seconds: 1, data }).report.outage).toBeUndefined();
  });
});

describe('a keeper that is locked out', () => {
  const login = { kind: 'refused', forMs: 3000, why: 'no entry' };
  const waiting = { session: null, login, waitingLsn: END };

  test.each([
    ['marks all standbys', {}, ['BCD', 'moves']],
    ['marks none that `min-copies` may need', { data: { minCopies: 2 } }, ['', 'moves']],
    ['marks none if a reload may be ignored', { inspection: { configError: 'x' } }, ['', 'moves']],
  ])('%s when a commit has waited for 10 s', (_, scene, expected) => {
    const see = nearbyKeeper('primary', everywhere);
    const outcomeAfter = (seconds) => {
      const { behind, report } = see({}, { ...scene, seconds, server: waiting });
      return [behind, report.outage && (report.summary.awaitsCatchUp ? 'stays' : 'moves')];
    };
    expect([outcomeAfter(9), outcomeAfter(2)]).toEqual([['', undefined], expected]);
  });

  test('keeps the last standby and the ticket with `min-copies: 2`', () => {
    const scene = { seconds: 11, data: { minCopies: 2 }, server: waiting };
    const { report, awaited } = nearbyKeeper('primary', everywhere)({ C: dead, D: dead }, scene);
    expect([awaited.includes('B'), report.summary.awaitsCatchUp]).toEqual([true, true]);
  });
});

test('a slow disk is no reason to mark a standby, and lets the ticket move', () => {
  const step = nearbyKeeper('primary', everywhere)(
    {},
    { seconds: 11, session: { waitsForDisk: true, recordLsn: END + 8 } },
  );
  expect([step.behind, waitOf(step).cause]).toEqual(['', 'the disk']);
  expect([step.report.outage, step.report.summary.awaitsCatchUp]).toEqual([
    expect.any(String),
    undefined,
  ]);
});

test('a primary that cannot store the mark is down, and stays where it is', () => {
  const scene = { seconds: 11, hasQuorum: false, session: { waitingTransaction: 7 } };
  const { report } = nearbyKeeper('primary', everywhere)({ C: lagging(8) }, scene);
  expect(report).toMatchObject({
    outage: expect.stringContaining('the standby at C'),
    faultEpochMs: 0,
    summary: { awaitsCatchUp: true },
  });
});

test('with `nearby`, distant sites that cannot replace a lost neighbour in time are marked too', () => {
  const see = nearbyKeeper('primary');
  const distant = { C: lagging(8), D: lagging(8) };
  see(distant);
  const scene = { seconds: 6, session: { waitingTransaction: 7 } };
  expect(see({ ...distant, B: dead }, scene)).toMatchObject({ awaited: '', behind: 'CDB' });
});

test('the history measures a long delay to within a fifth, with a bounded size', () => {
  let history = [];
  for (let nowMs = 0; nowMs <= 600_000; nowMs += 40)
    history = nextHistory(history, { nowMs, server: null, data: { wal: walUntil(nowMs) } });
  expect(history.length).toBeLessThanOrEqual(64);
  for (const ms of [4000, 60_000, 500_000])
    expect(delayMs(history, 600_000 - ms, 600_000) / ms).toBeGreaterThan(0.8);
});

test.each([1, 2])(
  'with min-copies %i, a new primary is down until all standbys that its commits wait for stream',
  (minCopies) => {
    const absent = { sender: null };
    const keeper = nearbyKeeper('primary', everywhere);
    const see = (sites) => keeper(sites, { seconds: 0.1, data: { minCopies } }).report;
    expect(see({ B: absent, C: absent, D: absent }).outage).toBeDefined();
    expect(see({ B: absent })).toMatchObject({
      outage: expect.any(String),
      summary: { awaitsCatchUp: true },
    });
    expect(see({}).outage).toBeUndefined();
    expect(see({ B: absent }).outage, 'a short wait of a running primary').toBeUndefined();
  },
);

test('a new primary is down until the checkpointer has released the commits that waited for a marked standby', () => {
  const see = keeperWith('primary');
  const unreleased = { session: { names: '', senders: [], waitingTransaction: 7 } };
  see({ session: { senders: [] } }, 0);
  expect(see(unreleased, 1).report.outage).toMatch(/checkpointer/);
  expect(see({ session: { names: '', senders: [] } }, 0).report.outage).toBeUndefined();
  expect(see(unreleased, 1).report.outage, 'a short wait of a running primary').toBeUndefined();
});

describe('a primary that has not answered its keeper in this step', () => {
  const unanswered = { server: { session: null } };
  const stalled = { session: { waitsForDisk: true, recordLsn: END + 8 } };

  test('is still down after a promotion, and stays where it is', () => {
    const see = keeperWith('promote');
    see({}, 0);
    expect(see({ server: { role: 'primary', session: null } }, 0).report).toMatchObject({
      outage: expect.any(String),
      summary: { awaitsCatchUp: true },
    });
  });

  test('is still down after an outage, until it answers or refuses the login', () => {
    const login = { kind: 'refused', forMs: 0, why: 'no entry' };
    for (const end of [{}, { server: { session: null, login } }]) {
      const see = keeperWith('primary');
      see(stalled, 11);
      for (const slow of [null, { ...login, kind: 'silent' }])
        expect(see({ server: { session: null, login: slow } }, 0).report.outage).toBeDefined();
      expect(see(end, 0).report.outage).toBeUndefined();
    }
  });

  test('is not called down by a new keeper, nor if it was serving', () => {
    const see = keeperWith('primary');
    const outages = [unanswered, {}, unanswered].map((scene) => see(scene, 0).report.outage);
    expect(outages).toEqual([undefined, undefined, undefined]);
  });
});

describe('with `min-copies: 2`', () => {
  const data = { minCopies: 2 };
  const knowing = { note: { minCopies: 2 } };

  test.each([everywhere, {}])('the last standbys are not given up with %j', (setup) => {
    const see = nearbyKeeper('primary', setup);
    see({}, { data });
    const step = see({ B: dead, C: dead, D: dead }, { seconds: 1, data });
    expect(step).toMatchObject({ awaited: 'BCD', behind: '' });
    expect(step.report).toMatchObject({
      summary: { awaitsCatchUp: true },
      obstacles: [{ code: 'database-stalled', next: 'geo postgres config db min-copies=1' }],
    });
    expect(see({ B: dead, D: dead }, { data })).toMatchObject({ awaited: 'C', behind: 'BD' });
    expect(see({ B: dead, C: dead, D: dead })).toMatchObject({ names: '' });
  });

  test.each([
    ['whose resource is stopped stays current', { isResourceStopped: true }, 'CD'],
    ['that cannot follow is marked for its repair', {}, 'BCD'],
  ])('the last standby %s', (_, note, behind) => {
    const see = nearbyKeeper('primary', everywhere);
    see({ C: dead, D: dead }, { data });
    const B = { sender: null, note: { isLeaving: true, ...note } };
    expect([...see({ B, C: dead, D: dead }, { data }).behind].toSorted().join('')).toBe(behind);
  });

  test.each([
    ['none reaches it', null, undefined],
    ['one is catching up', { isStreaming: false }, true],
  ])('a primary without a streaming standby stays only if that can end: %s', (_, sender, stays) => {
    const sites = { B: { sender: null }, C: { sender }, D: { sender: null } };
    const { report } = nearbyKeeper('primary', everywhere)(sites, { data });
    expect([report.outage, report.summary.awaitsCatchUp]).toEqual([expect.any(String), stays]);
  });

  test.each([
    ['moves if two other sites could serve', { D: dead }, undefined],
    ['stays if only one could', { C: dead, D: dead }, true],
  ])(
    'a primary that ignores reloads %s, and lifting the rule is not advised',
    (_, sites, stays) => {
      const scene = { seconds: 11, data, inspection: { ignoresReloads: true } };
      const { report } = nearbyKeeper('primary', everywhere)(sites, scene);
      expect(report.obstacles).toEqual([{ code: 'database-stalled', message: expect.any(String) }]);
      expect(report.summary.awaitsCatchUp).toBe(stays);
    },
  );

  test.each([
    ['has the WAL before the promotion', END, END, 'B'],
    ['lacks some of it', END - 8, END - 8, ''],
    ['has lost some of it since', END, END - 8, ''],
  ])(
    'a neighbour that needs a rewind, beside a distant site that %s',
    (_, first, flushLsn, behind) => {
      const see = nearbyKeeper('promote');
      expect(see({}, { data }).promotion).toBeDefined();
      const sites = {
        B: { sender: null, note: { isLeaving: true } },
        C: { sender: { isStreaming: false, flushLsn } },
        D: { sender: null },
      };
      const load = { data: { ...data, wal: walUntil(END + MB) }, intent: 'primary' };
      see({ ...sites, B: dead, C: { sender: { isStreaming: false, flushLsn: first } } }, load);
      expect(see(sites, load).behind.replace('D', '')).toBe(behind);
    },
  );

  describe('a keeper that is locked out judges by the other keepers', () => {
    const server = { session: null, login: { kind: 'refused', forMs: 3000, why: 'no entry' } };
    const idle = { note: { role: 'standby', isStreaming: false } };
    const streams = { note: { role: 'standby', isStreaming: true } };
    const blind = { note: { ...idle.note, isLockedOut: true } };

    test.each([
      ['none streams', everywhere, [idle, idle, idle], ['moves', '']],
      ['none streams, and a site is lost', everywhere, [idle, idle, dead], ['moves', '']],
      ['none streams, and only one could serve', everywhere, [idle, dead, dead], ['stays', '']],
      ['one streams', everywhere, [idle, dead, streams], ['unknown', 'BC']],
      ['they are locked out too', everywhere, [blind, blind, blind], ['unknown', '']],
      ['only the neighbour streams', {}, [streams, idle, idle], ['unknown', 'CD']],
      ['only the distant sites stream', {}, [idle, streams, streams], ['moves', '']],
    ])('%s', (_, setup, [B, C, D], expected) => {
      const see = nearbyKeeper('primary', setup);
      see({}, { data });
      const { report, behind } = see({ B, C, D }, { data, server });
      const outcome = report.summary.awaitsCatchUp ? 'stays' : 'moves';
      expect([report.outage ? outcome : 'unknown', behind]).toEqual(expected);
    });

    test('and says that it is locked out', () => {
      const flags = [{}, { server }].map((scene) => keeperWith('standby')(scene).note.isLockedOut);
      expect(flags).toEqual([undefined, true]);
    });
  });

  test('a primary is down already while the agent still promotes it', () => {
    const scene = { data, session: { senders: [] }, facts: { intent: 'promote' } };
    expect(keeperWith('primary')(scene, 0).report.outage).toMatch(/min-copies/);
  });

  test('the last slow standby is not given up, and status says when it will have caught up', () => {
    const step = underLoad(everywhere, data)({ B: 12, C: 12, D: 12 }, 30);
    expect([step.behind.length, step.awaited.length]).toEqual([2, 1]);
    expect(step.report.obstacles[0].message).toMatch(/oldest for 1\d s; it lacks 12 MB/);
  });

  test('the database is down from when its last standby would be marked until that one keeps up', () => {
    const see = underLoad(everywhere, data);
    const isDownAt = (seconds) =>
      see({ B: seconds, C: seconds, D: seconds }, 15).report.outage !== undefined;
    expect([3, 6, 12, 6, 3, 1, 3].map((seconds) => [seconds, isDownAt(seconds)])).toEqual([
      [3, false],
      [6, true],
      [12, true],
      [6, true],
      [3, true],
      [1, false],
      [3, false],
    ]);
  });

  test('a slow standby that another one replaces causes no outage', () => {
    const see = underLoad(everywhere, data);
    const steps = Array.from({ length: 10 }, () => see({ C: 6, D: 6 }, 1));
    expect(steps.flatMap(({ report }) => report.outage ?? [])).toEqual([]);
    expect(steps.at(-1).awaited).toBe('B');
  });

  test('a paused replay is not awaited again because its standby has received the most WAL', () => {
    const see = nearbyKeeper('primary', everywhere);
    const sites = { C: at(END, END - 80), D: dead };
    const session = { waitingTransaction: 7 };
    expect(see(sites, { seconds: 6, data, session }).awaited).toBe('B');
    expect(see({ ...sites, C: at(END + 8, END - 80) }, { seconds: 1, data }).awaited).toBe('B');
  });

  test('the standby with the most WAL is the one that stays', () => {
    expect(underLoad(everywhere, data)({ B: 6, C: 12, D: 9 }, 9).awaited).toContain('B');
  });

  test('the rule is not called in force before the checkpointer has read the setting', () => {
    const see = nearbyKeeper('primary', everywhere);
    const sites = { B: dead, C: dead, D: dead };
    see(sites);
    const early = see(sites, { seconds: 15, data, session: { isEnforced: false } });
    expect([early.note.isMinCopiesPending, early.report.outage]).toEqual([true, undefined]);
    expect(early.report.warnings).toMatchObject([{ code: 'keeper-failing' }]);
    const late = see(sites, { data, floor: { minCopies: 2 } });
    expect([late.note.isMinCopiesPending, late.report.outage]).toEqual([
      undefined,
      expect.any(String),
    ]);
  });

  test('commits wait even if every standby has to be marked', () => {
    const leaving = { note: { isLeaving: true } };
    const step = nearbyKeeper('primary', everywhere)(
      { B: leaving, C: leaving, D: leaving },
      { data },
    );
    expect([step.behind, step.names]).toEqual(['BCD', `ANY 1 (${NO_STANDBY})`]);
  });

  test('a site is promoted with that setting if all others are behind', () => {
    const gone = { ...dead, isBehind: true };
    const { promotion } = nearbyKeeper('promote', everywhere)(
      { B: gone, C: gone, D: gone },
      { data },
    );
    expect(promotion.waiting.names).toBe(`ANY 1 (${NO_STANDBY})`);
  });

  test('a site becomes current only when it knows the rule', () => {
    const see = nearbyKeeper('primary', everywhere);
    see({ C: dead }, { data });
    expect(see({}, { data }).behind).toBe('C');
    expect(see({ C: knowing }, { data }).behind).toBe('');
  });

  test('asynchronous replication counts as synchronous', () => {
    expect(nearbyKeeper('primary', { isNearby: false })({}, { data })).toMatchObject({
      awaited: 'BCD',
      report: { warnings: [{ code: 'database-misconfigured' }] },
    });
  });

  test('the advice lowers the rule only as far as needed', () => {
    const { report } = nearbyKeeper('primary', everywhere)(
      { C: dead, D: dead },
      { data: { minCopies: 4 } },
    );
    expect(report.obstacles[0].next).toBe('geo postgres config db min-copies=2');
  });

  test('a third copy makes `nearby` wait for the distant sites', () => {
    expect(nearbyKeeper('primary')({}, { data: { minCopies: 3 } }).awaited).toBe('BCD');
  });
});

describe('a move', () => {
  const nearby = { maxLagBytes: 64 * MB };
  const to = (site: string) => ({ move: { id: 'm', from: 'A', to: site } });

  test('to the neighbour marks a distant site that lags, and its shutdown waits only for the target', () => {
    const see = underLoad(nearby);
    expect(see({ C: 20 }, 30).behind).toBe('');
    expect(see({ C: 20 }, 3, to('B'))).toMatchObject({
      behind: 'C',
      report: { summary: { preparation: { state: 'done' } } },
      awaitedSenders: { pids: [2], limitMs: 5000 },
    });
  });

  test('to a distant site that lags waits for it while clients still write, and then without a limit', () => {
    const see = underLoad(nearby);
    see({ C: 20 }, 30);
    expect(see({ C: 20 }, 3, to('C')).report.summary.preparation.state).toBe('busy');
    expect(see({ C: 10 }, 1, to('C')).report.summary.preparation.text).toMatch(/takes about/);
    expect(see({}, 2, to('C'))).toMatchObject({
      report: { summary: { preparation: { state: 'done' } } },
      awaitedSenders: { pids: [3], limitMs: null },
    });
  });

  test('that is not prepared does not prolong a shutdown', () => {
    const see = underLoad(nearby);
    see({ C: 20 }, 30);
    expect(see({ C: 20 }, 3, to('C')).awaitedSenders).toEqual({ pids: [2], limitMs: 5000 });
  });

  test('does not stop the clients before the standbys have the WAL of its checkpoint', () => {
    const see = nearbyKeeper('primary', nearby);
    see();
    const note = { checkpointFor: 'm' };
    const scene = { ring: to('B'), data: { wal: walUntil(END + 16 * MB) } };
    const sites = { B: { ...at(END + 16 * MB), note }, D: at(END + 16 * MB) };
    const steps = [1, 2].map((seconds) => see(sites, { ...scene, seconds }));
    expect(steps.map(({ report, behind }) => [report.summary.preparation.state, behind])).toEqual([
      ['busy', ''],
      ['done', 'C'],
    ]);
  });

  test('that was not announced waits for the standbys that have every commit', () => {
    expect(nearbyKeeper('primary')({}).awaitedSenders).toEqual({ pids: [2], limitMs: 5000 });
  });
});
