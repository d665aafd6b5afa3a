/** Types docs/patroni.md on a real Patroni cluster while a client writes, in Debian's layout and in Patroni's own. */
import { expect, onTestFinished, test } from 'vitest';
import { PATIENCE } from '../../lab/until.ts';
import { describeWith } from '../../support/requirements.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { patroniPage, postgresRing } from '../chapter/typed-pages.ts';
import {
  addresses,
  CLIENT_LINE,
  makeDatabaseHosts,
  needs,
  sites,
  TABLES,
  untilInSync,
  type DatabaseHosts,
  type Site,
} from './database-hosts.ts';
import { expectNoLoss } from './stage.ts';

const [one, two] = sites;
const CONFIG = '/etc/patroni/config.yml';
const ETCD = `${addresses['arbitrator-node']}:2379`;
const OWN_FOLDER = '/var/lib/postgresql/patroni';
const DETACHED = '>>/var/log/postgresql/output.log 2>&1 </dev/null &';

/** No systemd runs here. Debian's unit signals only Patroni itself, and waits for it. */
const standIns = `cd /; sudo() { if [ "$1" = -u ]; then runuser -u "$2" -- "\${@:3}"; else "$@"; fi; }
systemctl() { pid=$(pgrep -ox patroni); kill $pid; while ps -o stat= $pid | grep -qv Z; do sleep 0.2; done; }
`;

function patroniConfig(site: Site, version: string, isDebian: boolean): object {
  const script = (name: string) => ({ [name]: { command: `/usr/share/patroni/${name}_patroni` } });
  const rules = ['local all all peer', CLIENT_LINE, 'host replication replicator all md5'];
  return {
    scope: `${version}-main`,
    name: site,
    restapi: { listen: '0.0.0.0:8008', connect_address: `${addresses[site]}:8008` },
    etcd: { hosts: ETCD },
    // It would be that of the machine that runs the test.
    watchdog: { mode: 'off' },
    bootstrap: {
      ...(isDebian && { method: 'pg_createcluster', ...script('pg_createcluster') }),
      dcs: { loop_wait: 2, synchronous_mode: isDebian, postgresql: { pg_hba: rules } },
    },
    postgresql: {
      listen: '*:5432',
      connect_address: `${addresses[site]}:5432`,
      use_unix_socket: true,
      bin_dir: `/usr/lib/postgresql/${version}/bin`,
      data_dir: OWN_FOLDER,
      ...(isDebian && {
        data_dir: `/var/lib/postgresql/${version}/main`,
        config_dir: `/etc/postgresql/${version}/main`,
        create_replica_method: ['pg_clonecluster'],
        ...script('pg_clonecluster'),
      }),
      authentication: {
        superuser: { username: 'postgres' },
        replication: { username: 'replicator', password: 'of the replicator' },
      },
      parameters: { unix_socket_directories: '/run/postgresql', work_mem: '7MB' },
    },
  };
}

async function startPatroni(hosts: DatabaseHosts, isDebian: boolean): Promise<void> {
  const urls = `--listen-client-urls http://${ETCD} --advertise-client-urls http://${ETCD}`;
  await hosts.say('arbitrator-node', `etcd --enable-v2 --data-dir /run/etcd ${urls} ${DETACHED}`);
  const version = await hosts.say(one, 'ls -v /usr/lib/postgresql | tail -n 1');
  const untilListed = (pattern: RegExp) =>
    waitUntil(
      `Patroni to list ${String(pattern)}`,
      async () => pattern.test(await hosts.say(one, `patronictl -c ${CONFIG} list`)),
      { ...PATIENCE, everyMs: 2000 },
    );
  for (const site of sites) {
    await hosts.say(site, `cat >${CONFIG}`, JSON.stringify(patroniConfig(site, version, isDebian)));
    await hosts.say(site, `cd /; runuser -u postgres -- patroni ${CONFIG} ${DETACHED}`);
    await untilListed(new RegExp(`${site}.*\\| (?:running|streaming)`));
  }
  await hosts.sql(one, TABLES);
}

describeWith([...needs, 'patroni'], 'a Patroni cluster', () => {
  test.each([
    ["with synchronous replication in Debian's layout", true],
    ['with asynchronous replication in a folder of its own', false],
  ])(
    '%s is taken over with its data, and fails over',
    { timeout: 900_000 },
    async (_, isDebian) => {
      const hosts = await makeDatabaseHosts();
      onTestFinished(() => hosts.dispose());
      await startPatroni(hosts, isDebian);
      await hosts.startWriter();
      await hosts.nextCommit(one);

      const invitations: string[] = [];
      let said = '';
      for (const { host, command } of [...postgresRing, ...patroniPage]) {
        const option =
          !isDebian && command.includes('geo postgres') ? ` --pgdata ${OWN_FOLDER}` : '';
        const input = command.endsWith(' join') ? invitations.shift() : '';
        said = await hosts.say(host, standIns + command + option, input);
        invitations.push(...(said.match(/geobooth1\.\S+/g) ?? []));
      }
      expect(said).toContain('without a new copy');

      expect(await untilInSync(hosts, one)).not.toContain('Problems');
      expect(await hosts.sql(one, 'select slot_name from pg_replication_slots')).toBe('');
      await hosts.say(one, `geo move db ${two}`);
      await untilInSync(hosts, two);
      await hosts.nextCommit(two);
      expect(await hosts.sql(two, 'show work_mem')).toBe('7MB');
      await hosts.cutPower(two);
      await hosts.nextCommit(one);
      await expectNoLoss(hosts, one);
    },
  );
});
