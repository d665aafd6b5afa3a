/**
 * Makes many edits of single resources in linear time. An edit searches the whole document for ids and resources,
 * so each one gets an excerpt that has only the elements that concern it.
 */
import {
  attribute,
  childElements,
  element,
  withChildren,
  type XmlElement,
  type XmlNode,
} from '../../xml/element.ts';
import { allResources, idOf, idsOf, sectionOf, withSection, type Edit } from './document.ts';
import { pairsIn } from './name-values.ts';

export interface Excerpt {
  /** The group or clone around each one comes with it. */
  readonly resources: readonly string[];
  readonly constraints?: readonly string[];
  /** Adds the resources of this type of agent that have had one of these parameters. */
  readonly rivals?: { readonly type: string; readonly values: Iterable<readonly [string, string]> };
}

export interface Batch {
  /** The change may add and replace resources and constraints, but not remove any. Its result is also an excerpt. */
  readonly edit: (
    excerpt: Excerpt,
    change: (root: XmlElement) => Edit,
  ) => Edit & { readonly isChanged: boolean };
  /** The whole document with all edits that have succeeded. */
  readonly result: () => XmlElement;
}

const SECTIONS = ['resources', 'constraints'] as const;

/** Comments have no id, and are their own keys. */
type Children = Map<string | XmlNode, XmlNode>;

const valueKey = (type: string | null, pair: readonly [string, string]): string =>
  JSON.stringify([type, ...pair]);

export function startBatch(root: XmlElement): Batch {
  const childrenOf = (name: string): Children =>
    new Map(
      sectionOf(root, name).children.map((one) => [
        (one.kind === 'element' && idOf(one)) || one,
        one,
      ]),
    );
  const sections = { resources: childrenOf('resources'), constraints: childrenOf('constraints') };
  const ids = idsOf(root);
  const outermost = new Map<string, string>();
  const owners = new Map<string, Set<string>>();
  const register = (of: XmlElement): void => {
    for (const { element: one, around } of allResources(of)) {
      outermost.set(idOf(one), idOf(around[0] ?? one));
      for (const pair of pairsIn(one, 'instance_attributes')) {
        const key = valueKey(attribute(one, 'type'), pair);
        owners.set(key, (owners.get(key) ?? new Set<string>()).add(idOf(one)));
      }
    }
  };
  register(root);
  let isEdited = false;
  return {
    edit: ({ resources, constraints = [], rivals }, change) => {
      const others = [...(rivals?.values ?? [])].flatMap((pair) => [
        ...(owners.get(valueKey(rivals?.type ?? null, pair)) ?? []),
      ]);
      const keys = {
        resources: [...resources, ...others].flatMap((id) => outermost.get(id) ?? []),
        constraints,
      };
      const parts = SECTIONS.map((name) =>
        element(
          name,
          {},
          [...new Set(keys[name])].flatMap((id) => sections[name].get(id) ?? []),
        ),
      );
      const made = withFreeIds({ root, parts, ids }, change);
      if (!made.ok || !made.isChanged) return made;
      for (const name of SECTIONS)
        for (const one of childElements(sectionOf(made.value.root, name)))
          sections[name].set(idOf(one), one);
      register(made.value.root);
      isEdited = true;
      return made;
    },
    result: () =>
      (isEdited ? SECTIONS : []).reduce(
        (next, name) =>
          withSection(next, name, (section) => withChildren(section, [...sections[name].values()])),
        root,
      ),
  };
}

interface Editing {
  readonly root: XmlElement;
  readonly parts: readonly XmlElement[];
  /** Those of the whole document, which are kept up to date. */
  readonly ids: Set<string>;
}

/** If the change takes an id that is in use outside the excerpt, it is repeated with that id in the excerpt. */
function withFreeIds(
  { root, parts, ids }: Editing,
  change: (root: XmlElement) => Edit,
): ReturnType<Batch['edit']> {
  const excerpt = withChildren(root, [element('configuration', {}, parts)]);
  const made = change(excerpt);
  if (!made.ok || made.value.root === excerpt) return { ...made, isChanged: false };
  const [before, after] = [idsOf(excerpt), idsOf(made.value.root)];
  const taken = [...after].filter((id) => !before.has(id) && ids.has(id));
  if (taken.length > 0)
    return withFreeIds(
      { root, ids, parts: [...parts, ...taken.map((id) => element('taken', { id }))] },
      change,
    );
  for (const id of before) ids.delete(id);
  for (const id of after) ids.add(id);
  return { ...made, isChanged: true };
}
