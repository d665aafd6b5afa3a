/** Finds the options that may come next on a command line, with the values that they take, for completion. */
import { agentOf } from '../../../cluster/cib/edit/update-resource.ts';
import { cloneMeta, resourceMeta } from '../../../cluster/cib/misspelled-meta.ts';
import { attributesOf, type Words } from '../../../cluster/cib/schema/facts.ts';
import type { XmlElement } from '../../../cluster/xml/element.ts';
import { isTicketKey, keywordNames, keywords } from '../../../ring/config/keywords-and-defaults.ts';
import { findAgent, readMetadata } from '../../../client/cluster/agent-catalog.ts';

/** A shell waits no longer for the parameters of an agent. */
const METADATA_TIMEOUT_MS = 2000;

export interface OptionPlace {
  readonly command: string;
  /** The words after the command. */
  readonly written: readonly string[];
  readonly cib: XmlElement | null;
}

/** `NAME=VALUE` for each value that is allowed, or `NAME=`. */
export function optionsAt(place: OptionPlace): readonly string[] {
  const { command, written } = place;
  const keyword = written.findLast((word) =>
    /^(?:op|meta|clone|promotable|setoptions)$/.test(word),
  );
  const line = `${command} ${keyword ?? ''}`;
  const found = byLine.find(([form]) => form.test(line));
  return found === undefined ? parametersAt(place) : found[1]();
}

/** The options of an element that the other words of the command do not set. */
const attributesBut =
  (element: string, ...set: readonly string[]) =>
  (): readonly string[] =>
    pairs(new Map([...attributesOf(element)].filter(([name]) => !set.includes(name))));

const pairs = (words: Words): readonly string[] =>
  [...words]
    .filter(([, { until }]) => until === Infinity)
    .flatMap(([name, { values, type }]) =>
      withValues(name, type === 'boolean' ? booleans : [...(values?.keys() ?? [])]),
    );

const booleans = ['true', 'false'];

/** Without the older words for roles. */
export const withValues = (name: string, values: readonly string[]): readonly string[] =>
  values.length === 0
    ? [`${name}=`]
    : values.filter((one) => one !== 'Master' && one !== 'Slave').map((one) => `${name}=${one}`);

const ticketOptions = (): readonly string[] =>
  keywordNames.filter(isTicketKey).flatMap((name) => {
    const { value } = keywords[name];
    return withValues(name, value.kind === 'words' ? value.words : []);
  });

const orderEnds = ['first', 'then', 'first-action', 'then-action'];

/** By the command and the last word that begins a group of options. */
const byLine: readonly (readonly [RegExp, () => readonly string[]])[] = [
  [/ op defaults/, attributesBut('op', 'name', 'id', 'description', 'interval')],
  [/ op\b/, attributesBut('op', 'name')],
  [/ (?:clone|promotable)\b/, () => [...pairs(cloneMeta), ...pairs(resourceMeta)]],
  [/ (?:meta|defaults)\b/, () => pairs(resourceMeta)],
  [/ order set setoptions/, attributesBut('rsc_order', ...orderEnds, 'score', 'require-all')],
  [/ colocation set setoptions/, () => ['id=', 'score=']],
  [/ set /, attributesBut('resource_set', 'id', 'id-ref', 'ordering', 'score', 'kind')],
  [/^constraint order/, attributesBut('rsc_order', ...orderEnds, 'score')],
  [/^constraint colocation/, attributesBut('rsc_colocation', 'rsc', 'with-rsc')],
  [/^booth /, ticketOptions],
];

/** Of the agent that is named, or that the named resource has. */
function parametersAt({ command, written, cib }: OptionPlace): readonly string[] {
  const [id = '', agent = ''] = written;
  const isNew = command.endsWith(' create');
  const named = findAgent(command.startsWith('stonith') ? `stonith:${agent}` : agent);
  const name = isNew ? (named.ok ? named.value : null) : cib && agentOf(cib, id);
  const metadata = name === null ? null : readMetadata(name, METADATA_TIMEOUT_MS);
  if (metadata?.ok !== true) return [];
  return metadata.value.parameters.flatMap(({ name: parameter, type, values }) =>
    withValues(parameter, type === 'boolean' ? booleans : values),
  );
}
