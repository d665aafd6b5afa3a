/** A support bundle of a host with planted secrets, large logs and links. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, symlinkSync, utimesSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { TEXT_BYTES_MAX } from '../../../../../core/cli/geo/support-bundle/collect-logs.ts';
import { bundleOf } from '../../../../../core/cli/geo/support-bundle/support-bundle.ts';
import { resolveHere } from '../../../../../core/client/here/here.ts';
import { readXml } from '../../../../../core/cluster/xml/read.ts';
import { stateFiles } from '../../../../../core/host/state-files.ts';
import { postgresOperations } from '../../../../../site/data/postgres/commands/data-operations.ts';
import { folderForThisTest } from '../../../../support/test-folder.ts';

const KEEPER_LOG = 'postgres-1-data/keeper.log';

async function makeHost() {
  const { path: root } = await folderForThisTest('report');
  const path = (name: string): string => join(root, name);
  const write = (name: string, content: string | Uint8Array): void => {
    mkdirSync(dirname(path(name)), { recursive: true });
    writeFileSync(path(name), content, { mode: 0o600 });
  };
  write(
    'ring.conf',
    `authfile = ${path('ring.key')}\nsite = 127.0.0.1\nsite = 127.0.0.2\narbitrator = 127.0.0.3\nticket = db\n`,
  );
  write(
    'ring.local.conf',
    `cluster = embedded\nwebhook = https://example.com/PLANTED-hook\nwebhook-secret = ${path('signing')}\n`,
  );
  write(
    'state/postgres/db.json',
    JSON.stringify({
      pgdata: path('data'),
      offer: { password: 'PLANTED-record', key: 'PLANTED-notes' },
      keyring: { others: [{ password: 'PLANTED-spare' }] },
    }),
  );
  write('data.geobooth/pgpass', '*:*:*:geobooth:PLANTED-replication\n');
  const report = async () => {
    if (process.getuid?.() === 0) execFileSync('chown', ['-hR', '65534', path('data.geobooth')]);
    const here = resolveHere({
      configPath: path('ring.conf'),
      self: null,
      stateDir: path('state'),
    });
    const { files, omitted } = await bundleOf(here, [], [postgresOperations]);
    const texts = Object.fromEntries(
      files.map(({ name, bytes }) => [
        name.replace('geobooth-report/', ''),
        Buffer.from(bytes).toString(),
      ]),
    );
    expect(
      Object.values(texts)
        .join('\n')
        .match(/PLANTED.*/g),
    ).toBeNull();
    for (const { name } of omitted) expect(texts['omitted.txt']).toContain(name);
    return { texts, omitted: omitted.map(({ name }) => name) };
  };
  return { path, write, report };
}

const base64 = (text: string): string => Buffer.from(text).toString('base64');

