/** Notifies the other members that this member's report has changed. If a notice is lost, their next regular request shows the change. */
import type { Dial } from '../../client/dial.ts';
import { isWitness } from '../../ring/config/witness-address.ts';
import { isGeobooth, type Peer } from '../../ring/member/peer.ts';
import { paced } from './paced.ts';
import type { PeerReportsOptions } from './peer-reports.ts';
import type { Member } from '../../ring/member/model.ts';

const ANSWER_MS = 2000;

/** Returns the function that notifies all members for which `canReport` is true. A silent member delays no other. */
export function announcer(
  options: Pick<PeerReportsOptions, 'member' | 'dial' | 'clock' | 'defer'>,
  canReport: (peer: Peer) => boolean,
): () => void {
  const { member, dial } = options;
  const triggers = new WeakMap<Peer, () => void>();
  return () => {
    for (const peer of member.peers.values()) {
      if (isWitness(peer.member) || !canReport(peer)) continue;
      const trigger =
        triggers.get(peer) ?? paced(options, 0, () => notify(dial, member, peer, ANSWER_MS));
      triggers.set(peer, trigger);
      trigger();
    }
  };
}

async function notify(dial: Dial, { setup }: Member, peer: Peer, timeoutMs: number): Promise<void> {
  const conversation = dial(peer.member, { command: 'report-changed', from: setup.self.id });
  await conversation.next(timeoutMs);
  conversation.close();
}

/** A member that is down delays the stop by this much. */
const STOP_MS = 300;

/** Call it after the sockets are closed. The other members then ask for the report, and find that the daemon has stopped. */
export async function announceStop(member: Member, dial: Dial): Promise<void> {
  const peers = [...member.peers.values()].filter(
    (peer) => !isWitness(peer.member) && isGeobooth(peer),
  );
  await Promise.all(peers.map((peer) => notify(dial, member, peer, STOP_MS)));
}
