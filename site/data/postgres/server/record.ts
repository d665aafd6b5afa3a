/** The file in which `geo postgres` notes the server that follows a ticket on this host. Only root can read it. */
import { readFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { dirname } from 'node:path';
import * as Type from 'typebox';
import type { Static } from 'typebox';
import { Check } from 'typebox/schema';
import { PostgresOffer } from '../../../../core/api/postgres-offer.ts';
import { makeFolder, writeFileAtomic } from '../../../../core/host/atomic-file.ts';
import { errnoCode } from '../../../../core/host/errno.ts';
import { writeAsOwner } from '../../../../core/host/owned-files.ts';
import { statePath } from '../../../../core/host/state-files.ts';
import { Keyring, keyringIn, withSecrets } from '../documents/secrets.ts';

/** What started the server before geobooth did. */
const Starter = Type.Object({
  /** Debian's start.conf and its text; null: another layout. */
  startConf: Type.Union([Type.Object({ path: Type.String(), text: Type.String() }), Type.Null()]),
  unit: Type.Union([Type.String(), Type.Null()]),
  wasEnabled: Type.Boolean(),
});
export type Starter = Static<typeof Starter>;

const PostgresRecord = Type.Object({
  offer: PostgresOffer,
  pgdata: Type.String(),
  starter: Starter,
  /** The keeper adds it. The offer has the secret in force and the next one. */
  keyring: Type.Optional(Type.Omit(Keyring, ['current'])),
});
export type PostgresRecord = Static<typeof PostgresRecord>;

export const keyringOf = ({ offer, keyring }: PostgresRecord): Keyring => ({
  ...keyringIn(offer),
  ...keyring,
});

export const recordPath = (stateDir: string, ticket: string): string =>
  statePath(stateDir, 'postgres/*.json', encodeURIComponent(ticket));

/** A JSON file in the state directory. undefined: it does not exist. null: it is damaged. */
export function readOwnJson(path: string): unknown {
  try {
    return JSON.parse(readFileSync(path, 'utf8'));
  } catch (thrown) {
    if (errnoCode(thrown) === 'ENOENT') return undefined;
    // The message of a syntax error would quote the password.
    if (thrown instanceof SyntaxError) return null;
    throw thrown;
  }
}

/** null: there is none. Throws if the file is damaged. */
export function readRecord(stateDir: string, ticket: string): PostgresRecord | null {
  const path = recordPath(stateDir, ticket);
  const record = readOwnJson(path);
  if (record === undefined) return null;
  if (Check(PostgresRecord, record)) return record;
  throw new Error(`${path} is damaged; restore it from a backup, or delete it`);
}

const textOf = (record: object): string => `${JSON.stringify(record, null, 2)}\n`;

/** For the keeper, which cannot write in other threads, because it changes its user all the time. It never creates a record. */
export function storeKeyring(stateDir: string, ticket: string, whole: Keyring): void {
  const [record, { others, knownTo, clearedSerial }] = [readRecord(stateDir, ticket), whole];
  const keyring = { others, knownTo, clearedSerial };
  if (record === null) return;
  const text = textOf({ ...record, offer: withSecrets(record.offer, whole), keyring });
  writeAsOwner(
    { uid: 0, gid: 0 },
    recordPath(stateDir, ticket),
    Buffer.from(text).toString('latin1'),
  );
}

/** null removes the file. */
export async function writeOwnJson(path: string, content: object | null): Promise<void> {
  if (content === null) return rm(path, { force: true });
  await makeFolder(dirname(path), 0o700);
  await writeFileAtomic(path, textOf(content), 0o600);
}

export const writeRecord = (
  stateDir: string,
  ticket: string,
  record: PostgresRecord | null,
): Promise<void> => writeOwnJson(recordPath(stateDir, ticket), record);
