/** Folds a text that suggests commands, so that each of them can be copied from the screen. */
import { folded, foldedCommand } from './wrap-lines.ts';

/** A command follows a colon, and ends with its clause, outside of parentheses. "geo apply has stopped it" is a sentence. */
export const SUGGESTED_COMMAND = /(?<=: )((?:geo|ping) (?!\w+ has )[^;()]+)(?=;|$)/g;

/**
 * Each command gets lines of its own. Folded like a sentence, its first line alone would be another command, for
 * example a grant without its site. `head` begins the first line.
 */
export const adviceLines = (head: string, text: string, indent: number): readonly string[] =>
  text.split(SUGGESTED_COMMAND).flatMap((part, index) => {
    const margin = ' '.repeat(indent);
    if (index % 2 === 1) return foldedCommand(`${margin}  ${part}`, indent + 4);
    const words = part.replace(/^; /, '').trimEnd();
    return words === '' ? [] : folded(`${index === 0 ? head : margin}${words}`, indent);
  });
