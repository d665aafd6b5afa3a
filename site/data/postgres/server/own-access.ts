/** Checks what lets the other sites connect: the role `geobooth`, its password file, and the lines in pg_hba.conf. */
import { createHash, createHmac, pbkdf2Sync } from 'node:crypto';
import * as Type from 'typebox';
import { passwordIn, rowOf, type SqlConnection } from './connection.ts';
import { passwordFile, ROLE } from './replication-settings.ts';
import type { Server } from './server.ts';

/** They come first, because the first matching line decides. Any address may connect, as sites may be behind NAT. */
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

/** The form in which the server stores a password (RFC 5803). With it, no log of statements can show the password. */
export function scramVerifier(password: string, salt: Buffer, rounds = 4096): string {
  const salted = pbkdf2Sync(password, salt, rounds, 32, 'sha256');
  const keyOf = (name: string): Buffer => createHmac('sha256', salted).update(name).digest();
  const stored = createHash('sha256').update(keyOf('Client Key')).digest('base64');
  return `SCRAM-SHA-256$${String(rounds)}:${salt.toString('base64')}$${stored}:${keyOf('Server Key').toString('base64')}`;
}

const Role = Type.Object({ isAllowed: Type.Boolean(), verifier: Type.String() });

const ROLE_QUERY = `select coalesce(rolpassword, '') verifier, rolcanlogin and rolreplication and rolconnlimit <> 0
  and coalesce(rolvaliduntil > now(), true) and has_database_privilege(oid, 'postgres', 'connect')
  ${FILE_FUNCTIONS.map((one) => `and has_function_privilege(oid, '${one}', 'execute')`).join(' ')} "isAllowed"
  from pg_authid where rolname = '${ROLE}'`;

/** More rounds than this would keep the keeper busy, and geobooth never sets them. */
const ROUNDS_MAX = 100_000;

/** Why the role could not replicate or rewind with that password; null: it could. */
export async function faultOfRole(
  connection: SqlConnection,
  password: string | null,
): Promise<string | null> {
  const role = await rowOf(connection, Role, ROLE_QUERY);
  if (role === null) return `the role ${ROLE} does not exist`;
  if (!role.isAllowed) return `the role ${ROLE} has expired, or has lost some of its rights`;
  const [, rounds = '1', salt = ''] = /^SCRAM-SHA-256\$(\d+):([^$]+)/.exec(role.verifier) ?? [];
  return password === null ||
    (Number(rounds) <= ROUNDS_MAX &&
      role.verifier === scramVerifier(password, Buffer.from(salt, 'base64'), Number(rounds)))
    ? null
    : `the role ${ROLE} has another password than geobooth's password file`;
}

/** null: the file is missing, or has no line for the role. */
export const storedPassword = (server: Server): string | null =>
  passwordIn(server, passwordFile(server), ROLE);
