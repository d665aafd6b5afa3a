import fc from 'fast-check';
import { expect, test } from 'vitest';
import { yamlText } from '../../../core/apply/file/write-yaml.ts';
import { LYON, MEMBERS, PARIS, read, wanted } from './described.ts';

const resource = (lines: string) =>
  `${MEMBERS}tickets:\n  web:\n    resources:\n      - name: a\n        agent: x\n        ${lines}\n`;
const first = (text, site = 0) => wanted(text).members[site].site.resources[0];

test.each([
  'no',
  'NO',
  '010',
  '1.10',
  '0x1F',
  '1e3',
  'null',
  '~',
  '12:30',
  '2026-01-01',
  '+1',
  '.inf',
  '99999999999999999999',
])('%s stays as it was typed', (value) => {
  expect(first(resource(`parameters: { p: ${value} }`)).parameters.values).toEqual({ p: value });
});

test('JSON with tabs is read like YAML', () => {
  const text = JSON.stringify(
    {
      sites: { paris: PARIS, lyon: LYON },
      tickets: { web: { resources: [{ name: 'a', agent: 'x', parameters: { p: 7, q: true } }] } },
    },
    null,
    '\t',
  );
  expect(first(text.replace(': 7', ': 1.10')).parameters.values).toEqual({ p: '1.10', q: 'true' });
});

test.each([
  ['a byte-order mark', (text) => `\ufeff${text}`],
  ['Windows line ends', (text) => text.replaceAll('\n', '\r\n')],
  ['carriage returns', (text) => text.replaceAll('\n', '\r')],
  ['UTF-16', (text) => Buffer.from(`\ufeff${text}`, 'utf16le')],
])('a file with %s gives the same result', (_, convert) => {
  const text = resource('parameters: { p: é }');
  expect(wanted(convert(text))).toEqual(wanted(text));
});

const bomb = `x-0: &a0 [a, a]\n${Array.from({ length: 40 }, (_, n) => `x-${n + 1}: &a${n + 1} [*a${n}, *a${n}]\n`).join('')}`;

test.each([
  ['a misspelled key', resource('parametres: {}'), 'apply-unknown-key', 8, 'parameters?'],
  ['a word of crmsh', resource('params: {}'), 'apply-unknown-key', 8, 'parameters?'],
  ['a misspelled site', resource('at: { lion: {} }'), 'apply-unknown-key', 8, 'lyon?'],
  ['a repeated key', resource('agent: y'), 'apply-duplicate', 8, 'line 7'],
  ['a repeated key in JSON', '{"sites": {},\n"sites": {}}', 'apply-duplicate', 2, 'sites'],
  [
    'a repeated resource',
    `${resource('')}      - { name: a, agent: x }`,
    'apply-duplicate',
    9,
    '"a"',
  ],
  [
    'a comma without quotes',
    resource('parameters: { options: ro,noatime }'),
    'apply-syntax',
    8,
    'noatime',
  ],
  ['a template of Ansible', resource('parameters: { p: {{ x }} }'), 'apply-syntax', 8, 'quotes'],
  ['a tag', resource('parameters: { p: !vault x }'), 'apply-syntax', 8, '!vault'],
  ['a control character', resource('parameters: { p: "a\\0b" }'), 'apply-syntax', 8, 'control'],
  ['Latin-1', Buffer.from(resource('meta: { p: é }'), 'latin1'), 'apply-syntax', 8, 'UTF-8'],
  ['a no-break space', 'sites:\n  a:\u00a0192.0.2.1\n  b: 192.0.2.2', 'apply-syntax', 2, 'U+00A0'],
  ['a Markdown fence', `\`\`\`yaml\n${MEMBERS}\`\`\``, 'apply-syntax', 1, 'Markdown'],
  [
    'a merge conflict',
    `${MEMBERS}<<<<<<< HEAD\nignore: a\n=======\nignore: b\n>>>>>>> topic\n`,
    'apply-syntax',
    3,
    'merge conflict',
  ],
  ['the rest of a conflict', `${MEMBERS}>>>>>>> 1a2b (fix: x)\n`, 'apply-syntax', 3, 'conflict'],
  ['a second document', `${MEMBERS}---\na: b`, 'apply-syntax', 3, 'document'],
  [
    'a missing secret',
    resource('parameters: { p: { file: other } }'),
    'apply-secret',
    8,
    'missing',
  ],
  ['a later resource in after', resource('after: b'), 'apply-value', 8, '"b"'],
  ['an empty file', '', 'apply-value', 1, 'sites'],
  [
    'failover beside expire',
    `${MEMBERS}tickets: { web: { failover: 9s, expire: 9 } }`,
    'apply-value',
    3,
    'expire',
  ],
  [
    'an arbitrator in start-at',
    `${MEMBERS}tickets: { web: { start-at: cloud } }`,
    'apply-value',
    3,
    'paris',
  ],
  [
    'a line break in an option',
    `${MEMBERS}tickets: { web: { mode: "manual\\nport = 1" } }`,
    'invalid-option-value',
    3,
    'mode',
  ],
  [
    'an invalid setting',
    `${MEMBERS}settings: { check-listen: x }`,
    'local-setting-invalid',
    3,
    'port',
  ],
  ['an alias of itself', `${MEMBERS}x-a: &a [*a]`, 'apply-syntax', 3, 'anchor'],
  ['aliases that multiply', bomb, 'apply-limit', 15, '100000'],
  ['deep nesting', `x-a: ${'['.repeat(99)}${']'.repeat(99)}`, 'apply-limit', 1, '32'],
])('%s is refused with its line', (_, text, ...[code, line, hint]) => {
  expect(read(text).error).toMatchObject([
    { code, where: { file: 'ring.yaml', line }, message: expect.stringContaining(hint) },
  ]);
});

