/** Tries whether the ports of a host that joins the ring can be reached from here. */
import { createSocket } from 'node:dgram';
import { connect } from 'node:net';
import { isIpv6 } from '../base/address.ts';
import { errnoText } from './errno.ts';
import { secondsText } from '../base/span.ts';

export interface TriedPorts {
  readonly address: string;
  /** TCP and UDP. */
  readonly ringPort: number;
  readonly apiPort: number;
  /** What the datagrams say: the host that joins knows them by it. */
  readonly word: string;
}

export interface ClosedPort {
  readonly port: number;
  readonly message: string;
}

const CONNECT_MS = 3000;
/** One may be lost. */
const DATAGRAMS = 3;

/** Returns the TCP ports that cannot be reached. Whether a datagram arrives, only the other host can tell. */
export async function tryPorts(tried: TriedPorts): Promise<ClosedPort[]> {
  const { address, ringPort, apiPort } = tried;
  const [ring, api] = await Promise.all([
    tryPort(address, ringPort),
    tryPort(address, apiPort),
    sendDatagrams(tried),
  ]);
  return [ring, api].filter((closed) => closed !== null);
}

/** null: it can be reached. */
export function tryPort(address: string, port: number): Promise<ClosedPort | null> {
  return new Promise((resolve) => {
    const socket = connect({ host: address, port });
    const settle = (message: string | null): void => {
      clearTimeout(timer);
      socket.destroy();
      resolve(message === null ? null : { port, message });
    };
    const timer = setTimeout(() => {
      settle(`no answer within ${secondsText(CONNECT_MS)}`);
    }, CONNECT_MS);
    socket.once('connect', () => {
      settle(null);
    });
    socket.on('error', (thrown) => {
      settle(errnoText(thrown));
    });
  });
}

function sendDatagrams({ address, ringPort, word }: TriedPorts): Promise<void> {
  const socket = createSocket(isIpv6(address) ? 'udp6' : 'udp4');
  const sent = Array.from(
    { length: DATAGRAMS },
    () =>
      new Promise<void>((resolve) => {
        // A failure shows at the other host, where nothing arrives.
        socket.send(word, ringPort, address, () => {
          resolve();
        });
      }),
  );
  return Promise.all(sent).then(() => {
    socket.close();
  });
}
