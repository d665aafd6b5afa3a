/** Interprets what the console of PgBouncer shows. `databases` are always the ticket's rows of SHOW DATABASES. */
import { isLoopbackHost } from '../documents/poolers.ts';
import type { ConsoleRow } from './admin-console.ts';

type Rows = readonly ConsoleRow[];

export const settingIn = (config: Rows, name: string): unknown =>
  config.find(({ key }) => key === name)?.['value'];

/** A connection to a shared port reaches an arbitrary process, so the others would be neither paused nor redirected. */
export const sharedPortOf = (config: Rows): string | null =>
  Number(settingIn(config, 'so_reuseport')) === 1
    ? 'it has so_reuseport = 1, and geobooth reaches only one of the processes that share its port; switch that off, give each process its own port, and add each'
    : null;

const within = (databases: Rows, rows: Rows): Rows =>
  rows.filter(({ database }) => databases.some(({ name }) => name === database));

/** The users whose transactions a pause waits for. A session or a replication connection keeps its server until it disconnects. */
export function blockingUsers(databases: Rows, pools: Rows, servers: Rows): readonly string[] {
  const isSession = ({ database, user, replication = 'none' }: ConsoleRow): boolean =>
    replication !== 'none' ||
    pools.some(
      (pool) =>
        pool['database'] === database && pool['user'] === user && pool['pool_mode'] === 'session',
    );
  const busy = within(databases, servers).filter(
    (row) => row['state'] === 'active' && !isSession(row),
  );
  return [...new Set(busy.map(({ user }) => `user "${String(user)}"`))];
}

export function sessionModeRemark(databases: Rows, config: Rows, users: Rows): string | undefined {
  const usual = settingIn(config, 'pool_mode');
  const names = [
    ...databases
      .filter((row) => (row['pool_mode'] ?? usual) === 'session')
      .map(({ name }) => `database "${String(name)}"`),
    ...users
      .filter((row) => row['pool_mode'] === 'session')
      .map(({ name }) => `user "${String(name)}"`),
  ];
  return names.length === 0
    ? undefined
    : `a move disconnects the clients of ${names.join(', ')}, which are in session mode; to hold them instead, set pool_mode = transaction`;
}

const WAIT_S_MAX = 10;

/** Why clients cannot commit although there is a primary; null: nothing shows that. */
export function outageOf(databases: Rows, pools: Rows): string | null {
  for (const [column, command] of [
    ['paused', 'RESUME'],
    ['disabled', 'ENABLE'],
  ] as const) {
    const name = databases.find((row) => Number(row[column]) === 1)?.['name'];
    if (typeof name === 'string')
      return `its database "${name}" is ${column}, but not by geobooth; to end that, run on its console: ${command} ${name}`;
  }
  const stuck = within(databases, pools).find(
    (row) => Number(row['maxwait']) >= WAIT_S_MAX && Number(row['sv_active']) === 0,
  );
  return stuck === undefined
    ? null
    : `the clients of "${String(stuck['database'])}" get no connection to the server; check its log`;
}

/** `host` may be a list. A socket or a loopback address is on `poolerHost`. */
export const serversOf = (
  { host, port }: ConsoleRow,
  poolerHost: string,
): readonly { readonly host: string; readonly port: number }[] =>
  (typeof host === 'string' ? host : '/')
    .split(',')
    .map((one) => one.trim())
    .map((one) => ({
      host:
        /^[/@]/.test(one) || isLoopbackHost(one) ? poolerHost.replace(/^\/.*/, 'localhost') : one,
      port: Number(port),
    }));
