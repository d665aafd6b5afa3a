// Edits of booth.conf: what they make of the bytes, and what they refuse, all of it at once.
import { describe, expect, test } from 'vitest';
import { parseAddress } from '../../../../core/base/address.ts';
import type { Problem } from '../../../../core/base/problem.ts';
import {
  authFileOf,
  cleanEnableAuthFile,
  enableAuthFile,
} from '../../../../core/ring/config/edit/authfile.ts';
import type { ConfigEdit } from '../../../../core/ring/config/edit/check-edit.ts';
import { newRing } from '../../../../core/ring/config/edit/new-ring.ts';
import { readLines, writtenValue } from '../../../../core/ring/config/edit/text.ts';
import { addTicket, removeTicket } from '../../../../core/ring/config/edit/ticket.ts';

const path = '/etc/booth/booth.conf';
const RING = 'authfile = k\nsite = 192.0.2.1\nsite = 192.0.2.2\narbitrator = 192.0.2.3\n';

const bytesOf = (text: string): Uint8Array => Buffer.from(text, 'latin1');
const file = (text: string) => ({ path, bytes: bytesOf(text) });

/** The new file, or the codes of what keeps it from being; `+` before one that can be insisted on. */
function outcome(edit: ConfigEdit): string | readonly string[] {
  if (edit.ok) return Buffer.from(edit.value.bytes).toString('latin1');
  return edit.error.filter(({ severity }) => severity === 'error').map(mark);
}
const mark = ({ code, override }: Problem): string => `${override === undefined ? '' : '+'}${code}`;
const warningsOf = (edit: ConfigEdit): readonly string[] =>
  edit.ok ? edit.value.warnings.map(({ code }) => code) : ['refused'];

const add = (text: string, words: readonly string[], isForced = false): ConfigEdit => {
  const [name = '', ...pairs] = words;
  const options = new Map(
    pairs.map((pair): [string, string] => {
      const at = pair.indexOf('=');
      return [pair.slice(0, at), pair.slice(at + 1)];
    }),
  );
  return addTicket(file(text), { name, options }, isForced);
};

