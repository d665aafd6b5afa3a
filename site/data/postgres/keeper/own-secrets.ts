/** The secrets of this site, as the keeper reads and stores them in root's record. */
import { configPath } from '../../../../core/base/config-path.ts';
import { resolveHere, type Here } from '../../../../core/client/here/here.ts';
import { identityOfProgram } from '../agent/keeper-process.ts';
import type { Resource } from '../agent/resource.ts';
import { keyringIn, type Keyring } from '../documents/secrets.ts';
import { storedPassword } from '../server/own-access.ts';
import {
  keyringOf,
  readRecord,
  recordPath,
  storeKeyring,
  type PostgresRecord,
} from '../server/record.ts';

/** An embedded cluster tells its agents where the state of its daemon is. */
export const hereOf = ({ ring }: Resource): Here =>
  resolveHere({
    configPath: configPath(ring),
    self: null,
    stateDir: process.env['GEOBOOTH_STATE_DIR'] ?? null,
  });

export interface OwnSecrets {
  readonly resource: Resource;
  readonly stateDir: string;
  /** null: it is missing or damaged. The keyring then begins with the password file, and is kept only in memory. */
  record: PostgresRecord | null;
  /** null: that file is missing too. */
  keyring: Keyring | null;
  /** The version of the record that was read. */
  identity: string;
}

export const ownSecrets = (resource: Resource): OwnSecrets =>
  withLatestRecord({
    resource,
    stateDir: hereOf(resource).stateDir,
    record: null,
    keyring: null,
    identity: '',
  });

/** `geo postgres` may have replaced the record, and an operator may have restored a missing file. */
export function withLatestRecord(own: OwnSecrets): OwnSecrets {
  const { resource, stateDir } = own;
  try {
    const identity = identityOfProgram(recordPath(stateDir, resource.ticket));
    if (identity !== own.identity) {
      [own.identity, own.record] = [identity, readRecord(stateDir, resource.ticket)];
      if (own.record !== null) own.keyring = keyringOf(own.record);
    }
  } catch {
    // The keeper must continue, and `geo postgres` names the damage.
    own.record = null;
  }
  const password = own.keyring === null && resource.isPresent ? storedPassword(resource) : null;
  if (password !== null) own.keyring = keyringIn({ password });
  return own;
}

/** Throws unless the keyring is on disk, or there is no record. */
export function keepKeyring(own: OwnSecrets, keyring: Keyring): void {
  if (own.record !== null) storeKeyring(own.stateDir, own.resource.ticket, keyring);
  own.keyring = keyring;
  withLatestRecord(own);
}
