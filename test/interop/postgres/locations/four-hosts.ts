// The ring of docs/examples/postgresql-locations.yaml, with a round trip of 20 ms between its locations.
import { readFileSync } from 'node:fs';
import { roundTripOf } from '../../../lab/line.ts';
import { buildRing } from '../../../lab/ring.ts';
import {
  addresses,
  installDebianClusters,
  makeDatabaseHostsWithDisks,
  type Name,
} from '../database-hosts.ts';
import { untilTicket } from '../reported-ticket.ts';

export const hostOf = {
  'paris-1': 'cluster1-node1',
  'paris-2': 'cluster1-node2',
  'lyon-1': 'cluster2-node1',
  'lyon-2': 'cluster2-node2',
  cloud: 'arbitrator-node',
} as const;
export const members: readonly Name[] = Object.values(hostOf);
export const servers = members.slice(0, 4);
export const [paris, lyon] = [servers.slice(0, 2), servers.slice(2)];
export const locationOf = (site: Name): Name[] => (paris.includes(site) ? paris : lyon);

export type Replication = 'everywhere' | 'nearby';

export function exampleFile(replication: Replication): string {
  const text = readFileSync('docs/examples/postgresql-locations.yaml', 'utf8');
  return replication === 'nearby' ? text : text.replace(/nearby\n.*max-lag.*/, replication);
}

export type FourHosts = Awaited<ReturnType<typeof makeFourHosts>>;

export async function makeFourHosts() {
  const hosts = await makeDatabaseHostsWithDisks(members);
  await hosts.network.disturb(members, members, roundTripOf(20));
  await installDebianClusters(hosts, servers);
  const apply = (file: string, options = '--force --replace-data'): Promise<string> =>
    buildRing(hosts, { members, file, options });
  /** Waits until all standbys are current, and status promises both failovers in the time of the file. */
  const untilHealthy = (primary: Name, replication: Replication) =>
    untilTicket(hosts, primary, (found) => {
      const { holder, copies, level, failover, locationFailover } = found;
      const near = locationOf(primary).map((one): string => addresses[one]);
      const stateOf = (site: string) =>
        replication === 'everywhere' || near.includes(site) ? 'sync' : 'async';
      return (
        holder === addresses[primary] &&
        level === 'protected' &&
        copies?.every(({ site, state, isBehind }) => !isBehind && state === stateOf(site)) ===
          true &&
        failover?.sites.every((one) => near.includes(one)) === true &&
        locationFailover?.sites.length === 2 &&
        Math.max(failover.withinMs ?? Infinity, locationFailover.withinMs ?? Infinity) <= 10_000
      );
    });
  return { hosts, apply, untilHealthy, dispose: () => hosts.dispose() };
}
