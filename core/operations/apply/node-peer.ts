/** Reaches another node of this Pacemaker site, with the certificate and the secret that the nodes share through the CIB. */
import { nodeCredential } from '../../api/site-access.ts';
import { siteFingerprint } from '../../api/site-state.ts';
import { credentialText } from '../../api/token.ts';
import { type Problem, ok, type Result } from '../../base/problem.ts';
import type { ApiPeer } from '../../client/ask-api.ts';
import { REQUEST_MS } from '../../client/dial.ts';
import { remotePeer } from '../../client/find-peer.ts';
import { apiPortOf } from '../../client/here/api-port.ts';
import { readSiteState } from '../../client/here/site-state-store.ts';
import type { Here } from '../../client/here/here.ts';
import { askTool } from '../../host/system-tool.ts';
import { otherNodes } from '../../client/cluster/cluster-nodes.ts';
import { handleFor } from '../../client/member-handle.ts';
import { memberAt, type OperationContext } from '../context.ts';

export async function nodePeer(
  here: Here,
  node: string,
  knownHosts: string | undefined,
): Promise<Result<ApiPeer, Problem>> {
  const ring = await here.ring();
  const state = await readSiteState(here.stateDir, here.ringName, ring.ok ? ring.value.key : null);
  const [secret, fingerprint] = [state.secret, siteFingerprint(state)];
  // A ring without a key shares neither.
  if (!ring.ok || ring.value.key === null || secret === null || fingerprint === null)
    return remotePeer(node, knownHosts);
  return ok({
    kind: 'remote',
    name: node,
    address: corosyncAddress(node) ?? node,
    port: apiPortOf(here.local.apiListen, here.stateDir),
    fingerprint,
    token: credentialText(nodeCredential(secret)),
    isPcsd: false,
  });
}

/** With the result, `memberAt` also reaches those nodes of this site for which this host has no token. */
export const reachingNodes = (context: OperationContext): OperationContext => ({
  reach: (host) =>
    handleFor(async () => {
      const known = await memberAt(context, host).peer();
      if (known.ok) return known;
      const nodes = await otherNodes(context.here());
      return nodes.ok && nodes.value.includes(host)
        ? nodePeer(context.here(), host, context.knownHosts)
        : known;
    }),
  ...context,
});

/** The name of a node need not resolve. */
function corosyncAddress(node: string): string | undefined {
  const { stdout } = askTool('corosync-cmapctl', ['nodelist.node'], { timeoutMs: REQUEST_MS });
  const entries = [...stdout.matchAll(/^nodelist\.node\.(\d+)\.(\w+) \(str\) = (.*)$/gm)];
  const [, number] = entries.find(([, , key, value]) => key === 'name' && value === node) ?? [];
  return entries.find(([, one, key]) => one === number && key === 'ring0_addr')?.[3];
}
