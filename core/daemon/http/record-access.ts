/** Names the sender of a request in the log and the history. */
import type { FastifyRequest } from 'fastify';
import type { Caller } from '../../api/caller-rights.ts';
import { RING_KEY_ID } from '../../api/site-access.ts';
import { accessEvent, type AccessAction, type Requester } from '../../base/access-event.ts';
import type { LogEvent } from '../../base/log-event.ts';
import { clientAddress } from './client-address.ts';
import type { HostWorld } from './world.ts';

type Recorder = Pick<HostWorld, 'log' | 'trustedProxies'>;

export const nameOf = (caller: Caller): string =>
  caller.kind === 'token'
    ? caller.user
    : ((caller.kind === 'local' ? caller.sudoUser : null) ?? 'root');

function credentialOf(caller: Caller): string {
  if (caller.kind === 'stranger') return 'no token';
  if (caller.kind === 'local')
    return caller.isOtherNode === true
      ? 'root at another node of this site'
      : 'root at this member';
  return caller.id === RING_KEY_ID ? "the ring's key" : `token ${caller.id} of ${caller.user}`;
}

export const requesterOf = (
  { trustedProxies }: Pick<HostWorld, 'trustedProxies'>,
  request: FastifyRequest,
): Requester => ({
  credential: credentialOf(request.caller),
  // A socket for both families shows IPv4 with a prefix.
  address: clientAddress(request, trustedProxies).replace(/^::ffff:/, '') || 'the local socket',
});

export function recordAccess(
  world: Recorder,
  request: FastifyRequest,
  action: AccessAction,
  { text, ...fields }: { readonly text: string } & LogEvent['fields'],
): void {
  const all = { user: nameOf(request.caller), ...fields };
  world.log.write(accessEvent(action, text, requesterOf(world, request), all));
}
