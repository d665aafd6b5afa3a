import { expect, test } from 'vitest';
import { updateTicket } from '../../../../core/ring/config/edit/ticket.ts';

const MEMBERS = 'site = 192.0.2.1\nsite = 192.0.2.2\narbitrator = 192.0.2.3\n';

/** The new tickets, or the errors. */
function updated(tickets: string, options: Record<string, string>, name = 'db'): string {
  const file = { path: 'booth.conf', bytes: new TextEncoder().encode(`${MEMBERS}${tickets}`) };
  const edit = updateTicket(file, { name, options: new Map(Object.entries(options)) }, false);
  return edit.ok
    ? new TextDecoder().decode(edit.value.bytes).slice(MEMBERS.length)
    : edit.error.map(({ message }) => message).join('\n');
}

test.each([
  [
    'ticket = db\n\texpire = 600\n# why\n\ttimeout = 4\n',
    { expire: '300' },
    'ticket = db\n\texpire = 300\n# why\n\ttimeout = 4\n',
  ],
  [
    'ticket = "db"',
    { timeout: '4', expire: '300' },
    'ticket = "db"\n  expire = 300\n  timeout = 4\n',
  ],
  [
    'ticket = db\n expire = 600\n# web\nticket = web\n timeout = 2\n',
    { timeout: '4' },
    'ticket = db\n expire = 600\n timeout = 4\n# web\nticket = web\n timeout = 2\n',
  ],
  [
    'ticket = db\n acquire-after = 5\n',
    { 'acquire-after': '', expire: '300' },
    'ticket = db\n expire = 300\n',
  ],
  [
    'ticket = db\n expire = 500\n expire = 600\n',
    { expire: '300' },
    'ticket = db\n expire = 300\n',
  ],
  ['ticket = db\r\n expire = 600\r\n', { expire: '300' }, 'ticket = db\r\n expire = 300\r\n'],
  ...[
    ['auto a ne 2', ' attr-prereq = auto a ne 2\n attr-prereq = auto b eq 1\n'],
    [
      'auto c eq 1',
      ' attr-prereq = auto a eq 1\n attr-prereq = auto b eq 1\n attr-prereq = auto c eq 1\n',
    ],
    ['', ''],
  ].map(([value = '', after = '']): [string, Record<string, string>, string] => [
    'ticket = db\n attr-prereq = auto a eq 1\n attr-prereq = auto b eq 1\n',
    { 'attr-prereq': value },
    `ticket = db\n${after}`,
  ]),
  ['ticket = db\n', { timeout: '' }, 'ticket = db\n'],
])('%j with %j', (before, options, after) => {
  expect(updated(before, options)).toBe(after);
});

test.each([
  [{ expier: '300' }, 'db', /did you mean expire\?/],
  [{ expier: '' }, 'db', /did you mean expire\?/],
  [{ port: '1' }, 'db', /an option of the whole ring/],
  [{ expire: '10' }, 'db', /must be less than/],
  [{ expire: '300' }, 'bd', /"bd" does not exist; existing tickets are "db"/],
])('%j of %s is refused', (options, name, message) => {
  expect(updated('ticket = db\n', options, name)).toMatch(message);
});

test('a file with only carriage returns is refused with that cause', () => {
  const bytes = new TextEncoder().encode('site = 192.0.2.1\rticket = db\r');
  const ticket = { name: 'db', options: new Map([['expire', '300']]) };
  expect(updateTicket({ path: 'booth.conf', bytes }, ticket, false)).toMatchObject({
    error: [{ message: expect.stringContaining('Unix line endings') }],
  });
});