describe('a ticket is added', () => {
  test.each([
    ['alone', RING, ['T'], 'ticket = "T"\n'],
    [
      'with options in the order of their names',
      RING,
      ['T', 'timeout=3', 'expire=60', 'retries=3', 'attr-prereq=auto a eq b'],
      'ticket = "T"\n  attr-prereq = auto a eq b\n  expire = 60\n  retries = 3\n  timeout = 3\n',
    ],
    [
      'with its mode in small letters',
      RING,
      ['T', 'mode=MANUAL'],
      'ticket = "T"\n  mode = manual\n',
    ],
    [
      'with quotes around a value that has the other ones',
      RING,
      ['T', "before-acquire-handler=/bin/x 'y'"],
      'ticket = "T"\n  before-acquire-handler = "/bin/x \'y\'"\n',
    ],
    [
      'with a value that is quoted already',
      RING,
      ['T', 'expire="700"'],
      'ticket = "T"\n  expire = "700"\n',
    ],
    [
      'behind comments, blank lines, bytes that are no text and CRLF',
      `# \xff the ring\n\n${RING}  # odd \r\nticket="a" # one\n\texpire =  700\n#end\n\n`,
      ['T'],
      'ticket = "T"\n',
    ],
    [
      'to a ring of names that nobody looks up',
      `${RING}site = a.test\nsite = b.test\n`,
      ['T'],
      'ticket = "T"\n',
    ],
    ['with mode=automatic', RING, ['T', 'mode=automatic'], 'ticket = "T"\n  mode = automatic\n'],
    ['to an empty file with only a warning', '', ['T'], 'ticket = "T"\n'],
  ])('%s', (_, before, words, added) => {
    expect(outcome(add(before, words))).toBe(before + added);
  });

  test('ends a last line that has no newline', () => {
    expect(outcome(add(RING.trimEnd(), ['T']))).toBe(`${RING}ticket = "T"\n`);
  });

  test.each([
    [['a_b'], ['booth-ticket-name-invalid']],
    [['a/b'], ['booth-ticket-name-invalid']],
    [[''], ['booth-ticket-name-invalid']],
    [['"\n'], ['booth-ticket-name-invalid']],
    [['x'.repeat(64)], ['booth-ticket-name-invalid']],
    [['old'], ['booth-ticket-duplicate']],
    [['T', 'site=1'], ['invalid-options']],
    [['T', 'ticket=U'], ['invalid-options']],
    [['T', 'enable-authfile=yes'], ['invalid-options']],
    [['T', 'exprie=700'], ['+invalid-options']],
    [['T', 'a b=1'], ['invalid-options']],
    [['T', 'expire='], ['invalid-option-value']],
    [['T', 'expire= \t'], ['invalid-option-value']],
    [['T', 'weights=1\nsite = 6'], ['invalid-option-value']],
    [['T', `attr-prereq="a' b`], ['invalid-option-value']],
    [['T', 'mode=automatically'], ['+invalid-option-value']],
    [['T', 'expire=60'], ['+config-retry-rule']],
    [['T', 'expire=abc'], ['+config-duration-invalid']],
    [['T', 'expire=0'], ['+config-duration-range']],
    [['T', 'retries=2'], ['+config-retries-range']],
    [
      ['T', 'timeout=-7', 'retries=101', 'weights=x'],
      ['+config-retries-range', '+config-duration-range', '+config-weights-invalid'],
    ],
    [['T', 'attr-prereq=auto a eq'], ['+config-prerequisite-invalid']],
    [['T', `before-acquire-handler=/${'x'.repeat(64)}`], ['+config-too-long']],
    [
      ['old', 'site=1', 'x=2', 'mode=3', 'expire= ', 'renewal-freq=1'],
      [
        'booth-ticket-duplicate',
        'invalid-options',
        '+invalid-options',
        '+invalid-option-value',
        'invalid-option-value',
        '+config-retry-rule',
      ],
    ],
  ])('%j is refused for everything that is wrong with it', (words, codes) => {
    expect(outcome(add(`${RING}ticket = "old"\n`, words))).toEqual(codes);
  });

  test.each([
    [['T', 'x=1'], '  x = 1\n', ['invalid-options']],
    [['T', 'mode=Odd'], '  mode = odd\n', ['invalid-option-value']],
    [['T', 'expire=60'], '  expire = 60\n', ['config-retry-rule']],
    [['T', 'weights=1'], '  weights = 1\n', ['config-weights-unused']],
  ])('%j is written when insisted on, and told', (words, lines, told) => {
    const edit = add(RING, words, true);
    expect(outcome(edit)).toBe(`${RING}ticket = "T"\n${lines}`);
    expect(warningsOf(edit)).toEqual(told);
  });

  test.each(['T', 'T x=1 mode=9'])('force does not make a wrong name right: %s', (words) => {
    const text = `${RING}ticket = "T"\n`;
    expect(outcome(add(text, words.split(' '), true))).toEqual(['booth-ticket-duplicate']);
  });

  test('what was wrong before is told and does not keep a ticket out', () => {
    const edit = add(`${RING}ticket = "old"\n  expire = 60\nsight = 5\n`, ['T']);
    expect(warningsOf(edit)).toEqual(['config-retry-rule', 'config-unknown-key']);
  });

  test('lines that are no statements are all told, and nothing is added', () => {
    const edit = add(`${RING}nonsense\n= 5\nx =\ny = "a\nz = "a" b\nexpire = 1\n`, ['T']);
    expect(outcome(edit)).toEqual([
      ...['config-no-equals', 'config-no-key', 'config-no-value'],
      ...['config-unterminated-quote', 'config-surplus-text', 'booth-config-unexpected-lines'],
    ]);
  });

  test.each([
    ['a NUL byte', `${RING}\0`],
    ['UTF-16', '\xff\xfea\0'],
    ['a byte-order mark', `\xef\xbb\xbf${RING}`],
    ['more than is read', `${RING}#${'x'.repeat(1024 * 1024)}`],
  ])('a file with %s is left alone', (_, text) => {
    expect(outcome(add(text, ['T']))).toContain('booth-config-unexpected-lines');
  });
});

