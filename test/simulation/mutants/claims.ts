/** For each assertion of `core/ring/ticket` a fault that makes it fail: the ticket freezes, and says which claim. */
import { ticketEdit, type Mutant } from './mutant.ts';

type Change = readonly [file: string, find: string, replace: string];

const claims: readonly (readonly [rule: string, claim: string, ...changes: Change[]])[] = [
  [
    'R11',
    'the term never falls',
    [
      'election',
      'const term = Math.max(turn.state.term, closedTerm ?? 0);',
      'const term = closedTerm ?? 0;',
    ],
  ],
  [
    'R4',
    'a vote is never forgotten',
    [
      'revoke',
      '    holder: holderAfter(context.self.id, revokedTerm, successor),',
      '    vote: null, holder: holderAfter(context.self.id, revokedTerm, successor),',
    ],
  ],
  [
    'R4',
    'no vote goes to a term before the last one',
    [
      'follower',
      'vote: isVoteNewer ? { term: message.term, candidate: message.from } : state.vote,',
      'vote: { term: message.term - 1, candidate: message.from },',
    ],
  ],
  [
    'R4',
    'there is one vote in each term',
    [
      'follower',
      'vote: isVoteNewer ? { term: message.term, candidate: message.from } : state.vote,',
      'vote: { term: message.term, candidate: null },',
    ],
  ],
  [
    'R5',
    'a live promise is not given to another member',
    [
      'start-up',
      'isSameBoot ? durable :',
      'isSameBoot ? { ...durable, promise: durable.promise && { ...durable.promise, to: turn.context.self.id } } :',
    ],
  ],
  [
    'R5',
    'a live promise is never shortened',
    [
      'start-up',
      'isSameBoot ? durable :',
      'isSameBoot ? { ...durable, promise: durable.promise && { ...durable.promise, until: turn.context.now } } :',
    ],
  ],
  [
    'R4',
    'no vote is in a term above the own one',
    ['vote', 'change(turn, { term: message.term, vote:', 'change(turn, { vote:'],
  ],
  [
    'R9',
    'an arbitrator neither leads nor stands for election',
    ['follower', "      self.role === 'site'", '      true'],
    ['election', "if (!isSite(context) || state.role === 'leader'", "if (state.role === 'leader'"],
  ],
  [
    'R4',
    'only a candidate has an election',
    ['election', "    role: 'leader',\n    election: null,\n", "    role: 'leader',\n"],
  ],
  ['R4', 'an election is in the present term', ['vote', '    standBack(turn);\n', '']],
  [
    'R4',
    'a candidate has voted for itself',
    ['election', 'vote: { term, candidate: self.id },', 'vote: { term, candidate: null },'],
  ],
  [
    'R17',
    'a grant and a revoke are never under way together',
    ['step', "'success', true);\n    change(turn, { grantRequest: null });", "'success', true);"],
    ['revoke-requests', '    handler: null,\n    grantRequest: null,\n', '    handler: null,\n'],
  ],
  [
    'R8',
    'a manual ticket is granted to its leader',
    [
      'leader-renewal',
      'change(turn, { nextRenewalAt: after(round.sentAt, MANUAL_RENEWAL_MS) });',
      "change(turn, { nextRenewalAt: after(round.sentAt, MANUAL_RENEWAL_MS), role: turn.state.commit.wanted === 'granted' ? 'follower' : 'leader' });",
    ],
  ],
  [
    'R16',
    'what is granted in the cluster here has a lease',
    ['lease-expiry', '  if (mayBeGranted(turn.state)) commitRevoke(turn);\n', ''],
  ],
  [
    'R5',
    'a leader has promised itself the ticket',
    ['election', '    promise: ownPromise(state, context, term),\n', ''],
  ],
  [
    'R5',
    "a leader's own promise is of the present term",
    ['election', 'ownPromise(state, context, term)', 'ownPromise(state, context, term - 1)'],
  ],
  [
    'R4',
    'a leader has voted in its term',
    [
      'election',
      'vote: { term, candidate: self.id },',
      'vote: { term: term - 1, candidate: self.id },',
    ],
  ],
  [
    'R7',
    'a leader has all its memory',
    [
      'election',
      'if (state.abstainUntil !== null && state.abstainUntil > now)',
      'if (state.abstainUntil !== null && state.abstainUntil < 0)',
    ],
    ['start-up', 'const isProven = hasProof(turn);', 'const isProven = false;'],
  ],
  [
    'R5',
    'a lease rests on the own promise',
    [
      'leader-renewal',
      '    plannedElection: { at: after(context.now, waitMs), reason: nextReason(turn) },',
      '    promise: null, plannedElection: { at: after(context.now, waitMs), reason: nextReason(turn) },',
    ],
  ],
  [
    'R11',
    'no lease is of a term above the own one',
    ['leader-renewal', 'lease: { term, since:', 'lease: { term: term + 1, since:'],
  ],
  [
    'R9',
    'the holder of a ticket with a lease here is this member',
    [
      'leader-renewal',
      "    holder: { kind: 'member', id: self.id, term, isReleased: false },\n",
      '',
    ],
  ],
  [
    'R11',
    'no vote is given below the own term',
    [
      'vote',
      "  if (message.term < state.term) return reject(turn, message, 'term-outdated', 0);\n",
      '',
    ],
    [
      'vote',
      'state.vote.term >= message.term ? state.vote : null',
      'state.vote.term === message.term ? state.vote : null',
    ],
  ],
  [
    'R7',
    'a member that may have forgotten a promise does not vote',
    ['vote', '  if (isAbstaining(state, context.now)) {', '  if (false) {'],
    ['start-up', 'const isProven = hasProof(turn);', 'const isProven = false;'],
  ],
  [
    'R5',
    'no vote is given against a live promise',
    [
      'vote',
      "  if (promisedMs > 0) return reject(turn, message, 'term-still-valid', promisedMs);\n",
      '',
    ],
  ],
  [
    'R5',
    'no leader is followed against a live promise',
    ['follower', '  if (binding !== null) {', '  if (false) {'],
  ],
  [
    'R1',
    'a lease rests on acks of the present term',
    ['round', '      term: turn.state.term,\n', '      term: 0,\n'],
  ],
  [
    'R9',
    'a lease rests on the acks of a quorum',
    ['round', 'isQuorum(turn.context, acked)', 'acked.length >= 1'],
  ],
  [
    'R1',
    'the own promise lasts as long as the lease',
    ['lease-length', 'after(now, spanMs)', 'after(now, config.timeoutMs)'],
  ],
];

