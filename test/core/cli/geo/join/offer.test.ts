import { describe, expect, test } from 'vitest';
import { version } from '../../../../../core/base/version.ts';
import {
  clockFaults,
  releaseFaults,
  withMember,
} from '../../../../../core/operations/trust/offer.ts';

const from = '192.0.2.1';

test.each([
  ['the same', version, false, []],
  ['another', '9.9.9', false, [{ severity: 'error', override: '--force' }]],
  ['another, by force', '9.9.9', true, [{ severity: 'warning' }]],
])('a host with %s release', (_, release, isForced, expected) => {
  expect(releaseFaults(release, from, isForced)).toMatchObject(expected);
});

describe('the clock of the inviting host', () => {
  /** Asked at 100 s, answered at 104 s; the limit is a tenth of 600 s. */
  test.each([
    ['between question and answer', 102, 0],
    ['60 s ahead of the answer', 164, 0],
    ['more', 165, 1],
    ['60 s behind the question', 40, 0],
    ['less', 39, 1],
  ])('%s', (_, secs, count) => {
    const read = { askedEpochMs: 100_000, answeredEpochMs: 104_000, epochMs: secs * 1000 };
    expect(clockFaults(read, { maxTimeSkewSecs: 600 }, from)).toHaveLength(count);
  });
});

describe('the configuration of a host that joins', () => {
  const ring = 'site = 192.0.2.1\nsite = 192.0.2.2\narbitrator = 192.0.2.3\nticket = "t"\n';
  test.each([
    ['is that of the ring', { member: '192.0.2.3' }, ring],
    [
      'has it as a new member',
      { member: '192.0.2.4', change: 'arbitrator' },
      ring.replace('ticket', 'arbitrator = 192.0.2.4\nticket'),
    ],
    [
      'has it in place of another one',
      { member: '192.0.2.4', change: '192.0.2.3' },
      ring.replace('192.0.2.3', '192.0.2.4'),
    ],
    ['is not changed twice', { member: '192.0.2.3', change: 'arbitrator' }, ring],
  ])('%s', async (_, invitation, expected) => {
    const config = await withMember(Buffer.from(ring), invitation, '/etc/booth/booth.conf');
    expect(config.ok && Buffer.from(config.value).toString()).toBe(expected);
  });
});
