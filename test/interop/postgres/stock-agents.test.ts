/** Agents of the package resource-agents, and the agent for plain programs, at an embedded site. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { PATIENCE } from '../../lab/until.ts';
import { describeWith } from '../../support/requirements.ts';
import { waitUntil } from '../../support/wait-until.ts';
import {
  installDebianClusters,
  makeDatabaseHosts,
  needs,
  setUpRing,
  sites,
  untilStatus,
  type DatabaseHosts,
} from './database-hosts.ts';

const [site] = sites;
/** The folder /usr/lib/ocf of another release of resource-agents, to test that one instead. */
const OTHER_AGENTS = process.env['GEOBOOTH_OCF_ROOT'];

describeWith([...needs, 'pacemaker'], 'agents at an embedded site', () => {
  let hosts: DatabaseHosts;
  const say = (line: string, input?: string) => hosts.say(site, line, input);
  const until = (line: string) => waitUntil(line, () => say(line).then(() => true), PATIENCE);

  beforeAll(async () => {
    hosts = await makeDatabaseHosts();
    if (OTHER_AGENTS !== undefined) await say(`mount --bind ${OTHER_AGENTS} /usr/lib/ocf`);
    await installDebianClusters(hosts, [site]);
    await setUpRing(hosts, 'expire=600');
    await say('geo grant db -w');
  });
  afterAll(() => hosts.dispose());

  test('Stateful is promoted', async () => {
    await say('geo resource create state ocf:heartbeat:Stateful promotable --ticket db --wait=60');
    await until('geo resource status | grep -w Promoted');
    await say('geo resource delete state-clone');
  });

  test('pgsql starts, is promoted, and stores its permanent attribute', async () => {
    const version = await say('ls /etc/postgresql');
    const bin = `/usr/lib/postgresql/${version}/bin`;
    const paths = `pgctl=${bin}/pg_ctl psql=${bin}/psql pgdata=/var/lib/postgresql/${version}/main config=/etc/postgresql/${version}/main/postgresql.conf tmpdir=/var/lib/postgresql/tmp socketdir=/run/postgresql`;
    const replication = `rep_mode=async node_list=${site} master_ip=192.168.11.100 restore_command=false xlog_check_count=1`;
    await say(`pg_ctlcluster ${version} main stop`);
    await say(
      `geo resource create old ocf:heartbeat:pgsql ${paths} ${replication} op monitor interval=1s op monitor interval=2s role=Promoted promotable notify=true --ticket db`,
    );
    await untilStatus(hosts, site, /^db up at/);
    expect(await hosts.sql(site, 'select pg_is_in_recovery()')).toBe('f');
    expect(await say('cat /var/lib/geobooth/booth/attributes/nodes/old-data-status')).toBe(
      'LATEST',
    );
    await say('geo resource disable old-clone --wait=100 && geo resource delete old-clone');
  });

  test('the tools that agents call describe this cluster', async () => {
    const calls =
      'crm_ticket --info; crm_ticket -t db -G granted; crm_resource -r asker -W; crm_resource -r asker -g user; crm_mon -1; crm_ticket -t db --grant; echo $?';
    await say(
      'cat >/run/asker && install -D /run/asker /usr/lib/ocf/resource.d/test/asker',
      `#!/bin/sh
case $1 in
start) touch /run/started ;;
stop) rm -f /run/started ;;
monitor) [ -e /run/started ] || exit 7; { ${calls}; } >/run/said.new 2>/dev/null; mv /run/said.new /run/said ;;
esac\n`,
    );
    await say(
      'geo resource create asker ocf:test:asker user=me op monitor interval=1s --force --wait=60',
    );
    await until('grep "running on" /run/said');
    expect(await say('cat /run/said')).toBe(
      `db\tgranted\ntrue\nresource asker is running on: ${site}\nme\nOnline: [ ${site} ]\n  * asker\t(ocf:test:asker):\t Started ${site}\n64`,
    );
    await say('geo resource delete asker');
  });

  test('a command runs as its user, and a stop ends all its descendants', async () => {
    // The first child leaves its parent, its session and its environment, and ignores SIGTERM.
    await say(
      'cat >/run/wrapper',
      `#!/bin/sh
(setsid env -i /bin/sh -c 'trap "" TERM; sleep 301' &)
echo "$(id -un) $BOOTH_TICKET"
sleep 302\n`,
    );
    const sleepers = () => say('pgrep -u nobody -xa sleep | cut -d" " -f3 | sort | xargs');
    await say(
      "geo resource create plain ocf:geobooth:command 'command=/bin/sh /run/wrapper' user=nobody log=/dev/shm/plain.log op stop timeout=3s --ticket db --wait=60",
    );
    expect(await sleepers()).toBe('301 302');
    expect(await say('cat /dev/shm/plain.log')).toBe('nobody db');
    await say('geo resource disable plain --wait=60');
    expect(await sleepers()).toBe('');
  });

  test('a command that ends at once fails its start', async () => {
    const { code, stderr } = await hosts.run(
      site,
      "geo resource create brief ocf:geobooth:command 'command=exit 3' --wait=60",
    );
    expect(stderr.replaceAll(/\s+/g, ' ')).toContain('the command ended at once with code 3');
    expect(code).toBe(1);
  });
});
