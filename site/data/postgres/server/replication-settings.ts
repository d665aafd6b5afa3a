/** The settings that geobooth changes in postgresql.auto.conf, and the account with which the sites replicate. */
import { join } from 'node:path';
import { asOwner, readAsOwner, writeAsOwner } from '../../../../core/host/owned-files.ts';
import { ownFolder, postmasterOf, quoted, signal, type Server } from './server.ts';
import { PostgresFailure } from './failure.ts';
import { editAsOwner } from './edit-configuration.ts';
import { tlsFields, type Connecting } from './access-file.ts';

export const ROLE = 'geobooth';

export const passwordFile = (server: Pick<Server, 'pgdata'>): string =>
  join(ownFolder(server), 'pgpass');

/** The data is unusable while this file exists. It is empty during a rewind or a copy, and otherwise says what has damaged the data. */
export const unusableMark = (server: Server): string => join(ownFolder(server), 'rewinding');

/** The timeouts also end a connection to a host that has lost its power. */
export const connectionFields = (
  server: Connecting,
  host: string,
  port: number,
): Readonly<Record<string, string>> => ({
  host,
  port: String(port),
  user: ROLE,
  passfile: passwordFile(server),
  connect_timeout: '2',
  tcp_user_timeout: '10000',
  keepalives_idle: '5',
  keepalives_interval: '2',
  ...tlsFields(server),
});

export const connectionText = (fields: Readonly<Record<string, string>>): string =>
  Object.entries(fields)
    .map(([name, value]) => `${name}=${/^[\w.:]+$/.test(value) ? value : quoted(value)}`)
    .join(' ');

export const connectionTo = (server: Connecting, host: string, port: number): string =>
  connectionText(connectionFields(server, host, port));

/** null removes a setting. */
export type SettingChanges = Readonly<Record<string, string | null>>;

export const AUTO_CONF = 'postgresql.auto.conf';

const autoLines = ({ owner, pgdata }: Server): readonly string[] =>
  (readAsOwner(owner, join(pgdata, AUTO_CONF), { mayBeLink: true }) ?? '')
    .split('\n')
    .filter((line) => line !== '');

const nameIn = (line: string): string => /^\s*([\w.]+)/.exec(line)?.[1]?.toLowerCase() ?? '';

/** Files are read and written as Latin-1, which keeps every byte. */
export const settingLine = (name: string, value: string): string =>
  `${name} = ${Buffer.from(quoted(value).replaceAll('\n', '\\n')).toString('latin1')}`;

export function changedAutoConf(server: Server, changes: SettingChanges): string {
  const kept = autoLines(server).filter((line) => !Object.hasOwn(changes, nameIn(line)));
  const added = Object.entries(changes).flatMap(([name, value]) =>
    value === null ? [] : settingLine(name, value),
  );
  return `${[...kept, ...added].join('\n')}\n`;
}

/** Unlike ALTER SYSTEM, this needs no connection and cannot be forbidden. A running server reads the change a moment later. */
export function writeSettings(server: Server, changes: SettingChanges): void {
  storeSettings(server, changes);
  reloadServer(server);
}

export const storeSettings = (server: Server, changes: SettingChanges): void =>
  asOwner(server.owner, () =>
    writeAsOwner(server.owner, join(server.pgdata, AUTO_CONF), changedAutoConf(server, changes)),
  );

export function reloadServer(server: Server): void {
  const { pid } = postmasterOf(server) ?? {};
  if (pid !== undefined) signal(pid, 'SIGHUP');
}

/** The values in postgresql.auto.conf, without their outer quotes. */
export const writtenSettings = (server: Server): ReadonlyMap<string, string> =>
  new Map(
    autoLines(server).map((line) => [
      nameIn(line),
      line.replace(/^\s*[\w.]+\s*=?\s*'?|'?\s*$/g, ''),
    ]),
  );

/** The inverse of the quoting in `settingLine`. */
export const unquoted = (written: string): string =>
  Buffer.from(written, 'latin1')
    .toString()
    .replaceAll(/''|\\(.)/g, (_, escaped: string | undefined = "'") =>
      escaped === 'n' ? '\n' : escaped,
    );

/** The changes that would restore the present values of these settings. */
export function presentValues(server: Server, names: readonly string[]): SettingChanges {
  const written = new Map(
    [...writtenSettings(server)].map(([name, value]) => [name, unquoted(value)]),
  );
  return Object.fromEntries(names.map((name) => [name, written.get(name) ?? null]));
}

const MARK = '# geobooth';

export const markedLine = (line: string): string => `${line} ${MARK}`;
export const isOwnLine = (line: string): boolean => line.trimEnd().endsWith(MARK);

/**
 * Replaces the lines that geobooth has added to a configuration file. The owner of the server can name any file as `hba_file`, so a
 * file of root is changed only if its name shows what it is.
 */
export function setOwnLines(
  { owner, config }: Server,
  path: string,
  { first = [], last = [] }: Partial<Record<'first' | 'last', readonly string[]>>,
): void {
  const marked = (lines: readonly string[]): string =>
    lines.map((line) => `${markedLine(line)}\n`).join('');
  const edit = (text: string | null): string => {
    if (text === null) throw new PostgresFailure(`${path} does not exist`);
    const others = text
      .split(/(?<=\n)/)
      .filter((line) => !isOwnLine(line))
      .join('');
    return (
      marked(first) +
      others +
      (last.length === 0 || others.endsWith('\n') ? '' : '\n') +
      marked(last)
    );
  };
  editAsOwner(owner, path, edit, (name) => path === config || /hba.*\.conf$/.test(name));
}
