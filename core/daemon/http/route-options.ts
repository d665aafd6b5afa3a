/** Converts a row of the route table to the options of a fastify route. */
import type { FastifyBaseLogger, FastifyInstance, RawServerDefault } from 'fastify';
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { TypeBoxTypeProvider } from '@fastify/type-provider-typebox';
import { BODY_BYTES_MAX, problemAnswers, type Route } from '../../api/routes.ts';

/** The application to which routes are added. */
export type RoutedApp = FastifyInstance<
  RawServerDefault,
  IncomingMessage,
  ServerResponse,
  FastifyBaseLogger,
  TypeBoxTypeProvider
>;

interface ComesIn<R extends Route> {
  readonly params: R['params'];
  readonly querystring: R['query'];
  readonly body: R['body'];
}

/** Method, address, required right and schemas; they give the types of parameters, query and body. */
export function optionsOf<const R extends Route>(route: R) {
  const { summary, need } = route;
  const comesIn: ComesIn<R> = {
    params: route.params as R['params'],
    querystring: route.query as R['query'],
    body: route.body as R['body'],
  };
  // fastify warns of a schema whose value is undefined.
  for (const [part, value] of Object.entries(comesIn))
    if (value === undefined) Reflect.deleteProperty(comesIn, part);
  const response = { ...route.answers, ...problemAnswers };
  const whole = { summary, description: needText(need), ...comesIn, response };
  // The answers are left out of the type: handlers return typed documents already.
  const schema: ComesIn<R> = whole;
  const bodyLimit = route.bodyBytesMax ?? BODY_BYTES_MAX;
  const isProbe = need === 'none';
  return {
    method: route.method,
    url: route.url,
    bodyLimit,
    config: { need },
    schema,
    // Load balancers also send HEAD.
    exposeHeadRoute: isProbe,
  };
}

/** The token that a route requires, for openapi.json. */
export function needText(need: Route['need']): string {
  if (need === 'none') return 'Needs no token.';
  if (need === 'known') return 'Needs any valid token.';
  if (need === 'invited') return 'Needs an invitation of `geo invite`.';
  if (need === 'data') return 'Needs a token with the right `key` that is not an invitation.';
  if (need === 'local') return 'Answered only over the unix socket of the host itself.';
  return `Needs a token with the right \`${need}\`.`;
}
