/** The database recovers without an operator if its keeper hangs or dies while no monitor runs, or if no site can start it for a while. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { PATIENCE } from '../../lab/until.ts';
import { describeWith } from '../../support/requirements.ts';
import { waitUntil } from '../../support/wait-until.ts';
import {
  addresses,
  makeDatabaseHosts,
  needs,
  setUpDatabase,
  sites,
  untilStatus,
  type DatabaseHosts,
  type Site,
} from './database-hosts.ts';
import { expectNoLoss, KILL_SERVER } from './stage.ts';

const [one, two] = sites;
const NOTES = '/run/resource-agents/geobooth-postgres-postgres-db';

describeWith(needs, 'a supervised database', () => {
  let hosts: DatabaseHosts;
  const pidOf = async (site: Site, name: string) =>
    Number.parseInt(await hosts.say(site, `cat ${NOTES}.${name}`), 10);
  const replace = async (site: Site, name: string, signal: string) => {
    const pid = await pidOf(site, name);
    await hosts.say(site, `kill -${signal} ${String(pid)}`);
    await waitUntil(`a new ${name}`, async () => (await pidOf(site, name)) !== pid, PATIENCE);
  };
  // Past failures stay in the status until a cleanup, in the place of "ready".
  const inSync = () => untilStatus(hosts, one, /, in sync\)/);

  beforeAll(async () => {
    hosts = await makeDatabaseHosts();
    await setUpDatabase(hosts);
    await hosts.startWriter();
  });
  afterAll(() => hosts.dispose());

  test('in maintenance mode, a hung supervisor and a hung keeper are replaced', async () => {
    const started = await hosts.sql(one, 'select pg_postmaster_start_time()');
    await hosts.say(one, 'geo property set maintenance-mode=true');
    await replace(one, 'supervisor', 'STOP');
    await replace(one, 'keeper', 'STOP');
    await hosts.say(one, 'geo property set maintenance-mode=false');
    await inSync();
    expect(await hosts.sql(one, 'select pg_postmaster_start_time()')).toBe(started);
  });

  test('in maintenance mode, a keeper that dies with a new supervisor is replaced', async () => {
    const started = await hosts.sql(one, 'select pg_postmaster_start_time()');
    await hosts.say(one, 'geo property set maintenance-mode=true');
    const [keeper, supervisor] = [await pidOf(one, 'keeper'), await pidOf(one, 'supervisor')];
    const untilNext = `timeout 60 sh -c 'while grep -q "^${String(supervisor)} " ${NOTES}.supervisor; do :; done'`;
    await hosts.say(
      one,
      `kill -KILL ${String(supervisor)} && ${untilNext} && kill -KILL ${String(keeper)}`,
    );
    await waitUntil('a new keeper', async () => (await pidOf(one, 'keeper')) !== keeper, PATIENCE);
    await hosts.say(one, 'geo property set maintenance-mode=false');
    await inSync();
    expect(await hosts.sql(one, 'select pg_postmaster_start_time()')).toBe(started);
  });

  test('a promotion continues with the next keeper', async () => {
    const kill = `timeout 60 sh -c 'until grep -q "^promote " ${NOTES}.phase; do sleep 0.01; done' && kill -KILL $(cat ${NOTES}.keeper)`;
    await Promise.all([hosts.say(two, kill), hosts.say(one, `geo move db ${two}`)]);
    await hosts.nextCommit(two);
    expect(await inSync()).not.toContain('cannot be promoted');
  });

  test('the next daemon repeats a promotion that has not finished', async () => {
    await hosts.say(two, `geo move db ${one}`);
    await inSync();
    const keeper = String(await pidOf(two, 'keeper'));
    const phase = () => hosts.say(two, `cat ${NOTES}.phase`);
    const interrupt = async () => {
      await hosts.say(
        two,
        `timeout 60 sh -c 'until grep -q "^promote " ${NOTES}.phase; do :; done' && kill -STOP ${keeper}`,
      );
      const first = await phase();
      await hosts.say(two, `kill -KILL $(grep -oP 'booth_pid=\\K\\d+' /run/booth/booth.pid)`);
      await hosts.say(two, 'geo booth start');
      await waitUntil('the next action', async () => (await phase()) !== first, PATIENCE);
      expect(await phase()).toMatch(/^promote \d+$/);
      expect((await hosts.run(two, 'geo status')).stdout).not.toContain('up at');
      await hosts.say(two, `kill -CONT ${keeper}`);
    };
    await Promise.all([interrupt(), hosts.run(one, `geo move db ${two}`)]);
    await hosts.nextCommit(two);
    await inSync();
  });

  test('the ticket finds the site that is repaired after both have failed', async () => {
    const typo = '$(echo /etc/postgresql/*/main/conf.d)/typo.conf';
    for (const site of sites) await hosts.say(site, `echo 'work_mme = 8MB' >${typo}`);
    for (const site of [two, one]) await hosts.say(site, KILL_SERVER);
    await untilStatus(hosts, one, /next attempt not before \d\d:/);
    await hosts.say(one, `rm ${typo}`);
    await hosts.nextCommit(one);
    await hosts.say(two, `rm ${typo}`);
    await inSync();
    await expectNoLoss(hosts, one);
  });

  test('a keeper that is locked out releases a commit that waits for a paused replay', async () => {
    const rules = '$(echo /etc/postgresql/*/main/pg_hba.conf)';
    const reload = 'kill -HUP $(head -qn 1 /var/lib/postgresql/*/main/postmaster.pid)';
    await hosts.say(one, `sed -i '1i local all postgres reject' ${rules} && ${reload}`);
    await replace(one, 'keeper', 'KILL');
    await untilStatus(hosts, one, /cannot log in/);
    await hosts.sql(two, 'select pg_wal_replay_pause()');
    const commit =
      'set synchronous_commit = remote_apply; select pg_logical_emit_message(true, current_user, current_user::text)';
    await hosts.say(
      'client',
      `timeout 60 psql -h ${addresses[one]} -U app postgres -c '${commit}'`,
    );
    await untilStatus(hosts, two, /behind/);
    await hosts.sql(two, 'select pg_wal_replay_resume()');
    await hosts.say(one, `sed -i 1d ${rules} && ${reload}`);
    await inSync();
    await expectNoLoss(hosts, one);
  });

  test('the keeper of a disabled resource stays until the resource is deleted', async () => {
    await hosts.say(two, 'geo resource disable postgres-db-clone --wait');
    await waitUntil('a keeper', () => hosts.say(two, `cat ${NOTES}.state`), PATIENCE);
    await hosts.say(two, 'geo resource delete postgres-db-clone');
    const isGone = async () => (await hosts.run(two, 'pgrep "^geobooth-[ks][eu]"')).code === 1;
    expect(await waitUntil('its end', isGone, PATIENCE)).toBe(true);
  });
});
