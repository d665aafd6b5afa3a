/** The plain HTTP port of `check-listen`. It serves the three checks and nothing else, so it may be opened to outside checkers. */
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { isIpv6 } from '../../base/address.ts';
import { type Problem, err, ok, type Result } from '../../base/problem.ts';
import { bindProblem } from '../../host/bind-problem.ts';
import type {
  HeldDocument,
  StandbyDocument,
  UpDocument,
} from '../../ring/report/ring-documents.ts';
import type { UpCheck } from './client-checks.ts';
import type { Listening } from './listen.ts';

export interface Checks {
  readonly held: (ticket: string) => HeldDocument | null;
  readonly up: UpCheck;
  readonly standby: (ticket: string) => StandbyDocument | null;
}

const CONNECTIONS_MAX = 256;
const REQUEST_MS = 2000;
const HEADER_BYTES_MAX = 4096;

function isGood(document: HeldDocument | UpDocument | StandbyDocument): boolean {
  if ('isStandbyHere' in document) return document.isStandbyHere;
  return 'isUpHere' in document ? document.isUpHere : document.isHeldHere;
}

async function answer(
  { held, up, standby }: Checks,
  { url = '', method }: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const [, name, check] =
    /^\/tickets\/([\w%/-]+)\/(held|up|standby)-here(?:\?.*)?$/.exec(url) ?? [];
  const ticket = name?.replaceAll(/%2f/gi, '/') ?? '';
  const isRead = method === 'GET' || method === 'HEAD' || method === 'OPTIONS';
  const ask = check === 'up' ? up : check === 'standby' ? standby : held;
  const document = isRead ? await ask(ticket) : null;
  const headers = {
    'content-type': 'application/json',
    'cache-control': 'no-store',
    connection: 'close',
  };
  response.writeHead(document === null ? 404 : isGood(document) ? 200 : 503, headers);
  response.end(
    JSON.stringify(
      document ?? {
        error: 'this port serves only /tickets/TICKET/held-here, up-here and standby-here',
      },
    ),
  );
}

export function listenForChecks(
  { address, port }: { readonly address: string; readonly port: number },
  checks: Checks,
): Promise<Result<Listening, Problem>> {
  const limits = {
    requestTimeout: REQUEST_MS,
    headersTimeout: REQUEST_MS,
    connectionsCheckingInterval: REQUEST_MS,
    maxHeaderSize: HEADER_BYTES_MAX,
    requireHostHeader: false,
  };
  const server = createServer(limits, (request, response) => {
    answer(checks, request, response).catch(() => response.destroy());
  });
  server.maxConnections = CONNECTIONS_MAX;
  server.timeout = 5 * REQUEST_MS;
  const close = (): Promise<void> =>
    new Promise((resolve) => {
      server.close(() => resolve());
      server.closeAllConnections();
    });
  return new Promise((resolve) => {
    // A later error loses one connection, and the server continues.
    server.on('error', (thrown) =>
      resolve(err(bindProblem({ protocol: 'tcp', address, port }, thrown))),
    );
    server.listen({ host: address, ipv6Only: isIpv6(address), port, exclusive: true }, () =>
      resolve(ok({ close })),
    );
  });
}
