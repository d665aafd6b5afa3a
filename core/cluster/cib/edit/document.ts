/** Finds and replaces elements of a CIB, takes free ids, and collects what is wrong with an edit. Unchanged elements are shared with the original. */
import { nearest } from '../../../base/spelling.ts';
import {
  type XmlElement,
  attribute,
  childElements,
  childNamed,
  element,
  withChild,
  withChildReplaced,
  withChildUpdated,
  withChildren,
} from '../../xml/element.ts';
import {
  type Problem,
  hasErrors,
  problem,
  unlessForced,
  warning,
  type Result,
  err,
  ok,
} from '../../../base/problem.ts';

/** A section of the configuration; an empty element when it is missing. */
export const sectionOf = (root: XmlElement, name: string): XmlElement =>
  childNamed(childNamed(root, 'configuration') ?? element('configuration'), name) ?? element(name);

/** Changes a section of the configuration; a missing section is created. */
export const withSection = (
  root: XmlElement,
  name: string,
  update: (section: XmlElement) => XmlElement,
): XmlElement =>
  withChildUpdated(root, { name: 'configuration' }, (configuration) =>
    withChildUpdated(configuration, { name }, update),
  );

/** Appends to a section of the configuration. */
export const withSectionChild = (root: XmlElement, name: string, child: XmlElement): XmlElement =>
  withSection(root, name, (section) => withChild(section, child));

/** Replaces `old` (compared as an object) at any depth; null removes it. */
export function withElementReplaced(
  root: XmlElement,
  old: XmlElement,
  next: XmlElement | null,
): XmlElement {
  if (old === next) return root;
  for (const child of childElements(root)) {
    if (child === old) return withChildReplaced(root, old, next);
    const changed = withElementReplaced(child, old, next);
    if (changed !== child) return withChildReplaced(root, child, changed);
  }
  return root;
}

/** The kinds of configured resources. */
const resourceKinds = ['primitive', 'group', 'clone', 'master', 'bundle'] as const;

const isResource = (of: XmlElement): boolean => resourceKinds.some((kind) => kind === of.name);

export interface FoundResource {
  readonly element: XmlElement;
  /** The resources around it, outermost first: a clone, a group, or both; empty for a top-level resource. */
  readonly around: readonly XmlElement[];
}

/** The resource of any kind with that id, or null. */
export const findResource = (root: XmlElement, id: string): FoundResource | null =>
  allResources(root).find(({ element: found }) => attribute(found, 'id') === id) ?? null;

/** All resources in document order, each with the resources around it. */
export function allResources(root: XmlElement): readonly FoundResource[] {
  const below = (of: XmlElement, around: readonly XmlElement[]): readonly FoundResource[] =>
    childElements(of)
      .filter(isResource)
      .flatMap((found) => [{ element: found, around }, ...below(found, [...around, found])]);
  return below(sectionOf(root, 'resources'), []);
}

/** The resources directly inside a clone or group. */
export const innerResources = (of: XmlElement): readonly XmlElement[] =>
  childElements(of).filter(isResource);

export const idOf = (of: XmlElement): string => attribute(of, 'id') ?? '';

/** The clone (or bundle) around a resource, or null. */
export const cloneAround = (found: FoundResource): XmlElement | null =>
  found.around.find(({ name }) => name === 'clone' || name === 'master' || name === 'bundle') ??
  null;

/** How messages name a resource: `primitive "web"`. */
export const describe = (of: XmlElement): string => `${of.name} "${idOf(of)}"`;

/** The element without some of its children. */
export function withoutChildren(of: XmlElement, gone: readonly XmlElement[]): XmlElement {
  const removed = new Set<unknown>(gone);
  return withChildren(
    of,
    of.children.filter((child) => !removed.has(child)),
  );
}

/** The whole changed document with warnings, or all problems, errors and warnings, in order. */
export type Edit = Result<Edited, readonly Problem[]>;

export interface Edited {
  readonly root: XmlElement;
  readonly warnings: readonly Problem[];
}

/** Collects the problems of one edit. */
export interface Findings {
  readonly isForced: boolean;
  readonly list: Problem[];
}

export const startFindings = (isForced = false): Findings => ({ isForced, list: [] });

/** Adds an error that `--force` cannot override. */
export function refuse(findings: Findings, code: EditCode, message: string): void {
  findings.list.push(problem(code, message));
}

/** Adds an error that `--force` turns into a warning. */
export function refuseUnlessForced(findings: Findings, code: EditCode, message: string): void {
  findings.list.push(unlessForced(problem(code, message), findings.isForced));
}

/** Adds a warning. */
export function warn(findings: Findings, code: EditCode, message: string): void {
  findings.list.push(warning(code, message));
}

/** Ends an edit: the document with the warnings, or, after an error, only the problems. */
export const conclude = (findings: Findings, root: XmlElement): Edit =>
  hasErrors(findings.list) ? err(findings.list) : ok({ root, warnings: findings.list });

/** An edit that failed with one error. */
export const refused = (code: EditCode, message: string): Edit => err([problem(code, message)]);

