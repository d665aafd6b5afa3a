/**
 * As many requests over HTTPS as two sides can bring about: each connection has many of them under way,
 * so that the client never waits for a single answer.
 */
import { connect, type TLSSocket } from 'node:tls';

export interface Flood {
  /** How often each status has come so far. */
  statuses(): ReadonlyMap<number, number>;
  stop(): void;
}

interface FloodPlan {
  readonly host: string;
  readonly port: number;
  /** Each request, in turn, whole. */
  readonly requests: readonly string[];
}

const CONNECTIONS = 16;
const UNDER_WAY = 64;
const STATUS = /HTTP\/1\.1 (\d{3}) /g;
/** A connection that was refused is tried again, not at once: handshakes are bounded on the other side. */
const AGAIN_MS = 100;

/** Begins at once, and goes on until it is stopped. */
export function startFlood({ host, port, requests }: FloodPlan): Flood {
  const statuses = new Map<number, number>();
  const sockets = new Set<TLSSocket>();
  const batch = Array.from(
    { length: UNDER_WAY },
    (_, index) => requests[index % requests.length] ?? '',
  ).join('');
  let isOver = false;
  const open = (): void => {
    if (isOver) return;
    const socket = connect({ host, port, rejectUnauthorized: false });
    sockets.add(socket);
    let [text, left] = ['', 0];
    const send = (): void => {
      left = UNDER_WAY;
      socket.write(batch);
    };
    socket.once('secureConnect', send);
    socket.on('data', (chunk: Buffer) => {
      text += chunk.toString('latin1');
      let end = 0;
      for (const found of text.matchAll(STATUS)) {
        const status = Number(found[1]);
        statuses.set(status, (statuses.get(status) ?? 0) + 1);
        end = found.index + found[0].length;
        left -= 1;
      }
      // A status line may be cut in two.
      text = text.slice(Math.max(end, text.length - 16));
      if (left <= 0) send();
    });
    socket.on('error', () => undefined);
    socket.once('close', () => {
      sockets.delete(socket);
      if (!isOver) setTimeout(open, AGAIN_MS);
    });
  };
  for (let count = 0; count < CONNECTIONS; count += 1) open();
  return {
    statuses: () => statuses,
    stop: () => {
      isOver = true;
      for (const socket of sockets) socket.destroy();
    },
  };
}
