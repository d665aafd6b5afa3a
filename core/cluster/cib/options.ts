/** Reads name/value blocks (`cluster_property_set`, `meta_attributes`, `instance_attributes`) with their rules. */
import { attribute, childrenNamed, type XmlElement } from '../xml/element.ts';
import type { Defaults, Options, OptionsByNode, Rule, Utilization, Primitive } from './model.ts';
import { type RuleCluster, type RuleNode, nodeAttribute } from './node-attribute.ts';
import { rankOf } from './precedence.ts';
import { parseScore, SCORE_FORM, parseAmount } from './value.ts';
import { readRule } from './read/rule.ts';
import { type Reading, named } from './read/reading.ts';
import {
  isAboutSubject,
  nextRuleChange,
  ruleHolds,
  withDatesSettled,
  type RuleSubject,
  subjectMatches,
} from './evaluate-rule.ts';

/** The cluster and the nodes whose attributes rules may refer to. */
export interface RulePlaces {
  readonly cluster: RuleCluster;
  readonly nodes: readonly RuleNode[];
}

/**
 * Merges the blocks with one name below `owner` as Pacemaker does: blocks are sorted by falling
 * score, the last of equal ones first, and the first value of a name wins. References (`id-ref`) are followed. A block is left
 * out when its rule is false at the reading's time; without a time, every block with a rule is left out.
 */
export const readOptions = (owner: XmlElement, blockName: string, reading: Reading): Options =>
  merged(
    rankedBlocks(owner, blockName, reading).filter(({ rule }) => holds(rule, reading, null)),
    reading,
  );

/** Capacities by name; a value that is not a number counts as 0. */
export const readUtilization = (owners: readonly XmlElement[], reading: Reading): Utilization =>
  new Map(
    owners
      .toReversed()
      .flatMap((owner) => [...readOptions(owner, 'utilization', reading)])
      .map(([name, value]) => [name, parseAmount(value)]),
  );

/** The instance attributes of a resource; when rules make them depend on the node, also those of every node. */
export interface Parameters {
  readonly instanceAttributes: Options;
  readonly attributesByNode: OptionsByNode;
}

/** Like `readOptions`, for the `instance_attributes` of a resource. */
export function readParameters(
  owner: XmlElement,
  places: RulePlaces,
  reading: Reading,
): Parameters {
  const blocks = rankedBlocks(owner, 'instance_attributes', reading);
  const on = (node: RuleNode | null): Options =>
    merged(
      blocks.filter(({ rule }) => holds(rule, reading, node && sceneOf(places.cluster, node))),
      reading,
    );
  const isConditional = blocks.some(({ rule }) => rule !== null);
  if (isConditional) reading.noteNodeRule();
  const own = places.nodes.find(({ name }) => name === reading.moment?.node) ?? null;
  if (!isConditional || reading.moment === null || own !== null) {
    return { instanceAttributes: on(own), attributesByNode: null };
  }
  return {
    instanceAttributes: on(null),
    attributesByNode: new Map(places.nodes.map((node) => [node.name, on(node)])),
  };
}

/** Reads `rsc_defaults` or `op_defaults`; blocks for certain agents or operations keep their rule. */
export function readDefaults(owner: XmlElement, reading: Reading): Defaults {
  const { moment } = reading;
  return rankedBlocks(owner, 'meta_attributes', reading).flatMap(({ rule, element }): Defaults => {
    if (rule !== null && isAboutSubject(rule)) {
      if (moment === null) return [];
      noteChange(rule, reading);
      const settled = withDatesSettled(rule, moment.nowEpochS);
      return [{ rule: settled, values: merged([{ element }], reading) }];
    }
    if (!holds(rule, reading, null)) return [];
    return [{ rule: null, values: merged([{ element }], reading) }];
  });
}

type AttributeOf = (name: string) => string | null;

const sceneOf =
  (cluster: RuleCluster, node: RuleNode): AttributeOf =>
  (name) =>
    nodeAttribute(cluster, node, name);

function holds(rule: Rule | null, reading: Reading, attributeOf: AttributeOf | null): boolean {
  if (rule === null) return true;
  if (reading.moment === null) return false;
  noteChange(rule, reading);
  return ruleHolds(rule, {
    nowEpochS: reading.moment.nowEpochS,
    attribute: attributeOf ?? (() => null),
    parameters: new Map(),
    meta: () => null,
    submatches: [],
  });
}

function noteChange(rule: Rule, reading: Reading): void {
  if (reading.moment === null) return;
  const change = nextRuleChange(rule, reading.moment.nowEpochS);
  if (change !== null) reading.noteChangeAt(change);
}

interface Block {
  readonly element: XmlElement;
  readonly rule: Rule | null;
}

/** The valid blocks by precedence. */
function rankedBlocks(owner: XmlElement, blockName: string, reading: Reading): readonly Block[] {
  return childrenNamed(owner, blockName)
    .flatMap((of) => {
      const target = reading.resolved(of);
      if (target === null) return [];
      const [first, second] = childrenNamed(target, 'rule');
      if (second !== undefined) {
        reading.error(
          'cib-bad-rule',
          `${named(target)} has two rules; combine them in one rule`,
          target,
        );
      }
      const rule = first === undefined ? null : readRule(first, reading);
      // An invalid rule is reported as an error; its block is left out.
      if (first !== undefined && rule === null) return [];
      checkScore(target, reading);
      return [{ element: target, rule }];
    })
    .toReversed()
    .toSorted((a, b) => rankOf(b.element) - rankOf(a.element));
}

function checkScore(block: XmlElement, reading: Reading): void {
  const text = attribute(block, 'score');
  if (text === null || parseScore(text) !== null) return;
  const message = `${named(block)}: score "${text}" is invalid, expected ${SCORE_FORM}`;
  reading.error('cib-bad-score', message, block);
}

function merged(blocks: readonly Pick<Block, 'element'>[], reading: Reading): Options {
  const options = new Map<string, string>();
  for (const { element } of blocks) {
    for (const pair of childrenNamed(element, 'nvpair')) readPair(pair, options, reading);
  }
  return options;
}

function readPair(pair: XmlElement, options: Map<string, string>, reading: Reading): void {
  const target = reading.resolved(pair);
  if (target === null) return;
  const name = attribute(pair, 'name') ?? attribute(target, 'name');
  const value = attribute(target, 'value');
  if (name === null) {
    reading.error('cib-missing-attribute', `${named(target)} has no name`, target);
  } else if (value !== null && !options.has(name)) {
    options.set(name, value);
  }
}

/** The agent of a resource, in the form that the rules of defaults are compared with. */
export const agentSubject = ({ class: agentClass, provider, type }: Agent): RuleSubject => ({
  class: agentClass,
  provider,
  type,
  operation: null,
});

type Agent = Pick<Primitive, 'class' | 'provider' | 'type'>;

/**
 * The default for a resource or operation; null when there is none. Groups and clones have no subject: only defaults
 * without a rule apply to them.
 */
export function defaultFor(
  defaults: Defaults,
  name: string,
  subject: RuleSubject | null,
): string | null {
  for (const { rule, values } of defaults) {
    const value = values.get(name);
    if (value === undefined) continue;
    if (rule === null || (subject !== null && subjectMatches(rule, subject))) return value;
  }
  return null;
}
