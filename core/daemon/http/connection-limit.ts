/**
 * Limits HTTPS connections: in total, per address, and new ones per second. When a limit is reached, the
 * oldest connection without a valid token is closed; connections with one stay.
 */
import type { Socket } from 'node:net';
import { isTrustedProxy } from './client-address.ts';
import type { apiLimits } from './limits.ts';

type GateLimits = Readonly<
  Record<
    Extract<
      keyof typeof apiLimits,
      'connectionsMax' | 'connectionsPerAddressMax' | 'handshakesPerSecondMax'
    >,
    number
  >
>;

export interface ConnectionGate {
  /** Accepts a new connection, or destroys it before its handshake. */
  readonly admit: (socket: Socket) => void;
  /** Marks a connection over which a valid token came. */
  readonly trust: (socket: Socket) => void;
  readonly counters: () => { readonly open: number; readonly turnedAway: number };
}

interface Accepted {
  readonly socket: Socket;
  readonly address: string;
  isTrusted: boolean;
}

/** `nowMs`: a clock that never steps. A trusted proxy has no limit of its own, as it stands for many clients. */
export function connectionGate(
  limits: GateLimits,
  nowMs: () => number,
  trustedProxies: readonly string[] = [],
): ConnectionGate {
  // Oldest first: a map keeps the order of insertion.
  const connections = new Map<string, Accepted>();
  let turnedAway = 0;
  let handshakes: number = limits.handshakesPerSecondMax;
  let filledAtMs = nowMs();
  const takeHandshake = (): boolean => {
    const now = nowMs();
    const fresh = ((now - filledAtMs) / 1000) * limits.handshakesPerSecondMax;
    handshakes = Math.min(limits.handshakesPerSecondMax, handshakes + fresh);
    filledAtMs = now;
    if (handshakes < 1) return false;
    handshakes -= 1;
    return true;
  };
  const makeRoom = (among: readonly Accepted[], max: number): boolean => {
    if (among.length < max) return true;
    const oldest = among.find(({ isTrusted }) => !isTrusted);
    oldest?.socket.destroy();
    return oldest !== undefined;
  };
  const mayStay = (address: string): boolean => {
    const all = [...connections.values()];
    const own = all.filter((connection) => connection.address === address);
    return (
      takeHandshake() &&
      (isTrustedProxy(address, trustedProxies) || makeRoom(own, limits.connectionsPerAddressMax)) &&
      makeRoom(all, limits.connectionsMax)
    );
  };
  return {
    admit: (socket) => {
      const address = socket.remoteAddress ?? '';
      if (!mayStay(address)) {
        turnedAway += 1;
        socket.destroy();
        return;
      }
      const place = placeOf(socket);
      connections.set(place, { socket, address, isTrusted: false });
      socket.once('close', () => connections.delete(place));
    },
    trust: (socket) => {
      const connection = connections.get(placeOf(socket));
      if (connection !== undefined) connection.isTrusted = true;
    },
    counters: () => ({ open: connections.size, turnedAway }),
  };
}

/** Key of a connection; its TCP socket and the TLS socket on top of it have the same. */
const placeOf = ({ remoteAddress, remotePort }: Socket): string =>
  `${remoteAddress ?? ''} ${String(remotePort ?? 0)}`;
