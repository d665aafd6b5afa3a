// What is decided on a CIB, by us and by the installed Pacemaker, in words that can be compared.
import type { Cib } from '../../core/cluster/cib/model.ts';
import { readCib } from '../../core/cluster/cib/read/read.ts';
import { type Simulation, simulate } from '../../core/cluster/scheduler/result/simulation.ts';
import {
  type XmlElement,
  attribute,
  childElements,
  childNamed,
} from '../../core/cluster/xml/element.ts';
import { readXml } from '../../core/cluster/xml/read.ts';
import { NOW_EPOCH_S } from './random-cib/history.ts';

export interface Decision {
  /** `n1 online standby`, `p1 Started n2`: before anything is done. */
  readonly current: readonly string[];
  /** `Move p1 n1 n2`, `Fence n1`. */
  readonly changes: readonly string[];
  /** As `current`, after everything was done. */
  readonly revised: readonly string[];
}

const parse = (text: string): XmlElement => {
  const document = readXml(text);
  if (!document.ok) throw new Error(document.error.message);
  return document.value;
};

const words = (...parts: readonly (string | null)[]): string =>
  parts.filter((part) => part !== null && part !== '').join(' ');

/** Instances of anonymous clones are not told apart, those of unique ones are. */
type Plain = (id: string) => string;

function plainIn(cib: Cib): Plain {
  const anonymous = new Set(
    cib.resources.flatMap((resource) => {
      if (resource.kind !== 'clone' || resource.metaAttributes.get('globally-unique') === 'true') {
        return [];
      }
      return resource.child.kind === 'group'
        ? resource.child.members.map(({ id }) => id)
        : [resource.child.id];
    }),
  );
  return (id) => {
    const plain = id.replace(/:[0-9]+$/, '');
    return anonymous.has(plain) ? plain : id;
  };
}

export function decidedByUs(text: string): Decision {
  const { cib } = readCib(parse(text));
  const { actions, current, revised } = simulate(cib, {
    nowEpochS: NOW_EPOCH_S,
    isOlderPacemaker: true,
  });
  const plain = plainIn(cib);
  return {
    current: stateOf(current),
    changes: actions.map((one) => changeText(one, plain)).sort(),
    revised: stateOf(revised),
  };
}

function changeText(change: Simulation['actions'][number], plain: Plain): string {
  if (change.action === 'Fence') return words('Fence', change.operation, change.node);
  const { action, resource, from, to, fromRole, toRole, blocked } = change;
  const isInPlace = action === 'Promote' || action === 'Demote' || from === to;
  const places = isInPlace ? [to] : [from, to];
  return words(
    action,
    plain(resource),
    ...places,
    rolesText(action, fromRole, toRole),
    blocked ? 'blocked' : null,
  );
}

/** Only a change of roles is told. */
const rolesText = (verb: string, from: string | null, to: string | null): string | null =>
  verb === 'Stop' || to === null || from === to ? null : `${from ?? ''} -> ${to}`;

/** What runs nowhere goes without saying. */
function stateOf({ nodes, resources }: Simulation['revised']): readonly string[] {
  return [
    ...nodes.map(({ name, state, flags }) => words('node', name, state, ...flags)),
    ...resources
      .filter(({ node, state }) => node !== null || state !== 'Stopped')
      .map(({ id, state, node }) => words(id, state, node)),
  ].sort();
}

/** What the XML of `crm_simulate --simulate` for the document says. */
export function decidedByPacemaker(text: string, output: string): Decision {
  const plain = plainIn(readCib(parse(text)).cib);
  const root = parse(output);
  const actions = childElements(childNamed(root, 'actions') ?? root);
  return {
    current: theirStateIn(childNamed(root, 'cluster_status') ?? root, plain),
    changes: actions.map((one) => theirChange(one, plain)).sort(),
    revised: theirStateIn(childNamed(root, 'revised_cluster_status') ?? root, plain),
  };
}

function theirChange(action: XmlElement, plain: Plain): string {
  const value = (name: string): string | null => attribute(action, name);
  if (action.name === 'node_action') {
    // The machine of a guest node follows its name.
    const [node = null] = (value('node') ?? '').split(' ');
    return words('Fence', /\((.*)\)/.exec(value('task') ?? '')?.[1] ?? null, node);
  }
  const verb = (value('action') ?? '').replace(/^./, (first) => first.toUpperCase());
  const places = value('node') === null ? [value('source'), value('dest')] : [value('node')];
  return words(
    verb === 'Repromote' ? 'Re-promote' : verb,
    plain(value('resource') ?? ''),
    ...places,
    rolesText(verb, value('role'), value('next-role')),
    value('blocked') === 'true' ? 'blocked' : null,
  );
}

function theirStateIn(status: XmlElement, plain: Plain): readonly string[] {
  const nodes = childElements(childNamed(status, 'nodes') ?? status);
  const resources = childElements(childNamed(status, 'resources') ?? status);
  return [...nodes.map(nodeText), ...resources.flatMap((one) => resourceTexts(one, plain))].sort();
}

function nodeText(node: XmlElement): string {
  const is = (name: string): boolean => attribute(node, name) === 'true';
  const isPending = is('pending');
  const state = isPending ? 'pending' : is('online') ? 'online' : 'offline';
  const flag = is('unclean')
    ? 'unclean'
    : isPending
      ? null
      : is('standby_onfail') && is('online')
        ? 'standby-on-fail'
        : is('standby')
          ? 'standby'
          : is('maintenance')
            ? 'maintenance'
            : null;
  return words('node', attribute(node, 'name'), state, flag);
}

/** In a sound, fully active instance of a cloned group every member is told with the highest role. */
function resourceTexts(element: XmlElement, plain: Plain): readonly string[] {
  if (element.name === 'resource') return stateTexts(element, plain);
  const children = childElements(element);
  if (element.name !== 'group') return children.flatMap((child) => resourceTexts(child, plain));
  return children.flatMap((child) => stateTexts(child, plain));
}

function stateTexts(resource: XmlElement, plain: Plain): readonly string[] {
  const value = (name: string): string | null => attribute(resource, name);
  const role = value('role');
  const pending = /Starting|Stopping|Promoting|Demoting/.exec(value('pending') ?? '')?.[0];
  const state =
    value('failed') === 'true'
      ? role === 'Promoted'
        ? 'FAILED Promoted'
        : 'FAILED'
      : (pending ?? role);
  const id = plain(value('id') ?? '');
  const nodes = childElements(resource).filter(({ name }) => name === 'node');
  if (nodes.length > 0) return nodes.map((node) => words(id, state, attribute(node, 'name')));
  return role === 'Stopped' && state === 'Stopped' ? [] : [words(id, state)];
}
