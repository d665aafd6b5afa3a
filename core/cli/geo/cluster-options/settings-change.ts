/** Changes cluster properties, nodes, and defaults of resources and operations. */
import { problem, type Problem, ok } from '../../../base/problem.ts';
import {
  addDefaults,
  deleteDefaults,
  setDefaults,
  updateDefaults,
  type DefaultsSection,
} from '../../../cluster/cib/edit/defaults.ts';
import {
  nodeName,
  nodesOf,
  setNodeAttributes,
  setNodeUtilization,
  type NodeChoice,
} from '../../../cluster/cib/edit/node.ts';
import { setProperties, unsetProperties } from '../../../cluster/cib/edit/property.ts';
import type { XmlElement } from '../../../cluster/xml/element.ts';
import { readPairs, splitAt, wordsBehind, type Sections } from '../../terminal/options.ts';
import { readRule } from '../rule/rule-words.ts';
import { type Call, misused, misusedBecause } from '../../terminal/command.ts';
import { parseBoolean } from '../../../cluster/cib/value.ts';
import { changeCib } from '../cib-access/change-cib.ts';
import { ownNodeName } from '../../../client/cluster/own-node.ts';
import { exitCode, type ExitCode } from '../../../client/exit-code.ts';
import { runningHere } from '../ring-queries/stopping-text.ts';
import { tell, type Terminal } from '../../terminal/terminal.ts';

export async function propertySet(call: Call, terminal: Terminal): Promise<ExitCode> {
  const values = readPairs(call.words);
  if (!values.ok) return misused(call, terminal, values.error);
  if (values.value.size === 0) return misusedBecause(call, terminal, 'missing property');
  if (parseBoolean(values.value.get('symmetric-cluster') ?? '') === false)
    await tellOwnAddress(call, terminal);
  return changeCib(call, terminal, (root) =>
    setProperties(root, values.value, call.flags.has('--force')),
  );
}

export const propertyUnset = async (call: Call, terminal: Terminal): Promise<ExitCode> =>
  call.words.length === 0
    ? misusedBecause(call, terminal, 'missing property')
    : changeCib(call, terminal, (root) =>
        unsetProperties(root, call.words, call.flags.has('--force')),
      );

/** Nothing for a file, which may be for another site. */
async function tellOwnAddress(call: Call, terminal: Terminal): Promise<void> {
  if (call.flags.has('-f')) return;
  const { warnOfOwnAddress } = await import('../booth-service/booth-resource.ts');
  await warnOfOwnAddress(call, terminal);
}

/** A command that sets one attribute of nodes: of the named ones, of all, or of this host. */
const nodeVerb =
  (name: string, value: string) =>
  async (call: Call, terminal: Terminal): Promise<ExitCode> => {
    const { words, flags } = call;
    if (words.length > 0 && flags.has('--all')) {
      return misusedBecause(call, terminal, '--all and node names exclude each other');
    }
    if (words.length === 0 && !flags.has('--all') && flags.has('-f')) {
      return misusedBecause(call, terminal, 'with -f, name a node or use --all');
    }
    return changeCib(call, terminal, (root) => {
      const choice: NodeChoice =
        words.length > 0 ? words : flags.has('--all') ? 'all' : thisNode(root);
      return setNodeAttributes(root, choice, new Map([[name, value]]));
    });
  };

const thisNode = (root: XmlElement): NodeChoice =>
  nodesOf(root).length === 1 ? nodesOf(root).map(nodeName) : [ownNodeName()];

const setStandby = nodeVerb('standby', 'on');

/** Also tells what stops. */
export async function nodeStandby(call: Call, terminal: Terminal): Promise<ExitCode> {
  const isTrial = call.flags.has('-f') || call.flags.has('--dry-run');
  const stopping = isTrial ? null : await runningHere(call.here);
  await tellOwnAddress(call, terminal);
  const exit = await setStandby(call, terminal);
  if (exit === exitCode.success && stopping !== null) tell(terminal, 'info', stopping);
  return exit;
}

