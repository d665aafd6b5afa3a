/** Talks to the console of one PgBouncer. */
import type { ConnectionOptions } from 'node:tls';
import { Client, DatabaseError } from 'pg';
import type { FileOwner } from '../../../../core/host/atomic-file.ts';
import { asOwner } from '../../../../core/host/owned-files.ts';
import type { Pooler } from '../documents/poolers.ts';
import { PostgresFailure } from '../server/failure.ts';
import { logIn, preferringTls, tlsOptions, WeakLogin } from '../server/login.ts';
import { orNullAfter } from '../keeper/session.ts';

export type ConsoleRow = Readonly<Record<string, unknown>>;

export interface AdminConsole {
  /** Throws `NoAnswer` after `limitMs`. */
  readonly run: (command: string, limitMs?: number) => Promise<readonly ConsoleRow[]>;
  readonly close: () => void;
}

export class NoAnswer extends PostgresFailure {}

const ANSWER_MS = 1500;

const weakLoginFailure = ({ message }: WeakLogin): PostgresFailure =>
  new PostgresFailure(
    `${message}; give the user a SCRAM secret in its auth_file with auth_type = md5 or scram-sha-256, or add the pooler with --allow-weak-login`,
  );

/**
 * The connection stays open, because PgBouncer logs every login. PgBouncer has no channel binding, so only an authority verifies it.
 * A console that asks for no password gets none. `owner` opens the socket and the files.
 */
export function adminConsole(pooler: Pooler, owner: FileOwner): AdminConsole {
  let kept: Client | null = null;
  const close = (): void => {
    kept?.end().catch(() => undefined);
    kept = null;
  };
  const connect = async (ssl: false | ConnectionOptions): Promise<Client> => {
    const { host, port, user, password, login } = pooler;
    const client = new Client({
      host,
      port,
      user,
      password: () => {
        if (password !== '') return password;
        throw new PostgresFailure('it asks for a password; name its file with --password-file');
      },
      ssl,
      database: 'pgbouncer',
      connectionTimeoutMillis: ANSWER_MS,
    });
    client.on('error', () => (kept === client ? close() : undefined));
    kept = client;
    const proof = login === 'scram' ? 'if-asked' : 'nothing';
    await logIn(client, proof, () => asOwner(owner, () => client.connect())).catch(
      (thrown: unknown) => {
        close();
        throw thrown instanceof WeakLogin ? weakLoginFailure(thrown) : thrown;
      },
    );
    return client;
  };
  const open = (): Promise<Client> => {
    if (pooler.tls !== undefined) return connect(tlsOptions(owner, pooler.tls, pooler.host));
    return pooler.host.startsWith('/') ? connect(false) : preferringTls(connect);
  };
  const run: AdminConsole['run'] = async (command, limitMs = ANSWER_MS) => {
    const client = kept ?? (await open());
    try {
      const answer = await orNullAfter(limitMs, client.query<ConsoleRow>(command));
      if (answer === null) throw new NoAnswer(`no answer to ${command}`);
      return answer.rows;
    } catch (thrown) {
      if (!(thrown instanceof DatabaseError)) close();
      throw thrown;
    }
  };
  return { run, close };
}
