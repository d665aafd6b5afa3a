/** Finds out whether the other members ignore this host because their booth.conf does not list it. */
import { askRing } from '../../../client/ask-ring.ts';
import { remotePeer } from '../../../client/find-peer.ts';
import type { Readiness } from '../../../ring/view/explanation.ts';
import type { Call } from '../../terminal/command.ts';
import type { TicketVerdict } from '../ring-queries/shown-status.ts';

/** Status must stay quick when the others are really down. */
const ANSWER_MS = 2000;

/** The members that answer over HTTPS, if none of them lists this host. Empty: it is a member, or that is unknown. */
export async function membersWithoutUs(
  { flags }: Call,
  { server, peers }: Readiness,
): Promise<readonly string[]> {
  const answers = await Promise.all(
    peers.map(async ({ address }) => {
      const peer = await remotePeer(address, flags.get('--known-hosts'));
      const ring = peer.ok ? await askRing(peer.value, ANSWER_MS) : peer;
      if (!ring.ok) return [];
      return { address, isListed: ring.value.members.some((one) => one.address === server) };
    }),
  );
  const known = answers.flat();
  return known.some(({ isListed }) => isListed) ? [] : known.map(({ address }) => address);
}

export const outsiderVerdicts = (
  { map, tickets }: Readiness,
  [member = '']: readonly string[],
): readonly TicketVerdict[] => {
  const role = map?.members.find(({ isServer }) => isServer)?.role ?? 'site';
  return tickets.map(({ ticket }) => ({
    ticket,
    state: 'unknown',
    level: 'unknown',
    weight: 'warning',
    text: `unknown here: this host is not a member of the ring; if it has just joined, the next geo apply makes it one, or geo booth member add ${role} ADDRESS`,
    next: { member, command: 'geo apply FILE' },
  }));
};
