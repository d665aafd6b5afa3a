// The checker itself, on evidence made up: what it must find, and what it must not.
import { describe, expect, test } from 'vitest';
import { findOverlaps, findViolations } from './checker.ts';
import {
  type Evidence,
  type LedgerLine,
  type LifeEvent,
  type OperatorRequest,
  type Outage,
  type SiteEvidence,
  readLedger,
} from './evidence.ts';
import { printExceptions } from './exception-table.ts';
import { tenuresOf } from './tenure.ts';

const stored = (...changes: readonly (readonly [atMs: number, isGranted: boolean])[]) =>
  changes.map(([atMs, isGranted]) => ({ atMs, isGranted, text: `granted=${String(isGranted)}` }));

const ledger = (...lines: readonly (readonly [atMs: number, words: string])[]) =>
  lines.map(([atMs, words]): LedgerLine => {
    const [line] = readLedger(`${String(atMs / 1000)} ${words} web\n`);
    if (line === undefined) throw new Error('a line');
    return line;
  });

const life = (...events: readonly (readonly [atMs: number, kind: LifeEvent['kind']])[]) =>
  events.map(([atMs, kind]) => ({ atMs, kind }));

const site = (name: string, more: Partial<SiteEvidence>): SiteEvidence => ({
  site: name,
  stored: [],
  life: [],
  ledger: [],
  ...more,
});

const request = (
  verb: 'grant' | 'revoke',
  [beganAtMs, endedAtMs]: readonly [number, number],
  outcome: OperatorRequest['outcome'] = 'done',
): OperatorRequest => ({
  verb,
  isForced: false,
  site: 'a',
  beganAtMs,
  endedAtMs,
  outcome,
  text: '',
});

interface Setting {
  readonly acquireAfterMs?: number | null;
  readonly requests?: readonly OperatorRequest[];
  readonly outages?: readonly Outage[];
}

const evidenceOf = (
  sites: readonly SiteEvidence[],
  { acquireAfterMs = null, requests = [], outages = [] }: Setting = {},
): Evidence => ({
  timings: { expireMs: 2000, timeoutMs: 200, acquireAfterMs },
  longestStopMs: { a: 4000, b: 4000 },
  sites,
  requests,
  outages,
});

const verdictOn = (sites: readonly SiteEvidence[], setting: Setting = {}): readonly string[] =>
  findViolations(evidenceOf(sites, setting)).map((text) => text.replace(/:.*/, ''));

/** Site a loses the ticket at 5000 and has stopped at `stoppedMs`. Site b gets it and starts at `startMs`. */
const handover = (stoppedMs: number, startMs: number, more: Partial<SiteEvidence> = {}) => [
  site('a', {
    stored: stored([1000, true], [5000, false]),
    life: life([0, 'run']),
    ledger: ledger([1010, 'start begin'], [5010, 'stop begin'], [stoppedMs, 'stop end']),
    ...more,
  }),
  site('b', { stored: stored([startMs, true]), ledger: ledger([startMs, 'start begin']) }),
];

describe('an overlap', () => {
  const cut: Outage = { from: 'a', to: 'b', fromMs: 3000, toMs: 20_000 };
  const tooShort = { acquireAfterMs: 500, outages: [cut] };
  const forced = { ...request('grant', [5400, 5600]), site: 'b', isForced: true };
  const exceptionsOf = (sites: readonly SiteEvidence[], setting: Setting) =>
    findOverlaps(evidenceOf(sites, setting)).map(({ exception }) => exception);

  test('is a violation without acquire-after, however short it is', () => {
    expect(verdictOn(handover(8000, 7999), { outages: [cut] })).toEqual([
      'resources ran at two sites for 1 ms',
    ]);
    expect(verdictOn(handover(8000, 8001), { outages: [cut] })).toEqual([]);
  });

  test('is excused if acquire-after is too short for a silent site', () => {
    expect(exceptionsOf(handover(8000, 5500), tooShort)).toEqual(['short-acquire-after']);
    expect(verdictOn(handover(8000, 5500), tooShort)).toEqual([]);
  });

  test.for<[string, readonly SiteEvidence[], readonly Outage[]]>([
    ['the old site was reachable', handover(8000, 5500), []],
    ['it was reachable again', handover(8000, 5500), [{ ...cut, toMs: 4800 }]],
    ['it was deaf but not silent', handover(8000, 5500), [{ ...cut, from: 'b', to: 'a' }]],
    ['the successor waited less', handover(8000, 5400), [cut]],
    ['the stops outlasted their timeouts', handover(9100, 5500), [cut]],
  ])('is not excused by acquire-after if %s', ([, sites, outages]) => {
    expect(exceptionsOf(sites, { ...tooShort, outages })).toEqual([null]);
  });

  test('is excused by a forced grant, for that grant only', () => {
    expect(exceptionsOf(handover(8000, 5500), { requests: [forced] })).toEqual(['forced-grant']);
    expect(exceptionsOf(handover(8000, 7000), { requests: [forced] })).toEqual([null]);
    for (const change of [{ isForced: false }, { site: 'a' }, { outcome: 'refused' } as const]) {
      expect(exceptionsOf(handover(8000, 5500), { requests: [{ ...forced, ...change }] })).toEqual([
        null,
      ]);
    }
  });

  test('is counted when it is excused, and its time only once', () => {
    const overlaps = findOverlaps(evidenceOf(handover(8000, 5500), tooShort));
    expect(printExceptions([[...overlaps, ...overlaps], [], overlaps])).toBe(
      'Excused overlaps in 3 schedules:\n  short-acquire-after: in 2, for 5.0 s',
    );
    expect(printExceptions([[]])).toBe('Excused overlaps in 1 schedules: none');
  });
});

