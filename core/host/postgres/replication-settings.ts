/** The two settings that geobooth changes in postgresql.auto.conf, and the account with which the sites replicate. */
import { join } from 'node:path';
import { readAsOwner, writeAsOwner } from './owner.ts';
import { type Server, ownFolder, quoted, sql, sqlText } from './server.ts';

export const ROLE = 'geobooth';

export interface Replication {
  readonly primary_conninfo?: string;
  readonly synchronous_standby_names?: string;
}

export const passwordFile = (server: Pick<Server, 'pgdata'>): string =>
  join(ownFolder(server), 'pgpass');

/** It exists while pg_rewind changes the data, which is unusable if that is interrupted. */
export const rewindMark = (server: Server): string => join(ownFolder(server), 'rewinding');

/** The timeouts also end a connection to a host that has lost its power. */
export const connectionTo = (server: Server, host: string, port: number): string =>
  `host=${host} port=${String(port)} user=${ROLE} passfile=${quoted(passwordFile(server))} connect_timeout=2 tcp_user_timeout=10000 keepalives_idle=5 keepalives_interval=2`;

/** For a server that is not running. A value of undefined removes the setting. */
export function writeSettings(
  { owner, pgdata }: Server,
  settings: Readonly<Partial<Record<keyof Replication | 'primary_slot_name', string | undefined>>>,
): void {
  const path = join(pgdata, 'postgresql.auto.conf');
  const isReplaced = (line: string): boolean =>
    Object.hasOwn(settings, /^\s*(\w+)/.exec(line)?.[1]?.toLowerCase() ?? '');
  const kept = (readAsOwner(owner, path) ?? '')
    .split('\n')
    .filter((line) => line !== '' && !isReplaced(line));
  const added = Object.entries(settings).flatMap(([name, value]) =>
    value === undefined ? [] : `${name} = ${Buffer.from(quoted(value)).toString('latin1')}`,
  );
  writeAsOwner(owner, path, `${[...kept, ...added].join('\n')}\n`);
}

/** For a running server. The change is on disk when this resolves, and takes effect a moment later. */
export async function alterSettings(server: Server, settings: Replication): Promise<void> {
  const lines = Object.entries<string>({ ...settings }).map(
    ([name, value]) => `alter system set ${name} = ${sqlText(value)};`,
  );
  await sql(server, [...lines, 'select pg_reload_conf();'].join('\n'));
}
