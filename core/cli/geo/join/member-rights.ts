/** Asks the members that this host trusts what it may do there, and who else can run programs there. */
import { exceedsVoting } from '../../../api/caller-rights.ts';
import { CallerDocument } from '../../../api/token-documents.ts';
import { parseAddress } from '../../../base/address.ts';
import type { Result } from '../../../base/problem.ts';
import { askApi, type ApiPeer, type ApiFailure } from '../../../client/ask-api.ts';
import { peerOf } from '../../../client/find-peer.ts';
import { knownHostsPath } from '../../../client/known-hosts-path.ts';
import { readKnownHosts, knownHost, type KnownHost } from '../../../client/known-hosts.ts';
import type { RingMember } from '../../../ring/config/model.ts';
import type { Call } from '../../terminal/command.ts';

export interface RightsThere {
  readonly member: RingMember;
  readonly host: KnownHost;
  /** null: it does not answer. */
  readonly caller: CallerDocument | null;
}

const ANSWER_MS = 3000;

export const askCaller = (
  peer: ApiPeer,
  timeoutMs = ANSWER_MS,
): Promise<Result<CallerDocument, ApiFailure>> =>
  askApi(peer, { method: 'GET', path: '/caller', timeoutMs, answer: CallerDocument });

export async function rightsAtMembers({
  here,
  flags,
}: Pick<Call, 'here' | 'flags'>): Promise<readonly RightsThere[]> {
  const { config } = await here.usableFile();
  const hosts = await readKnownHosts(knownHostsPath(flags.get('--known-hosts')));
  const found = await Promise.all(
    (config?.members ?? []).map(async (member) => {
      const known = knownHost(hosts.ok ? hosts.value : {}, member.address.text);
      if (!known.ok) return [];
      const { name, host } = known.value;
      const caller = await askCaller(peerOf(name, host));
      return [{ member, host, caller: caller.ok ? caller.value : null }];
    }),
  );
  return found.flat();
}

/** A site that answers decides, because `geo booth member restrict` changes nothing on this host. */
export async function onlyVotes(call: Pick<Call, 'here' | 'flags'>): Promise<boolean> {
  return (await rightsAtMembers(call)).some(
    ({ member, host, caller }) =>
      member.role === 'site' &&
      (caller === null
        ? host.onlyVotes === true
        : parseAddress(caller.user) !== null && !exceedsVoting(caller.rights)),
  );
}
