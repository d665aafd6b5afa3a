/** Lists the constraints and sections of a CIB that a file cannot express. */
import { constraintsOf } from '../../cluster/cib/edit/constraint.ts';
import { idOf, sectionOf } from '../../cluster/cib/edit/document.ts';
import { LEASE_END } from '../../cluster/cib/edit/lease-end.ts';
import { referring } from '../../cluster/cib/edit/reference.ts';
import {
  attribute,
  childElements,
  type XmlElement,
  descendantsNamed,
} from '../../cluster/xml/element.ts';
import type { Part } from '../model.ts';
import { dataResourceId, type FoundData } from '../model.ts';
import { partOf } from '../parts.ts';
import {
  isOwnConstraint,
  pairOf,
  type ResourceIndex,
  colocationsIn,
  type Order,
} from './start-order.ts';

/** Ids differ between sites without meaning anything. */
const summaryOf = (of: XmlElement): string =>
  of.name === 'nvpair'
    ? `${attribute(of, 'name') ?? ''}=${JSON.stringify(attribute(of, 'value'))}`
    : [
        ...of.attributes
          .filter(([key]) => key !== 'id' || of.name.endsWith('_ref'))
          .map((pair) => pair.join('='))
          .toSorted(),
        ...childElements(of).map(summaryOf),
      ].join(' ');

/** `orders`: those that the file expresses. `tickets`: by the primitives that it expresses. */
export function otherConstraints(
  root: XmlElement,
  index: ResourceIndex,
  orders: readonly Order[],
  {
    tickets,
    data,
  }: { readonly tickets: ReadonlyMap<string, string>; readonly data: readonly FoundData[] },
): readonly Part[] {
  const pairs = new Set(orders.map(pairOf));
  const expressed = new Set(
    [...orders, ...colocationsIn(root, index).filter((one) => pairs.has(pairOf(one)))].map(
      ({ constraint }) => constraint,
    ),
  );
  // The setup of data keeps its resource on the node that has the data.
  const pinned = new Set(data.map((one) => `location-${dataResourceId(one)}-clone`));
  return constraintsOf(root)
    .filter(
      (one) =>
        one.name !== 'rsc_ticket' &&
        !expressed.has(one) &&
        !isOwnConstraint(one) &&
        !idOf(one).startsWith(LEASE_END) &&
        !pinned.has(idOf(one)),
    )
    .map((one) => {
      const [ticket = null] = [
        ...referring.flatMap((key) => attribute(one, key) ?? []),
        ...descendantsNamed(one, 'resource_ref').map(idOf),
      ]
        .flatMap((id) => index.get(id) ?? [])
        .flatMap(({ element }) => descendantsNamed(element, 'primitive'))
        .flatMap((primitive) => tickets.get(idOf(primitive)) ?? []);
      return partOf('constraint', idOf(one), { definition: summaryOf(one) }, ticket);
    });
}

const SECTIONS = {
  rsc_defaults: 'defaults',
  op_defaults: 'defaults',
  alerts: 'alert',
  tags: 'tag',
  acls: 'acl',
  'fencing-topology': 'fencing level',
} as const;

export const otherSections = (root: XmlElement): readonly Part[] =>
  Object.entries(SECTIONS).flatMap(([section, kind]) =>
    childElements(sectionOf(root, section))
      .filter((one) => summaryOf(one) !== '')
      .map((one) => ({
        ...partOf(kind, idOf(one), { definition: summaryOf(one) }),
        // The recipient of an alert is often a URL with a token.
        secrets: kind === 'alert' ? ['definition'] : [],
      })),
  );
