/** Lets this host and another member each give the other a token, as `geo host auth` on both would. */
import type { Right } from '../../api/caller-rights.ts';
import type { MemberTrust, TrustDocument } from '../../api/join-documents.ts';
import { routes } from '../../api/routes.ts';
import { credentialText, readToken } from '../../api/token.ts';
import { problem, type Problem, type Result } from '../../base/problem.ts';
import type { ApiFailure } from '../../client/ask-api.ts';
import { apiPortOf } from '../../client/here/api-port.ts';
import { knownHostsPath } from '../../client/known-hosts-path.ts';
import { changeKnownHosts, type KnownHost } from '../../client/known-hosts.ts';
import type { MemberHandle } from '../../client/member-handle.ts';
import type { RingMember } from '../../ring/config/model.ts';
import type { OperationContext } from '../context.ts';
import { isRunByCluster } from './start-here.ts';

export interface Exchange {
  /** The daemon of this host, or what answers in its place. */
  readonly own: MemberHandle;
  readonly self: RingMember;
  readonly member: string;
  /** What the member may do here. */
  readonly rights: readonly Right[];
  /** The entry for the member in the list of trusted hosts. Its answer may name another port. */
  readonly host: Pick<KnownHost, 'address' | 'port' | 'onlyVotes'>;
  /** Brings the token of this host to the member. */
  readonly send: (
    trust: Pick<MemberTrust, 'token' | 'port' | 'isNode'>,
  ) => Promise<Result<TrustDocument, ApiFailure>>;
}

/** After a failure, the member has no new token here. */
export async function exchangeTokens(
  context: OperationContext,
  { own, self, member, rights, host, send }: Exchange,
): Promise<readonly Problem[]> {
  const here = context.here();
  const body = { user: member, rights: [...rights], purpose: 'member' as const };
  const made = await own.request(routes.makeToken, { body });
  if (!made.ok) return made.error.problems;
  const port = apiPortOf(here.local.apiListen, here.stateDir);
  const isNode = isRunByCluster(here, self);
  const answer = await send({ token: made.value.token, port, isNode });
  const token = answer.ok ? readToken(answer.value.token) : null;
  if (!answer.ok || token === null) {
    await discardToken(own, made.value.id);
    return answer.ok ? [problem('token-form', `${member} sent no token`)] : answer.error.problems;
  }
  return rememberHost(context, member, {
    ...host,
    port: answer.value.port ?? host.port,
    fingerprint: token.fingerprint,
    token: credentialText(token),
    user: self.address.text,
  });
}

export async function rememberHost(
  { knownHosts }: OperationContext,
  name: string,
  host: KnownHost,
): Promise<readonly Problem[]> {
  const saved = await changeKnownHosts(knownHostsPath(knownHosts), (all) => ({
    ...all,
    [name]: host,
  }));
  return saved.ok ? [] : [saved.error];
}

/** Unlike an operator's deletion, this does not withdraw the trust in the member. */
const discardToken = (own: MemberHandle, id: string): Promise<unknown> =>
  own.request(routes.deleteToken, { params: { id }, query: { keepsTrust: 'true' } });

/** Deletes the tokens that this host has made for a member. */
export async function discardTokensOf(own: MemberHandle, member: string): Promise<void> {
  const list = await own.request(routes.tokens, {});
  for (const { id, user, purpose } of list.ok ? list.value.tokens : [])
    if (purpose === 'member' && user === member) await discardToken(own, id);
}
