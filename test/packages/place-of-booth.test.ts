// The package takes the place of Debian's booth, and what calls booth goes on working: dpkg does it here, on a copy of
// this machine's folders that only this host sees.
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { createLab, type Lab } from '../lab/lab.ts';
import { withBooth } from '../lab/plain-host.ts';
import { describeWith } from '../support/requirements.ts';
import { makePackage } from './hosts.ts';
import { folderForAllTests } from '../support/test-folder.ts';

const needs = [
  ...(['linux', 'root', 'namespaces', 'geobooth-build'] as const),
  ...(['debian-booth', 'booth-agents', 'pcs', 'man'] as const),
] as const;

describeWith(needs, 'the package on a host with booth', () => {
  const folder = folderForAllTests('package');
  let lab: Lab;
  const say = (line: string): Promise<string> => lab.say('alpha', line);

  beforeAll(async () => {
    const arch = process.arch === 'x64' ? 'amd64' : 'arm64';
    const places = { work: join(folder.path, 'work'), given: folder.path };
    const file = await makePackage(places, ['deb', arch, '--quick']);
    lab = await createLab({ boot: withBooth, hosts: [{ name: 'alpha', address: '192.0.2.1' }] });
    await say(`dpkg --install ${join(folder.path, file)}`);
  });
  afterAll(() => lab.dispose());

  test('booth has gone, and what needs booth stays', async () => {
    const status =
      "dpkg-query -W -f '${Package} ${db:Status-Status}\\n' booth booth-pacemaker geobooth";
    expect(await say(status)).toBe(
      'booth config-files\nbooth-pacemaker installed\ngeobooth installed',
    );
    expect(await say('dpkg --audit')).toBe('');
  });

  test('programs run with the Node of the package', async () => {
    for (const program of ['geo', 'boothd', 'booth', 'geostore'])
      expect(await say(`env -i /usr/sbin/${program} --version`)).toContain('(geobooth)');
    await say('env -i /usr/sbin/booth-keygen /run/key');
    expect(await say('head -n 1 /usr/sbin/boothd')).toBe(
      '#!/usr/libexec/geobooth/node --optimize-for-size',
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
