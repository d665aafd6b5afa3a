/** Edits tags: a tag is one name for several resources, usable in constraints and commands. */
import { type XmlElement, childrenNamed, element, withChildren } from '../../xml/element.ts';
import {
  findResource,
  idOf,
  sectionOf,
  withElementReplaced,
  withSectionChild,
  type Edit,
  type Findings,
  conclude,
  refuse,
  startFindings,
  idsOf,
  takeGivenId,
} from './document.ts';
import { unknownResource } from './meta.ts';
import { referencesTo } from './reference.ts';

export const tagsOf = (root: XmlElement): readonly XmlElement[] =>
  childrenNamed(sectionOf(root, 'tags'), 'tag');

export const taggedBy = (tag: XmlElement): readonly string[] =>
  childrenNamed(tag, 'obj_ref').map(idOf);

/** Creates a tag. */
export function createTag(root: XmlElement, id: string, resources: readonly string[]): Edit {
  const findings = startFindings();
  takeGivenId(idsOf(root), { id, what: 'tag' }, findings);
  checkResources(root, resources, findings);
  const references = [...new Set(resources)].map((one) => element('obj_ref', { id: one }));
  return conclude(findings, withSectionChild(root, 'tags', element('tag', { id }, references)));
}

export interface TagChange {
  readonly added: readonly string[];
  readonly removed: readonly string[];
  /** Where the added resources go, also those that the tag has already; null appends new resources. */
  readonly beside: { readonly side: 'before' | 'after'; readonly id: string } | null;
}

/** Adds, removes and reorders the resources of a tag. */
export function updateTag(root: XmlElement, id: string, change: TagChange): Edit {
  const findings = startFindings();
  const tag = tagsOf(root).find((one) => idOf(one) === id);
  if (tag === undefined) return unknownTag(root, id, findings);
  checkResources(root, change.added, findings);
  checkTagChange(id, taggedBy(tag), change, findings);
  const next = orderAfter(taggedBy(tag), change);
  if (next.length === 0) {
    const message = `tag "${id}" would be empty; "geo tag delete ${id}" deletes it`;
    refuse(findings, 'edit-missing', message);
  }
  const old = childrenNamed(tag, 'obj_ref');
  const references = next.map(
    (one) => old.find((each) => idOf(each) === one) ?? element('obj_ref', { id: one }),
  );
  return conclude(findings, withElementReplaced(root, tag, withChildren(tag, references)));
}

function checkTagChange(
  id: string,
  inside: readonly string[],
  { added, removed, beside }: TagChange,
  findings: Findings,
): void {
  const again = beside === null ? added.filter((one) => inside.includes(one)) : [];
  for (const one of again) {
    refuse(findings, 'edit-duplicate', `"${one}" is already in tag "${id}"`);
  }
  for (const one of added.filter((each) => removed.includes(each))) {
    refuse(findings, 'edit-duplicate', `"${one}" cannot be both added and removed`);
  }
  for (const one of removed.filter((each) => !inside.includes(each))) {
    refuse(findings, 'edit-unknown', `"${one}" is not in tag "${id}"`);
  }
  if (beside === null) return;
  const what = `--${beside.side} ${beside.id}`;
  if (!inside.includes(beside.id)) {
    refuse(findings, 'edit-unknown', `${what}: "${beside.id}" is not in tag "${id}"`);
  } else if (added.includes(beside.id) || removed.includes(beside.id)) {
    refuse(
      findings,
      'edit-duplicate',
      `${what}: this command adds or removes "${beside.id}" itself; name another resource`,
    );
  } else if (added.length === 0) {
    refuse(findings, 'edit-missing', `${what} needs at least one resource to add`);
  }
}

function orderAfter(
  inside: readonly string[],
  { added, removed, beside }: TagChange,
): readonly string[] {
  const incoming = [...new Set(added)];
  const kept = inside.filter((one) => !removed.includes(one) && !incoming.includes(one));
  const neighbour = beside === null ? -1 : kept.indexOf(beside.id);
  if (beside === null || neighbour < 0) return [...kept, ...incoming];
  const at = beside.side === 'before' ? neighbour : neighbour + 1;
  return kept.toSpliced(at, 0, ...incoming);
}

/** Deletes tags; their resources stay. */
export function deleteTags(root: XmlElement, ids: readonly string[]): Edit {
  const findings = startFindings();
  let changed = root;
  for (const id of ids) {
    const tag = tagsOf(changed).find((one) => idOf(one) === id);
    if (tag === undefined) {
      unknownTag(root, id, findings);
      continue;
    }
    const references = referencesTo(root, [id]).filter((one) => one !== id);
    if (references.length > 0) {
      refuse(
        findings,
        'edit-referenced',
        `tag "${id}" is still used by ${references.map((one) => `"${one}"`).join(', ')}; change or delete ${references.length === 1 ? 'it' : 'them'} first`,
      );
    }
    changed = withElementReplaced(changed, tag, null);
  }
  return conclude(findings, changed);
}

function unknownTag(root: XmlElement, id: string, findings: Findings): Edit {
  refuse(findings, 'edit-unknown', `tag "${id}" does not exist; "geo tag config" lists all tags`);
  return conclude(findings, root);
}

function checkResources(root: XmlElement, ids: readonly string[], findings: Findings): void {
  for (const id of ids.filter((one) => findResource(root, one) === null)) {
    refuse(findings, 'edit-unknown', unknownResource(root, id));
  }
}
