/** Shows resources and fence devices: their state, configuration, groups, utilization and defaults. */
import { problem, type Problem, warning } from '../../../base/problem.ts';
import {
  allResources,
  describe,
  findResource,
  idOf,
  sectionOf,
} from '../../../cluster/cib/edit/document.ts';
import { likelyMetaName } from '../../../cluster/cib/misspelled-meta.ts';
import { pairsIn } from '../../../cluster/cib/edit/name-values.ts';
import { unknownResource } from '../../../cluster/cib/edit/meta.ts';
import { type XmlElement, attribute, childElements } from '../../../cluster/xml/element.ts';
import { setUtilization } from '../../../cluster/cib/edit/utilization.ts';
import { type Call, misused, misusedBecause } from '../../terminal/command.ts';
import { readPairs } from '../../terminal/options.ts';
import { changeCib } from '../cib-access/change-cib.ts';
import type { CibSource } from '../../../client/cluster/cib-source.ts';
import type { ExitCode } from '../../../client/exit-code.ts';
import { exportResources } from './export-resources.ts';
import { fencingLines } from '../stonith/fencing-lines.ts';
import { indented, pairText, textOfLines } from '../output/indented.ts';
import { defaultLines } from './default-lines.ts';
import { resourceLines } from '../cib-access/resource-config.ts';
import { blocksJson, resourcesJson } from '../resource/resource-json.ts';
import {
  groupLines,
  resourceStates,
  stateLines,
  type ShownState,
} from '../resource/resource-status.ts';
import { dirname } from 'node:path';
import { isFromEarlierBoot, NOT_SINCE_BOOT, withoutStatus } from '../cib-access/stored-state.ts';
import { showCib } from '../cib-access/show-cib.ts';
import { type Terminal, tellErrors } from '../../terminal/terminal.ts';
import { sectionOfCall } from '../cluster-options/settings-change.ts';

const isDevice = (of: XmlElement): boolean =>
  of.name === 'primitive' && attribute(of, 'class') === 'stonith';

/** Top-level resources of a noun: fence devices for `stonith`, all others for `resource`. */
export const ofNoun = (root: XmlElement, noun: string): readonly XmlElement[] =>
  childElements(sectionOf(root, 'resources')).filter(
    (one) => one.name !== 'template' && isDevice(one) === (noun === 'stonith'),
  );

const listOrder = ['primitive', 'group', 'clone', 'master', 'bundle'];

/** Sorted by kind, as in pcs; within a kind in document order. */
export const inListOrder = (resources: readonly XmlElement[]): readonly XmlElement[] =>
  resources.toSorted((a, b) => listOrder.indexOf(a.name) - listOrder.indexOf(b.name));

/** Shows the configuration of the named resources, or of all. */
export async function resourceConfig(call: Call, terminal: Terminal): Promise<ExitCode> {
  const chosen = ({ root }: CibSource): readonly XmlElement[] => {
    if (call.words.length === 0) return ofNoun(root, call.verb[0] ?? '');
    return allResources(root)
      .map(({ element }) => element)
      .filter((one) => call.words.includes(idOf(one)));
  };
  const isAboutAllDevices = call.verb[0] === 'stonith' && call.words.length === 0;
  let missing: readonly string[] = [];
  const noted = (source: CibSource): readonly XmlElement[] => {
    const found = chosen(source);
    missing = call.words
      .filter((id) => !found.some((one) => idOf(one) === id))
      .map((id) => unknownResource(source.root, id));
    return found;
  };
  const exit = await showCib(call, terminal, {
    text: (source) =>
      textOfLines([
        ...inListOrder(noted(source)).flatMap(resourceLines),
        ...(isAboutAllDevices ? levelLines(source.root) : []),
      ]),
    json: (source) => resourcesJson(noted(source)),
    cmd: (source) => {
      const found = noted(source);
      tellErrors(terminal, found.filter(({ name }) => name === 'bundle').map(skippedBundle));
      const { text, warnings } = exportResources(
        source.root,
        found.filter(({ name }) => name !== 'bundle'),
      );
      tellErrors(terminal, warnings);
      return text;
    },
  });
  return missing.length === 0 ? exit : tellUnknown(missing, terminal);
}

const skippedBundle = (bundle: XmlElement): Problem =>
  warning(
    'edit-kind',
    `bundle "${idOf(bundle)}" is skipped: geo has no commands for bundles; copy it with "geo cluster cib FILE"`,
  );

const tellUnknown = (messages: readonly string[], terminal: Terminal): ExitCode =>
  tellErrors(
    terminal,
    messages.map((message) => problem('edit-unknown', message)),
  );

/** Fencing levels, which are listed below the fence devices. */
function levelLines(root: XmlElement): readonly string[] {
  const lines = fencingLines(root);
  return lines.length === 0 ? [] : ['', 'Fencing Levels:', ...lines.map((line) => ` ${line}`)];
}

