/** Every mutant, those that matter most first. */
import { claimMutants } from './claims.ts';
import { clientMutants } from './clients.ts';
import { copyMutants } from './copies.ts';
import { gateMutants } from './gate.ts';
import { grantMutants } from './grants.ts';
import { historyMutants } from './history.ts';
import { drbdMutants } from './drbd.ts';
import { keeperMutants } from './keeper.ts';
import { killMutants } from './kills.ts';
import { leaseMutants } from './leases.ts';
import { machineMutants } from './machines.ts';
import { moveMutants } from './moves.ts';
import type { Mutant } from './mutant.ts';
import { pacemakerMutants } from './pacemaker.ts';
import { quorumMutants } from './quorums.ts';
import { reloadMutants } from './reloads.ts';
import { shortLeaseMutants } from './short-leases.ts';
import { singleLineMutants } from './single-lines.ts';
import { voteMutants } from './votes.ts';
import { witnessMutants } from './witness.ts';
import { worstDayMutants } from './worst-day.ts';
import { handOverMutants } from './hand-overs.ts';
import { replacementMutants } from './replacements.ts';

export const allMutants: readonly Mutant[] = [
  ...leaseMutants,
  ...gateMutants,
  ...copyMutants,
  ...keeperMutants,
  ...drbdMutants,
  ...witnessMutants,
  ...killMutants,
  ...shortLeaseMutants,
  ...moveMutants,
  ...handOverMutants,
  ...replacementMutants,
  ...worstDayMutants,
  ...voteMutants,
  ...grantMutants,
  ...quorumMutants,
  ...machineMutants,
  ...pacemakerMutants,
  ...historyMutants,
  ...reloadMutants,
  ...clientMutants,
  ...singleLineMutants,
  ...claimMutants,
];
