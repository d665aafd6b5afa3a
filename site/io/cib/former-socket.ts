/**
 * Release 0.1.0-first asked an embedded cluster over a socket of its own. Its `geo` finds the HTTP socket there now, and says
 * that the daemon is another release, where it would otherwise wait for a lock and then blame another `geo`.
 */
import { rm, symlink } from 'node:fs/promises';
import { basename } from 'node:path';
import { localSocketIn } from '../../../core/client/here/member-and-key.ts';
import { statePath } from '../../../core/host/state-files.ts';

export async function redirectFormerSocket(stateDir: string): Promise<void> {
  const path = statePath(stateDir, 'cib.sock');
  try {
    await rm(path, { force: true });
    await symlink(basename(localSocketIn(stateDir)), path);
  } catch {
    // That geo changes nothing in any case, as the daemon has locked the folder.
  }
}
