/** Mutants of the code that moves services. */
import type { Mutant } from './mutant.ts';

const caughtIn = (theme: string) => ({
  rule: 'R17',
  theme,
  scenarios: [theme],
  seeds: 10,
  checkers: ['moves'],
});

export const moveMutants: readonly Mutant[] = [
  {
    name: 'move-succeeds-unseen',
    recreates: 'a move reports success before the service runs at its target',
    edits: [
      {
        file: 'core/ring/move/await-start.ts',
        find: 'if (isHeldHere && idle.length === 0)',
        replace: 'if (true)',
      },
    ],
    ...caughtIn('target-breaks-during-a-move'),
  },
  {
    name: 'move-ignores-answers',
    recreates: 'a move drops the answers to its requests, and so never ends',
    edits: [
      {
        file: 'core/ring/move/procedure.ts',
        find: 'answer: input.answer',
        replace: "phase: { kind: 'observing' }, awaited: -1",
      },
    ],
    ...caughtIn('target-dies-during-a-move'),
  },
];
