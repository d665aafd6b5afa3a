/** Copies the CIB out and in (`geo cluster cib`, `cib-push`), and shows the whole configuration (`geo config`). */
import { writeFileSync } from 'node:fs';
import { hasErrors, problem, type Problem, err, ok, type Result } from '../../../base/problem.ts';
import { idOf, sectionOf, type Edit } from '../../../cluster/cib/edit/document.ts';
import {
  configurationText,
  isMadeFrom,
  withLeaseEndsOf,
  withOrigin,
} from '../../../cluster/cib/edit/lease-end.ts';
import { nodeName, nodesOf } from '../../../cluster/cib/edit/node.ts';
import { propertiesOf } from '../../../cluster/cib/edit/property.ts';
import { taggedBy, tagsOf } from '../../../cluster/cib/edit/tag.ts';
import { newFindings, withNeededSchema } from '../../../cluster/cib/check.ts';
import { withPlaces } from '../../../cluster/cib/problem-place.ts';
import { readVersion, versionText } from '../../../cluster/cib/version.ts';
import { errnoText } from '../../../host/errno.ts';
import {
  type XmlElement,
  childNamed,
  withChildReplaced,
  formatXml,
} from '../../../cluster/xml/element.ts';
import { readPairs } from '../../terminal/options.ts';
import { type Call, misused, misusedBecause } from '../../terminal/command.ts';
import { changeCib } from '../cib-access/change-cib.ts';
import { readSource, type CibSource } from '../../../client/cluster/cib-source.ts';
import { openSource } from '../cib-access/selected-cib.ts';
import { exitCode, type ExitCode } from '../../../client/exit-code.ts';
import { constraintsJson } from '../constraint/constraint-json.ts';
import { constraintKinds, constraintLines } from '../constraint/constraint-lines.ts';
import { defaultLines } from './default-lines.ts';
import { fencingLines } from '../stonith/fencing-lines.ts';
import { indented, textOfLines } from '../output/indented.ts';
import { resourceLines } from '../cib-access/resource-config.ts';
import { blocksJson, resourcesJson } from '../resource/resource-json.ts';
import { showCib } from '../cib-access/show-cib.ts';
import { type Terminal, tellErrors } from '../../terminal/terminal.ts';
import { inListOrder, ofNoun } from './resource-show.ts';
import { propertyLines } from './settings-show.ts';
import { noteUnknownTickets, ticketsIn } from '../cib-access/unknown-tickets.ts';

const scopes = [
  'acls',
  'alerts',
  'configuration',
  'constraints',
  'crm_config',
  'fencing-topology',
  'nodes',
  'op_defaults',
  'resources',
  'rsc_defaults',
  'tags',
];

/** `cluster cib [FILE] [scope=SECTION]`. */
export async function clusterCib(call: Call, terminal: Terminal): Promise<ExitCode> {
  const [files, options] = splitWords(call.words);
  if (!options.ok) return misused(call, terminal, options.error);
  const scope = options.value.get('scope') ?? null;
  if (scope !== null && !scopes.includes(scope)) {
    return misusedBecause(
      call,
      terminal,
      `unknown scope "${scope}"; expected ${scopes.join(', ')}`,
    );
  }
  if (files.length > 1) return misusedBecause(call, terminal, 'expected at most one file');
  const source = await openSource(call);
  if (!source.ok) return tellErrors(terminal, source.error);
  tellErrors(terminal, source.value.doubts ?? []);
  const { root } = source.value;
  const part = scope === null ? withOrigin(root) : partOf(root, scope);
  const text = formatXml(part);
  const [file] = files;
  if (file === undefined) {
    terminal.out(text);
    return exitCode.success;
  }
  try {
    writeFileSync(file, text, { mode: 0o600 });
    return exitCode.success;
  } catch (thrown) {
    const message = `cannot write the CIB: ${errnoText(thrown)}`;
    return tellErrors(terminal, [problem('cib-file-write', message, { file })]);
  }
}

const partOf = (root: XmlElement, scope: string): XmlElement =>
  scope === 'configuration' ? (childNamed(root, scope) ?? root) : sectionOf(root, scope);

/** Plain words, and the `NAME=VALUE` words among them. */
const splitWords = (
  words: readonly string[],
): readonly [readonly string[], ReturnType<typeof readPairs>] => [
  words.filter((word) => !word.includes('=')),
  readPairs(words.filter((word) => word.includes('='))),
];

/**
 * Applies the configuration in a file. A file that is older than the configuration in force is refused, unless
 * `scope=configuration`, `diff-against=` or `--force` is given.
 */
