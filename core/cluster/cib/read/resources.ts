/** Reads primitives, groups and clones. */
import {
  type XmlElement,
  attribute,
  childElements,
  childrenNamed,
  withChildren,
} from '../../xml/element.ts';
import type { Bundle, Clone, Defaults, Group, Operation, Primitive, Resource } from '../model.ts';
import { parseBoolean } from '../value.ts';
import { type RulePlaces, readOptions, readParameters, readUtilization } from '../options.ts';
import { readBundle } from './bundle.ts';
import { named, needsCluster, type Reading } from './reading.ts';
import { type OperationScene, readOperations } from './operations.ts';

export interface ResourcesRead {
  readonly understood: readonly Resource[];
  readonly bundles: readonly Bundle[];
  /** Ids of resources that this version does not support, and of everything inside them. */
  readonly ignored: ReadonlySet<string>;
}

/** The defaults that resources inherit, and the nodes that their rules refer to. */
export interface ResourceScene {
  readonly operationDefaults: Defaults;
  readonly hasFencing: boolean;
  readonly places: RulePlaces;
}

/** Reads the section `resources`; unsupported resources are reported. */
export function readResources(
  of: XmlElement,
  scene: ResourceScene,
  reading: Reading,
): ResourcesRead {
  const ignored = new Set<string>();
  const understood: Resource[] = [];
  const bundles: Bundle[] = [];
  // A site of one host ignores bundles: what is wrong in them must not keep it from starting.
  const lenient: Reading = { ...reading, error: reading.warn };
  const readChild = (inside: XmlElement): Primitive | null => readPrimitive(inside, scene, lenient);
  for (const child of childElements(of)) {
    if (child.name === 'bundle') {
      const bundle = readBundle(child, { position: understood.length, readChild }, reading);
      if (bundle !== null) {
        bundles.push(bundle);
        needsCluster(reading, named(child), child);
        continue;
      }
    }
    const resource = readResource(child, scene, reading);
    if (resource === null) addIds(child, ignored);
    else understood.push(resource);
  }
  return { understood, bundles, ignored };
}

function readResource(of: XmlElement, scene: ResourceScene, reading: Reading): Resource | null {
  switch (of.name) {
    case 'primitive':
      return readPrimitive(of, scene, reading);
    case 'group':
      return readGroup(of, scene, reading);
    case 'clone':
    case 'master':
      return readClone(of, scene, reading);
    case 'bundle':
      reading.unsupported(named(of), of);
      return null;
    default:
      return null;
  }
}

/** A group with an unsupported member is ignored as a whole: its other members would start in the wrong order. */
function readGroup(of: XmlElement, scene: ResourceScene, reading: Reading): Group | null {
  const id = attribute(of, 'id');
  const children = childrenNamed(of, 'primitive');
  const members = children.flatMap((child) => {
    const member = readPrimitive(child, scene, reading);
    return member === null ? [] : [member];
  });
  const [nested] = childrenNamed(of, 'group', 'clone', 'master', 'bundle');
  if (nested !== undefined) {
    const message = `${named(of)} contains ${named(nested)}, but groups can contain only primitives; move its primitives into the group, or use order and colocation constraints`;
    reading.error('cib-nested-group', message, of);
    return null;
  }
  if (id === null || children.length === 0) {
    reading.error(
      'cib-missing-attribute',
      `${named(of)} needs an id and at least one primitive; complete or delete it`,
      of,
    );
    return null;
  }
  if (members.length < children.length) {
    reading.unsupported(`${named(of)} has an unsupported member, so the whole group`, of);
    return null;
  }
  return {
    kind: 'group',
    id,
    members,
    metaAttributes: readOptions(of, 'meta_attributes', reading),
    ...readParameters(of, scene.places, reading),
  };
}

function readClone(of: XmlElement, scene: ResourceScene, reading: Reading): Clone | null {
  const id = attribute(of, 'id');
  const children = childrenNamed(of, 'primitive', 'group');
  const [first] = children;
  if (id === null || first === undefined || children.length > 1) {
    reading.error(
      'cib-missing-attribute',
      `${named(of)} needs an id and exactly one primitive or group; complete or delete it`,
      of,
    );
    return null;
  }
  const child =
    first.name === 'group'
      ? readGroup(first, scene, reading)
      : readPrimitive(first, scene, reading);
  if (child === null) return null;
  const metaAttributes = readOptions(of, 'meta_attributes', reading);
  const isPromotable =
    of.name === 'master' || parseBoolean(metaAttributes.get('promotable') ?? 'false') === true;
  return {
    kind: 'clone',
    id,
    isPromotable,
    child,
    metaAttributes,
    ...readParameters(of, scene.places, reading),
  };
}

