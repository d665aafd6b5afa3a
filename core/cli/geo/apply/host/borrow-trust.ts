/** A member that joins exchanges tokens with only one node of a Pacemaker site. The other nodes take them from there. */
import { Check } from 'typebox/schema';
import { peerOf } from '../../../../client/find-peer.ts';
import { knownHostsPath } from '../../../../client/known-hosts-path.ts';
import { changeKnownHosts, type KnownHosts, HostsByName } from '../../../../client/known-hosts.ts';
import { hostsAmong } from '../../../../ring/config/witness-address.ts';
import type { Call } from '../../../terminal/command.ts';
import { otherNodes } from '../../cib/cluster-nodes.ts';
import { rightsAtMembers, askCaller } from '../../join/member-rights.ts';
import { nodePeer } from './node-peer.ts';
import { sendTask } from './send-task.ts';

export async function borrowTrust(call: Call): Promise<void> {
  const { here, flags } = call;
  const [ring, nodes] = [await here.ring(), await otherNodes(here)];
  if (!ring.ok || !nodes.ok || nodes.value.length === 0) return;
  const { config, likely: self } = ring.value;
  const usable = (await rightsAtMembers(call)).flatMap(({ member, caller }) =>
    caller === null ? [] : member.id,
  );
  const lacking = hostsAmong(config.members).filter(
    ({ id }) => !usable.includes(id) && !(self.ok && self.value.id === id),
  );
  for (const node of lacking.length === 0 ? [] : nodes.value) {
    const hosts = await trustOf(call, node);
    for (const {
      address: { text },
    } of lacking) {
      const host = hosts[text];
      if (host !== undefined && (await askCaller(peerOf(text, host))).ok)
        await changeKnownHosts(knownHostsPath(flags.get('--known-hosts')), (known) => ({
          ...known,
          [text]: host,
        }));
    }
  }
}

async function trustOf(call: Call, node: string): Promise<KnownHosts> {
  const active = await call.here.activeNode();
  const peer =
    active?.ok === true && active.value.node === node ? active : await nodePeer(call, node);
  const { trust = null } = peer.ok
    ? await sendTask(peer.value, { node, task: { kind: 'trust' } })
    : {};
  return Check(HostsByName, trust) ? trust : {};
}
