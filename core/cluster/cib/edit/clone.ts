/** Puts clones around resources, and removes clones. */
import {
  type XmlElement,
  attribute,
  childElements,
  childrenNamed,
  withAttribute,
  withChildReplaced,
} from '../../xml/element.ts';
import type { AgentMetadata } from '../agent-metadata.ts';
import { withoutDependents } from './delete-resource.ts';
import {
  type FoundResource,
  allResources,
  cloneAround,
  describe,
  findResource,
  idOf,
  innerResources,
  withElementReplaced,
  withSection,
  withSectionChild,
  type Edit,
  type Findings,
  conclude,
  refuse,
  startFindings,
  warn,
  idsOf,
} from './document.ts';
import { unknownResource } from './meta.ts';
import type { NameValues } from './name-values.ts';
import { checkPromotable, newClone } from './place.ts';
import { referring } from './reference.ts';
import { warnOfUntied } from './untied-resources.ts';

export interface Cloning {
  /** A primitive or a group. */
  readonly resource: string;
  readonly isPromotable: boolean;
  /** Null: `ID-clone`. */
  readonly id: string | null;
  readonly meta: NameValues;
  /** Agent meta-data of every primitive that will be in the clone, by id; null: unknown. */
  readonly agents: ReadonlyMap<string, AgentMetadata | null>;
}

/** Puts a clone around a resource; constraints on the resource are moved to the clone. */
export function cloneResource(root: XmlElement, cloning: Cloning, isForced: boolean): Edit {
  const findings = startFindings(isForced);
  const found = cloneable(root, cloning.resource, findings);
  if (found === null) return conclude(findings, root);
  const ids = idsOf(root);
  for (const [resource, metadata] of cloning.agents) {
    checkPromotable({ resource, metadata }, cloning, findings);
  }
  const clone = newClone({ ...cloning, resource: found.element, isDisabled: false }, ids, findings);
  const without = withoutMember(root, found, findings);
  const changed = withSectionChild(without, 'resources', clone);
  const cloned = withReferencesMoved(changed, cloning.resource, idOf(clone));
  warnOfUntied(root, cloned, findings);
  return conclude(findings, cloned);
}

function cloneable(root: XmlElement, id: string, findings: Findings): FoundResource | null {
  const found = findResource(root, id);
  if (found === null) {
    refuse(findings, 'edit-unknown', unknownResource(root, id));
    return null;
  }
  const around = cloneAround(found);
  const isClone = found.element.name !== 'primitive' && found.element.name !== 'group';
  if (around === null && !isClone) return found;
  const why = isClone
    ? 'only primitives and groups can'
    : `it is already in ${describe(around ?? found.element)}`;
  refuse(findings, 'edit-kind', `${describe(found.element)} cannot be cloned: ${why}`);
  return null;
}

/** Takes the resource out of its group, and deletes the group when it becomes empty. */
function withoutMember(
  root: XmlElement,
  { element, around }: FoundResource,
  findings: Findings,
): XmlElement {
  const group = around.at(-1);
  if (group === undefined || innerResources(group).length > 1) {
    return withElementReplaced(root, element, null);
  }
  const without = withElementReplaced(root, group, null);
  return withoutDependents(without, [idOf(group)], findings);
}

/**
 * Moves the constraints on the resource to its clone, except those over sets.
 *
 * Differs from pcs: ticket constraints move too, also those over sets. Pacemaker ignores a constraint on a resource
 * inside a clone, so the resource would run without its ticket.
 */
const withReferencesMoved = (root: XmlElement, from: string, to: string): XmlElement =>
  withConstraints(root, (constraint) => movedTo(constraint, from, to));

/**
 * Moves ticket constraints from the clone to its resource. A constraint on the promoted role alone becomes one on the
 * whole resource, which can no longer be promoted.
 *
 * Differs from pcs, which deletes these constraints, so that the resource runs without its ticket.
 */
const withTicketsMoved = (root: XmlElement, from: string, to: string): XmlElement =>
  withConstraints(root, (constraint) => {
    if (constraint.name !== 'rsc_ticket') return constraint;
    const next = movedTo(constraint, from, to);
    return next !== constraint && attribute(next, 'rsc') === to
      ? withAttribute(next, 'rsc-role', null)
      : next;
  });

const withConstraints = (
  root: XmlElement,
  change: (constraint: XmlElement) => XmlElement,
): XmlElement =>
  withSection(root, 'constraints', (section) => {
    let changed = section;
    for (const constraint of childElements(section)) {
      const next = change(constraint);
      if (next !== constraint) changed = withChildReplaced(changed, constraint, next);
    }
    return changed;
  });

function movedTo(constraint: XmlElement, from: string, to: string): XmlElement {
  let next = constraint;
  for (const name of referring) {
    if (attribute(next, name) === from) next = withAttribute(next, name, to);
  }
  if (constraint.name !== 'rsc_ticket') return next;
  for (const set of childrenNamed(constraint, 'resource_set')) {
    const old = childrenNamed(set, 'resource_ref').find((one) => idOf(one) === from);
    if (old === undefined) continue;
    next = withChildReplaced(next, set, withChildReplaced(set, old, withAttribute(old, 'id', to)));
  }
  return next;
}

/** Removes the clone around a resource; the id may be that of the resource or of the clone. */
export function uncloneResource(root: XmlElement, id: string): Edit {
  const findings = startFindings();
  const found = findResource(root, id);
  const clone = found === null ? null : cloneOf(found);
  if (found === null || clone === null) {
    const message =
      found === null
        ? unknownResource(root, id)
        : `${describe(found.element)} is neither a clone nor in a clone`;
    refuse(findings, found === null ? 'edit-unknown' : 'edit-kind', message);
    return conclude(findings, root);
  }
  if (found.around.some(({ name }) => name === 'group')) {
    const taken = withMemberTakenOut(root, found, findings);
    warnOfUntied(root, taken, findings);
    return conclude(findings, taken);
  }
  const inside = innerResources(clone);
  let changed = withElementReplaced(root, clone, null);
  for (const one of inside) {
    changed = withSectionChild(changed, 'resources', one);
    changed = withTicketsMoved(changed, idOf(clone), idOf(one));
  }
  return conclude(findings, withoutDependents(changed, [idOf(clone)], findings));
}

const cloneOf = (found: FoundResource): XmlElement | null =>
  found.element.name === 'clone' || found.element.name === 'master'
    ? found.element
    : (found.around.find(({ name }) => name === 'clone' || name === 'master') ?? null);

/** Takes a member out of a cloned group; the other members stay cloned. */
function withMemberTakenOut(
  root: XmlElement,
  found: FoundResource,
  findings: Findings,
): XmlElement {
  const group = found.around.at(-1);
  if (group === undefined) return root;
  const isLast = innerResources(group).length === 1;
  const gone = isLast ? (found.around[0] ?? group) : found.element;
  const without = withElementReplaced(root, gone, null);
  const changed = withSectionChild(without, 'resources', found.element);
  if (!isLast) return changed;
  warn(findings, 'edit-consequence', `${describe(gone)} is empty and was deleted too`);
  return withoutDependents(changed, found.around.map(idOf), findings);
}

/** The resource itself when it is a primitive, else the primitives inside it. */
export const primitivesOf = (root: XmlElement, id: string): readonly XmlElement[] =>
  allResources(root)
    .filter(({ element, around }) => idOf(element) === id || around.some((one) => idOf(one) === id))
    .map(({ element }) => element)
    .filter(({ name }) => name === 'primitive');
