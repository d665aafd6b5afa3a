/** Pauses, redirects and resumes one PgBouncer. Each function throws the reason of a failure. */
import { lookup } from 'node:dns/promises';
import { setTimeout as pause } from 'node:timers/promises';
import type { Pooler, SiteServer } from '../documents/poolers.ts';
import { isLoopbackHost } from '../documents/poolers.ts';
import { withPort } from '../../../../core/base/address.ts';
import { secondsText } from '../../../../core/base/span.ts';
import { PostgresFailure, reasonOf } from '../server/failure.ts';
import { DRAIN_MS } from '../decide/poolers.ts';
import { readAccess } from '../server/access-file.ts';
import { connectLocally, connectToSite, using } from '../server/connection.ts';
import type { Resource } from '../agent/resource.ts';
import { NoAnswer, type AdminConsole, type ConsoleRow } from './admin-console.ts';
import {
  blockingUsers,
  outageOf,
  sessionModeRemark,
  settingIn,
  sharedPortOf,
  serversOf,
} from './console-rows.ts';
import { pointFile } from './included-file.ts';
import { tryRoute } from './try-route.ts';

export interface PoolerAccess {
  readonly pooler: Pooler;
  readonly admin: AdminConsole;
  readonly resource: Resource;
  /** The addresses of all sites and of their servers, this site first. */
  readonly sites: readonly string[];
  /** null: none is known. */
  readonly primary: SiteServer | null;
}

const quoted = ({ name }: ConsoleRow): string => `"${String(name).replaceAll('"', '""')}"`;

/** The rows of SHOW DATABASES that belong to the ticket. A database for the wildcard is listed while it is in use. */
async function ownDatabases({
  admin,
  pooler,
  sites,
  resource,
}: PoolerAccess): Promise<readonly ConsoleRow[]> {
  const rows = (await admin.run('SHOW DATABASES')).filter(({ name }) => name !== 'pgbouncer');
  const names = pooler.databases.length > 0 ? pooler.databases : (pooler.listed ?? []);
  const isForWildcard = ({ host, port }: ConsoleRow): boolean =>
    names.includes('*') && sites.includes(String(host)) && Number(port) === resource.port;
  return rows.filter(
    (row) => names.length === 0 || names.includes(String(row['name'])) || isForWildcard(row),
  );
}

/** The same access with the databases that the included file has now. */
export function withFile(access: PoolerAccess, host: string | null): PoolerAccess {
  const { pooler, resource } = access;
  if (pooler.include === undefined || pooler.site !== access.sites[0]) return access;
  return {
    ...access,
    pooler: {
      ...pooler,
      databases: [...pointFile(resource.owner, pooler.include, host, pooler.databases)],
    },
  };
}

/** PAUSE takes effect at once, but answers only when the last server connection has closed, which a session may never do. */
const PAUSE_ANSWER_MS = 100;
const DRAIN_CHECK_MS = 20;

/** Returns why the primary must not stop; null: no transaction runs any more, and new ones wait. */
export async function pausePooler(given: PoolerAccess): Promise<string | null> {
  const access = withFile(given, null);
  const { admin } = access;
  const shared = sharedPortOf(await admin.run('SHOW CONFIG'));
  if (shared !== null) return shared;
  const endMs = performance.now() + DRAIN_MS;
  const rows = await ownDatabases(access);
  for (const row of rows)
    await admin.run(`PAUSE ${quoted(row)}`, PAUSE_ANSWER_MS).catch((thrown: unknown) => {
      if (!(thrown instanceof NoAnswer)) throw thrown;
    });
  for (;;) {
    const users = blockingUsers(
      rows,
      await admin.run('SHOW POOLS'),
      await admin.run('SHOW SERVERS'),
    );
    if (users.length === 0) return null;
    if (performance.now() >= endMs)
      return `a transaction of ${users.join(', ')} has not ended within ${secondsText(DRAIN_MS)}; end it, or try again later`;
    await pause(DRAIN_CHECK_MS);
  }
}

/** Redirects the pooler, and throws unless its clients reach the primary. `hasPrimary` false: the route is not tried. */
export async function checkPooler(
  access: PoolerAccess,
  host: string | null,
  hasPrimary: boolean,
): Promise<void> {
  const { admin } = access;
  const rows = await directPooler(access, host);
  const why =
    sharedPortOf(await admin.run('SHOW CONFIG')) ??
    (hasPrimary ? outageOf(rows, await admin.run('SHOW POOLS')) : null);
  if (why !== null) throw new PostgresFailure(why);
  if (hasPrimary) await proveRoutes(access, rows);
}

const loadedHosts = new WeakMap<AdminConsole, string | null>();

