/** Gives primitives other ids. They keep their place, and everything that refers to them follows. */
import {
  childElements,
  childNamed,
  type XmlElement,
  withChildReplaced,
} from '../../xml/element.ts';
import { constraintsOf } from './constraint.ts';
import { allResources, cloneAround, idOf, idsOf } from './document.ts';
import { referring } from './reference.ts';

const REFERENCES: ReadonlySet<string> = new Set([...referring, 'id', 'id-ref', 'reference']);

const subtreeOf = (of: XmlElement): readonly XmlElement[] => [
  of,
  ...childElements(of).flatMap(subtreeOf),
];

/**
 * `names`: the new id by the old one; the new ones must be free. `isGenerated`: the id of this constraint is derived from
 * those of its resources, and changes with them.
 */
export function renameResources(
  root: XmlElement,
  names: ReadonlyMap<string, string>,
  isGenerated: (constraint: XmlElement) => boolean,
): XmlElement {
  const configuration = childNamed(root, 'configuration');
  if (names.size === 0 || configuration === null) return root;
  const [ids, taken] = [new Map(names), idsOf(root)];
  for (const name of names.values()) taken.add(name);
  const owners = new Map<string, string>();
  const derive = (id: string, old: string): void => {
    const present = ids.get(id) ?? id;
    const next = `-${present}-`
      .replace(`-${old}-`, () => `-${names.get(old) ?? old}-`)
      .slice(1, -1);
    if (names.has(id) || taken.has(next)) return;
    ids.set(id, next);
    taken.add(next);
  };
  for (const found of allResources(root).filter(({ element }) => names.has(idOf(element)))) {
    const whole = cloneAround(found) ?? found.element;
    owners.set(idOf(whole), idOf(found.element));
    for (const one of subtreeOf(whole)) derive(idOf(one), idOf(found.element));
  }
  for (const constraint of constraintsOf(root).filter(isGenerated))
    for (const [key, value] of constraint.attributes) {
      const old = key === 'id' || !REFERENCES.has(key) ? undefined : owners.get(value);
      if (old !== undefined) derive(idOf(constraint), old);
    }
  const rewritten = (of: XmlElement): XmlElement => ({
    ...of,
    attributes: of.attributes.map(([key, value]) => [
      key,
      REFERENCES.has(key) ? (ids.get(value) ?? value) : value,
    ]),
    children: of.children.map((one) => (one.kind === 'element' ? rewritten(one) : one)),
  });
  return withChildReplaced(root, configuration, rewritten(configuration));
}
