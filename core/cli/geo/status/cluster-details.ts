/** Reads the details for `geo status --full` from the CIB: nodes, tickets and fail counts. */
import { isTrueWord, scoreText } from '../../../cluster/cib/value.ts';
import { pairsIn } from '../../../cluster/cib/edit/name-values.ts';
import { allNodes, nodeName } from '../../../cluster/cib/edit/node.ts';
import { failCount } from '../../../cluster/cib/fail-count.ts';
import { primitivesOf } from '../../../cluster/cib/query.ts';
import { readCib } from '../../../cluster/cib/read/read.ts';
import { seenNodes, type SeenNode } from '../../../cluster/scheduler/seen-nodes.ts';
import {
  type XmlElement,
  attribute,
  childNamed,
  childrenNamed,
  element,
} from '../../../cluster/xml/element.ts';
import { momentHere } from '../../../host/named-time.ts';

export interface ClusterDetails {
  readonly nodes: readonly ShownNode[];
  readonly tickets: readonly ShownTicket[];
  readonly failcounts: readonly ShownFailcount[];
}

export interface ShownNode {
  readonly name: string;
  /** Of a remote node, and in a cluster of several nodes, as the others see it, else by the node's attributes. */
  readonly state: SeenNode['state'];
  readonly isStandby: boolean;
  readonly isInMaintenance: boolean;
  readonly attributes: Readonly<Record<string, string>>;
}

export interface ShownTicket {
  readonly ticket: string;
  readonly isGranted: boolean;
  readonly isStandby: boolean;
  /** All other attributes of the ticket. */
  readonly attributes: Readonly<Record<string, string>>;
}

export interface ShownFailcount {
  readonly resource: string;
  readonly node: string;
  readonly count: string;
}

/** `root`: the CIB. */
export function clusterDetails(root: XmlElement): ClusterDetails {
  const moment = momentHere();
  const { cib } = readCib(root, moment);
  const nodes = allNodes(root);
  const isJudged = (node: XmlElement): boolean =>
    cib.nodeStates.length > 1 || attribute(node, 'type') === 'remote';
  const seen = nodes.some(isJudged) ? seenNodes(cib, moment) : [];
  return {
    nodes: nodes.map((node) => shownNode(node, isJudged(node) ? seen : [])),
    tickets: ticketStates(root).map(shownTicket),
    failcounts: primitivesOf(cib).flatMap(({ primitive: { id: resource } }) =>
      cib.nodeStates.flatMap((state): readonly ShownFailcount[] => {
        const count = failCount(state, resource);
        return count === 0 ? [] : [{ resource, node: state.name, count: scoreText(count) }];
      }),
    ),
  };
}

function shownNode(node: XmlElement, seen: readonly SeenNode[]): ShownNode {
  const attributes = Object.fromEntries(pairsIn(node, 'instance_attributes'));
  const name = nodeName(node);
  const isStandby = isTrueWord(attributes['standby'] ?? null);
  const isInMaintenance = isTrueWord(attributes['maintenance'] ?? null);
  const wanted = isInMaintenance ? 'maintenance' : isStandby ? 'standby' : 'online';
  const state = seen.find((one) => one.name === name)?.state ?? wanted;
  return { name, state, isStandby, isInMaintenance, attributes };
}

const ticketStates = (root: XmlElement): readonly XmlElement[] =>
  childrenNamed(
    childNamed(childNamed(root, 'status') ?? element('status'), 'tickets') ?? element('tickets'),
    'ticket_state',
  );

const shownTicket = (state: XmlElement): ShownTicket => ({
  ticket: attribute(state, 'id') ?? '',
  isGranted: isTrueWord(attribute(state, 'granted')),
  isStandby: isTrueWord(attribute(state, 'standby')),
  attributes: Object.fromEntries(
    state.attributes.filter(([name]) => !['id', 'granted', 'standby'].includes(name)),
  ),
});

/** Formats the details as text; skips empty sections. */
export function detailLines({ nodes, tickets, failcounts }: ClusterDetails): readonly string[] {
  return [
    'Nodes:',
    ...nodes.map(
      ({ name, state, attributes }) => `  * ${name}: ${[state, ...pairs(attributes)].join(' ')}`,
    ),
    ...headed(
      'Tickets:',
      tickets.map(({ ticket, isGranted, isStandby, attributes }) => {
        const state = `${isGranted ? 'granted' : 'revoked'}${isStandby ? ' [standby]' : ''}`;
        return `${ticket}\t${[state, ...pairs(attributes)].join(' ')}`;
      }),
    ),
    ...headed(
      'Failcounts:',
      failcounts.map(({ resource, node, count }) => `${resource}: ${node}: ${count}`),
    ),
  ];
}

const headed = (title: string, lines: readonly string[]): readonly string[] =>
  lines.length === 0 ? [] : [title, ...lines.map((line) => `  * ${line}`)];

const pairs = (values: Readonly<Record<string, string>>): readonly string[] =>
  Object.entries(values)
    .filter(([name]) => name !== 'standby' && name !== 'maintenance')
    .map(([name, value]) => `${name}=${value}`);
