/** What is tied to a ticket that this host's booth.conf lacks never runs: each way to tie it says so. */
import { copyFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { folderForAllTests } from '../../../../support/test-folder.ts';
import { runGeo } from '../run-geo.ts';

const folder = folderForAllTests('unknown-ticket');
const at = (name: string): string => join(folder.path, name);
const geo = (line: string) => runGeo(line.split(' '));
/** On the cluster of this host, which has no daemon: nothing is written. */
const here = (line: string) =>
  geo(`${line} --dry-run -c ${at('booth.conf')} --state-dir ${folder.path}`);
const warnings = (...tickets: readonly string[]): string =>
  tickets
    .map(
      (ticket) =>
        `Warning: ticket "${ticket}" is in no booth.conf of this host, so its resources do not run (known tickets: apacheticket, dbticket)${ticket === 'apachetiket' ? '; did you mean "apacheticket"?' : ''} [edit-unknown]\n`,
    )
    .join('');

beforeAll(() => {
  copyFileSync(join(import.meta.dirname, '../pcs/base.xml'), at('cib.xml'));
  const members = 'site = 192.0.2.1\nsite = 192.0.2.2\narbitrator = 192.0.2.3\n';
  writeFileSync(at('booth.conf'), `${members}ticket = "apacheticket"\nticket = "dbticket"\n`);
});

test.each([
  ['constraint ticket add apachetiket a', ['apachetiket']],
  ['constraint ticket add apacheticket a', []],

  ['constraint ticket add db/eu a', ['db/eu']],
  ['constraint ticket set a b setoptions ticket=db/eu', ['db/eu']],
  ['constraint ticket set a b setoptions ticket=apachetiket', ['apachetiket']],
  ['constraint ticket set a b setoptions ticket=dbticket', []],
])('%s', async (line, unknown) => {
  expect(await here(line)).toMatchObject({ code: 0, err: warnings(...unknown) });
});

test('resource create --ticket', async () => {
  const create = (ticket: string) =>
    here(`resource create new ocf:test:absent --force --ticket ${ticket}`);
  expect((await create('apachetiket')).err).toContain(warnings('apachetiket'));
  expect((await create('apacheticket')).err).not.toContain('edit-unknown');
});

test('a file is changed in silence, for it may be for another ring; cib-push tells', async () => {
  const copy = at('new.xml');
  copyFileSync(at('cib.xml'), copy);
  for (const words of ['add apachetiket a', 'add apacheticket b', 'set a b setoptions ticket=x']) {
    const code = 0;
    expect(await geo(`-f ${copy} constraint ticket ${words}`)).toMatchObject({ code, err: '' });
  }
  const pushed = await here(`cluster cib-push ${copy}`);
  expect(pushed).toMatchObject({ code: 0, err: warnings('apachetiket', 'x') });
});

test('who reads a cluster beside its booth.conf tells, and rings beside it count too', async () => {
  const state = at('state');
  mkdirSync(state);
  copyFileSync(at('cib.xml'), join(state, 'cib.xml'));
  for (const ticket of ['apachetiket', 'of-another-ring']) {
    const words = `constraint ticket add ${ticket} a --state-dir ${state} -c ${at('booth.conf')}`;
    expect(await geo(words)).toMatchObject({ code: 0 });
  }
  writeFileSync(at('booth.local.conf'), `cluster = embedded\nstate-dir = ${state}\n`);
  writeFileSync(
    at('other.conf'),
    'site = 192.0.2.1\nsite = 192.0.2.2\nticket = "of-another-ring"\n',
  );
  const ring = `-c ${at('booth.conf')}`;
  const told = /ticket "([^"]+)" is in no booth\.conf/g;
  for (const line of ['check', 'status', `status -f ${join(state, 'cib.xml')}`]) {
    const { err, out } = await geo(`${line} ${ring}`);
    const unknown = [...`${err}${out}`.matchAll(told)].map(([, ticket]) => ticket);
    expect(unknown, line).toEqual(['apachetiket']);
  }
  // Without a ring it may be of any.
  expect((await geo(`status -f ${join(state, 'cib.xml')}`)).err).toBe('');
});
