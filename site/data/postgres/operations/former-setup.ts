/** Finds what a server would lose when geobooth takes it over, or hands it back. */
import { join } from 'node:path';
import { errorInConfiguration, hostSettings, isManagedSetting } from '../server/configuration.ts';
import { sql } from '../server/connection.ts';
import { controlDetails } from '../server/control-file.ts';
import { environmentFile, inheritedBy, variablesOfProcess } from '../server/environment.ts';
import { PostgresFailure } from '../server/failure.ts';
import { readAccepted } from '../server/host-files.ts';
import { findFiles } from '../server/host-probe.ts';
import { configured, postmasterOf, type Server } from '../server/server.ts';
import { storedDifferences } from './accept.ts';
import type { LocalDatabase } from './host-steps.ts';

/** Debian's scripts pass these, and geobooth has its own values. */
const PLACES = new Set(['config_file', 'unix_socket_directories', ...hostSettings]);

/** Throws if the server runs with settings that no file has, as from `pg_ctl_options` or the command line of its unit. */
export async function refuseLostSettings(server: Server): Promise<void> {
  const rows = await sql(
    server,
    "select name, setting from pg_settings where source = 'command line'",
  );
  const lost: string[] = [];
  for (const [name = '', value] of rows)
    if (!isManagedSetting(name) && !PLACES.has(name) && (await configured(server, name)) !== value)
      lost.push(name);
  if (lost.length > 0)
    throw new PostgresFailure(
      `the server was started with settings on its command line, which it would lose; set them in ${server.config}: ${lost.join(', ')}`,
      'postgres-settings',
    );
}

/** What a login, sudo, systemd or the start scripts of PostgreSQL give to any process. */
const OF_ANY_PROCESS =
  /^(?:_|HOME|HOSTNAME|PATH|(?:OLD)?PWD|SHELL|SHLVL|TERM|USER|LOGNAME|MAIL|LANG(?:UAGE)?|LS_COLORS|INVOCATION_ID|JOURNAL_STREAM|NOTIFY_SOCKET|PG(?:DATA|PORT|SYSCONFDIR|LOCALEDIR|SERVICEFILE)|(?:LC|PG|SSH|SUDO|SYSTEMD|XDG|MEMORY_PRESSURE|DBUS)_\w+)$/;

/** A server that was started from a shell has variables that no file names. */
export function warnOfLostVariables({ warn }: LocalDatabase, server: Server): void {
  const { variables } = inheritedBy(server);
  const lost = [...(variablesOfProcess(postmasterOf(server)?.pid ?? 0)?.keys() ?? [])].filter(
    (name) => !OF_ANY_PROCESS.test(name) && !Object.hasOwn(variables, name),
  );
  if (lost.length > 0)
    warn(
      `the server will lose the variables ${lost.join(', ')}; if it needs them, set them in ${environmentFile(server)}`,
    );
}

async function faultOfStart(server: Server, isPrimary: boolean): Promise<string | null> {
  const error = await errorInConfiguration(server);
  if (error !== null) return error;
  const ruleErrors =
    postmasterOf(server)?.isReady === true
      ? await sql(
          server,
          "select format('line %s of pg_hba.conf: %s', line_number, error) from pg_hba_file_rules where type is null",
        ).catch(() => [])
      : [];
  if (ruleErrors[0] !== undefined) return ruleErrors[0].join();
  if ((await configured(server, 'ssl')) === 'on')
    for (const name of ['ssl_cert_file', 'ssl_key_file']) {
      const value = await configured(server, name);
      const path = value.startsWith('/') ? value : join(server.pgdata, value);
      const [found] = await findFiles(server, [{ paths: [path], test: 'readable' }]);
      if (found === null) return `${name} names ${path}, which cannot be read`;
    }
  if (isPrimary) return null;
  // The keeper raises these limits on the command line.
  for (const [name, needed] of Object.entries((await controlDetails(server)).limits))
    if (Number(await configured(server, name)) < needed)
      return `a standby needs ${name} = ${String(needed)} or more`;
  return null;
}

/** A release stops the server first and is not rolled back, so it throws now if the server could not run afterwards. */
export async function checkRelease(
  { record, warn, ticket }: LocalDatabase,
  server: Server,
  isPrimary: boolean,
): Promise<void> {
  const fault = await faultOfStart(server, isPrimary);
  if (fault !== null)
    throw new PostgresFailure(
      `without geobooth, the server would not start: ${fault}; correct that, and run the command again`,
      'postgres-settings',
    );
  const accepted = readAccepted(server);
  const danger = (isPrimary ? await storedDifferences(server, false) : []).find(
    ({ id, effect }) => effect === 'corrupts' && !accepted.has(id),
  );
  if (danger !== undefined)
    throw new PostgresFailure(
      `the server must not become writable: ${danger.problem}; to accept that: geo postgres accept ${ticket} ${danger.id}`,
      'postgres-wrong-site',
    );
  const port = await configured(server, 'port');
  if (record !== null && Number(port) !== record.offer.port)
    warn(`without geobooth, the server listens on port ${port}, as ${server.config} says`);
}
