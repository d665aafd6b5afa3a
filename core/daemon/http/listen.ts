/** Opens the two listeners of the HTTP interface: the unix socket for this host, and HTTPS. */
import { createServer as createHttpServer, type Server, type RequestListener } from 'node:http';
import { createServer as createHttpsServer } from 'node:https';
import type { Socket } from 'node:net';
import { isIpv6 } from '../../base/address.ts';
import { problem, type Problem, err, ok, type Result } from '../../base/problem.ts';
import { bindProblem } from '../../host/bind-problem.ts';
import { listenPrivately } from '../../host/private-socket.ts';
import type { ConnectionGate } from './connection-limit.ts';
import { apiLimits } from './limits.ts';
import { inTurns } from './one-request-a-turn.ts';
import { localSocketIn } from '../../client/here/member-and-key.ts';

export interface Listening {
  /** Stops listening and closes open connections. */
  readonly close: () => Promise<void>;
}

/** HTTP over the unix socket in the state directory, which only the daemon's user can open. */
export async function listenLocally(
  stateDir: string,
  listener: RequestListener,
): Promise<Result<Listening, Problem>> {
  const path = localSocketIn(stateDir);
  const server = bounded(createHttpServer(httpLimits, inTurns(listener)));
  server.maxConnections = apiLimits.localConnectionsMax;
  const failure = await listenPrivately(server, path);
  if (failure !== null) {
    const message = `geo commands on this host cannot reach the daemon, because its socket cannot be opened: ${failure}`;
    return err(problem('api-socket', message, { file: path }));
  }
  return ok({ close: () => closed(server, () => server.closeAllConnections()) });
}

export interface HttpsPlace {
  /** null: every address of this host. */
  readonly address: string | null;
  readonly port: number;
}

/** Listens for HTTPS on exactly this address, or on all. `pem`: private key and certificate. */
export function listenRemotely(
  { address, port }: HttpsPlace,
  pem: string,
  gate: ConnectionGate,
  listener: RequestListener,
): Promise<Result<Listening, Problem>> {
  const tls = {
    key: pem,
    cert: pem,
    // No caller shows a certificate; Node would load all authorities that it knows.
    ca: [],
    minVersion: 'TLSv1.2',
    handshakeTimeout: apiLimits.handshakeMs,
  };
  const server = bounded(
    createHttpsServer({ ...httpLimits, ...tls, minVersion: 'TLSv1.2' }, inTurns(listener)),
  );
  server.on('connection', (socket: Socket) => {
    gate.admit(socket);
  });
  const stop = (): Promise<void> => closed(server, gate.close);
  return new Promise((resolve) => {
    server.once('error', (thrown) => {
      resolve(err(bindProblem({ protocol: 'tcp', address: address ?? '0.0.0.0', port }, thrown)));
    });
    const where = address === null ? {} : { host: address, ipv6Only: isIpv6(address) };
    server.listen({ ...where, port, exclusive: true }, () => {
      server.removeAllListeners('error');
      // For example no free descriptor: this connection is lost, but the server continues.
      server.on('error', () => undefined);
      resolve(ok({ close: stop }));
    });
  });
}

const httpLimits = {
  maxHeaderSize: apiLimits.headerBytesMax,
  headersTimeout: apiLimits.headersMs,
  requestTimeout: apiLimits.requestMs,
  keepAliveTimeout: apiLimits.idleMs,
  connectionsCheckingInterval: 1000,
  requireHostHeader: true,
  insecureHTTPParser: false,
} as const;

/** Answers malformed HTTP with one error and closes the connection; refuses upgrades and tunnels. */
function bounded<T extends Server>(server: T): T {
  server.on('clientError', (thrown: NodeJS.ErrnoException, socket) => {
    const isFirst = !('bytesWritten' in socket) || socket.bytesWritten === 0;
    if (!socket.writable || !isFirst) socket.destroy();
    else
      socket.end(`HTTP/1.1 ${statusOf(thrown)}\r\nConnection: close\r\nContent-Length: 0\r\n\r\n`);
  });
  const refuse = (_: unknown, socket: { destroy(): unknown }): void => {
    socket.destroy();
  };
  server.on('connect', refuse).on('upgrade', refuse);
  return server;
}

function statusOf({ code }: NodeJS.ErrnoException): string {
  if (code === 'HPE_HEADER_OVERFLOW') return '431 Request Header Fields Too Large';
  return code === 'ERR_HTTP_REQUEST_TIMEOUT' ? '408 Request Timeout' : '400 Bad Request';
}

const closed = (server: Server, drop: () => void): Promise<void> =>
  new Promise((resolve) => {
    server.close(() => {
      resolve();
    });
    drop();
  });
