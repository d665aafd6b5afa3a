/** The agent for PostgreSQL at a site with two real Pacemaker nodes, beside an embedded site. */
import { randomBytes } from 'node:crypto';
import { afterAll, expect, test } from 'vitest';
import { startPacemakerSite } from '../../lab/pacemaker-site.ts';
import { admitDuring } from '../../lab/ring.ts';
import { PATIENCE } from '../../lab/until.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { twoWritersMs } from '../../lab/writes.ts';
import { describeWith, distDirectory } from '../../support/requirements.ts';
import {
  addresses,
  installDebianClusters,
  lostCommits,
  makeDatabaseHosts,
  needs,
  otherThan,
  protectDatabase,
  setUpRing,
  sites,
  untilStatus,
  type DatabaseHosts,
} from './database-hosts.ts';

const [one, two] = sites;
const SPARE = 'cluster2-node2';
const NEW_ARBITRATOR = 'cluster3-node1';
/** It moves with the booth group. */
const SITE_TWO = '192.168.22.200';

describeWith([...needs, 'pacemaker'], 'PostgreSQL at a Pacemaker site', () => {
  let hosts: DatabaseHosts;
  afterAll(() => hosts.dispose());
  const moveBoothTo = async (node: typeof two | typeof SPARE) => {
    await hosts.say(
      two,
      `crm_resource -r booth-booth-group --clear; crm_resource -r booth-booth-group --ban -N ${node === two ? SPARE : two} && crm_resource --wait`,
    );
    await waitUntil(
      `the daemon at ${node}`,
      () => hosts.say(node, 'ss -Hltn sport 9929 | grep LISTEN'),
      PATIENCE,
    );
  };

  test('is cloned, promoted and demoted without a lost commit', async () => {
    hosts = await makeDatabaseHosts(SPARE, NEW_ARBITRATOR);
    const nodes = [two, SPARE] as const;
    for (const node of nodes)
      await hosts.say(node, `ln -s ${distDirectory}/agents /usr/lib/ocf/resource.d/geobooth`);
    await startPacemakerSite('lyon', nodes.map(hosts.host), {
      isRunByHalf: true,
      key: randomBytes(256),
    });
    await installDebianClusters(hosts);
    // The resource must be tied to the name of the node, which need not be the host name.
    await hosts.say(two, `hostname ${two}.example.com`);
    // These hosts have no systemd that would start it.
    await hosts.say(two, 'geo host serve >/dev/null 2>&1 </dev/null &');
    await waitUntil('geo host serve', () => hosts.say(two, 'ss -Hltn sport 19929 | grep LISTEN'));
    await setUpRing(hosts, 'expire=60 renewal-freq=15 timeout=2 retries=3', SITE_TWO);
    await hosts.say(SPARE, `cp -a ${hosts.folderOf(two)}/etc-booth/. /etc/booth`);
    await hosts.say(two, `geo booth create ip ${SITE_TWO}`);
    await moveBoothTo(SPARE);
    await untilStatus(hosts, two, /^db /);
    await protectDatabase(hosts);
    await hosts.say(two, 'geo postgres rotate-password db');
    await hosts.startWriter();
    await hosts.nextCommit(one);
    for (const target of [two, one]) {
      await untilStatus(hosts, otherThan(target), /\(ready, in sync\)/);
      await hosts.say(one, `geo move db ${target === two ? SITE_TWO : addresses[one]}`);
      await hosts.nextCommit(target);
      expect(await lostCommits(hosts, target)).toEqual([]);
      expect(await hosts.say(two, 'crm_mon -1')).toContain(
        `${target === two ? 'Promoted' : 'Unpromoted'}: [ ${two} ]`,
      );
    }
    expect(twoWritersMs(hosts.writes())).toBe(0);
  });

  test('takes a new parameter after a demotion', async () => {
    await hosts.say(two, 'geo resource update postgres-db keep_wal=300MB --wait');
    await expect
      .poll(() => hosts.sql(two, 'show wal_keep_size'), { timeout: 60_000 })
      .toBe('300MB');
  });

  test('a move of the booth group costs neither service nor protection', async () => {
    await untilStatus(hosts, one, /\(ready, in sync\)/);
    await hosts.say(one, `geo move db ${SITE_TWO}`);
    // The node of the daemon has never had the database, and so has no record of its password.
    await hosts.say(
      one,
      'geo resource disable postgres-db-clone --wait && geo postgres standby db --replace-data',
    );
    const replication = () =>
      hosts.sql(two, 'select pid, sync_state, pg_conf_load_time() from pg_stat_replication');
    const before = await replication();
    expect(await hosts.say(one, 'geo postgres rotate-password db')).not.toMatch(/warning/i);
    for (const node of [two, SPARE, two] as const) {
      await moveBoothTo(node);
      await untilStatus(hosts, one, /\(ready, in sync\)/);
      await hosts.nextCommit(two);
      expect(await replication()).toBe(before);
    }
    expect(before).toContain('quorum');
    await hosts.say(two, 'geo postgres config db max_connections=90 && geo postgres restart db');
    expect(await lostCommits(hosts, two)).toEqual([]);
  });

  test('a replaced member leaves no secret in force on either node', async () => {
    const keys = () =>
      Promise.all(
        ([one, two, SPARE] as const).map((host) =>
          hosts.say(host, 'sha256sum /etc/booth/booth.key'),
        ),
      );
    const passwordAt = (site: typeof one | typeof two) =>
      hosts.say(site, 'cut -d: -f5 /var/lib/postgresql/*/main.geobooth/pgpass');
    await hosts.say(SPARE, 'geo host serve >/dev/null 2>&1 </dev/null &');
    await moveBoothTo(SPARE);
    await untilStatus(hosts, one, /\(ready, in sync\)/);
    const [[oldKey], oldPassword] = [await keys(), await passwordAt(two)];
    const [old, next] = [addresses['arbitrator-node'], addresses[NEW_ARBITRATOR]];
    const planned = await hosts.say(
      SPARE,
      `geo booth member replace ${old} ${next} --dry-run 2>&1`,
    );
    expect(planned).not.toContain('geo booth sync');
    const replace = `geo booth member replace ${old} ${next} --vote-only`;
    await admitDuring(hosts, [one, replace], [NEW_ARBITRATOR]);
    const newKeys = await keys();
    expect(new Set(newKeys).size).toBe(1);
    expect(newKeys).not.toContain(oldKey);
    expect(await passwordAt(two)).not.toBe(oldPassword);
    for (const node of [two, SPARE] as const) {
      await moveBoothTo(node);
      await untilStatus(hosts, one, /\(ready, in sync\)/);
      expect(await hosts.say(node, 'cat /var/lib/geobooth/booth/removed-members.json')).toContain(
        old,
      );
      expect((await hosts.run(node, 'geo doctor')).stdout).not.toContain('still accepts');
      // Each node has met only some of the members.
      await hosts.say(node, 'geo booth secure');
    }
    await moveBoothTo(two);
    await untilStatus(hosts, one, /\(ready, in sync\)/);
    await hosts.nextCommit(two);
    expect(await lostCommits(hosts, two)).toEqual([]);
  });

  /** Unpacks a new report in /run/geobooth-report, and returns all its text. */
  const report = (site: typeof one | typeof two) =>
    hosts.say(
      site,
      'cd /run && rm -rf geobooth-report && geo report r.tgz >/dev/null 2>&1 && tar -xzf r.tgz && tar -xzOf r.tgz',
    );
  const keeperFolder = (site: typeof one | typeof two) =>
    hosts.say(site, 'ls -d /var/lib/postgresql/*/main.geobooth');

  test('geo report has the CIB and the logs of both sites, without secrets', async () => {
    await hosts.say(two, 'crm_attribute --name db_password --update planted-in-cib');
    await hosts.say(two, 'echo planted-in-cib >>/var/lib/geobooth/booth/daemon.log');
    const sealed = await hosts.say(two, 'crm_attribute --name geobooth-site-booth --query --quiet');
    for (const site of sites) {
      const folder = await keeperFolder(site);
      const password = await hosts.say(
        site,
        `cut -d: -f5 ${folder}/pgpass | tee -a ${folder}/keeper.log`,
      );
      const all = await report(site);
      for (const secret of [password, sealed, 'planted-in-cib', 'PRIVATE KEY'])
        expect(all).not.toContain(secret);
      const read = (name: string) => hosts.say(site, `cat /run/geobooth-report/${name}`);
      expect(await read('cib.xml')).toContain('<lrm_resource id="postgres-db');
      expect(await read('postgres-1-main/keeper.log')).toContain('(removed)');
      expect(await read(site === two ? 'daemon.log' : 'guard.log')).toContain(
        site === two ? '"started"' : 'guard:',
      );
    }
  });

  test('geo report reads the saved CIB if cibadmin fails', async () => {
    const cib = await hosts.say(
      two,
      'cd /run && CIB_file=/run/missing geo report r.tgz >/dev/null 2>&1 && tar -xzOf r.tgz geobooth-report/cib.xml',
    );
    expect(cib).toContain('name="db_password" value="(removed)"');
    expect(cib).not.toContain('<lrm_resource');
  });

  test('geo report follows no link of the database user', async () => {
    const folder = await keeperFolder(one);
    await hosts.say(one, 'mkdir -m 700 /run/closed && echo only-for-root >/run/closed/keeper.log');
    for (const [link, target] of [
      [`${folder}/keeper.log`, '/run/closed/keeper.log'],
      [folder, '/run/closed'],
    ]) {
      await hosts.say(
        one,
        `mv ${link} ${link}.real && runuser -u postgres -- ln -s ${target} ${link}`,
      );
      expect(await report(one)).not.toContain('only-for-root');
      expect(await hosts.say(one, 'cat /run/geobooth-report/omitted.txt')).toContain(link);
    }
  });
});
