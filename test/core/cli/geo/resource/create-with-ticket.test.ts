// geo resource create --ticket creates the resource and its constraint in one change.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { folderForThisTest } from '../../../../support/test-folder.ts';
import { runGeo } from '../run-geo.ts';

const base = readFileSync(join(import.meta.dirname, '../pcs/base.xml'), 'utf8');

async function create(words: string): Promise<{ code: number; cib: string }> {
  const folder = await folderForThisTest('create-with-ticket');
  const path = join(folder.path, 'cib.xml');
  writeFileSync(path, base);
  const line = `resource create web ocf:test:absent --force ${words} -f ${path}`;
  return { code: (await runGeo(line.split(' '))).code, cib: readFileSync(path, 'utf8') };
}

test.each([
  ['--ticket db', 'web', false],
  ['clone --ticket db', 'web-clone', false],
  ['promotable --ticket db', 'web-clone', true],
])('%s ties %s', async (words, resource, isPromotedOnly) => {
  const { code, cib } = await create(words);
  const [constraint = ''] = /<rsc_ticket [^>]*ticket="db"[^>]*>/.exec(cib) ?? [];
  expect([code, constraint]).toEqual([0, expect.stringContaining(`rsc="${resource}"`)]);
  expect(constraint.includes('rsc-role="Promoted"')).toBe(isPromotedOnly);
});

test('an invalid ticket name creates nothing', async () => {
  expect(await create('--ticket a:b')).toEqual({ code: 1, cib: base });
});