test('a site overrides single values, and anchors are merged', () => {
  const text = `x-usual: &usual { p: 1, q: 2 }\n${resource('parameters: { <<: *usual, q: 3 }\n        operations: { monitor: { interval: 5s, timeout: 9s } }\n        at: { lyon: { parameters: { p: 4 }, operations: { monitor: { timeout: 1s } } } }')}`;
  expect(first(text).parameters.values).toEqual({ p: '1', q: '3' });
  expect(first(text, 1)).toMatchObject({
    parameters: { values: { p: '4', q: '3' } },
    operations: { monitor: [{ interval: '5s', timeout: '1s' }] },
  });
});

test('settings name sites, and times have any unit', () => {
  const file = wanted(
    `${MEMBERS}tickets: { web: { expire: 2min, timeout: 1.5s } }\nsettings: { failover-sites: web lyon paris, move-on-failure: false }`,
  );
  expect(file.tickets[0].options).toEqual([
    ['expire', '120'],
    ['timeout', '1500ms'],
  ]);
  expect(file.members[0].site.settings.values).toEqual({
    'failover-sites': `web ${LYON} ${PARIS}`,
    'move-on-failure': 'off',
  });
});

test('any text that is written is read back', () => {
  const texts = fc.string({
    unit: fc.constantFrom(...' \n\t#:-"\'\\{}[],&*!|>%@`01.eé😀', 'no', 'true', 'null'),
  });
  fc.assert(
    fc.property(texts, (p) => {
      const text = yamlText(
        { tickets: { web: { resources: [{ name: 'a', agent: 'x', parameters: { p } }] } } },
        [p],
      );
      expect(first(MEMBERS + text).parameters.values).toEqual({ p });
    }),
  );
});

test('a damaged file gives problems, and never an exception', () => {
  const text = resource('parameters: &p { p: [a, b], q: "c" }\n        meta: *p');
  fc.assert(
    fc.property(
      fc.nat(text.length),
      fc.nat(9),
      fc.string({ unit: fc.constantFrom(...' \n:-?[]{},&*!|"a') }),
      (at, cut, put) => {
        const file = read(text.slice(0, at) + put + text.slice(at + cut));
        expect(file.ok || file.error[0].where.line > 0).toBe(true);
      },
    ),
  );
});
