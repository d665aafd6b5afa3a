/** Resolves the ids in constraints, which may be resources, templates or tags, and warns of ids that do not exist. */
import { type XmlElement, attribute, childNamed, childrenNamed } from '../../xml/element.ts';
import type { Bundle, Options, Resource, ResourceRole, ClusterNode, NodeState } from '../model.ts';
import { named, type Reading } from './reading.ts';
import { parseRole } from '../role.ts';
import type { ResourcesRead } from './resources.ts';

export interface Names {
  readonly properties: Options;
  readonly reading: Reading;
  /** Ids of all resources in the model, in document order. */
  readonly understood: ReadonlySet<string>;
  /** Ids of top-level resources: only these are compared with patterns. */
  readonly topmost: readonly string[];
  readonly ignored: ReadonlySet<string>;
  /** By the id of a resource: the bundle or clone around it. */
  readonly around: ReadonlyMap<string, { readonly kind: 'bundle' | 'clone'; readonly id: string }>;
  /** Resources by tag, and by the template they are made from. */
  readonly collections: ReadonlyMap<string, readonly string[]>;
  readonly unsafe: Map<string, string>;
}

export const namesOf = (
  configuration: XmlElement,
  resources: ResourcesRead,
  scene: { readonly properties: Options; readonly reading: Reading },
): Names => ({
  ...scene,
  understood: new Set([
    ...resources.understood.flatMap(idsOf),
    ...resources.bundles.flatMap(({ id, child }) => (child === null ? [id] : [id, child.id])),
  ]),
  topmost: [...resources.understood, ...resources.bundles].map(({ id }) => id),
  ignored: resources.ignored,
  around: new Map([
    ...resources.bundles.flatMap(inBundle),
    ...resources.understood.flatMap(inClone),
  ]),
  collections: new Map([
    ...readTemplates(configuration, resources.understood),
    ...readTags(configuration),
  ]),
  unsafe: new Map(),
});

type Around = readonly (readonly [
  string,
  { readonly kind: 'bundle' | 'clone'; readonly id: string },
])[];

const inBundle = ({ id, child }: Bundle): Around =>
  child === null ? [] : [[child.id, { kind: 'bundle', id }]];

const inClone = (of: Resource): Around =>
  of.kind === 'clone'
    ? idsOf(of.child).map((inside) => [inside, { kind: 'clone', id: of.id }])
    : [];

function idsOf(resource: Resource): readonly string[] {
  if (resource.kind === 'primitive') return [resource.id];
  const children = resource.kind === 'group' ? resource.members : [resource.child];
  return [resource.id, ...children.flatMap(idsOf)];
}

function readTags(configuration: XmlElement): ReadonlyMap<string, readonly string[]> {
  const section = childNamed(configuration, 'tags');
  const tags = section === null ? [] : childrenNamed(section, 'tag');
  return new Map(
    tags.map((tag) => [
      attribute(tag, 'id') ?? '',
      childrenNamed(tag, 'obj_ref').flatMap((reference) => attribute(reference, 'id') ?? []),
    ]),
  );
}

function readTemplates(
  configuration: XmlElement,
  resources: readonly Resource[],
): ReadonlyMap<string, readonly string[]> {
  const section = childNamed(configuration, 'resources');
  const templates = section === null ? [] : childrenNamed(section, 'template');
  return new Map(
    templates.map((template) => {
      const id = attribute(template, 'id') ?? '';
      return [id, resources.flatMap((resource) => madeFrom(resource, id))];
    }),
  );
}

function madeFrom(resource: Resource, template: string): readonly string[] {
  if (resource.kind === 'primitive') return resource.template === template ? [resource.id] : [];
  const children = resource.kind === 'group' ? resource.members : [resource.child];
  return children.flatMap((child) => madeFrom(child, template));
}

/** The resources that an id in a constraint stands for; unknown ids are reported. */
export function targetsOf(of: XmlElement, id: string, names: Names): readonly string[] {
  const listed = names.collections.get(id) ?? [id];
  if (listed.length === 0) {
    const message = `${named(of)} names "${id}", which contains no resource`;
    names.reading.warn('cib-unknown-reference', message, of);
  }
  const resources = listed.flatMap((one) => names.collections.get(one) ?? [one]);
  return resources.filter((resource) => {
    warnIfInside(of, resource, names);
    if (names.understood.has(resource)) return true;
    if (!names.ignored.has(resource)) {
      names.reading.error(
        'cib-missing-resource',
        `${named(of)} names resource "${resource}", which does not exist; create the resource or delete the constraint`,
        of,
      );
    } else if (of.name === 'rsc_ticket') {
      names.reading.unsupported(`${named(of)}: resource "${resource}"`, of);
    }
    return false;
  });
}

