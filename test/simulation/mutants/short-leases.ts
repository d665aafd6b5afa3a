/** Mutants of short and long leases (R24, R27). */
import { SHORT_LEASE_THEME } from '../draw-short-leases.ts';
import type { Mutant } from './mutant.ts';

const common = { rule: 'R24', seeds: 20, theme: SHORT_LEASE_THEME };

export const shortLeaseMutants: readonly Mutant[] = [
  {
    ...common,
    name: 'abstention-for-a-short-lease',
    theme: 'long-lease-forgotten',
    scenarios: ['long-lease-forgotten'],
    recreates:
      'a member without its journal votes again after the short lease, although it may have promised a long one',
    edits: [
      {
        file: 'core/ring/ticket/lease-times.ts',
        find: 'after(startedAt, config.expireMs)',
        replace: 'after(startedAt, shortestLeaseMs(config))',
      },
    ],
  },
  {
    ...common,
    name: 'short-promise-for-a-long-lease',
    recreates: 'a follower promises the short lease, whatever the holder asks for',
    edits: [
      {
        file: 'core/ring/ticket/lease-times.ts',
        find: 'Math.max(validForMs, mayBeShort',
        replace: 'Math.max(0, mayBeShort',
      },
    ],
  },
  {
    ...common,
    rule: 'R27',
    name: 'promise-beyond-the-stored-one',
    theme: 'promise-from-memory-forgotten',
    scenarios: ['promise-from-memory-forgotten'],
    recreates: 'a member keeps renewing from memory when its stored promise has run out',
    edits: [
      {
        file: 'core/ring/ticket/store-ahead.ts',
        find: 'endAfterRestart(one, now) >=',
        replace: 'Infinity >=',
      },
      {
        file: 'core/ring/ticket/store-ahead.ts',
        find: 'REFRESH_SHARE = 1 / 4',
        replace: 'REFRESH_SHARE = 1000',
      },
    ],
  },
];
