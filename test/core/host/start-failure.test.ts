import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readBounded } from '../../../core/host/owned-files.ts';
import { errnoCode } from '../../../core/host/errno.ts';
import { startFailure } from '../../../core/host/start-failure.ts';
import { folderForThisTest } from '../../support/test-folder.ts';

test.each([
  ['#!/bin/sh\n', 0o644, 'chmod +x'],
  ['#!/bin/sh\r\n', 0o755, 'Windows'],
  ['#! /no/python -u\n', 0o755, '/no/python'],
])('a script %j with mode %d is explained by "%s"', async (text, mode, cause) => {
  const folder = await folderForThisTest('start');
  const path = join(folder.path, 'handler');
  writeFileSync(path, text, { mode });
  expect(startFailure(path, errnoCode(spawnSync(path).error))).toContain(cause);
});

test.each([
  ['\u00a0', 'U+00A0'],
  ['\u200b', 'U+200B'],
])('a missing file whose path begins with %j names that character', (character, name) => {
  expect(readBounded(`${character}/etc/passwd`, { bytesMax: 1 })).toMatchObject({
    error: { message: expect.stringContaining(name) },
  });
});
