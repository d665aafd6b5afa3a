/** Edits meta attributes of resources, `target-role` (enable, disable) and `is-managed` (manage, unmanage) included. */
import {
  type XmlElement,
  attribute,
  childNamed,
  childrenNamed,
  withAttribute,
  withChildReplaced,
} from '../../xml/element.ts';
import {
  type FoundResource,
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
  idsOf,
  allResources,
} from './document.ts';
import { type NameValues, type ValueChange, valueIn, withValues } from './name-values.ts';
import { nameHint } from '../../../base/spelling.ts';

/** Sets meta attributes of a resource of any kind; an empty value removes an attribute. */
export function setMeta(root: XmlElement, id: string, values: NameValues): Edit {
  const findings = startFindings();
  const found = findResource(root, id);
  if (found === null) {
    refuse(findings, 'edit-unknown', unknownResource(root, id));
    return conclude(findings, root);
  }
  return conclude(findings, withMeta(root, [found.element], { values }));
}

export const resourceHint = (root: XmlElement, id: string): string =>
  nameHint(
    id,
    allResources(root).map(({ element }) => idOf(element)),
  );

export const unknownResource = (root: XmlElement, id: string): string =>
  `resource "${id}" does not exist; "geo resource status" lists all resources${resourceHint(root, id)}`;

/** The messages for those of the ids that nothing in the CIB has. Constraints may also name tags and templates. */
export function unknownResources(root: XmlElement, ids: readonly string[]): readonly string[] {
  const known = idsOf(root);
  return ids.filter((id) => !known.has(id)).map((id) => unknownResource(root, id));
}

/** Keeps resources stopped (`target-role=Stopped`) until they are enabled. */
export function disableResources(root: XmlElement, names: readonly string[]): Edit {
  const findings = startFindings();
  const found = named(root, names, findings);
  warnOfUnmanaged(found, findings);
  const elements = found.map(({ element }) => element);
  return conclude(findings, withMeta(root, elements, oneAttribute('target-role', 'Stopped')));
}

/** Lets resources run again: removes `target-role` from them, from the clone around them and from what they clone. */
export function enableResources(root: XmlElement, names: readonly string[]): Edit {
  const findings = startFindings();
  const found = named(root, names, findings);
  warnOfUnmanaged(found, findings);
  const elements = found.flatMap((one) => [one.element, ...clones(one), ...clonedInside(one)]);
  const held = elements.filter((one) => valueIn(one, 'meta_attributes', 'target-role') !== null);
  return conclude(findings, withMeta(root, held, oneAttribute('target-role', '')));
}

/** Lets the cluster start and stop resources, or forbids it; `isWithMonitor` switches their monitors as well. */
export function manageResources(
  root: XmlElement,
  names: readonly string[],
  change: { readonly isManaged: boolean; readonly isWithMonitor: boolean },
): Edit {
  const findings = startFindings();
  const found = named(root, names, findings);
  const primitives = found.flatMap(({ element }) => primitivesIn(element));
  const targets = change.isManaged
    ? found.flatMap((one) => [...one.around, one.element, ...insideOf(one.element)])
    : primitives;
  const value = change.isManaged ? '' : 'false';
  const changed = withMeta(root, targets, oneAttribute('is-managed', value));
  if (change.isWithMonitor) {
    const ids = primitives.map(idOf);
    return conclude(findings, withMonitors(changed, ids, change.isManaged));
  }
  if (change.isManaged) warnOfDisabledMonitors(primitives, findings);
  return conclude(findings, changed);
}

/** The resources with these names; a tag stands for all its resources. */
function named(
  root: XmlElement,
  names: readonly string[],
  findings: Findings,
): readonly FoundResource[] {
  const found = new Map<string, FoundResource>();
  for (const name of names) {
    const ids = taggedIds(root, name) ?? [name];
    const isTag = ids[0] !== name;
    for (const id of ids) {
      const one = findResource(root, id);
      // A tag may name constraints too, which have no meta attributes.
      if (one === null && isTag && idsOf(root).has(id)) continue;
      if (one === null) refuse(findings, 'edit-unknown', unknownResource(root, id));
      else found.set(id, one);
    }
  }
  return [...found.values()];
}

