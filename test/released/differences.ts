/**
 * The folder of a release has only what differs from the release before it: a whole file, or `NAME.diff` if most of the file is
 * the same. `removed.txt` lists the files that are gone.
 */
import { applyPatch, structuredPatch } from 'diff';
import type { Files } from './host-files.ts';

const REMOVED = 'removed.txt';
const DIFF = '.diff';

/** A unified diff without context. Each hunk names the heading above it, which is that of a document or a route. */
function diffOf(before: string, after: string): string {
  const lines = after.split('\n');
  const { hunks } = structuredPatch('', '', before, after, '', '', { context: 0 });
  // An empty range is written as the line before it.
  const range = (start: number, count: number): string =>
    `${String(count === 0 ? start - 1 : start)},${String(count)}`;
  return hunks
    .flatMap((hunk) => {
      const head = `@@ -${range(hunk.oldStart, hunk.oldLines)} +${range(hunk.newStart, hunk.newLines)} @@`;
      const heading = lines.slice(0, hunk.newStart - 1).findLast((line) => line.startsWith('# '));
      return [heading === undefined ? head : `${head} ${heading}`, ...hunk.lines, ''].join('\n');
    })
    .join('');
}

export function differencesBetween(before: Files, after: Files): Files {
  const differences = new Map<string, string>();
  for (const [name, text] of after) {
    const former = before.get(name);
    if (former === text) continue;
    const diff = former === undefined ? text : diffOf(former, text);
    if (diff.length < text.length) differences.set(`${name}${DIFF}`, diff);
    else differences.set(name, text);
  }
  const removed = [...before.keys()].filter((name) => !after.has(name)).sort();
  if (removed.length > 0) differences.set(REMOVED, `${removed.join('\n')}\n`);
  return differences;
}

export function withDifferences(before: Files, differences: Files): Files {
  const files = new Map(before);
  for (const [name, text] of differences) {
    if (name === REMOVED) for (const gone of text.split('\n')) files.delete(gone);
    else if (name.endsWith(DIFF)) {
      const target = name.slice(0, -DIFF.length);
      const former = before.get(target);
      const patched = former !== undefined && applyPatch(former, text);
      if (patched === false) throw new Error(`${name} does not fit the release before it`);
      files.set(target, patched);
    } else files.set(name, text);
  }
  return files;
}
