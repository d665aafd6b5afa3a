/**
 * Reads the section `constraints`. A constraint may name a resource, a template (for all resources made from it) or a tag
 * (for all its resources).
 */
import { type XmlElement, childElements, childNamed, element } from '../../xml/element.ts';
import type {
  ColocationConstraint,
  LocationConstraint,
  Options,
  OrderConstraint,
  TicketConstraint,
} from '../model.ts';
import { named, type Reading } from './reading.ts';
import { findOrderCycle } from '../order-cycle.ts';
import { readColocation } from './colocation.ts';
import { readLocation } from './location.ts';
import { readOrder } from './order.ts';
import type { ResourcesRead } from './resources.ts';
import { holdMisplaced, readTicketConstraint } from './ticket-constraint.ts';
import { namesOf } from './resource-names.ts';

export interface ConstraintsRead {
  readonly tickets: readonly TicketConstraint[];
  readonly locations: readonly LocationConstraint[];
  readonly colocations: readonly ColocationConstraint[];
  readonly orders: readonly OrderConstraint[];
  /** Resources that must not run because one of their constraints is not understood, with the reason. */
  readonly unsafe: ReadonlyMap<string, string>;
}

/** When any part of a ticket constraint is not understood, all its resources are unsafe. */
export function readConstraints(
  configuration: XmlElement,
  resources: ResourcesRead,
  scene: { readonly properties: Options; readonly reading: Reading },
): ConstraintsRead {
  const names = namesOf(configuration, resources, scene);
  const tickets: TicketConstraint[] = [];
  const locations: LocationConstraint[] = [];
  const colocations: ColocationConstraint[] = [];
  const orders: OrderConstraint[] = [];
  const section = childNamed(configuration, 'constraints') ?? element('constraints');
  const constraints = new Set(childElements(section));
  for (const constraint of constraints) {
    if (childNamed(constraint, 'lifetime') !== null) {
      scene.reading.unsupported(`lifetime of ${named(constraint)}`, constraint);
    }
    switch (constraint.name) {
      case 'rsc_ticket': {
        const ticket = readTicketConstraint(constraint, names);
        if (ticket !== null) tickets.push(ticket);
        break;
      }
      case 'rsc_location':
        locations.push(...readLocation(constraint, names));
        break;
      case 'rsc_colocation':
        colocations.push(...readColocation(constraint, names));
        break;
      case 'rsc_order':
        // Two large sets are more orders than a call takes arguments.
        for (const order of readOrder(constraint, names)) orders.push(order);
        break;
    }
  }
  for (const of of scene.reading.ticketed) {
    if (of.name !== 'rsc_ticket' || !constraints.has(of)) holdMisplaced(of, names);
  }
  reportCycle(orders, scene.reading);
  return { tickets, locations, colocations, orders, unsafe: names.unsafe };
}

function reportCycle(orders: readonly OrderConstraint[], reading: Reading): void {
  const cycle = findOrderCycle(orders);
  if (cycle === null) return;
  const ids = cycle.constraints.map((id) => `"${id}"`).join(', ');
  reading.error(
    'cib-order-cycle',
    `order constraints form a loop, so none of these resources can start: ${cycle.resources.join(' then ')}; change or delete one of ${ids}`,
    reading.byId.get(cycle.constraints[0] ?? ''),
  );
}
