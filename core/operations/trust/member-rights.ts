/** Asks the members that this host trusts what it may do there, and who else can run programs there. */
import { exceedsVoting } from '../../api/caller-rights.ts';
import { routes } from '../../api/routes.ts';
import type { CallerDocument } from '../../api/token-documents.ts';
import { parseAddress } from '../../base/address.ts';
import type { Result } from '../../base/problem.ts';
import type { ApiFailure, ApiPeer } from '../../client/ask-api.ts';
import { peerOf } from '../../client/find-peer.ts';
import { knownHostsPath } from '../../client/known-hosts-path.ts';
import { knownHost, readKnownHosts, type KnownHost } from '../../client/known-hosts.ts';
import { requestRoute } from '../../client/route-request.ts';
import type { RingMember } from '../../ring/config/model.ts';
import type { OperationContext } from '../context.ts';

export interface RightsThere {
  readonly member: RingMember;
  readonly host: KnownHost;
  /** null: the member does not answer, or refuses the token. */
  readonly caller: CallerDocument | null;
  /** The member has the trusted certificate, but no longer knows the token. */
  readonly isRefused: boolean;
}

type Trusting = Pick<OperationContext, 'here' | 'knownHosts'>;

const ANSWER_MS = 3000;

export const askCaller = (peer: ApiPeer): Promise<Result<CallerDocument, ApiFailure>> =>
  requestRoute(peer, routes.caller, { timeoutMs: ANSWER_MS });

export async function rightsAtMembers(context: Trusting): Promise<readonly RightsThere[]> {
  const { config } = await context.here().usableFile();
  const hosts = await readKnownHosts(knownHostsPath(context.knownHosts));
  const found = await Promise.all(
    (config?.members ?? []).map(async (member) => {
      const known = knownHost(hosts.ok ? hosts.value : {}, member.address.text);
      if (!known.ok) return [];
      const { name, host } = known.value;
      const caller = await askCaller(peerOf(name, host));
      const isRefused = !caller.ok && caller.error.problems[0]?.code === 'api-not-authorized';
      return [{ member, host, caller: caller.ok ? caller.value : null, isRefused }];
    }),
  );
  return found.flat();
}

/** A site that answers decides, because `geo booth member restrict` changes nothing on this host. */
export async function onlyVotes(context: Trusting): Promise<boolean> {
  return (await rightsAtMembers(context)).some(
    ({ member, host, caller }) =>
      member.role === 'site' &&
      (caller === null
        ? host.onlyVotes === true
        : parseAddress(caller.user) !== null && !exceedsVoting(caller.rights)),
  );
}
