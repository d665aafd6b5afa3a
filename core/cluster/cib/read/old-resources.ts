/** Moves and renames the options that resources and their operations had in Pacemaker 1, with the effect they have in Pacemaker 2. */
import {
  type XmlElement,
  attribute,
  childrenNamed,
  element,
  withAttribute,
  withAttributes,
  withChild,
  withChildren,
} from '../../xml/element.ts';
import { idOf, withSection } from '../edit/document.ts';
import { valueIn } from '../edit/name-values.ts';

/** `changes` gets a sentence for each kind of change. */
export function withResourcesOfToday(root: XmlElement, changes: string[]): XmlElement {
  const told = new Set<string>();
  const today = (of: XmlElement): XmlElement =>
    ['primitive', 'template'].includes(of.name) ? resource(of, told) : mapped(of, today);
  const next = withSection(root, 'resources', today);
  changes.push(...told);
  return told.size === 0 ? root : next;
}

type Told = Set<string>;

const mapped = (
  of: XmlElement,
  change: (child: XmlElement) => XmlElement | readonly XmlElement[],
): XmlElement =>
  withChildren(
    of,
    of.children.flatMap((one) => (one.kind === 'element' ? change(one) : one)),
  );

const nameOf = (pair: XmlElement): string => attribute(pair, 'name') ?? '';

const isStart = (op: XmlElement): boolean => ['start', 'promote'].includes(nameOf(op));

function resource(of: XmlElement, told: Told): XmlElement {
  const next = mapped(of, (child) => {
    if (child.name === 'operations') return mapped(child, (op) => operation(op, told));
    if (child.name === 'meta_attributes') return mapped(child, (pair) => metaPair(pair, told));
    return child.name === 'instance_attributes'
      ? mapped(child, (one) => parameter(one, told))
      : child;
  });
  const requires = childrenNamed(of, 'operations')
    .flatMap((all) => childrenNamed(all, 'op'))
    .filter(isStart)
    .flatMap((op) => requiresOf(op) ?? [])[0];
  if (requires === undefined || valueIn(of, 'meta_attributes', 'requires') !== null) return next;
  const id = `${idOf(of)}-requires-of-op`;
  const pair = element('nvpair', { id: `${id}-value`, name: 'requires', value: requires });
  return withChild(next, element('meta_attributes', { id }, [pair]));
}

const blocks = ['meta_attributes', 'instance_attributes'];

function requiresOf(op: XmlElement): string | null {
  const pair = childrenNamed(op, ...blocks)
    .flatMap((block) => childrenNamed(block, 'nvpair'))
    .find((one) => nameOf(one) === 'requires');
  return attribute(op, 'requires') ?? (pair === undefined ? null : attribute(pair, 'value'));
}

const settings = /^(?:interval-origin|start-delay|enabled|on-fail|record-pending|role|timeout)$/;

/** Of several values of a setting, the last one among the parameters counts, whatever rule it has. */
function operation(op: XmlElement, told: Told): XmlElement {
  if (requiresOf(op) !== null)
    told.add(
      isStart(op)
        ? 'requires of a start is now an option of its resource'
        : `requires of a ${nameOf(op)} has no effect`,
    );
  const moved = new Map(
    childrenNamed(op, 'instance_attributes')
      .flatMap((block) => childrenNamed(block, 'nvpair'))
      .filter((pair) => settings.test(nameOf(pair)))
      .map((pair) => [nameOf(pair), pair]),
  );
  const next = mapped(withAttribute(op, 'requires', null), (block) =>
    mapped(block, (pair) => (moved.has(nameOf(pair)) || nameOf(pair) === 'requires' ? [] : pair)),
  );
  if (moved.size === 0) return next;
  for (const name of moved.keys()) told.add(`${name} of an op is now in its meta_attributes`);
  const id = `${idOf(op)}-settings`;
  return withChild(next, element('meta_attributes', { id }, [...moved.values()]));
}

function metaPair(pair: XmlElement, told: Told): XmlElement {
  const name = nameOf(pair);
  if (!/^isolation(?:-host|-instance|-wrapper)?$/.test(name)) return pair;
  told.add(`${name} counts as target-role=Stopped until you delete it`);
  return withAttributes(pair, { name: 'target-role', value: 'Stopped' });
}

function parameter(pair: XmlElement, told: Told): XmlElement {
  const old = nameOf(pair);
  const name = old.replace(/^(pcmk_(?:list|monitor|off|on|reboot|status))_cmd$/, '$1_action');
  if (name === old) return pair;
  told.add(`${old} is now ${name}`);
  return withAttribute(pair, 'name', name);
}
