/** Describes a CIB in the terms of the file, and lists what those terms cannot express. */
import { FORMER_TIE } from '../../base/unfinished-apply.ts';
import { setByCluster, clusterProperties } from '../../cluster/cib/cluster-property.ts';
import { siteOverridesIn, OWN_META } from '../../cluster/cib/edit/apply-notes.ts';
import { boothSiteAgent } from '../../cluster/cib/edit/booth-resources.ts';
import type { AgentFacts } from '../../cluster/cib/edit/create-resource.ts';
import { idOf, type FoundResource, innerResources } from '../../cluster/cib/edit/document.ts';
import { pairsIn, type BlockKind } from '../../cluster/cib/edit/name-values.ts';
import { propertiesOf } from '../../cluster/cib/edit/property.ts';
import { lossPolicyFor } from '../../cluster/cib/query.ts';
import { readCib } from '../../cluster/cib/read/read.ts';
import { parseBoolean } from '../../cluster/cib/value.ts';
import {
  childElements,
  type XmlElement,
  descendantsNamed,
  writeXml,
  childrenNamed,
  attribute,
} from '../../cluster/xml/element.ts';
import type { FoundCluster, Texts } from '../model.ts';
import { type DataResource, type TiedResource, dataAgent, dataResourceId } from '../model.ts';
import { resourcePart, withoutEmpty, filterValues, partOf } from '../parts.ts';
import { usualOperations, operationsIn, unusualOperations } from './operations.ts';
import { otherSections, otherConstraints } from './other-parts.ts';
import {
  pairOf,
  constrainedId,
  isPromotableResource,
  resourceIndex,
  type ResourceIndex,
  ordersIn,
  colocationsIn,
} from './start-order.ts';

export interface ClusterContext {
  /** Of the ring and of the file. A cluster may also have resources of another ring. */
  readonly tickets: ReadonlySet<string>;
  readonly isPacemaker: boolean;
  readonly agentNamed: (name: string) => AgentFacts;
  readonly kinds: readonly DataResource[];
}

/** A meta attribute: the values of these parameters are never shown. */
export const SECRETS_META = 'geobooth-from-files';

export const textsIn = (owner: XmlElement, kind: BlockKind): Texts =>
  withoutEmpty(Object.fromEntries(pairsIn(owner, kind)));

export const agentIn = (primitive: XmlElement): string =>
  ['class', 'provider', 'type'].flatMap((key) => attribute(primitive, key) ?? []).join(':');

export interface TicketTie {
  readonly constraint: string;
  readonly ticket: string;
  readonly isOnlyPromoted: boolean;
  readonly lossPolicy: string;
}

/** By primitive. A member of a group that has no tie of its own cannot run without the member before it. */
export function ticketTies(
  root: XmlElement,
  index: ResourceIndex,
): ReadonlyMap<string, readonly TicketTie[]> {
  const named = new Map<string, readonly TicketTie[]>();
  for (const one of readCib(root).cib.constraints.filter(({ id }) => !id.startsWith(FORMER_TIE)))
    for (const { resource, role } of one.targets)
      named.set(resource, [
        ...(named.get(resource) ?? []),
        {
          constraint: one.id,
          ticket: one.ticket,
          isOnlyPromoted: role === 'Promoted',
          lossPolicy: lossPolicyFor(one, role),
        },
      ]);
  const lastInGroup = new Map<XmlElement, readonly TicketTie[]>();
  return new Map(
    [...index]
      .filter(([, found]) => found.element.name === 'primitive')
      .map(([id, found]) => {
        const [outer = found.element] = found.around;
        const own = [...new Set([constrainedId(found), idOf(outer)])].flatMap(
          (name) => named.get(name) ?? [],
        );
        const ties = own.length > 0 ? own : (lastInGroup.get(outer) ?? []);
        lastInGroup.set(outer, ties);
        return [id, ties];
      }),
  );
}

