/** Collects the log of the keeper of each PostgreSQL server, and the passwords that must be removed from the bundle. */
import { basename, dirname, resolve } from 'node:path';
import { isRecord, parseJsonObject } from '../../../../core/base/json.ts';
import {
  attribute,
  descendantsNamed,
  type XmlElement,
} from '../../../../core/cluster/xml/element.ts';
import { passwordFile } from '../server/replication-settings.ts';
import { keeperLog, ownFolder } from '../server/server.ts';
import { statePath } from '../../../../core/host/state-files.ts';
import { notCollected, type BundlePart } from '../../../../core/host/bundle-part.ts';
import { collectLog } from '../../../../core/cli/geo/support-bundle/collect-logs.ts';
import {
  openFolder,
  readEnd,
  readWhole,
} from '../../../../core/cli/geo/support-bundle/owned-folder.ts';
import { recordedOwner } from '../../../../core/host/recorded-owner.ts';

interface PostgresParts {
  readonly parts: readonly BundlePart[];
  readonly secrets: readonly string[];
}

const PASSWORD_FILE_BYTES_MAX = 4096;

/** A server is known from its resource, or from the record of `geo postgres` if the CIB is not available. */
export function collectPostgres(stateDir: string, cib: XmlElement | null): PostgresParts {
  const records = readRecords(stateDir);
  const configured = (cib === null ? [] : descendantsNamed(cib, 'primitive'))
    .filter(
      (one) => attribute(one, 'provider') === 'geobooth' && attribute(one, 'type') === 'postgres',
    )
    .flatMap((one) => descendantsNamed(one, 'nvpair'))
    .filter((pair) => attribute(pair, 'name') === 'pgdata')
    .map((pair) => attribute(pair, 'value'));
  const folders = [...configured, ...records.map(({ pgdata }) => pgdata)].filter(
    (one) => typeof one === 'string',
  );
  const servers = [...new Set(folders.map((one) => resolve(one)))].map(collectServer);
  return {
    parts: servers.flatMap(({ parts }) => parts),
    secrets: [...secretsIn(records), ...servers.flatMap(({ secrets }) => secrets)],
  };
}

/** All passwords and keys, also those that are no longer or not yet in force. */
function secretsIn(value: unknown): readonly string[] {
  if (Array.isArray(value)) return value.flatMap(secretsIn);
  return Object.entries(isRecord(value) ? value : {}).flatMap(([name, one]) =>
    typeof one === 'string' && (name === 'password' || name === 'key') ? [one] : secretsIn(one),
  );
}

/** Unlike `readRecord`, this also uses what is left of an invalid record. */
function readRecords(stateDir: string): readonly Readonly<Record<string, unknown>>[] {
  const folder = openFolder(dirname(statePath(stateDir, 'postgres/*.json', '')));
  if (!folder.ok) return [];
  return folder.value.names
    .map((name) => readWhole(folder.value, name))
    .flatMap((bytes) => (bytes.ok ? [parseJsonObject(bytes.value.toString())] : []));
}

function collectServer(pgdata: string, index: number): PostgresParts {
  // Names in the archive are limited to 100 bytes of ASCII.
  const prefix = `postgres-${String(index + 1)}-${basename(pgdata).replace(/\W/g, '_').slice(0, 24)}/`;
  const log = basename(keeperLog({ pgdata }));
  const folder = openFolder(ownFolder({ pgdata }));
  if (!folder.ok) return { parts: [notCollected(prefix + log, folder.error)], secrets: [] };
  const { path, owner } = folder.value;
  if (owner.uid === 0 || owner.uid !== (recordedOwner(pgdata) ?? owner).uid) {
    const reason = `${path} belongs to ${owner.uid === 0 ? 'root' : 'another user'} instead of the database user`;
    return { parts: [notCollected(prefix + log, reason)], secrets: [] };
  }
  const passwords = readEnd(
    folder.value,
    basename(passwordFile({ pgdata })),
    PASSWORD_FILE_BYTES_MAX,
  );
  const lines = passwords.ok ? passwords.value.bytes.toString().split('\n') : [];
  return {
    parts: collectLog(folder.value, log).map((part) => ({ ...part, name: prefix + part.name })),
    secrets: lines.map((line) =>
      line.replace(/^(?:(?:[^:\\]|\\.)*:){4}/, '').replace(/\\(.)/g, '$1'),
    ),
  };
}
