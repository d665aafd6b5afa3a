/**
 * Plans the exchanges of tokens that `geo join` could not make: a host that joins exchanges tokens only with the members
 * that answer at that moment, and only with one node of a Pacemaker site. A token that an operator has deleted is never restored.
 */
import { problem, type Problem } from '../../base/problem.ts';
import type { MemberRole } from '../../base/role.ts';
import type { Plan } from '../plan.ts';

export interface TrustedMember {
  readonly address: string;
  readonly role: MemberRole;
  /**
   * `missing`: the member answers, and this host has no token for its certificate. `refused`: the member has deleted or
   * restricted the token of this host. `withdrawn`: this host has deleted the member's token, and has none for it.
   */
  readonly trust: 'complete' | 'silent' | 'missing' | 'refused' | 'withdrawn';
  /** The members that have exchanged tokens with it. Empty unless this host has joined there. */
  readonly knows: readonly string[];
}

export interface TrustSurvey {
  readonly self: string;
  /** The other members. */
  readonly members: readonly TrustedMember[];
  /** The other nodes of this site, which are the same member and so use the same tokens. */
  readonly nodes: readonly string[];
  /** The members that have exchanged tokens with any node of this site. */
  readonly knows: readonly string[];
}

/** Gets a token for `member` from a node, or else exchanges tokens with it through one of the sites. */
export interface TrustAction {
  readonly member: string;
  readonly role: MemberRole;
  readonly nodes: readonly string[];
  readonly sites: readonly string[];
}

export function planTrust({ self, members, nodes, knows }: TrustSurvey): Plan<TrustAction> {
  const steps = members.flatMap(({ address: member, role, trust }) => {
    const sites = members.flatMap((one) =>
      one.role === 'site' && one.knows.includes(member) ? one.address : [],
    );
    const asksNodes = nodes.length > 0 && (role === 'site' || knows.includes(member));
    if (trust !== 'missing' || (sites.length === 0 && !asksNodes)) return [];
    const what = `let ${self} and ${member} trust each other`;
    return { what, member: self, action: { member, role, nodes, sites } };
  });
  const problems = members.flatMap(({ address, role, trust }): readonly Problem[] => {
    if (trust !== 'refused' && trust !== 'withdrawn') return [];
    const found = trust === 'refused' ? withdrawn(address, self) : withdrawn(self, address);
    // The ring can be changed without access to an arbitrator.
    return [role === 'site' ? found : { ...found, severity: 'warning' }];
  });
  return { steps, problems };
}

export const withdrawn = (host: string, member: string): Problem =>
  problem(
    'token-withdrawn',
    `${host} has deleted or restricted the token of ${member}; to restore it, run on ${host}: geo invite ${member}`,
  );
