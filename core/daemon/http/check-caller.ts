/** Identifies the caller of each request, and refuses requests that the caller may not send. */
import type {
  FastifyReply,
  FastifyRequest,
  onRequestAsyncHookHandler,
  preHandlerHookHandler,
} from 'fastify';
import { TLSSocket } from 'node:tls';
import { credentialIn, isOfPcs } from '../../api/pcsd.ts';
import {
  beyondLimits,
  judge,
  SUDO_USER_HEADER,
  type Caller,
  type Need,
} from '../../api/caller-rights.ts';
import { routes } from '../../api/routes.ts';
import { countRefusal } from '../../base/count-refusals.ts';
import { isRecord } from '../../base/json.ts';
import { heldRights, type TokenRecord } from '../../api/token.ts';
import { requesterOf } from './record-access.ts';
import { refusePcs } from './routes/pcsd.ts';
import { sendProblem } from './refusal.ts';
import type { ApiWorld, HostWorld } from './world.ts';
import { NODE_ID } from '../../api/site-access.ts';

/** `onTrusted` is called when a request has a valid token, or comes from this site. */
export function checkCaller(
  world: HostWorld,
  onTrusted: ((request: FastifyRequest) => void) | undefined,
): onRequestAsyncHookHandler {
  const logRefusal = refusalCounter(world);
  return async (request, reply) => {
    request.caller = await callerAfterRemovals(world, request);
    if (request.caller.kind !== 'stranger') onTrusted?.(request);
    if (isForged(request)) return refuseOtherPage(reply);
    const need = request.routeOptions.config.need ?? 'none';
    const verdict = judge(request.caller, need);
    if (verdict === 'allowed') return undefined;
    logRefusal(request, verdict);
    const over = verdict === 'unknown' ? world.tokens.findOver(credentialIn(request)) : null;
    if (isOfPcs(request.url)) refusePcs(reply, verdict);
    else if (over !== null) refuseOver(reply, over, world.server);
    else refuse(reply, verdict, { need, server: world.server });
    return reply;
  };
}

/** This member may have been away while the sender was removed. */
async function callerAfterRemovals(world: HostWorld, request: FastifyRequest): Promise<Caller> {
  const caller = callerOf(world, request);
  // The members ask each other with that request, so it must not wait for such an answer.
  const isQuestion = request.routeOptions.url === routes.security.url && request.method === 'GET';
  if (caller.kind !== 'token' || caller.purpose !== 'member' || isQuestion) return caller;
  await world.removals.askSites(caller.user);
  return callerOf(world, request);
}

/** Runs when the body has been read. It covers every route that needs the right `operate`. */
export const checkLimits =
  (world: ApiWorld): preHandlerHookHandler =>
  (request, reply, done) => {
    const { caller, params, body, routeOptions } = request;
    if (routeOptions.config.need !== 'operate') return done();
    const { ticket: named, id } = isRecord(params) ? params : {};
    const find = (one: string) =>
      world.moves.find(one) ?? world.drills.find(one) ?? world.changes.find(one);
    const ticket = typeof named === 'string' ? named : find(String(id))?.ticket;
    const isForced = isRecord(body) && body['isForced'] === true;
    const why = beyondLimits(caller, { ticket, isForced });
    if (why === null) return done();
    const message = `refused a request of ${requesterOf(world, request).credential}: ${why}`;
    world.log.write({ level: 'warning', event: 'api-refused', message, fields: {} });
    sendProblem(
      reply,
      403,
      'api-denied',
      `${why}; "geo token create" on ${world.server} makes another one`,
    );
  };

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

const localCaller = (sudoUser: unknown): Caller =>
  typeof sudoUser === 'string' && /^[\w.:@-]{1,64}$/.test(sudoUser)
    ? { kind: 'local', sudoUser }
    : { kind: 'local' };

function callerOf({ tokens }: HostWorld, request: FastifyRequest): Caller {
  if (isLocal(request)) return localCaller(request.headers[SUDO_USER_HEADER]);
  const found = tokens.find(credentialIn(request));
  if (found?.id === NODE_ID) return { kind: 'local', isOtherNode: true };
  return found === null
    ? { kind: 'stranger' }
    : { kind: 'token', ...found, rights: heldRights(found) };
}

/** Only who knows the secret gets to know what has become of an invitation. */
function refuseOver(
  reply: FastifyReply,
  { user, isUsed, isVoteOnly }: TokenRecord,
  server: string,
): void {
  const again = `run on ${server}: geo invite ${isVoteOnly === true ? '--vote-only ' : ''}${user}`;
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
  if (need === 'data')
    return `only a token with the right "key" that is not an invitation gives access to the data: create one on ${server} with "geo token create --right key"`;
  return `the token lacks the right "${need}": create another one on ${server} with "geo token create --right ${need}"`;
}

function refusalCounter({
  log,
  trustedProxies,
}: HostWorld): (request: FastifyRequest, why: string) => void {
  const counts = new Map<string, number>();
  return (request, why) => {
    const { address, credential } = requesterOf({ trustedProxies }, request);
    const count = countRefusal(counts, address);
    if (count === null) return;
    const reason = why === 'unknown' ? 'no valid token' : `${credential} lacks the right`;
    log.write({
      level: 'warning',
      event: 'api-refused',
      message: `refused an HTTPS request from ${address}: ${reason} (${String(count)} refusals so far)`,
      fields: { address, count },
    });
  };
}
