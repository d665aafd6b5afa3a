/**
 * Decides which program answers HTTP requests on this host: the daemon, or `geo host serve` while no
 * daemon runs. The daemon claims that by an open connection, which also ends when the daemon crashes.
 */
import { connect, createServer, type Socket } from 'node:net';
import { problem, type Problem, err, ok, type Result } from '../../base/problem.ts';
import { listenPrivately } from '../../host/private-socket.ts';
import { statePath } from '../../host/state-files.ts';

const claimPath = (stateDir: string): string => statePath(stateDir, 'host.sock');

/** Sent by a daemon. Connections that only test whether a program listens send nothing. */
const CLAIM = 'mine\n';

/** `geo host serve` closes its ports at once unless it hangs; then the daemon retries the ports later. */
const LEAVE_MS = 5000;

export interface Claim {
  readonly release: () => void;
}

/** Makes `geo host serve` close its ports; resolves when it has, at once where it does not run. */
export function askToLeave(stateDir: string): Promise<Claim> {
  return new Promise((resolve) => {
    const socket = connect(claimPath(stateDir), () => socket.write(CLAIM));
    const settle = (): void => {
      clearTimeout(timer);
      resolve({ release: () => socket.destroy() });
    };
    const timer = setTimeout(settle, LEAVE_MS);
    socket.once('data', settle);
    socket.on('error', settle).once('close', settle);
    socket.unref();
  });
}

/** Whether a program accepts connections at this socket. */
export function isAnswered(path: string): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(path, () => {
      resolve(true);
      socket.destroy();
    });
    socket.on('error', () => {
      resolve(false);
    });
  });
}

export interface Claims {
  /** Whether a daemon runs or is starting. */
  readonly isClaimed: () => boolean;
  /** Tells waiting daemons that the ports are free. */
  readonly giveWay: () => void;
  readonly close: () => void;
}

/** Listens for claims of daemons; fails while another `geo host serve` does. */
export async function hearClaims(
  stateDir: string,
  onChange: () => void,
): Promise<Result<Claims, Problem>> {
  const path = claimPath(stateDir);
  if (await isAnswered(path)) {
    const message = 'another "geo host serve" already runs for this ring on this host';
    return err(problem('host-service', message, { file: path }));
  }
  const claims = new Set<Socket>();
  const server = createServer((socket) => {
    socket
      .on('error', () => undefined)
      .on('close', () => {
        if (claims.delete(socket)) onChange();
      })
      .on('data', () => {
        claims.add(socket);
        onChange();
      });
  });
  const failure = await listenPrivately(server, path);
  if (failure !== null) return err(problem('host-service', failure, { file: path }));
  return ok({
    isClaimed: () => claims.size > 0,
    giveWay: () => {
      for (const socket of claims) socket.write('yours\n');
    },
    close: () => {
      server.close();
      for (const socket of claims) socket.destroy();
    },
  });
}
