/** Reads booth.conf and its key for sending to other hosts, and stores received files: both or neither. */
import { basename, dirname, join, resolve } from 'node:path';
import { problem, type Problem, err, ok, type Result } from '../../base/problem.ts';
import { authFileIn } from '../../ring/config/edit/authfile.ts';
import type { RingConfig } from '../../ring/config/model.ts';
import { keyFingerprint, loadKey, type AuthKey } from '../../ring/wire/authentication.ts';
import { newKeyFile, writeBoothFiles, type Undo } from './booth-files.ts';
import { parseConfigBytes, readAuthFile, readConfigBytes } from './config-file.ts';
import { errnoText } from '../../host/errno.ts';
import { makeFolder } from '../../host/atomic-file.ts';

/** A key, and its file name in the folder of booth.conf. */
export interface KeyFile {
  readonly name: string;
  readonly bytes: Uint8Array;
}

export interface RingFiles {
  readonly config: Uint8Array;
  /** null: the configuration names no key, or the key is not sent. */
  readonly key: KeyFile | null;
}

const CONFIG_MODE = 0o644;

/** Problem code: the key is not in the folder of the configuration. */
export const KEY_ELSEWHERE = 'booth-unsupported-file-location';

/**
 * Reads the key that a configuration names; null: it names none. Fails for a key in another folder, because other
 * hosts may not have that folder. `keyPath`: read the key from this file instead.
 */
export async function readRingKey(
  path: string,
  config: Uint8Array,
  keyPath?: string,
): Promise<Result<KeyFile | null, Problem>> {
  const authFile = authFileIn(config, path);
  if (authFile === null) return ok(null);
  const place = resolve(authFile);
  if (keyPath === undefined && dirname(place) !== dirname(resolve(path))) {
    const message = `the key ${authFile} is not sent, because it is not in the folder of ${path}`;
    return err(problem(KEY_ELSEWHERE, message));
  }
  const bytes = await readAuthFile(keyPath ?? place);
  return bytes.ok ? ok({ name: basename(place), bytes: bytes.value }) : bytes;
}

/** Fingerprint of the key in a key file; null: the key is invalid. */
export function fileFingerprint(bytes: Uint8Array): string | null {
  const loaded = loadKey(bytes);
  return loaded.ok ? keyFingerprint(loaded.value) : null;
}

export interface ReplacedRing {
  readonly isChanged: boolean;
  /** Warnings about the new configuration. */
  readonly findings: readonly Problem[];
}

/**
 * Replaces the configuration at `path` and the key beside it, if both are valid. The old files are kept as
 * `.old-N`.
 */
export async function replaceRing(
  path: string,
  { config, key }: RingFiles,
): Promise<Result<ReplacedRing, readonly Problem[]>> {
  const parsed = await parseConfigBytes(config, path);
  const faults = key === null ? [] : keyFaults(path, key);
  if (parsed.config === null || faults.length > 0) return err([...parsed.problems, ...faults]);
  const before = readConfigBytes(path);
  const isSame = before.ok && Buffer.compare(before.value, config) === 0;
  const keyPath = key === null ? null : join(dirname(path), key.name);
  const old = keyPath === null ? null : await readAuthFile(keyPath);
  const isSameKey =
    key === null || (old?.ok === true && Buffer.compare(old.value, key.bytes) === 0);
  const made = await folderOf(path);
  if (!made.ok) return err([made.error]);
  const written = await writeBoothFiles([
    ...(key === null || keyPath === null ? [] : [newKeyFile(keyPath, key.bytes)]),
    { path, bytes: config, mode: CONFIG_MODE, owner: null },
  ]);
  if (!written.ok) return err([written.error]);
  return ok({ isChanged: !isSame || !isSameKey, findings: parsed.problems });
}

/** Creates the folder of `path`, which is missing on a host that gets its first configuration. */
async function folderOf(path: string): Promise<Result<null, Problem>> {
  try {
    await makeFolder(dirname(path), 0o755);
    return ok(null);
  } catch (thrown) {
    const message = `cannot create the folder of the file: ${errnoText(thrown)}; nothing has changed`;
    return err(problem('config-write', message, { file: path }));
  }
}

export interface PlacedKey {
  readonly isChanged: boolean;
  readonly undo: Undo;
}

/** Stores a received key in the folder of the configuration at `path`; the old key is kept as `.old-N`. */
export async function placeKey(
  path: string,
  key: KeyFile,
): Promise<Result<PlacedKey, readonly Problem[]>> {
  const faults = keyFaults(path, key);
  if (faults.length > 0) return err(faults);
  const made = await folderOf(path);
  if (!made.ok) return err([made.error]);
  const place = join(dirname(path), key.name);
  const old = await readAuthFile(place);
  const isChanged = !old.ok || Buffer.compare(old.value, key.bytes) !== 0;
  const written = await writeBoothFiles([newKeyFile(place, key.bytes)]);
  return written.ok ? ok({ isChanged, undo: written.value }) : err([written.error]);
}

/** Checks that the configuration names the path at which the received key would be stored. */
export function sentKey(
  { path, authFile }: Pick<RingConfig, 'path' | 'authFile'>,
  key: KeyFile,
): Result<AuthKey, Problem> {
  const [fault] = keyFaults(path, key);
  if (fault !== undefined) return err(fault);
  const place = join(dirname(resolve(path)), key.name);
  if (authFile !== null && resolve(authFile) === place) return loadKey(key.bytes, key.name);
  const message = `the received key belongs at ${place}, but the configuration names ${authFile ?? 'none'}: keep the key in the folder of booth.conf, at the same path on every host`;
  return err(problem(KEY_ELSEWHERE, message));
}

/** The name comes from another host, so it must not lead out of the folder or overwrite a configuration. */
function keyFaults(path: string, { name, bytes }: KeyFile): readonly Problem[] {
  const isName = /^[A-Za-z0-9_.@:-]{1,200}$/.test(name) && !/^\.|\.conf$/.test(name);
  if (!isName || name === basename(path))
    return [problem('booth-invalid-name', 'the received key has an invalid file name')];
  const loaded = loadKey(bytes, name);
  return loaded.ok ? [] : [loaded.error];
}
