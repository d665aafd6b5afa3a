/** The faults of `failover.test.ts`, with a witness in place of the arbitrator. */
import { afterAll, beforeAll, test } from 'vitest';
import { describeWith } from '../../support/requirements.ts';
import { STORE_HOST, STORE_URL, hostStore, type HostedStore } from '../chapter/store-host.ts';
import {
  addresses,
  installDebianClusters,
  makeDatabaseHosts,
  sites,
  type DatabaseHosts,
} from './database-hosts.ts';
import { faults, furtherFaults, type Fault } from './faults.ts';
import { ordealOf } from './ordeal.ts';

const needs = [
  'linux',
  'root',
  'namespaces',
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
    hosts = await makeDatabaseHosts();
    ordeal = ordealOf(hosts);
    [store] = await Promise.all([hostStore(hosts), installDebianClusters(hosts)]);
    const [first, second] = sites;
    const ticket = 'db expire=20 renewal-freq=5 timeout=1 retries=3';
    await hosts.say(
      first,
      `geo booth setup sites ${addresses[first]} ${addresses[second]} tickets ${ticket}`,
    );
    const invitation = await hosts.say(first, `geo booth invite ${addresses[second]} 2>/dev/null`);
    await hosts.say(second, 'geo booth join', invitation.split(' ').at(-1));
    await hosts.say(
      first,
      `geo booth witness add ${STORE_URL}/db --credentials ${store.credentials}`,
    );
    await hosts.say(first, 'geo postgres primary db');
    await hosts.say(second, 'geo postgres standby db --replace-data');
    await hosts.startWriter();
    await ordeal.expectNoHarm();
  }, STORY.timeout);
  afterAll(() => hosts.dispose(), STORY.timeout);

  test.each(all.filter(([name]) => isAll || DECISIVE.test(name)))('%s', STORY, (name, fault) =>
    ordeal.suffer(name, fault),
  );
});
