/**
 * Node attributes that allow the nodes of a Pacemaker cluster to run the resources of a ticket until its lease expires
 * (R14). `leaseRules` forbid the resources on nodes without the attribute. The end of the lease is stored once, and
 * each node refers to it. It is in the status section, so that a renewal does not change the configuration. Pacemaker
 * reacts to the end at most one second late.
 */
import { type Problem, ok, type Result } from '../../core/base/problem.ts';
import { LEASE_END, leaseAttributeOf } from '../../core/cluster/cib/edit/lease-end.ts';
import {
  attribute,
  childElements,
  childrenNamed,
  element,
  type XmlElement,
} from '../../core/cluster/xml/element.ts';
import { partsOfAnswer } from './cib-answer.ts';
import type { ToolExit } from './crm-ticket-arguments.ts';

export interface NodeLeases {
  /** End of the lease by name of the attribute, in milliseconds since the epoch. */
  readonly ends: ReadonlyMap<string, number>;
  readonly nodes: readonly ClusterNode[];
}

/** A node that has joined the cluster. */
export interface ClusterNode {
  readonly id: string;
  readonly name: string | null;
  /** Ids of the leases that the node refers to. */
  readonly dates: ReadonlySet<string>;
}

const NODES = '/cib/status/node_state[@in_ccm]';
const REFERENCES = '/cib/status/node_state/transient_attributes/instance_attributes';
const DATES = '/cib/status/instance_attributes';

/** Finds the ends of all leases. */
export const leaseEndsPath = `${DATES}/rule/date_expression[starts-with(@id,'${LEASE_END}')]`;

/** Queries the leases, and the nodes, each followed by its references. */
export const leasesArguments: readonly string[] = [
  '--query',
  '--no-children',
  '--xpath',
  [NODES, `${REFERENCES}[starts-with(@id-ref,'${LEASE_END}')]`, leaseEndsPath].join('|'),
];

export function readLeases(exit: ToolExit): Result<NodeLeases, Problem> {
  const parts = partsOfAnswer(exit);
  if (!parts.ok) return parts;
  const dates = childrenNamed(parts.value, 'date_expression').map((one): [string, number] => [
    (attribute(one, 'id') ?? '').slice(0, -END.length),
    Date.parse(attribute(one, 'end') ?? ''),
  ]);
  const nodes: (ClusterNode & { readonly dates: Set<string> })[] = [];
  for (const part of childElements(parts.value)) {
    const reference = attribute(part, 'id-ref');
    if (part.name === 'node_state') {
      const id = attribute(part, 'id') ?? '';
      nodes.push({ id, name: attribute(part, 'uname'), dates: new Set() });
    } else if (reference !== null) {
      nodes.at(-1)?.dates.add(reference);
    }
  }
  return ok({ ends: new Map(dates), nodes });
}

const UNTIL = '-until';
const END = `${UNTIL}-end`;
const dateIdOf = (ticket: string): string => `${leaseAttributeOf(ticket)}${UNTIL}`;

/** A date in whole seconds, rounded down. */
export const dateText = (endEpochMs: number): string =>
  new Date(endEpochMs).toISOString().replace(/\.\d+Z$/, 'Z');

/** For the status section: the end of a lease. Nodes that refer to it have the attribute until then. */
export function leaseDate(ticket: string, endEpochMs: number): XmlElement {
  const id = dateIdOf(ticket);
  return element('instance_attributes', { id }, [
    element('rule', { id: `${id}-rule`, score: 'INFINITY' }, [
      element('date_expression', { id: `${id}-end`, operation: 'lt', end: dateText(endEpochMs) }),
    ]),
    element('nvpair', { id: `${id}-held`, name: leaseAttributeOf(ticket), value: 'held' }),
  ]);
}

/** For the status section: references to the leases of these tickets, for nodes that lack them. */
export const missingReferences = (
  nodes: readonly ClusterNode[],
  tickets: readonly string[],
): readonly XmlElement[] =>
  nodes.flatMap(({ id, name, dates }) => {
    const missing = tickets.filter((ticket) => !dates.has(dateIdOf(ticket)));
    if (missing.length === 0) return [];
    const references = missing.map((ticket) =>
      element('instance_attributes', {
        id: `${leaseAttributeOf(ticket)}-on-${id}`,
        'id-ref': dateIdOf(ticket),
      }),
    );
    const attributes = element('transient_attributes', { id }, references);
    return [element('node_state', { id, uname: name }, [attributes])];
  });

/** Whether the cluster has this end of the lease, give or take rounding and small corrections of the clock. */
export function isDatedSo({ ends }: NodeLeases, ticket: string, endEpochMs: number): boolean {
  const earlyMs = endEpochMs - (ends.get(leaseAttributeOf(ticket)) ?? 0);
  // If the clock was set back, the stored end is too late and must be written again.
  return earlyMs > -1000 && earlyMs <= 2000;
}

/** XPath expressions for everything about the lease of a ticket in the status section. */
export const leasePaths = (ticket: string, condition: string): readonly string[] => [
  `${REFERENCES}[@id-ref='${dateIdOf(ticket)}' and ${condition}]`,
  `${DATES}[@id='${dateIdOf(ticket)}' and ${condition}]`,
];
