/**
 * Location constraints that make a Pacemaker cluster stop the resources of a ticket by itself when the lease expires
 * (R14), in case this daemon dies. A constraint forbids the resources on every node that has no attribute for the
 * lease (node-lease.ts), or from a date on. Each renewal moves the date.
 */
import { LEASE_END, leaseAttributeOf } from '../../core/cluster/cib/edit/lease-end.ts';
import {
  type XmlElement,
  attribute,
  childElements,
  childrenNamed,
  element,
} from '../../core/cluster/xml/element.ts';
import { dateText, type NodeLeases } from './node-lease.ts';

/** Resources that are tied to a ticket in the same way. */
interface Tied {
  readonly resources: readonly string[];
  /** The forbidden role, spelled as in the ticket constraint, as schemas differ; null: every role. */
  readonly role: string | null;
}

/**
 * Without `endEpochMs` the constraints refer to the node attribute, and renewals do not change them. With it they
 * contain the date: for clusters that hold an election whenever somebody writes into their status.
 */
export function leaseRules(
  constraints: XmlElement,
  ticket: string,
  endEpochMs: number | null = null,
): readonly XmlElement[] {
  const name = leaseAttributeOf(ticket);
  const tied = childrenNamed(constraints, 'rsc_ticket')
    .filter((one) => attribute(one, 'ticket') === ticket)
    .flatMap(tiedBy);
  return tied.map(({ resources, role }, index) => {
    const id = `${name}-${String(index + 1)}`;
    const references = resources.map((resource) => element('resource_ref', { id: resource }));
    const isOver =
      endEpochMs === null
        ? element('expression', { id: `${id}-over`, attribute: name, operation: 'not_defined' })
        : element('date_expression', {
            id: `${id}-end`,
            operation: 'gt',
            start: dateText(endEpochMs),
          });
    return element('rsc_location', { id }, [
      element('resource_set', { id: `${id}-set` }, references),
      element('rule', { id: `${id}-rule`, role, score: '-INFINITY' }, [isOver]),
    ]);
  });
}

/** The end of each lease, from constraints that contain the date. */
export const datedRules = (constraints: XmlElement): NodeLeases => ({
  ends: new Map(
    childrenNamed(constraints, 'rsc_location').flatMap((one) => {
      const dates = childrenNamed(one, 'rule').flatMap((rule) =>
        childrenNamed(rule, 'date_expression'),
      );
      return dates.map((date): [string, number] => [
        ticketPartOf(one),
        Date.parse(attribute(date, 'start') ?? ''),
      ]);
    }),
  ),
  nodes: [],
});

/**
 * The constraints that `leaseRules` reads, and those that it has made, by `leaseAttributeOf`. A site with many tickets
 * looks for those of each one again and again.
 */
export function constraintsByLease(constraints: XmlElement): ReadonlyMap<string, XmlElement> {
  const found = new Map<string, XmlElement[]>();
  for (const one of childrenNamed(constraints, 'rsc_ticket', 'rsc_location')) {
    const ticket = attribute(one, 'ticket');
    const lease = ticket === null ? ticketPartOf(one) : leaseAttributeOf(ticket);
    if (!lease.startsWith(LEASE_END)) continue;
    const others = found.get(lease);
    if (others === undefined) found.set(lease, [one]);
    else others.push(one);
  }
  return new Map([...found].map(([lease, own]) => [lease, element('constraints', {}, own)]));
}

/** The id of a lease constraint without its number; meaningless for other constraints. */
const ticketPartOf = (rule: XmlElement): string =>
  (attribute(rule, 'id') ?? '').replace(/-[0-9]+$/, '');

/**
 * Constraints that tickets which are no longer in the `ring` have left behind. They can be removed once the lease has
 * expired and the ticket is not `granted`, or nothing is tied to it. If they stayed, they would forbid resources that
 * an operator starts without the ring.
 */
export function leftRules(
  constraints: XmlElement,
  { ring, granted }: { readonly ring: Iterable<string>; readonly granted: readonly string[] },
  { ends }: NodeLeases,
  epochMs: number,
): readonly XmlElement[] {
  const tied = new Set(
    childrenNamed(constraints, 'rsc_ticket').map((one) => attribute(one, 'ticket')),
  );
  const needed = new Set([
    ...[...ring, ...granted.filter((ticket) => tied.has(ticket))].map(leaseAttributeOf),
    ...[...ends].flatMap(([name, end]) => (end < epochMs ? [] : name)),
  ]);
  return childrenNamed(constraints, 'rsc_location').filter(
    (one) => ticketPartOf(one).startsWith(LEASE_END) && !needed.has(ticketPartOf(one)),
  );
}

/** The constraints for which none of the `others` forbids the same resources in the same role. */
export function rulesNotIn(
  rules: readonly XmlElement[],
  others: readonly XmlElement[],
): readonly XmlElement[] {
  const subjects = new Set(others.map(subjectOf));
  return rules.filter((one) => !subjects.has(subjectOf(one)));
}

const subjectOf = (rule: XmlElement): string =>
  JSON.stringify([
    attribute(rule, 'id'),
    childElements(rule).map((part) => [
      attribute(part, 'role'),
      childrenNamed(part, 'resource_ref').map((reference) => attribute(reference, 'id')),
    ]),
  ]);

/** None for loss-policy `freeze`: such resources keep running without the ticket. */
function tiedBy(constraint: XmlElement): readonly Tied[] {
  const policy = attribute(constraint, 'loss-policy');
  if (policy === 'freeze') return [];
  const resource = attribute(constraint, 'rsc');
  if (resource !== null) {
    return [{ resources: [resource], role: demoted(attribute(constraint, 'rsc-role'), policy) }];
  }
  return childrenNamed(constraint, 'resource_set').map((set) => ({
    resources: childrenNamed(set, 'resource_ref').flatMap((one) => attribute(one, 'id') ?? []),
    role: demoted(attribute(set, 'role'), policy),
  }));
}

/** The promoted role if the loss of the ticket only demotes the resource, else null. */
const demoted = (role: string | null, policy: string | null): string | null =>
  /^(?:master|promoted)$/i.test(role ?? '') && (policy ?? 'demote') === 'demote' ? role : null;
