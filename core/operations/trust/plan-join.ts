/**
 * Plans how this host becomes the member that another host has invited.
 *
 * Every step may be repeated, so the same command finishes a join that was killed. Only the last step uses up the invitation.
 */
import type { Problem } from '../../base/problem.ts';
import type { RingConfig, RingMember } from '../../ring/config/model.ts';
import { hostsAmong, isWitness } from '../../ring/config/witness-address.ts';
import type { Plan, Step } from '../plan.ts';

export interface JoinSurvey {
  readonly config: RingConfig;
  /** The member that this host becomes. */
  readonly self: RingMember;
  readonly inviter: RingMember;
  /** No file of the ring was here before the first attempt. */
  readonly isNewHost: boolean;
  /** The cluster of the site starts the daemon later. */
  readonly isRunByCluster: boolean;
  readonly findings: readonly Problem[];
}

export type JoinAction =
  | { readonly kind: 'try-ports' | 'store-files' | 'start' | 'await-packets' }
  | { readonly kind: 'finish' | 'fetch-witness' | 'use-invitation' | 'undo' }
  | { readonly kind: 'trust'; readonly member: RingMember };

const step = (what: string, action: JoinAction): Step<JoinAction> => ({
  what,
  member: null,
  action,
});

export function planJoin(survey: JoinSurvey): Plan<JoinAction> {
  const { config, self, inviter, isNewHost, isRunByCluster, findings } = survey;
  // The inviting host introduces the others, so that the ring can also be changed without it.
  const others = hostsAmong(config.members).filter(({ id }) => id !== self.id && id !== inviter.id);
  // Without a ticket, members send no packets.
  const isHeard = !isRunByCluster && config.tickets.length > 0;
  const needsWitness = self.role === 'site' && config.members.some(isWitness);
  const first = step('try the ports', { kind: 'try-ports' });
  return {
    steps: [
      // The undo covers all steps, also those of an earlier attempt.
      isNewHost ? { ...first, undo: { kind: 'undo' } } : first,
      step('store booth.conf and the key', { kind: 'store-files' }),
      step('start the daemon', { kind: 'start' }),
      ...(isHeard
        ? [step(`send packets to ${inviter.address.text}`, { kind: 'await-packets' })]
        : []),
      ...[inviter, ...others].map((member) =>
        step(`exchange tokens with ${member.address.text}`, { kind: 'trust', member }),
      ),
      { ...step('keep the files', { kind: 'finish' }), commits: true },
      ...(needsWitness
        ? [step('fetch the settings of the witness', { kind: 'fetch-witness' })]
        : []),
      step('use up the invitation', { kind: 'use-invitation' }),
    ],
    problems: findings,
  };
}
