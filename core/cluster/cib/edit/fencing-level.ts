/** Edits fencing levels (`fencing-topology`): the order in which fence devices are tried for a node. */
import {
  type XmlElement,
  attribute,
  childrenNamed,
  element,
  withChildren,
} from '../../xml/element.ts';
import {
  allResources,
  idOf,
  sectionOf,
  withSection,
  withSectionChild,
  type Edit,
  type Findings,
  conclude,
  refuse,
  refuseUnlessForced,
  startFindings,
  checkId,
  cleanId,
  idsOf,
  takeId,
} from './document.ts';
import { isNode, unknownNode } from './node.ts';

/** One node, all nodes whose names match a pattern, or all nodes where an attribute has a value. */
export type FencingTarget =
  | { readonly kind: 'node' | 'pattern'; readonly text: string }
  | { readonly kind: 'attribute'; readonly name: string; readonly value: string };

export interface FencingLevel {
  /** The level as typed; level 1 is tried first. */
  readonly index: string;
  readonly target: FencingTarget;
  readonly devices: readonly string[];
}

/** Which levels to remove; null matches anything. */
export type LevelChoice = { readonly [Name in keyof FencingLevel]: FencingLevel[Name] | null };

/** The levels of a document, in its order. */
export const fencingLevels = (root: XmlElement): readonly FencingLevel[] =>
  levelElements(root).map(levelOf);

const levelElements = (root: XmlElement): readonly XmlElement[] =>
  childrenNamed(sectionOf(root, 'fencing-topology'), 'fencing-level');

const levelOf = (of: XmlElement): FencingLevel => ({
  index: attribute(of, 'index') ?? '',
  target: targetOf(of),
  devices: (attribute(of, 'devices') ?? '').split(',').filter((device) => device !== ''),
});

function targetOf(of: XmlElement): FencingTarget {
  const pattern = attribute(of, 'target-pattern');
  if (pattern !== null) return { kind: 'pattern', text: pattern };
  const name = attribute(of, 'target-attribute');
  if (name === null) return { kind: 'node', text: attribute(of, 'target') ?? '' };
  return { kind: 'attribute', name, value: attribute(of, 'target-value') ?? '' };
}

/** How messages name a target: its name or pattern, or `ATTRIBUTE=VALUE`. */
export const targetText = (target: FencingTarget): string =>
  target.kind === 'attribute' ? `${target.name}=${target.value}` : target.text;

/** Adds a level; unknown nodes and devices need `--force`. */
export function addFencingLevel(root: XmlElement, wanted: FencingLevel, isForced: boolean): Edit {
  const findings = startFindings(isForced);
  checkIndex(wanted.index, findings);
  checkTarget(root, wanted.target, findings);
  checkDevices(root, wanted.devices, findings);
  const index = Number(wanted.index).toString();
  const isThere = fencingLevels(root).some((one) => matches(one, { ...wanted, index }));
  if (isThere) refuse(findings, 'edit-duplicate', `${choiceText(wanted)} already exists`);
  const { target } = wanted;
  const named = target.kind === 'attribute' ? target.name : target.text;
  const level = element('fencing-level', {
    index,
    devices: wanted.devices.join(','),
    ...targetAttributes(target),
    id: takeId(idsOf(root), cleanId(`fl-${named}-${index}`)),
  });
  return conclude(findings, withSectionChild(root, 'fencing-topology', level));
}

function targetAttributes(target: FencingTarget): Readonly<Record<string, string>> {
  switch (target.kind) {
    case 'node':
      return { target: target.text };
    case 'pattern':
      return { 'target-pattern': target.text };
    case 'attribute':
      return { 'target-attribute': target.name, 'target-value': target.value };
  }
}

function checkIndex(index: string, findings: Findings): void {
  if (/^0*[1-9][0-9]*$/.test(index)) return;
  refuse(findings, 'edit-value', `"${index}" is not a level, expected a whole number, 1 or more`);
}

function checkTarget(root: XmlElement, target: FencingTarget, findings: Findings): void {
  if (target.kind !== 'node') return;
  if (isNode(root, target.text)) return;
  refuseUnlessForced(findings, 'edit-unknown', unknownNode(root, target.text));
}

function checkDevices(root: XmlElement, devices: readonly string[], findings: Findings): void {
  const known = deviceIds(root);
  for (const id of devices) {
    if (!checkId({ id, what: 'fence device' }, findings) || known.has(id)) continue;
    refuseUnlessForced(findings, 'edit-unknown', unknownDevice(id));
  }
}

const unknownDevice = (id: string): string =>
  `fence device "${id}" does not exist; "geo stonith config" lists all fence devices`;

const deviceIds = (root: XmlElement): ReadonlySet<string> =>
  new Set(
    allResources(root)
      .filter(({ element: one }) => attribute(one, 'class') === 'stonith')
      .map(({ element: one }) => idOf(one)),
  );

/** Removes the levels that match the first choice with a match; later choices are alternative readings of a command. */
export function removeFencingLevels(root: XmlElement, choices: readonly LevelChoice[]): Edit {
  const findings = startFindings();
  for (const choice of choices) {
    const gone = levelElements(root).filter((one) => matches(levelOf(one), choice));
    if (gone.length > 0) return conclude(findings, withoutLevels(root, gone));
  }
  for (const choice of choices) {
    refuse(findings, 'edit-unknown', `${choiceText(choice)} does not exist`);
  }
  return conclude(findings, root);
}

/** Removes all levels. */
export const clearFencingLevels = (root: XmlElement): Edit =>
  conclude(startFindings(), withoutLevels(root, levelElements(root)));

const withoutLevels = (root: XmlElement, gone: readonly XmlElement[]): XmlElement =>
  gone.length === 0
    ? root
    : withSection(root, 'fencing-topology', (section) =>
        withChildren(
          section,
          section.children.filter((child) => child.kind !== 'element' || !gone.includes(child)),
        ),
      );

const matches = (level: FencingLevel, { index, target, devices }: LevelChoice): boolean =>
  (index === null || Number(level.index) === Number(index)) &&
  (target === null ||
    (level.target.kind === target.kind && targetText(level.target) === targetText(target))) &&
  (devices === null || level.devices.join() === devices.join());

const choiceText = ({ index, target, devices }: LevelChoice): string =>
  [
    'a fencing level',
    ...(target === null ? [] : [`for "${targetText(target)}"`]),
    ...(index === null ? [] : [`at level ${index}`]),
    ...(devices === null ? [] : [`with ${devices.map((one) => `"${one}"`).join(', ')}`]),
  ].join(' ');

/** Reports levels that name missing nodes or devices; changes nothing. */
export function verifyFencingLevels(root: XmlElement): Edit {
  const findings = startFindings();
  const levels = fencingLevels(root);
  const known = deviceIds(root);
  for (const id of new Set(levels.flatMap(({ devices }) => devices))) {
    if (!known.has(id)) refuse(findings, 'edit-unknown', unknownDevice(id));
  }
  const targets = new Map(levels.map(({ target }) => [targetText(target), target]));
  for (const target of targets.values()) checkTarget(root, target, findings);
  return conclude(findings, root);
}