describe('the checker', () => {
  const before = site('a', { stored: stored([1000, true], [5000, false]) });

  test('finds two holders, were it for the blink of an eye', () => {
    expect(verdictOn([before, site('b', { stored: stored([4980, true]) })])).toEqual([
      'held at two sites',
    ]);
    expect(verdictOn([before, site('b', { stored: stored([5000, true]) })])).toEqual([]);
  });

  test('finds acquire-after cut short', () => {
    const after = (atMs: number) => [before, site('b', { stored: stored([atMs, true]) })];
    expect(verdictOn(after(5400), { acquireAfterMs: 500 })).toEqual([
      'acquire-after was not waited for',
    ]);
    expect(verdictOn(after(5500), { acquireAfterMs: 500 })).toEqual([]);
  });

  test('asks for acquire-after only until the old daemon can say that everything has stopped', () => {
    const setting = { acquireAfterMs: 1000 };
    expect(verdictOn(handover(5200, 5300), setting)).toEqual([]);
    const dead = { life: life([0, 'run'], [5100, 'killed']) };
    expect(verdictOn(handover(5200, 5300, dead), setting)).toEqual([
      'acquire-after was not waited for',
      'started out of turn',
    ]);
  });

  test('finds a start out of turn', () => {
    const early = site('b', { ledger: ledger([4000, 'start begin'], [4100, 'stop end']) });
    expect(verdictOn([before, early])).toEqual(['started out of turn']);
  });

  test('what stops has been revoked, though the disk takes its time to store that', () => {
    const slow = (...lines: ReturnType<typeof ledger>) =>
      tenuresOf(site('a', { stored: stored([1000, true], [5400, false]), ledger: lines }));
    const run = ledger([1010, 'start begin'], [5010, 'stop begin'], [5300, 'stop end']);
    expect(slow(...run)).toMatchObject([{ fromMs: 1000, toMs: 5010, endedBy: 'revoke' }]);
    const again = ledger([5310, 'start begin']);
    expect(slow(...run, ...again)).toMatchObject([{ fromMs: 1000, toMs: 5400 }]);
  });

  test('a dead daemon has the ticket until its guard stops what runs', () => {
    const dead = site('a', {
      stored: stored([1000, true], [9000, false]),
      life: life([0, 'run'], [2000, 'killed'], [8000, 'run']),
      ledger: ledger([1010, 'start begin'], [3000, 'stop begin'], [3100, 'stop end']),
    });
    expect(tenuresOf(dead)).toEqual([{ site: 'a', fromMs: 1000, toMs: 3000, endedBy: 'guard' }]);
    expect(verdictOn([dead, site('b', { stored: stored([3000, true]) })])).toEqual([]);
    expect(verdictOn([dead, site('b', { stored: stored([2500, true]) })])).toEqual([
      'held at two sites',
    ]);
  });

  test('a stopped daemon with nothing running has no use of what is stored', () => {
    const stopped = site('a', {
      stored: stored([1000, true], [9000, false]),
      life: life([0, 'run'], [2000, 'stopped'], [8000, 'run']),
    });
    expect(tenuresOf(stopped).map(({ endedBy }) => endedBy)).toEqual(['death']);
  });

  test('a daemon that comes back within its lease goes on', () => {
    const back = site('a', {
      stored: stored([1000, true], [4000, true], [9000, false]),
      life: life([0, 'run'], [2000, 'killed'], [2500, 'run']),
      ledger: ledger([1010, 'start begin']),
    });
    expect(tenuresOf(back)).toEqual([{ site: 'a', fromMs: 1000, toMs: 9000, endedBy: 'revoke' }]);
  });

  test('finds a word that was not kept', () => {
    const requests = [request('grant', [500, 900])];
    expect(verdictOn([before], { requests })).toEqual(['told granted, but it never was']);
    expect(verdictOn([before], { requests: [request('grant', [500, 1100])] })).toEqual([]);
  });

  test('finds a ticket granted again after a revoke, unless somebody may have asked for it', () => {
    const again = [
      site('a', { stored: stored([1000, true], [2000, false]) }),
      site('b', { stored: stored([30_000, true]) }),
    ];
    const told = [request('grant', [900, 1100]), request('revoke', [1900, 2100])];
    expect(verdictOn(again, { requests: told })).toHaveLength(1);
    const asked = [...told, request('grant', [29_000, 31_000], 'refused')];
    expect(verdictOn(again, { requests: asked })).toEqual([]);
    const open = [request('grant', [900, 1100], 'unknown'), request('revoke', [1900, 2100])];
    expect(verdictOn(again, { requests: open })).toEqual([]);
  });
});
