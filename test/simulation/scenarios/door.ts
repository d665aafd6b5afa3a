/** A member's door to its clients, the shipped server at a real socket, and clients that behave as they like. */
import { connect, type Socket } from 'node:net';
import {
  openTcpServer,
  type TcpLimits,
  type TcpServer,
} from '../../../core/daemon/network/tcp-server.ts';
import { HEADER, MAGIC, VERSION } from '../../../core/ring/wire/byte-layout.ts';
import { freePort } from '../../support/free-port.ts';

const ADDRESS = '127.0.0.9';
const REQUEST_BYTES = 124;

/** Looks again so often, a few milliseconds apart: a process that stands still loses none of them. */
const LOOKS = 100;
const LOOK_EVERY_MS = 10;

export interface Door {
  readonly server: TcpServer;
  /** Numbers of the connections whose requests have come in, in their order. */
  readonly requests: readonly number[];
  readonly call: () => Promise<Caller>;
}

export interface Caller {
  readonly socket: Socket;
  readonly heard: () => string;
  readonly isClosed: () => boolean;
}

/** Opens a door for as long as `use` takes. */
export async function atDoor<T>(
  limits: Partial<TcpLimits>,
  use: (door: Door) => Promise<T>,
): Promise<T> {
  const requests: number[] = [];
  const callers: Socket[] = [];
  const port = await freePort(ADDRESS);
  const opened = await openTcpServer({
    address: ADDRESS,
    port,
    limits,
    onRequest: (connection) => requests.push(connection),
    onGone: () => undefined,
  });
  if (!opened.ok) throw new Error(opened.error.message);
  const server = opened.value;
  const call = async (): Promise<Caller> => {
    const caller = await dial(port);
    callers.push(caller.socket);
    return caller;
  };
  try {
    return await use({ server, requests, call });
  } finally {
    for (const socket of callers) socket.destroy();
    await server.close();
  }
}

const dial = (port: number): Promise<Caller> =>
  new Promise((resolve, reject) => {
    const socket = connect({ host: ADDRESS, port, allowHalfOpen: true });
    let heard = '';
    let isClosed = false;
    socket.setEncoding('latin1').on('data', (text: string) => (heard += text));
    socket.on('error', reject);
    socket.on('end', () => (isClosed = true));
    socket.on('close', () => (isClosed = true));
    socket.on('connect', () => {
      resolve({ socket, heard: () => heard, isClosed: () => isClosed });
    });
  });

/** In booth's framing: magic, version, length; a door looks at nothing else. */
export function requestBytes(): Buffer {
  const bytes = Buffer.alloc(REQUEST_BYTES);
  bytes.writeUInt32BE(MAGIC, HEADER.magic);
  bytes.writeUInt32BE(VERSION, HEADER.version);
  bytes.writeUInt32BE(REQUEST_BYTES, HEADER.length);
  return bytes;
}

/** False: it never came to that. */
export async function comesTrue(probe: () => boolean): Promise<boolean> {
  for (let looks = 0; looks < LOOKS && !probe(); looks += 1)
    await new Promise((resolve) => setTimeout(resolve, LOOK_EVERY_MS));
  return probe();
}
