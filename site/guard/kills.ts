/** Carries out the guard's kills, and lets its stops continue as soon as a resource has been killed. */
import type { GuardStop } from '../embedded/contract.ts';
import type { Killer } from '../io/kill/killer.ts';

export interface GuardKills extends Pick<Killer, 'watch'> {
  readonly kill: (ticket: string, stops: readonly GuardStop[]) => Promise<readonly string[]>;
  /** Resolves when the next kill of the resource has succeeded. */
  readonly whenKilled: (resource: string) => Promise<void>;
}

export function guardKills(killer: Killer, log: (message: string) => void): GuardKills {
  const waiting = new Map<string, () => void>();
  return {
    watch: killer.watch,
    whenKilled: (resource) =>
      new Promise((resolve) => {
        waiting.set(resource, resolve);
      }),
    kill: async (ticket, stops) => {
      const killed = await killer.kill(stops);
      for (const resource of killed) waiting.get(resource)?.();
      if (killed.length > 0) log(`ticket ${ticket}: killed ${killed.join(', ')}`);
      return killed;
    },
  };
}
