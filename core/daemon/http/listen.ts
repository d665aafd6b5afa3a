/** Opens the two listeners of the HTTP interface: the unix socket for this host, and HTTPS. */
import type { RequestListener, Server as HttpServer } from 'node:http';
import { createServer, type Server, type Socket } from 'node:net';
import { isIpv6 } from '../../base/address.ts';
import { problem, type Problem, err, ok, type Result } from '../../base/problem.ts';
import { bindProblem } from '../../host/bind-problem.ts';
import { listenPrivately } from '../../host/private-socket.ts';
import type { ConnectionGate } from './connection-limit.ts';
import type { Certificates } from './servers.ts';
import { apiLimits } from './limits.ts';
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
  const { server, close } = openDoor(listener, null);
  server.maxConnections = apiLimits.localConnectionsMax;
  const failure = await listenPrivately(server, path);
  if (failure !== null) {
    const message = `geo commands on this host cannot reach the daemon, because its socket cannot be opened: ${failure}`;
    return err(problem('api-socket', message, { file: path }));
  }
  return ok({ close });
}

export interface HttpsPlace {
  /** null: every address of this host. */
  readonly address: string | null;
  readonly port: number;
}

export interface Https extends Certificates {
  readonly gate: ConnectionGate;
  /** Called once if TLS refuses `pem`, at the first connection. */
  readonly onFailure?: (thrown: unknown) => void;
}

/** Listens for HTTPS on exactly this address, or on all. */
export function listenRemotely(
  { address, port }: HttpsPlace,
  https: Https,
  listener: RequestListener,
): Promise<Result<Listening, Problem>> {
  const { server, close } = openDoor(listener, https);
  return new Promise((resolve) => {
    server.once('error', (thrown) => {
      resolve(err(bindProblem({ protocol: 'tcp', address: address ?? '0.0.0.0', port }, thrown)));
    });
    const where = address === null ? {} : { host: address, ipv6Only: isIpv6(address) };
    server.listen({ ...where, port, exclusive: true }, () => {
      server.removeAllListeners('error');
      // For example no free descriptor: this connection is lost, but the server continues.
      server.on('error', () => undefined);
      resolve(ok({ close }));
    });
  });
}

interface Door extends Listening {
  readonly server: Server;
}

/**
 * Hands its connections to a server for HTTP, which is made for the first of them: from then on it takes 1 MiB, and
 * wakes the process every second.
 */
function openDoor(listener: RequestListener, https: Https | null): Door {
  const sockets = new Set<Socket>();
  let inner: Promise<HttpServer | null> | null = null;
  const handOver = async (socket: Socket): Promise<void> => {
    inner ??= import('./servers.ts')
      .then(({ serverFor }) => serverFor(listener, https))
      .catch((thrown: unknown) => {
        https?.onFailure?.(thrown);
        return null;
      });
    const http = await inner;
    if (http === null || socket.destroyed) return void socket.destroy();
    http.emit('connection', socket);
    socket.resume();
  };
  const options = { pauseOnConnect: true, noDelay: true, allowHalfOpen: https === null };
  const server = createServer(options, (socket) => {
    sockets.add(socket.once('close', () => sockets.delete(socket)));
    https?.gate.admit(socket);
    void handOver(socket);
  });
  const close = async (): Promise<void> => {
    const closed = new Promise((resolve) => server.close(resolve));
    for (const socket of sockets) socket.destroy();
    await closed;
    (await inner)?.close();
  };
  return { server, close };
}
