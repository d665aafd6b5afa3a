// The package takes the place of Debian's booth, and what calls booth goes on working: dpkg does it here, on a copy of
// this machine's folders that only this host sees.
import { mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { createLab, type Lab } from '../lab/lab.ts';
import { withClusterShim } from '../lab/plain-host.ts';
import { describeWith } from '../support/requirements.ts';
import { runOrThrow } from '../support/run-command.ts';
import { makeTemporaryDirectory, type TemporaryDirectory } from '../support/temporary-directory.ts';

const needs = [
  ...(['linux', 'root', 'namespaces', 'geobooth-build'] as const),
  ...(['debian-booth', 'booth-agents', 'pcs', 'man'] as const),
] as const;
/** The build downloads Node. */
const BUILD_MS = 300_000;
const copies = `for folder in /usr /etc /var; do
  mkdir -p /run/copy$folder && mount -t tmpfs tmpfs /run/copy$folder && cd /run/copy$folder && mkdir files work
  mount -t overlay overlay -o lowerdir=$folder,upperdir=files,workdir=work $folder
done`;

describeWith(needs, 'the package on a host with booth', () => {
  let folder: TemporaryDirectory;
  let lab: Lab;
  const say = async (line: string): Promise<string> => {
    const { code, stdout, stderr } = await lab.host('alpha').exec('bash', ['-c', line]);
    expect(code, `${line}: ${stdout}${stderr}`).toBe(0);
    return stdout;
  };

  beforeAll(async () => {
    folder = await makeTemporaryDirectory('package');
    const env = { GEOBOOTH_PACKAGES: join(folder.path, 'packages') };
    mkdirSync(env.GEOBOOTH_PACKAGES);
    const arch = process.arch === 'x64' ? 'amd64' : 'arm64';
    await runOrThrow(
      process.execPath,
      ['core/packaging/package/build.mjs', '--quick', 'deb', arch],
      { env, timeoutMs: BUILD_MS },
    );
    lab = await createLab({
      boot: withClusterShim,
      hosts: [{ name: 'alpha', address: '192.0.2.1' }],
    });
    await say(copies);
    const name = readdirSync(env.GEOBOOTH_PACKAGES).find((each) => each.endsWith('.deb')) ?? '';
    await say(`dpkg --install ${join(env.GEOBOOTH_PACKAGES, name)}`);
  }, 2 * BUILD_MS);
  afterAll(async () => {
    await lab.dispose();
    await folder.remove();
  });

  test('booth has gone, and what needs booth stays', async () => {
    const status =
      "dpkg-query -W -f '${Package} ${db:Status-Status}\\n' booth booth-pacemaker geobooth";
    expect(await say(status)).toBe(
      'booth config-files\nbooth-pacemaker installed\ngeobooth installed\n',
    );
    expect(await say('dpkg --audit')).toBe('');
  });

  test('programs run with the Node of the package', async () => {
    for (const program of ['geo', 'boothd', 'booth', 'geostore'])
      expect(await say(`env -i /usr/sbin/${program} --version`)).toContain('(geobooth)');
    await say('env -i /usr/sbin/booth-keygen /run/key');
    expect(await say('head -n 1 /usr/sbin/boothd')).toBe(
      '#!/usr/libexec/geobooth/node --max-semi-space-size=1\n',
    );
  });

  test('agents, tools, manual and units are found', async () => {
    await say('pcs booth setup sites 192.0.2.1 192.0.2.2 arbitrators 192.0.2.3 --force');
    expect(await say('geo booth config')).toContain('site = 192.0.2.1');
    const agents = '/usr/lib/ocf/resource.d';
    for (const agent of ['pacemaker/booth-site', 'geobooth/booth-site'])
      expect(await say(`OCF_ROOT=/usr/lib/ocf ${agents}/${agent} meta-data`)).toContain(
        'booth-site',
      );
    expect(await say('man -w geo-booth')).toContain('/usr/share/man/man8/geo-booth.8.gz');
    await say('test -x /usr/share/booth/service-runnable');
    await say('test -x /usr/share/geobooth/alerts/mail');
    await say('test -r /usr/share/geobooth/monitoring/geobooth.rules.yml');
  });

  test('it is removed, and the configuration stays', async () => {
    await say('dpkg --purge geobooth booth-pacemaker');
    await say('test -e /etc/booth/booth.conf && test ! -e /usr/libexec/geobooth');
  });
});