test('stored secrets are removed from the CIB and from every log', async () => {
  const { write, report } = await makeHost();
  const stored = {
    'ring.key': 'PLANTED-ring\n',
    signing: 'PLANTED-signing\n',
    'ring.witness':
      '[a]\naws_access_key_id = PLANTED-id\naws_secret_access_key = PLANTED-aws\n[b]\nsas_token = sv=1&sig=PLANTED-sas&sp=r\n',
    'state/site-state.json': '{"state":{"secret":"PLANTED-site"}}',
    'state/api-identity.pem':
      '-----BEGIN PRIVATE KEY-----\nPLANTED-one\nPLANTED-two\n-----END PRIVATE KEY-----\n',
    'state/cib-1.raw': '<cib><nvpair value="PLANTED-earlier" name="passwd"/></cib>',
    'state/cib.xml': `<cib><!-- password=PLANTED-comment -->
      <nvpair name="passwd" value="PLANTED-parameter"/>
      <nvpair name="url" value="postgres://app:PLANTED-url@db/app"/>
      <nvpair name="dsn" value="Server=db;Pwd=PLANTED-dsn;Port=1"/>
      <nvpair name="conninfo" value="host=db password='PLANTED-conninfo'"/>
      <nvpair name="geobooth-site-ring" value="PLANTED-${'x'.repeat(40)}"/>
      <nvpair name="geobooth-site-standby" value="true"/>
      <lrm_rsc_op transition-key="1:2:0:a" exit-reason="PLANTED-parameter is wrong"/></cib>`,
  };
  for (const [name, text] of Object.entries(stored)) write(name, text);
  write('state/key-in-use', base64('PLANTED-used'));
  write('state/former-key', JSON.stringify({ key: base64('PLANTED-former') }));
  const secrets = [
    ...(Object.values(stored)
      .join()
      .match(/PLANTED-\w+/g) ?? []),
    ...['hook', 'record', 'notes', 'spare', 'replication', 'used', 'former'].map(
      (name) => `PLANTED-${name}`,
    ),
    base64('PLANTED-ring'),
  ];
  const log = secrets.map((secret) => `saw ${secret} here\n`).join('');
  for (const name of [
    'state/daemon.log',
    'state/daemon.log.1',
    'state/guard.log',
    'data.geobooth/keeper.log',
  ])
    write(name, log);
  write('state/guard.log-20270101.gz', gzipSync(log));
  const { texts } = await report();
  for (const name of [
    'daemon.log',
    'daemon.log.1',
    'guard.log',
    'guard.log-20270101.gz.txt',
    KEEPER_LOG,
  ])
    expect(texts[name], name).toBe('saw (removed) here\n'.repeat(secrets.length));
  expect(readXml(texts['cib.xml'] ?? '', 'cib').ok).toBe(true);
  for (const kept of ['transition-key="1:2:0:a"', 'value="true"', '@db/app'])
    expect(texts['cib.xml']).toContain(kept);
});

test('digests of parameters and the addresses of webhooks are removed from the CIB', async () => {
  const { write, report } = await makeHost();
  write(
    'state/cib.xml',
    `<cib><lrm_rsc_op op-digest="PLANTED-a" op-restart-digest="PLANTED-b"/>
    <nvpair name="#digests-all" value="PLANTED-c"/><recipient value="https://example.com/PLANTED-d"/></cib>`,
  );
  expect((await report()).texts['cib.xml']).toContain('<recipient');
});

test('secret files, unknown files and a damaged CIB are only listed', async () => {
  const { write, report } = await makeHost();
  for (const [name, file] of Object.entries(stateFiles))
    if (file.report === 'secret')
      write(`state/${name.replace('*', '1').replace(/\/$/, '/a')}`, 'PLANTED');
  write('state/notes', 'PLANTED');
  write('state/cib.xml', '<cib><nvpair name="passwd" value="PLANTED-damaged"/');
  write('state/daemon.log', 'PLANTED-damaged');
  write('state/witness-7.json', '{}');
  const { texts, omitted } = await report();
  expect(texts['witness-7.json']).toBe('{}');
  expect(texts['state-directory.txt']).toContain('notes');
  expect(omitted).toEqual(
    expect.arrayContaining(['cib.xml', 'guard.log', 'ring.json', KEEPER_LOG]),
  );
});

test('only the last whole lines and the newest rotated files of a log are included', async () => {
  const { path, write, report } = await makeHost();
  write('state/daemon.log', `password=${'x'.repeat(TEXT_BYTES_MAX)}PLANTED\nlast\n`);
  for (const age of [1, 2, 3, 10]) {
    write(`state/daemon.log.${age}`, 'old\n');
    utimesSync(path(`state/daemon.log.${age}`), 100 - age, 100 - age);
  }
  const { texts, omitted } = await report();
  expect(texts).toMatchObject({ 'daemon.log': 'last\n', 'daemon.log.3': 'old\n' });
  expect(texts['daemon.log.10']).toBeUndefined();
  expect(omitted).toEqual(expect.arrayContaining(['daemon.log', 'daemon.log.*']));
});

test('a link, a pipe and an unknown compression are reported instead of read', async () => {
  const { path, write, report } = await makeHost();
  write('data.geobooth/other', 'PLANTED');
  symlinkSync('other', path('data.geobooth/keeper.log'));
  execFileSync('mkfifo', [path('data.geobooth/keeper.log.1')]);
  write('data.geobooth/keeper.log.2.bz2', 'PLANTED');
  expect((await report()).omitted).toEqual(
    expect.arrayContaining(['', '.1', '.2.bz2.txt'].map((end) => KEEPER_LOG + end)),
  );
});
