/** Indents lines by two spaces, below the line that they belong to. */
export const indented = (lines: readonly string[]): readonly string[] =>
  lines.map((line) => `  ${line}`);

/** Joins lines to a text; each line ends with a line feed. */
export const textOfLines = (lines: readonly string[]): string =>
  lines.map((line) => `${line}\n`).join('');

/** `NAME=VALUE` on one line; a value with white space is quoted. */
export const pairText = ([name, value]: readonly [string, string]): string =>
  /\s/.test(value)
    ? `${name}="${value.replaceAll('"', '\\"').replaceAll('\n', '\\n')}"`
    : `${name}=${value}`;