const PLAIN: Readonly<Record<string, readonly string[]>> = {
  primitive: ['instance_attributes', 'meta_attributes', 'operations'],
  group: ['meta_attributes'],
  clone: ['meta_attributes'],
};

function isPlain(of: XmlElement): boolean {
  const blocks = childElements(of).filter(
    (one) =>
      one.name !== 'primitive' && (one.children.length > 0 || attribute(one, 'id-ref') !== null),
  );
  const hasOnlyLevels = (op: XmlElement): boolean =>
    descendantsNamed(op, 'nvpair').every((pair) => attribute(pair, 'name') === 'OCF_CHECK_LEVEL');
  return (
    Object.hasOwn(PLAIN, of.name) &&
    attribute(of, 'template') === null &&
    new Set(blocks.map(({ name }) => name)).size === blocks.length &&
    blocks.every(
      (block) =>
        PLAIN[of.name]?.includes(block.name) === true &&
        !/<rule | id-ref="/.test(writeXml(block)) &&
        childrenNamed(block, 'op').every(hasOnlyLevels),
    )
  );
}

/** null: the file can describe this primitive. */
export function whyNotInFile(found: FoundResource, ties: readonly TicketTie[]): string | null {
  if (![found.element, ...found.around].every(isPlain))
    return 'it uses rules, references, utilization, a bundle or a cloned group';
  if (new Set(ties.map(({ ticket, lossPolicy }) => `${ticket} ${lossPolicy}`)).size > 1)
    return 'it has several tickets or loss policies';
  return ties.some(({ isOnlyPromoted }) => isOnlyPromoted !== isPromotableResource(found))
    ? 'it is tied in an unusual role'
    : null;
}

export const usualLossPolicy = (found: FoundResource): string =>
  isPromotableResource(found) ? 'demote' : 'stop';

export function describeResource(
  root: XmlElement,
  found: FoundResource,
  tie: TicketTie | undefined,
  { agentNamed }: ClusterContext,
): TiedResource {
  const {
    element: primitive,
    around: [outer = primitive],
  } = found;
  const [name, agent, allOperations] = [
    idOf(primitive),
    agentIn(primitive),
    operationsIn(primitive),
  ];
  const isClone = outer.name === 'clone';
  const {
    [OWN_META]: own,
    [SECRETS_META]: secrets,
    ...meta
  } = {
    ...(isClone ? {} : textsIn(outer, 'meta_attributes')),
    ...textsIn(primitive, 'meta_attributes'),
  };
  return {
    name,
    agent,
    meta,
    allOperations,
    ticket: tie?.ticket ?? '',
    parameters: textsIn(primitive, 'instance_attributes'),
    secrets: secrets?.split(' ') ?? [],
    operations: unusualOperations(allOperations, usualOperations(root, agentNamed(agent))),
    clone: isClone ? textsIn(outer, 'meta_attributes') : null,
    lossPolicy:
      tie === undefined || tie.lossPolicy === usualLossPolicy(found) ? null : tie.lossPolicy,
    after: [],
    isOwn: own !== undefined,
  };
}

/** Why an operator has kept the cluster from running a resource; null: nobody has. */
export function haltIn({ meta, clone }: Pick<TiedResource, 'meta' | 'clone'>): string | null {
  const {
    'target-role': role = '',
    'is-managed': isManaged = '',
    maintenance = '',
  } = { ...meta, ...clone };
  if (/^(?:stopped|unpromoted|slave)$/i.test(role)) return 'disabled';
  return parseBoolean(isManaged) === false || parseBoolean(maintenance) === true
    ? 'unmanaged'
    : null;
}

