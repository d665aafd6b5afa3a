/** Names the other nodes of this site's Pacemaker cluster, which need the same booth.conf. */
import { type Problem, ok, type Result } from '../../base/problem.ts';
import { nodeName, nodesOf } from '../../cluster/cib/edit/node.ts';
import { attribute } from '../../cluster/xml/element.ts';
import type { Here } from '../here/here.ts';
import { clusterOf } from '../here/member-and-key.ts';
import { ownNodeName } from './own-node.ts';

/** Names from the CIB; none without a Pacemaker cluster. Remote nodes are left out, as they run no booth. */
export async function otherNodes({
  local,
  stateDir,
}: Here): Promise<Result<readonly string[], readonly Problem[]>> {
  if (clusterOf(local, stateDir) !== 'pacemaker') return ok([]);
  const { openPacemaker } = await import('./pacemaker-cib.ts');
  const source = openPacemaker();
  if (!source.ok) return source;
  const nodes = nodesOf(source.value.root).filter((node) => attribute(node, 'type') !== 'remote');
  const own = ownNodeName();
  return ok(nodes.map(nodeName).filter((name) => name !== own));
}
