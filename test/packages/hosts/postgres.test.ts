/** The packaged `geo postgres` takes Debian's server over from a real systemd, and hands it back. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Lab } from '../../lab/lab.ts';
import {
  makeTemporaryDirectory,
  type TemporaryDirectory,
} from '../../support/temporary-directory.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { freshHosts, install, makePackage, systemOf } from '../hosts.ts';

const STORY_MS = 1_200_000;
const ADDRESS = '192.168.11.100';
const UNIT = 'postgresql@15-main';

let folder: TemporaryDirectory;
let hosts: Lab<'alpha'>;
const say = (line: string): Promise<string> => hosts.host('alpha').say(line);
const write = (): Promise<string> =>
  waitUntil(
    'a write',
    () => say("cd /; runuser -u postgres -- psql -Atc 'create temp table t ()'"),
    { timeoutMs: 120_000, everyMs: 500 },
  );
const unitState = async (): Promise<string> =>
  (await hosts.host('alpha').run(`systemctl is-active ${UNIT}`)).stdout.trim();

beforeAll(async () => {
  folder = await makeTemporaryDirectory('postgres');
  const given = join(folder.path, 'given');
  mkdirSync(given);
  const file = await makePackage({ work: join(folder.path, 'work'), given }, [
    'deb',
    'amd64',
    '--quick',
  ]);
  const alpha = { address: ADDRESS, system: () => systemOf('bookworm', 'postgresql') };
  hosts = await freshHosts({ alpha }, given);
  await say(install(file));
  await say(
    `printf 'site = ${ADDRESS}\\nticket = db\\nexpire = 20\\ntimeout = 1\\nretries = 3\\n' >/etc/booth/booth.conf`,
  );
  await say('geo booth enable && geo booth start');
  await write();
}, STORY_MS);
afterAll(async () => {
  await hosts.dispose();
  await folder.remove();
}, STORY_MS);

test('systemd can no longer start the server, not even after a reboot', async () => {
  await say('geo postgres primary db');
  expect((await hosts.host('alpha').run(`systemctl start ${UNIT}`)).code).not.toBe(0);
  await hosts.cutPower('alpha');
  await hosts.restorePower('alpha');
  await write();
  expect(await unitState()).toBe('inactive');
  expect(await say('geo resource status')).toContain('Promoted');
});

test('a restart of the daemon does not restart the server', async () => {
  const pid = 'head -n 1 /var/lib/postgresql/15/main/postmaster.pid';
  const before = await say(pid);
  await say('geo booth restart');
  await write();
  expect(await say(pid)).toBe(before);
});

test('systemd runs the server again after geo postgres release', async () => {
  await say('geo postgres release db');
  await write();
  expect(await unitState()).toBe('active');
  expect(await say('tail -n 1 /etc/postgresql/15/main/start.conf')).toBe('auto\n');
});
