import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';

const SCRIPT = 'site/agents/postgres';
const namesIn = (text: string, pattern: RegExp) =>
  [...text.matchAll(pattern)].map(([, name]) => name);

test('the script of the agent notices a change of any parameter that it declares', () => {
  const metadata = execFileSync(SCRIPT, ['meta-data'], { encoding: 'utf8' });
  const declared = namesIn(metadata, /<parameter name="(\w+)"/g);
  expect(declared).toContain('max_lag');
  expect(namesIn(readFileSync(SCRIPT, 'utf8'), /\$\{OCF_RESKEY_(\w+)-\}/g)).toEqual(declared);
});
