/** The faults of `failover.test.ts`, with a witness in place of the arbitrator. */
import { afterAll, beforeAll, test } from 'vitest';
import { describeWith } from '../../support/requirements.ts';
import { STORE_HOST, type HostedStore } from '../chapter/store-host.ts';
import { makeDatabaseHostsWithDisks, type DatabaseHosts } from './database-hosts.ts';
import { faults, furtherFaults, type Fault } from './faults.ts';
import { ordealOf } from './ordeal.ts';
import { setUpWithWitness } from './witness-setup.ts';

const needs = [
  'linux',
  'root',
  'namespaces',
  'loop-devices',
  'nft',
  'geobooth-build',
  'postgresql',
  's3-store',
] as const;
const STORY = { timeout: 400_000 };
/** Those in which the vote of the witness decides. `GEOBOOTH_POSTGRES_FAULTS=all` runs the others too. */
const DECISIVE = /^a power cut|cut off|standby is lost|then a power cut|link between/;
const isAll = process.env['GEOBOOTH_POSTGRES_FAULTS'] === 'all';

describeWith(needs, 'PostgreSQL with a witness', () => {
  let hosts: DatabaseHosts;
  let store: HostedStore;
  let ordeal: ReturnType<typeof ordealOf>;
  const storeReboots: Fault = async (_, primary) => {
    await hosts.cutPower(STORE_HOST);
    await hosts.nextCommit(primary);
    await hosts.restorePower(STORE_HOST);
    await store.start();
    return primary;
  };
  const all = Object.entries({
    ...faults,
    ...furtherFaults,
    'the arbitrator reboots': storeReboots,
  });

  beforeAll(async () => {
    hosts = await makeDatabaseHostsWithDisks();
    ordeal = ordealOf(hosts);
    store = await setUpWithWitness(hosts);
    await hosts.startWriter();
    await ordeal.expectNoHarm();
  }, STORY.timeout);
  afterAll(() => hosts.dispose(), STORY.timeout);

  test.each(all.filter(([name]) => isAll || DECISIVE.test(name)))('%s', STORY, (name, fault) =>
    ordeal.suffer(name, fault),
  );
});