export function readCluster(root: XmlElement, context: ClusterContext): FoundCluster {
  const index = resourceIndex(root);
  const ties = ticketTies(root, index);
  const properties = Object.fromEntries(propertiesOf(root));
  const cluster: FoundCluster = {
    isPacemaker: context.isPacemaker,
    resources: [],
    databases: [],
    others: [],
    traits: [],
    tied: {},
    overrides: siteOverridesIn(root),
    properties: filterValues(
      withoutEmpty(properties),
      (_, name) => clusterProperties.has(name) && !setByCluster.includes(name),
    ),
  };
  for (const [id, found] of index)
    if (ties.has(id)) addPrimitive(cluster, { root, found, ties: ties.get(id) ?? [] }, context);
  const tickets = new Map([
    ...cluster.resources.map(({ name, ticket }) => [name, ticket] as const),
    ...cluster.databases.map((data) => [dataResourceId(data), data.ticket] as const),
  ]);
  const byName = new Map(cluster.resources.map((one) => [one.name, one]));
  const orders = ordersIn(root, index).filter(
    ({ first, then }) => tickets.has(first) && tickets.get(first) === byName.get(then)?.ticket,
  );
  const together = new Set(
    [...colocationsIn(root, index), ...orders.filter(({ constraint }) => constraint === null)].map(
      pairOf,
    ),
  );
  for (const [pair, { first, then }] of new Map(orders.map((one) => [pairOf(one), one]))) {
    byName.get(then)?.after.push(first);
    if (context.isPacemaker)
      cluster.traits.push(
        partOf('colocation', `${then}-with-${first}`, { exists: String(together.has(pair)) }),
      );
  }
  return {
    ...cluster,
    others: [
      ...cluster.others,
      ...otherConstraints(root, index, orders, { tickets, data: cluster.databases }),
      ...otherSections(root),
    ],
  };
}

function addPrimitive(
  cluster: FoundCluster,
  {
    root,
    found,
    ties,
  }: {
    readonly root: XmlElement;
    readonly found: FoundResource;
    readonly ties: readonly TicketTie[];
  },
  context: ClusterContext,
): void {
  const tie = ties.find(({ ticket }) => context.tickets.has(ticket));
  const resource = describeResource(root, found, tie, context);
  const { name, agent, parameters } = resource;
  const addOther = (why: string, ticket: string | null): void => {
    const part = resourcePart(resource);
    cluster.others.push({
      ...part,
      kind: agent.startsWith('stonith:') ? 'fence device' : 'resource',
      ticket,
      facts: { ...part.facts, why },
    });
  };
  for (const { ticket } of ties)
    cluster.tied[ticket] = [
      ...(Object.hasOwn(cluster.tied, ticket) ? (cluster.tied[ticket] ?? []) : []),
      name,
    ];
  const { ticket: served = '' } = parameters;
  const kind = context.kinds.find((one) => dataAgent(one) === agent)?.name;
  if (
    kind !== undefined &&
    name === dataResourceId({ kind, ticket: served }) &&
    context.tickets.has(served)
  ) {
    const fault = faultOfData(resource, tie);
    cluster.databases.push({ kind, ticket: served, parameters, secrets: resource.secrets, fault });
    cluster.traits.push(
      partOf(
        'definition of',
        name,
        resourcePart({ ...resource, parameters: {}, secrets: [] }).facts,
      ),
    );
    if (fault !== null) addOther(`it is ${fault}`, served);
  } else if (tie === undefined) {
    if (!isInBoothGroup(found)) addOther('it is tied to no ticket of this ring', null);
  } else {
    const why = kind === undefined ? whyNotInFile(found, ties) : `"geo ${kind}" has not created it`;
    if (why === null) cluster.resources.push(resource);
    else addOther(why, tie.ticket);
  }
}

const faultOfData = (resource: TiedResource, tie: TicketTie | undefined): string | null =>
  tie?.isOnlyPromoted === true && tie.lossPolicy === 'demote'
    ? haltIn(resource)
    : 'not tied to its ticket with role Promoted and loss-policy demote';

const isInBoothGroup = ({ element: own, around: [outer = own] }: FoundResource): boolean =>
  [own, ...innerResources(outer)].some((one) => attribute(one, 'type') === boothSiteAgent.type);
