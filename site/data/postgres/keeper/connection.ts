/** Connects to the server of this site, and to the primary at another one. */
import { userInfo } from 'node:os';
import { join, resolve } from 'node:path';
import { Client, type ClientConfig, DatabaseError } from 'pg';
import type { Static, TSchema } from 'typebox';
import { Check } from 'typebox/schema';
import { type Resource } from '../agent/resource.ts';
import type { FileOwner } from '../../../../core/host/atomic-file.ts';
import { asOwner, readAsOwner } from '../server/owner.ts';
import { PostgresFailure, reasonOf } from '../server/failure.ts';
import { ROLE, passwordFile } from '../server/replication-settings.ts';
import { type Server, postmasterOf, SESSION_OPTIONS } from '../server/server.ts';

export interface SqlConnection {
  /** Returns the first value of the first row. Statements run one after the other. */
  readonly run: (text: string) => Promise<unknown>;
  readonly isOpen: () => boolean;
  readonly close: () => void;
}

export const sqlStateOf = (thrown: unknown): string | undefined =>
  thrown instanceof DatabaseError ? thrown.code : undefined;

const TOO_MANY_CONNECTIONS = '53300';

type Login = ClientConfig & { readonly replication?: 'database' };

async function open(login: Login, owner: FileOwner): Promise<SqlConnection> {
  const client = new Client({
    database: 'postgres',
    application_name: 'geobooth',
    ssl: false,
    ...login,
  });
  let [isOpen, queue]: [boolean, Promise<unknown>] = [true, Promise.resolve()];
  const close = (): void => {
    if (isOpen) client.end().catch(() => undefined);
    isOpen = false;
  };
  client.on('error', close).on('end', close);
  try {
    // The server identifies its peer by the user that has opened the socket, which happens before this call returns.
    await asOwner(owner, () => client.connect());
  } catch (thrown) {
    close();
    // Connections for replication have slots of their own, and can run SQL too.
    if (sqlStateOf(thrown) === TOO_MANY_CONNECTIONS && login.replication === undefined)
      return open({ ...login, replication: 'database' }, owner);
    throw thrown;
  }
  const run = (text: string): Promise<unknown> => {
    const answer = queue.then(
      async () => (await client.query<unknown[]>({ text, rowMode: 'array' })).rows[0]?.[0],
    );
    queue = answer.catch(() => undefined);
    return answer;
  };
  return { run, close, isOpen: () => isOpen };
}

/** The only row of the query, with the names of its columns as fields; null: it has none. */
export async function rowOf<Schema extends TSchema>(
  connection: SqlConnection,
  schema: Schema,
  query: string,
): Promise<Static<Schema> | null> {
  const row = await connection.run(`select to_json(answer) from (${query}) answer`);
  if (row === undefined) return null;
  if (Check(schema, row)) return row;
  throw new PostgresFailure('the server has given an answer of an unexpected form');
}

export const accountOf = ({
  owner,
}: Server): { readonly username: string; readonly homedir: string } =>
  asOwner(owner, () => userInfo());

/** Reads a password file of libpq; null: it has no line for that user. */
export function passwordIn({ owner }: Server, path: string, user: string): string | null {
  const lines = (readAsOwner(owner, path) ?? '')
    .split(/\r?\n/)
    .map((line) => /^(?:\*|localhost|\/[^:]*):[^:]*:(?:\*|postgres):([^:]*):(.*)/.exec(line));
  return (
    lines
      .find((line) => line?.[1] === user || line?.[1] === '*')?.[2]
      ?.replaceAll(/\\(.)/g, '$1') ?? null
  );
}

/** The keeper's queries would fill the log of a server that records statements. */
const QUIET =
  '-c log_statement=none -c log_min_duration_statement=-1 -c log_duration=off -c jit=off';

export async function connectLocally(server: Server): Promise<SqlConnection> {
  const postmaster = postmasterOf(server);
  if (postmaster === null) throw new PostgresFailure('the server is not running');
  const { username: user, homedir } = accountOf(server);
  const password = (): string => {
    const found = passwordIn(server, join(homedir, '.pgpass'), user);
    if (found === null) throw new PostgresFailure('the server asks for a password');
    return found;
  };
  return open(
    {
      host: resolve(server.pgdata, postmaster.socketFolder),
      port: Number(postmaster.port),
      user,
      password,
      options: `${SESSION_OPTIONS} ${QUIET}`,
    },
    server.owner,
  );
}

const REMOTE_MS = 4000;

/** Like libpq, it prefers TLS and does not verify the certificate. The login itself proves that the server knows the password. */
export async function connectToSite(resource: Resource, host: string): Promise<SqlConnection> {
  const password = passwordIn(resource, passwordFile(resource), ROLE);
  if (password === null)
    throw new PostgresFailure(
      `${passwordFile(resource)} is missing; check that its volume is mounted`,
    );
  const login = {
    host,
    port: resource.port,
    user: ROLE,
    password,
    options: SESSION_OPTIONS,
    connectionTimeoutMillis: REMOTE_MS,
    query_timeout: REMOTE_MS,
  };
  return preferringTls((ssl) => open({ ...login, ssl }, resource.owner));
}

export async function preferringTls<T>(
  connect: (ssl: false | { readonly rejectUnauthorized: false }) => Promise<T>,
): Promise<T> {
  try {
    return await connect({ rejectUnauthorized: false });
  } catch (thrown) {
    if (/SSL|TLS/.test(reasonOf(thrown))) return connect(false);
    throw thrown;
  }
}
