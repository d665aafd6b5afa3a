/**
 * Adds and removes lines of booth.conf without changing any other byte of the file.
 *
 * Differs from pcs: pcs writes the whole file anew and loses comments, blank lines and quotes. In a
 * file that pcs has written, both make the same change.
 */
import { problem, type Problem, err, ok, type Result } from '../../../base/problem.ts';
import { WORD_BYTES_MAX } from '../keywords-and-defaults.ts';
import { linesOf, textOf, readStatement, type Statement } from '../line-syntax.ts';
import { newReport } from '../collect-problems.ts';

export interface FileLine {
  /** With its newline. Each character stands for one byte. */
  readonly raw: string;
  /** null: a comment or a blank line. */
  readonly statement: Statement | null;
}

/** A file with these problems cannot be edited, because its lines have no clear meaning. */
const unreadable: ReadonlySet<string> = new Set([
  'config-too-large',
  'config-binary',
  'config-byte-order-mark',
  'config-no-key',
  'config-no-equals',
  'config-no-value',
  'config-unterminated-quote',
  'config-surplus-text',
]);

const limits = { keyBytesMax: WORD_BYTES_MAX, valueBytesMax: Infinity };

/** The lines of the file, or all problems that prevent an edit. */
export function readLines(
  bytes: Uint8Array,
  path: string,
): Result<readonly FileLine[], readonly Problem[]> {
  const report = newReport(path);
  const text = textOf(bytes, report);
  const statements = new Map<number, Statement>();
  for (const line of text === null ? [] : linesOf(text, report)) {
    const statement = readStatement(line, limits, report);
    if (statement !== null && !statements.has(line.number)) statements.set(line.number, statement);
  }
  const faults = report.problems().filter(({ code }) => unreadable.has(code));
  if (faults.length > 0) {
    const message =
      'the file cannot be edited while it has these errors: correct them, then run the command again';
    return err([...faults, problem('booth-config-unexpected-lines', message, { file: path })]);
  }
  const raws = bytesAsText(bytes).split(/(?<=\n)/);
  return ok(
    raws
      .filter((raw) => raw !== '')
      .map((raw, index) => ({ raw, statement: statements.get(index + 1) ?? null })),
  );
}

export const isMemberLine = ({ statement }: FileLine): boolean =>
  statement?.key === 'site' || statement?.key === 'arbitrator';

export const joinLines = (lines: readonly FileLine[]): Uint8Array =>
  Uint8Array.from(lines.map(({ raw }) => raw).join(''), (character) => character.charCodeAt(0));

/** Adds a missing newline to the last line, so that another line can follow. */
export const endedLines = (lines: readonly FileLine[]): readonly FileLine[] =>
  lines.map((line) => (line.raw.endsWith('\n') ? line : { ...line, raw: `${line.raw}\n` }));

export const newLines = (texts: readonly string[]): readonly FileLine[] =>
  texts.map((text) => ({
    raw: bytesAsText(new TextEncoder().encode(`${text}\n`)),
    statement: null,
  }));

/**
 * A value as pcs writes it: without quotes. A value that contains quotes is enclosed in the other kind, because pcs
 * cannot read it otherwise. null: the value cannot be written.
 */
export function writtenValue(value: string): string | null {
  if (value.trim() === '' || /[\n\r\0]/.test(value)) return null;
  if (!/["']/.test(value) || /^(?:"[^"]*"|'[^']*')$/.test(value)) return value;
  if (!value.includes('"')) return `"${value}"`;
  if (!value.includes("'")) return `'${value}'`;
  return /^\s*["']/.test(value) ? null : value;
}

function bytesAsText(bytes: Uint8Array): string {
  let text = '';
  for (const byte of bytes) text += String.fromCharCode(byte);
  return text;
}
