/**
 * The faults that booth was seen to have in the ring and with clients, and the mutants that bring each
 * back here: every one is caught in a directed plan, or scene, that names its row. `npm run sim:mutants` ends
 * with this list.
 */
export const hazardRows: Readonly<Record<string, readonly string[]>> = {
  'lease-outlasts-promises': ['lease-from-acks', 'lease-from-the-resend'],
  'vanished-candidate': ['voter-acquires-a-revoked-ticket'],
  'repeated-vote-request': ['repeats-without-a-reason', 'revoke-is-forgotten'],
  'vote-taken-for-holder': ['old-votes-leak'],
  'stale-status-answer': ['hearsay-makes-acquire'],
  'step-down-during-lease': ['stale-step-down', 'step-down-bypasses-a-promise'],
  'heartbeat-during-lease': ['heartbeat-beats-a-promise', 'any-member-leads'],
  'deposed-without-revoke': ['higher-term-and-no-revoke'],
  'decreasing-term': ['terms-go-back'],
  'forgotten-vote': ['arbitrator-forgets'],
  'acquire-after-cut-short': ['no-drain'],
  // Ignored here as by booth, for rings with both; but not without a word.
  'acquire-after-in-defaults': ['defaults-without-a-word'],
  'failover-without-delay': ['no-drain'],
  'rounded-lease': ['lease-cut-to-whole-seconds'],
  'missed-revoke': ['revoke-given-up'],
  'commit-before-acks': ['commit-with-the-votes'],
  'client-disconnects': [
    'hang-up-executes-again',
    'hang-up-clears-the-delay',
    'grant-executed-again',
  ],
  'answer-to-wrong-client': ['connection-number-again', 'answer-to-the-last-one'],
  'concurrent-grants': ['second-grant-clears-the-delay'],
  // To have nothing to revoke is a success here, too: it is as was asked.
  'client-gives-up': ['giving-up-is-success'],
  'half-closed-connection': ['half-closed-is-gone'],
  'unbounded-connections': [
    'any-number-of-connections',
    'any-time-for-a-request',
    'lost-grant-not-answered',
  ],
};
