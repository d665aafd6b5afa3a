/** Finds the daemon that a command asks: the one on the host named by `--node`, else that of this host's site. */
import type { Problem, Result } from '../../base/problem.ts';
import type { ApiPeer } from '../../client/ask-api.ts';
import { remotePeer } from '../../client/find-peer.ts';
import { peerOfSite } from '../../client/own-peer.ts';
import type { Call } from './command.ts';

/** Fails if the host named by `--node` is not trusted, or if neither booth.conf nor a daemon is found here. */
export async function selectedPeer({
  flags,
  here,
}: Pick<Call, 'flags' | 'here'>): Promise<Result<ApiPeer, Problem>> {
  const node = flags.get('--node');
  return node === undefined ? peerOfSite(here) : remotePeer(node, flags.get('--known-hosts'));
}
