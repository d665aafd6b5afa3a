/** Mutants of who counts, and of what is waited for before the ring or an operator is told: R1, R3, R5, R7, R9, R15 to R17. */
import type { Mutant } from './mutant.ts';

export const quorumMutants: readonly Mutant[] = [
  {
    name: 'half-is-a-quorum',
    rule: 'R9',
    recreates: 'half of a ring of four is taken for a quorum: each half elects its own holder',
    edits: [
      {
        file: 'core/ring/ticket/quorum.ts',
        find: '.length >= quorumOf(list));',
        replace: '.length >= list.length / 2);',
      },
    ],
    scenarios: ['halves-of-four'],
    seeds: 10,
    firstSeed: 4,
  },
  {
    name: 'one-list-while-members-change',
    rule: 'R18',
    recreates:
      'a site with other members in its booth.conf forgets at once whom it counted on before',
    edits: [
      {
        file: 'core/ring/member/member-list.ts',
        find: 'isChanging && former !== null ? [present, former] : [present]',
        replace: '[present]',
      },
    ],
    scenarios: ['arbitrator-replaced-at-the-holder'],
    seeds: 10,
    theme: 'arbitrator-replaced-at-the-holder',
    checkers: ['mutual-exclusion'],
  },
  {
    name: 'change-ends-unfollowed',
    rule: 'R18',
    recreates:
      'a change of the members ends although a quorum of the former list has not followed it',
    edits: [
      {
        file: 'core/ring/member/member-list.ts',
        find: 'former === null || left.length < quorumOf(former)',
        replace: 'former === null || left.length < former.length',
      },
    ],
    scenarios: ['arbitrator-replaced-at-the-holder'],
    seeds: 10,
    theme: 'arbitrator-replaced-at-the-holder',
    checkers: ['mutual-exclusion'],
  },
  {
    name: 'way-back-taken-for-following',
    rule: 'R18',
    recreates:
      'a holder that has gone back to the former list is supported like one that follows the change, which ends without it',
    edits: [
      {
        file: 'core/ring/member/member-list.ts',
        find: '  if (isOnWayBack || presentOf(counted, senderInfo) === formerDigest) return false;\n',
        replace: '',
      },
      {
        file: 'core/ring/member/member-list.ts',
        find: 'leadsBack(known, members) ? { ...change, isWayBack: true } : change',
        replace: 'change',
      },
    ],
    scenarios: ['changed-back-and-again'],
    seeds: 10,
    theme: 'changed-back-and-again',
    checkers: ['mutual-exclusion'],
  },
  {
    name: 'votes-on-the-way-back',
    rule: 'R18',
    recreates: 'a member that goes back supports a site that counts on the old list alone',
    edits: [
      {
        file: 'core/ring/member/member-list.ts',
        find: 'isChanging && isWayBack === true',
        replace: 'false',
      },
    ],
    scenarios: ['one-turns-back-after-the-change'],
    seeds: 10,
    theme: 'one-turns-back-after-the-change',
    checkers: ['mutual-exclusion'],
  },
  {
    name: 'acks-counted-twice',
    rule: 'R1',
    recreates: 'the acks of one member to a renewal that was repeated are counted as those of two',
    edits: [
      {
        file: 'core/ring/ticket/round.ts',
        find: "  if (round.acked.includes(message.from)) return 'ignored';\n",
        replace: '',
      },
      {
        file: 'core/ring/ticket/quorum.ts',
        find: 'list.filter((id) => ids.includes(id)).length >=',
        replace: 'ids.filter((id) => list.includes(id)).length >=',
      },
    ],
    scenarios: ['acked-twice-by-one'],
    seeds: 10,
    theme: 'acked-twice-by-one',
    checkers: ['mutual-exclusion'],
  },
  {
    name: 'votes-counted-twice',
    rule: 'R9',
    recreates: 'two votes of one member, asked twice, are counted as those of two',
    edits: [
      {
        file: 'core/ring/ticket/election.ts',
        find: '  if (election.votes.some(({ voter }) => voter === message.from)) return;\n',
        replace: '',
      },
      {
        file: 'core/ring/ticket/quorum.ts',
        find: 'list.filter((id) => ids.includes(id)).length >=',
        replace: 'ids.filter((id) => list.includes(id)).length >=',
      },
      {
        file: 'core/ring/ticket/objections.ts',
        find: '|| meetsEveryQuorum(context, sure)) return null;',
        replace: '|| isQuorum(context, sure)) return null;',
      },
      {
        file: 'core/ring/ticket/objections.ts',
        find: 'import { meetsEveryQuorum }',
        replace: 'import { isQuorum }',
      },
    ],
    scenarios: ['voted-twice-by-one'],
    seeds: 10,
    theme: 'voted-twice-by-one',
    checkers: ['quorum-first'],
  },
  {
    name: 'reboot-ends-the-abstention',
    rule: 'R7',
    recreates: 'who has lost its memory votes at once when its machine restarts once more',
    edits: [
      {
        file: 'core/ring/ticket/lost-journal.ts',
        find: '  (isUnconfirmed || durable === null || !areRevokesKnown);',
        replace: '  isUnconfirmed;',
      },
      {
        file: 'core/ring/ticket/start-up.ts',
        find: "  if (!isSameBoot && durable.abstainUntil !== null) abstain(turn, 'lost');\n",
        replace: '',
      },
      {
        file: 'core/ring/ticket/start-up.ts',
        find: "  if (!isMemoryLost && !input.isSameBoot) abstain(turn, 'old');\n",
        replace: '',
      },
    ],
    scenarios: ['lost-memory-and-a-reboot'],
    seeds: 10,
    theme: 'lost-memory-and-a-reboot',
  },
  {
    name: 'acks-without-memory',
    rule: 'R7',
    recreates: 'who has lost its memory does not vote, but acks whoever says that it leads',
    edits: [
      {
        file: 'core/ring/ticket/follower.ts',
        find: '  if (isAbstaining(state, now)) return;\n',
        replace: '',
      },
    ],
    scenarios: ['heartbeat-for-who-forgot'],
    seeds: 20,
    firstSeed: 19,
    theme: 'heartbeat-for-who-forgot',
    checkers: ['promises'],
  },
  {
    name: 'revoke-acked-under-a-promise',
    rule: 'R15',
    recreates:
      'a fault of ours: a revoke that reaches the ring late is acked by those who follow the next ' +
      'holder, and told as done while it runs there',
    edits: [
      {
        file: 'core/ring/ticket/revoke.ts',
        find: '      if (bindingPromise(state, message.from, context.now) !== null) return;\n',
        replace: '',
      },
    ],
    scenarios: ['late-revoke-in-a-high-term'],
    seeds: 10,
    theme: 'late-revoke-in-a-high-term',
    checkers: ['revoked'],
  },
  {
    name: 'followed-behind-a-revoke',
    rule: 'R15',
    recreates:
      'a heartbeat that a revoke has overtaken is followed: the ticket is taken for one that was lost',
    edits: [
      {
        file: 'core/ring/ticket/follower.ts',
        find: '  if (isClosed(turn, message)) {',
        replace: '  if (isClosed(turn, message) && context.now < 0) {',
      },
    ],
    scenarios: ['heartbeat-behind-a-revoke'],
    seeds: 10,
    theme: 'heartbeat-behind-a-revoke',
    checkers: ['revoked'],
  },
  {
    name: 'revoke-not-written-down',
    rule: 'R3',
    recreates: 'a member acks a revoke that it would not know of after a crash',
    edits: [
      {
        file: 'core/ring/ticket/revoke.ts',
        find: '  commitFollowing(turn);\n  persist(turn);\n  acknowledge',
        replace: '  commitFollowing(turn);\n  acknowledge',
      },
    ],
    scenarios: ['restart-after-a-revoke'],
    seeds: 5,
    checkers: ['journal'],
  },
  {
    name: 'revoked-as-soon-as-at-home',
    rule: 'R15',
    recreates: 'an operator is told "revoked" when nobody but the holder remembers it',
    edits: [
      {
        file: 'core/ring/ticket/revoke.ts',
        find: "if (round?.command !== 'revoke' || !round.isCounted ||",
        replace: "if (round?.command !== 'revoke' ||",
      },
      {
        file: 'core/ring/ticket/revoke.ts',
        find: "  startRound(turn, 'revoke', 'admin', successor ?? undefined);\n",
        replace:
          "  startRound(turn, 'revoke', 'admin', successor ?? undefined);\n  settleRevoke(turn);\n",
      },
    ],
    scenarios: ['cluster-keeps-it', 'restart-after-a-revoke'],
    seeds: 5,
    checkers: ['quorum-first'],
  },
  {
    name: 'given-away-while-it-runs',
    rule: 'R5',
    recreates:
      'a holder that steps down tells the ring before its cluster has revoked the ticket, and the gate ignores that it is stopping',
    edits: [
      {
        file: 'core/ring/ticket/give-away.ts',
        find: '  commitRevoke(turn);\n',
        replace: '  commitRevoke(turn);\n  finishStepDown(turn);\n',
      },
      {
        file: 'core/ring/ticket/gate.ts',
        find: "if (one.site === scene.self.id || one.state === 'stopped')",
        replace: "if (one.site === scene.self.id || one.state.startsWith('stop'))",
      },
    ],
    scenarios: ['step-down-at-a-slow-cluster'],
    seeds: 10,
    theme: 'step-down-at-a-slow-cluster',
  },
  {
    name: 'given-away-before-it-stopped',
    rule: 'R9',
    recreates:
      'a holder tells the ring that it gives the ticket away while its resources still stop, and the gate ignores that',
    edits: [
      {
        file: 'core/ring/ticket/give-away.ts',
        find: '(stops !== null && stops.stopping === undefined)',
        replace: 'stops !== null',
      },
      {
        file: 'core/ring/ticket/gate.ts',
        find: "if (one.site === scene.self.id || one.state === 'stopped')",
        replace: "if (one.site === scene.self.id || one.state.startsWith('stop'))",
      },
    ],
    scenarios: ['given-away-while-it-stops'],
    seeds: 10,
    theme: 'given-away-while-it-stops',
    checkers: ['mutual-exclusion'],
  },
  {
    name: 'failed-commit-given-up',
    rule: 'R16',
    recreates:
      'what the cluster did not take is not asked for again: the ticket stays granted there',
    edits: [
      {
        file: 'core/ring/ticket/commit-to-cluster.ts',
        find: 'const retryAt = after(turn.context.now, retryMs);',
        replace: 'const retryAt = retryMs < 0 ? after(turn.context.now, retryMs) : null;',
      },
    ],
    scenarios: ['cluster-keeps-it'],
    seeds: 10,
    theme: 'cluster-keeps-it',
  },
  {
    name: 'refused-without-a-word',
    rule: 'R17',
    recreates: 'whose grant ends because another site was elected waits for an answer for ever',
    edits: [
      {
        file: 'core/ring/ticket/follower.ts',
        find: "  if (grantRequest !== null) answer(turn, grantRequest.id, 'overgrant', true);\n",
        replace: '',
      },
    ],
    scenarios: ['both-asked-at-once'],
    seeds: 10,
    theme: 'both-asked-at-once',
    checkers: ['answers'],
  },
];
