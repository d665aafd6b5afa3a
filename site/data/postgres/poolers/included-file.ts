/** Reads and changes the databases in a file that pgbouncer.ini includes. Only the values of `host` ever change. */
import { fstatSync, writeSync, ftruncateSync, fsyncSync, closeSync } from 'node:fs';
import type { FileOwner } from '../../../../core/host/atomic-file.ts';
import { errnoText } from '../../../../core/host/errno.ts';
import { openAsOwner, readAll } from '../../../../core/host/owned-files.ts';
import { PostgresFailure } from '../server/failure.ts';

const DATABASE_LINE = /^(\s*(?:"((?:[^"]|"")+)"|([\w.*-]+))\s*=)(.*)$/s;
const PARAMETER = /(\w+)(\s*=\s*)('(?:[^']|'')*'|\S+)/g;

/** Lines before any heading belong to the section that includes the file, which has to be `[databases]`. */
function mapDatabases(text: string, change: (name: string, parameters: string) => string): string {
  let isInside = true;
  return text.replaceAll(/[^\r\n]+/g, (line) => {
    const [, section] = /^\s*\[(.*?)\]/.exec(line) ?? [];
    if (section !== undefined) isInside = section.trim() === 'databases';
    const [, start, quoted, bare = '', parameters = ''] =
      (isInside ? DATABASE_LINE.exec(line) : null) ?? [];
    const name = Buffer.from(quoted?.replaceAll('""', '"') ?? bare, 'latin1').toString();
    return start === undefined ? line : `${start}${change(name, parameters)}`;
  });
}

/** In `text`, each character stands for one byte. */
export function databasesIn(text: string): readonly string[] {
  const names: string[] = [];
  mapDatabases(text, (name, parameters) => {
    names.push(name);
    return parameters;
  });
  return names;
}

/** `only`: empty for all databases. */
export const withHost = (text: string, host: string, only: readonly string[]): string =>
  mapDatabases(text, (name, parameters) => {
    if (only.length > 0 && !only.includes(name)) return parameters;
    if (![...parameters.matchAll(PARAMETER)].some(([, key]) => key === 'host'))
      return ` host=${host} ${parameters.trim()}`;
    return parameters.replaceAll(PARAMETER, (all, key: string, equals: string) =>
      key === 'host' ? `${key}${equals}${host}` : all,
    );
  });

const FILE_BYTES_MAX = 1 << 20;

/**
 * Returns the names of the databases. The file is changed in place, because its folder usually belongs to root.
 * `host` null only proves that it could be changed.
 */
export function pointFile(
  owner: FileOwner,
  path: string,
  host: string | null,
  only: readonly string[],
): readonly string[] {
  const descriptor = openIncluded(owner, path);
  try {
    const stats = fstatSync(descriptor);
    if (!stats.isFile() || stats.size > FILE_BYTES_MAX)
      throw new PostgresFailure(`${path} must be a file of at most 1 MiB`);
    const before = readAll(descriptor, path, FILE_BYTES_MAX).toString('latin1');
    const text = host === null ? before : withHost(before, host, only);
    if (text !== before) {
      // The padding keeps the file valid until it has its new length.
      writeSync(descriptor, text.padEnd(before.length, '\n'), 0, 'latin1');
      ftruncateSync(descriptor, text.length);
      fsyncSync(descriptor);
    }
    const names = databasesIn(text);
    const missing = only.find((name) => !names.includes(name));
    if (names.length === 0 || missing !== undefined)
      throw new PostgresFailure(
        `${path} has no line such as "${missing ?? 'app'} = host=ADDRESS"; move it there from pgbouncer.ini, and save the file as UTF-8`,
      );
    return only.length === 0 ? names : only;
  } finally {
    closeSync(descriptor);
  }
}

function openIncluded(owner: FileOwner, path: string): number {
  try {
    return openAsOwner(owner, path, 'r+', { mayBeLink: true });
  } catch (thrown) {
    throw new PostgresFailure(
      `cannot open ${path}: ${errnoText(thrown)}; it must exist, and the user of the PostgreSQL server must be allowed to write it`,
    );
  }
}
