/** Notifies the other members that this member's report has changed. If a notice is lost, their next regular request shows the change. */
import { isWitness } from '../../ring/config/witness-address.ts';
import type { Peer } from '../../ring/member/peer.ts';
import { paced } from './paced.ts';
import type { PeerReportsOptions } from './peer-reports.ts';

const ANSWER_MS = 2000;

/** Returns the function that notifies all members for which `canReport` is true. A silent member delays no other. */
export function announcer(
  options: Pick<PeerReportsOptions, 'member' | 'dial' | 'clock' | 'defer'>,
  canReport: (peer: Peer) => boolean,
): () => void {
  const { member, dial } = options;
  const triggers = new WeakMap<Peer, () => void>();
  const notify = async (peer: Peer): Promise<void> => {
    const conversation = dial(peer.member, {
      command: 'report-changed',
      from: member.setup.self.id,
    });
    await conversation.next(ANSWER_MS);
    conversation.close();
  };
  return () => {
    for (const peer of member.peers.values()) {
      if (isWitness(peer.member) || !canReport(peer)) continue;
      const trigger = triggers.get(peer) ?? paced(options, 0, () => notify(peer));
      triggers.set(peer, trigger);
      trigger();
    }
  };
}
