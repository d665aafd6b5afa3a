/**
 * The password of the role `geobooth` in the database and in its file. The comment of the role has the serial of that password, so every
 * copy and every backup of the data shows which one it accepts.
 */
import { createHash, createHmac, pbkdf2Sync, randomBytes } from 'node:crypto';
import * as Type from 'typebox';
import type { Static } from 'typebox';
import type { SharedSecret } from '../../../../core/api/postgres-offer.ts';
import { writeAsOwner } from '../../../../core/host/owned-files.ts';
import { rowOf, type SqlConnection } from './connection.ts';
import { passwordFile, ROLE } from './replication-settings.ts';
import type { Server } from './server.ts';

/** The form in which the server stores a password (RFC 5803). With it, no log of statements can show the password. */
export function scramVerifier(password: string, salt: Buffer, rounds = 4096): string {
  const salted = pbkdf2Sync(password, salt, rounds, 32, 'sha256');
  const keyOf = (name: string): Buffer => createHmac('sha256', salted).update(name).digest();
  const stored = createHash('sha256').update(keyOf('Client Key')).digest('base64');
  return `SCRAM-SHA-256$${String(rounds)}:${salt.toString('base64')}$${stored}:${keyOf('Server Key').toString('base64')}`;
}

const COMMENT = 'geobooth password';
const SERIAL = `coalesce(substring(shobj_description('${ROLE}'::regrole, 'pg_authid') from '^${COMMENT} ([0-9]{1,15})$'), '0')::bigint`;

const RolePassword = Type.Object({ serial: Type.Integer(), verifier: Type.String() });
export type RolePassword = Static<typeof RolePassword>;

/** null: the role does not exist. */
export const readRolePassword = async (connection: SqlConnection): Promise<RolePassword | null> =>
  (await connection.run(`select to_regrole('${ROLE}') is null`)) === true
    ? null
    : rowOf(
        connection,
        RolePassword,
        `select ${SERIAL} serial, coalesce(rolpassword, '') verifier from pg_authid where rolname = '${ROLE}'`,
      );

/** More rounds than this would keep the keeper busy, and geobooth never sets them. */
const ROUNDS_MAX = 100_000;

export function acceptsPassword({ verifier }: RolePassword, password: string): boolean {
  const [, rounds = '1', salt = ''] = /^SCRAM-SHA-256\$(\d+):([^$]+)/.exec(verifier) ?? [];
  return (
    Number(rounds) <= ROUNDS_MAX &&
    verifier === scramVerifier(password, Buffer.from(salt, 'base64'), Number(rounds))
  );
}

/** A role that an earlier setup has left then takes any password. */
export const FORGET_SERIAL = `comment on role ${ROLE} is null`;

/** A statement that leaves a later password alone. */
export const setPasswordStatement = ({ serial, password }: SharedSecret): string =>
  `do $body$ begin if ${SERIAL} <= ${String(serial)} then
alter role ${ROLE} password '${scramVerifier(password, randomBytes(16))}';
comment on role ${ROLE} is '${COMMENT} ${String(serial)}';
end if; end $body$`;

export const writePasswordFile = (server: Server, password: string): void =>
  writeAsOwner(server.owner, passwordFile(server), `*:*:*:${ROLE}:${password}\n`);