export async function clusterCibPush(call: Call, terminal: Terminal): Promise<ExitCode> {
  const [[file, ...more], options] = splitWords(call.words);
  if (!options.ok) return misused(call, terminal, options.error);
  if (file === undefined || more.length > 0)
    return misusedBecause(call, terminal, 'expected one file');
  const pushed = readSource(file, true);
  if (!pushed.ok) return tellErrors(terminal, pushed.error);
  const against = options.value.get('diff-against');
  const original = against === undefined ? null : readSource(against, true);
  if (original?.ok === false) return tellErrors(terminal, original.error);
  const isConfigurationOnly = options.value.get('scope') === 'configuration';
  const isForced = call.flags.has('--force');
  const exit = await changeCib(call, terminal, (root) => {
    const base = original === null ? null : original.value.root;
    const isChecked = base === null && !isConfigurationOnly && !isForced;
    const fault = isChecked ? olderThan(pushed.value.root, root) : changedSince(base, root);
    return fault.ok ? withConfigurationOf(root, pushed.value) : err([fault.error]);
  });
  if (exit === exitCode.success) {
    await noteUnknownTickets(call, ticketsIn(pushed.value.root), terminal);
  }
  return exit;
}

function olderThan(pushed: XmlElement, inForce: XmlElement): Result<null, Problem> {
  if (isMadeFrom(pushed, inForce)) return ok(null);
  const [a, b] = [readVersion(pushed), readVersion(inForce)];
  const isOlder = a.adminEpoch !== b.adminEpoch ? a.adminEpoch < b.adminEpoch : a.epoch < b.epoch;
  if (!isOlder) return ok(null);
  const message = `the file (version ${versionText(a)}) is older than the active configuration (version ${versionText(b)}); get the current one with "geo cluster cib FILE" and change that, or replace it anyway: geo cluster cib-push FILE scope=configuration`;
  return err(problem('cib-outdated', message));
}

/** Refuses a push with `diff-against` if the configuration has changed since that file was written. */
function changedSince(base: XmlElement | null, inForce: XmlElement): Result<null, Problem> {
  if (base === null || configurationText(base) === configurationText(inForce)) return ok(null);
  const message =
    'the active configuration has changed since the file of diff-against was written; get the current one with "geo cluster cib FILE", and make the change again';
  return err(problem('cib-outdated', message));
}

/** Replaces the configuration; findings have their place in the pushed file. */
function withConfigurationOf(root: XmlElement, { root: pushed, text = '', path }: CibSource): Edit {
  const ours = childNamed(root, 'configuration');
  // The file has old lease constraints, which would stop resources of tickets that are held here.
  const theirs = childNamed(withLeaseEndsOf(pushed, root), 'configuration');
  if (theirs === null) {
    return err([
      problem(
        'cib-missing-section',
        'the file has no section "configuration"; nothing has changed',
      ),
    ]);
  }
  const next =
    ours === null
      ? { ...root, children: [theirs, ...root.children] }
      : withChildReplaced(root, ours, theirs);
  const raised = withNeededSchema(root, next);
  const findings = [...raised.warnings, ...withPlaces(newFindings(root, raised.root), text, path)];
  return hasErrors(findings) ? err(findings) : ok({ root: raised.root, warnings: findings });
}

/** Shows the whole configuration, in the order of pcs. */
export const configShow = (call: Call, terminal: Terminal): Promise<ExitCode> =>
  showCib(call, terminal, {
    text: ({ root }) => textOfLines(configLines(root)),
    json: ({ root }) => ({
      nodes: nodesOf(root).map(nodeName),
      resources: resourcesJson(ofNoun(root, 'resource')),
      stonith: resourcesJson(ofNoun(root, 'stonith')),
      constraints: constraintsJson(root, constraintKinds),
      resource_defaults: blocksJson(sectionOf(root, 'rsc_defaults'), 'meta_attributes'),
      operation_defaults: blocksJson(sectionOf(root, 'op_defaults'), 'meta_attributes'),
      properties: Object.fromEntries(propertiesOf(root)),
      tags: tagsOf(root).map((tag) => ({ tag_id: idOf(tag), idref_list: taggedBy(tag) })),
    }),
  });

const allDefaults = { isFull: true, isWithExpired: true, isTimed: false } as const;

function configLines(root: XmlElement): readonly string[] {
  const tags = tagsOf(root).flatMap((tag) => [idOf(tag), ...indented(taggedBy(tag))]);
  const constraints = constraintLines(root, constraintKinds, true);
  return [
    `Cluster Name: ${propertiesOf(root).get('cluster-name') ?? ''}`,
    'Pacemaker Nodes:',
    ` ${nodesOf(root).map(nodeName).join(' ')}`,
    '',
    'Resources:',
    ...indented(inListOrder(ofNoun(root, 'resource')).flatMap(resourceLines)),
    '',
    'Stonith Devices:',
    ...indented(ofNoun(root, 'stonith').flatMap(resourceLines)),
    'Fencing Levels:',
    ...indented(fencingLines(root)),
    '',
    ...(constraints.length === 0 ? [] : [...constraints, '']),
    'Resources Defaults:',
    ...indented(defaultLines(root, 'rsc_defaults', allDefaults)),
    'Operations Defaults:',
    ...indented(defaultLines(root, 'op_defaults', allDefaults)),
    '',
    ...propertyLines(propertiesOf(root)),
    ...(tags.length === 0 ? [] : ['', 'Tags:', ...tags.map((line) => ` ${line}`)]),
  ];
}
