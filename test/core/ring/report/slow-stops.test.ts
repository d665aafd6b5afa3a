import { expect, test } from 'vitest';
import { slowStopsWarning } from '../../../../core/ring/report/slow-stops.ts';
import { ringConfig } from '../../../../site/simulation/ring-config.ts';
import { assert } from '../../../../core/base/assert.ts';

const ticketWith = (...lines: readonly string[]) => {
  const [ticket] = ringConfig(2, 1, lines).tickets;
  assert(ticket !== undefined, 'the ring has a ticket');
  return ticket;
};
const short = ['expire = 60', 'timeout = 2', 'retries = 3'];

test.each([
  [
    short,
    60_000,
    'if this site is lost, a failover of db waits 56s after the end of the lease, because its resources may need 60s to stop; shorter stop timeouts would shorten that',
  ],
  [
    [...short, 'acquire-after = 0'],
    60_000,
    'acquire-after is too short: if this site is cut off, the resources of db may run at two sites for up to 48s, because they may need 60s to stop; remove acquire-after, or set acquire-after = 56s or expire = 198s',
  ],
  [
    short,
    600_000,
    'if this site is lost, a failover of db waits 696s after the end of the lease, because its resources may need 600s to stop; shorter stop timeouts would shorten that',
  ],
  [[...short, 'acquire-after = 56'], 60_000, undefined],
  [[...short, 'mode = manual'], 60_000, undefined],
  // The defaults leave 152 s.
  [[], 150_000, undefined],
])('%s with stops of %i ms', (lines, longestStopMs, message) => {
  expect(slowStopsWarning(ticketWith(...lines), longestStopMs)?.message).toBe(message);
});

test('an expire that is no whole number of seconds gets advice too', () => {
  const ticket = ticketWith(
    'expire = 13333ms',
    'timeout = 400ms',
    'retries = 3',
    'acquire-after = 1',
  );
  expect(slowStopsWarning(ticket, 4316)?.message).toMatch(/or expire = 15s$/);
});
