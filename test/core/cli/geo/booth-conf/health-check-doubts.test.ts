import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { folderForAllTests } from '../../../../support/test-folder.ts';
import { geoText } from '../run-geo.ts';

const folder = folderForAllTests('health-check');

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
  const { code, text } = await geoText(['check', '-c', path]);
  expect(text).toMatch(expected);
  expect(code).toBe(0);
});
