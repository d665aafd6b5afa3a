/** `PUT /config` with a key: both files, or neither, whatever the disk does. */
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { buildApp, type App } from '../../../../core/daemon/http/app.ts';
import { configFiles } from '../../../../core/daemon/http/config-files.ts';
import * as ringFiles from '../../../../core/client/here/ring-files.ts';
import { refuseCopies } from '../../../support/no-copies.ts';
import { apiWorld, type PlayedWorld } from './api-world.ts';

/** The new key is written, but the disk has no room for the old one any more. */
function failNextUndo(): void {
  const { placeKey } = ringFiles;
  const undo = () => Promise.reject(new Error('no space left on device'));
  const spy = vi.spyOn(ringFiles, 'placeKey').mockImplementationOnce(async (path, key) => {
    const placed = await placeKey(path, key);
    return placed.ok ? { ok: true, value: { ...placed.value, undo } } : placed;
  });
  onTestFinished(() => spy.mockRestore());
}

let world: PlayedWorld;
let app: App;
beforeEach(async () => {
  world = apiWorld();
  app = await buildApp(world.api);
});
afterEach(async () => {
  await app.close();
  world.close();
});

const text = 'site = 10.0.0.1\nsite = 10.0.0.2\narbitrator = 10.0.0.3\nticket = "new"\n';
const push = async (key: string, host: App = app) => {
  const sent = { name: 'booth.key', data: Buffer.from(key).toString('base64') };
  const payload = { text, key: sent };
  const reply = await host.inject({ method: 'PUT', url: '/config', payload });
  return { status: reply.statusCode, body: reply.json<{ code?: string; findings?: unknown[] }>() };
};

test('where booth.conf cannot be written the old key comes back, or it is told; later ones are taken', async () => {
  const key = join(world.folder, 'booth.key');
  writeFileSync(key, 'the first key', { mode: 0o600 });
  const makeRoom = refuseCopies(join(world.folder, 'booth.conf'));
  expect(await push('the second key')).toMatchObject({
    status: 503,
    body: { code: 'config-write' },
  });
  expect(readFileSync(key, 'utf8')).toBe('the first key');

  failNextUndo();
  const { status, body } = await push('the second key');
  expect(status).toBe(503);
  expect(JSON.stringify(body.findings)).toContain('the old key cannot be restored');

  makeRoom();
  expect(await push('the third key')).toMatchObject({ status: 200, body: { isChanged: true } });
  expect(readFileSync(key, 'utf8')).toBe('the third key');

  // What an earlier push has replaced is not lost with the next one.
  const before = readFileSync(join(world.folder, 'booth.conf'), 'utf8');
  const payload = { text: `${text}ticket = "newer"\n` };
  const copies = [];
  for (const sent of [payload, { text }]) {
    const reply = await app.inject({ method: 'PUT', url: '/config', payload: sent });
    copies.push(readFileSync(reply.json<{ backup: string }>().backup, 'utf8'));
  }
  expect(copies).toEqual([before, payload.text]);
});

test('comments that are not UTF-8 arrive as the same bytes', async () => {
  const path = join(world.folder, 'booth.conf');
  const config = configFiles({ path, name: 'booth' }, null, () => null);
  const bytes = Buffer.from(`# B\u00fcro\n${readFileSync(path, 'latin1')}`, 'latin1');
  writeFileSync(path, bytes);
  const host = await buildApp({ ...world.api, config });
  const { text } = (await host.inject('/config')).json<{ text: string }>();
  writeFileSync(path, '');
  const reply = await host.inject({ method: 'PUT', url: '/config', payload: { text } });
  expect([reply.statusCode, readFileSync(path)]).toEqual([200, bytes]);
  await host.close();
});

test('a host without the folder gets it; a key that cannot be written is no fault of who sent it', async () => {
  const path = join(world.folder, 'etc/booth/booth.conf');
  const config = configFiles({ path, name: 'booth' }, null, () => null);
  const fresh = await buildApp({ ...world.api, config });
  expect(await push('the first key', fresh)).toMatchObject({ status: 200 });
  const key = join(dirname(path), 'booth.key');
  expect(existsSync(key)).toBe(true);
  rmSync(key);
  mkdirSync(key);
  expect(await push('the second key', fresh)).toMatchObject({
    status: 503,
    body: { code: 'file-io-error' },
  });
  await fresh.close();
});
