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
import { statePath } from '../../../../core/host/state-files.ts';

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
});
export type PostgresRecord = Static<typeof PostgresRecord>;

const recordPath = (stateDir: string, ticket: string): string =>
  statePath(stateDir, 'postgres/*.json', encodeURIComponent(ticket));

/** null: there is none. Throws if the file is damaged. */
export function readRecord(stateDir: string, ticket: string): PostgresRecord | null {
  const path = recordPath(stateDir, ticket);
  let record: unknown = null;
  try {
    record = JSON.parse(readFileSync(path, 'utf8'));
  } catch (thrown) {
    if (errnoCode(thrown) === 'ENOENT') return null;
    // The message of a syntax error would quote the password.
    if (!(thrown instanceof SyntaxError)) throw thrown;
  }
  if (Check(PostgresRecord, record)) return record;
  throw new Error(`${path} is damaged; restore it from a backup, or delete it`);
}

/** null removes the file. */
export async function writeRecord(
  stateDir: string,
  ticket: string,
  record: PostgresRecord | null,
): Promise<void> {
  const path = recordPath(stateDir, ticket);
  if (record === null) return rm(path, { force: true });
  await makeFolder(dirname(path), 0o700);
  await writeFileAtomic(path, `${JSON.stringify(record, null, 2)}\n`, 0o600);
}
