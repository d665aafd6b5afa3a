/** Every checker that a run has. */
import { answers } from './answers.ts';
import { assertions } from './assertions.ts';
import type { CheckerKind } from './checker.ts';
import { executedOnce } from './executed-once.ts';
import { firstGrants } from './first-grants.ts';
import { grantTerms } from './grant-terms.ts';
import { journal } from './journal.ts';
import { journalPrefixes } from './journal-prefixes.ts';
import { lateRenewal } from './late-renewal.ts';
import { leaseEnd } from './lease-end.ts';
import { liveness } from './liveness.ts';
import { moves } from './moves.ts';
import { mutualExclusion } from './mutual-exclusion.ts';
import { needlessStops } from './needless-stops.ts';
import { needlessTerms } from './needless-terms.ts';
import { promises } from './promises.ts';
import { quorumFirst } from './quorum-first.ts';
import { readySitesFirst } from './ready-sites-first.ts';
import { recovery } from './recovery.ts';
import { refusedWhileHeld } from './refused-while-held.ts';
import { releasedTerms } from './released-terms.ts';
import { restarts } from './restarts.ts';
import { revoked } from './revoked.ts';
import { routineWork } from './routine-work.ts';
import { swiftElections } from './swift-elections.ts';
import { termsAndVotes } from './terms-and-votes.ts';
import { told } from './told.ts';
import { unreachableSites } from './unreachable-sites.ts';

export const allCheckers: readonly CheckerKind[] = [
  mutualExclusion,
  revoked,
  termsAndVotes,
  grantTerms,
  needlessTerms,
  needlessStops,
  routineWork,
  recovery,
  moves,
  releasedTerms,
  restarts,
  leaseEnd,
  told,
  promises,
  lateRenewal,
  unreachableSites,
  quorumFirst,
  answers,
  executedOnce,
  refusedWhileHeld,
  swiftElections,
  readySitesFirst,
  firstGrants,
  journal,
  journalPrefixes,
  assertions,
  liveness,
];
