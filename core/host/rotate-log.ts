/**
 * Limits the size of a log while a process appends to it. The file is copied and then emptied, because a process that logs to its
 * standard error cannot open another one.
 */
import { constants } from 'node:fs';
import { open, rm, type FileHandle } from 'node:fs/promises';

export const LOG_BYTES_MAX = 16 << 20;
export const LOG_CHECK_MS = 60_000;
const CHUNK_BYTES = 1 << 18;

/** Moves the end of a log that is too large to `PATH.1`. Never rejects. */
export async function rotateLog(path: string, bytesMax = LOG_BYTES_MAX): Promise<void> {
  const log = await open(path, constants.O_RDWR | constants.O_NOFOLLOW).catch(() => null);
  if (log === null) return;
  let older: FileHandle | null = null;
  try {
    const { size, mode } = await log.stat();
    if (size <= bytesMax) return;
    await rm(`${path}.1`, { force: true });
    older = await open(`${path}.1`, 'wx', mode).catch(() => null);
    // On a full disk the copy fails, and the room is worth more than the old lines.
    if (older !== null)
      await copyEnd(log, older, Math.max(0, size - 2 * bytesMax), size + bytesMax).catch(
        () => undefined,
      );
    await log.truncate();
    await older?.sync();
  } catch {
    // The next check tries again.
  } finally {
    await Promise.allSettled([log.close(), older?.close()]);
  }
}

/** Also copies what is appended meanwhile, up to `until`. */
async function copyEnd(
  from: FileHandle,
  to: FileHandle,
  start: number,
  until: number,
): Promise<void> {
  const chunk = Buffer.alloc(CHUNK_BYTES);
  for (let position = start; position < until;) {
    const { bytesRead } = await from.read(chunk, 0, chunk.length, position);
    if (bytesRead === 0) return;
    await to.writeFile(chunk.subarray(0, bytesRead));
    position += bytesRead;
  }
}

/** Calls `rotate` now, and then regularly. The next call waits for the last one, so a stalled disk blocks only one. */
export function keepRotating(rotate: () => Promise<void>): void {
  void rotate().then(() => setTimeout(() => keepRotating(rotate), LOG_CHECK_MS).unref());
}
