/** The manual's page on PgBouncer, with a busy database, Debian's PgBouncer and HAProxy. */
import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { describeWith } from '../../support/requirements.ts';
import { clientsPage, pooling } from '../chapter/typed-pages.ts';
import {
  addresses,
  makeDatabaseHostsWithDisks,
  needsWithDisks,
  otherThan,
  sites,
  untilStatus,
  type DatabaseHosts,
  type Name,
  type Site,
} from './database-hosts.ts';
import {
  beginLongTransaction,
  INCLUDED,
  PASSWORD_FILE,
  POOLER_PASSWORD,
  startPgBouncer,
  untilPaused,
  untilResumed,
} from './pgbouncer.ts';
import { typeLines } from './stage.ts';
import { setUpForPoolers, startLoad, untilProtected } from './under-load.ts';

const [one, two] = sites;

let hosts: DatabaseHosts;
let primary: Site = one;

async function noticed(event: () => Promise<unknown>, pooler?: Name) {
  const load = await startLoad(hosts, pooler && addresses[pooler]);
  return load.watch(() => event().then(() => primary)).finally(load.stop);
}

async function move() {
  await untilProtected(hosts, primary);
  await hosts.say(primary, `geo move db ${otherThan(primary)}`);
  primary = otherThan(primary);
}

describeWith([...needsWithDisks, 'clients', 'pgbouncer'], 'a database behind poolers', () => {
  beforeAll(async () => {
    hosts = await makeDatabaseHostsWithDisks();
    await setUpForPoolers(hosts);
    await typeLines(hosts, clientsPage[0]);
    await untilProtected(hosts, one);
  });
  afterAll(() => hosts.dispose());

  test('poolers are added only if they can be controlled', async () => {
    const [, haproxy = ''] =
      /```haproxy\n(.*?)```/s.exec(readFileSync('docs/clients.md', 'utf8')) ?? [];
    await hosts.say('client', 'cat >/run/haproxy.cfg; haproxy -D -f /run/haproxy.cfg', haproxy);
    await startPgBouncer(hosts, two);
    await startPgBouncer(
      hosts,
      'client',
      `postgres = host=127.0.0.1\nother = host=${addresses[one]}`,
    );
    const password = `--password-file ${PASSWORD_FILE}`;
    for (const [words, cause] of [
      [`127.0.0.1 --include ${INCLUDED} --password-file <(echo wrong)`, 'authentication failed'],
      [`127.0.0.1 --include /etc/hosts ${password}`, 'cannot open /etc/hosts'],
      [`127.0.0.1:6433 ${password}`, 'ECONNREFUSED'],
      [`127.0.0.1 ${password}`, 'directly'],
      [`client missing ${password}`, '"missing"'],
    ])
      expect(await hosts.run(two, `geo postgres pooler add db ${words}`)).toMatchObject({
        code: 1,
        stderr: expect.stringContaining(cause ?? ''),
      });
    await typeLines(hosts, pooling);
    const listed = await hosts.say(one, 'geo postgres pooler list db --output-format json');
    expect(JSON.parse(listed).poolers).toHaveLength(2);
    expect(listed).not.toContain(POOLER_PASSWORD);
    expect(await hosts.run(two, 'geo postgres release db')).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('[postgres-pooler]'),
    });
  });

  test('the clients of both poolers get no error in moves and a restart', async () => {
    const restart = () =>
      untilProtected(hosts, primary).then(() => hosts.say(primary, 'geo postgres restart db'));
    for (const work of [move, move, restart]) {
      const expected = { errors: [], lost: 0, promotions: Number(work === move) };
      const watchedAtSite = async () => expect(await noticed(work, two)).toMatchObject(expected);
      expect(await noticed(watchedAtSite, 'client')).toMatchObject(expected);
    }
  });

  test('a long transaction cancels a move and a restart before the primary stops', async () => {
    const endTransaction = await beginLongTransaction(hosts, 'client', primary);
    const attempts = async () => {
      for (const line of [`geo move db ${otherThan(primary)}`, 'geo postgres restart db'])
        expect(await hosts.run(primary, line)).toMatchObject({
          code: 1,
          stderr: expect.stringContaining('transaction'),
        });
    };
    expect(await noticed(attempts, 'client')).toMatchObject({ errors: [], promotions: 0 });
    expect(await endTransaction()).toBe('t');
  });

  test('without any primary, the other site resumes the poolers after the deadline; a failover then redirects them', async () => {
    await untilProtected(hosts, one);
    await beginLongTransaction(hosts, 'client', primary);
    await hosts.say(one, `geo move db ${two} >/dev/null 2>&1 &`);
    await untilPaused(hosts, 'client');
    await Promise.all([hosts.cutPower(one), hosts.cutPower('arbitrator-node')]);
    await untilResumed(hosts, 'client');
    await untilResumed(hosts, two);
    await hosts.restorePower('arbitrator-node');
    primary = two;
    expect(await noticed(() => Promise.resolve(), two)).toMatchObject({ lost: 0 });
    expect(await hosts.say(two, `cat ${INCLUDED}`)).toContain(`host=${addresses[two]} `);
    await hosts.restorePower(one);
  });

  test('status names a pooler that is down, and a move continues without it', async () => {
    await hosts.say('client', 'kill $(cat /run/postgresql/pgbouncer.pid)');
    await untilStatus(hosts, 'arbitrator-node', /PgBouncer 192.168.33.100:6432/);
    await move();
    await hosts.say(one, `geo postgres pooler remove db ${addresses.client}`);
    await untilStatus(hosts, two, /^db up(?!.*PgBouncer)/);
  });
});
