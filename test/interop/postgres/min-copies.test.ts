/** `min-copies` at a site that has missed its change. The simulator and the folder `locations` have the other faults. */
import { expect, onTestFinished, test } from 'vitest';
import { describeWith } from '../../support/requirements.ts';
import {
  makeDatabaseHosts,
  needs,
  setUpDatabase,
  sites,
  untilInSync,
  untilStatus,
} from './database-hosts.ts';

const [one, two] = sites;

describeWith(needs, 'a minimum of copies', () => {
  test('holds after a forced grant to a site that was down when it was raised', async () => {
    const hosts = await makeDatabaseHosts();
    onTestFinished(hosts.dispose);
    await setUpDatabase(hosts);
    await hosts.startWriter();
    await untilInSync(hosts, one);
    await hosts.cutPower(two);
    await untilStatus(hosts, one, /UNPROTECTED[^]*behind/);
    await hosts.say(one, 'geo postgres config db min-copies=2 --force');
    await hosts.cutPower(one);
    await hosts.restorePower(two);
    hosts.startUnits(two);
    await untilStatus(hosts, two, /DOWN[^]*is behind/);
    await hosts.run(two, `geo grant db ${two} --force`);
    await untilStatus(hosts, two, /DOWN[^]*because of min-copies 2/);
    expect(await hosts.sql(two, 'show synchronous_standby_names')).not.toBe('');
    await hosts.say(two, 'geo postgres config db min-copies=1');
    await hosts.nextCommit(two);
  });
});
