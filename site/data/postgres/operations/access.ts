/** Lets the other sites connect: the role `geobooth` and its password file. */
import type { SharedSecret } from '../../../../core/api/postgres-offer.ts';
import { passwordFile, ROLE } from '../server/replication-settings.ts';
import { type Server, ownFolder } from '../server/server.ts';
import { connectLocally, sql, using } from '../server/connection.ts';
import { makeFolderFor } from '../server/folders.ts';
import { faultOfRole, FILE_FUNCTIONS, storedPassword } from '../server/own-access.ts';
import { FORGET_SERIAL, setPasswordStatement, writePasswordFile } from '../server/role-password.ts';
import type { HostStep } from './host-steps.ts';

/** The role keeps a later password than that of `secret`, unless the database is set up again. */
export async function createRole(
  server: Server,
  secret: SharedSecret,
  isNew = false,
): Promise<void> {
  await sql(
    server,
    `do $body$ begin
if not exists (select from pg_roles where rolname = '${ROLE}') then create role ${ROLE}; end if;
alter role ${ROLE} login replication connection limit -1 valid until 'infinity';
grant connect on database postgres to ${ROLE};
grant execute on function ${FILE_FUNCTIONS.join(', ')}, pg_control_system(), pg_control_checkpoint() to ${ROLE};
${isNew ? `${FORGET_SERIAL};` : ''}
end $body$`,
  );
  await sql(server, setPasswordStatement(secret));
}

export function writePassword(server: Server, password: string): void {
  makeFolderFor(server, ownFolder(server));
  writePasswordFile(server, password);
}

/** For a server that is set up already. `password` is the one that geobooth has recorded. */
export function passwordSteps(server: Server, password: string): readonly HostStep[] {
  if (storedPassword(server) === password) return [];
  return [
    { what: `write ${passwordFile(server)} again`, run: () => writePassword(server, password) },
  ];
}

/** A server that is not an open primary has a role that cannot be changed now. */
export async function roleSteps(
  server: Server,
  secret: SharedSecret,
): Promise<readonly HostStep[]> {
  const fault = await using(connectLocally(server, { timeoutMs: 10_000 }), async (connection) =>
    (await connection.run('select pg_is_in_recovery()')) === false
      ? faultOfRole(connection, secret.password, secret.serial)
      : null,
  ).catch(() => null);
  if (fault === null) return [];
  return [
    { what: `repair the role ${ROLE}, because ${fault}`, run: () => createRole(server, secret) },
  ];
}
