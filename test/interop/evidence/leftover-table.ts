// Takes five real services through three faults that make their agents lose track of them, while a client tries both sites.
import { expect } from 'vitest';
import { PATIENCE, SLOWING } from '../../lab/until.ts';
import { apacheConfig } from '../../support/apache-config.ts';
import { waitUntil } from '../../support/wait-until.ts';

export interface Ring {
  /** Names and addresses of the two sites. The ring has the ticket `db`, which is not granted. */
  readonly sites: readonly [readonly [string, string], readonly [string, string]];
  readonly client: string;
  readonly say: (host: string, line: string) => Promise<string>;
}

const DIR = '/run/svc';
const PORT = 8080;
const file = (path: string, text: string): string => `cat >${path} <<'END'\n${text}\nEND`;
const heartbeat = (type: string): string => `/usr/lib/ocf/resource.d/heartbeat/${type}`;

const FORKING_SERVER = `use IO::Socket::INET;
my $port = IO::Socket::INET->new(LocalPort => ${PORT}, Listen => 9, ReuseAddr => 1) or die;
if (fork) { wait; exit }
$SIG{PIPE} = 'IGNORE';
while (my $client = $port->accept) { <$client>; print $client "here\\n"; close $client }`;

/** `processes`: a pattern for their names. One fault lasts for the timeout of a start, so only MariaDB gets a long one. */
export const services = {
  nginx: {
    agent: heartbeat('nginx'),
    setUp: file(
      `${DIR}/nginx.conf`,
      `pid ${DIR}/main.pid;\nerror_log ${DIR}/log;\nevents { }\nhttp {\naccess_log off;\nserver {\nlisten ${PORT};\nreturn 200;\n}\n}`,
    ),
    parameters: `configfile=${DIR}/nginx.conf status10url=http://localhost:${PORT}/`,
    pidFile: `${DIR}/main.pid`,
    processes: 'nginx',
  },
  Apache: {
    agent: heartbeat('apache'),
    setUp: file(`${DIR}/apache.conf`, apacheConfig({ folder: DIR, port: PORT, documents: DIR })),
    parameters: `configfile=${DIR}/apache.conf httpd=/usr/sbin/apache2`,
    pidFile: `${DIR}/apache.pid`,
    processes: 'apache2',
  },
  MariaDB: {
    agent: heartbeat('mysql'),
    setUp: `${file(`${DIR}/my.cnf`, `[mysqld]\nport=${PORT}\nskip-name-resolve\nmax_connect_errors=1000000\ninnodb_log_file_size=8M`)}
mariadb-install-db --defaults-file=${DIR}/my.cnf --user=mysql --datadir=${DIR}/data >/dev/null`,
    parameters: `binary=/usr/sbin/mariadbd config=${DIR}/my.cnf datadir=${DIR}/data pid=${DIR}/data/main.pid socket=${DIR}/data/socket log=${DIR}/data/log`,
    pidFile: `${DIR}/data/main.pid`,
    processes: 'mariadbd',
    startSeconds: 25,
  },
  Redis: {
    agent: heartbeat('redis'),
    setUp: file(
      `${DIR}/redis.conf`,
      `port ${PORT}\nprotected-mode no\ndir ${DIR}\ndbfilename dump.rdb`,
    ),
    parameters: `config=${DIR}/redis.conf rundir=${DIR} port=${PORT}`,
    pidFile: `${DIR}/redis-server.pid`,
    processes: 'redis-server',
  },
  'ocf:geobooth:command': {
    agent: '$(dirname "$(readlink -f "$(command -v geo)")")/agents/command',
    setUp: `ln -s "$(command -v perl)" ${DIR}/server; ${file(`${DIR}/server.pl`, FORKING_SERVER)}`,
    parameters: `command='exec ${DIR}/server ${DIR}/server.pl'`,
    pidFile: '/run/resource-agents/geobooth-command-svc.pid',
    processes: 'server',
  },
};
type Service = (typeof services)[keyof typeof services];

/** The real agent, except for the fault that a file names. The slow server is ready just after the stop that follows its timeout. */
const FAULTY_AGENT = `#!/bin/sh
real=$(cat ${DIR}/agent)
export OCF_RESOURCE_TYPE=$(basename "$real")
case $1:$(cat ${DIR}/fault) in
  start:slow-start)
    setsid sh -c 'while [ ! -e ${DIR}/stopped ]; do sleep 0.1; done; sleep 5; exec "$0" start' "$real" >/dev/null 2>&1 </dev/null &
    exec sleep 600 ;;
  stop:slow-start) "$real" stop && touch ${DIR}/stopped; exit ;;
  stop:early-stop) exit 0 ;;
esac
exec "$real" "$1"`;

/** Any reply counts as an answer, also an error of the protocol. */
const client = (addresses: readonly string[]): string => `while [ -e /run/asking ]; do
  for address in ${addresses.join(' ')}; do
    timeout 2 bash -c 'exec 3<>/dev/tcp/$0/${PORT} && printf "PING\\r\\n\\r\\n" >&3 && read -rn 1 <&3' $address && echo $address >>/run/answers
  done
  sleep 0.1
done`;

