/**
 * Reads ticket constraints (`rsc_ticket`). When a constraint is not understood, its resources must not run: otherwise they
 * could run without their ticket at two sites.
 */
import {
  type XmlElement,
  attribute,
  childElements,
  childrenNamed,
  withChildren,
} from '../../xml/element.ts';
import { isFencingEnabled } from '../cluster-property.ts';
import type { LossPolicy, TicketConstraint, TicketTarget } from '../model.ts';
import { named } from './reading.ts';
import { parseRole } from '../role.ts';
import { type Names, membersOfSet, namedResources, targetsOf } from './resource-names.ts';

export function readTicketConstraint(of: XmlElement, names: Names): TicketConstraint | null {
  const fault = faultOf(of);
  if (fault !== null) return refuse(of, fault, names);
  const rsc = attribute(of, 'rsc');
  const targets =
    rsc === null
      ? childrenNamed(of, 'resource_set').flatMap((set) => setTargets(of, set, names))
      : withRole(targetsOf(of, rsc, names), attribute(of, 'rsc-role'));
  if (targets.length === 0) return null;
  const lossPolicy = lossPolicies.find((policy) => policy === attribute(of, 'loss-policy')) ?? null;
  if (lossPolicy === 'fence' && !isFencingEnabled(names.properties)) {
    names.reading.warn(
      'cib-fence-without-fencing',
      `${named(of)}: loss-policy "fence" acts as "stop", because fencing is disabled`,
      of,
    );
  }
  for (const { resource, role } of lossPolicy === 'stop' ? [] : targets) {
    if (role !== 'Promoted' || names.reading.byId.get(resource)?.name !== 'bundle') continue;
    const message = `${named(of)} does not protect bundle "${resource}": Pacemaker 2.1.5 promotes it without the ticket; tie the bundle without a role`;
    names.reading.warnUnguarded('cib-ticket-constraint', message, of);
  }
  return {
    kind: 'ticket',
    id: attribute(of, 'id') ?? '',
    ticket: attribute(of, 'ticket') ?? '',
    targets,
    lossPolicy,
  };
}

const lossPolicies: readonly LossPolicy[] = ['stop', 'demote', 'fence', 'freeze'];
const ticketAttributes = ['id', 'ticket', 'rsc', 'rsc-role', 'loss-policy'];

/** Why a ticket constraint is not understood; null when it is valid. */
const faultOf = (of: XmlElement): string | null => faultOfWords(of) ?? faultOfTargets(of);

function faultOfWords(of: XmlElement): string | null {
  const unknown = of.attributes.find(([name]) => !ticketAttributes.includes(name))?.[0];
  const lossPolicy = attribute(of, 'loss-policy');
  const roles = [
    attribute(of, 'rsc-role'),
    ...childElements(of).map((set) => attribute(set, 'role')),
  ];
  const role = roles.find((text) => text !== null && parseRole(text) === null);
  if ((attribute(of, 'ticket') ?? '') === '') return 'it has no ticket';
  if (unknown !== undefined) return `attribute "${unknown}" is unknown`;
  if (lossPolicy !== null && !lossPolicies.some((policy) => policy === lossPolicy)) {
    return `loss-policy "${lossPolicy}" is unknown, expected ${lossPolicies.join(', ')}`;
  }
  return role === undefined ? null : `role "${role ?? ''}" is unknown`;
}

function faultOfTargets(of: XmlElement): string | null {
  const isSingle = attribute(of, 'rsc') !== null;
  const sets = childElements(of);
  if (sets.some((set) => set.name !== 'resource_set'))
    return 'it contains elements other than resource sets';
  if (isSingle && sets.length > 0)
    return 'it has both rsc and resource sets; keep only one of them';
  return isSingle || sets.length > 0 ? null : 'it has no resource';
}

function refuse(of: XmlElement, fault: string, names: Names): null {
  const ids = namedResources(of).flatMap((id) => targetsOf(of, id, names));
  hold(of, fault, { ids, names });
  return null;
}

/**
 * Marks the resources of a ticket constraint that is misplaced or misspelled as unsafe: the cluster does not see the
 * constraint, and would start them without the ticket. Only a warning, so that a cluster with such a CIB still opens it.
 */
export function holdMisplaced(of: XmlElement, names: Names): void {
  const { byId } = names.reading;
  const sets = childElements(of).flatMap((set) => byId.get(attribute(set, 'id-ref') ?? '') ?? []);
  const told = [of, ...sets.map((set) => withChildren(of, [set]))].flatMap(namedResources);
  const listed = told.flatMap((id) => names.collections.get(id) ?? [id]);
  const ids = [...new Set(listed)].filter((id) => names.understood.has(id));
  if (ids.length === 0) return;
  const reason = `${named(of)} ties ${ids.join(', ')} to a ticket, but is not an rsc_ticket in constraints`;
  for (const id of ids) names.unsafe.set(id, reason);
  names.reading.warn(
    'cib-ticket-constraint',
    `${reason}: until it is, ${ids.join(', ')} will not start`,
    of,
  );
}

/** Marks the resources of a constraint that is not understood as unsafe, and reports them. */
function hold(
  of: XmlElement,
  fault: string,
  { ids, names }: { readonly ids: readonly string[]; readonly names: Names },
): void {
  const reason = `ticket constraint "${attribute(of, 'id') ?? ''}" is not understood: ${fault}`;
  for (const id of ids) names.unsafe.set(id, reason);
  const kept = ids.length === 0 ? '' : `; ${ids.join(', ')} will not start`;
  names.reading.error('cib-ticket-constraint', `${reason}${kept}`, of);
}

function setTargets(of: XmlElement, set: XmlElement, names: Names): readonly TicketTarget[] {
  const target = names.reading.resolved(set);
  if (target === null) return [];
  const ids = membersOfSet(of, target, names);
  const role = attribute(target, 'role');
  if (role === null || parseRole(role) !== null) return withRole(ids, role);
  hold(of, `role "${role}" of set "${attribute(target, 'id') ?? ''}" is unknown`, { ids, names });
  return [];
}

const withRole = (ids: readonly string[], role: string | null): readonly TicketTarget[] =>
  ids.map((resource) => ({ resource, role: role === null ? null : parseRole(role) }));
