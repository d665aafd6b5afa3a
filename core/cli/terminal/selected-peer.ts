/** Finds the daemon that a command asks: the one on the host named by `--node`, else that of this host's site. */
import { ok, type Problem, type Result } from '../../base/problem.ts';
import type { ApiPeer } from '../../client/ask-api.ts';
import { remotePeer } from '../../client/find-peer.ts';
import { peerOfSite } from '../../client/own-peer.ts';
import type { Call } from './command.ts';

/** Fails if the host named by `--node` is not trusted, or if neither booth.conf nor a daemon is found here. */
export async function selectedPeer({
  flags,
  here,
  requestTimeoutMs = null,
}: Pick<Call, 'flags' | 'here'> & Partial<Pick<Call, 'requestTimeoutMs'>>): Promise<
  Result<ApiPeer, Problem>
> {
  const node = flags.get('--node');
  if (node !== undefined) return remotePeer(node, flags.get('--known-hosts'));
  const peer = await peerOfSite(here);
  return peer.ok ? ok(withTimeoutOption(peer.value, requestTimeoutMs)) : peer;
}

/** A script relies on `--request-timeout`, so a daemon that is busy, or in an endless loop, must not extend it. */
export const withTimeoutOption = (peer: ApiPeer, requestTimeoutMs: number | null): ApiPeer =>
  peer.kind === 'local' && requestTimeoutMs !== null
    ? { ...peer, longestMs: requestTimeoutMs }
    : peer;
