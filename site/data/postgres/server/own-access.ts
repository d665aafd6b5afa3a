/** Checks what lets the other sites connect: the role `geobooth`, its password file, and the lines in pg_hba.conf. */
import * as Type from 'typebox';
import { passwordIn, rowOf, type SqlConnection } from './connection.ts';
import { passwordFile, ROLE } from './replication-settings.ts';
import { acceptsPassword, readRolePassword } from './role-password.ts';
import type { Server } from './server.ts';

/** For a database that an earlier release has set up, until it is secured. They admit any address, also without TLS. */
export const HBA_LINES: readonly string[] = ['replication', 'postgres'].map(
  (database) => `host ${database} ${ROLE} all scram-sha-256`,
);

/** What pg_rewind needs if it is not run by a superuser. */
export const FILE_FUNCTIONS: readonly string[] = [
  'pg_ls_dir(text, boolean, boolean)',
  'pg_stat_file(text, boolean)',
  'pg_read_binary_file(text)',
  'pg_read_binary_file(text, bigint, bigint, boolean)',
];

const Role = Type.Object({ isAllowed: Type.Boolean() });

const ROLE_QUERY = `select rolcanlogin and rolreplication and rolconnlimit <> 0
  and coalesce(rolvaliduntil > now(), true) and has_database_privilege(oid, 'postgres', 'connect')
  ${FILE_FUNCTIONS.map((one) => `and has_function_privilege(oid, '${one}', 'execute')`).join(' ')} "isAllowed"
  from pg_authid where rolname = '${ROLE}'`;

/** Why the role could not replicate or rewind with the password of that serial; null: it could. Another serial is up to the keepers. */
export async function faultOfRole(
  connection: SqlConnection,
  password: string | null,
  serial: number,
): Promise<string | null> {
  const role = await rowOf(connection, Role, ROLE_QUERY);
  if (role === null) return `the role ${ROLE} does not exist`;
  if (!role.isAllowed) return `the role ${ROLE} has expired, or has lost some of its rights`;
  const stored = await readRolePassword(connection);
  return password === null || stored?.serial !== serial || acceptsPassword(stored, password)
    ? null
    : `the role ${ROLE} has another password than geobooth's password file`;
}

/** null: the file is missing, or has no line for the role. */
export const storedPassword = (server: Server): string | null =>
  passwordIn(server, passwordFile(server), ROLE);
