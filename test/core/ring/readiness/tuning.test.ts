import fc from 'fast-check';
import { expect, test } from 'vitest';
import { leaseLimitOf } from '../../../../core/operations/config/measure-ring.ts';
import { instantOf } from '../../../../core/base/instant.ts';
import { updateTicket } from '../../../../core/ring/config/edit/ticket.ts';
import { parseConfig } from '../../../../core/ring/config/parse.ts';
import { leastHeadroomMs, withRenewal } from '../../../../core/ring/member/headroom.ts';
import {
  costOfDisksMs,
  effectOf,
  fastestOptions,
  isTunedTo,
  timeOptions,
  tunedOptions,
} from '../../../../core/ring/readiness/tuning.ts';
import { ticketConfig } from '../ticket/bench.ts';

const plain = { ...ticketConfig, isAcquireAfterSet: false };
const FILE = 'site = 192.0.2.1\nsite = 192.0.2.2\narbitrator = 192.0.2.3\nticket = "db"\n';
const parse = (text: string | Uint8Array) =>
  parseConfig(Buffer.from(text), { path: 'booth.conf', resolve: () => null });

const anyFacts = fc.record({
  roundTripMs: fc.nat(600),
  flushMs: fc.nat(100),
  stopMs: fc.constantFrom(0, 250, 5000, 40_000),
  rivals: fc.nat(2),
  hasWitness: fc.boolean(),
  renewsFromMemory: fc.boolean(),
  limit: fc.constantFrom(null, { leastExpireMs: 30_000, leastTimeoutMs: 1000, cause: '' }),
});

test('every time from the best one on is kept, by a valid file that a second run leaves alone', () => {
  fc.assert(
    fc.property(anyFacts, fc.oneof(fc.nat(20_000), fc.nat(3_000_000)), (facts, extraMs) => {
      const bestMs = effectOf(fastestOptions(plain, facts), facts).failoverMs;
      expect(tunedOptions(plain, facts, bestMs - 1)).toBeNull();
      const tuned = tunedOptions(plain, facts, bestMs + extraMs) ?? expect.unreachable();
      expect(effectOf(tuned, facts).failoverMs).toBeLessThanOrEqual(bestMs + extraMs);
      expect(effectOf(tuned, facts).survivesMs).toBeGreaterThanOrEqual(
        tuned.shortRenewalMs === undefined ? 999 : 499,
      );
      expect(tunedOptions(tuned, facts, bestMs + extraMs)).toBe(tuned);
      const edit = updateTicket(
        { path: 'booth.conf', bytes: Buffer.from(FILE) },
        { name: 'db', options: new Map(Object.entries(timeOptions(tuned))) },
        false,
      );
      const { config } = parse(edit.ok ? edit.value.bytes : '');
      expect(config?.tickets).toEqual([tuned]);
      expect(
        facts.limit === null || (config?.leaseUnit === 's' && tuned.shortLeaseMs === undefined),
      ).toBe(true);
    }),
  );
});

test.each([
  ['an embedded site', {}, undefined],
  ['Pacemaker', { report: { cluster: 'pacemaker', flushMs: 1 } }, 30_000],
  ['an older release', { report: { cluster: 'embedded' } }, 20_000],
  [
    'a booth arbitrator',
    { role: 'arbitrator', report: null, problem: { code: 'report-booth' } },
    20_000,
  ],
  ['a witness', { role: 'arbitrator', address: '100::13' }, 20_000],
])('the least expire with %s', (_, part, leastMs) => {
  const member = {
    address: '192.0.2.1',
    role: 'site',
    problem: null,
    report: { cluster: 'embedded', flushMs: 1 },
    ...part,
  };
  expect(leaseLimitOf([member as never], plain)?.leastExpireMs).toBe(leastMs);
});

