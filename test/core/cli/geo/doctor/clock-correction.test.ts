import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, test } from 'vitest';
import { clockCorrectionCheck } from '../../../../../core/cli/geo/doctor/clock-correction.ts';
import { folderForEachTest } from '../../../../support/test-folder.ts';

const folder = folderForEachTest('chrony');
beforeEach(() => {
  mkdirSync(join(folder.path, 'conf.d'));
});

function check(text: string) {
  const path = join(folder.path, 'chrony.conf');
  writeFileSync(path, text);
  return clockCorrectionCheck(['/no-such-file', path]);
}

test('without chrony there is nothing to check', () => {
  expect(clockCorrectionCheck(['/no-such-file'])).toEqual([]);
});

test.for([
  ['the default', 'pool ntp.example iburst\n# maxslewrate 500000\n', '8.3 %'],
  ['a lower rate', 'MaxSlewRate 500\n', '0.1 %'],
  ['the last one of two', 'maxslewrate 500000\nmaxslewrate 1000\n', '0.1 %'],
] as const)('%s is allowed', ([, text, rate]) => {
  expect(check(text)).toMatchObject([
    { severity: 'good', message: expect.stringContaining(`up to ${rate} faster`) as string },
  ]);
});

test.for([
  ['confdir', (at: string) => `confdir ${at}`],
  ['include', (at: string) => `include ${at}/*.conf`],
] as const)('a higher rate in a file that %s names is an error', ([, line]) => {
  writeFileSync(join(folder.path, 'conf.d', 'fast.conf'), 'maxslewrate 100000\n');
  writeFileSync(join(folder.path, 'conf.d', 'fast.conf.old'), 'maxslewrate 1\n');
  const file = join(folder.path, 'conf.d', 'fast.conf');
  expect(check(`${line(join(folder.path, 'conf.d'))}\n`)).toMatchObject([
    { severity: 'error', next: `set maxslewrate 83333 in ${file}, and restart chrony` },
  ]);
});
