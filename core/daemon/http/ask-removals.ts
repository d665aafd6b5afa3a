/** Asks another site which members it has removed. It is loaded only when needed, because few daemons ever send HTTPS requests. */
import { securityRoutes, type Removal } from '../../api/security-routes.ts';
import { remotePeer } from '../../client/find-peer.ts';
import { requestRoute } from '../../client/route-request.ts';

export async function askRemovals(
  site: string,
  knownHosts: string,
  timeoutMs: number,
): Promise<readonly Removal[]> {
  const peer = await remotePeer(site, knownHosts);
  const answer = peer.ok
    ? await requestRoute(peer.value, securityRoutes.security, { timeoutMs })
    : peer;
  return answer.ok ? answer.value.removed : [];
}
