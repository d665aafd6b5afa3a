/** Mutants of the kill at the deadline, and of the check for leftover processes (R14). */
import type { Mutant } from './mutant.ts';

const guardNeverKills = { file: 'site/guard/step.ts', find: '(killAt ?? null)', replace: 'null' };
const lateAfterRevoke = {
  file: 'core/ring/ticket/commit-to-cluster.ts',
  find: 'earlier(earlier(stopsAt(lease), lease.until), declaredAt)',
  replace: 'after(lease.until, 10 * config.expireMs)',
};

const LEFTOVERS = 'core/cluster/transition/leftovers.ts';

export const killMutants: readonly Mutant[] = [
  {
    name: 'guard-does-not-kill',
    rule: 'R14',
    recreates: 'only the daemon kills, so the service of a dead daemon takes its whole stop',
    edits: [guardNeverKills],
    scenarios: ['killed-by-the-guard'],
    seeds: 10,
    theme: 'killed-by-the-guard',
    checkers: ['mutual-exclusion'],
  },
  {
    name: 'planned-stop-outlasts-the-lease',
    rule: 'R14',
    recreates: 'a stop that began with a revoke is not cut short when the lease ends',
    edits: [lateAfterRevoke],
    search: { faults: 3, kinds: ['killable', 'move', 'cut'] },
  },
  {
    name: 'kill-declared-but-not-done',
    rule: 'R19',
    recreates: 'the site declares the time of a kill, but neither the daemon nor the guard kills',
    edits: [
      guardNeverKills,
      {
        file: 'site/embedded/deadline-kill.ts',
        find: 'killAt === undefined ||',
        replace: 'true ||',
      },
    ],
    scenarios: ['killed-by-the-guard'],
    seeds: 10,
    theme: 'killed-by-the-guard',
    checkers: ['mutual-exclusion'],
  },
  {
    name: 'trusts-the-stop',
    rule: 'R14',
    recreates:
      'a stop counts as soon as its agent reports success, although the service still runs',
    edits: [
      {
        file: LEFTOVERS,
        find: "if (action === 'stop') return returnCode",
        replace: "if (action === 'stop') return false && returnCode",
      },
    ],
    scenarios: ['stop-leaves-processes'],
    seeds: 10,
    theme: 'stop-leaves-processes',
    checkers: ['mutual-exclusion'],
  },
  {
    name: 'trusts-the-probe',
    rule: 'R14',
    recreates: 'a resource counts as stopped if a probe says so, although its workers still run',
    edits: [{ file: LEFTOVERS, find: "action === 'monitor' &&\n", replace: 'false &&\n' }],
    scenarios: ['crash-leaves-processes'],
    seeds: 10,
    theme: 'crash-leaves-processes',
    checkers: ['mutual-exclusion'],
  },
  {
    name: 'guard-waits-again-for-leftovers',
    rule: 'R14',
    recreates: 'the guard forgets how long the dead daemon has waited for leftover processes',
    edits: [{ file: LEFTOVERS, find: ' - spentMs - nowMs', replace: ' - nowMs' }],
    scenarios: ['guard-ends-leftovers'],
    seeds: 20,
    theme: 'guard-ends-leftovers',
    checkers: ['mutual-exclusion'],
  },
];
