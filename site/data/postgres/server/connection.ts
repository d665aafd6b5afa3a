/** The SQL client. It connects to the server of this host, and to the primary at another site. */
import { userInfo } from 'node:os';
import { join, resolve } from 'node:path';
import type { ConnectionOptions, PeerCertificate } from 'node:tls';
import { Client, type ClientConfig, DatabaseError } from 'pg';
import type { Static, TSchema } from 'typebox';
import { Check } from 'typebox/schema';
import type { FileOwner } from '../../../../core/host/atomic-file.ts';
import { majorVersion } from './configuration.ts';
import { asOwner, readAsOwner } from '../../../../core/host/owned-files.ts';
import { PostgresFailure, reasonOf } from './failure.ts';
import { ROLE, passwordFile } from './replication-settings.ts';
import { type Server, postmasterOf } from './server.ts';
import { accessFor, type Connecting } from './access-file.ts';
import { logIn, mismatchOfHost, preferringTls, tlsOptions, type Proof } from './login.ts';

export type TextRows = readonly (readonly string[])[];

export interface SqlConnection {
  /** Returns the first value of the first row. Statements run one after the other. One with a `name` is planned only once. */
  readonly run: (text: string, name?: string) => Promise<unknown>;
  /** Returns the rows of a single statement, with each value as the server prints it; NULL is empty. */
  readonly rows: (text: string) => Promise<TextRows>;
  /** Replaces the former listener. */
  readonly onNotice: (listener: (message: string) => void) => void;
  /** The packet that cancels its running statement, if it reaches this server on a new connection. */
  readonly cancelRequest: () => Buffer;
  readonly isOpen: () => boolean;
  readonly close: () => void;
}

export const sqlStateOf = (thrown: unknown): string | undefined =>
  thrown instanceof DatabaseError ? thrown.code : undefined;

const TOO_MANY_CONNECTIONS = '53300';

type Login = ClientConfig & { readonly replication?: 'database' | 'true' };

const AS_TEXT = { getTypeParser: () => String };

/** The defaults of the server, or those that the owner of a database has set, could refuse the login, or cancel or change a query. */
const sessionOptions = (version: number): string =>
  [
    'statement_timeout=0',
    'lock_timeout=0',
    'idle_session_timeout=0',
    ...(version >= 17 ? ['transaction_timeout=0'] : []),
    'search_path=pg_catalog',
    'role=none',
    'local_preload_libraries=',
    'standard_conforming_strings=on',
    'default_transaction_isolation=read\\ committed',
  ]
    .map((one) => `-c ${one}`)
    .join(' ');

const CANCEL_REQUEST = 80_877_102;

async function open(login: Login, owner: FileOwner, proof: Proof): Promise<SqlConnection> {
  const client = new Client({
    database: 'postgres',
    application_name: 'geobooth',
    ssl: false,
    enableChannelBinding: proof === 'bound',
    ...login,
  });
  let [isOpen, queue]: [boolean, Promise<unknown>] = [true, Promise.resolve()];
  const close = (): void => {
    if (isOpen) client.end().catch(() => undefined);
    isOpen = false;
  };
  client.on('error', close).on('end', close);
  let cancelKey: readonly number[] = [];
  client.connection.once('backendKeyData', (key: Record<'processID' | 'secretKey', number>) => {
    cancelKey = [key.processID, key.secretKey];
  });
  try {
    // The server identifies its peer by the user that has opened the socket, which happens before this call returns.
    await logIn(client, proof, () => asOwner(owner, () => client.connect()));
  } catch (thrown) {
    close();
    // Connections for replication have slots of their own, and can run SQL too.
    if (sqlStateOf(thrown) === TOO_MANY_CONNECTIONS && login.replication === undefined)
      return open({ ...login, replication: 'database' }, owner, proof);
    throw thrown;
  }
  const inTurn = <T>(ask: () => Promise<T>): Promise<T> => {
    const answer = queue.then(ask);
    queue = answer.catch(() => undefined);
    return answer;
  };
  const run: SqlConnection['run'] = (text, name) => {
    // A connection for replication has no prepared statements.
    const named = name === undefined || login.replication !== undefined ? {} : { name };
    return inTurn(
      async () =>
        (await client.query<unknown[]>({ text, rowMode: 'array', ...named })).rows[0]?.[0],
    );
  };
  const rows = (text: string): Promise<TextRows> =>
    inTurn(async () => {
      const answer = await client.query<(string | null)[]>({
        text,
        rowMode: 'array',
        types: AS_TEXT,
      });
      return answer.rows.map((row) => row.map((value) => value ?? ''));
    });
  const onNotice: SqlConnection['onNotice'] = (listener) =>
    void client.removeAllListeners('notice').on('notice', ({ message = '' }) => listener(message));
  const cancelRequest = (): Buffer => {
    const packet = Buffer.alloc(16);
    for (const [index, value] of [packet.length, CANCEL_REQUEST, ...cancelKey].entries())
      packet.writeInt32BE(value, 4 * index);
    return packet;
  };
  return { run, rows, onNotice, cancelRequest, close, isOpen: () => isOpen };
}

/** The only row of the query, with the names of its columns as fields; null: it has none. */
export async function rowOf<Schema extends TSchema>(
  connection: SqlConnection,
  schema: Schema,
  query: string,
  name?: string,
): Promise<Static<Schema> | null> {
  const row = await connection.run(`select to_json(answer) from (${query}) answer`, name);
  if (row === undefined) return null;
  if (Check(schema, row)) return row;
  throw new PostgresFailure('the server has given an answer of an unexpected form');
}

