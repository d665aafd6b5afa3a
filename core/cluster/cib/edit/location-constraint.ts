/** Edits location constraints (`rsc_location`): which nodes a resource prefers or avoids. */
import {
  type XmlElement,
  attribute,
  childElements,
  childrenNamed,
  element,
  withAttribute,
  withChild,
  withChildren,
} from '../../xml/element.ts';
import {
  checkNames,
  checkValue,
  idOf,
  withElementReplaced,
  withSection,
  withSectionChild,
  type Edit,
  type Findings,
  conclude,
  refuse,
  refuseUnlessForced,
  startFindings,
  warn,
  cleanId,
  idsOf,
  takeId,
} from './document.ts';
import { checkConstrained, constraintId, constraintsOf } from './constraint.ts';
import { isNode, nodesOf, unknownNode } from './node.ts';
import { type RuleExpression, ruleElement } from './rule.ts';
import type { NameValues } from './name-values.ts';
import { readRole, roleWord } from './role.ts';
import { checkScore } from './score.ts';

/** One resource, or all resources whose ids match a regular expression. */
export interface Located {
  readonly kind: 'resource' | 'pattern';
  readonly text: string;
}

/** `NAME`, `resource%NAME`, `regexp%PATTERN`. */
export function parseLocated(word: string): Located {
  if (word.startsWith('regexp%')) return { kind: 'pattern', text: word.slice('regexp%'.length) };
  return { kind: 'resource', text: word.replace(/^resource%/, '') };
}

const attributesOf = ({ kind, text }: Located): Readonly<Record<string, string>> =>
  kind === 'pattern' ? { 'rsc-pattern': text } : { rsc: text };

const discoveries = ['always', 'exclusive', 'never'];

export interface NodePreference {
  readonly node: string;
  readonly score: string;
}

/** Gives a resource a score for each of the nodes; ids are made as pcs makes them. */
export function preferNodes(
  root: XmlElement,
  located: Located,
  preferences: readonly NodePreference[],
  isForced: boolean,
): Edit {
  const findings = startFindings(isForced);
  checkLocated(root, located, findings);
  let changed = root;
  for (const { node, score } of preferences) {
    checkScore(score, `location of "${located.text}"`, findings);
    checkNode(root, node, findings);
    changed = withoutPlain(changed, located, node, findings);
    const id = takeId(idsOf(changed), cleanId(`location-${located.text}-${node}-${score}`));
    changed = withLocation(changed, { id, ...attributesOf(located), node, score });
  }
  return conclude(findings, changed);
}

export interface NewLocation extends NodePreference {
  readonly id: string;
  readonly located: Located;
  /** `resource-discovery`. */
  readonly options: NameValues;
}

/** Gives a resource a score for one node, under a given id; replaces the old score for that node. */
export function addLocation(root: XmlElement, wanted: NewLocation, isForced: boolean): Edit {
  const { id, located, node, score, options } = wanted;
  const findings = startFindings(isForced);
  const where = `location constraint "${id}"`;
  checkLocated(root, located, findings);
  checkNames(
    options.keys(),
    { where, allowed: ['resource-discovery'], isForceable: false },
    findings,
  );
  checkDiscovery(options, where, findings);
  checkScore(score, where, findings);
  checkNode(root, node, findings);
  const without = withoutPlain(root, located, node, findings);
  constraintId(id, id, idsOf(without), findings);
  const attributes = { id, ...attributesOf(located), node, score, ...Object.fromEntries(options) };
  return conclude(findings, withLocation(without, attributes));
}

export interface NewLocationRule {
  readonly located: Located;
  /** `id`, `role`, `score`, `score-attribute`, `constraint-id`, `resource-discovery`. */
  readonly options: NameValues;
  readonly expression: RuleExpression;
}

/** Gives a resource a score on all nodes where a rule is true. */
export function addLocationRule(
  root: XmlElement,
  wanted: NewLocationRule,
  isForced: boolean,
): Edit {
  const findings = startFindings(isForced);
  const { located, options, expression } = wanted;
  const where = `location rule of "${located.text}"`;
  checkLocated(root, located, findings);
  checkDiscovery(options, where, findings);
  const ids = idsOf(root);
  const given = options.get('constraint-id') ?? null;
  const id = constraintId(given, `location-${located.text}`, ids, findings);
  const rule = ruleElement(
    {
      owner: id,
      given: options.get('id') ?? null,
      attributes: ruleAttributes(root, options, where, findings),
      expression,
    },
    ids,
    findings,
  );
  const discovery = options.get('resource-discovery') ?? null;
  const attributes = { 'resource-discovery': discovery, id, ...attributesOf(located) };
  const constraint = element('rsc_location', attributes, [rule]);
  checkDuplicateRule(root, constraint, findings);
  return conclude(findings, withSectionChild(root, 'constraints', constraint));
}

