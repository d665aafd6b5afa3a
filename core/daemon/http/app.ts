/**
 * Builds the HTTP application of a daemon: every route of `core/api/routes`, after a check of the caller
 * and its rights. Documents about the whole ring are made at most every `snapshotMs`, so that many
 * requests cost little.
 */
import type { TypeBoxTypeProvider } from '@fastify/type-provider-typebox';
import fastify from 'fastify';
import type { FastifyError, FastifyReply, FastifyRequest } from 'fastify';
import type { Caller, Need } from '../../api/caller-rights.ts';
import { BODY_BYTES_MAX } from '../../api/routes.ts';
import { errnoText } from '../../host/errno.ts';
import { checkCaller, checkLimits } from './check-caller.ts';
import { addConfigRoutes } from './routes/config.ts';
import { lateSerializers, lateValidators } from './lazy-schemas.ts';
import { apiLimits } from './limits.ts';
import { addJoinRoutes } from './routes/join.ts';
import { addTaskRoutes } from './routes/tasks.ts';
import { addMemberRoutes } from './routes/with-member.ts';
import { addPcsdRoutes } from './routes/pcsd.ts';
import { sendProblem } from './refusal.ts';
import { addTokenRoutes } from './routes/tokens.ts';
import { addWitnessRoute } from './routes/witness.ts';
import type { ApiWorld, HostWorld } from './world.ts';

declare module 'fastify' {
  interface FastifyRequest {
    caller: Caller;
  }
  interface FastifyContextConfig {
    need?: Need;
  }
}

export type App = Awaited<ReturnType<typeof buildApp>>;

export interface AppOptions {
  readonly limits?: { readonly snapshotMs: number };
  /** Called when a request has a valid token. */
  readonly onTrusted?: (request: FastifyRequest) => void;
  /** Called before the routes are added, for plugins that inspect them. */
  readonly prepare?: (app: ReturnType<typeof bareApp>) => Promise<void>;
}

/** The application without a listener; requests go to `routing`. Without a member it has fewer routes. */
export async function buildApp(world: ApiWorld | HostWorld, options: AppOptions = {}) {
  const limits = { ...apiLimits, ...options.limits };
  const app = bareApp();
  await options.prepare?.(app);
  app.decorateRequest('caller');
  app.addHook('onRequest', checkCaller(world, options.onTrusted));
  if ('member' in world) app.addHook('preHandler', checkLimits(world));
  app.addHook('onSend', (_, reply, __, done) => {
    reply.header('cache-control', 'no-store').header('x-content-type-options', 'nosniff');
    done();
  });
  app.setErrorHandler((thrown: FastifyError, _, reply) => {
    answerError(world, thrown, reply);
  });
  app.setNotFoundHandler((_, reply) => {
    if ('member' in world)
      sendProblem(reply, 404, 'api-unknown', 'unknown address; /openapi.json lists all requests');
    else sendProblem(reply, 503, 'ring-not-running', noMember);
  });
  if ('member' in world) addMemberRoutes(app, world, limits.snapshotMs);
  addConfigRoutes(app, world);
  addWitnessRoute(app, world);
  addTokenRoutes(app, world);
  addJoinRoutes(app, world);
  addTaskRoutes(app, world);
  await addPcsdRoutes(app, world);
  await app.ready();
  return app;
}

const noMember =
  'no daemon of the ring runs on this host, so only configuration and tokens are available; start it ' +
  'with "geo booth start", unless Pacemaker runs it on another node';

function bareApp() {
  const app = fastify({
    logger: false,
    bodyLimit: BODY_BYTES_MAX,
    exposeHeadRoutes: false,
    routerOptions: { maxParamLength: 200 },
    onProtoPoisoning: 'error',
    onConstructorPoisoning: 'error',
    // The address of the request cannot be parsed.
    frameworkErrors: ({ statusCode }, _, reply) => {
      sendProblem(
        reply,
        statusCode ?? 400,
        'api-invalid',
        'the address of the request is malformed',
      );
    },
  }).withTypeProvider<TypeBoxTypeProvider>();
  app.removeContentTypeParser('text/plain');
  app.setValidatorCompiler(lateValidators());
  app.setSerializerCompiler(lateSerializers());
  return app;
}

/** Errors 4xx come from fastify: the body is no JSON, too large, or does not match the schema. */
function answerError({ log }: HostWorld, thrown: FastifyError, reply: FastifyReply): void {
  const status = thrown.statusCode ?? 500;
  if (status >= 400 && status < 500) {
    const code = status === 413 ? 'api-too-large' : 'api-invalid';
    sendProblem(reply, status, code, thrown.message);
  } else {
    const message = `an HTTP request failed: ${errnoText(thrown)}`;
    log.write({ level: 'error', event: 'api-failed', message, fields: {} });
    sendProblem(
      reply,
      500,
      'api-failed',
      'the request failed in the daemon; its log has the reason',
    );
  }
}
