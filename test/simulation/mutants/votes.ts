/** Mutants of elections and of what is remembered of them: R3, R4, R7, R9, R11. */
import type { Mutant } from './mutant.ts';

/** The invariants read the vote that must be there. Without it they throw, even with assertions off. */
const withoutInvariants = {
  file: 'core/ring/ticket/step.ts',
  find: '  assertSound(wordBefore(state, input), turn.state, context);\n',
  replace: '',
};

/** The gate would still keep the sites apart after a forged step-down. Alone, this edit does no harm. */
const stepDownOpensTheGate = {
  file: 'core/ring/ticket/give-away.ts',
  find: '    holder: { ...holder, isReleased: true },\n',
  replace:
    '    holder: { ...holder, isReleased: true },\n    gate: { ...state.gate, declarations: [] },\n',
};

export const voteMutants: readonly Mutant[] = [
  {
    name: 'ack-before-fsync',
    rule: 'R3',
    recreates: 'acks and votes leave before what they rest on is on disk',
    edits: [
      {
        file: 'core/daemon/journal/effect-queue.ts',
        find: "    case 'send':\n    case 'answer':",
        replace: "    case 'send':\n      return false;\n    case 'answer':",
      },
    ],
    scenarios: ['power-fails-before-the-fsync'],
    seeds: 5,
  },
  {
    name: 'ack-after-a-failed-write',
    rule: 'R3',
    recreates: 'a write that failed is taken for one that is done',
    edits: [
      {
        file: 'core/daemon/run-member.ts',
        find: 'gate.isFailed = failure !== null;\n    if (failure !== null) loseJournal(loop, failure.message);',
        replace: 'gate.isFailed = false;',
      },
    ],
    scenarios: ['disk-fails'],
    seeds: 10,
    firstSeed: 4,
  },
  {
    name: 'vote-twice-in-a-term',
    rule: 'R4',
    recreates: 'a member votes for whoever asks, as often as asked, in one term',
    edits: [
      {
        file: 'core/ring/ticket/vote.ts',
        find: 'const given = state.vote !== null && state.vote.term >= message.term ? state.vote : null;',
        replace:
          'const given = state.vote !== null && state.vote.term > message.term ? state.vote : null;',
      },
    ],
    seeds: 10,
  },
  {
    name: 'votes-are-not-remembered',
    rule: 'R4',
    recreates: 'a restart forgets the vote, and the term is voted in again',
    edits: [
      {
        file: 'core/ring/ticket/start-up.ts',
        find: 'isSameBoot ? durable : countedAnew',
        replace: 'isSameBoot ? { ...durable, vote: null } : countedAnew',
      },
      withoutInvariants,
    ],
    scenarios: ['voted-and-restarted'],
    seeds: 10,
    theme: 'voted-and-restarted',
    checkers: ['terms-and-votes'],
  },
  {
    name: 'following-is-no-vote',
    rule: 'R4',
    recreates: 'whoever follows a leader of a term still has a vote to give in it',
    edits: [
      {
        file: 'core/ring/ticket/follower.ts',
        find: 'vote: isVoteNewer ? { term: message.term, candidate: message.from } : state.vote,',
        replace: 'vote: isVoteNewer ? null : state.vote,',
      },
    ],
    scenarios: ['acked-and-then-asked'],
    checkers: ['terms-and-votes'],
    seeds: 10,
    theme: 'acked-and-then-asked',
  },
  {
    name: 'arbitrator-forgets',
    rule: 'R7',
    recreates: 'an arbitrator knows nothing of its promises after a restart, and votes at once',
    edits: [
      {
        file: 'core/ring/ticket/start-up.ts',
        find: "if (input.durable !== null) restore(turn, input.durable, input.isSameBoot);\n  if (input.durable === null || !input.isMemoryComplete) abstain(turn, 'lost');",
        replace:
          'if (input.durable !== null && isSite(context)) restore(turn, input.durable, input.isSameBoot);',
      },
      withoutInvariants,
    ],
    scenarios: ['flip-over-a-restart'],
    seeds: 10,
    theme: 'flip-over-a-restart',
    checkers: ['promises', 'mutual-exclusion'],
  },
  {
    name: 'no-memory-no-abstention',
    rule: 'R7',
    recreates: 'a member that lost its state votes at once',
    edits: [
      {
        file: 'core/ring/ticket/start-up.ts',
        find: "if (members.length < 2 || config.mode === 'manual') return;",
        replace: "if (members.length > 0 || config.mode === 'manual') return;",
      },
      {
        file: 'core/ring/ticket/lost-journal.ts',
        find: '  (isUnconfirmed || durable === null || !areRevokesKnown);',
        replace: '  isUnconfirmed;',
      },
    ],
    scenarios: ['flip-over-lost-memory'],
    seeds: 10,
    theme: 'flip-over-lost-memory',
  },
  {
    name: 'abstention-told-as-a-promise',
    rule: 'R7',
    recreates:
      'whoever abstains refuses for as long as that may last, and learns late that it need not: a ring that has just ' +
      'been started grants nothing for a lease',
    edits: [
      {
        file: 'core/ring/ticket/vote.ts',
        find: 'Math.max(promisedMs, ASK_AGAIN_MS)',
        replace: 'leftMs(state.abstainUntil, context.now)',
      },
    ],
    scenarios: ['granted-at-the-start'],
    seeds: 10,
    theme: 'granted-at-the-start',
  },
  {
    name: 'own-word-told-for-its-length',
    rule: 'R8',
    recreates:
      'who helps nobody before its cluster has answered refuses for as long as that may last at most',
    edits: [
      {
        file: 'core/ring/ticket/vote.ts',
        find: 'return isOwn ? Math.min(promiseMs, ASK_AGAIN_MS) : promiseMs;',
        replace: 'return promiseMs;',
      },
    ],
    scenarios: ['granted-while-a-cluster-is-down'],
    seeds: 10,
    theme: 'granted-while-a-cluster-is-down',
  },
  {
    name: 'forgotten-vote-given-again',
    rule: 'R7',
    recreates:
      'a member that lost its memory votes in the terms that others tell it of, in which it may have voted',
    edits: [
      {
        file: 'core/ring/ticket/start-up.ts',
        find: '  if (highestTerm > 0) closeTerms(turn, highestTerm);\n',
        replace: '',
      },
    ],
    scenarios: ['voted-and-forgotten'],
    seeds: 10,
    theme: 'voted-and-forgotten',
  },
  {
    name: 'found-grant-and-helps-others',
    rule: 'R8',
    recreates:
      'a site whose cluster has a ticket granted that nobody knows of helps another to acquire it',
    edits: [
      { file: 'core/ring/ticket/start-up.ts', find: '    keepOwnWord(turn);\n', replace: '' },
    ],
    scenarios: ['granted-before-the-ring'],
    seeds: 10,
    theme: 'granted-before-the-ring',
  },
  {
    name: 'late-refusal-believed',
    rule: 'R11',
    recreates: 'a refusal of an earlier election ends the present one',
    edits: [
      {
        file: 'core/ring/ticket/step.ts',
        find: '    if (message.term < election.term) return;\n',
        replace: '',
      },
    ],
    scenarios: ['refusal-of-an-older-term'],
    seeds: 10,
    theme: 'refusal-of-an-older-term',
  },
  {
    name: 'lost-and-goes-on',
    rule: 'R12',
    recreates: 'an election that no quorum can win any more is held to its end',
    edits: [
      {
        file: 'core/ring/ticket/election.ts',
        find: 'else if (isOver || !isQuorum(context, [...mine, ...missing]))',
        replace: 'else if (isOver)',
      },
    ],
    scenarios: ['granted-at-the-start'],
    seeds: 10,
    theme: 'granted-at-the-start',
  },
  {
    name: 'reboot-taken-for-a-restart',
    rule: 'R7',
    recreates: 'after a reboot the old instants are read on the new boot clock',
    edits: [
      {
        file: 'core/ring/member/journal-entry.ts',
        find: '[...writtenBoots.values()].every((boot) => boot === bootId)',
        replace: '[...writtenBoots.values()].length >= 0',
      },
    ],
    scenarios: ['holder-reboots-alone'],
    seeds: 5,
    theme: 'holder-reboots-alone',
    checkers: ['mutual-exclusion'],
  },
  {
    name: 'torn-tail-accepted',
    rule: 'R7',
    recreates:
      'a damaged journal is taken for one whose last write was torn: what stood behind the damage ' +
      'is forgotten, and nobody abstains',
    edits: [
      {
        file: 'core/ring/ticket/lost-journal.ts',
        find: '  (isUnconfirmed || durable === null || !areRevokesKnown);',
        replace: '  isUnconfirmed;',
      },
      {
        file: 'core/daemon/journal/journal-format.ts',
        find: 'return mayBeTorn && !hasGoodFrame\n',
        replace: 'return mayBeTorn || hasGoodFrame || !hasGoodFrame\n',
      },
      {
        file: 'core/daemon/journal/open-journal.ts',
        find: 'found.header.isComplete && !isPutBack',
        replace: 'found.header.isComplete',
      },
    ],
    scenarios: ['flip-over-damaged-memory'],
    seeds: 10,
    theme: 'flip-over-damaged-memory',
  },
  {
    name: 'torn-frame-believed',
    rule: 'R7',
    recreates:
      'the half of a frame that was being written when the process died is read for what it says: ' +
      'the vote in it counts, and the promise that it cut off is gone',
    edits: [
      {
        file: 'core/daemon/journal/journal-format.ts',
        find: '    if (found === null) return { header,',
        replace: `    if (found === null) {
      const half = new TextDecoder().decode(bytes.subarray(line.atByte));
      const cut = half.lastIndexOf(',"promise"');
      const rest = ',"promise":null,"lease":null,"drainUntil":null,"abstainUntil":null}]';
      if (cut > 0) entries.push(...JSON.parse(half.slice(half.indexOf('['), cut) + rest));
    }
    if (found === null) return { header,`,
      },
    ],
    scenarios: ['flip-over-a-torn-write'],
    seeds: 10,
    theme: 'flip-over-a-torn-write',
    checkers: ['mutual-exclusion', 'promises'],
  },
  {
    name: 'terms-go-back',
    rule: 'R11',
    recreates: 'a heartbeat of an older term is followed',
    edits: [
      {
        file: 'core/ring/ticket/follower.ts',
        find: 'if (message.term < state.term && message.isMarked &&',
        replace: 'if (message.term < 0 && message.isMarked &&',
      },
    ],
    scenarios: ['heartbeat-of-an-older-term'],
    seeds: 10,
    theme: 'heartbeat-of-an-older-term',
  },
  {
    name: 'wild-terms-are-taken',
    rule: 'R11',
    recreates: 'a member takes part in whatever term it hears of, be it the last there is',
    edits: [
      {
        file: 'core/ring/ticket/step.ts',
        find: 'message.term - turn.state.term > MAX_TERM_JUMP',
        replace: 'message.term - turn.state.term > 4 * MAX_TERM_JUMP',
      },
    ],
    scenarios: ['wild-term'],
    seeds: 5,
    theme: 'wild-term',
    checkers: ['terms-and-votes'],
  },
  {
    name: 'waits-for-the-dead',
    rule: 'R12',
    recreates: 'an election that a quorum has decided waits for those who do not answer',
    edits: [
      {
        file: 'core/ring/ticket/election.ts',
        find: 'isWon && (isComplete || isSwift)',
        replace: 'isWon && isComplete',
      },
    ],
    scenarios: ['dead-arbitrator'],
    seeds: 5,
    theme: 'dead-arbitrator',
  },
  {
    name: 'auth-skipped',
    rule: 'auth',
    recreates: 'a datagram that is not signed is taken in a ring that has a key',
    edits: [
      {
        file: 'core/ring/wire/decode-datagram.ts',
        find: 'const mac = key === null ? ok(null) :',
        replace: 'const mac = key === null || bytes.length === TICKET_MESSAGE_BYTES ? ok(null) :',
      },
      stepDownOpensTheGate,
    ],
    scenarios: ['forged-without-a-key'],
    seeds: 5,
    theme: 'forged-without-a-key',
  },
  {
    name: 'unknown-hash-accepted',
    rule: 'auth',
    recreates: 'a MAC of a hash id that nobody knows is not compared with anything',
    edits: [
      {
        file: 'core/ring/wire/authentication.ts',
        find: "!== HASH_ID_SHA1) return err('bad-hash-id');",
        replace: "!== HASH_ID_SHA1) return ok('');",
      },
      stepDownOpensTheGate,
    ],
    scenarios: ['forged-with-an-unknown-hash'],
    seeds: 5,
    theme: 'forged-with-an-unknown-hash',
  },
  {
    name: 'mac-not-compared',
    rule: 'auth',
    recreates: 'any MAC is good',
    edits: [
      {
        file: 'core/ring/wire/authentication.ts',
        find: "if (!isGenuine || view.getUint32(trailerOffset + TRAILER.padding) !== 0) return err('bad-mac');",
        replace: "if (!isGenuine && isGenuine) return err('bad-mac');",
      },
      stepDownOpensTheGate,
    ],
    scenarios: ['forged-with-another-key'],
    seeds: 10,
    theme: 'forged-with-another-key',
  },
];
