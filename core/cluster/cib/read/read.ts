/** Reads a CIB document into the model that the scheduler and the tools work with. */
import type { Problem } from '../../../base/problem.ts';
import {
  type XmlElement,
  attribute,
  childElements,
  childNamed,
  childrenNamed,
  element,
} from '../../xml/element.ts';
import { isTrueWord, parseInteger, parseScore } from '../value.ts';
import type { Cib, ClusterNode, NodeState } from '../model.ts';
import { type RulePlaces, readDefaults, readOptions, readUtilization } from '../options.ts';
import { named, type Reading, type RuleMoment, startReading } from './reading.ts';
import { isFencingEnabled, warnOfValues } from '../cluster-property.ts';
import { broughtForward } from './old-versions.ts';
import { readConstraints } from './constraints.ts';
import { readResources } from './resources.ts';
import { readNodeStates, readTickets } from './status.ts';
import { warnOfUnknown } from './resource-names.ts';
import { readVersion } from '../version.ts';

export interface CibReading {
  readonly cib: Cib;
  /**
   * All problems, errors first. A CIB with errors must not be put into service, but it can be displayed; the resources
   * that an error affects are in `cib.unsafe`.
   */
  readonly problems: readonly Problem[];
  /** The warnings among them by which Pacemaker would run a resource without its ticket. */
  readonly unguarded: readonly Problem[];
}

/**
 * Never throws. Everything that is not understood is reported: as an error when the safety of a ticket depends on it, else
 * as a warning. Rules of options are evaluated for `moment`; without it, options with a rule are left out.
 */
export function readCib(document: XmlElement, moment: RuleMoment | null = null): CibReading {
  const { root, changes } = broughtForward(document);
  const configuration = childNamed(root, 'configuration') ?? element('configuration');
  const status = childNamed(root, 'status') ?? element('status');
  // Nodes may refer to one shared block of attributes in the status section, as they do for leases.
  const shared = childrenNamed(status, 'instance_attributes');
  const others = childElements(root).filter((one) => one !== configuration && one !== status);
  const reading = startReading([configuration, ...shared, ...others], moment);
  checkShape(root, reading);
  if (changes.length > 0) {
    reading.warn(
      'cib-older-words',
      `names from Pacemaker 1 are read as their current equivalents: ${changes.join('; ')}`,
    );
  }
  const crmConfig = section(configuration, 'crm_config');
  const properties = readOptions(crmConfig, 'cluster_property_set', reading);
  warnOfValues(crmConfig, properties, reading);
  const operationDefaults = readDefaults(section(configuration, 'op_defaults'), reading);
  const nodes = readNodes(section(configuration, 'nodes'), reading);
  const nodeStates = readNodeStates(status, reading);
  const dcUuid = attribute(root, 'dc-uuid');
  const cluster = { name: properties.get('cluster-name') ?? null, dcUuid };
  const places: RulePlaces = { cluster, nodes: withTransient(nodes, nodeStates) };
  const resources = readResources(
    section(configuration, 'resources'),
    { operationDefaults, hasFencing: isFencingEnabled(properties), places },
    reading,
  );
  const constraints = readConstraints(configuration, resources, { properties, reading });
  const resourceDefaults = readDefaults(section(configuration, 'rsc_defaults'), reading);
  warnOfUnknown(configuration, { nodes, nodeStates }, reading);
  const cib: Cib = {
    version: readVersion(root),
    schema: attribute(root, 'validate-with'),
    hasQuorum: isTrueWord(attribute(root, 'have-quorum')),
    isPanicWithoutQuorum: isTrueWord(attribute(root, 'no-quorum-panic')),
    dcUuid,
    executionEpochS: executionEpochSOf(root),
    properties,
    nodes,
    resources: resources.understood,
    bundles: resources.bundles,
    constraints: constraints.tickets,
    locations: constraints.locations,
    colocations: constraints.colocations,
    orders: constraints.orders,
    resourceDefaults,
    operationDefaults,
    tickets: readTickets(status, constraints.tickets),
    nodeStates,
    optionsChangeAtEpochS: reading.changeAtEpochS,
    hasNodeRules: reading.hasNodeRules,
    unsafe: constraints.unsafe,
  };
  return { cib, problems: errorsFirst(reading.problems), unguarded: reading.unguarded };
}

/** The time for which a recorded CIB was evaluated; null in a live CIB. */
export const executionEpochSOf = (root: XmlElement): number | null =>
  parseInteger(attribute(root, 'execution-date'));

/** The nodes with their transient attributes added. */
const withTransient = (
  nodes: readonly ClusterNode[],
  states: readonly NodeState[],
): readonly ClusterNode[] =>
  nodes.map((node) => {
    const state = states.find(({ id, name }) => id === node.id || name === node.name);
    if (state === undefined) return node;
    return { ...node, attributes: new Map([...node.attributes, ...state.attributes]) };
  });

export const errorsFirst = (problems: readonly Problem[]): readonly Problem[] => [
  ...problems.filter(({ severity }) => severity === 'error'),
  ...problems.filter(({ severity }) => severity !== 'error'),
];

const section = (configuration: XmlElement, name: string): XmlElement =>
  childNamed(configuration, name) ?? element(name);

function checkShape(root: XmlElement, reading: Reading): void {
  if (root.name !== 'cib') {
    reading.error('cib-wrong-root', `the root element is "${root.name}", expected "cib"`);
  }
  for (const name of ['configuration', 'status']) {
    const count = childrenNamed(root, name).length;
    if (name === 'configuration' && count === 0) {
      reading.error('cib-missing-section', 'the CIB has no configuration');
    } else if (count > 1) {
      reading.error('cib-duplicate-section', `the CIB has ${count} elements "${name}"; merge them`);
    }
  }
  const configuration = childNamed(root, 'configuration');
  const sections = configuration === null ? [] : childElements(configuration);
  for (const found of sections) {
    if (sections.filter((other) => other.name === found.name).indexOf(found) === 1) {
      reading.error('cib-duplicate-section', `section ${found.name} appears twice; merge the two`);
    }
  }
}

function readNodes(of: XmlElement, reading: Reading): readonly ClusterNode[] {
  const nodes = childrenNamed(of, 'node').map((node): ClusterNode => {
    const type = attribute(node, 'type');
    const name = attribute(node, 'uname') ?? '';
    if (name === '') reading.error('cib-missing-attribute', `${named(node)} has no uname`, node);
    return {
      id: attribute(node, 'id') ?? '',
      name,
      kind: type === 'remote' || type === 'ping' ? type : 'member',
      attributes: readOptions(node, 'instance_attributes', reading),
      score: parseScore(attribute(node, 'score') ?? '0') ?? 0,
      utilization: readUtilization([node], reading),
    };
  });
  for (const [index, node] of nodes.entries()) {
    if (nodes.findIndex(({ name }) => name === node.name) !== index) {
      reading.error('cib-duplicate-id', `node "${node.name}" has two entries; delete one of them`);
    }
  }
  return nodes;
}
