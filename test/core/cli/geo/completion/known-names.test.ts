import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { geo } from '../../../../../site/geo-with-kinds.ts';
import { readLine } from '../../../../../core/cli/terminal/read-line.ts';
import { hereOf } from '../../../../../core/cli/terminal/run-program.ts';
import { knownNames } from '../../../../../core/cli/geo/completion/known-names.ts';
import { folderForThisTest } from '../../../../support/test-folder.ts';

test('names are those that the command takes', async () => {
  const folder = await folderForThisTest('names');
  const config = join(folder.path, 'ring.conf');
  writeFileSync(config, 'site=192.0.2.11\nsite=192.0.2.12\narbitrator=192.0.2.13\nticket="db"\n');
  const cib = join(folder.path, 'cib.xml');
  writeFileSync(
    cib,
    '<cib><configuration><resources><primitive id="web"/><primitive id="off" class="stonith"/></resources></configuration></cib>',
  );
  const line = readLine(['-c', config, '-f', cib]);
  if (!line.ok) throw new Error(line.error.message);
  const { flags } = line.value;
  const namesOf = await knownNames({ program: geo, flags, ...hereOf(flags) });
  const names = (kind: string, command: string) => namesOf(kind, command, []);
  const sites = ['192.0.2.11', '192.0.2.12'];
  expect(names('ticket', 'booth ticket grant')).toEqual(['db']);
  expect(names('site', 'booth ticket grant')).toEqual([...sites, 'other']);
  expect(names('site', 'booth site drain')).toEqual(sites);
  expect(names('resource', 'resource disable')).toEqual(['web', 'off']);
  expect(names('fence device', 'stonith disable')).toEqual(['off']);
  expect(names('id', 'token delete')).toEqual([]);
  const formats = ['text', 'json'];
  expect(names('format', 'booth history')).toEqual([...formats, 'csv']);
  expect(names('format', 'constraint ticket config')).toEqual([...formats, 'cmd']);
  expect(names('format', 'constraint ticket add')).toEqual(formats);
});
