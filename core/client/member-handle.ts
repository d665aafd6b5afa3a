/** The one way in which an operation reaches a member. The handle chooses the transport. */
import type { Route } from '../api/routes.ts';
import { err, type Problem, type Result } from '../base/problem.ts';
import type { RingMember } from '../ring/config/model.ts';
import type { ApiPeer } from './ask-api.ts';
import { commandDial } from './command-dial.ts';
import { remotePeer } from './find-peer.ts';
import type { Here } from './here/here.ts';
import type { OwnRing } from './here/own-ring.ts';
import { peerOrHostService } from './own-peer.ts';
import { requestRoute, type RouteAnswer, type RouteInput } from './route-request.ts';

export interface MemberHandle {
  /** The Unix socket for this host, and HTTPS for all others. It fails if this host has no token for the member. */
  readonly peer: () => Promise<Result<ApiPeer, Problem>>;
  /** A member without a usable transport counts as offline. */
  readonly request: <R extends Route>(route: R, input: RouteInput<R>) => Promise<RouteAnswer<R>>;
}

/** `host`: the address of a member, or the name of any other trusted host. `knownHosts` undefined: the usual file. */
export const memberHandle = (here: Here, host: string, knownHosts?: string): MemberHandle =>
  handleFor(async () => {
    const ring = await here.ring();
    const isOwn = ring.ok && ring.value.likely.ok && ring.value.likely.value.address.text === host;
    if (isOwn) return peerOrHostService(here);
    // On the active node, the daemon answers in place of `geo host serve`, and only at the address of the site.
    const active = await here.activeNode();
    return active?.ok === true && active.value.node === host
      ? active
      : remotePeer(host, knownHosts);
  });

export const handleFor = (peer: MemberHandle['peer']): MemberHandle => ({
  peer,
  request: async (route, input) => {
    const found = await peer();
    return found.ok
      ? requestRoute(found.value, route, input)
      : err({ kind: 'offline', problems: [found.error] });
  },
});

const ANSWER_MS = 5000;

/** Asks on the ring's port, which needs no token and also works with booth. */
export async function isAnswering(member: RingMember, ring: OwnRing): Promise<boolean> {
  const conversation = commandDial(ring)(member, { command: 'list', from: member.id });
  const answer = await conversation.next(ANSWER_MS);
  conversation.close();
  return answer.ok && answer.value.form === 'text';
}
