/** Configured resources as JSON, in the format of `pcs resource config --output-format json`. */
import { idOf, innerResources } from '../../../cluster/cib/edit/document.ts';
import { pairsOf } from '../../../cluster/cib/edit/name-values.ts';
import {
  type XmlElement,
  attribute,
  childNamed,
  childrenNamed,
} from '../../../cluster/xml/element.ts';
import { parseBoolean } from '../../../cluster/cib/value.ts';
import { ruleJson } from '../rule/rule-json.ts';

interface Found {
  readonly primitives: object[];
  readonly clones: object[];
  readonly groups: object[];
  readonly bundles: object[];
}

/** The resources, and the resources inside them, by kind. */
export function resourcesJson(resources: readonly XmlElement[]): Found {
  const found: Found = { primitives: [], clones: [], groups: [], bundles: [] };
  for (const one of resources) collect(one, found);
  return found;
}

function collect(of: XmlElement, found: Found): void {
  const blocks = {
    meta_attributes: blocksJson(of, 'meta_attributes'),
    instance_attributes: blocksJson(of, 'instance_attributes'),
  };
  const inside = innerResources(of);
  const shared = { id: idOf(of), description: attribute(of, 'description') };
  switch (of.name) {
    case 'primitive':
      found.primitives.push({
        id: idOf(of),
        agent_name: {
          standard: attribute(of, 'class'),
          provider: attribute(of, 'provider'),
          type: attribute(of, 'type'),
        },
        description: attribute(of, 'description'),
        operations: operationsJson(of),
        ...blocks,
        utilization: blocksJson(of, 'utilization'),
      });
      break;
    case 'group':
      found.groups.push({ ...shared, member_ids: inside.map(idOf), ...blocks });
      break;
    case 'bundle':
      found.bundles.push({ ...shared, primitive_id: inside.map(idOf)[0] ?? null });
      break;
    default:
      found.clones.push({ ...shared, member_id: inside.map(idOf)[0] ?? null, ...blocks });
  }
  for (const one of inside) collect(one, found);
}

/** Blocks of attributes. */
export const blocksJson = (of: XmlElement, name: string): readonly object[] =>
  childrenNamed(of, name).map((block) => ({
    id: idOf(block),
    options: Object.fromEntries(block.attributes.filter(([key]) => key !== 'id')),
    rule: ruleOf(block),
    nvpairs: childrenNamed(block, 'nvpair').map((pair, index) => ({
      id: idOf(pair),
      name: pairsOf(block)[index]?.[0] ?? '',
      value: pairsOf(block)[index]?.[1] ?? '',
    })),
  }));

function ruleOf(block: XmlElement): object | null {
  const rule = childNamed(block, 'rule');
  return rule === null ? null : ruleJson(rule);
}

function operationsJson(of: XmlElement): readonly object[] {
  const operations = childNamed(of, 'operations');
  if (operations === null) return [];
  return childrenNamed(operations, 'op').map((op) => ({
    id: idOf(op),
    name: attribute(op, 'name'),
    interval: attribute(op, 'interval'),
    description: attribute(op, 'description'),
    start_delay: attribute(op, 'start-delay'),
    interval_origin: attribute(op, 'interval-origin'),
    timeout: attribute(op, 'timeout'),
    enabled: flag(op, 'enabled'),
    record_pending: flag(op, 'record-pending'),
    role: attribute(op, 'role'),
    on_fail: attribute(op, 'on-fail'),
    meta_attributes: blocksJson(op, 'meta_attributes'),
    instance_attributes: blocksJson(op, 'instance_attributes'),
  }));
}

/** A boolean attribute; null if it is not set. */
export function flag(of: XmlElement, name: string): boolean | null {
  const value = attribute(of, name);
  return value === null ? null : parseBoolean(value);
}
