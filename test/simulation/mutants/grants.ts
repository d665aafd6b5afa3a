/** Mutants of what sites hold and what operators are told: R8, R9, R10, R15, R16, R17. */
import type { Mutant } from './mutant.ts';

const standsWhenRevoked = {
  file: 'core/ring/ticket/election.ts',
  find: "  if (reason !== 'admin' && (state.holder.kind === 'nobody' || state.sole !== undefined)) return;\n",
  replace: '',
};

export const grantMutants: readonly Mutant[] = [
  {
    name: 'expired-grant-kept',
    rule: 'R8',
    recreates: 'a grant found in the cluster at the start is kept, whatever became of its lease',
    edits: [
      {
        file: 'core/ring/ticket/start-up.ts',
        find: 'if (isGranted && (isLeaseLive(turn) || isManualHolder(turn))) {',
        replace: 'if (isGranted) {',
      },
    ],
    scenarios: ['holder-reboots-alone'],
    seeds: 5,
    theme: 'holder-reboots-alone',
    checkers: ['mutual-exclusion', 'lease-end'],
  },
  {
    name: 'restart-drops-its-ticket',
    rule: 'R8',
    recreates: 'a holder that is restarted within its lease stops what runs, and starts it again',
    edits: [
      {
        file: 'core/ring/ticket/start-up.ts',
        find: 'if (isGranted && (isLeaseLive(turn) || isManualHolder(turn))) {',
        replace: 'if (isGranted && isManualHolder(turn)) {',
      },
    ],
    seeds: 20,
    firstSeed: 9,
    checkers: ['restarts'],
  },
  {
    name: 'grant-beside-a-holder-that-is-heard',
    rule: 'R10',
    recreates:
      'a site that cannot acknowledge the holder, as its cluster is down, goes for its ticket when an operator asks',
    edits: [
      {
        file: 'core/ring/ticket/grant.ts',
        find: '  leaderShown(turn) !== null;',
        replace: '  turn.context.now < 0;',
      },
    ],
    scenarios: ['heard-and-not-acknowledged'],
    seeds: 10,
    theme: 'heard-and-not-acknowledged',
    checkers: ['promises'],
  },
  {
    name: 'no-drain',
    rule: 'R9',
    recreates:
      'the next site begins when the lease ends, without acquire-after, although the last one begins to stop only then and says so',
    edits: [
      {
        file: 'core/ring/ticket/stop-in-time.ts',
        find: 'stopMs !== Infinity) return config.acquireAfterMs;',
        replace: 'stopMs !== Infinity) return 0;',
      },
      {
        file: 'core/ring/ticket/election-times.ts',
        find: 'context.config.acquireAfterMs + extraMs',
        replace: 'extraMs',
      },
      {
        file: 'core/ring/ticket/gate.ts',
        find: "if (one.site === scene.self.id || one.state === 'stopped')",
        replace: "if (one.site === scene.self.id || one.state.startsWith('stop'))",
      },
      {
        file: 'core/ring/ticket/stop-in-time.ts',
        find: 'return earlier(until, later(failedAt, after(until, -longestStopMs)));',
        replace: 'return until;',
      },
    ],
    scenarios: ['failover-behind-the-drain', 'asked-early-while-the-last-one-stops'],
    seeds: 10,
    theme: 'failover-behind-the-drain',
  },
  {
    name: 'granted-into-a-running-stop',
    rule: 'R9',
    recreates: 'a revoked ticket is granted elsewhere while its resources still stop',
    edits: [
      {
        file: 'core/ring/ticket/gate.ts',
        find: "if (one.site === scene.self.id || one.state === 'stopped')",
        replace: "if (one.site === scene.self.id || one.state.startsWith('stop'))",
      },
    ],
    scenarios: ['granted-while-the-last-one-stops'],
    seeds: 10,
    theme: 'granted-while-the-last-one-stops',
    checkers: ['mutual-exclusion'],
  },
  {
    name: 'commit-with-the-votes',
    rule: 'R9',
    recreates: 'the grant is committed once elected, before a quorum acked a heartbeat',
    edits: [
      {
        file: 'core/ring/ticket/commit-to-cluster.ts',
        find: 'return lease !== null && lease.term === state.term && stopsAt(lease) > context.now;',
        replace: "return state.role === 'leader' || lease !== null || context.now < 0;",
      },
      {
        file: 'core/ring/ticket/election.ts',
        find: "  persist(turn);\n  startRound(turn, 'heartbeat');\n}",
        replace: "  persist(turn);\n  startRound(turn, 'heartbeat');\n  tryCommitGrant(turn);\n}",
      },
      {
        file: 'core/ring/ticket/election.ts',
        find: 'import { commitRevoke }',
        replace: 'import { commitRevoke, tryCommitGrant }',
      },
      {
        file: 'core/ring/ticket/gate.ts',
        find: 'if (lease === null) return false;',
        replace: 'if (lease === null) return true;',
      },
    ],
    scenarios: ['holder-killed', 'elected-and-not-acked'],
    seeds: 5,
    checkers: ['quorum-first'],
  },
  {
    name: 'revoke-is-forgotten',
    rule: 'R15',
    recreates: 'voters help to acquire what they remember as revoked',
    edits: [
      {
        file: 'core/ring/ticket/vote.ts',
        find: "if (state.holder.kind === 'nobody' && !isOperatorAsking(turn, message)) {",
        replace: "if (state.holder.kind === 'unknown' && context.now < 0) {",
      },
    ],
    scenarios: ['revoke-not-heard'],
    seeds: 5,
    theme: 'revoke-not-heard',
  },
  {
    name: 'voter-acquires-a-revoked-ticket',
    rule: 'R15',
    recreates: 'a voter whose candidate vanished stands for the ticket itself, revoked or not',
    edits: [
      {
        file: 'core/ring/ticket/election-times.ts',
        find: "if (state.holder.kind !== 'member' || !isSite(context) || config.mode === 'manual') return;",
        replace: "if (!isSite(context) || config.mode === 'manual') return;",
      },
      {
        file: 'core/ring/ticket/vote.ts',
        find: "if (state.holder.kind === 'nobody' && !isOperatorAsking(turn, message)) {",
        replace: "if (state.holder.kind === 'unknown' && context.now < 0) {",
      },
      standsWhenRevoked,
    ],
    scenarios: ['candidate-vanishes-after-a-revoke'],
    seeds: 10,
    theme: 'candidate-vanishes-after-a-revoke',
  },
  {
    name: 'stands-after-the-revoke',
    rule: 'R15',
    recreates:
      'a site stands for election when its handler ends, although it has acknowledged a revoke meanwhile',
    edits: [standsWhenRevoked],
    scenarios: ['revoked-while-the-handler-runs'],
    seeds: 10,
    theme: 'revoked-while-the-handler-runs',
  },
  {
    name: 'later-revoke-ignored',
    rule: 'R15',
    recreates: 'a resumed machine runs on under its old lease, although it hears of a later revoke',
    edits: [
      {
        file: 'core/ring/ticket/prove-lease.ts',
        find: 'if (!isRightHere(turn) || ledTerm <= (lease?.since ?? term)) return;',
        replace: 'if (ledTerm >= 0) return;',
      },
    ],
    scenarios: ['revoked-while-it-was-suspended'],
    seeds: 10,
    theme: 'revoked-while-it-was-suspended',
  },
  {
    name: 'lease-of-a-damaged-journal',
    rule: 'R15',
    recreates: 'a holder goes on with the lease that a damaged journal has from before its revoke',
    edits: [
      {
        file: 'core/ring/ticket/start-up.ts',
        find: '!isLeaseLive(turn) || turn.state.isUnconfirmed',
        replace: '!isLeaseLive(turn)',
      },
    ],
    scenarios: ['revoke-damaged-in-the-journal'],
    seeds: 10,
    theme: 'revoke-damaged-in-the-journal',
  },
  {
    name: 'votes-without-its-journal',
    rule: 'R15',
    recreates:
      'a member that lost its journal helps a site that missed a revoke to take the ticket over',
    edits: [
      {
        file: 'core/ring/ticket/vote.ts',
        find: '!isAskedAsNew(turn, message) &&',
        replace: 'message.term < 0 &&',
      },
    ],
    scenarios: ['revoked-and-forgotten'],
    seeds: 10,
    theme: 'revoked-and-forgotten',
  },
  {
    name: 'stands-without-its-journal',
    rule: 'R15',
    recreates:
      'a site that lost its journal takes over what it had acknowledged as revoked, because another member names a holder',
    edits: [
      {
        file: 'core/ring/ticket/election.ts',
        find: 'if (mustNotHelp(turn, context.self.id))',
        replace: 'if (context.now < 0 && mustNotHelp(turn, context.self.id))',
      },
    ],
    scenarios: ['revoked-and-forgotten-by-the-site'],
    seeds: 10,
    theme: 'revoked-and-forgotten-by-the-site',
  },
  {
    name: 'one-witness-is-enough',
    rule: 'R15',
    recreates:
      'a member that lost its journal believes the candidate alone that nobody revoked the ticket',
    edits: [
      {
        file: 'core/ring/ticket/lost-journal.ts',
        find: 'if (meetsEveryQuorum(turn.context, knownBy)) confirm(turn);',
        replace: 'if (knownBy.length > 0) confirm(turn);',
      },
    ],
    scenarios: ['revoked-and-forgotten'],
    seeds: 10,
    theme: 'revoked-and-forgotten',
  },
  {
    name: 'higher-term-and-no-revoke',
    rule: 'R16',
    recreates: 'a holder that hears of a higher term follows, and its cluster goes on',
    edits: [
      {
        file: 'core/ring/ticket/lease-expiry.ts',
        find: '  if (mayBeGranted(turn.state)) commitRevoke(turn);\n',
        replace: '',
      },
    ],
    scenarios: ['rival-in-a-higher-term'],
    seeds: 10,
    theme: 'rival-in-a-higher-term',
  },
  {
    name: 'helped-and-not-followed',
    rule: 'R16',
    recreates: 'a leader without a lease votes for another one, goes on as leader, and refuses it',
    edits: [
      {
        file: 'core/ring/ticket/vote.ts',
        find: "    if (state.role === 'leader') loseLeadership(turn);\n",
        replace: '',
      },
    ],
    scenarios: ['elected-and-no-disk'],
    seeds: 15,
    firstSeed: 12,
    theme: 'elected-and-no-disk',
    checkers: ['terms-and-votes'],
  },
  {
    name: 'failed-commit-told-as-success',
    rule: 'R16',
    recreates: 'the cluster said no, and the client is told that it is granted',
    edits: [
      {
        file: 'core/ring/ticket/step.ts',
        find: 'const outcome = recordOutcome(turn, input);',
        replace: 'const outcome = recordOutcome(turn, { ...input, failure: null });',
      },
    ],
    scenarios: ['cluster-says-no'],
    seeds: 5,
    theme: 'cluster-says-no',
    checkers: ['told'],
  },
  {
    name: 'endless-election-while-granted',
    rule: 'R8',
    recreates:
      'a holder that restarts in the minority waits for votes without end, the ticket still granted in its cluster',
    edits: [
      {
        file: 'core/ring/ticket/start-up.ts',
        find: '    keepOwnWord(turn);\n    commitRevoke(turn);\n',
        replace: '    keepOwnWord(turn);\n    if (!isGranted) commitRevoke(turn);\n',
      },
    ],
    scenarios: ['holder-reboots-alone'],
    seeds: 10,
    firstSeed: 3,
  },
  {
    name: 'unreachable-sites-not-waited-for',
    rule: 'R10',
    recreates: 'a first grant is committed without waiting for sites that do not answer',
    edits: [
      {
        file: 'core/ring/ticket/gate.ts',
        find: 'isKnown ? -Infinity : unnamedEnd(gate, scene)',
        replace: '-Infinity',
      },
    ],
    scenarios: ['unreachable-site'],
    seeds: 5,
    theme: 'unreachable-site',
    checkers: ['unreachable-sites'],
  },
  {
    name: 'force-beats-the-holder',
    rule: 'R10',
    recreates: 'a forced grant goes ahead at another site while the present holder answers',
    edits: [
      {
        file: 'core/ring/ticket/grant.ts',
        find: '} else if (!isWithoutQuorum && isHeld(turn)) {',
        replace: '} else if (!isForced && isHeld(turn)) {',
      },
    ],
    scenarios: ['forced-while-held'],
    seeds: 5,
    theme: 'forced-while-held',
    checkers: ['refused-while-held'],
  },
  {
    name: 'commit-delay-lost-with-its-client',
    rule: 'R17',
    recreates:
      'a grant loses its commit delay once its client has been told that it is pending and is gone',
    edits: [
      {
        file: 'core/ring/ticket/commit-to-cluster.ts',
        find: "    answerWith(turn, grantRequest.id, { result: 'pending', isFinal, reason: 'step-down' });",
        replace:
          "    answerWith(turn, grantRequest.id, { result: 'pending', isFinal, reason: 'step-down' });\n    if (isFinal) change(turn, { gate: { ...turn.state.gate, unnamedUntil: null } });",
      },
    ],
    scenarios: ['unreachable-site-and-no-wait'],
    seeds: 5,
    theme: 'unreachable-site-and-no-wait',
    checkers: ['unreachable-sites'],
  },
  {
    name: 'request-outlives-its-outcome',
    rule: 'R17',
    recreates:
      'a grant is not over when its client was told the outcome, and is answered once more later ' +
      '(the member forgets whom to answer as well, so that goes too)',
    edits: [
      {
        file: 'core/ring/ticket/step.ts',
        find: "    if (grantRequest !== null) answer(turn, grantRequest.id, 'success', true);\n    change(turn, { grantRequest: null });\n    if (turn.state.lease",
        replace:
          "    if (grantRequest !== null) answer(turn, grantRequest.id, 'success', true);\n    if (turn.state.lease",
      },
      {
        file: 'core/ring/member/ticket-effects.ts',
        find: '  if (isFinal) member.requests.delete(request);\n',
        replace: '',
      },
    ],
    scenarios: ['granted-lost-and-taken-back'],
    seeds: 5,
    checkers: ['answers', 'executed-once'],
  },
  {
    name: 'operator-asks-for-ever',
    rule: 'R17',
    recreates:
      'a holder that has to be elected again says that an operator asks for it, long after the ' +
      'grant was done: that would override what others remember of a revoke',
    edits: [
      {
        file: 'core/ring/ticket/leader-renewal.ts',
        find: "state.grantRequest === null ? 'reacquire' : 'admin';",
        replace: "state.term < 0 ? 'reacquire' : 'admin';",
      },
    ],
    scenarios: ['told-of-a-higher-term'],
    seeds: 5,
    firstSeed: 3,
    checkers: ['executed-once'],
  },
  {
    name: 'grant-remembered-in-silence',
    rule: 'R15',
    recreates:
      'a site that was cut off during a grant takes the older revoke for the last word, and nobody takes the lost ticket',
    edits: [
      {
        file: 'core/ring/ticket/timers.ts',
        find: '  { at: callAt, run: callSites },\n',
        replace: '',
      },
    ],
    scenarios: ['granted-while-the-other-was-away'],
    seeds: 10,
    theme: 'granted-while-the-other-was-away',
    checkers: ['liveness'],
  },
  {
    name: 'release-remembered-in-silence',
    rule: 'R15',
    recreates:
      'nobody takes a released ticket, because the only site that is left missed its grant',
    edits: [
      {
        file: 'core/ring/ticket/call-for-takeover.ts',
        find: 'promise === null && holder.isReleased',
        replace: 'promise === null && holder.successor !== undefined',
      },
    ],
    scenarios: ['released-while-the-other-was-away'],
    seeds: 10,
    theme: 'released-while-the-other-was-away',
    checkers: ['liveness'],
  },
];