/** Settings that a primitive lacks come from its template. */
function readPrimitive(of: XmlElement, scene: ResourceScene, reading: Reading): Primitive | null {
  const template = attribute(of, 'template');
  const pattern = template === null ? null : (reading.byId.get(template) ?? null);
  if (template !== null && pattern?.name !== 'template') {
    reading.error(
      'cib-missing-reference',
      `${named(of)} uses template "${template}", which does not exist`,
      of,
    );
    return null;
  }
  const agent = readAgent(of, pattern, reading);
  if (agent === null) return null;
  const sources = pattern === null ? [of] : [of, pattern];
  // A block of the template wins only by a higher score, as if it stood before the resource's own.
  const whole = pattern === null ? of : withChildren(of, [...pattern.children, ...of.children]);
  const metaAttributes = readOptions(whole, 'meta_attributes', reading);
  const guest = metaAttributes.get('remote-node');
  if (guest !== undefined) needsCluster(reading, `guest node "${guest}" of ${named(of)}`, of);
  if (isConnection(agent)) needsCluster(reading, `remote node "${agent.id}"`, of);
  return {
    kind: 'primitive',
    ...agent,
    ...readParameters(whole, scene.places, reading),
    metaAttributes,
    operations: mergedOperations(sources, { agent, ...scene }, reading),
    utilization: readUtilization([whole], reading),
    template,
  };
}

/** An operation of the primitive replaces the template's operation with the same name and interval. */
function mergedOperations(
  sources: readonly XmlElement[],
  scene: OperationScene,
  reading: Reading,
): readonly Operation[] {
  const [own = [], inherited = []] = sources.map((source) =>
    readOperations(source, scene, reading),
  );
  const isOwn = (other: Operation): boolean =>
    own.some(({ name, intervalMs }) => name === other.name && intervalMs === other.intervalMs);
  return [...own, ...inherited.filter((operation) => !isOwn(operation))];
}

type Agent = Pick<Primitive, 'id' | 'class' | 'provider' | 'type'>;

/** True for the connection to a remote or guest node, which has the node's name as its id. */
export const isConnection = ({ class: agentClass, provider, type }: Agent): boolean =>
  agentClass === 'ocf' && provider === 'pacemaker' && type === 'remote';

/** Names become part of the agent's path: without a slash, they cannot lead out of the agents' directory. */
const agentWord = /^[A-Za-z0-9_][A-Za-z0-9_.@:-]*$/;

/** Fence agents and init scripts may be named by a path. */
const agentPath = /^(?!(?:.*\/)?\.\.?(?:\/|$))[A-Za-z0-9_.@:/-]+$/;

const pathClasses: readonly string[] = ['lsb', 'service', 'stonith'];

function readAgent(of: XmlElement, pattern: XmlElement | null, reading: Reading): Agent | null {
  const word = (name: string): string | null =>
    attribute(of, name) ?? (pattern === null ? null : attribute(pattern, name));
  const [id, agentClass, type] = [attribute(of, 'id'), word('class'), word('type')];
  const provider = word('provider');
  if (id === null || agentClass === null || type === null) {
    reading.error('cib-missing-attribute', `${named(of)} needs id, class and type`, of);
    return null;
  }
  if (agentClass === 'ocf' && provider === null) {
    reading.error('cib-missing-attribute', `${named(of)} needs a provider: ocf:PROVIDER:TYPE`, of);
    return null;
  }
  const typeForm = pathClasses.includes(agentClass) ? agentPath : agentWord;
  const wrong = typeForm.test(type)
    ? [agentClass, provider ?? 'none'].find((word) => !agentWord.test(word))
    : type;
  if (wrong !== undefined) {
    // The primitive is kept for display; a CIB with errors is never put into service.
    reading.error(
      'cib-bad-agent',
      `${named(of)}: "${wrong}" is not allowed in the name of an agent`,
      of,
    );
  }
  return { id, class: agentClass, provider: agentClass === 'ocf' ? provider : null, type };
}

function addIds(of: XmlElement, ids: Set<string>): void {
  const id = attribute(of, 'id');
  if (id !== null) ids.add(id);
  for (const child of childElements(of)) addIds(child, ids);
}
