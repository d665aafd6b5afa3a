/** Adds line and column to problems of a CIB: finds the element by the id or the name that the message quotes. */
import type { Problem, Where } from '../../base/problem.ts';

/** Each place takes a search through the text, and nobody corrects more faults in one go. */
const PLACES_MAX = 500;

/** The problems with their file and, where the element is found in the text, line and column. */
export function withPlaces(
  problems: readonly Problem[],
  text: string,
  file: string,
): readonly Problem[] {
  const searchedTo = new Map<string, number>();
  return problems.map((found, index) => ({
    ...found,
    where: { file, ...(index < PLACES_MAX ? placeOf(found, text, searchedTo) : {}) },
  }));
}

/** For a duplicate id, the place is its second use. */
function placeOf({ code, message }: Problem, text: string, searchedTo: Map<string, number>): Where {
  const ids = [...message.matchAll(/"([^"]+)"/g)].map(([, id = '']) => id);
  if (code === 'cib-missing-reference') return placeOfReference(ids, text);
  if (/^\S+ with name=/.test(message)) return placeWithoutId(message, text, searchedTo);
  for (const id of ids) {
    const written = ` id="${id}"`;
    const first = text.indexOf(written);
    if (first < 0) continue;
    const second = code === 'cib-duplicate-id' ? text.indexOf(written, first + 1) : -1;
    return positionOf(text, Math.max(first, second));
  }
  return {};
}

/** Equal messages are about equal tags, so each search goes on where the last one ended. */
function placeWithoutId(message: string, text: string, searchedTo: Map<string, number>): Where {
  const [, name = '', written = ''] = /^(\S+) with (name="[^"]*"?)/.exec(message) ?? [];
  let at = searchedTo.get(message) ?? -1;
  while ((at = text.indexOf(written, at + 1)) >= 0) {
    const tag = text.slice(text.lastIndexOf('<', at), text.indexOf('>', at));
    searchedTo.set(message, at);
    if (tag.startsWith(`<${name} `) && !/\sid=/.test(tag)) return positionOf(text, at);
  }
  return {};
}

/** The message quotes the referring element first and the missing id last. */
function placeOfReference(ids: readonly string[], text: string): Where {
  const owner = text.indexOf(` id="${ids[0] ?? ''}"`);
  const index = text.indexOf(` id-ref="${ids.at(-1) ?? ''}"`, Math.max(0, owner));
  return index < 0 ? {} : positionOf(text, index);
}

/** The position of the tag around the index. */
function positionOf(text: string, index: number): Where {
  const start = text.lastIndexOf('<', index);
  const before = text.slice(0, start);
  return { line: before.split('\n').length, column: start - before.lastIndexOf('\n') };
}