/** Makes the included file name that host. Returns the databases as PgBouncer has them then. */
export async function directPooler(
  given: PoolerAccess,
  host: string | null,
): Promise<readonly ConsoleRow[]> {
  const access = withFile(given, host);
  const { databases, include = '' } = access.pooler;
  const isRight = (rows: readonly ConsoleRow[]): boolean =>
    host === null ||
    databases.every(
      (one) => one === '*' || rows.some((row) => row['name'] === one && row['host'] === host),
    );
  const before = await ownDatabases(access);
  // SHOW DATABASES does not list the wildcard itself.
  const isStale =
    host !== null && databases.includes('*') && loadedHosts.get(access.admin) !== host;
  if (isRight(before) && !isStale) return before;
  await access.admin.run('RELOAD');
  loadedHosts.set(access.admin, host);
  const rows = await ownDatabases(access);
  if (isRight(rows)) return rows;
  throw new PostgresFailure(
    `it does not use the host in ${include} after a reload; check its log, and that the section [databases] of pgbouncer.ini ends with: %include ${include}`,
  );
}

async function resumeDatabases(
  { admin }: PoolerAccess,
  rows: readonly ConsoleRow[],
): Promise<void> {
  for (const row of rows.filter(({ paused }) => Number(paused) === 1))
    await admin.run(`RESUME ${quoted(row)}`);
}

/** How long a balancer may take. While clients wait, another attempt is better than a long one. */
const ROUTE_MS = { resume: 50, check: 1500 } as const;

export async function resumePooler(access: PoolerAccess, host: string | null): Promise<void> {
  const rows = await directPooler(access, host);
  await proveRoutes(access, rows, ROUTE_MS.resume);
  await resumeDatabases(access, rows);
}

/** A file that cannot be changed must not keep the clients waiting. */
export const releasePooler = async (access: PoolerAccess, host: string | null): Promise<void> =>
  resumeDatabases(access, await directPooler(access, host).catch(() => ownDatabases(access)));

type Route = ReturnType<typeof serversOf>[number];

const LOCAL_MS = 5000;

/** A balancer takes its servers in turn, and may not have dropped the former primary yet, so it is tried once for each site. */
async function reachPrimary(access: PoolerAccess, route: Route, waitMs: number): Promise<void> {
  const { pooler, resource, sites, primary } = access;
  // Earlier releases have logged in, which also works through a proxy that passes on no cancellation.
  if (pooler.login === undefined && readAccess(resource).policy === undefined) {
    const isPrimary = (): Promise<unknown> =>
      using(connectToSite({ ...resource, port: route.port }, route.host), ({ run }) =>
        run('select not pg_is_in_recovery()'),
      );
    if ((await Promise.all(sites.map(isPrimary))).every(Boolean)) return;
    throw new PostgresFailure('a standby answers');
  }
  if (primary === null) throw new PostgresFailure('no primary runs');
  const opening =
    primary.address === sites[0]
      ? connectLocally(resource, { timeoutMs: LOCAL_MS })
      : connectToSite(resource, primary.host);
  await using(opening, async (connection) => {
    for (let left = sites.length; left > 0; left -= 1) await tryRoute(connection, route, waitMs);
  });
}

/** Connects to where the pooler does. */
async function proveRoutes(
  access: PoolerAccess,
  rows: readonly ConsoleRow[],
  waitMs: number = ROUTE_MS.check,
): Promise<void> {
  const { pooler, resource, sites } = access;
  if (pooler.include !== undefined) return;
  const routes = new Map(
    rows
      .flatMap((row) => serversOf(row, pooler.host))
      .map((route) => [withPort(route.host, route.port), route]),
  );
  for (const [name, { host, port }] of routes) {
    const resolved = await lookup(host, { all: true });
    if (
      port === resource.port &&
      resolved.some(({ address }) => sites.includes(address) || isLoopbackHost(address))
    )
      throw new PostgresFailure(
        `it connects directly to ${name}, so it cannot follow the primary; use --include or HAProxy`,
      );
    await reachPrimary(access, { host, port }, waitMs).catch((thrown: unknown) => {
      throw new PostgresFailure(
        `it connects to ${name}, where this site does not find the primary (${reasonOf(thrown)}); check that balancer, or name only the databases of this ticket`,
      );
    });
  }
}

/** Tries all that a move will need. `host` null changes nothing. Returns what the operator should know. */
export async function examinePooler(
  given: PoolerAccess,
  host: string | null,
): Promise<string | undefined> {
  const access = withFile(given, null);
  const { admin, pooler } = access;
  const config = await admin.run('SHOW CONFIG');
  const shared = sharedPortOf(config);
  if (shared !== null) throw new PostgresFailure(shared);
  const admins = settingIn(config, 'admin_users');
  if (
    !String(admins)
      .split(/[\s,]+/)
      .includes(pooler.user)
  )
    throw new PostgresFailure(`${pooler.user} is not among its admin_users`);
  const rows = await directPooler(access, pooler.include === undefined ? null : host);
  const missing = pooler.databases.find((one) => !rows.some(({ name }) => name === one));
  if (pooler.include === undefined && missing !== undefined)
    throw new PostgresFailure(`it has no database "${missing}"`);
  await proveRoutes(access, rows);
  return sessionModeRemark(rows, config, await admin.run('SHOW USERS'));
}
