/** Mutants of serving without a quorum (R22). */
import { WORST_DAY_THEME } from '../worst-day/play.ts';
import type { Mutant } from './mutant.ts';

const ALONE = 'core/ring/ticket/without-quorum.ts';
const mutant = (
  name: string,
  recreates: string,
  [file, find, replace]: [string, string, string],
  firstSeed: number,
): Mutant => ({
  name,
  rule: 'R22',
  recreates,
  edits: [{ file, find, replace }],
  seeds: 20,
  firstSeed,
  theme: WORST_DAY_THEME,
});

export const worstDayMutants: readonly Mutant[] = [
  mutant(
    'rival-not-noticed',
    'a site that has served meanwhile counts as one that has not',
    [ALONE, "if (hasServed || hasOtherWrites || isLeaseless(own)) return 'rivals';", ''],
    3,
  ),
  mutant(
    'survivor-silent-after-reboot',
    'the last site does not start its service again after a reboot',
    [ALONE, '!isJustBooted(turn)', 'false'],
    8,
  ),
  mutant(
    'survivor-rejoins-unasked',
    'the last site assumes that the other sites have not served',
    [ALONE, '      cleared: [],', '      cleared: otherSiteIds(context),'],
    13,
  ),
  mutant(
    'first-lease-stops-pacemaker',
    'the rules of the first lease are written without what allows the nodes to run the service',
    ['site/pacemaker/lease-ends.ts', '.held?.leaseUntil === null', '.held === undefined'],
    7,
  ),
];
