/**
 * Lets a resource change its ticket without ever running twice. Sites change one after the other, so for a while some of
 * them start the resource for the old ticket, and others for the new one. Until no site has the old definition, the
 * resource therefore needs both tickets. The constraint for the old one is its *former tie*.
 */
import { FORMER_TIE } from '../../base/unfinished-apply.ts';
import { constraintsOf } from '../../cluster/cib/edit/constraint.ts';
import { cleanId, idOf, idsOf, takeId, withSection } from '../../cluster/cib/edit/document.ts';
import { leaseAttributeOf } from '../../cluster/cib/edit/lease-end.ts';
import { withoutSetReferences } from '../../cluster/cib/edit/reference.ts';
import { roleWord } from '../../cluster/cib/edit/role.ts';
import {
  attribute,
  childElements,
  descendantsNamed,
  element,
  withAttributes,
  withChildren,
  type XmlElement,
  type XmlNode,
} from '../../cluster/xml/element.ts';
import type { Lists, WantedSite } from '../model.ts';
import type { Scope } from './match-cluster.ts';
import { constrainedId, resourceIndex } from './start-order.ts';
import { ticketTies } from './read-cluster.ts';

const isFormerTie = (constraint: XmlElement): boolean => idOf(constraint).startsWith(FORMER_TIE);

/** By primitive. */
export function formerTiesIn(root: XmlElement): Lists {
  const former = constraintsOf(root, 'rsc_ticket').filter(isFormerTie);
  const index = former.length === 0 ? null : resourceIndex(root);
  const found = new Map<string, string[]>();
  for (const tie of former) {
    const resource = index?.get(attribute(tie, 'rsc') ?? '')?.element;
    for (const name of resource ? descendantsNamed(resource, 'primitive').map(idOf) : [])
      found.set(name, [...(found.get(name) ?? []), attribute(tie, 'ticket') ?? '']);
  }
  return Object.fromEntries(found);
}

/** Ties the resources of renamed tickets to the new names, and those that the file moves to their new tickets. */
export function withNewTickets(
  root: XmlElement,
  wanted: WantedSite,
  tickets: ReadonlySet<string>,
  isInScope: Scope,
): XmlElement {
  const index = resourceIndex(root);
  const renamed = new Map(
    Object.entries(wanted.renamedTickets ?? {}).map(([to, old]) => [old, to]),
  );
  const moved = new Map(
    wanted.resources.flatMap(({ name, ticket }) => {
      const found = index.get(name);
      // The members of a group cannot have different tickets.
      return found === undefined || found.around[0]?.name === 'group'
        ? []
        : [[constrainedId(found), ticket] as const];
    }),
  );
  const ids = idsOf(root);
  const retied = new Map<XmlNode, XmlElement>();
  for (const tie of constraintsOf(root, 'rsc_ticket').filter((one) => !isFormerTie(one))) {
    const old = attribute(tie, 'ticket') ?? '';
    const ticket = moved.get(attribute(tie, 'rsc') ?? '') ?? renamed.get(old) ?? old;
    // A cluster may also have resources of another ring.
    if (ticket === old || !tickets.has(old) || !isInScope(ticket)) continue;
    const id = idOf(tie).replace(cleanId(`ticket-${old}-`), cleanId(`ticket-${ticket}-`));
    retied.set(tie, withAttributes(tie, { ticket, id: id === idOf(tie) ? id : takeId(ids, id) }));
  }
  return retied.size === 0
    ? root
    : withSection(root, 'constraints', (section) =>
        withChildren(
          section,
          section.children.map((one) => retied.get(one) ?? one),
        ),
      );
}

/** Gives the primitives in the scope exactly these former ties. */
export function withFormerTies(root: XmlElement, wanted: Lists, isInScope: Scope): XmlElement {
  const present = constraintsOf(root, 'rsc_ticket').filter(isFormerTie);
  if (present.length === 0 && Object.keys(wanted).length === 0) return root;
  const index = resourceIndex(root);
  const ties = ticketTies(root, index);
  const former = new Map(Object.entries(wanted));
  const [changed, added] = [new Set<string>(), new Map<string, XmlElement>()];
  for (const [name, found] of index) {
    const [own, rsc] = [ties.get(name) ?? [], constrainedId(found)];
    const [tie] = own;
    if (tie === undefined || !isInScope(tie.ticket)) continue;
    changed.add(rsc);
    for (const ticket of former.get(name) ?? [])
      if (own.every((one) => one.ticket !== ticket))
        added.set(
          `${ticket} ${rsc}`,
          element('rsc_ticket', {
            id: cleanId(`${FORMER_TIE}${ticket}-${rsc}`),
            ticket,
            rsc,
            'rsc-role': tie.isOnlyPromoted ? roleWord(root, 'Promoted') : null,
            'loss-policy': tie.lossPolicy,
          }),
        );
  }
  const replaced = new Set(present.filter((tie) => changed.has(attribute(tie, 'rsc') ?? '')));
  const kept = new Set(constraintsOf(root).flatMap((one) => (replaced.has(one) ? [] : idOf(one))));
  const ended = [...replaced].filter(
    (tie) => !added.has(`${attribute(tie, 'ticket')} ${attribute(tie, 'rsc')}`),
  );
  const fresh = [...added.values()].map((tie) =>
    withAttributes(tie, { id: takeId(kept, idOf(tie)) }),
  );
  return withSection(root, 'constraints', (section) =>
    withChildren(section, [
      ...childElements(section).flatMap((one) =>
        replaced.has(one) ? [] : (withoutLeaseOf(one, ended) ?? []),
      ),
      ...fresh,
    ]),
  );
}

/** At a Pacemaker site, the end of the old ticket's lease must no longer stop the resource. */
function withoutLeaseOf(constraint: XmlElement, ended: readonly XmlElement[]): XmlElement | null {
  if (constraint.name !== 'rsc_location') return constraint;
  const lease = idOf(constraint).replace(/-\d+$/, '');
  return withoutSetReferences(constraint, (id) =>
    ended.some(
      (tie) =>
        attribute(tie, 'rsc') === id && leaseAttributeOf(attribute(tie, 'ticket') ?? '') === lease,
    ),
  );
}
