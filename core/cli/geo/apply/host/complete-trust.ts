/**
 * Finishes what `geo booth join` could not do. A member that joins exchanges tokens only with the members that answer at
 * that moment, and only with one node of a Pacemaker site. A failure here shows later, as a member that is not trusted.
 */
import { Check } from 'typebox/schema';
import { type Right, voterRights, rights } from '../../../../api/caller-rights.ts';
import type { MemberTrust } from '../../../../api/join-documents.ts';
import { TrustDocument } from '../../../../api/join-documents.ts';
import { TokenMade } from '../../../../api/token-documents.ts';
import { credentialText, readToken } from '../../../../api/token.ts';
import { type Result, type Problem, ok } from '../../../../base/problem.ts';
import { type ApiPeer, askApi } from '../../../../client/ask-api.ts';
import { REQUEST_MS } from '../../../../client/dial.ts';
import { peerOf } from '../../../../client/find-peer.ts';
import { apiPortOf } from '../../../../client/here/api-port.ts';
import { knownHostsPath } from '../../../../client/known-hosts-path.ts';
import { HostsByName, changeKnownHosts, type KnownHost } from '../../../../client/known-hosts.ts';
import type { RingMember } from '../../../../ring/config/model.ts';
import { hostsAmong } from '../../../../ring/config/witness-address.ts';
import type { Call } from '../../../terminal/command.ts';
import { peerOrHostService } from '../../../../client/own-peer.ts';
import { isAnswering } from '../../../../client/member-handle.ts';
import { otherNodes } from '../../../../client/cluster/cluster-nodes.ts';
import { askCaller, rightsAtMembers } from '../../join/member-rights.ts';
import { isRunByCluster } from '../../join/start-here.ts';
import { nodePeer } from '../../../../operations/apply/node-peer.ts';
import { sendTask } from '../../../../operations/apply/send-task.ts';

export async function completeTrust(call: Call): Promise<void> {
  const ring = await call.here.ring();
  if (!ring.ok || !ring.value.likely.ok) return;
  const self = ring.value.likely.value;
  const usable = (await rightsAtMembers(call)).filter(({ caller }) =>
    caller?.rights.includes('administer'),
  );
  const lacking = hostsAmong(ring.value.config.members).filter(
    ({ id }) => id !== self.id && usable.every(({ member }) => member.id !== id),
  );
  const answers = await Promise.all(lacking.map((one) => isAnswering(one, ring.value)));
  const running = new Set(lacking.filter((_, index) => answers[index]));
  if (running.size === 0) return;
  await takeFromNodes(call, running);
  // Only a site at which this one has joined would have introduced it.
  for (const { member, host, caller } of running.size === 0 ? [] : await rightsAtMembers(call)) {
    if (member.role !== 'site' || caller?.user !== self.address.text) continue;
    for (const [other, theirs] of await workingTrust(
      ok(peerOf(member.address.text, host)),
      running,
    )) {
      const isVoter =
        other.role === 'arbitrator' && caller.administrators?.includes(other.address.text) !== true;
      await exchangeTokens(
        call,
        { self, name: other.address.text, theirs },
        isVoter ? voterRights : rights,
      );
    }
  }
}

const remember = ({ flags }: Call, name: string, host: KnownHost): Promise<unknown> =>
  changeKnownHosts(knownHostsPath(flags.get('--known-hosts')), (known) => ({
    ...known,
    [name]: host,
  }));

/** The nodes of a site are one member, so they use the same tokens. */
async function takeFromNodes(call: Call, lacking: Set<RingMember>): Promise<void> {
  const [nodes, active] = [await otherNodes(call.here), await call.here.activeNode()];
  for (const node of nodes.ok ? nodes.value : []) {
    const peer =
      active?.ok === true && active.value.node === node
        ? active
        : await nodePeer(call.here, node, call.flags.get('--known-hosts'));
    for (const [{ address }, host] of await workingTrust(peer, lacking))
      await remember(call, address.text, host);
  }
}

/** The tokens that the host has for these members. They are taken out of `lacking`. */
async function workingTrust(
  peer: Result<ApiPeer, Problem>,
  lacking: Set<RingMember>,
): Promise<ReadonlyMap<RingMember, KnownHost>> {
  const { trust = null } =
    peer.ok && lacking.size > 0
      ? await sendTask(peer.value, { node: null, task: { kind: 'trust' } })
      : {};
  const found = new Map<RingMember, KnownHost>();
  for (const member of lacking) {
    const host = Check(HostsByName, trust) ? trust[member.address.text] : undefined;
    const caller = host && (await askCaller(peerOf(member.address.text, host)));
    if (host === undefined || caller?.ok !== true || !caller.value.rights.includes('administer'))
      continue;
    found.set(member, host);
    lacking.delete(member);
  }
  return found;
}

/** The token of the introducing site is used only for this request. */
async function exchangeTokens(
  call: Call,
  {
    self,
    name,
    theirs,
  }: { readonly self: RingMember; readonly name: string; readonly theirs: KnownHost },
  given: readonly Right[],
): Promise<void> {
  const { here } = call;
  const own = await peerOrHostService(here);
  const asked = { method: 'POST', timeoutMs: REQUEST_MS } as const;
  const made = own.ok
    ? await askApi(own.value, {
        ...asked,
        path: '/tokens',
        body: { user: name, rights: given, purpose: 'member' },
        answer: TokenMade,
      })
    : own;
  if (!made.ok) return;
  const body: MemberTrust = {
    member: self.address.text,
    token: made.value.token,
    port: apiPortOf(here.local.apiListen, here.stateDir),
    isNode: isRunByCluster(here, self),
  };
  const trusted = await askApi(peerOf(name, theirs), {
    ...asked,
    path: '/members/trust',
    body,
    answer: TrustDocument,
  });
  const token = trusted.ok ? readToken(trusted.value.token) : null;
  if (token !== null)
    await remember(call, name, {
      ...theirs,
      fingerprint: token.fingerprint,
      token: credentialText(token),
      user: self.address.text,
    });
}
