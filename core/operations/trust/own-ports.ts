/**
 * Opens the ports of a member for a moment before its daemon runs, so that the host that has invited it can try them: a
 * firewall shows before anything has changed.
 */
import { createSocket } from 'node:dgram';
import { createServer } from 'node:net';
import { type Problem, err, ok, type Result } from '../../base/problem.ts';
import { bindProblem } from '../../host/bind-problem.ts';

export interface OwnPorts {
  /** null: every address of this host. */
  readonly address: string | null;
  readonly isIpv6: boolean;
  /** TCP and UDP; null: the daemon has it already. */
  readonly ringPort: number | null;
  /** null: the daemon, or `geo host serve`, has it already. */
  readonly apiPort: number | null;
  /** What the expected datagram says. */
  readonly word: string;
}

export interface OpenPorts {
  /** Whether the datagram has arrived; waits for it a little. */
  readonly isHeard: () => Promise<boolean>;
  readonly close: () => void;
}

const DATAGRAM_MS = 2000;

export async function openPorts(wanted: OwnPorts): Promise<Result<OpenPorts, Problem>> {
  const { ringPort, apiPort } = wanted;
  const opened = await Promise.all([
    ringPort === null ? ok(alreadyOpen) : hearDatagram(wanted, ringPort),
    ringPort === null ? ok(alreadyOpen) : listen(wanted, ringPort),
    apiPort === null ? ok(alreadyOpen) : listen(wanted, apiPort),
  ]);
  const ports = opened.flatMap((one) => (one.ok ? [one.value] : []));
  const close = (): void => {
    for (const port of ports) port.close();
  };
  const failed = opened.find((one) => !one.ok);
  if (failed === undefined)
    return ok({
      isHeard: async () => (await Promise.all(ports.map((port) => port.isHeard()))).every(Boolean),
      close,
    });
  close();
  return failed;
}

const isHeard = (): Promise<boolean> => Promise.resolve(true);
const alreadyOpen: OpenPorts = { isHeard, close: () => undefined };

function listen({ address }: OwnPorts, port: number): Promise<Result<OpenPorts, Problem>> {
  const server = createServer((socket) => {
    socket.on('error', () => undefined).end();
  });
  return new Promise((resolve) => {
    server.once('error', (thrown) => {
      resolve(err(bindProblem({ protocol: 'tcp', address: address ?? '0.0.0.0', port }, thrown)));
    });
    server.listen({ port, ...(address === null ? {} : { host: address }) }, () => {
      resolve(ok({ isHeard, close: () => server.close() }));
    });
  });
}

function hearDatagram(
  { address, isIpv6, word }: OwnPorts,
  port: number,
): Promise<Result<OpenPorts, Problem>> {
  const socket = createSocket(isIpv6 ? 'udp6' : 'udp4');
  const heard = new Promise<boolean>((resolve) => {
    socket.on('message', (bytes) => {
      if (bytes.toString('latin1') === word) resolve(true);
    });
  });
  const waitForIt = (): Promise<boolean> =>
    new Promise((resolve) => {
      const timer = setTimeout(() => {
        resolve(false);
      }, DATAGRAM_MS);
      void heard.then((is) => {
        clearTimeout(timer);
        resolve(is);
      });
    });
  return new Promise((resolve) => {
    socket.once('error', (thrown) => {
      resolve(err(bindProblem({ protocol: 'udp', address: address ?? '0.0.0.0', port }, thrown)));
    });
    socket.bind({ port, ...(address === null ? {} : { address }) }, () => {
      resolve(ok({ isHeard: waitForIt, close: () => socket.close() }));
    });
  });
}
