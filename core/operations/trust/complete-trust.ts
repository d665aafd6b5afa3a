/** The operation that exchanges the tokens which `plan-trust.ts` finds missing. Its survey transfers no secret. */
import { Check } from 'typebox/schema';
import { rights, voterRights } from '../../api/caller-rights.ts';
import { routes } from '../../api/routes.ts';
import type { CallerDocument } from '../../api/token-documents.ts';
import { err, ok, warning, type Problem, type Result } from '../../base/problem.ts';
import type { ApiPeer } from '../../client/ask-api.ts';
import { otherNodes } from '../../client/cluster/cluster-nodes.ts';
import { peerOf } from '../../client/find-peer.ts';
import { knownHostsPath } from '../../client/known-hosts-path.ts';
import {
  HostsByName,
  knownHost,
  readKnownHosts,
  type KnownHost,
} from '../../client/known-hosts.ts';
import { handleFor, isAnswering } from '../../client/member-handle.ts';
import { requestRoute } from '../../client/route-request.ts';
import { hostsAmong } from '../../ring/config/witness-address.ts';
import { nodePeer } from '../apply/node-peer.ts';
import { sendTask } from '../apply/send-task.ts';
import { memberAt, type OperationContext } from '../context.ts';
import { nestedPorts, runOperation } from '../runner.ts';
import { exchangeTokens, rememberHost } from './exchange-tokens.ts';
import { askCaller, rightsAtMembers } from './member-rights.ts';
import { planTrust, type TrustAction, type TrustedMember, type TrustSurvey } from './plan-trust.ts';

/** Releases up to 0.6.0 name only the members that can do more than vote. */
const joinedAt = (caller: CallerDocument | null): readonly string[] =>
  caller?.members ?? caller?.administrators ?? [];

export async function surveyTrust(
  context: OperationContext,
): Promise<Result<TrustSurvey, readonly Problem[]>> {
  const here = context.here();
  const ring = await here.ring();
  if (!ring.ok) return ring;
  const { likely, config } = ring.value;
  if (!likely.ok) return err([likely.error]);
  const self = likely.value.address.text;
  const [known, answer] = await Promise.all([
    rightsAtMembers(context),
    memberAt(context, self).request(routes.caller, {}),
  ]);
  // A passive node without `geo host serve` has no answer, and can still copy the tokens of another node.
  const own = answer.ok ? answer.value : null;
  const others = hostsAmong(config.members).filter(({ id }) => id !== likely.value.id);
  const members = await Promise.all(
    others.map(async (member): Promise<TrustedMember> => {
      const {
        role,
        address: { text: address },
      } = member;
      const { caller = null, isRefused } = known.find((one) => one.member.id === member.id) ?? {};
      const isJoined = caller?.user === self;
      const found = { address, role, knows: [] };
      if (caller?.rights.includes('administer'))
        return { ...found, trust: 'complete', knows: isJoined ? joinedAt(caller) : [] };
      if (isRefused || isJoined) return { ...found, trust: 'refused' };
      if (own?.withdrawn?.includes(address)) return { ...found, trust: 'withdrawn' };
      return { ...found, trust: (await isAnswering(member, ring.value)) ? 'missing' : 'silent' };
    }),
  );
  const nodes = members.some(({ trust }) => trust === 'missing') ? await otherNodes(here) : ok([]);
  return nodes.ok ? ok({ self, members, nodes: nodes.value, knows: joinedAt(own) }) : nodes;
}

/** A failure is a warning. It shows again as a member that is not trusted. */
export async function performTrust(
  context: OperationContext,
  { member, role, nodes, sites }: TrustAction,
): Promise<readonly Problem[]> {
  const here = context.here();
  const active = await here.activeNode();
  const failure = (why: string, code: Problem['code'] = 'host-unknown'): readonly Problem[] => [
    warning(code, `no token for ${member}: ${why}`),
  ];
  for (const node of nodes) {
    const isActive = active?.ok === true && active.value.node === node;
    const peer = isActive ? active : await nodePeer(here, node, context.knownHosts);
    const host = await workingToken(peer, member);
    if (host !== null) return rememberHost(context, member, host);
  }
  const ring = await here.ring();
  if (!ring.ok) return ring.error;
  if (!ring.value.likely.ok) return [ring.value.likely.error];
  const self = ring.value.likely.value;
  for (const site of sites) {
    const handle = memberAt(context, site);
    const theirs = await workingToken(await handle.peer(), member);
    const caller = await handle.request(routes.caller, {});
    if (theirs === null || !caller.ok) continue;
    const isVoter = role === 'arbitrator' && caller.value.administrators?.includes(member) !== true;
    // The token of the introducing site is used only for this request.
    const [found] = await exchangeTokens(context, {
      own: memberAt(context, self.address.text),
      self,
      member,
      rights: isVoter ? voterRights : rights,
      host: theirs,
      send: (trust) =>
        requestRoute(peerOf(member, theirs), routes.memberTrust, {
          body: { ...trust, member: self.address.text },
        }),
    });
    return found === undefined ? [] : failure(found.message, found.code);
  }
  return failure(`no other host has one that works; run here: geo invite ${member}`);
}

/** A member that joins leaves its token only on the node that has the daemon. What stays missing shows in the next survey. */
export async function copyTokensOfNodes(context: OperationContext): Promise<void> {
  const here = context.here();
  const [nodes, ring] = [await otherNodes(here), await here.ring()];
  if (!nodes.ok || nodes.value.length === 0 || !ring.ok || !ring.value.likely.ok) return;
  const [self, known] = [ring.value.likely.value, await rightsAtMembers(context)];
  for (const { id, role, address } of hostsAmong(ring.value.config.members)) {
    const caller = known.find(({ member }) => member.id === id)?.caller;
    if (id !== self.id && caller?.rights.includes('administer') !== true)
      await performTrust(context, { member: address.text, role, nodes: nodes.value, sites: [] });
  }
}

/** Asks a host for its token for the member. That host logs the request. */
async function workingToken(
  peer: Result<ApiPeer, Problem>,
  member: string,
): Promise<KnownHost | null> {
  if (!peer.ok) return null;
  const { trust } = await sendTask(
    handleFor(() => Promise.resolve(peer)),
    { node: null, task: { kind: 'trust' } },
  );
  const host = Check(HostsByName, trust) ? trust[member] : undefined;
  if (host === undefined) return null;
  const caller = await askCaller(peerOf(member, host));
  return caller.ok && caller.value.rights.includes('administer') ? host : null;
}

/** This host trusts some of these members, but not all, as after a join while one of them was down. */
export async function isTrustIncomplete(
  context: OperationContext,
  members: readonly string[],
): Promise<boolean> {
  const hosts = await readKnownHosts(knownHostsPath(context.knownHosts));
  const trusted = members.filter((member) => hosts.ok && knownHost(hosts.value, member).ok);
  return trusted.length > 0 && trusted.length < members.length;
}

/** Runs the operation as a step of another one. A withdrawn token is only a warning here, so that the rest is completed. */
export async function completeTrust(
  context: OperationContext,
  signal: AbortSignal,
): Promise<readonly Problem[]> {
  await copyTokensOfNodes(context);
  const { problems } = await runOperation(
    {
      name: 'complete trust',
      survey: () => surveyTrust(context),
      plan: (survey) => {
        const { steps, problems } = planTrust(survey);
        return { steps, problems: problems.map(({ code, message }) => warning(code, message)) };
      },
      perform: (action: TrustAction) => performTrust(context, action),
    },
    nestedPorts(signal),
  );
  return problems;
}
