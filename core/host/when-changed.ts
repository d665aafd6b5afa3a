/** Reads a file again only when it has changed. A safe read checks each part of the path, which is too slow for every request. */
import { statSync } from 'node:fs';

/** Some file systems count whole seconds, so a second change within this time may leave the same times. */
const SETTLED_MS = 2000;

/** Empty: the file is missing, or may still change unnoticed. */
function versionOf(path: string): string {
  try {
    const { dev, ino, size, ctimeMs } = statSync(path);
    return Date.now() - ctimeMs < SETTLED_MS ? '' : [dev, ino, size, ctimeMs].join();
  } catch {
    return '';
  }
}

/** `read` returns null if it fails, and is then called again the next time. */
export function readWhenChanged<T>(path: string, read: () => T | null): () => T | null {
  let [known, value]: [string, T | null] = ['', null];
  return () => {
    const version = versionOf(path);
    if (value === null || version === '' || version !== known) [known, value] = [version, read()];
    return value;
  };
}
