/** Lists the resources that are tied to each ticket, and what the loss of the ticket does to them. */
import type { Cib } from '../../cib/model.ts';
import { lossPolicyFor } from '../../cib/query.ts';
import { idsOf, membersOf } from '../host-primitives.ts';

export interface Tie {
  /** Standby of the ticket only demotes the resource. */
  readonly isOnlyPromoted: boolean;
  /** The effect of a loss that standby does not have; null when loss and standby do the same. */
  readonly harshPolicy: 'fence' | 'freeze' | null;
}

/** Ties by ticket, then by the id of the primitive. */
export type Ties = ReadonlyMap<string, ReadonlyMap<string, Tie>>;

export function tiesIn(cib: Cib): Ties {
  const primitives = primitivesByName(cib);
  const ties = new Map<string, Map<string, Tie>>();
  for (const constraint of cib.constraints) {
    const held = ties.get(constraint.ticket) ?? new Map<string, Tie>();
    ties.set(constraint.ticket, held);
    for (const { resource, role } of constraint.targets) {
      const policy = lossPolicyFor(constraint, role);
      const harshPolicy = policy === 'fence' || policy === 'freeze' ? policy : null;
      const isOnlyPromoted = role === 'Promoted' && policy !== 'stop';
      for (const id of primitives.get(resource) ?? []) {
        const before = held.get(id);
        held.set(id, {
          isOnlyPromoted: isOnlyPromoted && before?.isOnlyPromoted !== false,
          harshPolicy: harshPolicy ?? before?.harshPolicy ?? null,
        });
      }
    }
  }
  return ties;
}

/** Ids of primitives by every id that a constraint may use for them: their own, the group's or the clone's. */
function primitivesByName(cib: Cib): ReadonlyMap<string, readonly string[]> {
  const found = new Map<string, string[]>();
  for (const member of membersOf(cib)) {
    for (const name of idsOf(member)) {
      const known = found.get(name);
      if (known === undefined) found.set(name, [member.primitive.id]);
      else known.push(member.primitive.id);
    }
  }
  return found;
}