export const accountOf = ({
  owner,
}: Server): { readonly username: string; readonly homedir: string } =>
  asOwner(owner, () => userInfo());

/** Reads a password file of libpq; null: it has no line for that user and database. */
export function passwordIn(
  { owner }: Server,
  path: string,
  user: string,
  database = 'postgres',
): string | null {
  const matches = (field: string | undefined, wanted: string): boolean =>
    field === wanted || field === '*';
  const line = (readAsOwner(owner, path, { mayBeLink: true }) ?? '')
    .split(/\r?\n/)
    .map((one) => /^(?:\*|localhost|\/[^:]*):[^:]*:([^:]*):([^:]*):(.*)/.exec(one))
    .find((fields) => matches(fields?.[1], database) && matches(fields?.[2], user));
  return line?.[3]?.replaceAll(/\\(.)/g, '$1') ?? null;
}

/** The keeper's queries would fill the log of a server that records statements. */
const QUIET =
  '-c log_statement=none -c log_min_duration_statement=-1 -c log_duration=off -c jit=off';

export interface LocalLogin {
  /** Default: postgres. */
  readonly database?: string;
  /** For the login and for each statement; absent: no limit. */
  readonly timeoutMs?: number;
  /** Further settings of the session, as `name=value`. */
  readonly settings?: readonly string[];
}

/** As the superuser that has the name of the owner. */
export async function connectLocally(
  server: Server,
  { database = 'postgres', timeoutMs = 0, settings = [] }: LocalLogin = {},
): Promise<SqlConnection> {
  const postmaster = postmasterOf(server);
  if (postmaster === null)
    throw new PostgresFailure(`the server in ${server.pgdata} is not running`);
  const { username: user, homedir } = accountOf(server);
  const password = (): string => {
    const found = passwordIn(server, join(homedir, '.pgpass'), user, database);
    if (found === null) throw new PostgresFailure('the server asks for a password');
    return found;
  };
  return open(
    {
      host: resolve(server.pgdata, postmaster.socketFolder),
      port: Number(postmaster.port),
      user,
      password,
      database,
      options: `${sessionOptions(majorVersion(server))} ${QUIET}${settings.map((one) => ` -c ${one}`).join('')}`,
      connectionTimeoutMillis: timeoutMs,
      query_timeout: timeoutMs,
    },
    server.owner,
    // The owner of the server has chosen the socket, and knows that password anyway.
    'nothing',
  );
}

/** Closes the connection afterwards. */
export async function using<T>(
  opening: Promise<SqlConnection>,
  use: (connection: SqlConnection) => Promise<T>,
): Promise<T> {
  const connection = await opening;
  try {
    return await use(connection);
  } finally {
    connection.close();
  }
}

const QUERY_MS = 10_000;

/** Runs one statement at the server of this host, over a connection of its own. */
export const sql = (server: Server, text: string, login: LocalLogin = {}): Promise<TextRows> =>
  using(connectLocally(server, { timeoutMs: QUERY_MS, ...login }), ({ rows }) => rows(text));

const REMOTE_MS = 4000;

export interface SiteLogin {
  readonly port: number;
  /** Default: that of the data of this host. */
  readonly version?: number;
  /** Default: the one in the password file. */
  readonly password?: string;
  /** For each statement. */
  readonly queryMs?: number;
  /** It takes the commands of the replication protocol instead of SQL. */
  readonly isReplication?: boolean;
  /** Gets the certificate of the server, if an authority has vouched for it. */
  readonly onCertificate?: (certificate: PeerCertificate) => void;
}

/** Without a policy, it prefers TLS as libpq does, and someone on the path can take the session over after the login. */
export async function connectToSite(
  server: Connecting & SiteLogin,
  host: string,
): Promise<SqlConnection> {
  const password = server.password ?? passwordIn(server, passwordFile(server), ROLE);
  if (password === null)
    throw new PostgresFailure(
      `${passwordFile(server)} is missing; check that its volume is mounted`,
    );
  const login: Login = {
    host,
    port: server.port,
    user: ROLE,
    password,
    options: sessionOptions(server.version ?? majorVersion(server)),
    connectionTimeoutMillis: REMOTE_MS,
    query_timeout: server.queryMs ?? REMOTE_MS,
    ...(server.isReplication === true ? { replication: 'true' } : {}),
  };
  const [{ owner }, { policy, allowsWeakLogin }] = [server, accessFor(server)];
  if (policy === undefined)
    return preferringTls((ssl) =>
      open({ ...login, ssl }, owner, allowsWeakLogin === true ? 'nothing' : 'password'),
    );
  const ssl: ConnectionOptions = {
    ...tlsOptions(owner, policy.tls, host),
    checkServerIdentity: (_, certificate) => {
      server.onCertificate?.(certificate);
      return mismatchOfHost(host, certificate);
    },
  };
  return open({ ...login, ssl }, owner, 'bound').catch(explainRejection);
}

const NOT_AUTHORIZED = '28000';

function explainRejection(thrown: unknown): never {
  if (sqlStateOf(thrown) !== NOT_AUTHORIZED || !reasonOf(thrown).includes('pg_hba.conf'))
    throw thrown;
  throw new PostgresFailure(
    `${reasonOf(thrown)}; if this site connects from a translated address, run at the primary: geo postgres secure TICKET --allow-from ADDRESS`,
  );
}
