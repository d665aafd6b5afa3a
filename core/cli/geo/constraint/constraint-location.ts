/** Adds and deletes location constraints, and their rules. */
import { type Problem, err, ok, type Result } from '../../../base/problem.ts';
import { deleteRule } from '../../../cluster/cib/edit/constraint.ts';
import {
  addLocation,
  addLocationRule,
  addRuleTo,
  parseLocated,
  preferNodes,
  type NewLocationRule,
  type NodePreference,
} from '../../../cluster/cib/edit/location-constraint.ts';
import { negated } from '../../../cluster/cib/edit/score.ts';
import { readPairs } from '../../terminal/options.ts';
import { type Call, misused, misusedBecause } from '../../terminal/command.ts';
import { readRule } from '../rule/rule-words.ts';
import { changeCib } from '../cib-access/change-cib.ts';
import type { ExitCode } from '../../../client/exit-code.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { constraintShow } from './constraint-show.ts';

/**
 * `RESOURCE prefers|avoids NODE[=SCORE] …`, or `RESOURCE rule [NAME=VALUE …] EXPRESSION`; without words, lists location
 * constraints.
 */
export async function location(call: Call, terminal: Terminal): Promise<ExitCode> {
  const [resource, verb, ...rest] = call.words;
  if (resource === undefined) return constraintShow(call, terminal);
  if (verb === undefined || rest.length === 0) {
    return misusedBecause(call, terminal, 'expected a resource, then prefers, avoids or rule');
  }
  if (verb === 'rule') return rule(call, terminal, resource, rest);
  if (verb !== 'prefers' && verb !== 'avoids') {
    const message = `unexpected "${verb}"; expected prefers, avoids or rule`;
    return misusedBecause(call, terminal, message);
  }
  const preferences = rest.map((word) => preference(word, verb === 'avoids'));
  return changeCib(call, terminal, (root) =>
    preferNodes(root, parseLocated(resource), preferences, call.flags.has('--force')),
  );
}

/** `NODE[=SCORE]`, split at the last `=`. */
function preference(word: string, isAvoided: boolean): NodePreference {
  const at = word.lastIndexOf('=');
  const [node, score] = at < 0 ? [word, 'INFINITY'] : [word.slice(0, at), word.slice(at + 1)];
  return { node, score: isAvoided ? negated(score) : score };
}

const ruleOptions = [
  'id',
  'role',
  'score',
  'score-attribute',
  'constraint-id',
  'resource-discovery',
];

/** `[NAME=VALUE …] EXPRESSION`. */
function readRuleWords(
  words: readonly string[],
  names: readonly string[],
): Result<Omit<NewLocationRule, 'located'>, readonly Problem[]> {
  const isOption = (word: string): boolean => names.some((name) => word.startsWith(`${name}=`));
  const end = words.findIndex((word) => !isOption(word));
  const options = readPairs(end < 0 ? words : words.slice(0, end));
  const expression = readRule(end < 0 ? [] : words.slice(end), 'location');
  if (options.ok && expression.ok) {
    return ok({ options: options.value, expression: expression.value });
  }
  return err([options, expression].flatMap((one) => (one.ok ? [] : one.error)));
}

/** `rule add CONSTRAINT [NAME=VALUE …] EXPRESSION`. */
export async function ruleAdd(call: Call, terminal: Terminal): Promise<ExitCode> {
  const [id, ...rest] = call.words;
  if (id === undefined || rest.length === 0) {
    return misusedBecause(call, terminal, 'expected a constraint id and a rule');
  }
  const read = readRuleWords(rest, ['id', 'role', 'score', 'score-attribute']);
  if (!read.ok) return misused(call, terminal, read.error);
  return changeCib(call, terminal, (root) => addRuleTo(root, id, read.value));
}

async function rule(
  call: Call,
  terminal: Terminal,
  resource: string,
  words: readonly string[],
): Promise<ExitCode> {
  const read = readRuleWords(words, ruleOptions);
  if (!read.ok) return misused(call, terminal, read.error);
  const wanted = { located: parseLocated(resource), ...read.value };
  return changeCib(call, terminal, (root) =>
    addLocationRule(root, wanted, call.flags.has('--force')),
  );
}

/** `location add ID RESOURCE NODE [score=]SCORE [resource-discovery=…]`. */
export async function locationAdd(call: Call, terminal: Terminal): Promise<ExitCode> {
  const [id, resource, node, ...rest] = call.words;
  if (id === undefined || resource === undefined || node === undefined) {
    return misusedBecause(call, terminal, 'expected a new constraint id, a resource and a node');
  }
  const [first = ''] = rest;
  const isPlain = first !== '' && !first.includes('=');
  const pairs = readPairs(isPlain ? rest.slice(1) : rest);
  if (!pairs.ok) return misused(call, terminal, pairs.error);
  const options = new Map(pairs.value);
  const score = isPlain ? first : (options.get('score') ?? 'INFINITY');
  options.delete('score');
  const wanted = { id, located: parseLocated(resource), node, score, options };
  return changeCib(call, terminal, (root) => addLocation(root, wanted, call.flags.has('--force')));
}

export async function ruleDelete(call: Call, terminal: Terminal): Promise<ExitCode> {
  const [id, ...more] = call.words;
  if (id === undefined || more.length > 0) {
    return misusedBecause(call, terminal, 'expected one rule id');
  }
  return changeCib(call, terminal, (root) => deleteRule(root, id));
}
