/** Changes the configuration files of a server, which may belong to its owner or to root. */
import {
  existsSync,
  fchmodSync,
  fchownSync,
  lstatSync,
  readlinkSync,
  realpathSync,
  statSync,
} from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { FileOwner } from '../../../../core/host/atomic-file.ts';
import { asOwner, readAsOwner, replaceFile } from '../../../../core/host/owned-files.ts';
import { withPinned } from '../../../../core/host/pinned-path.ts';

/** Gets the text of a file, or null if it does not exist. Returns the same to leave the file alone. */
export type Edit = (text: string | null) => string | null;

/**
 * Changes a configuration file that the owner can read, and keeps its mode. Root writes only if `mayBeRoots` accepts the name of the
 * file, the file and its folder belong to root, and no link of another user leads there.
 */
export function editAsOwner(
  owner: FileOwner,
  path: string,
  edit: Edit,
  mayBeRoots: (name: string) => boolean,
): void {
  const before = readAsOwner(owner, path, { mayBeLink: true });
  const text = edit(before);
  if (text === null || text === before) return;
  const real = asOwner(owner, () => (before === null ? path : realpathSync(path)));
  if (editRootsFile(path, edit, mayBeRoots)) return;
  asOwner(owner, () =>
    replaceFile(real, text, before === null ? 0o644 : statSync(real).mode & 0o777),
  );
}

/** False: it is not root's. The file is read again, so that no text of another user gets into it. */
function editRootsFile(path: string, edit: Edit, mayBeRoots: (name: string) => boolean): boolean {
  const real = existsSync(path)
    ? withPinned(path, (file) => (file.linkOwners.length === 0 ? readlinkSync(file.path) : null))
    : path;
  if (real === null || !mayBeRoots(basename(real))) return false;
  return withPinned(dirname(real), (folder) => {
    const file = join(folder.path, basename(real));
    const { uid = 0, gid = 0, mode = 0o644 } = lstatSync(file, { throwIfNoEntry: false }) ?? {};
    if (folder.linkOwners.length > 0 || folder.stats.uid !== 0 || uid !== 0) return false;
    const text = edit(readAsOwner({ uid, gid }, file));
    if (text !== null)
      replaceFile(file, text, 0o600, (written) => {
        fchownSync(written, uid, gid);
        fchmodSync(written, mode & 0o777);
      });
    return true;
  });
}
