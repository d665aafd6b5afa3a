/**
 * An embedded cluster starts and stops nothing while the main thread is busy. A site then renews only the tickets that its cluster has
 * stored as granted. About any other ticket that it may hold it says nothing, so the ring treats it as cut off, and another site takes over.
 */
import { declarationOf } from './declarations.ts';
import type { Turn } from './turn.ts';

/** Runs at the end of each step. No rule of safety depends on it, because the network may lose any message too. */
export function keepSilentIfBusy({ state, context, effects }: Turn): void {
  const { commit, gate } = state;
  if (!context.isBusy || !commit.isInFlight || commit.stored === 'granted') return;
  if ((declarationOf(gate, context.self.id)?.state ?? 'stopped') === 'stopped') return;
  effects.splice(0, effects.length, ...effects.filter(({ kind }) => kind !== 'send'));
}
