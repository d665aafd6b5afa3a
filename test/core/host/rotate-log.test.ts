import {
  closeSync,
  existsSync,
  openSync,
  readFileSync,
  statSync,
  symlinkSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { rotateLog } from '../../../core/host/rotate-log.ts';
import { folderForThisTest } from '../../support/test-folder.ts';

async function logPath(): Promise<string> {
  const folder = await folderForThisTest('rotate');
  return join(folder.path, 'some.log');
}

test('a log is rotated beyond its limit, while its writer keeps it open', async () => {
  const path = await logPath();
  const writer = openSync(path, 'a', 0o600);
  const append = async (text: string) => {
    writeSync(writer, text);
    await rotateLog(path, 10);
    return [path, `${path}.1`].map((one) => existsSync(one) && readFileSync(one, 'utf8'));
  };
  expect(await append('first\n')).toEqual(['first\n', false]);
  expect(await append('second\n')).toEqual(['', 'first\nsecond\n']);
  expect(await append('third\n')).toEqual(['third\n', 'first\nsecond\n']);
  expect(await append(`${'x'.repeat(100)}\n`)).toEqual(['', `${'x'.repeat(19)}\n`]);
  expect(statSync(`${path}.1`).mode & 0o777).toBe(0o600);
  closeSync(writer);
});

test('a link is not followed', async () => {
  const path = await logPath();
  writeFileSync(`${path}.other`, 'a file of someone else');
  symlinkSync(`${path}.other`, path);
  await rotateLog(path, 10);
  expect(readFileSync(`${path}.other`, 'utf8')).toBe('a file of someone else');
});
