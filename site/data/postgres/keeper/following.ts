/**
 * Tells the standby where its primary is, through a service file of libpq. A backup of the data directory then does not inherit the
 * name that confirms commits, and the change works even while the server ignores reloads.
 */
import { join } from 'node:path';
import { type Resource } from '../agent/resource.ts';
import { asOwner, readAsOwner, writeAsOwner } from '../../../../core/host/owned-files.ts';
import {
  connectionFields,
  connectionText,
  writeSettings,
  writtenSettings,
} from '../server/replication-settings.ts';
import {
  type Server,
  hasFile,
  postmasterOf,
  processesTitled,
  processFile,
  serviceFile,
  signal,
  STANDBY_SIGNAL,
  waitFor,
} from '../server/server.ts';
import { PostgresFailure } from '../server/failure.ts';
import { type Following } from '../decide/actions.ts';
import { accountOf } from '../server/connection.ts';

/** The synchronisation of slots needs the database in the setting itself. */
export const CONNINFO = 'primary_conninfo=service=geobooth dbname=postgres';

/** Such a server still reads `primary_conninfo` from postgresql.auto.conf. */
export const isStartedByOldRelease = (pid: number): boolean =>
  !processFile(pid, 'cmdline').includes(CONNINFO);

/** The primary notices the loss of a standby after this time, and commits wait until then. */
const SENDER_TIMEOUT = '3s';
const DISCONNECT_MS = 10_000;

const fieldsFor = (
  resource: Resource,
  { host, name }: Following,
): Readonly<Record<string, string>> => ({
  ...connectionFields(resource, host, resource.port),
  application_name: name,
  options: `-c wal_sender_timeout=${SENDER_TIMEOUT}`,
});

function serviceText(resource: Resource, following: Following | null): string {
  const fields =
    following === null ? { host: '/geobooth-knows-no-primary' } : fieldsFor(resource, following);
  const lines = Object.entries(fields).map(([name, value]) => `${name}=${value}\n`);
  return Buffer.from(`[geobooth]\n${lines.join('')}\n`).toString('latin1');
}

/**
 * libpq takes what the service omits from the environment of the server, where PGPASSWORD may be set for a backup tool. With an empty
 * password, it reads the password file. These lines come after the empty one, so that they are no reason to connect again.
 */
const NOT_INHERITED = 'password=\nhostaddr=\ntarget_session_attrs=any\n\n';

/** The server reads this file instead of its owner's, whose services therefore follow. */
export function writeService(resource: Resource, following: Following | null): void {
  const ofOwner =
    readAsOwner(resource.owner, join(accountOf(resource).homedir, '.pg_service.conf'), {
      mayBeLink: true,
    }) ?? '';
  writeAsOwner(
    resource.owner,
    serviceFile(resource),
    serviceText(resource, following) + NOT_INHERITED + ofOwner,
  );
}

export function followingOf(server: Server, isOld: boolean): Following | null {
  const text = isOld
    ? writtenSettings(server).get('primary_conninfo')
    : readAsOwner(server.owner, serviceFile(server))?.split('\n\n')[0];
  const [, host, name] = /\bhost=(\S+).*\bapplication_name=(\w+)/s.exec(text ?? '') ?? [];
  return host === undefined || name === undefined ? null : { host, name };
}

/** Lets a standby connect again to the same primary if the parameters for TLS have changed. */
export async function renewFollowing(resource: Resource): Promise<void> {
  const { pid } = postmasterOf(resource) ?? {};
  if (pid === undefined || isStartedByOldRelease(pid) || !hasFile(resource, STANDBY_SIGNAL)) return;
  const following = followingOf(resource, false);
  const present = readAsOwner(resource.owner, serviceFile(resource)) ?? '';
  if (following !== null && !present.startsWith(serviceText(resource, following)))
    await changeFollowing(resource, following);
}

/** Resolves when the former connection has ended. */
export async function changeFollowing(
  resource: Resource,
  following: Following | null,
): Promise<void> {
  const { pid } = postmasterOf(resource) ?? {};
  if (pid === undefined) return;
  if (isStartedByOldRelease(pid))
    writeSettings(resource, {
      primary_conninfo: following === null ? '' : connectionText(fieldsFor(resource, following)),
    });
  else asOwner(resource.owner, () => writeService(resource, following));
  const clients = processesTitled(resource, /: (?:walreceiver|slotsync worker)/, pid);
  for (const one of clients) signal(one, 'SIGTERM');
  if (
    !(await waitFor(
      () => clients.every((one) => processFile(one, 'cmdline') === ''),
      DISCONNECT_MS,
      5,
    ))
  )
    throw new PostgresFailure('the standby does not disconnect from its former primary');
  // This ends the pause before the next attempt to connect.
  if (following !== null)
    for (const one of processesTitled(resource, /: startup/, pid)) signal(one, 'SIGHUP');
}
