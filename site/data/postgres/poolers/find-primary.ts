/** Finds the primary by asking the servers, as a client does, for a site that hears nothing of it from the ring. */
import type { Resource } from '../agent/resource.ts';
import type { SiteServer } from '../documents/poolers.ts';
import { connectToSite } from '../server/connection.ts';

/** A move and a restart of the daemon leave the ring without a primary for less than this. */
const FIRST_MS = 3000;
const AGAIN_MS = 2000;

/** The name of a WAL file begins with its timeline, so the latest primary sorts last. */
const QUERY = 'select pg_walfile_name(pg_current_wal_lsn()) where not pg_is_in_recovery()';

async function askServers(
  resource: Resource,
  sites: readonly SiteServer[],
): Promise<SiteServer | null> {
  const ask = async (site: SiteServer): Promise<{ site: SiteServer; file: string }[]> => {
    const { run, close } = await connectToSite(resource, site.host);
    const file = await run(QUERY).finally(close);
    return typeof file === 'string' ? [{ site, file }] : [];
  };
  const answers = await Promise.all(sites.map((site) => ask(site).catch(() => [])));
  return (
    answers
      .flat()
      .toSorted((a, b) => (a.file < b.file ? -1 : 1))
      .at(-1)?.site ?? null
  );
}

/** Call it in each step, with null while no search is needed. It returns the result of the last search. */
export type PrimarySearch = (sites: readonly SiteServer[] | null) => SiteServer | null;

export function primarySearch(resource: Resource, wake: () => void): PrimarySearch {
  let search: { dueAtMs: number; found: SiteServer | null } | null = null;
  return (sites) => {
    if (sites === null) return (search = null);
    const current = (search ??= { dueAtMs: performance.now() + FIRST_MS, found: null });
    if (performance.now() >= current.dueAtMs) {
      current.dueAtMs = Infinity;
      void askServers(resource, sites).then((found) => {
        [current.found, current.dueAtMs] = [found, performance.now() + AGAIN_MS];
        wake();
      });
    }
    return current.found;
  };
}
