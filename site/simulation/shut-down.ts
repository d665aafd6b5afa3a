/** A host that shuts down in order: its resources stop, its tickets go to other sites, then the machine is off. */
import type { Host } from './engine/host.ts';
import type { Ring } from './engine/ring.ts';

/** The daemon waits this long for another site to take what it has given away. */
export const TAKEN_MS = 2000;

/** `takeDown` ends the machine and returns what boots it. If the stops outlast the fault, the machine boots as soon as it is off. */
export function shutDown(ring: Ring, { cluster }: Host, takeDown: () => () => void): () => void {
  const { time } = ring;
  let boot: (() => void) | null = null;
  let isOver = false;
  const bootIfDue = (): void => {
    if (boot === null || !isOver) return;
    cluster?.resources.setShuttingDown(false);
    boot();
  };
  const held = [...(cluster?.stored ?? [])].flatMap(([ticket, { granted }]) =>
    granted ? [ticket] : [],
  );
  cluster?.resources.setShuttingDown(true);
  const stops = held.map((ticket) => cluster?.resources.stoppedAtMs(ticket) ?? 0);
  const stoppedAtMs = Math.max(time.nowMs(), ...stops) + 1;
  time.at(stoppedAtMs + TAKEN_MS, () => {
    boot = takeDown();
    bootIfDue();
  });
  return () => {
    isOver = true;
    bootIfDue();
  };
}
