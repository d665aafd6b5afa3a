/** Serves the web page, and the sessions of those who log in to it. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { stringifySetCookie } from 'cookie';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { routes } from '../../../api/routes.ts';
import { credentialText, sessionCookie } from '../../../api/token.ts';
import { withPort } from '../../../base/address.ts';
import { isFromOwnPage, refuseOtherPage } from '../check-caller.ts';
import { loginLinks } from '../login-links.ts';
import { sendProblem } from '../refusal.ts';
import { optionsOf, type RoutedApp } from '../route-options.ts';
import type { ApiWorld } from '../world.ts';
import { rightsText } from '../../../api/caller-rights.ts';
import { accessEvent } from '../../../base/access-event.ts';
import { recordAccess, requesterOf } from '../record-access.ts';

/** All files of the page, with their types. */
const types: Readonly<Record<string, string>> = {
  'page.html': 'text/html; charset=utf-8',
  'page.js': 'text/javascript; charset=utf-8',
  'page.css': 'text/css; charset=utf-8',
  'icon.svg': 'image/svg+xml',
};

/** The page loads nothing from elsewhere, and no other page can show it in a frame. */
const policy = [
  "default-src 'none'",
  ...['script', 'style', 'img', 'connect'].map((kind) => `${kind}-src 'self'`),
  ...['base-uri', 'form-action', 'frame-ancestors'].map((kind) => `${kind} 'none'`),
].join('; ');

const SESSION_SECS = 12 * 3600;

export function addPageRoutes(app: RoutedApp, world: ApiWorld): void {
  const send = async (file: string, reply: FastifyReply): Promise<FastifyReply> => {
    const type = types[file];
    if (type === undefined) {
      sendProblem(reply, 404, 'api-unknown', 'the page has no such file');
      return reply;
    }
    const content = await readFile(join(world.pageFolder, file));
    return reply
      .type(type)
      .header('content-security-policy', policy)
      .header('referrer-policy', 'no-referrer')
      .send(content);
  };
  app.route({ ...optionsOf(routes.page), handler: (_, reply) => send('page.html', reply) });
  app.route({
    ...optionsOf(routes.pageFile),
    handler: ({ params }, reply) => send(params.file, reply),
  });
  addSessionRoutes(app, world);
}

function addSessionRoutes(app: RoutedApp, world: ApiWorld): void {
  const { tokens, shownCertificate, place } = world;
  const links = loginLinks(Date.now);
  app.route({
    ...optionsOf(routes.makeLink),
    handler: (request, reply) => {
      const { body } = request;
      const { fingerprint = null } = shownCertificate() ?? {};
      if (fingerprint === null || place === null) {
        const message =
          'this member has no HTTPS, so it has no page: see api-listen in NAME.local.conf, and the log of the daemon';
        sendProblem(reply, 409, 'api-off', message);
        return reply;
      }
      const { secret, expiresEpochMs } = links.make(body);
      const text = `created a link to the page for ${body.user}: ${rightsText(body)}`;
      recordAccess(world, request, 'page-link', { text });
      const url = `https://${withPort(place.address, place.port)}/ui/#login=${secret}`;
      return reply.code(201).send({ url, expiresEpochMs, fingerprint });
    },
  });
  app.route({
    ...optionsOf(routes.login),
    handler: async (request, reply) => {
      if (!isFromOwnPage(request)) return refuseOtherPage(reply);
      const wanted = links.use(request.body.secret);
      if (wanted === null) {
        const message = `this link was used already, or is older than 5 minutes: run on ${world.server}: sudo geo ui`;
        sendProblem(reply, 401, 'login-expired', message);
        return reply;
      }
      const made = await tokens.make({ ...wanted, lifetimeMs: SESSION_SECS * 1000 });
      if (!made.ok) {
        sendProblem(reply, 503, made.error.code, made.error.message);
        return reply;
      }
      const { record, credential } = made.value;
      const text = `${record.user} logged in to the page with token ${record.id}: ${rightsText(record)}`;
      const requester = { ...requesterOf(world, request), credential: 'a link of geo ui' };
      world.log.write(accessEvent('page-login', text, requester, { token: record.id }));
      setSession(request, reply, credentialText(credential), SESSION_SECS);
      return reply.send(wanted);
    },
  });
  app.route({
    ...optionsOf(routes.logout),
    handler: async (request, reply) => {
      const { caller } = request;
      // The token of a program has no session that could end.
      if (caller.kind !== 'token' || !isFromOwnPage(request)) return refuseOtherPage(reply);
      const removed = await tokens.remove(caller.id);
      if (!removed.ok) {
        sendProblem(reply, 503, removed.error.code, removed.error.message);
        return reply;
      }
      const text = `deleted token ${caller.id} at the end of its session`;
      recordAccess(world, request, 'token-deleted', { text, token: caller.id });
      setSession(request, reply, '', 0);
      return reply.send({ user: caller.user, rights: [...caller.rights] });
    },
  });
}

/** Without a path, browsers send the cookie to every address in the same folder, also behind a proxy. */
function setSession(
  { socket }: FastifyRequest,
  reply: FastifyReply,
  value: string,
  seconds: number,
): void {
  const limits = { maxAge: seconds, httpOnly: true, secure: true, sameSite: 'strict' } as const;
  reply.header(
    'set-cookie',
    stringifySetCookie({ name: sessionCookie(socket.localPort), value, ...limits }),
  );
}
