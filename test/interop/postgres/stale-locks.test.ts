/** The start of the agent, with the lock files that a power cut or a killed postmaster has left. */
import { afterEach, beforeEach, expect, test } from 'vitest';
import { distDirectory } from '../../support/machine.ts';
import { describeWith } from '../../support/requirements.ts';
import { chapterAddresses, makeHosts, type ChapterHosts } from '../chapter/hosts.ts';

const needs = [
  'linux',
  'root',
  'namespaces',
  'loop-devices',
  'geobooth-build',
  'postgresql',
] as const;
const HOST = 'cluster1-node1';

/** The second socket is on the disk, as the one in /tmp is on RHEL. On a slow host, the agent returns before the server is open. */
const PRELUDE = `set -e; cd /var/lib/postgresql
export OCF_RESKEY_ticket=db OCF_RESKEY_pgdata=$PWD/data OCF_RESKEY_bindir=$(ls -dv /usr/lib/postgresql/*/bin | tail -n 1)
PATH=$OCF_RESKEY_bindir:$PATH agent=${distDirectory}/geobooth-postgres
owner='setpriv --reuid=postgres --regid=postgres --init-groups'
data_lock=data/postmaster.pid socket_lock='the sockets/.s.PGSQL.5432.lock'
start() { $agent start; timeout 60 sh -c 'until pg_isready -q; do sleep 0.2; done'; }
reuse_pid() { sed -i "1s/.*/$($owner sh -c 'sleep 300 >/dev/null 2>&1 & echo $!')/" "$@"; }
`;

describeWith(needs, 'lock files of PostgreSQL', () => {
  let hosts: ChapterHosts;
  const run = (script: string) => hosts.run(HOST, PRELUDE + script);
  const must = async (script: string) => {
    const { code, stdout, stderr } = await run(script);
    expect(code, stderr).toBe(0);
    return stdout.trim();
  };
  const reboot = async () => {
    await hosts.cutPower(HOST);
    await hosts.restorePower(HOST);
  };

  beforeEach(async () => {
    hosts = await makeHosts(chapterAddresses, [HOST], [HOST]);
    await must(`$owner initdb -N data; $owner mkdir 'the sockets'; $owner touch data/standby.signal
echo "unix_socket_directories = '/run/postgresql, \\"$PWD/the sockets\\"'" >>data/postgresql.conf
sync -f .; start`);
  });
  afterEach(() => hosts.dispose());

  test.each([
    ['another process has the pid in postmaster.pid', 'reuse_pid $data_lock'],
    ['another process has the pid in the lock of a socket', 'reuse_pid "$socket_lock"'],
    ['postmaster.pid is empty', ': >$data_lock; rm "$socket_lock"'],
    [
      'the lock of a socket is empty, and postmaster.pid is gone',
      ': >"$socket_lock"; rm $data_lock',
    ],
    ['everybody may write to the data directory', 'chmod 2777 data'],
  ])('the server starts after a reboot if %s', async (_, damage) => {
    await reboot();
    await must(`${damage}; start`);
    expect(await must("$owner psql -XAtc 'select pg_is_in_recovery()'")).toBe('t');
  });

  test('the lock of a socket stays if another server has taken it', async () => {
    await reboot();
    await must(`rm "$socket_lock"; $owner initdb -N other
$owner pg_ctl start -D other -l other.log -o "-h '' -k '$PWD/the sockets'"`);
    const { code, stderr } = await run('$agent start');
    expect(stderr).toContain('.s.PGSQL.5432.lock" already exists');
    expect(code).toBe(1);
  });

  test('the locks stay while a process of the old server is left', async () => {
    const before = await must(`postmaster=$(head -n 1 $data_lock)
kill -STOP $(pgrep -P $postmaster); kill -KILL $postmaster; cat $data_lock`);
    expect((await run('$agent start')).code).toBe(1);
    expect(await must('cat $data_lock')).toBe(before);
  });
});