/** Adds a rule to a location constraint; a score for a single node is removed, as a constraint cannot have both. */
export function addRuleTo(
  root: XmlElement,
  id: string,
  { options, expression }: Omit<NewLocationRule, 'located'>,
): Edit {
  const findings = startFindings();
  const found = constraintsOf(root, 'rsc_location').find((one) => attribute(one, 'id') === id);
  if (found === undefined) {
    const message = `location constraint "${id}" does not exist; "geo constraint location --full" lists all location constraints`;
    refuse(findings, 'edit-unknown', message);
    return conclude(findings, root);
  }
  const attributes = ruleAttributes(root, options, `rule of "${id}"`, findings);
  const given = options.get('id') ?? null;
  const rule = ruleElement({ owner: id, given, attributes, expression }, idsOf(root), findings);
  const node = attribute(found, 'node');
  if (node !== null) {
    const message = `constraint "${id}" now has the rule instead of its score for node "${node}"`;
    warn(findings, 'edit-consequence', message);
  }
  const plain = withAttribute(withAttribute(found, 'node', null), 'score', null);
  return conclude(findings, withElementReplaced(root, found, withChild(plain, rule)));
}

/** A second constraint with the same rule would count the score twice. */
function checkDuplicateRule(root: XmlElement, added: XmlElement, findings: Findings): void {
  const isSame = (one: XmlElement): boolean =>
    attribute(one, 'rsc') === attribute(added, 'rsc') &&
    attribute(one, 'rsc-pattern') === attribute(added, 'rsc-pattern') &&
    contentOf(one) === contentOf(added);
  const same = constraintsOf(root, 'rsc_location').find(isSame);
  if (same === undefined) return;
  const message = `location constraint "${attribute(same, 'id') ?? ''}" already has the same rule`;
  refuseUnlessForced(findings, 'edit-duplicate', message);
}

/** The children of an element without their ids, for comparisons. */
const contentOf = (of: XmlElement): string =>
  JSON.stringify(
    childElements(of).map((child) => [
      child.name,
      child.attributes.filter(([name]) => name !== 'id').toSorted(),
      contentOf(child),
    ]),
  );

function ruleAttributes(
  root: XmlElement,
  options: NameValues,
  where: string,
  findings: Findings,
): Readonly<Record<string, string | null>> {
  const role = options.get('role');
  const read = role === undefined ? null : readRole(role, where, findings);
  const attributeName = options.get('score-attribute') ?? null;
  const score = options.get('score') ?? (attributeName === null ? 'INFINITY' : null);
  if (score !== null) checkScore(score, where, findings);
  if (score !== null && attributeName !== null) {
    refuse(findings, 'edit-option', `${where}: use only one of score and score-attribute`);
  }
  return {
    role: read === null ? null : roleWord(root, read),
    score,
    'score-attribute': attributeName,
  };
}

function checkLocated(root: XmlElement, located: Located, findings: Findings): void {
  if (located.kind === 'resource') checkConstrained(root, located.text, findings);
}

function checkDiscovery(options: NameValues, where: string, findings: Findings): void {
  const discovery = options.get('resource-discovery');
  if (discovery === undefined) return;
  const naming = {
    where: `${where}: resource-discovery`,
    allowed: discoveries,
    isForceable: false,
  };
  checkValue(naming, discovery, findings);
}

/** An unknown node is only a warning: it may join later. */
function checkNode(root: XmlElement, node: string, findings: Findings): void {
  if (nodesOf(root).length === 0 || isNode(root, node)) return;
  warn(
    findings,
    'edit-unknown',
    `${unknownNode(root, node)}; the constraint has no effect until the node joins`,
  );
}

/** Removes an older score of the same resource for the same node. */
function withoutPlain(
  root: XmlElement,
  located: Located,
  node: string,
  findings: Findings,
): XmlElement {
  const [[name = '', text = ''] = []] = Object.entries(attributesOf(located));
  const old = constraintsOf(root, 'rsc_location').filter(
    (one) =>
      attribute(one, name) === text &&
      attribute(one, 'node') === node &&
      childrenNamed(one, 'rule').length === 0,
  );
  for (const one of old) {
    const message = `this replaces constraint "${idOf(one)}" with score ${attribute(one, 'score') ?? ''} for the same resource and node`;
    warn(findings, 'edit-consequence', message);
  }
  if (old.length === 0) return root;
  return withSection(root, 'constraints', (section) =>
    withChildren(
      section,
      section.children.filter((child) => child.kind !== 'element' || !old.includes(child)),
    ),
  );
}

const withLocation = (root: XmlElement, attributes: Readonly<Record<string, string>>): XmlElement =>
  withSection(root, 'constraints', (section) =>
    withChild(section, element('rsc_location', attributes)),
  );
