/** Compares two texts line by line. */
import { diffArrays, formatPatch, structuredPatch, FILE_HEADERS_ONLY } from 'diff';

/** The comparison takes time in proportion to the square of this number. Beyond it, the texts count as replaced as a whole. */
const CHANGES_MAX = 2000;

/** The difference as `diff -u` shows it, with `names` in its head; empty if the texts are equal. */
export function lineDiff(
  before: string,
  after: string,
  [oldName, newName]: readonly [before: string, after: string],
): string {
  if (before === after) return '';
  const limits = { context: 3, maxEditLength: CHANGES_MAX };
  const patch = structuredPatch(oldName, newName, before, after, undefined, undefined, limits);
  if (patch !== undefined) return formatPatch(patch, FILE_HEADERS_ONLY);
  const [old, recent] = [signed('-', before), signed('+', after)];
  const head = `--- ${oldName}\n+++ ${newName}\n@@ -1,${old.length} +1,${recent.length} @@`;
  return `${[head, ...old, ...recent].join('\n')}\n`;
}

const signed = (sign: string, text: string): readonly string[] =>
  text
    .replace(/\n$/, '')
    .split('\n')
    .map((line) => `${sign}${line}`);

export interface Line {
  readonly sign: ' ' | '-' | '+';
  readonly text: string;
}

/** All lines of both texts in order, each with its sign. */
export function comparedLines(old: readonly string[], recent: readonly string[]): readonly Line[] {
  const changes = diffArrays([...old], [...recent], { maxEditLength: CHANGES_MAX }) ?? [
    { value: old, removed: true, added: false },
    { value: recent, removed: false, added: true },
  ];
  return changes.flatMap(({ value, removed, added }) =>
    value.map((text): Line => ({ sign: removed ? '-' : added ? '+' : ' ', text })),
  );
}
