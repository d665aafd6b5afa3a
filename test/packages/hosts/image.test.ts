/**
 * Unpacks the arbitrator's image with skopeo and umoci, and runs it under chroot in a ring with two real sites. No
 * container engine is used.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { addressOf, type BoothRing, createBoothRing, ticketLines } from '../../lab/booth-ring.ts';
import { runOrThrow } from '../../support/run-command.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { packageAt } from './packages.ts';
import { folderForAllTests } from '../../support/test-folder.ts';

const LONG = { timeoutMs: 60_000, everyMs: 1000 };
const folder = folderForAllTests('image');
let ring: BoothRing;
let config: { User: string; Entrypoint: string[]; Cmd: string[]; Healthcheck: { Test: string[] } };
const path = (...names: readonly string[]): string => join(folder.path, ...names);

beforeAll(async () => {
  const file = await packageAt('image.tar');
  const [archive, layout] = [`docker-archive:${file}`, `${path('oci')}:latest`];
  const slow = { timeoutMs: 300_000 };
  await runOrThrow('skopeo', ['copy', archive, `oci:${layout}`], slow);
  await runOrThrow('umoci', ['unpack', '--image', layout, path('bundle')], slow);
  await runOrThrow('tar', ['xf', file, '-C', folder.path, 'config.json']);
  ({ config } = JSON.parse(readFileSync(path('config.json'), 'utf8')));
  const lease = { expireSeconds: 18, timeoutSeconds: 2, retries: 3 };
  ring = await createBoothRing({
    lines: ticketLines(['first'], lease),
    key: 'the key of the ring\n',
  });
});
afterAll(() => ring.lab.dispose());

const inImage = (...line: readonly string[]): readonly string[] => [
  `--userspec=${config.User}`,
  path('bundle', 'rootfs'),
  ...line,
];

/** What an engine does for the examples: a read-only root, two writable folders, and the key from a secret. */
const MOUNTS = `set -e; cd "$1"; mkdir secret; cp /etc/booth/* secret; chmod 644 secret/*
mount --bind . .; cd "$1"; mount -t proc proc proc; mount --rbind /dev dev
for own in etc/booth var/lib/geobooth; do mount --bind $own $own; done
mount -o remount,bind,ro .`;

test('the arbitrator image votes without privileges, reports its health, and keeps its journal', async () => {
  const host = ring.lab.host('arbitrator');
  const mounted = await host.exec('bash', ['-c', MOUNTS, '-', path('bundle', 'rootfs')]);
  expect(mounted.code, mounted.stderr).toBe(0);
  const copy = /command: \[(.*)\]/.exec(
    readFileSync('core/packaging/container/kubernetes.yaml', 'utf8'),
  );
  const copied = await host.exec(
    'chroot',
    inImage(...(copy?.[1] ?? '').replaceAll("'", '').split(', ')),
  );
  expect(copied.code, copied.stderr).toBe(0);
  const health = async () =>
    (await host.exec('chroot', inImage(...config.Healthcheck.Test.slice(1)))).code;
  const start = (words: readonly string[]) =>
    host.spawn('chroot', inImage(...config.Entrypoint, ...words));
  expect(await health()).toBe(1);
  const arbitrator = await start(config.Cmd);
  await waitUntil(
    'it to be healthy',
    async () => (await health()) === 0 || expect.unreachable(arbitrator.output()),
    LONG,
  );
  expect(readFileSync(`/proc/${String(arbitrator.pid)}/status`, 'utf8')).toMatch(/^Uid:\s+9929\s/m);

  await ring.start({ site1: 'geobooth', site2: 'geobooth' });
  await ring.untilVoting();
  const granted = await ring.run('geobooth', 'site1', ['booth', 'grant', '-w', 'first']);
  expect(granted.code, granted.stderr).toBe(0);
  arbitrator.signal('SIGTERM');
  expect(await arbitrator.ended).toMatchObject({ code: 0 });

  // The same volume also serves the other way to start it.
  const again = await start(['--rings', '/etc/booth']);
  await waitUntil('it to be healthy again', async () => (await health()) === 0, LONG);
  expect(again.output()).not.toContain('journal-new');
  await ring.member('site1').process.kill();
  await ring.untilLeader('first', addressOf.site2, { at: ['site2'] });
});
