/** The key with which the hosts of one site prove to its daemon that they are not just any member of the ring. */
import { randomBytes } from 'node:crypto';
import { makeFolder, writeFileAtomic } from '../../host/atomic-file.ts';
import { readBounded } from '../../host/owned-files.ts';
import { statePath } from '../../host/state-files.ts';
import { loadKey, MAX_KEY_BYTES, type AuthKey } from '../../ring/wire/authentication.ts';

export const newSiteKey = (): string => randomBytes(32).toString('base64url');

/** null: the site has none, or this user cannot read it. */
export function readSiteKey(stateDir: string): AuthKey | null {
  const file = readBounded(statePath(stateDir, 'site-key'), { bytesMax: MAX_KEY_BYTES });
  return file.ok ? siteKeyIn(file.value) : null;
}

export function siteKeyIn(bytes: Uint8Array): AuthKey | null {
  const key = loadKey(bytes);
  return key.ok ? key.value : null;
}

/** Leaves the file as it is if it has this key. */
export async function writeSiteKey(stateDir: string, text: string): Promise<void> {
  if (readSiteKey(stateDir)?.secret.export().toString() === text) return;
  await makeFolder(stateDir, 0o700);
  await writeFileAtomic(statePath(stateDir, 'site-key'), `${text}\n`, 0o600);
}
