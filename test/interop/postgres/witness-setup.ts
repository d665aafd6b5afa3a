// Sets up PostgreSQL at two sites whose third vote is a witness.
import { STORE_URL, hostStore, type HostedStore } from '../chapter/store-host.ts';
import { addresses, installDebianClusters, sites, type DatabaseHosts } from './database-hosts.ts';

export async function setUpWithWitness(hosts: DatabaseHosts): Promise<HostedStore> {
  const [store] = await Promise.all([hostStore(hosts), installDebianClusters(hosts)]);
  const [first, second] = sites;
  const ticket = 'db expire=20 renewal-freq=5 timeout=1 retries=3';
  await hosts.say(
    first,
    `geo booth setup sites ${addresses[first]} ${addresses[second]} tickets ${ticket}`,
  );
  const invitation = await hosts.say(first, `geo invite ${addresses[second]} 2>/dev/null`);
  await hosts.say(second, 'geo join', invitation.split(' ').at(-1));
  await hosts.say(
    first,
    `geo booth witness add ${STORE_URL}/db --credentials ${store.credentials}`,
  );
  await hosts.say(first, 'geo postgres primary db');
  await hosts.say(second, 'geo postgres standby db --replace-data');
  return store;
}
