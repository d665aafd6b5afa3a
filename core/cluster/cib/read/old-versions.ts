/** Brings the words of Pacemaker 1 forward while a document is read, as Pacemaker 2 does when it loads one. */
import {
  type XmlElement,
  type XmlNode,
  attribute,
  childElements,
  childNamed,
  descendantsNamed,
  element,
  withAttribute,
  withChild,
  withChildren,
  withChildUpdated,
} from '../../xml/element.ts';
import { clusterProperties } from '../cluster-property.ts';
import { sectionOf, withElementReplaced, withSection } from '../edit/document.ts';
import { type Schema, schemaOf } from '../schema/facts.ts';
import { withAclsOfToday } from './old-acls.ts';
import { withResourcesOfToday } from './old-resources.ts';

export interface Forwarded {
  readonly root: XmlElement;
  /** What was changed: `default-resource-stickiness is now resource-stickiness in rsc_defaults`. */
  readonly changes: readonly string[];
}

type Defaults = 'rsc_defaults' | 'op_defaults';

/** Cluster properties that became defaults of resources or operations. */
export const movedTo: ReadonlyMap<string, readonly [section: Defaults, name: string]> = new Map([
  ['default-resource-stickiness', ['rsc_defaults', 'resource-stickiness']],
  ['is-managed-default', ['rsc_defaults', 'is-managed']],
  ['default-action-timeout', ['op_defaults', 'timeout']],
]);

/** Cluster properties without a successor. */
const dropped: readonly string[] = [
  'default-migration-threshold',
  'default-resource-failure-stickiness',
  'expected-quorum-votes',
  'notification-agent',
  'notification-recipient',
];

/** Agents keep attributes of their own beside the cluster's properties: those stay as they are. */
function nameToday(old: string): string {
  const name = old.replaceAll('_', '-').replace('transition-idle-timeout', 'cluster-delay');
  return clusterProperties.has(name) || movedTo.has(name) || dropped.includes(name) ? name : old;
}

/** The first schemas with the access rules of today, and of Pacemaker 2. */
const [NEW_ACLS, PACEMAKER_2] = [200, 300];

/** The document without the words that its own schema has and the schema `to` has not. */
export function broughtForward(root: XmlElement, to: Schema = PACEMAKER_2): Forwarded {
  const schema = schemaOf(attribute(root, 'validate-with') ?? '');
  if (schema === null || childNamed(root, 'configuration') === null) return { root, changes: [] };
  const changes: string[] = [];
  const passes = (step: Schema): boolean => schema < step && step <= to;
  const next = passes(NEW_ACLS) ? withAclsOfToday(root, changes) : root;
  if (!passes(PACEMAKER_2)) return { root: next, changes };
  const configured = withResourcesOfToday(withProperties(next, changes), changes);
  return { root: withFailCounts(withMembers(configured)), changes };
}

function withProperties(root: XmlElement, changes: string[]): XmlElement {
  const moved = new Map<Defaults, readonly XmlElement[]>();
  const forward = (pair: XmlElement): readonly XmlElement[] => {
    const old = attribute(pair, 'name');
    // Its name stands where its id-ref leads.
    if (old === null) return [pair];
    const name = nameToday(old);
    const target = movedTo.get(name);
    if (target !== undefined) {
      const [section, today] = target;
      changes.push(`${old} is now ${today} in ${section}`);
      moved.set(section, [...(moved.get(section) ?? []), withAttribute(pair, 'name', today)]);
      return [];
    }
    if (dropped.includes(name)) {
      changes.push(`${old} has no effect any more`);
      return [];
    }
    if (name !== old) changes.push(`${old} is now ${name}`);
    return [withAttribute(pair, 'name', name)];
  };
  const inSet = (set: XmlElement): XmlElement =>
    withChildren(
      set,
      set.children.flatMap((one): readonly XmlNode[] => (isPair(one) ? forward(one) : [one])),
    );
  const next = withSection(root, 'crm_config', (section) =>
    withChildren(
      section,
      section.children.map((one) => (one.kind === 'element' ? inSet(one) : one)),
    ),
  );
  // Defaults that the document has already come later, and win.
  return [...moved].reduce((changed, [section, pairs]) => {
    const block = element('meta_attributes', { id: `${section}-of-crm_config` }, pairs);
    return withSection(changed, section, (of) => withChildren(of, [block, ...of.children]));
  }, next);
}

/** Nodes of type `normal` are members today. */
const withMembers = (root: XmlElement): XmlElement =>
  childElements(sectionOf(root, 'nodes'))
    .filter((node) => attribute(node, 'type') === 'normal')
    .reduce(
      (changed, node) => withElementReplaced(changed, node, withAttribute(node, 'type', 'member')),
      root,
    );

const isPair = (one: XmlNode): one is XmlElement => one.kind === 'element' && one.name === 'nvpair';

/** The first release that counts failures by operation: `fail-count-web#monitor_10000`. */
const BY_OPERATION = [3, 0, 13];

function withFailCounts(root: XmlElement): XmlElement {
  const release = (attribute(root, 'crm_feature_set') ?? '').split('.').map(Number);
  const index = BY_OPERATION.findIndex((part, at) => part !== (release[at] ?? 0));
  if (index < 0 || (release[index] ?? 0) > (BY_OPERATION[index] ?? 0)) return root;
  const isOld = (name: string): boolean => /^(?:fail-count|last-failure)-[^#]+$/.test(name);
  return descendantsNamed(root, 'transient_attributes')
    .flatMap((of) => descendantsNamed(of, 'nvpair'))
    .filter((pair) => isOld(attribute(pair, 'name') ?? ''))
    .reduce((changed, pair) => {
      const name = `${attribute(pair, 'name') ?? ''}#any_0`;
      return withElementReplaced(changed, pair, withAttribute(pair, 'name', name));
    }, root);
}

/** Shows each `master` of Pacemaker 1 as what it is today: a clone with `promotable=true`. */
export const withPromotableClones = (root: XmlElement): XmlElement =>
  descendantsNamed(root, 'master').reduce((changed, master) => {
    const id = attribute(master, 'id') ?? '';
    const pair = element('nvpair', { id: `${id}-promotable`, name: 'promotable', value: 'true' });
    const meta = { name: 'meta_attributes' };
    const clone = withChildUpdated({ ...master, name: 'clone' }, meta, (block) =>
      withChild(withAttribute(block, 'id', attribute(block, 'id') ?? `${id}-meta`), pair),
    );
    return withElementReplaced(changed, master, clone);
  }, root);