/** What these mutants need is rare in seeds drawn freely: a lost memory, or a voter in a later term than the holder. */
const themes: Readonly<Record<string, string>> = {
  'a lease rests on the own promise': 'halves-of-four',
  'a leader has all its memory': 'asked-without-memory',
  'a member that may have forgotten a promise does not vote': 'asked-without-memory',
};

const firstSeeds: Readonly<Record<string, number>> = {
  'a live promise is not given to another member': 2,
  'a live promise is never shortened': 2,
  'an arbitrator neither leads nor stands for election': 2,
  'an election is in the present term': 4,
  'a manual ticket is granted to its leader': 6,
  'what is granted in the cluster here has a lease': 4,
  'no vote is given below the own term': 2,
  'no vote is given against a live promise': 2,
};

export const claimMutants: readonly Mutant[] = claims.map(([rule, claim, ...changes]) => ({
  name: `claim-${claim.toLowerCase().replaceAll(/[^a-z]+/g, '-')}`,
  rule,
  recreates: `it is not true any more that ${claim}`,
  edits: changes.map((change) => ticketEdit(...change)),
  seeds: 20,
  firstSeed: firstSeeds[claim] ?? 0,
  ...(themes[claim] === undefined ? {} : { theme: themes[claim] }),
  claim,
}));