describe('a ticket is removed', () => {
  test.each([
    ['the only one', `${RING}ticket = "T"\n  expire = 700\n`, RING],
    [
      'one of three',
      'ticket="a"\nexpire=1\nticket="T"\nexpire=2\nticket="b"\n',
      'ticket="a"\nexpire=1\nticket="b"\n',
    ],
    ['all of that name', 'ticket="T"\nticket="b"\nticket=T\n  x=1\n', 'ticket="b"\n'],
    [
      'but not what stands below it for the whole ring',
      'ticket = "T"\n  expire = 700\nsite = 192.0.2.1\n  retries = 3\nport = 5\n',
      'site = 192.0.2.1\nport = 5\n',
    ],
    [
      'with the comments inside of it, not those around it',
      '# above\nticket = "T" # T\n  # inside\n  expire = 700\n\n# of b\nticket = "b"\n',
      '# above\n\n# of b\nticket = "b"\n',
    ],
    ['at the end of a file without a newline', `${RING}ticket = "T"\n  expire = 700`, RING],
    ['that has an option nobody knows', `${RING}ticket = "T"\n  x = 1\n`, RING],
  ])('%s', (_, before, after) => {
    const edit = removeTicket(file(before), 'T');
    expect(outcome(edit)).toBe(after);
  });

  test.each([
    ['', 'there are no tickets'],
    [
      Array.from({ length: 12 }, (_, index) => `ticket = "t${index}"\n`).join(''),
      'existing tickets are "t0", "t1", "t2", "t3", "t4", "t5", "t6", "t7", "t8", "t9" and 2 more',
    ],
    ['ticket = "apache"\nticket = "mail"\n', 'existing tickets are "apache", "mail"'],
  ])('one that is not there is refused: %j', (text, says) => {
    const edit = removeTicket(file(text), 'T');
    expect(outcome(edit)).toEqual(['booth-ticket-does-not-exist']);
    expect(edit.ok ? '' : edit.error[0]?.message).toContain(says);
  });

  test('what was added is gone again, byte for byte', () => {
    const before = `# ring\n${RING}\n# old\nticket = "old"\n`;
    const added = add(before, ['T', 'expire=700', 'weights=1']);
    if (!added.ok) throw new Error('not added');
    expect(outcome(removeTicket({ path, bytes: added.value.bytes }, 'T'))).toBe(before);
  });
});

