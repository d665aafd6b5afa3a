/** Reaches another node of this Pacemaker site, with the certificate and the secret that the nodes share through the CIB. */
import { X509Certificate, createHash } from 'node:crypto';
import { nodeCredential } from '../../api/site-access.ts';
import { emptySiteState } from '../../api/site-state.ts';
import { credentialText } from '../../api/token.ts';
import { type Problem, ok, type Result } from '../../base/problem.ts';
import type { ApiPeer } from '../../client/ask-api.ts';
import { REQUEST_MS } from '../../client/dial.ts';
import { remotePeer } from '../../client/find-peer.ts';
import { apiPortOf } from '../../client/here/api-port.ts';
import { readStateInCib } from '../../client/here/site-state-store.ts';
import type { Here } from '../../client/here/here.ts';
import { askTool } from '../../host/system-tool.ts';

export async function nodePeer(
  here: Here,
  node: string,
  knownHosts: string | undefined,
): Promise<Result<ApiPeer, Problem>> {
  const ring = await here.ring();
  const stored = ring.ok ? await readStateInCib(here.ringName, ring.value.key) : null;
  const {
    secret,
    certificate: { pem },
  } = stored?.ok === true && typeof stored.value !== 'string' ? stored.value : emptySiteState;
  // A ring without a key shares neither.
  if (secret === null || pem === null) return remotePeer(node, knownHosts);
  return ok({
    kind: 'remote',
    name: node,
    address: corosyncAddress(node) ?? node,
    port: apiPortOf(here.local.apiListen, here.stateDir),
    fingerprint: createHash('sha256').update(new X509Certificate(pem).raw).digest('hex'),
    token: credentialText(nodeCredential(secret)),
    isPcsd: false,
  });
}

/** The name of a node need not resolve. */
function corosyncAddress(node: string): string | undefined {
  const { stdout } = askTool('corosync-cmapctl', ['nodelist.node'], { timeoutMs: REQUEST_MS });
  const entries = [...stdout.matchAll(/^nodelist\.node\.(\d+)\.(\w+) \(str\) = (.*)$/gm)];
  const [, number] = entries.find(([, , key, value]) => key === 'name' && value === node) ?? [];
  return entries.find(([, one, key]) => one === number && key === 'ring0_addr')?.[3];
}
