/** What `geo booth ticket explain` says where no daemon can be asked. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { folderForThisTest } from '../../../../support/test-folder.ts';
import { runGeo } from '../run-geo.ts';

test('names a missing booth.conf, else the daemon that does not run', async () => {
  const folder = await folderForThisTest('explain');
  const path = join(folder.path, 'ring.conf');
  const explain = async (): Promise<string> => {
    const { code, err } = await runGeo(['booth', 'ticket', 'explain', 't', '-c', path]);
    expect(code).toBe(1);
    return err;
  };
  expect(await explain()).toContain(`${path} does not exist`);
  writeFileSync(path, 'site = 192.0.2.1\nsite = 192.0.2.2\nticket = "t"\n');
  expect(await explain()).toContain('no daemon answers at');
});