/** Shows which resources run, and where. */
export async function resourceStatus(call: Call, terminal: Terminal): Promise<ExitCode> {
  const noun = call.verb[0] ?? '';
  let missing: readonly string[] = [];
  const isOutdated = ({ isFile, isPacemaker, path }: CibSource): boolean =>
    !isFile && isPacemaker !== true && isFromEarlierBoot(dirname(path));
  const chosen = (source: CibSource): readonly ShownState[] => {
    const root = isOutdated(source) ? withoutStatus(source.root) : source.root;
    const ids = ofNoun(root, noun).map(idOf);
    const states = resourceStates(root).filter(({ id }) => ids.includes(id));
    missing = call.words
      .filter((id) => named(states, [id]).length === 0)
      .map((id) => unknownResource(root, id));
    return call.words.length === 0 ? states : named(states, call.words);
  };
  const none = noun === 'stonith' ? 'NO stonith devices configured' : 'NO resources configured';
  const exit = await showCib(call, terminal, {
    text: (source) => {
      const lines = indented(stateLines(chosen(source)));
      return textOfLines(lines.length > 0 || missing.length > 0 ? lines : [none]);
    },
    json: (source) => ({ resources: chosen(source) }),
    warnings: (source) => {
      if (source.isStored !== true) return [];
      const message = isOutdated(source)
        ? `${NOT_SINCE_BOOT}, so it has neither started nor checked these resources`
        : 'the daemon does not answer, so these states may be out of date; see "geo status"';
      return [warning('cluster-not-running', message)];
    },
  });
  return missing.length === 0 ? exit : tellUnknown(missing, terminal);
}

const named = (states: readonly ShownState[], ids: readonly string[]): readonly ShownState[] =>
  states.flatMap((one) => (ids.includes(one.id) ? [one] : named(one.members, ids)));

/** Sets how much capacity a resource needs on its node; without `NAME=VALUE` words, shows it. */
export async function resourceUtilization(call: Call, terminal: Terminal): Promise<ExitCode> {
  const [id, ...rest] = call.words;
  if (id === undefined || rest.length === 0) return utilizationShow(call, terminal);
  const values = readPairs(rest);
  if (!values.ok) return misused(call, terminal, values.error);
  return changeCib(call, terminal, (root) => setUtilization(root, id, values.value));
}

/** Shows how much capacity resources need: the named resource, or all that need any. */
async function utilizationShow(call: Call, terminal: Terminal): Promise<ExitCode> {
  const [only] = call.words;
  const faults: Problem[] = [];
  const blame = (message: string): void => void faults.push(problem('edit-unknown', message));
  const chosen = (root: XmlElement): readonly XmlElement[] => {
    if (only === undefined) {
      return allResources(root)
        .map(({ element }) => element)
        .filter((one) => pairsIn(one, 'utilization').length > 0);
    }
    const found = findResource(root, only)?.element;
    if (found === undefined) blame(unknownResource(root, only));
    else if (found.name !== 'primitive')
      blame(`${describe(found)} has no utilization of its own; name a primitive`);
    return found === undefined ? [] : [found];
  };
  const exit = await showCib(call, terminal, {
    text: ({ root }) =>
      textOfLines([
        'Resource Utilization:',
        ...chosen(root).map(
          (one) => ` ${idOf(one)}: ${pairsIn(one, 'utilization').map(pairText).join(' ')}`,
        ),
      ]),
    json: ({ root }) => ({
      resources: chosen(root).map((one) => ({
        id: idOf(one),
        values: Object.fromEntries(pairsIn(one, 'utilization')),
      })),
    }),
  });
  return faults.length === 0 ? exit : tellErrors(terminal, faults);
}

export const groupList = (call: Call, terminal: Terminal): Promise<ExitCode> =>
  showCib(call, terminal, {
    text: ({ root }) => textOfLines(groupLines(root)),
    json: ({ root }) => ({
      groups: resourcesJson(
        allResources(root)
          .map(({ element }) => element)
          .filter(({ name }) => name === 'group'),
      ).groups,
    }),
  });

const withLikelyName = (pair: string): string =>
  pair.replace(/^[^=]+/, (name) => likelyMetaName(name) ?? name);

/** `resource defaults`; for `NAME=VALUE` words, the syntax of older releases of pcs, it prints the current command. */
export async function defaultsShow(call: Call, terminal: Terminal): Promise<ExitCode> {
  if (call.words.length > 0) {
    const message = call.words.every((word) => word.includes('='))
      ? `to set defaults, use "geo ${call.command.name.split('|')[0] ?? ''} update ${call.words.map(withLikelyName).join(' ')}"`
      : `unexpected "${call.words.join(' ')}"; expected config, update or set`;
    return misusedBecause(call, terminal, message);
  }
  const section = sectionOfCall(call);
  const shown = {
    isFull: call.flags.has('--full'),
    isWithExpired: call.flags.has('--all'),
    isTimed: !call.flags.has('--no-expire-check'),
  };
  return showCib(call, terminal, {
    text: ({ root }) => textOfLines(defaultLines(root, section, shown)),
    json: ({ root }) => ({
      instance_attributes: [],
      meta_attributes: blocksJson(sectionOf(root, section), 'meta_attributes'),
    }),
  });
}
