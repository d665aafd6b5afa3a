/** What `geo booth ticket explain` says where no daemon can be asked. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { geoProgram } from '../../../../../site/geo-with-kinds.ts';
import { makeTemporaryDirectory } from '../../../../support/temporary-directory.ts';

test('names a missing booth.conf, else the daemon that does not run', async () => {
  const folder = await makeTemporaryDirectory('explain');
  const path = join(folder.path, 'ring.conf');
  const explain = async (): Promise<string> => {
    let err = '';
    const out = { isWatched: false, isOutWatched: false, out: () => undefined };
    const words = ['booth', 'ticket', 'explain', 't', '-c', path];
    const code = await geoProgram(words, { ...out, err: (part) => void (err += part) });
    expect(code).toBe(1);
    return err;
  };
  expect(await explain()).toContain(`${path} does not exist`);
  writeFileSync(path, 'site = 192.0.2.1\nsite = 192.0.2.2\nticket = "t"\n');
  expect(await explain()).toContain('no daemon answers at');
  await folder.remove();
});
