/** Constraints as JSON, in the format of the current pcs. */
import { constraintsOf, hasSets } from '../../../cluster/cib/edit/constraint.ts';
import { idOf } from '../../../cluster/cib/edit/document.ts';
import { type XmlElement, attribute, childrenNamed } from '../../../cluster/xml/element.ts';
import type { ConstraintKind } from './constraint-lines.ts';
import { ruleJson } from '../rule/rule-json.ts';
import { flag } from '../resource/resource-json.ts';

/** Has all keys; kinds that were not asked for are empty. */
export function constraintsJson(
  root: XmlElement,
  kinds: readonly ConstraintKind[],
): Readonly<Record<string, readonly object[]>> {
  const of = (kind: ConstraintKind, withSets: boolean): readonly object[] =>
    kinds.includes(kind)
      ? constraintsOf(root, `rsc_${kind}`)
          .filter((one) => hasSets(one) === withSets)
          .map((one) => (withSets ? setJson(one, kind) : plainJson(one, kind)))
      : [];
  return {
    location: of('location', false),
    location_set: of('location', true),
    colocation: of('colocation', false),
    colocation_set: of('colocation', true),
    order: of('order', false),
    order_set: of('order', true),
    ticket: of('ticket', false),
    ticket_set: of('ticket', true),
  };
}

function plainJson(of: XmlElement, kind: ConstraintKind): object {
  const read = (name: string): string | null => attribute(of, name);
  const attributes = attributesJson(of, kind);
  switch (kind) {
    case 'location':
      return {
        resource_id: read('rsc'),
        resource_pattern: read('rsc-pattern'),
        role: read('role'),
        attributes,
      };
    case 'colocation':
      return {
        resource_id: read('rsc'),
        with_resource_id: read('with-rsc'),
        node_attribute: read('node-attribute'),
        resource_role: read('rsc-role'),
        with_resource_role: read('with-rsc-role'),
        attributes,
      };
    case 'order':
      return {
        first_resource_id: read('first'),
        then_resource_id: read('then'),
        first_action: read('first-action'),
        then_action: read('then-action'),
        first_resource_instance: null,
        then_resource_instance: null,
        attributes,
      };
    case 'ticket':
      return { resource_id: read('rsc'), role: read('rsc-role'), attributes };
  }
}

function attributesJson(of: XmlElement, kind: ConstraintKind): object {
  const read = (name: string): string | null => attribute(of, name);
  const shared = { constraint_id: idOf(of) };
  switch (kind) {
    case 'location':
      return {
        ...shared,
        score: read('score'),
        node: read('node'),
        rules: childrenNamed(of, 'rule').map(ruleJson),
        lifetime: [],
        resource_discovery: read('resource-discovery'),
      };
    case 'colocation':
      return { ...shared, score: read('score'), influence: read('influence'), lifetime: [] };
    case 'order':
      return {
        ...shared,
        symmetrical: flag(of, 'symmetrical'),
        require_all: flag(of, 'require-all'),
        score: read('score'),
        kind: read('kind'),
      };
    case 'ticket':
      return { ...shared, ticket: read('ticket'), loss_policy: read('loss-policy') };
  }
}

const setJson = (of: XmlElement, kind: ConstraintKind): object => ({
  resource_sets: childrenNamed(of, 'resource_set').map((set) => ({
    set_id: idOf(set),
    sequential: flag(set, 'sequential'),
    require_all: flag(set, 'require-all'),
    ordering: attribute(set, 'ordering'),
    action: attribute(set, 'action'),
    role: attribute(set, 'role'),
    score: attribute(set, 'score'),
    kind: attribute(set, 'kind'),
    resources_ids: childrenNamed(set, 'resource_ref').map(idOf),
  })),
  attributes: attributesJson(of, kind),
});
