/** Stores the previous ring key, so that a restart during a key change locks no member out. */
import { rm, stat, utimes } from 'node:fs/promises';
import { problem, type Problem, err, ok, type Result } from '../../base/problem.ts';
import { after } from '../../base/instant.ts';
import { writeFileAtomic } from '../../host/atomic-file.ts';
import { errnoText } from '../../host/errno.ts';
import type { Clock } from '../../ring/member/ports.ts';
import type { FormerKey, Member } from '../../ring/member/model.ts';
import { formerKey, FORMER_KEY_MS } from '../../ring/member/key-rotation.ts';
import { loadKey, type AuthKey } from '../../ring/wire/authentication.ts';
import { keptKeysIn } from '../../client/here/member-and-key.ts';
import type { DaemonSettings } from '../settings.ts';
import { loadText } from '../../host/owned-files.ts';

interface StoredKey {
  readonly untilEpochMs: number;
  readonly key: string;
}

const pathIn = (stateDir: string): string => keptKeysIn(stateDir).former;
const inUsePathIn = (stateDir: string): string => keptKeysIn(stateDir).inUse;

/**
 * The previous key, while this member still accepts it. A daemon that starts with another key than it
 * ran with last accepts the last one too, because other members may still have only that. The period
 * counts from the last use of the old key: it may have been withdrawn long ago.
 */
export async function formerKeyAtStart(
  { stateDir, key }: Pick<DaemonSettings, 'stateDir' | 'key'>,
  clock: Clock,
  onFinding: (found: Problem) => void,
): Promise<FormerKey | null> {
  const used = await readKeyInUse(stateDir);
  if (used !== null && key?.secret.equals(used.key.secret) === true) {
    await touchKeyInUse(stateDir, clock);
  } else if (key !== null) {
    const kept = used === null ? ok(null) : await writeFormerKey(stateDir, used.key, used.epochMs);
    const noted = kept.ok ? await writeKeyInUse(stateDir, key) : kept;
    if (!noted.ok) onFinding(noted.error);
  }
  return readFormerKey(stateDir, clock);
}

/** The keys that the last daemon with this state directory has accepted. */
export async function storedKeys(stateDir: string, clock: Clock): Promise<readonly AuthKey[]> {
  const stored = [await readKeyInUse(stateDir), await readFormerKey(stateDir, clock)];
  return stored.flatMap((one) => one?.key ?? []);
}

/** `epochMs`: when the key was last used. */
async function readKeyInUse(
  stateDir: string,
): Promise<{ readonly key: AuthKey; readonly epochMs: number } | null> {
  try {
    const path = inUsePathIn(stateDir);
    const key = loadKey(Buffer.from(await loadText(path), 'base64'));
    return key.ok ? { key: key.value, epochMs: (await stat(path)).mtimeMs } : null;
  } catch {
    return null;
  }
}

/** Saves the key of the running daemon for its next start. */
export const writeKeyInUse = (stateDir: string, key: AuthKey): Promise<Result<null, Problem>> =>
  writeKey(
    inUsePathIn(stateDir),
    `${key.secret.export().toString('base64')}\n`,
    (path, why) =>
      `cannot save the key in use to ${path}: ${why}; after a restart with another key, this member would refuse members that still use this one`,
  );

/** Marks the saved key as in use now, by the time of its file, which needs no disk space. */
async function touchKeyInUse(stateDir: string, clock: Clock): Promise<void> {
  const now = clock.epochMs() / 1000;
  await utimes(inUsePathIn(stateDir), now, now).catch(() => undefined);
}

/** The stored previous key while it is valid; an expired or unreadable one is removed. */
export async function readFormerKey(stateDir: string, clock: Clock): Promise<FormerKey | null> {
  const stored = await readStored(stateDir);
  if (stored === null) return null;
  const leftMs = Math.min(FORMER_KEY_MS, stored.untilEpochMs - clock.epochMs());
  const key = loadKey(Buffer.from(stored.key, 'base64'));
  if (leftMs > 0 && key.ok) return { key: key.value, until: after(clock.now(), leftMs) };
  await removeFormerKey(stateDir);
  return null;
}

async function readStored(stateDir: string): Promise<StoredKey | null> {
  try {
    const value: unknown = JSON.parse(await loadText(pathIn(stateDir)));
    const { untilEpochMs, key } = value as Partial<StoredKey>;
    return typeof untilEpochMs === 'number' && typeof key === 'string'
      ? { untilEpochMs, key }
      : null;
  } catch {
    return null;
  }
}

/** Call before the new key is used: a restart in between must not lock any member out. */
export function writeFormerKey(
  stateDir: string,
  key: AuthKey,
  epochMs: number,
): Promise<Result<null, Problem>> {
  const stored: StoredKey = {
    untilEpochMs: epochMs + FORMER_KEY_MS,
    key: key.secret.export().toString('base64'),
  };
  return writeKey(
    pathIn(stateDir),
    `${JSON.stringify(stored)}\n`,
    (path, why) =>
      `cannot save the old key to ${path}: ${why}; it is needed until all members have the new one`,
  );
}

async function writeKey(
  path: string,
  text: string,
  describeFailure: (path: string, why: string) => string,
): Promise<Result<null, Problem>> {
  try {
    await writeFileAtomic(path, text, 0o600);
    return ok(null);
  } catch (thrown) {
    return err(problem('former-key-write', describeFailure(path, errnoText(thrown))));
  }
}

export const removeFormerKey = (stateDir: string): Promise<void> =>
  rm(pathIn(stateDir), { force: true }).catch(() => undefined);

const KEY_CHECK_MS = 60_000;

/** Every minute marks the key as in use, and removes the previous key once it is no longer accepted. Returns what ends that. */
export function maintainKeyFiles(stateDir: string, member: Member, clock: Clock): () => void {
  let isStored = true;
  const timer = setInterval(() => {
    void touchKeyInUse(stateDir, clock);
    const isAccepted = formerKey(member, clock.now()) !== null;
    if (isStored && !isAccepted) void removeFormerKey(stateDir);
    isStored = isAccepted;
  }, KEY_CHECK_MS).unref();
  return () => clearInterval(timer);
}
