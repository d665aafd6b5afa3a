/** Mutants of what a member takes over while it runs: R1, R4, R5, R11. */
import type { Mutant } from './mutant.ts';

export const reloadMutants: readonly Mutant[] = [
  {
    name: 'reload-ends-promises',
    rule: 'R5',
    recreates:
      'a renewal under a shorter expire ends what was promised and declared under the longer one (ours)',
    edits: [
      {
        file: 'core/ring/ticket/lease-times.ts',
        find: 'if (given?.to !== anew.to || given.until <= anew.until) return anew;',
        replace: 'if (given !== anew) return anew;',
      },
      {
        file: 'core/ring/ticket/gate.ts',
        find: 'if (lease === null) return renewedMs;',
        replace: 'return renewedMs;',
      },
      {
        file: 'core/ring/ticket/gate.ts',
        find: 'heard.until > known.until;',
        replace: 'true;',
      },
    ],
    scenarios: ['reload-of-a-shorter-lease'],
    seeds: 10,
    theme: 'reload-of-a-shorter-lease',
  },
  {
    name: 'reload-stretches-the-lease',
    rule: 'R1',
    recreates: 'acks to a renewal count for the expire that was reloaded after it was sent',
    edits: [
      {
        file: 'core/ring/ticket/leader-renewal.ts',
        find: 'const config = valuesOfRound(turn.state, turn.context);',
        replace: 'const { config } = turn.context;',
      },
      {
        file: 'core/ring/ticket/leader-renewal.ts',
        find: 'nextRenewal, surrenderAt, valuesOfRound } from',
        replace: 'nextRenewal, surrenderAt } from',
      },
    ],
    scenarios: ['reload-between-heartbeat-and-ack'],
    seeds: 10,
    theme: 'reload-between-heartbeat-and-ack',
  },
  {
    name: 'taken-out-and-forgotten',
    rule: 'R4',
    recreates: 'of a ticket that was taken out and comes back, terms and votes are forgotten',
    edits: [
      {
        file: 'core/ring/member/reload.ts',
        find: 'const retired = member.retired.get(name) ?? null;',
        replace: 'const retired = null;',
      },
    ],
    scenarios: ['voted-and-taken-out'],
    seeds: 10,
    theme: 'voted-and-taken-out',
  },
];