/**
 * A standby keeps probing and validating. Both run an agent that can have the server's name, and the server's program with the option
 * -t or -V. A recurring monitor belongs to the stopped service, so it is a leftover. A name in brackets is a process that has already
 * given up its memory, and runs no more code.
 */
const listLeftovers = (names: string): string =>
  `pgrep -ar RSDT -x '${names}' | while read -r pid line; do
  case "$line " in
    *' -'[tV]' '* | '['*) ;;
    */heartbeat/*' monitor ' | */heartbeat/*' validate-all ')
      grep -qsz '^OCF_RESKEY_CRM_meta_interval=[1-9]' /proc/$pid/environ && echo "$pid $line" ;;
    *) echo "$pid $line" ;;
  esac
done
pgrep -af '[r]un/svc/stopped'; true`;

export async function takeThroughFaults({ sites, client: asker, say }: Ring, service: Service) {
  const [[one, first], [two, second]] = sites;
  const startSeconds = 'startSeconds' in service ? service.startSeconds : 15;
  const agent = '/usr/lib/ocf/resource.d/test/faulty';
  for (const site of [one, two])
    await say(
      site,
      `set -e; rm -rf ${DIR}; mkdir -m 777 ${DIR}; echo ${service.agent} >${DIR}/agent; : >${DIR}/fault
mkdir -p ${agent.replace(/\/\w+$/, '')}; ${file(agent, FAULTY_AGENT)}
chmod 755 ${agent}; ${service.setUp}
geo resource create svc ocf:test:faulty ${service.parameters} op start timeout=${String(startSeconds)}s stop timeout=20s monitor interval=2s timeout=30s --ticket db`,
    );
  await say(
    asker,
    `: >/run/answers; touch /run/asking; (${client([first, second])}) >/dev/null 2>&1 </dev/null &`,
  );

  const answers = async () => (await say(asker, 'uniq /run/answers')).split('\n').filter(Boolean);
  /** Waits for a new answer. Two sites that answer at the same time would alternate in the list. */
  const expectAnswers = async (...expected: readonly string[]) => {
    const before = Number(await say(asker, 'wc -l </run/answers'));
    const news = `tail -n +${before + 1} /run/answers | grep -cxF ${expected.at(-1)}`;
    await waitUntil('three answers', async () => Number(await say(asker, news)) >= 3, PATIENCE);
    expect(await answers()).toEqual(expected);
  };
  const left = async (site: string) => (await say(site, listLeftovers(service.processes))).trim();
  const move = (to: string) =>
    waitUntil(
      `the move to ${to}`,
      () => say(asker, `geo move db ${to} --dry-run`).then(() => true),
      SLOWING,
    ).then(() => say(asker, `geo move db ${to} 2>&1; echo "exit $?"`));
  const records = async (site: string) =>
    (await say(site, 'geo history --limit 10000 --output-format json')).match(
      /stop of svc left[^"]*/g,
    ) ?? [];

  await say(one, 'geo grant db -w');
  await expectAnswers(first);

  const mainPid = () =>
    waitUntil('the pid file', () => say(one, `grep . ${service.pidFile}`), PATIENCE);
  await waitUntil('the start', () => say(one, 'geo resource status | grep Started'), SLOWING);
  const killed = (await mainPid()).trim();
  await say(one, `kill -KILL ${killed}`);
  await waitUntil('a restart', async () => (await mainPid()).trim() !== killed, PATIENCE);
  await expectAnswers(first);
  expect(await move(second)).toContain('exit 0');
  await expectAnswers(first, second);
  expect(await left(one), 'after the main process was killed').toBe('');

  const before = (await records(one)).length;
  await say(one, `echo slow-start >${DIR}/fault; geo resource cleanup svc`);
  expect(await move(first)).not.toContain('exit 0');
  await expectAnswers(first, second);
  expect(await left(one), 'after the start has timed out').toBe('');
  expect((await records(one)).length).toBeGreaterThan(before);

  await say(one, `: >${DIR}/fault; geo resource cleanup svc`);
  await say(two, `echo early-stop >${DIR}/fault`);
  expect(await move(first)).toContain('exit 0');
  await expectAnswers(first, second, first);
  expect(await left(two), 'after the stop has reported success too early').toBe('');
  expect((await records(two)).at(-1)).toMatch(/process.* \(\d+\).*ended with SIG/);

  await say(asker, 'rm /run/asking');
}

/** Leaves the ring as `takeThroughFaults` needs it. */
export async function removeService({ sites, say }: Ring) {
  for (const [site] of sites) await say(site, `: >${DIR}/fault; geo resource cleanup svc`);
  await say(sites[0][0], 'geo revoke db');
  for (const [site] of sites) await say(site, 'geo resource delete svc');
}
