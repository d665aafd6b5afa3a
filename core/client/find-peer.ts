/** Which daemon is asked over HTTP: the one of this host, or one that was trusted by name. */
import { type Problem, ok, type Result } from '../base/problem.ts';
import type { ApiPeer, RemotePeer } from './ask-api.ts';
import { knownHost, readKnownHosts, type KnownHost } from './known-hosts.ts';
import { knownHostsPath } from './known-hosts-path.ts';
import { localSocketIn } from './here/member-and-key.ts';

/** The daemon of this host. */
export const localPeer = (stateDir: string): Extract<ApiPeer, { kind: 'local' }> => ({
  kind: 'local',
  socketPath: localSocketIn(stateDir),
});

/** A host that was trusted with `geo host auth`; `knownHosts`: the file where it stands, undefined: the usual one. */
export async function remotePeer(
  name: string,
  knownHosts: string | undefined,
): Promise<Result<RemotePeer, Problem>> {
  const hosts = await readKnownHosts(knownHostsPath(knownHosts));
  if (!hosts.ok) return hosts;
  const found = knownHost(hosts.value, name);
  return found.ok ? ok(peerOf(name, found.value.host)) : found;
}

/** How a known host is asked. */
export const peerOf = (
  name: string,
  { address, port, fingerprint, token, kind }: KnownHost,
): RemotePeer => ({
  kind: 'remote',
  name,
  address,
  port,
  fingerprint,
  token,
  isPcsd: kind === 'pcsd',
});
