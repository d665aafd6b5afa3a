/** Lets the other sites connect: the role `geobooth`, its password file, and the lines in pg_hba.conf. */
import { createHash, createHmac, pbkdf2Sync, randomBytes } from 'node:crypto';
import { writeAsOwner } from '../server/owner.ts';
import { passwordFile, ROLE, setOwnLines } from '../server/replication-settings.ts';
import { type Server, configured, ownFolder } from '../server/server.ts';
import { sql } from '../server/connection.ts';
import { makeFolderFor } from './folders.ts';

export const newPassword = (): string => randomBytes(32).toString('base64url');

const ROUNDS = 4096;

/** The form in which the server stores a password (RFC 5803). With it, no log of statements can show the password. */
function scramVerifier(password: string): string {
  const salt = randomBytes(16);
  const salted = pbkdf2Sync(password, salt, ROUNDS, 32, 'sha256');
  const keyOf = (name: string): Buffer => createHmac('sha256', salted).update(name).digest();
  const stored = createHash('sha256').update(keyOf('Client Key')).digest('base64');
  return `SCRAM-SHA-256$${String(ROUNDS)}:${salt.toString('base64')}$${stored}:${keyOf('Server Key').toString('base64')}`;
}

/** What pg_rewind needs if it is not run by a superuser. */
const FILE_FUNCTIONS = [
  'pg_ls_dir(text, boolean, boolean)',
  'pg_stat_file(text, boolean)',
  'pg_read_binary_file(text)',
  'pg_read_binary_file(text, bigint, bigint, boolean)',
].join(', ');

export async function createRole(server: Server, password: string): Promise<void> {
  await sql(
    server,
    `do $body$ begin
if not exists (select from pg_roles where rolname = '${ROLE}') then create role ${ROLE}; end if;
alter role ${ROLE} login replication password '${scramVerifier(password)}';
grant connect on database postgres to ${ROLE};
grant execute on function ${FILE_FUNCTIONS}, pg_control_system(), pg_control_checkpoint() to ${ROLE};
end $body$`,
  );
}

export function writePassword(server: Server, password: string): void {
  makeFolderFor(server, ownFolder(server));
  writeAsOwner(server.owner, passwordFile(server), `*:*:*:${ROLE}:${password}\n`);
}

/** They come first, because the first matching line decides. Any address may connect, as sites may be behind NAT. */
const HBA_LINES = ['replication', 'postgres'].map(
  (database) => `host ${database} ${ROLE} all scram-sha-256`,
);

export async function setAccess(server: Server, isAllowed: boolean): Promise<void> {
  setOwnLines(server, await configured(server, 'hba_file'), { first: isAllowed ? HBA_LINES : [] });
}
