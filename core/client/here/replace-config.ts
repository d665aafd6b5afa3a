/** Replaces booth.conf in one step and keeps the old file beside it. */
import { createHash } from 'node:crypto';
import { dirname } from 'node:path';
import { problem, type Problem, err, ok, type Result } from '../../base/problem.ts';
import { writeFileAtomic, type FileOwner, makeFolder } from '../../host/atomic-file.ts';
import { keepOld } from './booth-files.ts';
import { readConfigBytes } from './config-file.ts';
import { errnoText } from '../../host/errno.ts';
import { trustedStatus } from '../../host/pinned-path.ts';

export interface ReplacedConfig {
  readonly isChanged: boolean;
  /** Path of the old file's copy; null: no file was replaced. */
  readonly backup: string | null;
}

/** The same as with booth and pcs; booth.conf has no secrets. */
const MODE = 0o644;

/** `sha256:` and the digest of the file. */
export const configFingerprint = (bytes: Uint8Array): string =>
  `sha256:${createHash('sha256').update(bytes).digest('hex')}`;

/**
 * Writes the file if its content differs, after a copy of the old file is on disk. Keeps mode and owner. After an
 * error the old file is unchanged.
 */
export async function replaceConfig(
  path: string,
  bytes: Uint8Array,
): Promise<Result<ReplacedConfig, Problem>> {
  try {
    const before = existing(path);
    if (before === null) {
      await makeFolder(dirname(path), 0o755);
      await writeFileAtomic(path, bytes, MODE);
      return ok({ isChanged: true, backup: null });
    }
    const old = readConfigBytes(path);
    if (!old.ok) return old;
    if (Buffer.compare(old.value, bytes) === 0) return ok({ isChanged: false, backup: null });
    const backup = await keepOld(path, { bytes: old.value, ...before });
    await writeFileAtomic(path, bytes, before.mode, before.owner);
    return ok({ isChanged: true, backup });
  } catch (thrown) {
    const reason = `cannot replace ${path}: ${errnoText(thrown)}; the file is unchanged`;
    return err(problem('config-write', reason, { file: path }));
  }
}

interface Existing {
  readonly mode: number;
  /** undefined: this process owns the file, so the owner need not be set, which only root may do. */
  readonly owner: FileOwner | undefined;
}

function existing(path: string): Existing | null {
  const found = trustedStatus(path);
  if (found === null) return null;
  const { mode, uid, gid } = found;
  const isOurs = uid === process.geteuid?.() && gid === process.getegid?.();
  return { mode: mode & 0o777, owner: isOurs ? undefined : { uid, gid } };
}
