/**
 * The connection over which the lease thread sends renewals to the guard. The main thread starts and watches the guard
 * (`link.ts`), and tells a new one all deadlines, so a renewal that finds no guard is simply dropped.
 */
import { type Socket, connect } from 'node:net';
import { guardSocketPath } from '../../core/host/guard-paths.ts';
import { writeJsonLine } from '../../core/host/json-lines.ts';
import type { ToGuard } from './protocol.ts';
import type { GuardRenewal } from './step.ts';

export interface RenewalLine {
  readonly tell: (renewals: readonly GuardRenewal[]) => void;
  /** A later renewal opens a new connection. */
  readonly close: () => void;
}

export function renewalLine(stateDir: string): RenewalLine {
  let socket: Socket | null = null;
  const close = (): void => {
    socket?.end();
    socket = null;
  };
  return {
    tell: (changes) => {
      if (socket?.writable !== true)
        socket = connect(guardSocketPath(stateDir))
          .on('error', () => undefined)
          .resume();
      const renewals = changes.map(({ ticket, stopAt, issuedAt }) => ({
        ticket,
        stopAt,
        issuedAt,
      }));
      writeJsonLine(socket, { kind: 'renewals', renewals } satisfies ToGuard);
    },
    close,
  };
}
