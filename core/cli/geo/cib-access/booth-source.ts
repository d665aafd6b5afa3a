/** Opens the CIB of this host for `geo booth destroy`, which must not remove a ring that the cluster still uses. */
import { existsSync } from 'node:fs';
import { ok, type Result, type Problem } from '../../../base/problem.ts';
import type { Here } from '../../../client/here/here.ts';
import { clusterOf } from '../../../client/here/member-and-key.ts';
import { readOwn, type CibSource } from '../../../client/cluster/cib-source.ts';
import { openPacemaker } from '../../../client/cluster/pacemaker-cib.ts';
import { statePath } from '../../../host/state-files.ts';

/** Works without a valid booth.conf; null: this host has no CIB. */
export async function findBoothSource({
  local,
  stateDir,
}: Here): Promise<Result<CibSource | null, readonly Problem[]>> {
  const cluster = clusterOf(local, stateDir);
  if (cluster === 'pacemaker') return openPacemaker();
  if (cluster === 'none') return ok(null);
  const path = statePath(stateDir, 'cib.xml');
  return existsSync(path) ? readOwn(path) : ok(null);
}
