/** A saturated server is slow, but up. */
import { availableParallelism } from 'node:os';
import { expect, onTestFinished, test } from 'vitest';
import { describeWith } from '../../support/requirements.ts';
import { longestGapMs, lostCommits, sites } from '../postgres/database-hosts.ts';
import {
  DISK,
  makeLargeDatabase,
  setUpLargeDatabase,
  startPgbench,
  untilProtected,
} from './large-database.ts';

const needs = [
  'linux',
  'root',
  'namespaces',
  'loop-devices',
  'geobooth-build',
  'postgresql',
  'pgbackrest',
] as const;
const LOAD_S = 600;

describeWith(needs, 'a realistic database', () => {
  test(
    'does not fail over in ten minutes at full processor and disk load',
    { timeout: 1_500_000 },
    async () => {
      const database = await makeLargeDatabase(15);
      onTestFinished(database.dispose, 120_000);
      const { hosts } = database;
      await setUpLargeDatabase(database);
      const primary = await untilProtected(database);
      const identity = () =>
        hosts.sql(primary, 'select pg_postmaster_start_time(), pg_is_in_recovery()');
      const [before, sinceMs] = [await identity(), Date.now()];
      await startPgbench(database, '-c 32');
      const load = `for i in $(seq ${availableParallelism()}); do timeout ${LOAD_S / 2} sh -c 'while :; do :; done' & done
      timeout ${LOAD_S / 2} sh -c 'while :; do dd if=/dev/zero of=${DISK}/load bs=1M count=256 conv=notrunc,fsync status=none; done'; wait`;
      // One command of a host may not run that long.
      for (let half = 0; half < 2; half += 1)
        await Promise.all(sites.map((site) => hosts.say(site, load)));
      console.log(
        `under load: no commit for ${longestGapMs(hosts.writes(), sinceMs)} ms; ${await hosts.sql(primary, 'select count(*) from pgbench_history')} transactions\n${await hosts.say(primary, 'cat /proc/loadavg; geo history')}`,
      );
      expect(await identity()).toBe(before);
      expect(await untilProtected(database)).toBe(primary);
      expect(await lostCommits(hosts, primary)).toEqual([]);
    },
  );
});
