/**
 * Sends and receives datagrams between members, over one socket bound to exactly the member's
 * address, so that peers see the configured address as the sender.
 */
import { createSocket, type Socket } from 'node:dgram';
import { isIpv6, withPort } from '../../base/address.ts';
import { warning, type Problem, err, ok, type Result } from '../../base/problem.ts';
import { bindProblem } from '../../host/bind-problem.ts';
import { errnoCode, errnoText } from '../../host/errno.ts';
import type { Code } from '../../base/codes.ts';

export interface Remote {
  readonly address: string;
  readonly port: number;
}

export interface UdpOptions extends Remote {
  /** Called with at most 1024 bytes, which the callee may keep. */
  readonly onDatagram: (bytes: Uint8Array, from: Remote) => void;
  /** Called for failures of the open socket, at most once a second. */
  readonly onError: (failure: Problem) => void;
}

export interface UdpCounters {
  readonly sent: number;
  readonly received: number;
  /** Datagrams longer than any message of booth; they are dropped. */
  readonly tooLong: number;
  /** Datagrams that could not be sent, by errno name; `EQUEUE`: the send queue was full. */
  readonly sendFailures: Readonly<Record<string, number>>;
}

export interface UdpPort {
  /** Best effort; failures are counted and reported, never thrown. */
  send(to: Remote, bytes: Uint8Array): void;
  counters(): UdpCounters;
  /** Datagrams already queued are still sent. */
  close(): Promise<void>;
}

const MAX_DATAGRAM_BYTES = 1024;
/** Room for a burst of some thousand messages of 152 bytes; the system may grant less. */
const RECEIVE_BUFFER_BYTES = 1 << 20;
const MAX_QUEUED_BYTES = 1 << 20;
const REPORT_EVERY_MS = 1000;

/** Opens and binds the socket; the error explains what is wrong with address or port. */
export function openUdp(options: UdpOptions): Promise<Result<UdpPort, Problem>> {
  const isSix = isIpv6(options.address);
  const socket = createSocket({
    type: isSix ? 'udp6' : 'udp4',
    ipv6Only: isSix,
    recvBufferSize: RECEIVE_BUFFER_BYTES,
    // All receivers are addresses, and a query to a name server would delay the ring.
    lookup: (address, _options, call) => {
      call(null, address, isSix ? 6 : 4);
    },
  });
  return new Promise((resolve) => {
    socket.once('error', (thrown) => {
      socket.close();
      resolve(err(bindProblem({ protocol: 'udp', ...options }, thrown)));
    });
    socket.bind({ address: options.address, port: options.port, exclusive: true }, () => {
      socket.removeAllListeners('error');
      resolve(ok(runSocket(socket, options)));
    });
  });
}

function runSocket(socket: Socket, options: UdpOptions): UdpPort {
  const count = { sent: 0, received: 0, tooLong: 0 };
  const sendFailures: Record<string, number> = {};
  const place = `UDP ${withPort(options.address, options.port)}`;
  const report = atMostOncePerSecond(options.onError);
  let isClosed = false;

  socket.on('message', (bytes, from) => {
    count.received += 1;
    if (bytes.length > MAX_DATAGRAM_BYTES) count.tooLong += 1;
    else options.onDatagram(bytes, { address: from.address, port: from.port });
  });
  socket.on('error', (thrown) => report('receive-failed', `${place}: ${errnoText(thrown)}`));

  const failed = (to: Remote, code: string, text: string): void => {
    sendFailures[code] = (sendFailures[code] ?? 0) + 1;
    report('send-failed', `${place} cannot send to ${withPort(to.address, to.port)}: ${text}`);
  };
  return {
    send: (to, bytes) => {
      if (isClosed) return;
      if (socket.getSendQueueSize() + bytes.length > MAX_QUEUED_BYTES) {
        failed(to, 'EQUEUE', 'the send queue is full');
        return;
      }
      socket.send(bytes, to.port, to.address, (thrown) => {
        if (thrown === null) count.sent += 1;
        else failed(to, errnoCode(thrown), errnoText(thrown));
      });
    },
    counters: () => ({ ...count, sendFailures: { ...sendFailures } }),
    close: () =>
      new Promise((resolve) => {
        if (isClosed) resolve();
        else socket.close(resolve);
        isClosed = true;
      }),
  };
}

/** Failures in between are counted in the next report. */
function atMostOncePerSecond(
  onError: (failure: Problem) => void,
): (code: Code, text: string) => void {
  let lastAtMs = -Infinity;
  let unreported = 0;
  return (code, text) => {
    if (performance.now() - lastAtMs < REPORT_EVERY_MS) {
      unreported += 1;
      return;
    }
    const others =
      unreported === 0 ? '' : ` (and ${unreported} more failures since the last report)`;
    lastAtMs = performance.now();
    unreported = 0;
    onError(warning(code, `${text}${others}`));
  };
}
