/** Adds resources to groups, moves them inside groups and removes them from groups. */
import { type XmlElement, element, withChild, withChildren } from '../../xml/element.ts';
import { withoutDependents } from './delete-resource.ts';
import {
  type FoundResource,
  describe,
  findResource,
  idOf,
  innerResources,
  withElementReplaced,
  withSection,
  withSectionChild,
  withoutChildren,
  type Edit,
  type Findings,
  conclude,
  refuse,
  startFindings,
  checkId,
  idsOf,
} from './document.ts';
import { unknownResource } from './meta.ts';
import { notInGroup, withNeighbours } from './place.ts';
import { referencesTo } from './reference.ts';
import { warnOfUntied } from './untied-resources.ts';

export interface Joining {
  /** Created when it does not exist. */
  readonly group: string;
  readonly members: readonly string[];
  /** The member they go next to; null: the end of the group. */
  readonly beside: { readonly side: 'before' | 'after'; readonly id: string } | null;
}

/** Moves primitives into a group, out of their present group if they have one. */
export function addToGroup(root: XmlElement, joining: Joining): Edit {
  const findings = startFindings();
  const group = groupNamed(root, joining.group, findings);
  const members = joining.members.flatMap((id) => memberNamed(root, id, findings) ?? []);
  checkJoining(joining, group, findings);
  if (findings.list.length > 0) return conclude(findings, root);
  const elements = members.map(({ element: found }) => found);
  const { left, dissolved } = withoutMembers(root, members, joining.group, findings);
  if (findings.list.length > 0) return conclude(findings, root);
  const changed =
    group === null
      ? withSectionChild(left, 'resources', element('group', { id: joining.group }, elements))
      : withJoined(left, elements, joining);
  const joined = withoutDependents(changed, dissolved, findings);
  warnOfUntied(root, joined, findings);
  return conclude(findings, joined);
}

function groupNamed(root: XmlElement, id: string, findings: Findings): XmlElement | null {
  const found = findResource(root, id)?.element ?? null;
  if (found === null) {
    if (idsOf(root).has(id)) {
      refuse(findings, 'edit-id', `group "${id}": this id is already in use, choose another one`);
    } else {
      checkId({ id, what: 'group' }, findings);
    }
  } else if (found.name !== 'group') {
    refuse(
      findings,
      'edit-kind',
      `${describe(found)} is not a group; name an existing group, or a new one`,
    );
  }
  return found;
}

function memberNamed(root: XmlElement, id: string, findings: Findings): FoundResource | null {
  const found = findResource(root, id);
  if (found === null) {
    refuse(findings, 'edit-unknown', unknownResource(root, id));
    return null;
  }
  const parent = found.around.at(-1);
  if (found.element.name !== 'primitive') {
    refuse(
      findings,
      'edit-kind',
      `${describe(found.element)} cannot be in a group; groups contain only primitives`,
    );
  } else if (parent !== undefined && parent.name !== 'group') {
    refuse(
      findings,
      'edit-kind',
      `resource "${id}" cannot join a group while it is in ${describe(parent)}; first run "geo resource unclone ${id}"`,
    );
  }
  return found;
}

function checkJoining(
  { group: name, members, beside }: Joining,
  group: XmlElement | null,
  findings: Findings,
): void {
  const twice = members.filter((id, index) => members.indexOf(id) !== index);
  for (const id of new Set(twice)) {
    refuse(findings, 'edit-duplicate', `resource "${id}" is named twice; name it once`);
  }
  const inside = group === null ? [] : innerResources(group).map(idOf);
  if (beside === null) {
    for (const id of new Set(members.filter((one) => inside.includes(one)))) {
      refuse(
        findings,
        'edit-duplicate',
        `resource "${id}" is already in group "${name}"; add --before or --after to move it inside the group`,
      );
    }
  } else if (!inside.includes(beside.id)) {
    refuse(findings, 'edit-unknown', notInGroup(name, beside));
  } else if (members.includes(beside.id)) {
    refuse(
      findings,
      'edit-value',
      `resource "${beside.id}" cannot be put next to itself; name another member`,
    );
  }
}

