/** Applies the files of docs/examples as they are, with the real services. */
import { readFileSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { expect, test } from 'vitest';
import { buildRing } from '../../lab/ring.ts';
import { untilProtected, untilReported } from '../../lab/until.ts';
import { describeWith } from '../../support/requirements.ts';
import { runCommand } from '../../support/run-command.ts';
import { hostNames, labNeeds, sites } from '../chapter/hosts.ts';
import { hostsOfTest } from '../chapter/service-ring.ts';
import { shellLine } from '../chapter/store-host.ts';
import { yamlOf } from '../chapter/typed-pages.ts';
import { atLabAddresses, cloud, lyon, paris, ringFileOn } from './ring-file.ts';
import { shareVolume } from './shared-volume.ts';

const example = (name: string) => readFileSync(`docs/examples/${name}`, 'utf8');

/** Applies the example to hosts that share a volume. `fill` runs while that is mounted at /mnt. */
async function runExample(name: string, volume: string, fill: string, atSites = 'true') {
  const hosts = await hostsOfTest();
  await shareVolume(hosts, volume, fill);
  for (const site of sites) await hosts.say(site, atSites);
  const ring = ringFileOn(hosts);
  ring.save(example(name));
  const answer = await buildRing(hosts, { members: hostNames, file: example(name) });
  expect(JSON.parse(answer)).toMatchObject({ findings: [], services: [{ level: 'protected' }] });
  return { hosts, ring };
}

const WRITE_PAGE = 'echo from-the-volume >/mnt/page';

describeWith(
  [...labNeeds, 'ocf-agents', 'mariadb', 'nginx'],
  'an example with a shared volume',
  () => {
    test('Apache moves with its address and its files', async () => {
      const serveVolume =
        'mkdir -p /var/www && sed -i s,/usr/share,/var/www, /etc/apache2/apache2.conf';
      const { hosts, ring } = await runExample('apache.yaml', 'webdata', WRITE_PAGE, serveVolume);
      expect(await hosts.say(cloud, 'wget -qO- 192.168.11.80/page')).toBe('from-the-volume');
      await hosts.say(
        paris,
        'geo move apacheticket lyon && ! mountpoint /var/www && ! ip address | grep 11.80',
      );
      expect(await hosts.say(cloud, 'wget -qO- 192.168.22.80/page')).toBe('from-the-volume');
      expect((await ring.apply(lyon)).isChanged).toBe(false);
      await ring.expectExportMatches(paris);
    });

    test("nginx keeps running with Debian's configuration, and moves with its address and its files", async () => {
      const { hosts, ring } = await runExample('nginx.yaml', 'webdata', WRITE_PAGE);
      const pid = await hosts.say(paris, 'cat /run/nginx.pid');
      // The agent also lists monitors of higher levels, which fail without further parameters.
      expect(await hosts.say(paris, 'geo cluster cib scope=resources')).not.toMatch(
        /OCF_CHECK_LEVEL" value="[1-9]/,
      );
      expect(await hosts.say(cloud, 'wget -qO- 192.168.11.80/page')).toBe('from-the-volume');
      expect((await ring.apply(lyon)).isChanged).toBe(false);
      await ring.expectExportMatches(paris);
      expect(await hosts.say(paris, 'cat /run/nginx.pid')).toBe(pid);
      await hosts.say(paris, 'geo move web lyon && ! mountpoint /var/www/html && ! pgrep -x nginx');
      expect(await hosts.say(cloud, 'wget -qO- 192.168.22.80/page')).toBe('from-the-volume');
    });

    test('MariaDB keeps its commits through a move and a power cut', async () => {
      const install = 'mariadb-install-db --user=mysql --datadir=/mnt';
      const { hosts, ring } = await runExample('mariadb.yaml', 'dbdata', install);
      await hosts.say(
        paris,
        'mariadb',
        'create database shop; create table shop.orders (id int); insert into shop.orders values (1)',
      );
      await hosts.say(paris, 'geo move db lyon && ! mountpoint /var/lib/mysql');
      await untilProtected(hosts, paris, 'lyon');
      await hosts.say(lyon, 'mariadb', 'insert into shop.orders values (2)');
      expect((await ring.apply(lyon)).isChanged).toBe(false);
      await hosts.cutPower(lyon);
      await untilReported(hosts, paris, /up at paris/);
      expect(await hosts.say(paris, 'mariadb -N', 'select sum(id) from shop.orders')).toBe('3');
    });
  },
);

describeWith([...labNeeds, 'ansible'], 'the playbook', () => {
  test('sets up the ring, and reports no change in its second run', async () => {
    const hosts = await hostsOfTest();
    const folder = `${hosts.folderOf(cloud)}/ansible`;
    await hosts.say(cloud, `cp -r ${resolve('docs/examples/ansible')} ${folder}`);
    // Instead of SSH, each host has a Python that runs in its namespaces.
    for (const [name, host] of Object.entries({ paris, lyon, cloud }))
      writeFileSync(
        `${folder}/python-${name}`,
        `#!/bin/sh\nexec ${shellLine(hosts.host(host).running().enter(['/usr/bin/python3']))} "$@"\n`,
        { mode: 0o755 },
      );
    const play = async (text: string, exit: number) => {
      writeFileSync(`${folder}/ring.yaml`, text);
      const settings = [
        'LC_ALL=C.UTF-8',
        `ANSIBLE_HOME=${folder}`,
        `ANSIBLE_REMOTE_TMP=${folder}/tmp`,
      ];
      const words = [
        '-i',
        'inventory.ini',
        'site.yaml',
        '-c',
        'local',
        '-e',
        `ansible_python_interpreter=${folder}/python-{{inventory_hostname}}`,
      ];
      const { code, stdout, stderr } = await runCommand(
        'env',
        ['-C', folder, ...settings, 'ansible-playbook', ...words],
        { timeoutMs: 400_000 },
      );
      expect(code, stdout + stderr).toBe(exit);
      return stdout;
    };
    const text = atLabAddresses(yamlOf('docs/ring-file.md'));
    expect(await play(text.replace('failover', 'failovr'), 2)).toContain('apply-unknown-key');
    expect(await play(text, 0)).not.toMatch(/changed=0|geobooth1/);
    await untilProtected(hosts, cloud, 'paris');
    expect((await play(text, 0)).match(/changed=\d+/g)).toEqual([
      'changed=0',
      'changed=0',
      'changed=0',
    ]);
  });
});
