/**
 * Reads and writes `NAME.witness` beside booth.conf, which has one profile for each witness, named by its address. It is a
 * file of its own because it contains secrets, and because releases before 0.1.0-third refuse unknown keys in `NAME.local.conf`.
 */
import { join, parse } from 'node:path';
import { unicodeText } from '../../base/file-text.ts';
import { problem, type Problem, err, ok, type Result } from '../../base/problem.ts';
import { writeFileAtomic } from '../../host/atomic-file.ts';
import { readBounded, readWithOwner } from '../../host/owned-files.ts';
import { errnoText } from '../../host/errno.ts';
import type { WitnessTrouble } from '../../ring/witness/store.ts';
import { removeBoothFile } from '../here/booth-files.ts';
import { exportedKeys } from './exported-keys.ts';
import { profilesText, readProfiles, type Profile, type Profiles } from './profiles.ts';
import { credentialKeys, settingsOf, type WitnessSettings } from './settings.ts';
import { isUntrustedUser, untrusted } from '../here/untrusted-files.ts';

const FILE_BYTES_MAX = 64 << 10;

export function witnessFilePath(configPath: string): string {
  const { dir, name } = parse(configPath);
  return join(dir, `${name}.witness`);
}

/** A missing file has no profiles. The error begins with the path. */
export function readWitnessFile(path: string): Result<Profiles, string> {
  const read = readWithOwner(path, { bytesMax: FILE_BYTES_MAX, isSecret: true });
  if (!read.ok) return read.error.reason === 'missing' ? ok(new Map()) : err(read.error.message);
  // `credential_process` names a program.
  return isUntrustedUser(read.value.uid)
    ? err(`${path}: ${untrusted(path).message}`)
    : profilesIn(read.value.bytes, path);
}

/** Adds what `[default]` in the file sets for this host alone, such as its proxy. No command changes that profile. */
export function settingsHere(path: string, shared: Profile): Result<WitnessSettings, string> {
  const profiles = readWitnessFile(path);
  return settingsOf({ ...shared, ...(profiles.ok ? profiles.value.get('default') : {}) });
}

/** The settings with which this host reaches a witness. */
export function readWitnessSettings(
  path: string,
  address: string,
): Result<WitnessSettings, WitnessTrouble> {
  const unset = (message: string): Result<never, WitnessTrouble> =>
    err({ code: 'witness-unset', message });
  const profiles = readWitnessFile(path);
  if (!profiles.ok) return unset(profiles.error);
  const shared = profiles.value.get(address);
  if (shared === undefined) return unset(`${path} has no settings for this witness`);
  const settings = settingsOf({ ...shared, ...profiles.value.get('default') });
  return settings.ok ? settings : unset(`${path}: ${settings.error}`);
}

function profilesIn(bytes: Uint8Array, path: string): Result<Profiles, string> {
  const profiles = readProfiles(bytes);
  if (profiles.ok) return profiles;
  return err(`${path}: line ${String(profiles.error)} is neither "key = value" nor "[name]"`);
}

/** The known keys of the only profile in the file, or of `default`. */
export function readCredentials(path: string): Result<Profile, string> {
  const bytes = readBounded(path, { bytesMax: FILE_BYTES_MAX, isSecret: true, mayBePipe: true });
  if (!bytes.ok) return err(bytes.error.message);
  const exported = exportedKeys(unicodeText(bytes.value));
  if (exported !== null) return ok(exported);
  const profiles = profilesIn(bytes.value, path);
  if (!profiles.ok)
    return err(
      `${profiles.error}; for S3, the file needs the lines "aws_access_key_id = ..." and "aws_secret_access_key = ..."`,
    );
  const [only = {}, second] = profiles.value.values();
  const profile = second === undefined ? only : profiles.value.get('default');
  if (profile === undefined) return err(`${path} has several profiles, and none is [default]`);
  const known = credentialKeys.flatMap((key) => {
    const value = profile[key];
    return value === undefined ? [] : [[key, value] as const];
  });
  return ok(Object.fromEntries(known));
}

/** Keeps no old copy, so that replaced credentials are gone. Without profiles, deletes the file. */
export async function writeWitnessFile(
  path: string,
  profiles: Profiles,
): Promise<Result<null, Problem>> {
  if (profiles.size === 0) return removeBoothFile(path);
  try {
    await writeFileAtomic(path, profilesText(profiles), 0o600);
    return ok(null);
  } catch (thrown) {
    const message = `cannot write the file: ${errnoText(thrown)}`;
    return err(problem('file-io-error', message, { file: path }));
  }
}
