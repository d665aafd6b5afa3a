/** What a site remembers while it holds a ticket without a quorum. `without-quorum.ts` has the rules. */
import type { MemberId } from '../../base/address.ts';
import type { RingMember } from '../config/model.ts';
import type { Copies } from '../wire/copies.ts';

export interface SoleHolding {
  /** When an operator last chose this site. A site that has run the service since then is a rival. */
  readonly sinceEpochMs: number;
  /** The provisional fencing token. */
  readonly token: number;
  /** The provisional generation of the data; null: no agent keeps a record of copies. */
  readonly generation: number | null;
  /** The ring's record of copies, as far as it was known then, said that this site is behind. */
  readonly wasBehind: boolean;
  /** An operator has stopped the service. The ring gets that revoke when it has a quorum again. */
  readonly isRevoked: boolean;
  /** The sites that know of this holding, and have shown that they did not serve meanwhile. */
  readonly cleared: readonly MemberId[];
  readonly rivals: readonly MemberId[];
}

export const servesAlone = ({ sole }: { readonly sole?: SoleHolding | undefined }): boolean =>
  sole?.isRevoked === false;

export const otherSiteIds = ({
  members,
  self,
}: {
  readonly members: readonly RingMember[];
  readonly self: RingMember;
}): readonly MemberId[] =>
  members.flatMap(({ id, role }) => (role === 'site' && id !== self.id ? id : []));

/** The record by which this site acts. Without a quorum, all other sites count as behind, but no other member stores that. */
export function copiesInForce(
  {
    sole,
    copies,
  }: { readonly sole?: SoleHolding | undefined; readonly copies?: Copies | undefined },
  behind: readonly MemberId[],
): Copies | undefined {
  if (sole === undefined || (sole.generation === null && copies === undefined)) return copies;
  return { term: sole.token, serial: 0, behind, generation: sole.generation ?? 0 };
}
