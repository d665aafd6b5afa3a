/** Mutants of the code that moves services. */
import type { Mutant } from './mutant.ts';

const mutant = (
  name: string,
  recreates: string,
  [file, find, replace]: [string, string, string],
): Mutant => ({
  name,
  rule: 'R17',
  recreates,
  edits: [{ file: `core/ring/move/${file}.ts`, find, replace }],
  seeds: 20,
  checkers: ['moves'],
});

export const moveMutants: readonly Mutant[] = [
  mutant('move-succeeds-unseen', 'a move reports success before the service runs at its target', [
    'step',
    'if (isHeldHere && idle.length === 0)',
    'if (true)',
  ]),
  mutant(
    'move-waits-for-ever',
    'a move waits only for events, although a site that dies announces nothing',
    ['move-procedure', 'validMs(state, facts);', '1e10;'],
  ),
];
