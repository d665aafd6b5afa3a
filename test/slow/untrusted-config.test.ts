import { spawnSync } from 'node:child_process';
import { chmodSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { describeWith, distDirectory } from '../support/requirements.ts';
import { makeUserFolder, USER } from '../support/user-folder.ts';

const ROOT = { uid: 0, gid: 0 };
const MEMBERS = 'site = 192.0.2.1\nsite = 192.0.2.2\narbitrator = 192.0.2.3\nticket = web\n';

describeWith(
  ['linux', 'root', 'namespaces', 'geobooth-build'],
  'the files of the user geobooth',
  () => {
    test("name no other file as root's key, and no local settings", async () => {
      const { at, write } = await makeUserFolder();
      const accounts = readFileSync('/etc/passwd', 'utf8').replace(/^geobooth:.*\n/m, '');
      write('passwd', `${accounts}geobooth:x:${USER.uid}:${USER.gid}::/:/bin/false\n`, ROOT);
      const isRefused = (key: string, owner = USER) => {
        chmodSync(write(key, 'a key of some length', ROOT), 0o600);
        const config = write('home/booth.conf', `authfile = ${at(key)}\n${MEMBERS}`, owner);
        const script =
          'mount --bind "$1" /etc/passwd && exec "$2" check -c "$3" --output-format json';
        const { stdout } = spawnSync(
          'unshare',
          ['-m', 'sh', '-c', script, '-', at('passwd'), join(distDirectory, 'geo'), config],
          { encoding: 'utf8' },
        );
        return JSON.stringify(JSON.parse(stdout)).includes('config-untrusted');
      };
      write('home/other.conf', `authfile = ${at('home/other.key')}\n${MEMBERS}`, ROOT);
      expect(
        ['elsewhere.key', 'home/other.witness', 'home/other.key', 'home/booth.key'].map((key) =>
          isRefused(key),
        ),
      ).toEqual([true, true, true, false]);
      expect(isRefused('elsewhere.key', ROOT)).toBe(false);
      write('home/booth.local.conf', `state-dir = ${at('state')}\n`);
      expect(isRefused('home/booth.key')).toBe(true);
    });
  },
);
