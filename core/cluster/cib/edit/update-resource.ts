/** Changes parameters, operations and meta attributes of an existing resource. */
import { type XmlElement, attribute } from '../../xml/element.ts';
import { checkParameters } from './agent-parameters.ts';
import type { AgentName } from '../agent-metadata.ts';
import type { AgentFacts } from './create-resource.ts';
import {
  describe,
  findResource,
  withElementReplaced,
  type Edit,
  type Findings,
  conclude,
  refuse,
  refuseUnlessForced,
  startFindings,
  idsOf,
} from './document.ts';
import { setMeta, unknownResource } from './meta.ts';
import { type NameValues, pairsIn, withValues } from './name-values.ts';
import { withOperationUpdated } from './operation.ts';
import type { GivenOperation } from './operations.ts';

export interface ResourceChange {
  readonly id: string;
  /** Null when the resource is not a primitive, or the agent was not looked up. */
  readonly agent: AgentFacts | null;
  /** An empty value removes a parameter. For a clone these are meta attributes. */
  readonly parameters: NameValues;
  readonly operations: readonly GivenOperation[];
  readonly meta: NameValues;
}

/** The agent of a configured primitive; null for any other kind of resource. */
export function agentOf(root: XmlElement, id: string): AgentName | null {
  const found = findResource(root, id)?.element;
  if (found?.name !== 'primitive') return null;
  return {
    standard: attribute(found, 'class') ?? '',
    provider: attribute(found, 'provider'),
    type: attribute(found, 'type') ?? '',
  };
}

/** Changes only what the command names. */
export function updateResource(root: XmlElement, change: ResourceChange, isForced: boolean): Edit {
  const findings = startFindings(isForced);
  const found = findResource(root, change.id)?.element;
  if (found === undefined) {
    refuse(findings, 'edit-unknown', unknownResource(root, change.id));
    return conclude(findings, root);
  }
  if (found.name === 'clone' || found.name === 'master') {
    return setMeta(root, change.id, new Map([...change.parameters, ...change.meta]));
  }
  if (found.name !== 'primitive') {
    refuse(
      findings,
      'edit-kind',
      `${describe(found)} has no parameters; set meta attributes with "geo resource meta ${change.id} NAME=VALUE", or name one of its primitives`,
    );
    return conclude(findings, root);
  }
  const ids = idsOf(root);
  checkChange(root, found, change, findings);
  let next = withValues(found, { kind: 'instance_attributes', values: change.parameters }, ids);
  next = withValues(next, { kind: 'meta_attributes', values: change.meta }, ids);
  let changed = withElementReplaced(root, found, next);
  for (const operation of change.operations) {
    changed = withOperationUpdated(changed, change.id, operation, findings);
  }
  return conclude(findings, changed);
}

function checkChange(
  root: XmlElement,
  primitive: XmlElement,
  { id, agent, parameters }: ResourceChange,
  findings: Findings,
): void {
  if (agent === null) return;
  if (agent.metadata === null) {
    refuseUnlessForced(findings, 'edit-agent', agent.trouble);
    return;
  }
  if (parameters.size === 0) return;
  const result = new Map(pairsIn(primitive, 'instance_attributes'));
  for (const [name, value] of parameters) {
    if (value === '') result.delete(name);
    else result.set(name, value);
  }
  const { name, metadata } = agent;
  checkParameters(
    { root, id, agent: name, metadata, given: parameters, result, isUpdate: true },
    findings,
  );
}
