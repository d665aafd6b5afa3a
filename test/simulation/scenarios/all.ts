/** Every directed plan. */
import { assert } from '../../../core/base/assert.ts';
import { backupScenarios } from './backups.ts';
import { copyScenarios } from './copies.ts';
import { locationScenarios } from './locations.ts';
import { slowLinkScenarios } from './slow-links.ts';
import { databaseScenarios } from './database.ts';
import { drbdScenarios } from './drbd.ts';
import { flipScenarios } from './flips.ts';
import { freezeScenarios } from './freezes.ts';
import { hazardScenarios } from './hazards.ts';
import { idleSiteScenarios } from './idle-sites.ts';
import { leaseScenarios } from './leases.ts';
import { memberScenarios } from './members.ts';
import { lostJournalScenarios } from './lost-journals.ts';
import { operatorScenarios } from './operators.ts';
import { pacemakerScenarios } from './pacemaker.ts';
import { quorumScenarios } from './quorums.ts';
import { reloadScenarios } from './reloads.ts';
import { ringScenarios } from './ring.ts';
import { rolloutScenarios } from './rollouts.ts';
import { serviceScenarios } from './services.ts';
import { shutdownScenarios } from './shutdowns.ts';
import type { Scenario } from './scenario.ts';
import { shortLeaseScenarios } from './short-leases.ts';
import { suspensionScenarios } from './suspensions.ts';
import { witnessScenarios } from './witness.ts';
import { handOverScenarios } from './hand-overs.ts';

export const allScenarios: readonly Scenario[] = [
  ...leaseScenarios,
  ...lostJournalScenarios,
  ...flipScenarios,
  ...ringScenarios,
  ...quorumScenarios,
  ...operatorScenarios,
  ...hazardScenarios,
  ...rolloutScenarios,
  ...reloadScenarios,
  ...memberScenarios,
  ...freezeScenarios,
  ...backupScenarios,
  ...shutdownScenarios,
  ...suspensionScenarios,
  ...pacemakerScenarios,
  ...copyScenarios,
  ...idleSiteScenarios,
  ...witnessScenarios,
  ...serviceScenarios,
  ...handOverScenarios,
];

/** The plans with a database or with frequent renewals take longer, so they are neither played before the seeds nor varied between them. */
export const namedScenarios: readonly Scenario[] = [
  ...allScenarios,
  ...databaseScenarios,
  ...locationScenarios,
  ...slowLinkScenarios,
  ...drbdScenarios,
  ...shortLeaseScenarios,
];

export function scenarioNamed(name: string): Scenario {
  const found = namedScenarios.find((scenario) => scenario.name === name);
  assert(found !== undefined, `there is a scenario ${name}`);
  return found;
}
