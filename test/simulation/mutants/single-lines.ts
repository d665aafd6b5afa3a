/** Mutants of single lines of `core/ring/ticket` that a rule rests on in rare company only; each has its plan. */
import type { Mutant } from './mutant.ts';

export const singleLineMutants: readonly Mutant[] = [
  {
    name: 'standby-does-not-stand-back',
    rule: 'R9',
    recreates: 'a site in standby takes a lost ticket before one that could run the service',
    edits: [
      {
        file: 'core/ring/ticket/election-times.ts',
        find: 'const turns = isIdle',
        replace: 'const turns = false',
      },
      {
        file: 'core/ring/ticket/election-times.ts',
        find: '(isIdle ? config.expireMs : 0)',
        replace: '0',
      },
    ],
    scenarios: ['standby-site-stands-back'],
    seeds: 10,
    theme: 'standby-site-stands-back',
    checkers: ['ready-sites-first'],
  },
  {
    name: 'stands-without-memory',
    rule: 'R7',
    recreates: 'a site that lost its memory votes for nobody but itself',
    edits: [
      {
        file: 'core/ring/ticket/election.ts',
        find: 'if (state.abstainUntil !== null && state.abstainUntil > now)',
        replace: 'if (state.abstainUntil !== null && state.abstainUntil < 0)',
      },
    ],
    scenarios: ['asked-without-memory'],
    seeds: 10,
    theme: 'asked-without-memory',
  },
  {
    name: 'given-away-and-followed',
    rule: 'R5',
    recreates: 'a late heartbeat of a term in which the ticket was given away is followed',
    edits: [
      {
        file: 'core/ring/ticket/follower.ts',
        find: "return holder.kind === 'member' && holder.isReleased && message.term <= holder.term;",
        replace: 'return false;',
      },
    ],
    scenarios: ['heartbeat-behind-a-step-down'],
    seeds: 10,
    theme: 'heartbeat-behind-a-step-down',
  },
  {
    name: 'stands-for-ever-for-what-was-revoked',
    rule: 'R15',
    recreates:
      'a site that missed a revoke never believes those that remember it, and goes on standing',
    edits: [
      {
        file: 'core/ring/ticket/election.ts',
        find: 'if (election.revokedTerm !== null && !isTermNew)',
        replace: 'if (election.revokedTerm !== null && isTermNew)',
      },
    ],
    scenarios: ['stale-status'],
    seeds: 10,
    firstSeed: 5,
    theme: 'stale-status',
    checkers: ['liveness'],
  },
  {
    name: 'lost-and-not-taken-back',
    rule: 'R15',
    recreates: 'who lost a held ticket waits for others to take it, and there may be none',
    edits: [
      {
        file: 'core/ring/ticket/lease-expiry.ts',
        find: "  planAfterLoss(turn, isHandlerRunning ? 'local-fail' : 'reacquire');\n",
        replace: '',
      },
    ],
    scenarios: ['only-site-cut-off'],
    seeds: 10,
    theme: 'only-site-cut-off',
  },
  {
    name: 'lease-not-remembered',
    rule: 'R8',
    recreates:
      'a holder does not write its lease down, and stops everything when its daemon is restarted',
    edits: [
      {
        file: 'core/ring/ticket/leader-renewal.ts',
        find: '  refreshCommit(turn);\n  persistRound(turn);\n',
        replace: '  refreshCommit(turn);\n',
      },
    ],
    scenarios: ['holder-back-within-its-lease'],
    seeds: 10,
    theme: 'holder-back-within-its-lease',
  },
  {
    name: 'restart-ends-the-wait',
    rule: 'R10',
    recreates:
      'a grant that waits for an unreachable site is committed once its daemon was restarted',
    edits: [
      {
        file: 'core/ring/ticket/start-up.ts',
        find: 'isSameBoot ? durable : countedAnew',
        replace:
          'isSameBoot ? { ...durable, gate: { ...durable.gate, unnamedUntil: null } } : countedAnew',
      },
    ],
    scenarios: ['waits-over-a-restart'],
    seeds: 10,
    theme: 'waits-over-a-restart',
  },
  {
    name: 'follows-and-does-not-say-so',
    rule: 'R17',
    recreates: 'whoever asked for a ticket that another site has by now is left waiting',
    edits: [{ file: 'core/ring/ticket/follower.ts', find: '  dropOwnPlans(turn);\n', replace: '' }],
    scenarios: ['asked-without-memory'],
    seeds: 10,
    theme: 'both-asked-at-once',
  },
  {
    name: 'grant-tried-for-ever',
    rule: 'R17',
    recreates: 'a grant that finds no quorum is never given up',
    edits: [
      {
        file: 'core/ring/ticket/grant.ts',
        find: 'givesUpAt: after(now, PATIENCE *',
        replace: 'givesUpAt: after(now, 1000 * PATIENCE *',
      },
    ],
    scenarios: ['nobody-for-long'],
    seeds: 10,
    theme: 'nobody-for-long',
    checkers: ['answers'],
  },
];
