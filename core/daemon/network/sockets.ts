/** Opens the two sockets of a member: UDP for the ring, TCP for clients. */
import { type Problem, err, ok, type Result } from '../../base/problem.ts';
import { openTcpServer, type TcpServer } from './tcp-server.ts';
import { openUdp } from './udp.ts';
import type { Datagrams } from '../../ring/member/ports.ts';
import type { DaemonSettings } from '../settings.ts';

export interface Sockets {
  readonly datagrams: Datagrams;
  readonly clients: TcpServer;
  readonly close: () => Promise<void>;
}

/** Receives what arrives. */
export interface SocketListener {
  /** `source`, `client`: address of the sender. */
  readonly datagram: (bytes: Uint8Array, source: string) => void;
  readonly request: (connection: number, bytes: Uint8Array, client: string) => void;
  readonly failure: (failure: Problem) => void;
}

/** Binds both sockets; if one fails, the other is closed again. */
export async function openSockets(
  settings: DaemonSettings,
  listener: SocketListener,
): Promise<Result<Sockets, Problem>> {
  const { self, listenAddress: address } = settings;
  const { port } = self;
  const udp = await openUdp({
    address,
    port,
    onDatagram: (bytes, from) => {
      listener.datagram(bytes, from.address);
    },
    onError: (failure) => {
      listener.failure(failure);
    },
  });
  if (!udp.ok) return udp;
  const tcp = await openTcpServer({
    address,
    port,
    onRequest: (connection, bytes, from) => {
      listener.request(connection, bytes, from.address);
    },
    // R17: a request continues after its client has disconnected.
    onGone: () => undefined,
  });
  if (!tcp.ok) {
    await udp.value.close();
    return err(tcp.error);
  }
  return ok({
    datagrams: {
      send: (to, bytes) => {
        udp.value.send({ address: to.address.text, port: to.port }, bytes);
      },
    },
    clients: tcp.value,
    close: async () => {
      await tcp.value.close();
      await udp.value.close();
    },
  });
}