describe('a ring is made', () => {
  const ring = (
    sites: string,
    arbitrators = '',
    isForced = false,
    authFile = '/etc/booth/booth.key',
  ) =>
    newRing(
      {
        sites: sites.split(' ').filter((one) => one !== ''),
        arbitrators: arbitrators.split(' ').filter((one) => one !== ''),
        tickets: [],
        authFile,
        path,
      },
      (name) =>
        ({ 'known.test': parseAddress('192.0.2.9'), '10.0.0': parseAddress('10.0.0.0') })[name] ??
        null,
      isForced,
    );

  test.each([
    [
      '192.0.2.1 2001:db8::2',
      'known.test',
      'authfile = /etc/booth/booth.key\nsite = 192.0.2.1\nsite = 2001:db8::2\narbitrator = known.test\n',
    ],
    [
      '192.0.2.1 192.0.2.2 192.0.2.3',
      '',
      'authfile = /etc/booth/booth.key\nsite = 192.0.2.1\nsite = 192.0.2.2\nsite = 192.0.2.3\n',
    ],
  ])('of %s and %s', (sites, arbitrators, text) => {
    expect(outcome(ring(sites, arbitrators))).toBe(text);
  });

  test.each([
    ['192.0.2.1', '192.0.2.2 192.0.2.3', ['booth-lack-of-sites']],
    ['192.0.2.1 192.0.2.2', '192.0.2.3 192.0.2.4', ['booth-even-peers-num']],
    ['192.0.2.1 192.0.2.2', '192.0.2.1', ['booth-address-duplication', '+config-member-repeated']],
    [
      '192.0.2.1',
      '192.0.2.1',
      [
        'booth-lack-of-sites',
        'booth-even-peers-num',
        'booth-address-duplication',
        '+config-member-repeated',
      ],
    ],
    ['2001:db8::1 2001:db8:0::1', '192.0.2.1', ['+config-member-repeated']],
    [
      '999.1.1.1 known.test',
      'unknown.test',
      ['+config-address-invalid', '+config-address-invalid'],
    ],
    [
      Array.from({ length: 17 }, (_, index) => `192.0.2.${index}`).join(' '),
      '',
      ['+config-members-too-many'],
    ],
    ['192.0.2.1 10.0.0', '192.0.2.3', ['+config-address-unusual']],
    ['192.0.2.1 192.0.2.2', `a"b'c`, ['+config-address-invalid']],
    ['192.0.2.1 192.0.2.2', `"b'c`, ['invalid-option-value']],
  ])('not of %s and %s', (sites, arbitrators, codes) => {
    expect(outcome(ring(sites, arbitrators))).toEqual(codes);
  });

  test('force is for what booth asks, not for what makes no majority', () => {
    expect(outcome(ring('999.1.1.1 known.test', 'x', true))).toContain('site = 999.1.1.1\n');
    expect(outcome(ring('192.0.2.1 192.0.2.2', '192.0.2.3 192.0.2.4', true))).toEqual([
      'booth-even-peers-num',
    ]);
  });

  test('two sites need no arbitrator, but are warned', () => {
    expect(ring('192.0.2.1 192.0.2.2', '')).toMatchObject({
      ok: true,
      value: { warnings: [{ code: 'booth-no-arbitrator', severity: 'warning' }] },
    });
  });

  test('a path of the key that booth cannot hold is told', () => {
    const deep = `/${'d'.repeat(70)}/booth.key`;
    expect(outcome(ring('192.0.2.1 192.0.2.2', '192.0.2.3', false, deep))).toEqual([
      '+config-too-long',
    ]);
  });
});

describe('enable-authfile', () => {
  test.each([
    [RING, `enable-authfile = yes\n${RING}`],
    [`# the ring\n\n${RING}`, `# the ring\n\nenable-authfile = yes\n${RING}`],
    [`${RING}enable-authfile = no\n`, `enable-authfile = yes\n${RING}`],
    ['# nothing', '# nothing\nenable-authfile = yes\n'],
  ])('is put in: %j', (before, after) => {
    expect(outcome(enableAuthFile(file(before)))).toBe(after);
  });

  test.each([
    [RING, RING],
    [`enable-authfile = yes\n${RING}enable-authfile="1" # x\n# end`, `${RING}# end`],
  ])('is taken out: %j', (before, after) => {
    expect(outcome(cleanEnableAuthFile(file(before)))).toBe(after);
  });
});

test.each([
  ['', null],
  ['authfile = ""\n', null],
  ['authfile = /a\nticket = T\nauthfile = "/b" # last\n', '/b'],
])('the key that %j names', (text, expected) => {
  const lines = readLines(bytesOf(text), path);
  expect(lines.ok ? authFileOf(lines.value) : 'unreadable').toBe(expected);
});

test.each([
  ['a b', 'a b'],
  ["it's", '"it\'s"'],
  ['say "x"', '\'say "x"\''],
  [`a "b" 'c'`, `a "b" 'c'`],
  [`"b" 'c'`, null],
  ['a\nb', null],
  ['', null],
])('%j is written %j', (value, written) => {
  expect(writtenValue(value)).toBe(written);
});