/** Ids of the resources that the names and tags stand for; unknown names are left out. */
export const namedResources = (root: XmlElement, names: readonly string[]): readonly string[] =>
  named(root, names, startFindings()).map(({ element }) => idOf(element));

function taggedIds(root: XmlElement, name: string): readonly string[] | null {
  const tag = childrenNamed(sectionOf(root, 'tags'), 'tag').find((one) => idOf(one) === name);
  return tag === undefined ? null : childrenNamed(tag, 'obj_ref').map(idOf);
}

/** The clone directly around a primitive or group. */
const clones = ({ around }: FoundResource): readonly XmlElement[] =>
  around.slice(-1).filter(({ name }) => name !== 'group');

/** The resource that a clone repeats, without the members of a group. */
const clonedInside = ({ element }: FoundResource): readonly XmlElement[] =>
  element.name === 'clone' || element.name === 'master' ? innerResources(element) : [];

const insideOf = (of: XmlElement): readonly XmlElement[] =>
  innerResources(of).flatMap((one) => [one, ...insideOf(one)]);

const primitivesIn = (of: XmlElement): readonly XmlElement[] =>
  [of, ...insideOf(of)].filter(({ name }) => name === 'primitive');

function warnOfUnmanaged(found: readonly FoundResource[], findings: Findings): void {
  for (const { element, around } of found) {
    const isUnmanaged = [element, ...around].some(
      (one) => valueIn(one, 'meta_attributes', 'is-managed') === 'false',
    );
    if (!isUnmanaged) continue;
    warn(
      findings,
      'edit-consequence',
      `resource "${idOf(element)}" is unmanaged: the cluster neither starts nor stops it until "geo resource manage ${idOf(element)}"`,
    );
  }
}

function warnOfDisabledMonitors(primitives: readonly XmlElement[], findings: Findings): void {
  for (const one of primitives) {
    const monitors = monitorsOf(one);
    if (monitors.length === 0 || monitors.some((op) => attribute(op, 'enabled') !== 'false')) {
      continue;
    }
    warn(
      findings,
      'edit-consequence',
      `resource "${idOf(one)}" is managed, but its monitors are disabled; "geo resource manage --monitor ${idOf(one)}" enables them`,
    );
  }
}

const monitorsOf = (primitive: XmlElement): readonly XmlElement[] =>
  childrenNamed(childNamed(primitive, 'operations') ?? primitive, 'op').filter(
    (op) => attribute(op, 'name') === 'monitor',
  );

function withMonitors(root: XmlElement, ids: readonly string[], isEnabled: boolean): XmlElement {
  let changed = root;
  for (const id of ids) {
    const primitive = findResource(changed, id)?.element;
    const operations = primitive === undefined ? null : childNamed(primitive, 'operations');
    if (primitive === undefined || operations === null) continue;
    let next = operations;
    for (const op of monitorsOf(primitive)) {
      const enabled = isEnabled ? null : 'false';
      next = withChildReplaced(next, op, withAttribute(op, 'enabled', enabled));
    }
    changed = withElementReplaced(changed, operations, next);
  }
  return changed;
}

type MetaChange = Omit<ValueChange, 'kind'>;

const oneAttribute = (name: string, value: string): MetaChange => ({
  values: new Map([[name, value]]),
  isFirst: true,
});

/** Applies one change to several elements; each is looked up by its id, as every change makes new objects. */
function withMeta(
  root: XmlElement,
  elements: readonly XmlElement[],
  change: MetaChange,
): XmlElement {
  const ids = idsOf(root);
  let changed = root;
  for (const id of new Set(elements.map(idOf))) {
    const found = findResource(changed, id)?.element;
    if (found === undefined) continue;
    const next = withValues(found, { kind: 'meta_attributes', ...change }, ids);
    changed = withElementReplaced(changed, found, next);
  }
  return changed;
}
