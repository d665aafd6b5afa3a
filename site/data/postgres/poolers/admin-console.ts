/** Talks to the console of one PgBouncer. */
import { Client, DatabaseError } from 'pg';
import type { Pooler } from '../documents/poolers.ts';
import { PostgresFailure } from '../server/failure.ts';
import { preferringTls } from '../server/connection.ts';
import { orNullAfter } from '../keeper/session.ts';

export type ConsoleRow = Readonly<Record<string, unknown>>;

export interface AdminConsole {
  /** Throws `NoAnswer` after `limitMs`. */
  readonly run: (command: string, limitMs?: number) => Promise<readonly ConsoleRow[]>;
  readonly close: () => void;
}

export class NoAnswer extends PostgresFailure {}

const ANSWER_MS = 1500;

/** The connection stays open, because PgBouncer logs every login. */
export function adminConsole(pooler: Pooler): AdminConsole {
  let kept: Client | null = null;
  const close = (): void => {
    kept?.end().catch(() => undefined);
    kept = null;
  };
  const connect = async (ssl: false | { readonly rejectUnauthorized: false }): Promise<Client> => {
    const { host, port, user, password } = pooler;
    const client = new Client({
      host,
      port,
      user,
      password: () => password,
      ssl,
      database: 'pgbouncer',
      connectionTimeoutMillis: ANSWER_MS,
    });
    client.on('error', () => (kept === client ? close() : undefined));
    kept = client;
    await client.connect().catch((thrown: unknown) => {
      close();
      throw thrown;
    });
    return client;
  };
  const run: AdminConsole['run'] = async (command, limitMs = ANSWER_MS) => {
    const client = kept ?? (await preferringTls(connect));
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
