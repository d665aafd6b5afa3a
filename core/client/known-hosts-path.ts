/** Where the hosts are stored that this user trusts. A daemon knows the path, and reads the file only when a host joins. */
import { existsSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { STATE_ROOT, stateDirOf } from './here/state-dir.ts';
import { statePath } from '../host/state-files.ts';

export const ROOTS_HOSTS = `${STATE_ROOT}/known-hosts.json`;

/** `chosen`: path given by the operator. Default: for root beside the rings' state, for others in their home. */
export function knownHostsPath(chosen: string | undefined): string {
  if (chosen !== undefined) return chosen;
  if (process.geteuid?.() === 0) return ROOTS_HOSTS;
  // The unit of an unprivileged arbitrator sets this variable to its state directory.
  const config = process.env['XDG_CONFIG_HOME'] ?? join(homedir(), '.config');
  return statePath(config, 'geobooth/known-hosts.json');
}

/** The lists of unprivileged arbitrators, to which they add the members that join. Root trusts these hosts too. */
export async function arbitratorsHosts(): Promise<readonly string[]> {
  const rings = await readdir(STATE_ROOT).catch(() => []);
  const paths = rings.map((ring) => statePath(stateDirOf(ring), 'geobooth/known-hosts.json'));
  return paths.filter((path) => existsSync(path));
}
