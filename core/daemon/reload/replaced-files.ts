/** Keeps the files that a reload replaces, and restores them when the reload is reverted. */
import { basename } from 'node:path';
import { type Problem, ok, type Result } from '../../base/problem.ts';
import { readAuthFile, readConfigBytes } from '../../client/here/config-file.ts';
import { replaceConfig } from '../../client/here/replace-config.ts';
import { placeKey } from '../../client/here/ring-files.ts';
import type { DaemonSettings, SentFiles } from '../settings.ts';

/** Former contents of booth.conf and the key file; null: unchanged, or there was no file. */
export interface ReplacedFiles {
  readonly config: Uint8Array | null;
  readonly key: Uint8Array | null;
}

/** Reads the files that these contents will replace. */
export async function readReplaced(
  { config }: DaemonSettings,
  { text, key }: SentFiles,
): Promise<ReplacedFiles> {
  const old = text === null ? null : readConfigBytes(config.path);
  const oldKey =
    key === null || config.authFile === null ? null : await readAuthFile(config.authFile);
  return { config: ifDifferent(text, old), key: ifDifferent(key?.bytes ?? null, oldKey) };
}

const ifDifferent = (
  next: Uint8Array | null,
  old: Result<Uint8Array, Problem> | null,
): Uint8Array | null =>
  next !== null && old?.ok === true && Buffer.compare(old.value, next) !== 0 ? old.value : null;

/** Writes the former contents back into the files of that configuration; returns what failed. */
export async function restoreFiles(
  { config: { path, authFile } }: DaemonSettings,
  { config, key }: ReplacedFiles,
): Promise<readonly Problem[]> {
  const placed =
    key === null || authFile === null
      ? ok(null)
      : await placeKey(path, { name: basename(authFile), bytes: key });
  const written = config === null ? ok(null) : await replaceConfig(path, config);
  return [...(placed.ok ? [] : placed.error), ...(written.ok ? [] : [written.error])];
}
