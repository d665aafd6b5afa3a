/** Deletes resources, the resources inside them, and the constraints that refer to them. */
import { type XmlElement, attribute, childElements } from '../../xml/element.ts';
import {
  type FoundResource,
  allResources,
  describe,
  findResource,
  idOf,
  innerResources,
  sectionOf,
  withElementReplaced,
  type Edit,
  type Findings,
  conclude,
  refuse,
  startFindings,
  warn,
} from './document.ts';
import { unknownResource } from './meta.ts';
import { withoutReferences } from './reference.ts';

/** Deletes resources of any kind; a group or clone that becomes empty is deleted too. */
export function deleteResources(root: XmlElement, ids: readonly string[]): Edit {
  const findings = startFindings();
  const found = ids.flatMap((id) => {
    const one = findResource(root, id);
    if (one === null) refuse(findings, 'edit-unknown', unknownResource(root, id));
    return one ?? [];
  });
  return conclude(findings, withoutResources(root, found, findings));
}

/** The document without these resources and the references to them; warns of everything else that was deleted. */
export function withoutResources(
  root: XmlElement,
  found: readonly FoundResource[],
  findings: Findings,
): XmlElement {
  const asked = new Set(found.map(({ element }) => element));
  const gone = allResources(root).filter(
    ({ element, around }) =>
      isDeleted(element, asked) || around.some((one) => isDeleted(one, asked)),
  );
  let changed = root;
  for (const { element, around } of gone) {
    if (around.some((one) => gone.some((other) => other.element === one))) continue;
    changed = withElementReplaced(changed, element, null);
  }
  for (const { element } of gone) {
    if (!asked.has(element) && !isInside(element, asked)) {
      warn(findings, 'edit-consequence', `${describe(element)} is empty and was deleted too`);
    }
  }
  return withoutDependents(
    changed,
    gone.map(({ element }) => idOf(element)),
    findings,
  );
}

/** True for a resource that was named, and for a group or clone that becomes empty. */
const isDeleted = (of: XmlElement, asked: ReadonlySet<XmlElement>): boolean =>
  asked.has(of) ||
  (innerResources(of).length > 0 && innerResources(of).every((one) => isDeleted(one, asked)));

const isInside = (of: XmlElement, asked: ReadonlySet<XmlElement>): boolean =>
  [...asked].some((one) => one !== of && contains(one, of));

const contains = (outer: XmlElement, inner: XmlElement): boolean =>
  childElements(outer).some((child) => child === inner || contains(child, inner));

/** Deletes constraints, tags and fencing levels that refer to the ids, and warns of each. */
export function withoutDependents(
  root: XmlElement,
  ids: readonly string[],
  findings: Findings,
): XmlElement {
  const before = childElements(sectionOf(root, 'constraints'));
  const { root: changed, gone } = withoutReferences(root, ids);
  for (const id of gone) {
    const constraint = before.find((one) => idOf(one) === id);
    const ticket = constraint?.name === 'rsc_ticket' ? attribute(constraint, 'ticket') : null;
    const why =
      ticket === null
        ? 'it referred to a deleted resource'
        : `it tied a deleted resource to ticket "${ticket}"`;
    warn(findings, 'edit-consequence', `"${id}" was deleted too: ${why}`);
  }
  return changed;
}