export const nodeUnstandby = nodeVerb('standby', '');
export const nodeMaintenance = nodeVerb('maintenance', 'on');
export const nodeUnmaintenance = nodeVerb('maintenance', '');

export async function nodeAttributeSet(call: Call, terminal: Terminal): Promise<ExitCode> {
  const [node = '', ...rest] = call.words;
  const values = readPairs(rest);
  if (!values.ok) return misused(call, terminal, values.error);
  return changeCib(call, terminal, (root) => setNodeAttributes(root, [node], values.value));
}

export async function nodeUtilizationSet(call: Call, terminal: Terminal): Promise<ExitCode> {
  const [node = '', ...rest] = call.words;
  const values = readPairs(rest);
  if (!values.ok) return misused(call, terminal, values.error);
  return changeCib(call, terminal, (root) => setNodeUtilization(root, node, values.value));
}

/** The section of the CIB for `resource defaults` or `resource op defaults`. */
export const sectionOfCall = ({ command }: Call): DefaultsSection =>
  command.name.startsWith('resource op') ? 'op_defaults' : 'rsc_defaults';

export async function defaultsUpdate(call: Call, terminal: Terminal): Promise<ExitCode> {
  const values = readPairs(call.words);
  if (!values.ok) return misused(call, terminal, values.error);
  noteScope(terminal);
  return changeCib(call, terminal, (root) => setDefaults(root, sectionOfCall(call), values.value));
}

const noteScope = (terminal: Terminal): void => {
  tell(terminal, 'info', 'a default applies only where the option is not set');
};

/** `set create [id=…] [score=…] [meta NAME=VALUE …] [rule EXPRESSION]`. */
export async function defaultsSetCreate(call: Call, terminal: Terminal): Promise<ExitCode> {
  const section = sectionOfCall(call);
  const sections = splitAt(call.words, ['meta', 'rule']);
  const options = readPairs(sections.head);
  const values = readPairs(wordsBehind(sections, 'meta') ?? []);
  const words = wordsBehind(sections, 'rule') ?? [];
  const rule = words.length === 0 ? ok(null) : readRule(words, section);
  const faults = [...repeatedKeywords(sections), ...unknownOptions(options)];
  if (!options.ok || !values.ok || !rule.ok || faults.length > 0) {
    const read = [options, values, rule].flatMap((one) => (one.ok ? [] : one.error));
    return misused(call, terminal, [...read, ...faults]);
  }
  const wanted = {
    id: options.value.get('id') ?? null,
    score: options.value.get('score') ?? null,
    values: values.value,
    rule: rule.value,
  };
  noteScope(terminal);
  return changeCib(call, terminal, (root) => addDefaults(root, section, wanted));
}

const repeatedKeywords = ({ parts }: Sections): readonly Problem[] =>
  ['meta', 'rule']
    .filter((keyword) => parts.filter((part) => part.keyword === keyword).length > 1)
    .map((keyword) => problem('usage', `"${keyword}" is given more than once`));

const unknownOptions = (options: ReturnType<typeof readPairs>): readonly Problem[] =>
  (options.ok ? [...options.value.keys()] : [])
    .filter((name) => name !== 'id' && name !== 'score')
    .map((name) =>
      problem('usage', `unknown option "${name}" of a set of defaults; expected id or score`),
    );

export async function defaultsSetUpdate(call: Call, terminal: Terminal): Promise<ExitCode> {
  const [id, ...rest] = call.words;
  if (id === undefined) return misusedBecause(call, terminal, 'missing set id');
  const values = readPairs(wordsBehind(splitAt(rest, ['meta']), 'meta') ?? []);
  if (!values.ok) return misused(call, terminal, values.error);
  return changeCib(call, terminal, (root) =>
    updateDefaults(root, sectionOfCall(call), id, values.value),
  );
}

export const defaultsSetDelete = async (call: Call, terminal: Terminal): Promise<ExitCode> =>
  call.words.length === 0
    ? misusedBecause(call, terminal, 'missing set id')
    : changeCib(call, terminal, (root) => deleteDefaults(root, sectionOfCall(call), call.words));
