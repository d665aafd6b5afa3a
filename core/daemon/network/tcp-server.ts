/**
 * Accepts the requests of `booth` and other clients over TCP. Each
 * connection gets a number that is never reused, so that no answer reaches the wrong client.
 *
 * Differs from booth: clients that half-close get their answer; incomplete requests are dropped
 * after 10 s; the number of connections is limited; a request continues after its client disconnects.
 */
import { createServer, type Server, type Socket } from 'node:net';
import { isIpv6 } from '../../base/address.ts';
import { type Problem, err, ok, type Result } from '../../base/problem.ts';
import type { Clients } from '../../ring/member/ports.ts';
import { bindProblem } from '../../host/bind-problem.ts';
import {
  clientConnection,
  type ClientConnection,
  type ConnectionLimits,
  type DropReason,
} from './client-connection.ts';
import type { Remote } from './udp.ts';

export interface TcpLimits extends ConnectionLimits {
  /** Connections whose request is incomplete; above this the oldest is closed for a new one. */
  readonly maxReading: number;
  /** Connections that wait for or receive an answer; above this new requests are dropped. */
  readonly maxAnswering: number;
  /** Connections that are kept for another request; above this they are closed after their answer. */
  readonly maxIdle: number;
}

/** Enough for the clients of a ring with a thousand tickets. */
export const defaultTcpLimits: TcpLimits = {
  maxReading: 256,
  maxAnswering: 256,
  maxIdle: 2048,
  idleMs: 30_000,
  requestMs: 10_000,
  answerMs: 10_000,
  maxQueuedBytes: 1 << 20,
  maxReceivedBytes: 64 << 10,
};

export interface TcpServerOptions extends Remote {
  readonly limits?: Partial<TcpLimits>;
  readonly onRequest: (connection: number, bytes: Uint8Array, from: Remote) => void;
  /** The connection ended after its request arrived and before the client got the final answer. */
  readonly onGone: (connection: number) => void;
}

export interface TcpServer extends Clients {
  readonly counters: () => TcpCounters;
  /**
   * Stops listening, drops incomplete requests, closes connections that wait for an answer, and gives
   * answers being sent `answerMs` to arrive. Resolves when every connection is closed.
   */
  readonly close: () => Promise<void>;
}

export interface TcpCounters {
  readonly accepted: number;
  readonly requests: number;
  readonly dropped: Readonly<Partial<Record<DropReason, number>>>;
}

/** booth uses 5, which is too few for bursts of clients. */
const BACKLOG = 128;

/** Listens on exactly this address; the error explains what is wrong with address or port. */
export function openTcpServer(options: TcpServerOptions): Promise<Result<TcpServer, Problem>> {
  const { address, port } = options;
  const server = createServer({ allowHalfOpen: true, noDelay: true, keepAlive: true });
  return new Promise((resolve) => {
    server.once('error', (thrown) => {
      resolve(err(bindProblem({ protocol: 'tcp', address, port }, thrown)));
    });
    const place = { host: address, port, backlog: BACKLOG, exclusive: true };
    server.listen({ ...place, ipv6Only: isIpv6(address) }, () => {
      server.removeAllListeners('error');
      // For example no free descriptor: this connection is lost, but the server continues.
      server.on('error', () => undefined);
      resolve(ok(runServer(server, options)));
    });
  });
}

function runServer(server: Server, options: TcpServerOptions): TcpServer {
  const limits = { ...defaultTcpLimits, ...options.limits };
  const connections = new Map<number, ClientConnection>();
  const idle = new Map<number, ClientConnection>();
  const dropped: Partial<Record<DropReason, number>> = {};
  const count = { accepted: 0, requests: 0 };

  const onRequest = (connection: number, bytes: Uint8Array, from: Remote): boolean => {
    // `>`, because this connection is already counted.
    if (inPhase(connections, false).length > limits.maxAnswering && !makeRoom(connections)) {
      return false;
    }
    count.requests += 1;
    options.onRequest(connection, bytes, from);
    return true;
  };
  const accept = (socket: Socket): void => {
    count.accepted += 1;
    const id = count.accepted;
    let isHandedUp = false;
    const from = { address: socket.remoteAddress ?? '', port: socket.remotePort ?? 0 };
    const reading = inPhase(connections, true);
    if (reading.length >= limits.maxReading) reading[0]?.drop('too-many-connections');
    const connection: ClientConnection = clientConnection(socket, limits, {
      mayIdle: () => {
        if (idle.size >= limits.maxIdle) return false;
        connections.delete(id);
        idle.set(id, connection);
        return true;
      },
      onRequest: (bytes) => {
        if (idle.delete(id)) connections.set(id, connection);
        return (isHandedUp = onRequest(id, bytes, from));
      },
      onClosed: (reason) => {
        idle.delete(id);
        connections.delete(id);
        if (reason === null) return;
        dropped[reason] = (dropped[reason] ?? 0) + 1;
        if (isHandedUp) options.onGone(id);
      },
    });
    connections.set(id, connection);
  };
  server.on('connection', accept);
  return {
    answer: (connection, bytes, isFinal) => connections.get(connection)?.answer(bytes, isFinal),
    counters: () => ({ ...count, dropped: { ...dropped } }),
    close: () => closeServer(server, new Map([...connections, ...idle])),
  };
}

/** Oldest first: a map keeps the order of insertion. */
const inPhase = (
  connections: ReadonlyMap<number, ClientConnection>,
  isReading: boolean,
): ClientConnection[] =>
  [...connections.values()].filter(
    (connection) => (connection.phase() === 'reading') === isReading,
  );

/** Drops the oldest client that closed its side while waiting, which is most likely gone, or that has its answer and stays. */
function makeRoom(connections: ReadonlyMap<number, ClientConnection>): boolean {
  const gone = inPhase(connections, false).find(
    (connection) => connection.phase() === 'closing' || connection.hasEnded(),
  );
  gone?.drop('too-many-requests');
  return gone !== undefined;
}

function closeServer(
  server: Server,
  connections: ReadonlyMap<number, ClientConnection>,
): Promise<void> {
  return new Promise((resolve) => {
    server.close(() => resolve());
    for (const connection of connections.values()) {
      if (['reading', 'idle'].includes(connection.phase())) connection.drop('stopping');
      else if (connection.phase() === 'waiting') connection.finish();
    }
  });
}
