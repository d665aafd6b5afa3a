// Debian's PgBouncer, with the configuration of the manual.
import { readFileSync } from 'node:fs';
import { PATIENCE } from '../../lab/until.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { sites, type DatabaseHosts, type Name } from './database-hosts.ts';

export const POOLER_PAGE = 'docs/pgbouncer.md';
export const POOLER_PASSWORD = 'pässword of the pooler';
export const INCLUDED = '/etc/pgbouncer/db.ini';
export const PASSWORD_FILE = '/etc/booth/pgbouncer.password';

export const START_PGBOUNCER =
  '(cd /; runuser -u postgres -- pgbouncer -dq /etc/pgbouncer/pgbouncer.ini >/dev/null 2>&1 </dev/null)';

/** `database`: replaces the line of the manual. */
export async function startPgBouncer(
  hosts: DatabaseHosts,
  host: Name,
  database?: string,
): Promise<void> {
  const [main, included] = [
    ...readFileSync(POOLER_PAGE, 'utf8').matchAll(/```ini\n(.*?)```/gs),
  ].map(([, text]) => text);
  const own = [
    'listen_addr = *',
    'auth_type = hba',
    'auth_hba_file = /etc/pgbouncer/hba',
    'auth_file = /etc/pgbouncer/users',
    'pidfile = /run/postgresql/pgbouncer.pid',
    'logfile = /var/log/postgresql/pgbouncer.log',
    'unix_socket_dir = /run/postgresql',
  ];
  const files = {
    'pgbouncer.ini': `${main}${own.join('\n')}`,
    'db.ini': database ?? included,
    hba: 'host all app 0.0.0.0/0 trust\nhost all all 0.0.0.0/0 scram-sha-256\nlocal all all trust',
    users: `"app" ""\n"pgbouncer" "${POOLER_PASSWORD}"`,
  };
  for (const [name, text] of Object.entries(files))
    await hosts.say(
      host,
      `cd /etc/pgbouncer; cat >${name}; chown postgres ${name}; sync ${name} .`,
      `${text}\n`,
    );
  for (const site of new Set([...sites, host]))
    await hosts.say(
      site,
      `umask 077; cat >${PASSWORD_FILE}; sync ${PASSWORD_FILE} /etc/booth`,
      `${POOLER_PASSWORD}\n`,
    );
  await hosts.say(host, START_PGBOUNCER);
  await waitUntil('PgBouncer', () => atConsole(hosts, host, 'show version'), PATIENCE);
}

const CONSOLE = 'runuser -u postgres -- psql -XAx -p 6432 -U pgbouncer pgbouncer';

export const atConsole = (hosts: DatabaseHosts, host: Name, command: string): Promise<string> =>
  hosts.say(host, `cd /; ${CONSOLE} -c '${command}'`);

/** Registers the PgBouncer on the host of that site. */
export const addPooler = (hosts: DatabaseHosts, site: Name): Promise<string> =>
  hosts.say(
    site,
    `geo postgres pooler add db 127.0.0.1 --include ${INCLUDED} --password-file ${PASSWORD_FILE}`,
  );

/** A pause lasts for a few seconds, in which a busy host may start no program. One connection therefore watches for it. */
export const untilPaused = (hosts: DatabaseHosts, host: Name) =>
  hosts.say(
    host,
    `cd /; grep -qm1 'paused|1' <(echo 'show databases \\watch 0.1' | timeout ${String(PATIENCE.timeoutMs / 1000)} ${CONSOLE} 2>/dev/null)`,
  );

export const untilResumed = (hosts: DatabaseHosts, host: Name) =>
  waitUntil(
    `the end of the pause at ${host}`,
    async () => !(await atConsole(hosts, host, 'show databases')).includes('paused|1'),
    PATIENCE,
  );

/** Begins it through the pooler on that host, and returns the function that ends it. */
export async function beginLongTransaction(hosts: DatabaseHosts, host: Name, primary: Name) {
  const sleepers = "from pg_stat_activity where wait_event = 'PgSleep'";
  await hosts.say(
    host,
    "psql -h 127.0.0.1 -p 6432 -U app postgres -c 'select pg_sleep(100)' >/dev/null 2>&1 &",
  );
  const hasBegun = async () => (await hosts.sql(primary, `select 1 ${sleepers}`)) === '1';
  await waitUntil('the transaction', hasBegun, PATIENCE);
  return () => hosts.sql(primary, `select pg_terminate_backend(pid) ${sleepers}`);
}
