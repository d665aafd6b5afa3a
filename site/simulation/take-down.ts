/** Ends the daemon of a host. Each function returns the one that starts it again. */
import { endDaemon, startDaemon, hand } from './engine/daemon.ts';
import type { Host } from './engine/host.ts';
import type { Ring } from './engine/ring.ts';
import type { Fault } from './plan.ts';

export function takeDown(
  ring: Ring,
  host: Host,
  end: { readonly tornRate: number; readonly why: string },
): () => void {
  host.downs += 1;
  endDaemon(ring, host, end.tornRate, end.why);
  return () => {
    host.downs -= 1;
    startDaemon(ring, host);
  };
}

export const endProcess = (
  ring: Ring,
  host: Host,
  fault: Extract<Fault, { kind: 'kill' | 'restart' }>,
): (() => void) =>
  fault.kind === 'restart'
    ? exitAsPlanned(ring, host)
    : takeDown(ring, host, { tornRate: fault.tornRate, why: 'killed' });

function exitAsPlanned(ring: Ring, host: Host): () => void {
  let isOver = false;
  let start = (): void => {
    isOver = true;
  };
  hand(ring, host, (running) =>
    running.prepareExit(() => {
      start = takeDown(ring, host, { tornRate: 1, why: 'stopped' });
      if (isOver) start();
    }),
  );
  return () => start();
}
