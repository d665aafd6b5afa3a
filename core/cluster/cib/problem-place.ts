/** Adds line and column to the problems of a CIB, by finding their elements in its text. */
import type { ElementKey, Problem, Where } from '../../base/problem.ts';
import { type XmlElement, attribute } from '../xml/element.ts';

/** Each place takes a search through the text, and nobody corrects more faults in one go. */
const PLACES_MAX = 500;

/** Records the element of a problem by its id or, failing that, by its name. */
export function atElement(of: XmlElement | undefined, found: Problem): Problem {
  if (of === undefined) return found;
  const key = attribute(of, 'id') === null ? 'name' : 'id';
  const value = attribute(of, key);
  return value === null ? found : { ...found, element: { tag: of.name, attribute: key, value } };
}

/** The problems with their file and, where the element is found in the text, line and column. */
export function withPlaces(
  problems: readonly Problem[],
  text: string,
  file: string,
): readonly Problem[] {
  const searchedTo = new Map<string, number>();
  return problems.map(({ element, ...found }, index) => {
    if (element === undefined || index >= PLACES_MAX) return { ...found, where: { file } };
    // Elements without an id can have identical problems, so each search continues where the last one ended.
    const from = element.attribute === 'name' ? searchedTo.get(found.message) : undefined;
    const at = indexOf(element, text, from);
    searchedTo.set(found.message, at < 0 ? text.length : at);
    return { ...found, where: { file, ...(at < 0 ? {} : positionOf(text, at)) } };
  });
}

/** The index of the key's attribute in the text; -1 if it is not found. */
function indexOf(key: ElementKey, text: string, from = -1): number {
  let at = key.afterId === undefined ? from : text.indexOf(` id="${key.afterId}"`);
  while ((at = text.indexOf(` ${key.attribute}="${key.value}"`, at + 1)) >= 0) {
    if (key.attribute !== 'name') break;
    const tag = text.slice(text.lastIndexOf('<', at), text.indexOf('>', at));
    if (tag.startsWith(`<${key.tag} `) && !/\sid=/.test(tag)) break;
  }
  return at;
}

/** The position of the tag around the index. */
function positionOf(text: string, index: number): Where {
  const start = text.lastIndexOf('<', index);
  const before = text.slice(0, start);
  return { line: before.split('\n').length, column: start - before.lastIndexOf('\n') };
}
