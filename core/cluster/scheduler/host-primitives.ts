/** Lists the primitives that can run on a host, each with its group and clone. */
import { parseBoolean } from '../cib/value.ts';
import { agentSubject, defaultFor } from '../cib/options.ts';
import type { Bundle, Cib, Clone, Group, Options, Primitive } from '../cib/model.ts';
import { isConnection } from '../cib/read/resources.ts';
import { addressesOf, containersOf, insideOf } from './cluster/bundle.ts';
import { cloneSettings } from './cluster/clone-settings.ts';

export interface Member {
  /** Its id is the one in the operation history: instances of a globally unique clone have their number in it. */
  readonly primitive: Primitive;
  readonly group: Group | null;
  readonly clone: CloneInstance | null;
  /** `kind` is the same for this part of each replica; `count`: so many instances, which stop one after the other. */
  readonly inBundle?: { readonly id: string; readonly kind: string; readonly count: number };
}

export interface CloneInstance {
  readonly clone: Clone;
  /** The number of the instance, from 0. */
  readonly number: number;
  readonly isUnique: boolean;
}

/** The primitives of one top-level resource, or of one instance of a clone. */
export interface Chain {
  readonly members: readonly Member[];
  readonly isOrdered: boolean;
  readonly isCollocated: boolean;
}

/** All resources that can run on a host, in the order of the configuration. */
export const chainsOf = (cib: Cib): readonly Chain[] => [
  ...cib.resources.flatMap((resource): readonly Chain[] => {
    if (resource.kind !== 'clone') return [chainOf(resource, null)];
    return instancesOf(cib, resource).map((instance) => chainOf(resource.child, instance));
  }),
  ...cib.bundles.map(chainOfBundle),
];

/** Its parts in the order of their starts; each as a clone with the id of the bundle, which constraints name. */
function chainOfBundle(bundle: Bundle): Chain {
  const { id, child, replicas, replicasPerHost } = bundle;
  const part = (primitive: Primitive, kind: string, number = 0): readonly Member[] => {
    const isInside = primitive === child;
    const isUnique = isInside && replicasPerHost > 1;
    const inside = insideOf(bundle, primitive);
    const clone = { ...inside, id, isPromotable: isInside && inside.isPromotable };
    const inBundle = { id, kind: `${id} ${kind}`, count: isInside && !isUnique ? replicas : 1 };
    return chainOf(primitive, { clone, number, isUnique }).members.map((one) => ({
      inBundle,
      ...one,
    }));
  };
  const numbers = [...Array(replicasPerHost > 1 ? replicas : 1).keys()];
  const members = [
    ...addressesOf(bundle).flatMap((one) => part(one, 'address')),
    ...containersOf(bundle).flatMap((one) => part(one, 'container')),
    ...(child === null ? [] : numbers.flatMap((number) => part(child, 'inside', number))),
  ];
  return { members, isOrdered: true, isCollocated: true };
}

/** The parts of bundles and the instances of clones that need not run, because one of their kind does on some node. */
export function spareParts(cib: Cib, isUp: (id: string) => boolean): ReadonlySet<string> {
  const isSpread = nodeCount(cib) > 1;
  const kindOf = (member: Member): string | undefined =>
    member.inBundle?.kind ??
    (isSpread && member.clone?.isUnique === true ? idsOf(member)[0] : undefined);
  const parts = membersOf(cib).filter((member) => kindOf(member) !== undefined);
  const up = new Set(parts.filter(({ primitive }) => isUp(primitive.id)).map(kindOf));
  const spare = parts.filter((member) => up.has(kindOf(member)) && !isUp(member.primitive.id));
  return new Set(spare.map(({ primitive }) => primitive.id));
}

export const membersOf = (cib: Cib): readonly Member[] =>
  chainsOf(cib).flatMap(({ members }) => members);

function chainOf(resource: Primitive | Group, clone: CloneInstance | null): Chain {
  const named = (primitive: Primitive): Primitive =>
    clone?.isUnique === true ? { ...primitive, id: `${primitive.id}:${clone.number}` } : primitive;
  if (resource.kind === 'primitive') {
    const members = [{ primitive: named(resource), group: null, clone }];
    return { members, isOrdered: true, isCollocated: true };
  }
  const flag = (name: string): boolean =>
    parseBoolean(resource.metaAttributes.get(name) ?? '') ?? true;
  return {
    members: resource.members.map((primitive) => ({
      primitive: named(primitive),
      group: resource,
      clone,
    })),
    isOrdered: flag('ordered'),
    isCollocated: flag('collocated'),
  };
}

/** One instance, or for a globally unique clone as many as may run on all nodes. */
function instancesOf(cib: Cib, clone: Clone): readonly CloneInstance[] {
  const { isUnique } = cloneSettings(cib, clone, 1);
  const nodes = isUnique ? nodeCount(cib) : 1;
  const { max, nodeMax } = cloneSettings(cib, clone, nodes);
  const count = Math.min(max, nodes * nodeMax);
  return Array.from({ length: count }, (_, number) => ({ clone, number, isUnique }));
}

/** The remote or guest node that the resource provides; null: none. */
export const nodeProvidedBy = (primitive: Primitive): string | null =>
  isConnection(primitive) ? primitive.id : (primitive.metaAttributes.get('remote-node') ?? null);

/** The number of nodes, with the remote and guest nodes that only a resource names. */
export function nodeCount(cib: Cib): number {
  if (cib.isOneHost === true) return 1;
  const provided = cib.resources.flatMap((resource) =>
    resource.kind === 'clone'
      ? []
      : chainOf(resource, null).members.flatMap(({ primitive }) => nodeProvidedBy(primitive) ?? []),
  );
  return Math.max(1, new Set([...cib.nodes.map(({ name }) => name), ...provided]).size);
}

/** The ids that a constraint may use for the member: its own without a number, its group's, its clone's. */
export const idsOf = ({ primitive, group, clone }: Member): readonly string[] => [
  clone?.isUnique === true ? primitive.id.replace(/:[0-9]+$/, '') : primitive.id,
  ...(group === null ? [] : [group.id]),
  ...(clone === null ? [] : [clone.clone.id]),
];

/**
 * A meta attribute: the primitive's own, else its group's, its clone's, or that of `rsc_defaults`. The value `#default`
 * counts as not set.
 */
export function metaOf(cib: Cib, { primitive, group, clone }: Member, name: string): string | null {
  const found =
    primitive.metaAttributes.get(name) ??
    group?.metaAttributes.get(name) ??
    clone?.clone.metaAttributes.get(name) ??
    defaultFor(cib.resourceDefaults, name, agentSubject(primitive));
  return found === '#default' ? null : found;
}

/** The parameters for the agent; the primitive's own win over its group's, these over its clone's. */
export const parametersOfMember = ({ primitive, group, clone }: Member): Options =>
  group === null && clone === null
    ? primitive.instanceAttributes
    : new Map([
        ...(clone?.clone.instanceAttributes ?? []),
        ...(group?.instanceAttributes ?? []),
        ...primitive.instanceAttributes,
      ]);
