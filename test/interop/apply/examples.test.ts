/** Applies the files of docs/examples as they are, with the real services. */
import { readFileSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { credentialsText, READ_ONLY_KEYS } from '../../lab/object-stores.ts';
import { describeWith } from '../../support/requirements.ts';
import { runCommand } from '../../support/run-command.ts';
import { hostNames, makeChapterHosts } from '../chapter/hosts.ts';
import { hostStore, shellLine } from '../chapter/store-host.ts';
import { yamlOf } from '../chapter/typed-pages.ts';
import {
  installDebianClusters,
  lostCommits,
  makeDatabaseHosts,
  twoPrimariesMs,
} from '../postgres/database-hosts.ts';
import { atLabAddresses, cloud, labNeeds, lyon, operate, paris, SLOW } from './applied-ring.ts';

const example = (name: string) => readFileSync(`docs/examples/${name}`, 'utf8');

/** Both sites see one block device as /dev/mapper/NAME, in a /dev of their own. `fill` runs while it is mounted at /mnt. */
async function withVolume(name: string, fill: string) {
  const hosts = await makeChapterHosts();
  const ring = operate(hosts, hostNames);
  const image = `${hosts.folderOf(cloud)}/volume`;
  const device = await ring.say(
    cloud,
    `truncate -s 400M ${image} && mkfs.ext4 -q ${image} && losetup --find --show ${image}`,
  );
  onTestFinished(async () => {
    await hosts.run(cloud, `losetup --detach ${device}`);
    await hosts.dispose();
  });
  await ring.say(paris, `mount ${device} /mnt && ${fill} && umount /mnt`);
  for (const site of [paris, lyon])
    await ring.say(
      site,
      `mkdir -p /run/dev/mapper /run/dev/shm && cp -a /dev/{null,zero,urandom,fd,std*} /run/dev && cp -a ${device} /run/dev/mapper/${name} && mount --bind /run/dev /dev`,
    );
  return { hosts, ring };
}

describeWith(
  [...labNeeds, 'ocf-agents', 'mariadb', 'nginx'],
  'an example with a shared volume',
  () => {
    test('Apache moves with its address and its files', SLOW, async () => {
      const { ring } = await withVolume('webdata', 'echo from-the-volume >/mnt/page');
      for (const site of [paris, lyon])
        await ring.say(
          site,
          'mkdir -p /var/www && sed -i s,/usr/share,/var/www, /etc/apache2/apache2.conf',
        );
      await ring.begin(example('apache.yaml'), hostNames);
      expect(await ring.apply(paris)).toMatchObject({
        findings: [],
        services: [{ level: 'protected' }],
      });
      expect(await ring.say(cloud, 'wget -qO- 192.168.11.80/page')).toBe('from-the-volume');
      await ring.say(
        paris,
        'geo move apacheticket lyon && ! mountpoint /var/www && ! ip address | grep 11.80',
      );
      expect(await ring.say(cloud, 'wget -qO- 192.168.22.80/page')).toBe('from-the-volume');
      expect((await ring.apply(lyon)).isChanged).toBe(false);
      await ring.expectExportMatches(paris);
    });

    test(
      "nginx keeps running with Debian's configuration, and moves with its address and its files",
      SLOW,
      async () => {
        const { ring } = await withVolume('webdata', 'echo from-the-volume >/mnt/page');
        await ring.begin(example('nginx.yaml'), hostNames);
        expect(await ring.apply(paris)).toMatchObject({
          findings: [],
          services: [{ level: 'protected' }],
        });
        const pid = await ring.say(paris, 'cat /run/nginx.pid');
        // The agent also lists monitors of higher levels, which fail without further parameters.
        expect(await ring.say(paris, 'geo cluster cib scope=resources')).not.toMatch(
          /OCF_CHECK_LEVEL" value="[1-9]/,
        );
        expect(await ring.say(cloud, 'wget -qO- 192.168.11.80/page')).toBe('from-the-volume');
        expect((await ring.apply(lyon)).isChanged).toBe(false);
        await ring.expectExportMatches(paris);
        expect(await ring.say(paris, 'cat /run/nginx.pid')).toBe(pid);
        await ring.say(
          paris,
          'geo move web lyon && ! mountpoint /var/www/html && ! pgrep -x nginx',
        );
        expect(await ring.say(cloud, 'wget -qO- 192.168.22.80/page')).toBe('from-the-volume');
      },
    );

    test('MariaDB keeps its commits through a move and a power cut', SLOW, async () => {
      const { hosts, ring } = await withVolume(
        'dbdata',
        'mariadb-install-db --user=mysql --datadir=/mnt',
      );
      await ring.begin(example('mariadb.yaml'), hostNames);
      expect(await ring.apply(paris)).toMatchObject({
        findings: [],
        services: [{ level: 'protected' }],
      });
      await ring.say(
        paris,
        'mariadb',
        'create database shop; create table shop.orders (id int); insert into shop.orders values (1)',
      );
      await ring.say(paris, 'geo move db lyon && ! mountpoint /var/lib/mysql');
      await ring.untilProtected(paris, 'lyon');
      await ring.say(lyon, 'mariadb', 'insert into shop.orders values (2)');
      expect((await ring.apply(lyon)).isChanged).toBe(false);
      await hosts.cutPower(lyon);
      await ring.until(paris, 'geo status | grep "up at paris"');
      expect(await ring.say(paris, 'mariadb -N', 'select sum(id) from shop.orders')).toBe('3');
    });
  },
);

describeWith([...labNeeds, 'postgresql', 's3-store'], 'the example with PostgreSQL', () => {
  test('loses no commit when the site of start-at is wiped and rebuilt', SLOW, async () => {
    const hosts = await makeDatabaseHosts();
    onTestFinished(() => hosts.dispose());
    const ring = operate(hosts, hostNames);
    const [store] = await Promise.all([hostStore(hosts), installDebianClusters(hosts)]);
    for (const site of [paris, lyon])
      await ring.say(site, `cp -p ${store.credentials} /etc/booth/witness.ini`);
    await ring.begin(example('postgresql.yaml'), [paris, lyon]);
    const tryWitness = (path: string, credentials: string, exit = 1) =>
      ring.geo(
        paris,
        `booth witness add https://s3.example.com/${path} --credentials ${credentials} --dry-run`,
        exit,
      );
    const readOnly = store.credentialsWith('read-only.ini', credentialsText(READ_ONLY_KEYS));
    expect((await tryWitness('bucket', store.credentials)).findings[0].message).toContain(
      '/bucket/ring',
    );
    expect((await tryWitness('bucket/ring', readOnly)).codes).toContain('witness-denied');
    await tryWitness('bucket/ring', store.credentials, 0);
    expect(await ring.apply(paris, '--force', 1)).toMatchObject({
      isChanged: false,
      codes: ['postgres-data-in-the-way'],
    });
    expect(await ring.apply(paris, '--replace-data', 1)).toMatchObject({
      isChanged: false,
      codes: ['apply-interrupts'],
    });
    expect((await ring.apply(lyon, '--force --replace-data')).services).toMatchObject([
      { level: 'protected' },
    ]);
    for (const site of [paris, lyon])
      expect(await hosts.sql(site, 'show max_connections; show work_mem')).toBe('200\n16MB');
    expect(await ring.say(paris, 'geo status')).toContain('https://s3.example.com/bucket/ring');
    await hosts.startWriter();
    await hosts.nextCommit(paris);
    expect((await ring.apply(paris, '--force --replace-data')).isChanged).toBe(false);
    await ring.expectExportMatches(lyon);
    await hosts.sql(lyon, "alter system set work_mem = '1MB'");
    expect((await ring.diff(paris, 1)).changes).toMatchObject([
      { place: 'lyon', name: 'work_mem' },
    ]);
    await ring.apply(paris);

    await ring.say(lyon, 'geo resource disable postgres-db-clone --wait');
    expect((await ring.apply(paris, '', 1)).codes).toEqual(['apply-interrupts']);
    await ring.apply(paris, '--force');
    await ring.untilProtected(lyon, 'paris');

    await ring.wipe(paris);
    await hosts.nextCommit(lyon);
    await ring.say(paris, 'pg_createcluster $(ls /usr/lib/postgresql | tail -n 1) main --start');
    await ring.say(paris, 'geo join', await ring.say(lyon, 'geo invite 192.168.11.100'));
    await ring.say(paris, 'grep aws_access_key_id /etc/booth/booth.witness');
    expect((await ring.apply(paris, '--replace-data')).services).toMatchObject([
      { level: 'protected' },
    ]);
    await ring.say(paris, 'geo move db paris');
    await hosts.nextCommit(paris);
    expect([await lostCommits(hosts, paris), twoPrimariesMs(hosts.writes())]).toEqual([[], 0]);
  });
});

describeWith([...labNeeds, 'ansible'], 'the playbook', () => {
  test('sets up the ring, and reports no change in its second run', SLOW, async () => {
    const hosts = await makeChapterHosts();
    onTestFinished(() => hosts.dispose());
    const ring = operate(hosts, hostNames);
    const folder = `${hosts.folderOf(cloud)}/ansible`;
    await ring.say(cloud, `cp -r ${resolve('docs/examples/ansible')} ${folder}`);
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
    await ring.untilProtected(cloud, 'paris');
    expect((await play(text, 0)).match(/changed=\d+/g)).toEqual([
      'changed=0',
      'changed=0',
      'changed=0',
    ]);
  });
});
