/** Fencing levels as lines of text (`stonith level`). */
import {
  fencingLevels,
  targetText,
  type FencingLevel,
} from '../../../cluster/cib/edit/fencing-level.ts';
import type { XmlElement } from '../../../cluster/xml/element.ts';
import { indented } from '../output/indented.ts';

const kinds = ['node', 'pattern', 'attribute'] as const;

/** Levels by target, nodes first; the levels of a target in the order in which they are tried. */
export function fencingLines(root: XmlElement): readonly string[] {
  const levels = fencingLevels(root);
  return kinds.flatMap((kind) => {
    const ofKind = levels.filter(({ target }) => target.kind === kind);
    const names = new Set(ofKind.map(({ target }) => targetText(target)).toSorted());
    const title = kind === 'pattern' ? 'Target (regexp)' : 'Target';
    return [...names].flatMap((name) => [
      `${title}: ${name}`,
      ...indented(levelLines(ofKind.filter(({ target }) => targetText(target) === name))),
    ]);
  });
}

const levelLines = (levels: readonly FencingLevel[]): readonly string[] =>
  levels
    .toSorted((a, b) => Number(a.index) - Number(b.index))
    .map(({ index, devices }) => `Level ${index} - ${devices.join(',')}`);
