/** Names the arbitrators that can run programs on other members, which they do not need in order to vote. */
import { exceedsVoting } from '../../../api/caller-rights.ts';
import { readCredential } from '../../../api/token.ts';
import { hostsAmong } from '../../../ring/config/witness-address.ts';
import type { Call } from '../../terminal/command.ts';
import { peerOfSite } from '../../../client/own-peer.ts';
import { rightsAtMembers, askCaller } from '../../../operations/trust/member-rights.ts';
import { bad, type Diagnosis } from '../../../base/diagnosis.ts';

export async function rightsChecks(
  call: Pick<Call, 'here' | 'flags'>,
): Promise<readonly Diagnosis[]> {
  const [ring, peer] = [await call.here.ring(), await peerOfSite(call.here)];
  if (!ring.ok || !ring.value.self.ok || !peer.ok) return [];
  const self = ring.value.self.value;
  const arbitrators = hostsAmong(ring.value.config.members).filter(
    ({ role }) => role === 'arbitrator',
  );
  if (arbitrators.length === 0) return [];
  const [own, others] = await Promise.all([
    askCaller(peer.value),
    rightsAtMembers({ here: () => call.here, knownHosts: call.flags.get('--known-hosts') }),
  ]);
  const answers = [{ member: self, caller: own.ok ? own.value : null }, ...others];
  const byJoining = arbitrators.flatMap(({ address: { text } }) => {
    const hosts = answers.flatMap(({ member, caller }) =>
      caller?.administrators?.includes(text) === true ? member.address.text : [],
    );
    return hosts.length === 0
      ? []
      : tooMuch(text, hosts.join(', '), `geo booth member restrict ${text}`);
  });
  // Only the arbitrator itself knows which tokens of operators it has.
  const byTokens = (self.role === 'arbitrator' ? others : []).flatMap(
    ({ member: { address }, host, caller }) =>
      caller !== null && caller.user !== self.address.text && exceedsVoting(caller.rights)
        ? tooMuch(
            self.address.text,
            address.text,
            `on ${address.text}: geo token delete ${readCredential(host.token)?.id ?? 'ID'}`,
          )
        : [],
  );
  return [...byJoining, ...byTokens];
}

/** It is only a note, because every ring of an earlier release would otherwise change the exit code. */
const tooMuch = (arbitrator: string, hosts: string, remedy: string): Diagnosis =>
  bad(
    'rights',
    'notice',
    `the arbitrator ${arbitrator} can run programs on ${hosts}, but it only needs to vote`,
    remedy,
  );
