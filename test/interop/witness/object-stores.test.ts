/** Tests the witness client and its probe against real object stores on loopback. */
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { connect } from 'node:net';
import { once } from 'node:events';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { withStore } from '../../../core/client/witness/open-store.ts';
import { probeStore } from '../../../core/client/witness/probe.ts';
import type { Profile } from '../../../core/client/witness/profiles.ts';
import { settingsOf } from '../../../core/client/witness/settings.ts';
import {
  ACCOUNT,
  BUCKET,
  KEYS,
  READ_ONLY_KEYS,
  azuriteLine,
  sasToken,
  seaweedLine,
  signedCurl,
} from '../../lab/object-stores.ts';
import { startProcess, type BackgroundProcess } from '../../support/background-process.ts';
import { storePrograms } from '../../support/machine.ts';
import { describeWith } from '../../support/requirements.ts';
import { runOrThrow } from '../../support/run-command.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { folderForAllTests } from '../../support/test-folder.ts';

const address = '127.0.229.1';
/** Below the ports that other tests draw. */
const ports = { seaweed: 18_300, oldSeaweed: 18_320, azurite: 18_340, proxy: 18_360 };
const keys = { aws_access_key_id: KEYS.id, aws_secret_access_key: KEYS.secret };
const DAY_MS = 86_400_000;
const bucket = (port: number): string => `http://${address}:${String(port)}/${BUCKET}`;
const container = `http://${address}:${String(ports.azurite)}/${ACCOUNT}/ring`;
const s3 = { url: `${bucket(ports.seaweed)}/some/key`, ...keys };
const azure = { url: `${container}/key`, sas_token: sasToken('rcw', Date.now() + DAY_MS) };
const limitMs = 20_000;

function use<T>(profile: Profile, action: Parameters<typeof withStore<T>>[1]): Promise<T> {
  const settings = settingsOf(profile);
  if (!settings.ok) throw new Error(settings.error);
  return withStore(settings.value, action);
}
const read = (profile: Profile) => use(profile, (store) => store.get({ known: null, limitMs }));

