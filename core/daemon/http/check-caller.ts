/** Identifies the caller of each request, and refuses requests that the caller may not send. */
import type { FastifyReply, FastifyRequest, onRequestHookHandler } from 'fastify';
import { TLSSocket } from 'node:tls';
import { credentialIn, isOfPcs } from '../../api/pcsd.ts';
import { judge, type Caller, type Need } from '../../api/caller-rights.ts';
import type { TokenRecord } from '../../api/token.ts';
import { clientAddress } from './client-address.ts';
import { refusePcs } from './routes/pcsd.ts';
import { sendProblem } from './refusal.ts';
import type { HostWorld } from './world.ts';
import { NODE_ID } from '../../api/site-access.ts';

/** `onTrusted` is called when a request has a valid token, or comes from this site. */
export function checkCaller(
  world: HostWorld,
  onTrusted: ((request: FastifyRequest) => void) | undefined,
): onRequestHookHandler {
  const countRefusal = refusalCounter(world);
  return (request, reply, done) => {
    request.caller = callerOf(world, request);
    if (request.caller.kind !== 'stranger') onTrusted?.(request);
    if (isForged(request)) {
      refuseOtherPage(reply);
      return;
    }
    const need = request.routeOptions.config.need ?? 'none';
    const verdict = judge(request.caller, need);
    if (verdict === 'allowed') {
      done();
      return;
    }
    countRefusal(request, verdict);
    const over = verdict === 'unknown' ? world.tokens.findOver(credentialIn(request)) : null;
    if (isOfPcs(request.url)) refusePcs(reply, verdict);
    else if (over !== null) refuseOver(reply, over, world.server);
    else refuse(reply, verdict, { need, server: world.server });
  };
}

/** Browsers add the cookie of a session to whatever any page sends here, so a change must come from our own. */
const isForged = (request: FastifyRequest): boolean =>
  request.caller.kind === 'token' &&
  request.method !== 'GET' &&
  request.headers.authorization === undefined &&
  !isOfPcs(request.url) &&
  !isFromOwnPage(request);

/** Browsers set this header, and no page can change it. */
export const isFromOwnPage = ({ headers }: FastifyRequest): boolean =>
  headers['sec-fetch-site'] === 'same-origin';

export function refuseOtherPage(reply: FastifyReply): FastifyReply {
  const message =
    'only the page of this member may send this with a session; programs need a token in the header Authorization';
  sendProblem(reply, 403, 'api-other-page', message);
  return reply;
}

/** True over the unix socket, false over HTTPS. */
const isLocal = (request: FastifyRequest): boolean => !(request.raw.socket instanceof TLSSocket);

function callerOf({ tokens }: HostWorld, request: FastifyRequest): Caller {
  if (isLocal(request)) return { kind: 'local' };
  const found = tokens.find(credentialIn(request));
  if (found?.id === NODE_ID) return { kind: 'local' };
  return found === null ? { kind: 'stranger' } : { kind: 'token', ...found };
}

/** Only who knows the secret gets to know what has become of an invitation. */
function refuseOver(
  reply: FastifyReply,
  { user, isUsed, isVoteOnly }: TokenRecord,
  server: string,
): void {
  const again = `run on ${server}: geo booth invite ${isVoteOnly === true ? '--vote-only ' : ''}${user}`;
  if (isUsed === true)
    sendProblem(
      reply,
      401,
      'invitation-used',
      `the invitation has been used already; for a new one, ${again}`,
    );
  else sendProblem(reply, 401, 'invitation-expired', `the invitation has expired: ${again}`);
}

function refuse(
  reply: FastifyReply,
  verdict: 'denied' | 'unknown',
  { need, server }: { readonly need: Need; readonly server: string },
): void {
  if (verdict === 'unknown') {
    const message = `a valid token is needed: run "geo token create" on ${server}, then "geo host auth ${server}" on the host that asks`;
    reply.header('www-authenticate', 'Bearer');
    sendProblem(reply, 401, 'api-not-authorized', message);
    return;
  }
  sendProblem(reply, 403, 'api-denied', lacking(need, server));
}

function lacking(need: Need, server: string): string {
  if (need === 'local')
    return `this request is answered only on ${server} itself, over its unix socket`;
  if (need === 'invited') return 'only a host with an invitation may send this request';
  return `the token lacks the right "${need}": create another one on ${server} with "geo token create --right ${need}"`;
}

/** Logs only the 1st, 2nd, 4th, 8th … refusal, so that a flood of requests does not flood the log. */
function refusalCounter({
  log,
  trustedProxies,
}: HostWorld): (request: FastifyRequest, why: string) => void {
  let count = 0;
  return (request, why) => {
    count += 1;
    if ((count & (count - 1)) !== 0) return;
    const reason = why === 'unknown' ? 'no valid token' : 'the token lacks the right';
    const address = clientAddress(request, trustedProxies);
    log.write({
      level: 'warning',
      event: 'api-refused',
      message: `refused an HTTPS request from ${address}: ${reason} (${String(count)} refusals so far)`,
      fields: { address, count },
    });
  };
}
