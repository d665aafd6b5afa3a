/** Adds line and column to problems of a CIB: finds the element by the id that the message quotes. */
import type { Problem, Where } from '../../base/problem.ts';

/** The problems with their file and, when the message quotes an id from the text, line and column. */
export const withPlaces = (
  problems: readonly Problem[],
  text: string,
  file: string,
): readonly Problem[] =>
  problems.map((found) => ({ ...found, where: { file, ...placeOf(found, text) } }));

/** For a duplicate id, the place is its second use. */
function placeOf({ code, message }: Problem, text: string): Where {
  const ids = [...message.matchAll(/"([^"]+)"/g)].map(([, id = '']) => id);
  if (code === 'cib-missing-reference') return placeOfReference(ids, text);
  const [, tag, named] = /^(\S+) with (name="[^"]*")/.exec(message) ?? [];
  if (named !== undefined) return placeWithoutId(`<${tag} `, named, text);
  for (const id of ids) {
    const written = ` id="${id}"`;
    const first = text.indexOf(written);
    if (first < 0) continue;
    const second = code === 'cib-duplicate-id' ? text.indexOf(written, first + 1) : -1;
    return positionOf(text, Math.max(first, second));
  }
  return {};
}

/** The first tag that begins with `start`, and has the attribute and no id. */
function placeWithoutId(start: string, written: string, text: string): Where {
  for (let at = text.indexOf(written); at >= 0; at = text.indexOf(written, at + 1)) {
    const tag = text.slice(text.lastIndexOf('<', at), text.indexOf('>', at));
    if (tag.startsWith(start) && !/\sid=/.test(tag)) return positionOf(text, at);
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
