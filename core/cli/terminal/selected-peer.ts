/** Finds the daemon that a command asks: the one on the host named by `--node`, else that of this host's site. */
import { existsSync } from 'node:fs';
import { type Problem, ok, type Result } from '../../base/problem.ts';
import type { ApiPeer } from '../../client/ask-api.ts';
import type { Here } from '../../client/here/here.ts';
import { localSocketIn } from '../../client/here/member-and-key.ts';
import { localPeer, remotePeer } from '../../client/find-peer.ts';
import type { Call } from './command.ts';

/** Fails if the host named by `--node` is not trusted, or if neither booth.conf nor a daemon is found here. */
export async function selectedPeer({
  flags,
  here,
}: Pick<Call, 'flags' | 'here'>): Promise<Result<ApiPeer, Problem>> {
  const node = flags.get('--node');
  return node === undefined ? peerOfSite(here) : remotePeer(node, flags.get('--known-hosts'));
}

/** The daemon of this host, or on a passive node that of its site. */
export const peerOfSite = async (here: Here): Promise<Result<ApiPeer, Problem>> =>
  (await here.activeNode()) ?? ownPeer(here);

/** For requests that `geo host serve` answers too: it stands in while the daemon of the site runs nowhere. */
export async function peerOrHostService(here: Here): Promise<Result<ApiPeer, Problem>> {
  const active = await here.activeNode();
  const isUsable = active !== null && (active.ok || !existsSync(localSocketIn(here.stateDir)));
  return isUsable ? active : ok(localPeer(here.stateDir));
}

/** The daemon of this host. */
export function ownPeer(here: Here): Result<ApiPeer, Problem> {
  // Without booth.conf the state folder is a guess: that the file is missing says more than a missing daemon.
  const isGuess = !here.isStateDirTold && !existsSync(localSocketIn(here.stateDir));
  return here.bytes.ok || !isGuess ? ok(localPeer(here.stateDir)) : here.bytes;
}
