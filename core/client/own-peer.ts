/** Finds the daemon of this host, or of its site. */
import { existsSync } from 'node:fs';
import { type Problem, ok, type Result } from '../base/problem.ts';
import type { ApiPeer } from './ask-api.ts';
import { localPeer } from './find-peer.ts';
import type { Here } from './here/here.ts';
import { localSocketIn } from './here/member-and-key.ts';

/** The daemon of this host, or on a passive node that of its site. */
export const peerOfSite = async (here: Here): Promise<Result<ApiPeer, Problem>> =>
  (await here.activeNode()) ?? ownPeer(here);

/** For requests that `geo host serve` answers while the daemon of the site is not running. */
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
