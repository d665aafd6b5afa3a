/** The JSON Schema for editors is made from the schema that the reader uses. Run with UPDATE=1 to write it. */
import { readFileSync, writeFileSync } from 'node:fs';
import { Check } from 'typebox/schema';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { readRingDescription } from '../../../core/apply/file/read-file.ts';
import { ringFileSchema } from '../../../core/apply/file/schema.ts';
import { yamlOf } from '../../interop/chapter/typed-pages.ts';
import { kinds } from './described.ts';

/** An editor takes `10` for a number and an empty value for null, where the reader sees text. */
function forEditors(key, value) {
  if (key === 'type')
    return value === 'string' ? ['string', 'number', 'boolean', 'null'] : [value, 'null'];
  return key === 'keep' ? { description: value.description, enum: [true, 'true'] } : value;
}

const path = 'docs/ring.schema.json';
const text = `${JSON.stringify({ $schema: 'http://json-schema.org/draft-07/schema#', ...ringFileSchema(kinds) }, forEditors, 1)}\n`;

test('the shipped schema is current', () => {
  if (process.env['UPDATE']) writeFileSync(path, text);
  expect(readFileSync(path, 'utf8')).toBe(text);
});

test.each([
  'getting-started.md',
  'ring-file.md',
  'examples/apache.yaml',
  'examples/mariadb.yaml',
  'examples/nginx.yaml',
  'examples/postgresql.yaml',
])('an editor and the reader agree about %s', (name) => {
  const right = name.endsWith('.md')
    ? yamlOf(`docs/${name}`)
    : readFileSync(`docs/${name}`, 'utf8');
  const verdicts = (file) => [
    Check(JSON.parse(text), parse(file)),
    readRingDescription(Buffer.from(file), name, kinds).ok,
  ];
  expect(verdicts(right)).toEqual([true, true]);
  expect(verdicts(right.replace('start-at', 'start'))).toEqual([false, false]);
});
