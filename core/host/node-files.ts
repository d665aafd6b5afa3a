/** Implements the `Files` interface with the file system of this host. */
import { access, open, rename, rm, type FileHandle } from 'node:fs/promises';
import { dirname } from 'node:path';
import { syncDirectory, makeFolder } from './atomic-file.ts';
import { errnoCode } from './errno.ts';
import type { Files, WritableFile } from './files.ts';
import { loadBytes } from './owned-files.ts';

export const nodeFiles: Files = {
  read: (path, maxBytes) =>
    loadBytes(path, maxBytes).catch((thrown: unknown) => {
      if (errnoCode(thrown) === 'ENOENT') return null;
      throw thrown;
    }),
  exists: (path) =>
    access(path).then(
      () => true,
      () => false,
    ),
  makeDirectory: async (path) => {
    const first = await makeFolder(path, 0o700);
    if (first !== null) await syncDirectory(dirname(first));
  },
  create: async (path) => {
    // An old file may be a link, or belong to another user: it is removed, never written to.
    await rm(path, { force: true });
    return writable(await open(path, 'wx', 0o600));
  },
  rename,
  remove: (path) => rm(path, { force: true }),
  syncDirectory,
};

function writable(file: FileHandle): WritableFile {
  return {
    append: async (bytes) => {
      // `writeFile` of a handle writes at its current position, and completes short writes.
      await file.writeFile(bytes);
    },
    sync: () => file.datasync(),
    close: () => file.close(),
  };
}
