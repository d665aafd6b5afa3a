/** Copies a resource and its constraints out of a configuration, and puts them back after the resource has been deleted and created again. */
import {
  type XmlElement,
  attribute,
  childElements,
  descendantsNamed,
  element,
  findById,
} from '../../xml/element.ts';
import {
  findResource,
  idOf,
  innerResources,
  sectionOf,
  withElementReplaced,
  withSectionChild,
} from './document.ts';
import { referencesTo, referring, withoutReferences } from './reference.ts';

/** Its first child is the resource, and the others are constraints. null: there is no such resource. */
export function setAside(root: XmlElement, id: string): XmlElement | null {
  const resource = findResource(root, id)?.element;
  if (resource === undefined) return null;
  const ids = referencesTo(root, [resource, ...innerResources(resource)].map(idOf));
  const constraints = childElements(sectionOf(root, 'constraints')).filter((one) =>
    ids.includes(idOf(one)),
  );
  return element('aside', {}, [resource, ...constraints]);
}

/** Each part replaces the one with its id. References to resources that no longer exist are dropped, as their deletion would have done. */
export function putBack(root: XmlElement, aside: XmlElement): XmlElement {
  const [resource, ...constraints] = childElements(aside);
  const present = resource && findResource(root, idOf(resource));
  if (resource === undefined || !present) return root;
  let changed = withElementReplaced(root, present.element, resource);
  for (const constraint of constraints) {
    const old = findById(sectionOf(changed, 'constraints'), idOf(constraint));
    changed =
      old === null
        ? withSectionChild(changed, 'constraints', constraint)
        : withElementReplaced(changed, old, constraint);
  }
  const known = ['resources', 'tags'].map((name) => sectionOf(changed, name));
  const missing = constraints
    .flatMap((one) => [
      ...referring.flatMap((name) => attribute(one, name) ?? []),
      ...descendantsNamed(one, 'resource_ref').map(idOf),
    ])
    .filter((id) => known.every((section) => findById(section, id) === null));
  return withoutReferences(changed, missing).root;
}
