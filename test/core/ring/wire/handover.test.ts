/** The handover block on the wire, and its translation for members that have none. */
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { memberIdOf } from '../../../../core/base/address.ts';
import {
  MAX_REQUEST_BYTES,
  STATEMENTS_MAX,
  TRAILER_BYTES,
  viewOf,
} from '../../../../core/ring/wire/byte-layout.ts';
import { decodeDatagram } from '../../../../core/ring/wire/decode-datagram.ts';
import { encodeRingMessage } from '../../../../core/ring/wire/encode.ts';
import type { Handover } from '../../../../core/ring/wire/handover.ts';
import { fieldsForReleases, impliedHandover } from '../../../../core/ring/wire/undeclared.ts';

const [A, B, C] = [memberIdOf(11), memberIdOf(12), memberIdOf(13)];
const message = {
  from: B,
  command: 'ack',
  request: 'heartbeat',
  options: 0,
  reason: 'none',
  result: 'success',
  ticket: 'db',
  leader: A,
  term: 4,
  validFor: 0,
  isMarked: true,
  leaseUnit: 's',
  senderInfo: null,
} as const;
const bytesOf = (handover: Handover) =>
  encodeRingMessage({ ...message, handover }, { secs: 0, usecs: 0 }, null);

const [u32, spanMs] = [fc.nat(0xffff_ffff), fc.integer({ min: -1e9, max: 1e9 })];
const handovers = fc.record({
  statements: fc.array(
    fc.record({
      site: fc.nat(0x7fff_ffff).map(memberIdOf),
      term: u32,
      serial: u32,
      token: u32,
      leftMs: spanMs,
      state: fc.constantFrom('unknown', 'held', 'stopping', 'stuck', 'stopped', 'assumed'),
      overrunMs: fc.oneof(fc.nat(1e9), fc.constant(Infinity)),
    }),
    { maxLength: STATEMENTS_MAX, size: 'max' },
  ),
  clearedTerm: u32,
  unnamedLeftMs: fc.option(spanMs),
  isSure: fc.boolean(),
});

test('every block comes back as it was sent, and fits into a datagram with a key', () => {
  fc.assert(
    fc.property(handovers, (handover) => {
      const bytes = bytesOf(handover);
      expect(bytes.length + TRAILER_BYTES).toBeLessThanOrEqual(MAX_REQUEST_BYTES);
      expect(decodeDatagram(bytes)).toMatchObject({ ok: true, value: { message: { handover } } });
    }),
  );
});

const none: Handover = { statements: [], clearedTerm: 0, unnamedLeftMs: null, isSure: true };

test.each([1, 0xffff_ffff])('a block that announces %d rows and has none is refused', (count) => {
  const bytes = bytesOf(none);
  viewOf(bytes).setUint32(bytes.length - 4, count);
  expect(decodeDatagram(bytes)).toMatchObject({ ok: false, error: { reason: 'too-short' } });
});

const assumed = {
  reportsStops: true,
  expireMs: 10_000,
  timeoutMs: 1000,
  isRevoked: false,
  acquireAfterMs: 0,
  stopMs: 8000,
  overrunMs: 3000,
};
const fields = { ...message, validForMs: 0 };
const known = { site: B, term: 2, serial: 5, state: 'stopping', token: 0, overrunMs: 0 } as const;

describe('a message without a block', () => {
  test.each([
    [
      'a heartbeat',
      { command: 'heartbeat', leader: B },
      { term: 4, state: 'assumed', leftMs: 10_000 },
    ],
    ['a revoke of booth', { command: 'revoke', isMarked: false }, { serial: 1, leftMs: 15_000 }],
    ['a revoke of an earlier release', { command: 'revoke' }, { serial: 1, leftMs: 5000 }],
    ['a step-down', { command: 'vote-for', leader: null }, { serial: 1, leftMs: -3000 }],
    ['an ack', {}, { term: 2, serial: 6, state: 'stopped' }],
    ['an ack during a stop', { reason: 'step-down' }, { term: 2, serial: 5, state: 'stopping' }],
    [
      'an ack after a failed stop',
      { reason: 'local-fail' },
      { serial: 6, state: 'stuck', leftMs: 2000 },
    ],
  ] as const)('%s', (_title, part, statement) => {
    expect(impliedHandover({ ...fields, ...part }, known, assumed).statements).toMatchObject([
      statement,
    ]);
  });

  test('an ack of booth or 213be57 says nothing about stops', () => {
    expect(impliedHandover(fields, undefined, { ...assumed, reportsStops: false })).toEqual(none);
  });

  test.each([
    ['local-fail', 'stuck'],
    ['none', 'stopped'],
  ] as const)(
    'a peer of unknown release is believed once it reports a stop: %s',
    (reason, state) => {
      const implied = impliedHandover({ ...fields, reason }, known, {
        ...assumed,
        reportsStops: false,
      });
      expect(implied.statements).toMatchObject([{ state }]);
    },
  );

  test.each([
    ['a wait', { validForMs: 5000 }, 2000],
    ['the end of a lease', { validForMs: 9000, reason: 'ticket-lost' }, -1000],
    ['nothing', {}, null],
  ] as const)('a vote reports %s', (_title, part, unnamedLeftMs) => {
    const vote = { ...fields, command: 'vote-for', request: 'req-vote', ...part } as const;
    expect(impliedHandover(vote, undefined, assumed)).toEqual({ ...none, unnamedLeftMs });
  });
});

describe('an earlier release reads', () => {
  const about = (part: Partial<Handover['statements'][number]>) => ({
    ...none,
    statements: [{ ...known, leftMs: 4200, ...part }],
  });

  test.each([
    [{}, { reason: 'step-down', validForMs: 8000 }],
    [{ state: 'unknown' }, { reason: 'step-down', validForMs: 8000 }],
    [{ overrunMs: Infinity }, { reason: 'local-fail', validForMs: 8000 }],
    [{ state: 'stopped' }, {}],
  ] as const)('the stops of a site in its ack: %o', (part, expected) => {
    expect(fieldsForReleases(fields, about(part), { ...assumed, self: B, isSite: true })).toEqual(
      expected,
    );
  });

  test.each([
    [{ state: 'held', overrunMs: 9000 }, { validForMs: 5000 }],
    [{ leftMs: 600_000, overrunMs: 2000 }, { validForMs: 2000 }],
    [{ state: 'assumed', leftMs: 0 }, { validForMs: 0 }],
    [{ state: 'stopped' }, { validForMs: 0 }],
    [{ site: A }, { validForMs: 0 }],
    [
      { state: 'assumed', serial: 0, leftMs: -1000 },
      { reason: 'ticket-lost', validForMs: 9000 },
    ],
  ] as const)('the wait in the vote of an arbitrator: %o', (part, expected) => {
    const vote = { ...fields, command: 'vote-for', request: 'req-vote' } as const;
    const sender = { ...assumed, overrunMs: 0, self: C, isSite: false };
    expect(fieldsForReleases(vote, about(part), sender)).toEqual(expected);
    expect(fieldsForReleases(vote, about(part), { ...sender, isRevoked: true })).toEqual({});
  });
});
