/** Mutants of what becomes of machines that are stored, restored, suspended, copied, started anew and shut down. */
import type { Mutant } from './mutant.ts';

export const machineMutants: readonly Mutant[] = [
  {
    name: 'claim-compared-with-a-candidacy',
    rule: 'R16',
    recreates:
      'a holder that stands again after a restart takes the claims of a newer holder for those of a rival in its election',
    edits: [
      {
        file: 'core/ring/ticket/lease-times.ts',
        find: 'lease?.term ?? term;',
        replace: 'Math.max(lease?.term ?? term, term);',
      },
    ],
    scenarios: ['restarted-as-it-resumes'],
    seeds: 10,
    firstSeed: 2,
    theme: 'restarted-as-it-resumes',
  },
  {
    name: 'put-back-journal-believed',
    rule: 'R7',
    recreates: 'a journal that is put back while the host runs is taken for that of the last run',
    edits: [
      {
        file: 'core/daemon/journal/open-journal.ts',
        find: 'found.header.isComplete && !isPutBack',
        replace: 'found.header.isComplete',
      },
    ],
    scenarios: ['journal-put-back'],
    seeds: 10,
    theme: 'journal-put-back',
  },
  {
    name: 'backup-believed',
    rule: 'R7',
    recreates: 'a member that was booted from a backup takes the promises in it for its last ones',
    edits: [
      {
        file: 'core/ring/ticket/start-up.ts',
        find: "  if (!isMemoryLost && !input.isSameBoot) abstain(turn, 'old');\n",
        replace: '',
      },
    ],
    scenarios: ['arbitrator-from-a-backup'],
    seeds: 10,
    theme: 'arbitrator-from-a-backup',
  },
  {
    name: 'standstill-unnoticed',
    rule: 'R16',
    recreates: 'a holder whose clocks stood still goes on, although those of the others have not',
    edits: [
      {
        file: 'core/ring/member/suspend-detection.ts',
        find: "{ kind: 'stood-still', stoodMs }",
        replace: "{ kind: 'wake' }",
      },
    ],
    scenarios: ['resumed-and-not-heard'],
    seeds: 10,
    theme: 'resumed-and-not-heard',
  },
  {
    name: 'claim-from-the-future-ignored',
    rule: 'R16',
    recreates: 'a holder that is behind by more than maxtimeskew refuses to hear of the next one',
    edits: [
      {
        file: 'core/ring/member/suspend-detection.ts',
        find: "{ kind: 'refused-claim', from, term, isFromTheFuture }",
        replace: "{ kind: 'wake' }",
      },
    ],
    scenarios: ['holder-suspended-for-longer-than-skew'],
    seeds: 10,
    theme: 'holder-suspended-for-longer-than-skew',
  },
  {
    name: 'twins-count',
    rule: 'R4',
    recreates: 'a member that runs twice votes for one site here, for another there',
    edits: [
      {
        file: 'core/ring/member/receive.ts',
        find: 'if (peer.runs.areTwins)',
        replace: 'if (peer.runs.areTwins === undefined)',
      },
    ],
    scenarios: ['arbitrator-runs-twice'],
    seeds: 10,
    theme: 'arbitrator-runs-twice',
  },
  {
    name: 'starts-in-another-mode',
    rule: 'R5',
    recreates: 'a member starts with another mode while a site may hold the ticket',
    edits: [
      {
        file: 'core/ring/member/mode-change.ts',
        find: 'if (id === null) return [];',
        replace: 'if (true) return [];',
      },
    ],
    scenarios: ['mode-changed-while-held'],
    seeds: 1,
    theme: 'mode-changed-while-held',
  },
  {
    name: 'gives-away-while-it-stops',
    rule: 'R9',
    recreates: 'a host that shuts down gives its tickets away before their resources have stopped',
    edits: [
      {
        file: 'site/embedded/host-shutdown.ts',
        find: 'const tickets = idleOf(turn, held);',
        replace: 'const tickets = held;',
      },
    ],
    scenarios: ['shutdown-while-it-stops'],
    seeds: 1,
    theme: 'shutdown-while-it-stops',
  },
];
