/** Marks what an interrupted `geo apply` has left in a cluster, so that status can name the remedy. */

/** The ids of the ticket constraints in `apply/site/former-ties.ts` begin with this. They are no part of a definition. */
export const FORMER_TIE = 'apply-former-';

/** Part of the reason why such a constraint keeps a resource from running. */
export const UNFINISHED_APPLY = 'it needs two tickets until a run of geo apply has finished';
