/** A model of PgBouncer on the host of a site, with an included file. The shipped `decide/poolers.ts` says what is done to it. */
import {
  knownSites,
  mergedPause,
  needsSearch,
  nextPoolerRecord,
  noPoolers,
  poolerTask,
  primaryOf,
  withRoute,
  type PoolerFacts,
  type PoolerTask,
  type StoredPoolers,
} from '../../../site/data/postgres/decide/poolers.ts';
import {
  poolerName,
  type Pooler,
  type SiteServer,
} from '../../../site/data/postgres/documents/poolers.ts';
import { skewed } from '../../../site/simulation/engine/streams.ts';
import type { SimulatedKeeper } from './keeper.ts';
import { isWorking } from './link.ts';
import { timelineAt } from './records.ts';
import { suffers, type DatabaseSite, type DatabaseWorld } from './server.ts';

export interface PoolerProcess {
  host: string;
  isPaused: boolean;
  /** When its clients last committed, or had no way to a primary that did. */
  servedMs: number;
}

/** The record that `geo postgres pooler add` leaves at every site. */
export const poolerRecordOf = (addresses: readonly string[]): StoredPoolers =>
  addresses.length === 0
    ? noPoolers
    : {
        ...noPoolers,
        version: 1,
        poolers: addresses.map((site) => ({
          host: '127.0.0.1',
          port: 6432,
          user: 'pgbouncer',
          password: '',
          databases: [],
          site,
          include: 'db.ini',
        })),
      };

const canConnect = (world: DatabaseWorld, from: DatabaseSite, to: DatabaseSite): boolean =>
  from === to ||
  (world.reach.isLinked(from.name, to.name) &&
    ![from, to].some((one) => one.isDown || suffers(world, one, 'broken')));

/** Call it when `primary` has acknowledged a commit. */
export function serveClients(world: DatabaseWorld, primary: DatabaseSite): void {
  for (const site of world.sites) {
    const { pooler } = site;
    const isServed = pooler?.host === primary.address && !pooler.isPaused;
    if (pooler !== null && (isServed || !canConnect(world, site, primary)))
      pooler.servedMs = world.ring.time.nowMs();
  }
}

const SEARCH_AFTER_MS = 3000;

function findPrimary(world: DatabaseWorld, from: DatabaseSite): SiteServer | null {
  const found = world.sites
    .filter((site) => site.process?.role === 'primary' && canConnect(world, from, site))
    .toSorted((a, b) => timelineAt(a.disk.last) - timelineAt(b.disk.last))
    .at(-1);
  return found === undefined ? null : { address: found.address, host: found.address };
}

/** Returns what the keeper calls after each step, in place of `poolers/tend.ts`. */
export function poolerControl(world: DatabaseWorld, site: DatabaseSite, keeper: SimulatedKeeper) {
  const { time } = world.ring;
  let [isBusy, searchAtMs] = [false, Infinity];
  site.poolers = { ...site.poolers, leadsTo: {} };
  return (given: PoolerFacts): void => {
    if (site.poolers.poolers.length === 0) return;
    const before = JSON.stringify(site.poolers);
    const sites = knownSites(site.poolers, given);
    site.poolers = { ...nextPoolerRecord(site.poolers, given), sites };
    const self = sites[0]?.address ?? '';
    searchAtMs = needsSearch(site.poolers, given, self)
      ? Math.min(searchAtMs, time.nowMs() + SEARCH_AFTER_MS)
      : Infinity;
    const facts = { ...given, found: time.nowMs() < searchAtMs ? null : findPrimary(world, site) };
    const pooler = site.poolers.poolers.find((one) => one.site === site.address);
    const task = pooler === undefined ? null : poolerTask(pooler, site.poolers, facts, self);
    if (pooler !== undefined && task?.kind !== 'check')
      site.poolers = withRoute(site.poolers, pooler, null);
    if (JSON.stringify(site.poolers) !== before) keeper.wake();
    if (pooler === undefined || task === null || isBusy) return;
    isBusy = true;
    const finish = beginTask(site, pooler, task, primaryOf(facts, self)?.address ?? null);
    time.after(skewed(world.random, 2, 300), () => {
      isBusy = false;
      if (!isWorking(keeper)) return;
      const text = JSON.stringify(site.poolers);
      finish();
      if (JSON.stringify(site.poolers) === text) return;
      world.ledger.trace(site, `pooler: ${task.kind} ${JSON.stringify(site.pooler)}`);
      keeper.wake();
    });
  };
}

/** PgBouncer obeys at once. The keeper notes that with the returned function, if it is still there. */
function beginTask(
  site: DatabaseSite,
  pooler: Pooler,
  { kind, host }: PoolerTask,
  primary: string | null,
): () => void {
  const [{ pause }, process, name] = [site.poolers, site.pooler, poolerName(pooler)];
  if (process === null) return () => undefined;
  process.host = host ?? process.host;
  if (kind === 'check' || pause === undefined)
    return () => {
      site.poolers = withRoute(site.poolers, pooler, process.isPaused ? null : primary);
    };
  process.isPaused = kind === 'pause';
  if (kind === 'pause') site.poolers = { ...site.poolers, paused: [pooler] };
  return () => {
    const part = kind === 'pause' ? { settled: [name] } : { resumed: [name] };
    site.poolers = {
      ...site.poolers,
      pause: mergedPause(site.poolers.pause, { ...pause, ...part }),
      paused: kind === 'pause' ? [pooler] : [],
    };
  };
}