interface Left {
  readonly left: XmlElement;
  /** Ids of the deleted empty groups and of the clones around them. */
  readonly dissolved: readonly string[];
}

/**
 * Takes resources out of their groups and deletes groups that become empty. Such a group is kept, and the command
 * refused, while constraints, tags or fencing levels refer to it.
 */
function withoutMembers(
  root: XmlElement,
  members: readonly FoundResource[],
  target: string,
  findings: Findings,
): Left {
  const elements = members.map(({ element: found }) => found);
  let left = root;
  const dissolved: string[] = [];
  for (const found of elements) left = withElementReplaced(left, found, null);
  const parents = new Set(members.flatMap(({ around }) => around.at(-1) ?? []));
  for (const parent of parents) {
    const id = idOf(parent);
    const emptied = findResource(left, id);
    if (id === target || emptied === null || innerResources(emptied.element).length > 0) continue;
    const all = [emptied.element, ...emptied.around];
    const references = referencesTo(root, all.map(idOf));
    if (references.length > 0) {
      refuse(
        findings,
        'edit-referenced',
        `group "${id}" would become empty, but is still used by ${references.map((one) => `"${one}"`).join(', ')}; change ${references.length === 1 ? 'it' : 'them'} to use another resource first`,
      );
      continue;
    }
    left = withElementReplaced(left, all.at(-1) ?? emptied.element, null);
    dissolved.push(...all.map(idOf));
  }
  return { left, dissolved };
}

function withJoined(
  root: XmlElement,
  elements: readonly XmlElement[],
  { group: name, beside }: Joining,
): XmlElement {
  const group = findResource(root, name)?.element;
  if (group === undefined) {
    // The group was deleted when all its members were taken out to be moved.
    return withSectionChild(root, 'resources', element('group', { id: name }, elements));
  }
  const neighbour = innerResources(group).find((one) => idOf(one) === beside?.id);
  const next =
    neighbour === undefined || beside === null
      ? elements.reduce(withChild, group)
      : withNeighbours(group, elements, { neighbour, side: beside.side });
  return withElementReplaced(root, group, next);
}

/** Takes members out of a group, without names all of them; an empty group is deleted. */
export function leaveGroup(root: XmlElement, id: string, members: readonly string[]): Edit {
  const findings = startFindings();
  const found = findResource(root, id);
  if (found?.element.name !== 'group') {
    refuse(
      findings,
      'edit-unknown',
      `group "${id}" does not exist; "geo resource group list" lists all groups`,
    );
    return conclude(findings, root);
  }
  const inside = innerResources(found.element);
  for (const member of members) {
    if (inside.some((one) => idOf(one) === member)) continue;
    refuse(findings, 'edit-unknown', `resource "${member}" is not in group "${id}"`);
  }
  const leaving =
    members.length === 0 ? inside : inside.filter((one) => members.includes(idOf(one)));
  const left = withLeft(root, found, leaving, findings);
  warnOfUntied(root, left, findings);
  return conclude(findings, left);
}

function withLeft(
  root: XmlElement,
  { element: group, around }: FoundResource,
  leaving: readonly XmlElement[],
  findings: Findings,
): XmlElement {
  const parent = around.at(-1) ?? null;
  const isEmptied = leaving.length === innerResources(group).length;
  if (isEmptied && parent !== null) {
    if (leaving.length > 1) {
      refuse(
        findings,
        'edit-kind',
        `group "${idOf(group)}" is in ${describe(parent)}, which can contain only one resource; first run "geo resource unclone ${idOf(group)}"`,
      );
      return root;
    }
    const inClone = withElementReplaced(root, group, leaving[0] ?? null);
    return withoutDependents(inClone, [idOf(group)], findings);
  }
  const rest = isEmptied ? null : withoutChildren(group, leaving);
  const without = withElementReplaced(root, group, rest);
  const changed = withSection(without, 'resources', (section) =>
    withChildren(section, [...section.children, ...leaving]),
  );
  return isEmptied ? withoutDependents(changed, [idOf(group)], findings) : changed;
}
