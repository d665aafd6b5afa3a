/** A saturated server is slow, but up. */
import { availableParallelism } from 'node:os';
import { expect, onTestFinished, test } from 'vitest';
import { expectNoHarm, suffer } from '../../lab/ordeal.ts';
import { longestGapMs } from '../../lab/writes.ts';
import { describeWith } from '../../support/requirements.ts';
import { TIMING_OF_MANUAL } from '../postgres/database-hosts.ts';
import {
  DISK,
  makeLargeDatabase,
  needs,
  setUpLargeDatabase,
  startPgbench,
  subjectOf,
} from '../postgres/production/large-database.ts';

/** A primary that cannot commit is given up after 50 s. */
const LOAD_S = 75;
const LOAD = `for i in $(seq ${availableParallelism()}); do timeout ${LOAD_S} sh -c 'while :; do :; done' & done
timeout ${LOAD_S} sh -c 'while :; do dd if=/dev/zero of=${DISK}/load bs=1M count=256 conv=notrunc,fsync status=none; done'; wait`;

describeWith(needs, 'a realistic database', () => {
  test('does not fail over at full processor and disk load', async () => {
    const database = await makeLargeDatabase(15);
    onTestFinished(database.dispose, 120_000);
    const { hosts, sites } = database;
    await setUpLargeDatabase(database, TIMING_OF_MANUAL);
    const subject = subjectOf(database);
    const stage = await expectNoHarm(subject);
    const identity = () =>
      hosts.sql(stage.holder, 'select pg_postmaster_start_time(), pg_is_in_recovery()');
    const [before, sinceMs] = [await identity(), Date.now()];
    const saturate = async () => {
      const stop = await startPgbench(database, '-c 32');
      await Promise.all(sites.map((site) => hosts.say(site, LOAD)));
      await stop();
    };
    await suffer(subject, { steps: [saturate], endsAt: () => [stage.holder] }, stage);
    console.log(`no commit for ${longestGapMs(hosts.writes(), sinceMs)} ms`);
    expect(await identity()).toBe(before);
  });
});