describeWith(['linux', 'object-stores'], 'real object stores', () => {
  const servers: BackgroundProcess[] = [];
  const directory = folderForAllTests('stores');

  async function start(
    name: keyof typeof ports,
    line: typeof azuriteLine,
    create: readonly string[],
  ) {
    const folder = join(directory.path, name);
    mkdirSync(folder);
    const [program = '', ...args] = line({ folder, address, port: ports[name] });
    servers.push(await startProcess(program, args, { cwd: folder, env: { TMPDIR: folder } }));
    await waitUntil(name, () => runOrThrow('curl', create.slice(1)), {
      timeoutMs: 120_000,
      everyMs: 500,
    });
  }

  beforeAll(async () => {
    const createContainer = `${container}?restype=container&${azure.sas_token}`;
    const emptyPut = ['curl', '-fsS', '--noproxy', '*', '-X', 'PUT', '-d', ''];
    await Promise.all([
      start('seaweed', seaweedLine, signedCurl('PUT', bucket(ports.seaweed))),
      start(
        'oldSeaweed',
        (place) => seaweedLine(place, { program: storePrograms.oldSeaweed }),
        signedCurl('PUT', bucket(ports.oldSeaweed)),
      ),
      start('azurite', azuriteLine, [...emptyPut, createContainer]),
    ]);
  });
  afterAll(async () => {
    await Promise.all(servers.map((server) => server.kill()));
    for (const [index, part] of ['s3', 'master', 'volume', 'filer'].entries())
      rmSync(`/tmp/seaweedfs-${part}-grpc-${String(ports.seaweed + 4 + index)}.sock`, {
        force: true,
      });
  });

  test.each([
    ['SeaweedFS', s3],
    ['Azurite', azure],
  ])('%s enforces conditional requests, and passes two concurrent probes', async (_, profile) => {
    expect(await Promise.all([use(profile, probeStore), use(profile, probeStore)])).toEqual([
      null,
      null,
    ]);
    await use(profile, async (store) => {
      const put = (text: string, version: string | null) => store.put({ text, version, limitMs });
      expect(await store.get({ known: null, limitMs })).toMatchObject({
        error: { code: 'witness-deleted' },
      });
      const created = await put('ä one', null);
      const version = created.ok ? created.value : null;
      expect(await put('two', null)).toEqual({ ok: true, value: null });
      expect(await store.get({ known: null, limitMs })).toMatchObject({
        value: { text: 'ä one', version },
      });
      expect(await store.get({ known: version, limitMs })).toEqual({ ok: true, value: null });
      expect(await put('three', version)).toEqual({
        ok: true,
        value: expect.any(String) as string,
      });
      expect(await put('four', version)).toEqual({ ok: true, value: null });
    });
  });

  test('the probe refuses SeaweedFS 4.09, whose racing writes all succeed', async () => {
    const trouble = await use({ url: `${bucket(ports.oldSeaweed)}/key`, ...keys }, probeStore);
    expect(trouble?.code).toBe('witness-unsafe');
    expect(trouble?.message).toMatch(/accepted [234] simultaneous writes with the same ETag/);
  });

  test.each([
    [
      'a wrong secret',
      { ...s3, aws_secret_access_key: 'wrong' },
      'witness-denied',
      'SignatureDoesNotMatch',
    ],
    [
      'an unknown key',
      { ...s3, aws_access_key_id: 'NOBODY' },
      'witness-denied',
      'InvalidAccessKeyId',
    ],
    [
      'a read-only key',
      { ...s3, aws_access_key_id: READ_ONLY_KEYS.id, aws_secret_access_key: READ_ONLY_KEYS.secret },
      'witness-denied',
      'to write',
    ],
    [
      'a read-only token',
      { ...azure, sas_token: sasToken('r', Date.now() + DAY_MS) },
      'witness-denied',
      'to write',
    ],
    [
      'an expired token',
      { ...azure, sas_token: sasToken('rcw', Date.now() - DAY_MS) },
      'witness-expired',
      'expired at',
    ],
    [
      'a missing container',
      { ...azure, url: `${container}-gone/key` },
      'witness-deleted',
      'the bucket of',
    ],
    [
      'a closed port',
      { ...s3, url: `${bucket(ports.proxy + 1)}/key` },
      'witness-unreachable',
      'ECONNREFUSED',
    ],
  ])('%s is reported without revealing a secret', async (_, profile, code, cause) => {
    const trouble = await use(profile, probeStore);
    expect(trouble).toMatchObject({ code, message: expect.stringContaining(cause) as string });
    expect(trouble?.message).not.toMatch(/sig=|EXAMPLE/);
  });

  test('credential_process supplies the keys', async () => {
    const program = join(directory.path, 'print keys');
    const printed = { Version: 1, AccessKeyId: KEYS.id, SecretAccessKey: KEYS.secret };
    writeFileSync(program, `#!/bin/sh\n[ "$1" = ring ] && echo '${JSON.stringify(printed)}'\n`, {
      mode: 0o700,
    });
    expect(
      await use({ url: s3.url, credential_process: `"${program}" ring` }, (store) =>
        probeStore(store, 1),
      ),
    ).toBeNull();
    expect(await read({ url: s3.url, credential_process: `"${program}" other` })).toMatchObject({
      error: { code: 'witness-denied', message: expect.stringContaining('exit code 1') as string },
    });
  });

  test('credential_process supplies a SAS token', async () => {
    const profile = { url: `${container}/printed`, credential_process: `echo ${azure.sas_token}` };
    expect(await use(profile, (store) => probeStore(store, 1))).toBeNull();
  });

  test('requests go through the proxy', async () => {
    const tunnels: (string | undefined)[] = [];
    const proxy = createServer().on('connect', ({ url }, client) => {
      tunnels.push(url);
      const server = connect(ports.seaweed, address, () => client.write('HTTP/1.1 200 OK\r\n\r\n'));
      for (const socket of [client, server]) socket.on('error', () => undefined);
      client.pipe(server).pipe(client);
    });
    await once(proxy.listen(ports.proxy, address), 'listening');
    const found = await read({
      ...s3,
      url: `${s3.url}-missing`,
      proxy: `http://${address}:${String(ports.proxy)}`,
    });
    proxy.close();
    expect(found).toMatchObject({ error: { code: 'witness-deleted' } });
    expect(tunnels).toEqual([`${address}:${String(ports.seaweed)}`]);
  });
});