/** Codes of the problems that edits report. */
export type EditCode =
  /** An invalid id, or one that is already in use. */
  | 'edit-id'
  /** A resource, constraint, node, tag or set that does not exist. */
  | 'edit-unknown'
  /** The named element exists, but is of the wrong kind. */
  | 'edit-kind'
  /** An unknown option. */
  | 'edit-option'
  /** An invalid value. */
  | 'edit-value'
  /** A missing required option. */
  | 'edit-missing'
  /** The new element already exists. */
  | 'edit-duplicate'
  /** The element to remove is still used by another one. */
  | 'edit-referenced'
  /** The agent is not installed, or its meta-data cannot be read. */
  | 'edit-agent'
  /** A deprecated word or option. */
  | 'edit-deprecated'
  /** The names of pcs's reports on booth resources. */
  | 'booth-already-in-cib'
  | 'booth-not-exists-in-cib'
  | 'booth-multiple-times-in-cib'
  /** The change would start, stop or move other resources. */
  | 'edit-side-effect'
  /** The command changed more than it was asked to. */
  | 'edit-consequence';

/** The ids of the document, and those that the present edit has reserved. */
export type IdsInUse = Set<string>;

/** All ids of the configuration. The status section has ids of its own, which do not collide with these. */
export function idsOf(root: XmlElement): IdsInUse {
  const ids: IdsInUse = new Set();
  const collect = (of: XmlElement): void => {
    if (of.name === 'status') return;
    const id = attribute(of, 'id');
    // The id of a reference belongs to the element that it refers to.
    if (id !== null && of.name !== 'resource_ref' && of.name !== 'obj_ref') ids.add(id);
    for (const child of childElements(of)) collect(child);
  };
  collect(root);
  return ids;
}

/** Reserves the id, or the first free one of `ID-1`, `ID-2`, … */
export function takeId(ids: IdsInUse, wanted: string): string {
  let id = wanted;
  for (let number = 1; ids.has(id); number += 1) id = `${wanted}-${number}`;
  ids.add(id);
  return id;
}

/** The text without characters that an id cannot have. */
export const cleanId = (text: string): string =>
  text.replace(/^[^A-Za-z_]+/, '').replace(/[^\w.-]/g, '');

/** Reserves an id that the user chose; refuses it when it is invalid or in use. */
export function takeGivenId(
  ids: IdsInUse,
  given: { readonly id: string; readonly what: string },
  findings: Findings,
): void {
  if (checkId(given, findings) && ids.has(given.id)) {
    refuse(
      findings,
      'edit-id',
      `${given.what} "${given.id}": this id is already in use, choose another one`,
    );
  }
  ids.add(given.id);
}

/** Refuses a text that cannot be an id, and returns false then. */
export function checkId(
  { id, what }: { readonly id: string; readonly what: string },
  findings: Findings,
): boolean {
  if (/^[A-Za-z_][\w.-]*$/.test(id)) return true;
  const expected = 'a letter or "_", followed by letters, digits, "_", "-" or "."';
  refuse(findings, 'edit-id', `${what} "${id}": invalid id, expected ${expected}`);
  return false;
}

/** `a, b or c`; of more than 30 words, the first 30 and the number of the others. */
export function listed(words: readonly string[]): string {
  const shown = words.length > 30 ? [...words.slice(0, 30), `${words.length - 30} more`] : words;
  return shown.length < 2
    ? shown.join('')
    : `${shown.slice(0, -1).join(', ')} or ${shown.at(-1) ?? ''}`;
}

export interface Naming {
  /** The beginning of the message: what is being changed. */
  readonly where: string;
  readonly allowed: readonly string[];
  /** Other names or values are accepted with `--force`. */
  readonly isForceable: boolean;
}

/** Reports option names that are not allowed. */
export function checkNames(given: Iterable<string>, naming: Naming, findings: Findings): void {
  const unknown = [...given].filter((name) => !naming.allowed.includes(name)).toSorted();
  if (unknown.length === 0) return;
  const report = naming.isForceable ? refuseUnlessForced : refuse;
  const names = unknown.map((name) => `"${name}"`).join(', ');
  const meant = unknown.flatMap((name) => nearest(name, naming.allowed) ?? []);
  const hint = meant.length === 0 ? '' : `; did you mean ${meant.join(', ')}?`;
  report(
    findings,
    'edit-option',
    `${naming.where}: unknown option${unknown.length === 1 ? '' : 's'} ${names}, expected ${listed(naming.allowed.toSorted())}${hint}`,
  );
}

/** Reports a value that is not allowed; returns true for an allowed value. */
export function checkValue(
  { where, allowed, isForceable }: Naming,
  value: string,
  findings: Findings,
): boolean {
  if (allowed.includes(value)) return true;
  const report = isForceable ? refuseUnlessForced : refuse;
  report(findings, 'edit-value', `${where}: "${value}" is invalid, expected ${listed(allowed)}`);
  return false;
}

/** Changes each primitive below the element. Returns the element itself if none changes. */
export function withPrimitives(
  of: XmlElement,
  change: (primitive: XmlElement) => XmlElement,
): XmlElement {
  if (of.name === 'primitive') return change(of);
  const children = of.children.map((one) =>
    one.kind === 'element' ? withPrimitives(one, change) : one,
  );
  return children.every((one, at) => one === of.children[at]) ? of : withChildren(of, children);
}