/** Whether Pacemaker finds a resource in a clone depends on what its history says. */
function warnIfInside(of: XmlElement, resource: string, { around, reading }: Names): void {
  const { kind, id } = around.get(resource) ?? {};
  if (id === undefined) return;
  const [ignores, runs] = kind === 'bundle' ? ['ignores', 'runs'] : ['may ignore', 'run'];
  const effect = of.name === 'rsc_ticket' ? `, and ${runs} "${resource}" without the ticket` : '';
  const message = `${named(of)} names "${resource}" inside ${kind} "${id}": Pacemaker ${ignores} the constraint${effect}; name the ${kind} instead`;
  (effect === '' ? reading.warn : reading.warnUnguarded)('cib-unknown-reference', message);
}

/** The resources in a set of the constraint. */
export const membersOfSet = (of: XmlElement, set: XmlElement, names: Names): readonly string[] =>
  childrenNamed(set, 'resource_ref').flatMap((ref) =>
    targetsOf(of, attribute(ref, 'id') ?? '', names),
  );

/** The role in an attribute; null when it is missing, or, with an error, unknown. */
export function roleIn(of: XmlElement, name: string, { reading }: Names): ResourceRole | null {
  const text = attribute(of, name);
  if (text === null) return null;
  const role = parseRole(text);
  if (role === null)
    reading.error('cib-bad-value', `${named(of)}: ${name} "${text}" is unknown`, of);
  return role;
}

/** All ids that a constraint of any kind refers to. */
export function namedResources(of: XmlElement): readonly string[] {
  const own = ['rsc', 'with-rsc', 'first', 'then'].flatMap((name) => attribute(of, name) ?? []);
  const inSets = childrenNamed(of, 'resource_set').flatMap((set) =>
    childrenNamed(set, 'resource_ref').flatMap((reference) => attribute(reference, 'id') ?? []),
  );
  return [...own, ...inSets];
}

interface Nodes {
  readonly nodes: readonly ClusterNode[];
  readonly nodeStates: readonly NodeState[];
}

/** Checks the nodes of location constraints, the members of tags and the devices of fencing levels. */
export function warnOfUnknown(configuration: XmlElement, nodes: Nodes, reading: Reading): void {
  const every = (section: string, name: string): readonly XmlElement[] => {
    const found = childNamed(configuration, section);
    return found === null ? [] : childrenNamed(found, name);
  };
  const warn = (of: XmlElement, what: string, id: string): void => {
    reading.warn(
      'cib-unknown-reference',
      `${named(of)} names ${what} "${id}", which does not exist`,
      of,
    );
  };
  const isNode = nodeTest(nodes, reading);
  for (const constraint of every('constraints', 'rsc_location')) {
    const node = attribute(constraint, 'node');
    if (node !== null && !isNode(node)) warn(constraint, 'node', node);
  }
  for (const tag of every('tags', 'tag')) {
    for (const reference of childrenNamed(tag, 'obj_ref')) {
      const id = attribute(reference, 'id') ?? '';
      if (!reading.byId.has(id) && !nodes.nodes.some((node) => node.id === id)) warn(tag, 'id', id);
    }
  }
  for (const level of every('fencing-topology', 'fencing-level')) {
    for (const device of (attribute(level, 'devices') ?? '').split(',')) {
      const id = device.trim();
      if (reading.byId.get(id)?.name !== 'primitive') warn(level, 'fence device', id);
    }
  }
}

/** Remote nodes have the name of a resource; guest nodes are named in an option of a resource, or after their bundle. */
function nodeTest({ nodes, nodeStates }: Nodes, { byId }: Reading): (name: string) => boolean {
  const names = new Set([...nodes, ...nodeStates].map(({ name }) => name.toLowerCase()));
  for (const [id, of] of byId) {
    if (of.name === 'primitive') names.add(id.toLowerCase());
    if (of.name === 'nvpair' && attribute(of, 'name') === 'remote-node') {
      names.add((attribute(of, 'value') ?? '').toLowerCase());
    }
  }
  const isOfBundle = (name: string): boolean =>
    byId.get(name.replace(/-[0-9]+$/, ''))?.name === 'bundle';
  // A partial configuration may have no nodes: then any name is accepted.
  return (name) => nodes.length === 0 || names.has(name.toLowerCase()) || isOfBundle(name);
}
