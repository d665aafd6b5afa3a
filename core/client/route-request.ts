/** Sends the request of a route. The table in `api/routes.ts` determines its path, and the types of its body and answer. */
import * as Type from 'typebox';
import type { Static, TSchema } from 'typebox';
import type { Route } from '../api/routes.ts';
import { err, type Result } from '../base/problem.ts';
import { type ApiFailure, type ApiPeer, askApi, withUpgradeHint } from './ask-api.ts';
import { REQUEST_MS } from './dial.ts';

type Field<R extends Route, Key extends 'body' | 'params' | 'query'> =
  R extends Readonly<Record<Key, infer Schema extends TSchema>>
    ? Readonly<Record<Key, Static<Schema>>>
    : unknown;

export type RouteInput<R extends Route> = Field<R, 'body'> &
  Field<R, 'params'> &
  Partial<Field<R, 'query'>> & { readonly timeoutMs?: number };

type AnswerSchema<R extends Route> = Extract<R['answers'][keyof R['answers']], TSchema>;

export type RouteAnswer<R extends Route> = Result<Static<AnswerSchema<R>>, ApiFailure>;

interface AnyInput {
  readonly body?: unknown;
  readonly params?: Readonly<Record<string, unknown>>;
  readonly query?: Readonly<Record<string, unknown>>;
  readonly timeoutMs?: number;
}

/** A daemon that does not know the route is reported as `release-differs`. */
export function requestRoute<R extends Route>(
  peer: ApiPeer,
  route: R,
  input: RouteInput<R>,
): Promise<RouteAnswer<R>>;
export async function requestRoute(
  peer: ApiPeer,
  { method, url, answers }: Route,
  { body, params = {}, query = {}, timeoutMs = REQUEST_MS }: AnyInput,
): Promise<Result<unknown, ApiFailure>> {
  const path = url.replaceAll(/:(\w+)/g, (_, name: string) =>
    encodeURIComponent(String(params[name])),
  );
  const search = new URLSearchParams(
    Object.entries(query).map(([name, value]): [string, string] => [name, String(value)]),
  ).toString();
  const answer = await askApi(peer, {
    method,
    path: search === '' ? path : `${path}?${search}`,
    body,
    timeoutMs,
    answer: Type.Union(Object.values(answers)),
  });
  if (answer.ok) return answer;
  const { kind, problems } = answer.error;
  return err({ kind, problems: problems.map((found) => withUpgradeHint(peer, found)) });
}
