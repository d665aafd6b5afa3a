/**
 * Moves a resource to a node, or bans it from a node, with the constraints that crm_resource makes (`cli-prefer-…`,
 * `cli-ban-…`), and deletes these constraints again.
 */
import {
  type XmlElement,
  attribute,
  childrenNamed,
  element,
  withAttribute,
} from '../../xml/element.ts';
import { isTrueWord } from '../value.ts';
import { epochSOf } from '../date-expression.ts';
import { constraintsOf } from './constraint.ts';
import {
  cloneAround,
  describe,
  findResource,
  idOf,
  withElementReplaced,
  withSectionChild,
  type Edit,
  type Findings,
  conclude,
  refuse,
  startFindings,
  warn,
} from './document.ts';
import { unknownResource } from './meta.ts';
import { valueIn } from './name-values.ts';
import { isNode, unknownNode } from './node.ts';
import { roleWord } from './role.ts';

export interface Moving {
  readonly resource: string;
  readonly node: string;
  /** Concerns only the promoted role. */
  readonly isPromoted: boolean;
  /** When the constraint expires, as written in the CIB; null: it stays until it is cleared. */
  readonly until: string | null;
}

/** Makes a resource prefer one node above all others. */
export const moveResource = (root: XmlElement, moving: Moving): Edit =>
  withCliConstraint(root, moving, `cli-prefer-${moving.resource}`, 'INFINITY');

/** Keeps a resource away from a node. */
export const banResource = (root: XmlElement, moving: Moving): Edit =>
  withCliConstraint(root, moving, `cli-ban-${moving.resource}-on-${moving.node}`, '-INFINITY');

/** The constraint that an earlier move, or ban from this node, has left; null when there is none. */
export function standingConstraint(root: XmlElement, resource: string, node: string | null) {
  const ids = [`cli-prefer-${resource}`, `cli-ban-${resource}-on-${node ?? ''}`];
  const found = constraintsOf(root, 'rsc_location').find((one) => ids.includes(idOf(one)));
  return found === undefined ? null : idOf(found);
}

function withCliConstraint(root: XmlElement, moving: Moving, id: string, score: string): Edit {
  const findings = startFindings();
  checkMoving(root, moving, findings);
  if (findings.list.length > 0) return conclude(findings, root);
  const { resource: rsc, node, until } = moving;
  const role = roleWord(root, moving.isPromoted ? 'Promoted' : 'Started');
  const old = constraintsOf(root, 'rsc_location').find((one) => idOf(one) === id);
  const without = old === undefined ? root : withElementReplaced(root, old, null);
  // Pacemaker 2.1.5 ignores the role of a constraint that has a rule.
  const ruleRole = moving.isPromoted ? role : null;
  const constraint =
    until === null
      ? element('rsc_location', { id, rsc, role, node, score })
      : element('rsc_location', { id, rsc, role }, [
          withAttribute(limitedRule(id, { node, score, until }), 'role', ruleRole),
        ]);
  warn(
    findings,
    'edit-consequence',
    `constraint "${id}" ${until === null ? 'stays in effect' : `expires at ${until}`}; "geo resource clear ${rsc}" deletes it`,
  );
  return conclude(findings, withSectionChild(without, 'constraints', constraint));
}

const limitedRule = (
  id: string,
  { node, score, until }: { readonly node: string; readonly score: string; readonly until: string },
): XmlElement =>
  element('rule', { id: `${id}-rule`, score, 'boolean-op': 'and' }, [
    element('expression', {
      id: `${id}-expr`,
      attribute: '#uname',
      operation: 'eq',
      value: node,
      type: 'string',
    }),
    element('date_expression', { id: `${id}-lifetime`, operation: 'lt', end: until }),
  ]);

function checkMoving(root: XmlElement, { resource, node }: Moving, findings: Findings): void {
  const found = findResource(root, resource);
  const clone = found === null ? null : cloneAround(found);
  if (found === null) refuse(findings, 'edit-unknown', unknownResource(root, resource));
  if (clone !== null) {
    refuse(
      findings,
      'edit-kind',
      `resource "${resource}" is inside ${describe(clone)}; name "${idOf(clone)}" instead`,
    );
  }
  if (!isNode(root, node)) refuse(findings, 'edit-unknown', unknownNode(root, node));
}

export interface Clearing {
  /** Null: the constraints of all nodes. */
  readonly node: string | null;
  /** Only constraints on the promoted role. */
  readonly isPromoted: boolean;
  /** Only constraints that had expired at this time; null: all. */
  readonly expiredAtEpochS: number | null;
}

/** Deletes the constraints that moves and bans have left. */
export function clearResource(root: XmlElement, resource: string, what: Clearing): Edit {
  const findings = startFindings();
  const found = findResource(root, resource);
  if (found === null) refuse(findings, 'edit-unknown', unknownResource(root, resource));
  else if (what.isPromoted && !isPromotable(found.element)) {
    const message = `--promoted needs a promotable clone; ${describe(found.element)} is not promotable`;
    refuse(findings, 'edit-kind', message);
  }
  const left = constraintsOf(root, 'rsc_location').filter((one) => isToDelete(one, resource, what));
  if (left.length === 0 && what.node !== null && !isNode(root, what.node))
    refuse(findings, 'edit-unknown', unknownNode(root, what.node));
  let changed = root;
  for (const one of left) {
    changed = withElementReplaced(changed, one, null);
    warn(findings, 'edit-consequence', `constraint "${idOf(one)}" was deleted`);
  }
  return conclude(findings, changed);
}

function isToDelete(
  constraint: XmlElement,
  resource: string,
  { node, isPromoted, expiredAtEpochS }: Clearing,
): boolean {
  const id = idOf(constraint);
  const isBan = id.startsWith(`cli-ban-${resource}-on-`);
  const isMove = id === `cli-prefer-${resource}`;
  if ((!isBan && !isMove) || attribute(constraint, 'rsc') !== resource) return false;
  if (isPromoted && !isPromotedRole(attribute(constraint, 'role'))) return false;
  if (expiredAtEpochS !== null && !hasExpired(constraint, expiredAtEpochS)) return false;
  return node === null || (isBan ? id.endsWith(`-on-${node}`) : isAt(constraint, node));
}

const isPromotable = (of: XmlElement): boolean =>
  of.name === 'master' ||
  (of.name === 'clone' && isTrueWord(valueIn(of, 'meta_attributes', 'promotable')));

const isPromotedRole = (role: string | null): boolean => role === 'Promoted' || role === 'Master';

/** True when the constraint has expired. */
function hasExpired(constraint: XmlElement, nowEpochS: number): boolean {
  const rules = childrenNamed(constraint, 'rule');
  const dates = rules.flatMap((rule) => childrenNamed(rule, 'date_expression'));
  return dates.some((date) => {
    const end = epochSOf(attribute(date, 'end') ?? '');
    return attribute(date, 'operation') === 'lt' && end !== null && end < nowEpochS;
  });
}

const isAt = (constraint: XmlElement, node: string): boolean => {
  const own = attribute(constraint, 'node');
  return own === null || own === node;
};
