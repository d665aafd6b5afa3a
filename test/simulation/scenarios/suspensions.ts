/** Directed plans around virtual machines that are suspended: their clocks stand still with them. */
import type { PlanItem } from '../../../site/simulation/plan.ts';
import { GRANTED_AT_MS, LEASE_MS, cut, grant, mute, planOf } from './plan-of.ts';
import type { Scenario } from './scenario.ts';

/** Behind the first renewal. */
const SUSPENDED_AT_MS = GRANTED_AT_MS + LEASE_MS / 2 + 4000;
const LONG_MS = 1.5 * LEASE_MS;
const RESUMED_AT_MS = SUSPENDED_AT_MS + LONG_MS;

const suspend = (host: string, atMs = SUSPENDED_AT_MS, forMs = LONG_MS): PlanItem => ({
  atMs,
  kind: 'suspend',
  host,
  behindMs: 5 * LEASE_MS,
  forMs,
});

export const suspensionScenarios: readonly Scenario[] = [
  {
    name: 'holder-suspended',
    story:
      'The machine of the holder is suspended, and another site takes the ticket. After the resume the lease seems to run ' +
      'on, until the new holder tells of itself.',
    plan: planOf({ items: [grant('A'), suspend('A')] }),
  },
  {
    name: 'holder-suspended-for-longer-than-skew',
    story:
      'The same for longer than `maxtimeskew`: the resumed holder refuses whatever would tell it of the new one, as ' +
      'coming from the future.',
    plan: planOf({
      hasKey: true,
      faultsUntilMs: 20 * LEASE_MS,
      items: [grant('A'), suspend('A', SUSPENDED_AT_MS, 11 * LEASE_MS)],
    }),
  },
  {
    name: 'restarted-as-it-resumes',
    story:
      'The same, and the daemon is started anew as the machine resumes: it stands again, in the very term of the new holder.',
    plan: planOf({
      hasKey: true,
      faultsUntilMs: 20 * LEASE_MS,
      items: [
        grant('A'),
        suspend('A', SUSPENDED_AT_MS, 11 * LEASE_MS),
        {
          atMs: SUSPENDED_AT_MS + 11 * LEASE_MS + 1,
          kind: 'kill',
          host: 'A',
          tornRate: 1,
          forMs: 1,
        },
      ],
    }),
  },
  {
    name: 'resumed-and-not-heard',
    story:
      'The resumed machine hears the questions of two members that restart, before another site holds the ticket, and ' +
      'nobody hears it. Only their clocks tell it that its lease has ended.',
    plan: planOf({
      hasKey: true,
      items: [
        grant('A'),
        suspend('A', SUSPENDED_AT_MS, LEASE_MS - 8000),
        mute('A', 'BC', SUSPENDED_AT_MS, 4 * LEASE_MS),
        { atMs: RESUMED_AT_MS - 37_000, kind: 'kill', host: 'B', tornRate: 1, forMs: 100 },
        { atMs: RESUMED_AT_MS - 37_000, kind: 'kill', host: 'C', tornRate: 1, forMs: 100 },
        cut('A', 'BC', RESUMED_AT_MS - 36_000, 4 * LEASE_MS),
      ],
    }),
  },
];
