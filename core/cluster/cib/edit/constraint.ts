/** Checks, ids and deletion that constraints of all kinds share. */
import {
  type XmlElement,
  attribute,
  childElements,
  childrenNamed,
  descendantsNamed,
  withChildReplaced,
} from '../../xml/element.ts';
import {
  cloneAround,
  describe,
  findResource,
  idOf,
  sectionOf,
  withElementReplaced,
  withSection,
  type Edit,
  type Findings,
  conclude,
  refuse,
  refuseUnlessForced,
  startFindings,
  warn,
  type IdsInUse,
  cleanId,
  takeGivenId,
  takeId,
} from './document.ts';
import { unknownResource } from './meta.ts';

/** The constraints of a kind (`rsc_order`, …), or all, in document order. */
export const constraintsOf = (root: XmlElement, kind?: string): readonly XmlElement[] =>
  childElements(sectionOf(root, 'constraints')).filter(
    ({ name }) => kind === undefined || name === kind,
  );

/** True for a constraint over resource sets. */
export const hasSets = (constraint: XmlElement): boolean =>
  childrenNamed(constraint, 'resource_set').length > 0;

/** Reserves the given id, or a free one made of `made`. */
export function constraintId(
  given: string | null,
  made: string,
  ids: IdsInUse,
  findings: Findings,
): string {
  if (given === null) return takeId(ids, cleanId(made));
  takeGivenId(ids, { id: given, what: 'constraint' }, findings);
  return given;
}

/**
 * A constraint must name an existing resource or tag. Naming a resource inside a clone needs `--force`, as Pacemaker
 * ignores the constraint.
 */
export function checkConstrained(root: XmlElement, id: string, findings: Findings): void {
  const found = findResource(root, id);
  if (found === null) {
    const isTag = childElements(sectionOf(root, 'tags')).some((tag) => idOf(tag) === id);
    if (!isTag) refuse(findings, 'edit-unknown', unknownResource(root, id));
    return;
  }
  const clone = cloneAround(found);
  if (clone === null) return;
  refuseUnlessForced(
    findings,
    'edit-kind',
    `resource "${id}" is inside ${describe(clone)}, where Pacemaker ignores constraints; name "${idOf(clone)}" instead`,
  );
}

/** Refuses a constraint that already exists, and names the existing ones. */
export function refuseDuplicates(equal: readonly XmlElement[], findings: Findings): void {
  if (equal.length === 0) return;
  refuseUnlessForced(
    findings,
    'edit-duplicate',
    `the same constraint already exists: ${equal.map((one) => `"${idOf(one)}"`).join(', ')}`,
  );
}

/** Deletes constraints, or single rules of constraints, by their ids: all of them, or none when an id is unknown. */
export function deleteConstraints(root: XmlElement, ids: readonly string[]): Edit {
  const findings = startFindings();
  let changed = root;
  for (const id of ids) {
    const constraints = constraintsOf(changed);
    const found = constraints.find((one) => idOf(one) === id);
    if (found !== undefined) changed = withElementReplaced(changed, found, null);
    else changed = withoutRule(changed, id, findings) ?? unknown(changed, id, findings);
  }
  return conclude(findings, changed);
}

function unknown(root: XmlElement, id: string, findings: Findings): XmlElement {
  refuse(
    findings,
    'edit-unknown',
    `constraint "${id}" does not exist; "geo constraint config --full" lists all constraints with their ids`,
  );
  return root;
}

/** Deletes a rule; a constraint without rules left is deleted as well. Null when the rule does not exist. */
function withoutRule(root: XmlElement, id: string, findings: Findings): XmlElement | null {
  for (const constraint of constraintsOf(root)) {
    const rules = descendantsNamed(constraint, 'rule');
    const rule = rules.find((one) => idOf(one) === id);
    if (rule === undefined) continue;
    if (childrenNamed(constraint, 'rule').some((one) => one !== rule)) {
      return withElementReplaced(root, rule, null);
    }
    warn(
      findings,
      'edit-consequence',
      `constraint "${idOf(constraint)}" has no rule left and was deleted`,
    );
    return withElementReplaced(root, constraint, null);
  }
  return null;
}

/** Deletes a rule by its id; the id of a constraint is refused. */
export function deleteRule(root: XmlElement, id: string): Edit {
  const findings = startFindings();
  const changed = withoutRule(root, id, findings);
  return conclude(findings, changed ?? unknownRule(root, id, findings));
}

function unknownRule(root: XmlElement, id: string, findings: Findings): XmlElement {
  refuse(
    findings,
    'edit-unknown',
    `rule "${id}" does not exist; "geo constraint location config --full" lists all rules with their ids`,
  );
  return root;
}

/** Changes every constraint of a kind; null deletes the constraint. */
export const withConstraintsChanged = (
  root: XmlElement,
  kind: string,
  change: (constraint: XmlElement) => XmlElement | null,
): XmlElement => {
  let section = sectionOf(root, 'constraints');
  for (const constraint of constraintsOf(root, kind)) {
    section = withChildReplaced(section, constraint, change(constraint));
  }
  return withSection(root, 'constraints', () => section);
};

/** True when the attribute has the value; a missing attribute has the value `absent`. */
export const isSame = (of: XmlElement, name: string, value: string, absent = ''): boolean =>
  (attribute(of, name) ?? absent) === value;
