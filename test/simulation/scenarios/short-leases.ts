/** Directed plans in which members give promises from memory (R27). */
import { cut, grant, planOf } from './plan-of.ts';
import type { Scenario } from './scenario.ts';

const ticket = { shortLeaseMs: 10_000, renewalMs: 2500, timeoutMs: 500 };

export const shortLeaseScenarios: readonly Scenario[] = [
  {
    name: 'promise-from-memory-forgotten',
    story:
      'A takes a long lease while B is away, and renews it with the arbitrator. A is cut off, the arbitrator crashes, and B asks for its vote: the arbitrator must keep the promise that it has given from memory.',
    plan: planOf({
      ticket,
      faultsUntilMs: 200_000,
      items: [
        grant('A'),
        cut('B', 'AC', 10_000, 125_000),
        cut('A', 'BC', 130_000, 70_000),
        { atMs: 132_000, kind: 'kill', host: 'C', tornRate: 0, forMs: 500 },
      ],
    }),
  },
];