test.each([
  ['#geobooth: short-lease = 10', 10_000, []],
  ['\t# geobooth:short-lease="10"\r', 10_000, []],
  ['# short-lease = 10', undefined, []],
  ['#geobooth: any other remark', undefined, []],
  ['#geobooth: short_lease = 10', undefined, ['config-unknown-key']],
  ['#Geobooth short-lease = 10', undefined, ['config-unknown-key']],
  ['short-lease = 10', undefined, ['config-unknown-key']],
  ['#geobooth: short-lease = 30', undefined, ['config-short-lease-ignored']],
  ['#geobooth: short-lease = 9', undefined, ['config-short-lease-ignored']],
  ['#geobooth: short-lease = 10500ms', undefined, ['config-short-lease-ignored']],
])('the line %j', (line, shortLeaseMs, codes) => {
  const { config, problems } = parse(
    `authfile = /k\n${FILE}expire = 30\nrenewal-freq = 5\ntimeout = 1\nretries = 3\n${line}\n`,
  );
  expect([config?.tickets[0]?.shortLeaseMs, problems.map(({ code }) => code)]).toEqual([
    shortLeaseMs,
    codes,
  ]);
});

test('the worst renewal is remembered for some minutes', () => {
  let headroom = withRenewal(undefined, 300, instantOf(0));
  const shown = [100, 200, 300, 400].map((seconds) =>
    leastHeadroomMs((headroom = withRenewal(headroom, 2000, instantOf(1000 * seconds)))),
  );
  expect(shown).toEqual([300, 300, 300, 2000]);
});

const usual = {
  roundTripMs: 43,
  flushMs: 5,
  stopMs: 250,
  rivals: 0,
  hasWitness: false,
  limit: null,
  renewsFromMemory: true,
};

test.each([
  [2, 250, 0.5],
  [5, 250, 3],
  [10, 250, 6],
  [30, 250, 21],
  [35, 15_000, 10],
])('a failover of %d s with a stop of %d ms survives %d s', (seconds, stopMs, survived) => {
  const facts = { ...usual, stopMs };
  const tuned = tunedOptions(plain, facts, 1000 * seconds) ?? expect.unreachable();
  expect(effectOf(tuned, facts).survivesMs).toBeGreaterThanOrEqual(1000 * survived);
});

test('the options of an earlier release still count as tuned, until the ticket is tuned again', () => {
  const mixed = { ...usual, renewsFromMemory: false };
  const earlier = tunedOptions(plain, mixed, 5000) ?? expect.unreachable();
  expect(timeOptions(earlier)).toMatchObject({
    'short-lease': '3850ms',
    'short-renewal': '',
    'renewal-freq': '650ms',
  });
  expect(isTunedTo(earlier, usual, 5000)).toBe(true);
  const later = tunedOptions(earlier, usual, 5000) ?? expect.unreachable();
  expect(later.shortRenewalMs).toBe(200);
  expect(isTunedTo(later, mixed, 5000)).toBe(false);
  expect(effectOf(later, mixed)).toEqual(effectOf({ ...later, shortRenewalMs: undefined }, mixed));
});

test.each([
  ['10', '1500ms', 1500, 0],
  ['10', '1', undefined, 1],
  ['10', '5', undefined, 1],
  ['30', '2', undefined, 2],
])('short-lease = %s with short-renewal = %s', (lease, renewal, shortRenewalMs, warnings) => {
  const { config, problems } = parse(
    `authfile = /k\n${FILE}expire = 30\nrenewal-freq = 5\ntimeout = 1\nretries = 3\n#geobooth: short-lease = ${lease}\n#geobooth: short-renewal = ${renewal}\n`,
  );
  expect([config?.tickets[0]?.shortRenewalMs, config?.leaseUnit]).toEqual([shortRenewalMs, 's']);
  expect(problems.map(({ code }) => code)).toEqual(
    Array(warnings).fill('config-short-lease-ignored'),
  );
});

test.each([
  [5, false],
  [45, true],
])('disk flushes of %i ms shorten the outage that is survived at 5 s: %s', (flushMs, isCostly) => {
  const ring = { stopMs: 0, rivals: 0, hasWitness: false, renewsFromMemory: true, limit: null };
  const facts = { ...ring, roundTripMs: 42, flushMs };
  const tuned = tunedOptions(plain, facts, 5000) ?? expect.unreachable();
  expect(costOfDisksMs(tuned, facts, 5000) > 0).toBe(isCostly);
});
