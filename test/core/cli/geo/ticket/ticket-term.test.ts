/** The fencing token of a site, and the example of the manual that refuses the writes of an earlier holder with it. */
import { chmodSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { beforeEach, describe, expect, test } from 'vitest';
import { assert } from '../../../../../core/base/assert.ts';
import { runCommand } from '../../../../support/run-command.ts';
import { folderForEachTest } from '../../../../support/test-folder.ts';
import { runGeo } from '../run-geo.ts';

const root = resolve(import.meta.dirname, '../../../../..');
const folder = folderForEachTest('term');
const at = (name: string): string => join(folder.path, name);

describe('geo booth ticket term', () => {
  const term = (ticket: string, ...more: readonly string[]) => {
    const place = ['-c', at('ring.conf'), '--state-dir', folder.path];
    return runGeo(['booth', 'ticket', 'term', ticket, ...place, ...more]);
  };

  beforeEach(() => {
    const lines = ['site = 127.0.0.1', 'ticket = "db"', 'ticket = "web"', 'ticket = "old"'];
    writeFileSync(at('ring.conf'), `${lines.join('\n')}\n  mode = manual\n`);
    writeFileSync(at('ring.local.conf'), 'cluster = embedded\n');
    const states = [
      '<ticket_state id="db" granted="true" owner="1" term="7"/>',
      // Its term may be that of the site that has it now.
      '<ticket_state id="web" granted="false" owner="2" term="9"/>',
      '<ticket_state id="old" granted="true" owner="1" term="1"/>',
    ];
    const status = `<status><tickets>${states.join('')}</tickets></status>`;
    writeFileSync(at('cib.xml'), `<cib epoch="1"><configuration/>${status}</cib>`, { mode: 0o600 });
  });

  test('prints the term in which this site holds the ticket', async () => {
    expect(await term('db')).toEqual({ code: 0, out: '7\n', err: '' });
    const json = await term('db', '--output-format', 'json');
    expect(JSON.parse(json.out)).toEqual({ ticket: 'db', term: 7 });
  });

  test.each([
    ['web', 'does not hold ticket "web"'],
    ['other', 'there is no ticket "other"'],
    ['old', 'is manual'],
  ])('never prints a term that would let this site write: %s', async (ticket, says) => {
    const { code, out, err } = await term(ticket);
    expect([code, out]).toEqual([1, '']);
    expect(err).toContain(says);
  });
});

test('the script of the manual accepts not one write of an earlier holder, however long that goes on', async () => {
  const page = readFileSync(join(root, 'docs/replication.md'), 'utf8');
  const [, block] = /`\/srv\/orders\/append`:\n\n((?: {4}.*\n)+)/.exec(page) ?? [];
  assert(block !== undefined, 'the manual has the script');
  const script = at('append');
  writeFileSync(script, block.replaceAll(/^ {4}/gm, '').replaceAll('/srv/orders', folder.path));
  chmodSync(script, 0o755);
  const write = async (term: number | string, input: string): Promise<boolean> =>
    (await runCommand(script, [String(term)], { input })).code === 0;
  const orders = (): string[] => readFileSync(at('orders'), 'utf8').split('\n').slice(0, -1);

  let [accepted, refused, isOver] = [0, 0, false];
  const earlier = (async () => {
    while (!isOver)
      if (await write(3, 'earlier\n')) accepted += 1;
      else refused += 1;
  })();
  while (accepted < 5) await write(3, 'earlier\n').then((isIn) => (accepted += Number(isIn)));
  expect(await write(4, '')).toBe(true);
  const taken = orders().length;
  for (let count = 0; count < 20; count += 1) expect(await write(4, 'later\n')).toBe(true);
  while (refused < 5) expect(await write(3, 'earlier\n')).toBe(false);
  isOver = true;
  await earlier;

  expect(orders().slice(taken)).toEqual(Array.from({ length: 20 }, () => 'later'));
  expect(orders().filter((line) => line === 'earlier')).toHaveLength(accepted);
  for (const nonsense of ['', 'x', '-1']) expect(await write(nonsense, 'earlier\n')).toBe(false);
});
