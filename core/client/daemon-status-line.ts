/**
 * Writes and parses the line of `booth status`, which scripts `eval`. From `booth_pid`
 * on it is the content of the lock file, which the daemon writes. Quotes in paths are escaped; booth does
 * not escape them.
 */
import { shellQuoted } from '../host/lock-file.ts';

/** The words that a daemon writes, with values that a shell does not expand. */
const PLAIN_WORDS =
  /^booth_pid=\d+(?: booth_(?:state|type|cfg_name|id|addr_string|port)=(?:[\w.:-]|'[^'\n]*'|\\')*)*$/;

/**
 * The line without a newline: pid and path of the lock, then the content of the lock file. An unprivileged daemon can write that file,
 * so any other content is left out.
 */
export const renderStatusLine = (
  lock: { readonly pid: number; readonly path: string },
  content: string,
): string =>
  `booth_lockpid=${lock.pid} booth_lockfile=${shellQuoted(lock.path)} ${PLAIN_WORDS.test(content) ? content : ''}`;

/** Far more words than the line has. */
const MAX_WORDS = 32;

/** The unquoted values by name; null: a word is not `name=value`. */
export function parseStatusLine(line: string): Readonly<Record<string, string>> | null {
  const words: Record<string, string> = {};
  const word = /([a-z_]+)=((?:'[^']*'|\\.|[^\s'\\])*)(?:\s+|$)/y;
  for (let count = 0; word.lastIndex < line.length; count += 1) {
    const found = count < MAX_WORDS ? word.exec(line) : null;
    if (found === null) return null;
    words[found[1] ?? ''] = unquoted(found[2] ?? '');
  }
  return words;
}

const unquoted = (text: string): string => text.replaceAll(/'([^']*)'|\\(.)/g, '$1$2');
