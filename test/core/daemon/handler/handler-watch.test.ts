/** What is known of a handler before it is needed, with real programs. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { handlerWatch, type HandlerWatch } from '../../../../core/daemon/handler/handler-watch.ts';
import type { HandlerExit, HandlerRun } from '../../../../core/ring/member/ports.ts';
import { waitUntil } from '../../../support/wait-until.ts';
import { folderForEachTest } from '../../../support/test-folder.ts';

const folder = folderForEachTest('handler-watch');
let watch: HandlerWatch;
let allowed: readonly string[];
beforeEach(() => {
  allowed = [];
  watch = handlerWatch({ graceMs: 200, mayTry: (ticket) => allowed.includes(ticket) });
});
afterEach(async () => {
  await watch.close();
});

function handler(script: string): HandlerRun {
  const path = join(folder.path, 'handler');
  const asked = `echo "\${GEOBOOTH_DRY_RUN:-real}" >> ${join(folder.path, 'asked')}`;
  writeFileSync(path, `#!/bin/sh\n${asked}\n${script}\n`, { mode: 0o755 });
  return { ticket: 'db', handler: { path, args: [] }, environment: { BOOTH_TICKET: 'db' } };
}
const asked = (): string => readFileSync(join(folder.path, 'asked'), 'utf8');
const start = (run: HandlerRun): Promise<HandlerExit> =>
  new Promise((resolve) => {
    watch.start(run, resolve);
  });

test('asks once, as a dry run, and tells output and exit code', async () => {
  const run = handler('echo the disk is full; exit 3');
  expect(watch.refusal(run)).toBeNull();
  const refusal = await waitUntil('the answer', () => watch.refusal(run));
  expect(refusal).toContain('failed with exit code 3: the disk is full');
  expect(watch.refusal(run)).toBe(refusal);
  expect(asked()).toBe('1\n');
});

test('a run that counts does not wait for a dry one, and its answer is the one that is known', async () => {
  const run = handler('[ -n "$GEOBOOTH_DRY_RUN" ] && exec sleep 60; exit 0');
  watch.refusal(run);
  await waitUntil('the dry run', () => asked() === '1\n');
  expect(await start(run)).toEqual({ code: 0, detail: '' });
  expect(watch.refusal(run)).toBeNull();
  expect(asked()).toBe('1\nreal\n');
});

test('one that does not know of dry runs is asked where the operator allows it', async () => {
  const path = join(folder.path, 'looks');
  writeFileSync(path, '#!/bin/sh\necho no; exit 1\n', { mode: 0o755 });
  const run = { ticket: 'db', handler: { path, args: [] }, environment: {} };
  expect([watch.refusal(run), watch.isUnknown(run)]).toEqual([null, true]);
  allowed = ['db'];
  expect(watch.isUnknown(run)).toBe(false);
  expect(await waitUntil('the answer', () => watch.refusal(run))).toContain(
    'failed with exit code 1: no',
  );
});

test('one that does not know of dry runs is never asked', async () => {
  const path = join(folder.path, 'promotes');
  const promoted = join(folder.path, 'promoted');
  writeFileSync(path, `#!/bin/sh\n: > ${promoted}\n`, { mode: 0o755 });
  const run = { ticket: 'db', handler: { path, args: [] }, environment: {} };
  expect(watch.refusal(run)).toBeNull();
  expect(watch.isUnknown(run)).toBe(true);
  const other = handler('exit 3');
  expect(watch.isUnknown({ ...other, ticket: 'other' })).toBe(false);
  // Had the first been asked, this one would have to wait for it.
  expect(watch.refusal({ ...other, ticket: 'other' })).toBeNull();
  await waitUntil('the answer', () => watch.refusal({ ...other, ticket: 'other' }));
  expect(existsSync(promoted)).toBe(false);
  // Once it had to run its answer is known.
  await start(run);
  expect(watch.isUnknown(run)).toBe(false);
});
