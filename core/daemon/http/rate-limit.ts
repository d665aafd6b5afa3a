/**
 * Limits the number of HTTPS requests per client. Requests above the limit are refused before the
 * application sees them. A valid token has its own limit, so that an operator is answered even if other
 * clients flood the daemon from the same address.
 */
import type { IncomingMessage, RequestListener, ServerResponse } from 'node:http';
import type { ProblemDocument } from '../../api/documents.ts';
import { credentialIn } from '../../api/pcsd.ts';
import { clientAddress } from './client-address.ts';
import type { apiLimits } from './limits.ts';
import type { TokenStore } from './token-store.ts';
import { hasBody } from './one-request-a-turn.ts';

type Limits = Readonly<
  Record<Extract<keyof typeof apiLimits, 'requestsMax' | 'windowMs' | 'clientsMax'>, number>
>;

interface Allowance {
  readonly limits: Limits;
  readonly tokens: Pick<TokenStore, 'find'>;
  readonly trustedProxies: readonly string[];
  /** A clock that never steps. */
  readonly nowMs: () => number;
}

/** Passes requests within the limit on to `listener`. */
export function withinAllowance(
  { limits, tokens, trustedProxies, nowMs }: Allowance,
  listener: RequestListener,
): RequestListener {
  const asked = new Map<string, number>();
  let endsAtMs = -Infinity;
  const isWithin = (client: string): boolean => {
    const known = asked.has(client) || asked.size < limits.clientsMax;
    // When too many clients are counted, all further ones share one count.
    const counted = known ? client : '';
    const count = (asked.get(counted) ?? 0) + 1;
    asked.set(counted, count);
    return count <= limits.requestsMax;
  };
  return (request, response) => {
    const now = nowMs();
    if (now >= endsAtMs) {
      asked.clear();
      endsAtMs = now + limits.windowMs;
    }
    if (isWithin(clientAddress(request, trustedProxies))) {
      listener(request, response);
      return;
    }
    const token = tokens.find(credentialIn(request));
    if (token !== null && isWithin(token.id)) listener(request, response);
    else refuse(request, response, Math.ceil((endsAtMs - now) / 1000));
  };
}

function refuse(request: IncomingMessage, response: ServerResponse, leftSecs: number): void {
  const message = `too many requests: try again in ${String(leftSecs)} s`;
  const problem: ProblemDocument = { code: 'api-too-often', message };
  const text = JSON.stringify(problem);
  response.writeHead(429, {
    'content-type': 'application/json; charset=utf-8',
    'content-length': text.length,
    'cache-control': 'no-store',
    'retry-after': String(leftSecs),
    // The body is not read, so the connection cannot be used again.
    ...(hasBody(request) ? { connection: 'close' } : {}),
  });
  response.end(text);
}
