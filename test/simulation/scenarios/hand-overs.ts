/** Directed plans in which a move does not get from its hand-over to its grant (R25). */
import type { PlanItem } from '../../../site/simulation/plan.ts';
import { grant, host, LEASE_MS, planOf, revoke, ringOfThree } from './plan-of.ts';
import type { Scenario } from './scenario.ts';

const MOVE_MS = 100_000;
/** The driver saves each step before it sends it, so this leaves 3 s between two steps. */
const slowMove: readonly PlanItem[] = [
  grant('A'),
  { atMs: MOVE_MS - 1000, kind: 'slow-disk', host: 'D', fsyncMs: 3000, forMs: LEASE_MS },
  { atMs: MOVE_MS, kind: 'move', host: 'D', ticket: 'db', to: 'B' },
];
/** After the hand-over, and before the grant. */
const BETWEEN_MS = MOVE_MS + 10_500;

const five = [...ringOfThree, host('D', 'arbitrator'), host('E', 'arbitrator')];
const dies = (name: string): PlanItem => ({
  atMs: BETWEEN_MS,
  kind: 'power-loss',
  host: name,
  draw: 0,
  forMs: 4 * LEASE_MS,
});

export const handOverScenarios: readonly Scenario[] = [
  {
    name: 'move-loses-its-driver',
    story:
      'The holder and the driver of a move die after the hand-over. The successor takes the ticket.',
    plan: planOf({ hosts: five, items: [...slowMove, dies('A'), dies('D')] }),
  },
  {
    name: 'move-loses-its-successor',
    story:
      'The target and the driver of a move die after the hand-over. The last holder takes the ticket back.',
    plan: planOf({ hosts: five, items: [...slowMove, dies('B'), dies('D')] }),
  },
  {
    name: 'revoked-after-a-hand-over',
    story:
      'An operator revokes the ticket between the hand-over and the grant. Neither the grant nor a failover may undo that.',
    plan: planOf({ hosts: five, items: [...slowMove, revoke('A', BETWEEN_MS)] }),
  },
];
