/** What each checker stands for, in a sentence, for a reader of its violation. */
const sentences: Readonly<Record<string, string>> = {
  'mutual-exclusion':
    'the promise itself: the service of a ticket never runs at two sites, outside the exceptions of the manual (R1 to R9)',
  promises:
    'who has acked a holder helps nobody else before that promise is over, nor while the ticket runs at home (R2, R5, R7, R8)',
  'lease-end':
    'at the end of its lease a holder has renewed it, or revoked in its cluster (R6, R8, R13)',
  'late-renewal': 'a lease that ended is given up before anything else is done (R6)',
  'quorum-first':
    'a quorum votes before a site leads, acks before its cluster has the ticket granted, and remembers a revoke before that is told (R1, R9, R15)',
  revoked:
    'what an operator was told is revoked runs nowhere until an operator asks again (R15, R16)',
  told: 'an operator who is told "granted" can rely on it: the cluster had it by then (R16, R17)',
  answers: 'a request has one final answer, and none is left without (R17)',
  'executed-once': 'a request is executed once (R17)',
  'refused-while-held': 'a grant is refused at once where the holder is known (R10)',
  'terms-and-votes': 'one vote a term, and terms never go back (R4, R11, R16)',
  'grant-terms':
    'whoever is granted the ticket after another site has it in a later term (R4, R11)',
  'needless-terms': 'a message of an older term changes nothing (R11)',
  'released-terms': 'who gave the ticket away leads no more in that term (R5)',
  'needless-stops': 'what runs stops only where its lease is not renewed (R19)',
  'routine-work':
    'routine work neither stops the service nor changes its token, and a planned move waits for nothing but the stop (R8, R9)',
  moves:
    'a move or a drill ends, says what happened, and stops the service only if it can start elsewhere (R9, R17)',
  recovery:
    'after a fault the service is back within the lease, the declared overrun and an election (R9, R12)',
  'ready-sites-first':
    'a site in standby takes no lost ticket while another one could run its service (R12)',
  restarts: 'a daemon that is back within its lease takes over what runs as it is (R8, R14)',
  'unreachable-sites': 'a grant waits for sites that cannot be asked, unless it is forced (R10)',
  'swift-elections':
    'a candidate that a quorum voted for leads at once, whoever else is dead (R12)',
  'first-grants':
    'a ticket that nobody ever had is granted at once, however lately the ring came up (R7, R12)',
  journal: 'what a member says is on its disk before it leaves (R3, R4, R7)',
  'journal-prefixes':
    'whatever prefix of a journal survives tells of a state that its member was in (R3, R4, R11)',
  assertions:
    'an assertion that fails freezes its ticket, and in a ring of ours none ever does (R16)',
  liveness:
    'after the faults every ticket comes to rest: one holder, and every member names it (R12)',
};

/** The sentence and where the checker is; for one without a sentence the place alone. */
export function brokenRule(checker: string): string {
  if (checker === 'database') return 'see the checks of a database in test/simulation/README.md';
  if (checker === 'drbd') return 'see the checks of DRBD in test/simulation/README.md';
  const sentence = sentences[checker];
  const place = `test/simulation/checkers/${checker}.ts`;
  return sentence === undefined ? place : `${sentence}\n  judged by ${place}`;
}
