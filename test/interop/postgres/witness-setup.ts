// Sets up PostgreSQL at two sites whose third vote is a witness.
import { STORE_URL, hostStore, type HostedStore } from '../chapter/store-host.ts';
import {
  installDebianClusters,
  protectDatabase,
  setUpRingOfSites,
  sites,
  TIMING_OF_MANUAL,
  type DatabaseHosts,
} from './database-hosts.ts';

export async function setUpWithWitness(hosts: DatabaseHosts): Promise<HostedStore> {
  const [store] = await Promise.all([hostStore(hosts), installDebianClusters(hosts)]);
  await setUpRingOfSites(hosts, sites, TIMING_OF_MANUAL);
  await hosts.say(
    sites[0],
    `geo booth witness add ${STORE_URL}/db --credentials ${store.credentials}`,
  );
  await protectDatabase(hosts);
  return store;
}
