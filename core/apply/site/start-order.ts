/**
 * Reads and sets the order in which resources start. Groups and constraints that were made by hand count. New orders
 * are constraints, because those also work for clones, and can be added without moving a resource.
 */
import { lookUpBy } from '../../base/look-up.ts';
import { problem } from '../../base/problem.ts';
import { constraintsOf } from '../../cluster/cib/edit/constraint.ts';
import {
  withoutChildren,
  allResources,
  cloneAround,
  innerResources,
  takeId,
  type Findings,
  idOf,
  type FoundResource,
  withSection,
  idsOf,
} from '../../cluster/cib/edit/document.ts';
import { valueIn } from '../../cluster/cib/edit/name-values.ts';
import { roleWord } from '../../cluster/cib/edit/role.ts';
import { parseBoolean } from '../../cluster/cib/value.ts';
import {
  descendantsNamed,
  element,
  attribute,
  type XmlElement,
  withChildren,
} from '../../cluster/xml/element.ts';
import type { WantedResource } from '../model.ts';

export interface Order {
  /** Ids of primitives. */
  readonly first: string;
  readonly then: string;
  /** null: they follow each other in a group. */
  readonly constraint: XmlElement | null;
}

const PREFIX = 'apply-';

export const isOwnConstraint = (constraint: XmlElement): boolean =>
  constraint.name !== 'rsc_location' &&
  new RegExp(`^${PREFIX}.+-(?:after|with)-.`).test(idOf(constraint));

export type ResourceIndex = ReadonlyMap<string, FoundResource>;

export const resourceIndex = (root: XmlElement): ResourceIndex =>
  new Map(allResources(root).map((one) => [idOf(one.element), one]));

export function isPromotableResource({
  element: own,
  around: [outer = own],
}: FoundResource): boolean {
  return (
    outer.name === 'clone' &&
    parseBoolean(valueIn(outer, 'meta_attributes', 'promotable') ?? '') === true
  );
}

/** Constraints name a clone, and not the resource inside it. */
export const constrainedId = (found: FoundResource): string =>
  idOf(cloneAround(found) ?? found.element);

/** The last primitive of the one resource that a constraint names, and the first of the other. */
function endsOf(constraint: XmlElement, index: ResourceIndex): Order {
  const [first = [], then = []] = (
    constraint.name === 'rsc_order' ? ['first', 'then'] : ['with-rsc', 'rsc']
  ).map((key) => {
    const found = index.get(attribute(constraint, key) ?? '');
    return found === undefined ? [] : descendantsNamed(found.element, 'primitive').map(idOf);
  });
  return { first: first.at(-1) ?? '', then: then[0] ?? '', constraint };
}

const actionOf = (found: FoundResource): string =>
  isPromotableResource(found) ? 'promote' : 'start';

function isPlainOrder(constraint: XmlElement, index: ResourceIndex): boolean {
  const {
    kind = 'Mandatory',
    score = 'INFINITY',
    symmetrical = 'true',
    first = '',
    then = '',
    ...actions
  } = Object.fromEntries(constraint.attributes);
  const { 'first-action': firstAction = 'start', 'then-action': thenAction = firstAction } =
    actions;
  const [one, other] = [index.get(first), index.get(then)];
  return (
    one !== undefined &&
    other !== undefined &&
    kind === 'Mandatory' &&
    score !== '0' &&
    parseBoolean(symmetrical) === true &&
    firstAction === actionOf(one) &&
    thenAction === actionOf(other)
  );
}

export const ordersIn = (root: XmlElement, index: ResourceIndex): readonly Order[] => [
  ...[...index.values()].flatMap(({ element: group }) => {
    const members = innerResources(group).map(idOf);
    return members
      .slice(1)
      .map((then, at) => ({ first: members[at] ?? '', then, constraint: null }));
  }),
  ...constraintsOf(root, 'rsc_order')
    .filter((one) => isPlainOrder(one, index))
    .map((one) => endsOf(one, index)),
];

export const colocationsIn = (root: XmlElement, index: ResourceIndex): readonly Order[] =>
  constraintsOf(root, 'rsc_colocation')
    .filter((one) => /^\+?INFINITY$/.test(attribute(one, 'score') ?? ''))
    .map((one) => endsOf(one, index));

