import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import {
  makeTemporaryDirectory,
  type TemporaryDirectory,
} from '../../../../support/temporary-directory.ts';
import { geo } from '../run-geo.ts';

let folder: TemporaryDirectory;
beforeAll(async () => void (folder = await makeTemporaryDirectory('health-check')));
afterAll(() => folder.remove());

test.each([
  ['HERE/gone', /does not exist on this host\. Install it/],
  ['HERE', /is not a file/],
  ['HERE/ring.conf', /is not executable/],
  ["/bin/sh -c 'test -d /srv'", /gets 'test as one argument.*script/],
  ['/bin/sh -c true', /^(?!.*health-check-unusable)/s],
])('geo check of health-check = 2 5 %s', async (command, expected) => {
  const path = join(folder.path, 'ring.conf');
  writeFileSync(path, 'site = 192.0.2.1\nsite = 192.0.2.2\narbitrator = 192.0.2.3\nticket = "t"\n');
  const line = `health-check = 2 5 ${command.replace('HERE', folder.path)}\n`;
  writeFileSync(join(folder.path, 'ring.local.conf'), line);
  const { code, text } = await geo(['check', '-c', path]);
  expect(text).toMatch(expected);
  expect(code).toBe(0);
});
