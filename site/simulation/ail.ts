/** Gives a host a fault that lasts. Each function returns the one that ends the fault. */
import type { Ailment } from './engine/ailments.ts';
import type { Host } from './engine/host.ts';

export const only = (ticket: string | null): Ailment => (ticket === null ? {} : { ticket });

export function ail(host: Host, ailment: Ailment): () => void {
  host.ailments.add(ailment);
  return () => {
    host.ailments.delete(ailment);
  };
}

export function blockMainThread(host: Host, nowMs: number): () => void {
  const end = ail(host, { busySinceMs: nowMs });
  return () => {
    end();
    host.embedded?.catchUp();
  };
}