export const pairOf = ({ first, then }: Pick<Order, 'first' | 'then'>): string =>
  `${first} ${then}`;

/** Returns whether a resource starts after another one, directly or not. */
function reachOf(orders: readonly Order[]): (first: string, then: string) => boolean {
  const from = lookUpBy(orders, ({ first }) => [first]);
  return (first, then) => {
    const found = new Set([first]);
    for (const one of found)
      for (const order of from(one)) {
        if (order.then === then) return true;
        found.add(order.then);
      }
    return false;
  };
}

/** These resources, and all that come after one of them. */
export function withFollowers(
  resources: readonly Pick<WantedResource, 'name' | 'after'>[],
  names: Iterable<string>,
): ReadonlySet<string> {
  const followers = new Map<string, string[]>();
  for (const { name, after } of resources)
    for (const first of after) {
      const known = followers.get(first) ?? [];
      followers.set(first, known);
      known.push(name);
    }
  const found = new Set(names);
  for (const name of found) for (const follower of followers.get(name) ?? []) found.add(follower);
  return found;
}

/** `listed`: all resources of the file. An order after any other resource stays as long as that resource does. */
export function withOrders(
  root: XmlElement,
  wanted: readonly Pick<WantedResource, 'name' | 'after' | 'line'>[],
  listed: ReadonlySet<string>,
  findings: Findings,
): XmlElement {
  const index = resourceIndex(root);
  const afters = new Map(wanted.map(({ name, after }) => [name, after]));
  const isOwn = ({ constraint }: Order): boolean =>
    constraint !== null && isOwnConstraint(constraint);
  const isObsolete = (order: Order): boolean =>
    isOwn(order) &&
    listed.has(order.first) &&
    afters.get(order.then)?.includes(order.first) === false;
  const [orders, colocations] = [ordersIn(root, index), colocationsIn(root, index)];
  const [byHand, byAll] = [
    reachOf(orders.filter((one) => !isOwn(one))),
    reachOf(orders.filter((one) => !isObsolete(one))),
  ];
  const [ordered, colocated] = [new Set(orders.map(pairOf)), new Set(colocations.map(pairOf))];
  const ids = idsOf(root);
  const added = wanted.flatMap(({ name: then, after, line }) =>
    after.flatMap((first) => {
      const [one, other, pair] = [index.get(first), index.get(then), pairOf({ first, then })];
      if (one === undefined || other === undefined || byHand(first, then)) return [];
      if (!ordered.has(pair) && byAll(then, first))
        findings.list.push(
          problem(
            'apply-conflict',
            `${then} cannot start after ${first}, because a group or a constraint that is not in the file has the opposite order`,
            { line },
          ),
        );
      return [
        ...(ordered.has(pair)
          ? []
          : [orderBetween(one, other, takeId(ids, `${PREFIX}${then}-after-${first}`))]),
        ...(colocated.has(pair)
          ? []
          : [colocationOf(root, [one, other], takeId(ids, `${PREFIX}${then}-with-${first}`))]),
      ];
    }),
  );
  const obsolete = [...orders, ...colocations]
    .filter(isObsolete)
    .flatMap(({ constraint }) => constraint ?? []);
  return withSection(root, 'constraints', (section) =>
    withChildren(section, [...withoutChildren(section, obsolete).children, ...added]),
  );
}

const orderBetween = (first: FoundResource, next: FoundResource, id: string): XmlElement =>
  element('rsc_order', {
    id,
    first: constrainedId(first),
    'first-action': actionOf(first),
    then: constrainedId(next),
    'then-action': actionOf(next),
  });

function colocationOf(
  root: XmlElement,
  [first, next]: readonly [FoundResource, FoundResource],
  id: string,
): XmlElement {
  const roleOf = (found: FoundResource): string | null =>
    isPromotableResource(found) ? roleWord(root, 'Promoted') : null;
  return element('rsc_colocation', {
    id,
    rsc: constrainedId(next),
    'rsc-role': roleOf(next),
    'with-rsc': constrainedId(first),
    'with-rsc-role': roleOf(first),
    score: 'INFINITY',
  });
}
