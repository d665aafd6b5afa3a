/** Asks the daemon of this host for the state of its cluster; without one, its CIB is read. */
import { statSync } from 'node:fs';
import { problem, type Problem, err, ok, type Result } from '../../../base/problem.ts';
import { readRunningCluster } from '../../../client/here/cib-requests.ts';
import type { Here } from '../../../client/here/here.ts';
import { readGuardTrouble } from '../../../client/here/status-files.ts';
import { errnoCode, errnoText } from '../../../host/errno.ts';
import type { ClusterState } from './shown-status.ts';
import { statePath } from '../../../host/state-files.ts';

/** Reads the state of this site's cluster; null: there is no cluster, or it is unknown which one is used. */
export async function findCluster({
  cluster,
  stateDir,
  isStateDirTold,
}: Here): Promise<Result<ClusterState | null, Problem>> {
  if (!cluster.ok) return cluster.error.code === 'cluster-hidden' ? cluster : ok(null);
  if (cluster.value.kind === 'pacemaker') {
    return (await import('./cluster-in-cib.ts')).readPacemakerState();
  }
  const found = await readClusterState(stateDir);
  if (!isStateDirTold || !found.ok || found.value !== null) return found;
  const message = `there is no cib.xml in ${stateDir}, the folder named by --state-dir`;
  return err(problem('cluster-missing', message));
}

/** null: this host has no embedded cluster. */
export async function readClusterState(
  stateDir: string,
): Promise<Result<ClusterState | null, Problem>> {
  const path = statePath(stateDir, 'cib.xml');
  try {
    const file = statSync(path);
    const { told, doubts } = await readRunningCluster(stateDir);
    if (told === null) {
      const { readEmbeddedCib } = await import('./cluster-in-cib.ts');
      return await readEmbeddedCib(stateDir, file, doubts);
    }
    const { resources, longestStops, report } = told;
    const guardTrouble = readGuardTrouble(stateDir);
    const seen = { kind: 'embedded', path, nodes: [], hasQuorum: true } as const;
    return ok({ ...seen, resources, guardTrouble, ...report, longestStops });
  } catch (thrown) {
    if (errnoCode(thrown) === 'ENOENT') return ok(null);
    const message = `cannot read the cluster's state in ${path}: ${errnoText(thrown)}`;
    return err(problem('cluster-unreadable', message));
  }
}

/** All tickets to which a resource is tied. */
export const ticketsTied = ({ resources }: Pick<ClusterState, 'resources'>): readonly string[] => [
  ...new Set(resources.flatMap(({ tickets }) => tickets)),
];
