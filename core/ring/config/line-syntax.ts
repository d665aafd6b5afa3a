/** Splits a file into lines, and reads those of the form `key = value`. */
import { hasByteOrderMark } from '../../base/file-text.ts';
import { excerpt } from './excerpt.ts';
import type { Place, Report } from './collect-problems.ts';

export interface Statement {
  readonly key: string;
  readonly value: string;
  readonly keyAt: Place;
  /** Has a hint if an unquoted value seems to end in a comment. */
  readonly valueAt: Place;
}

/** Longest key and value in bytes. */
export interface WordLimits {
  readonly keyBytesMax: number;
  readonly valueBytesMax: number;
}

const BLANKS = ' \t\n\v\f\r';

/** booth and pcs refuse keys that they do not know, so these are written as comments. */
const OWN_KEYS = ['short-lease', 'short-renewal', 'location'];
export const isOwnKey = (key: string): boolean => OWN_KEYS.includes(key);
const HIDDEN_LINE = /^\s*#\s*geobooth:\s*(?=short-(?:lease|renewal)\b|location\s*=)/;

/** Looks like one of these keys, with a slip in it or before it. */
const MISTYPED_LINE = /^\s*#\s*geobooth[:\s]+([\w-]+)\s*=/i;

export const isComment = (text: string): boolean => /^\s*#/.test(text) && !HIDDEN_LINE.test(text);

export const writtenKey = (key: string): string => (isOwnKey(key) ? `#geobooth: ${key}` : key);

interface Word {
  readonly text: string;
  /** Position in the line, from 0. */
  readonly at: number;
  /** Position of a `#` in an unquoted value that looks like a comment; null: there is none. */
  readonly hashAt: number | null;
}

/** null: the line is empty or a comment, or an error was reported. */
export function readStatement(line: Line, limits: WordLimits, report: Report): Statement | null {
  const place = (at: number): Place => ({ line: line.number, column: line.offset + at + 1 });
  const hiddenAt = HIDDEN_LINE.exec(line.text)?.[0].length;
  const start = hiddenAt ?? skipBlanks(line.text, 0);
  if (start === line.text.length || line.text[start] === '#') {
    warnIfMistyped(line.text, place(start), report);
    return null;
  }
  const key = /^[A-Za-z0-9_-]+/.exec(line.text.slice(start))?.[0];
  if (key === undefined) {
    const message = `expected a key, found ${excerpt(readable(line.text.slice(start)))}: write key = value, or # before a comment`;
    report.error('config-no-key', message, place(start));
    return null;
  }
  if (isOwnKey(key) && hiddenAt === undefined) {
    const message = `booth refuses the key ${key}: begin the line with "${writtenKey(key)}"`;
    report.error('config-unknown-key', message, place(start));
  }
  const equals = skipBlanks(line.text, start + key.length);
  if (line.text[equals] !== '=') {
    const found =
      equals === line.text.length
        ? 'the end of the line'
        : excerpt(readable(line.text.slice(equals)));
    const message = `expected = after ${excerpt(key)}, found ${found}: write key = value`;
    report.error('config-no-equals', message, place(equals));
    return null;
  }
  const word = readValue(line.text, equals + 1, (code, message, at) => {
    report.error(code, `${key}: ${message}`, place(at));
  });
  if (word === null || !fits({ key, word, place: place(start) }, limits, report)) return null;
  const value = decode(word.text);
  if (value === null) {
    report.error('config-not-utf8', `${key}: the value is not UTF-8 text`, place(word.at));
    return null;
  }
  const hint = word.hashAt === null ? {} : { hint: hashHint(key) };
  return { key, value, keyAt: place(start), valueAt: { ...place(word.at), ...hint } };
}

/** What to write instead of a comment after an unquoted value. */
const hashHint = (key: string): string =>
  `a # after an unquoted value is part of the value: write ${key} = "value" # comment`;

type Refuse = (
  code: 'config-no-value' | 'config-unterminated-quote' | 'config-surplus-text',
  message: string,
  at: number,
) => void;

function readValue(text: string, from: number, refuse: Refuse): Word | null {
  const at = skipBlanks(text, from);
  const quote = text[at];
  if (quote === undefined) {
    refuse('config-no-value', 'no value after =: write "" for an empty value', at);
    return null;
  }
  if (quote !== '"' && quote !== "'") {
    const bare = text.slice(at, endOfText(text));
    const hash = bare.search(/[ \t\n\v\f\r]#/);
    return { text: bare, at, hashAt: hash === -1 ? null : at + hash + 1 };
  }
  const end = text.indexOf(quote, at + 1);
  if (end === -1) {
    refuse('config-unterminated-quote', `the closing ${quote} is missing`, at);
    return null;
  }
  const rest = skipBlanks(text, end + 1);
  if (rest < text.length && text[rest] !== '#') {
    const message = `unexpected ${excerpt(readable(text.slice(rest)))} after the quoted value: only a # comment may follow`;
    refuse('config-surplus-text', message, rest);
    return null;
  }
  return { text: text.slice(at + 1, end), at: at + 1, hashAt: null };
}

function fits(
  found: { readonly key: string; readonly word: Word; readonly place: Place },
  limits: WordLimits,
  report: Report,
): boolean {
  const tooLong =
    found.key.length > limits.keyBytesMax
      ? `key ${excerpt(found.key)} has ${String(found.key.length)} bytes; at most ${String(limits.keyBytesMax)} are allowed`
      : found.word.text.length > limits.valueBytesMax && !isOwnKey(found.key)
        ? `${found.key}: the value has ${String(found.word.text.length)} bytes; at most ${String(limits.valueBytesMax)} are allowed`
        : null;
  if (tooLong === null) return true;
  const hint = found.word.hashAt === null ? {} : { hint: hashHint(found.key) };
  report.error('config-too-long', tooLong, { ...found.place, ...hint });
  return false;
}

function skipBlanks(text: string, from: number): number {
  let at = from;
  while (at < text.length && BLANKS.includes(text.charAt(at))) at += 1;
  return at;
}

/** The length of a line without the spaces at its end. */
function endOfText(text: string): number {
  let end = text.length;
  while (end > 0 && BLANKS.includes(text.charAt(end - 1))) end -= 1;
  return end;
}

/** Decodes text in which each character stands for one byte; null: it is not UTF-8. */
function decode(byteText: string): string | null {
  const text = readable(byteText);
  return byteLength(text) === byteText.length && encodesTo(text, byteText) ? text : null;
}

const encodesTo = (text: string, byteText: string): boolean =>
  new TextEncoder().encode(text).every((byte, index) => byte === byteText.charCodeAt(index));

/** Decodes such text for messages. Bytes that are not UTF-8 become U+FFFD. */
function readable(byteText: string): string {
  const bytes = Uint8Array.from(byteText, (character) => character.charCodeAt(0));
  return new TextDecoder('utf-8', { ignoreBOM: true }).decode(bytes);
}

/** The length of a text in the file, which is UTF-8. */
export const byteLength = (text: string): number => new TextEncoder().encode(text).length;

/** Warns of a value that seems to end in a comment. */
export function reportHash({ key, valueAt }: Statement, report: Report): void {
  if (valueAt.hint !== undefined) {
    report.warn('config-hash-in-value', `${key}: ${valueAt.hint}`, valueAt);
  }
}

/** One line as booth sees it: a whole line of the file, or a part of a long one. */
export interface Line {
  /** The number of the line in the file, from 1. */
  readonly number: number;
  /** Position in the line of the file: 0, or a multiple of 1023. */
  readonly offset: number;
  /** Without the newline. Each character stands for one byte, so that positions count bytes. */
  readonly text: string;
}

/** The size of booth's line buffer without its final NUL. */
export const LINE_BYTES_MAX = 1023;
/** The largest configuration that is read. */
export const FILE_BYTES_MAX = 1024 * 1024;

const NEWLINE = 10;

/** Splits the file at newlines. Warns of lines that are too long or contain a carriage return. */
export function* linesOf(bytes: Uint8Array, report: Report): Generator<Line> {
  let number = 1;
  for (let start = 0; start < bytes.length; number += 1) {
    const newline = bytes.indexOf(NEWLINE, start);
    const end = newline === -1 ? bytes.length : newline;
    if (end - start > LINE_BYTES_MAX) {
      const message = `the line is longer than ${String(LINE_BYTES_MAX)} bytes, and booth reads the rest as a new line: shorten it`;
      report.warn('config-line-too-long', message, { line: number, column: LINE_BYTES_MAX + 1 });
    }
    for (let from = start; from < end; from += LINE_BYTES_MAX) {
      const piece = bytes.subarray(from, Math.min(end, from + LINE_BYTES_MAX));
      const line = { number, offset: from - start, text: String.fromCharCode(...piece) };
      reportCarriageReturn(line, report);
      yield line;
    }
    start = end + 1;
  }
}

/** An editor may show the text after a carriage return as a new line, but booth does not read it as one. */
function reportCarriageReturn({ number, offset, text }: Line, report: Report): void {
  const at = text.indexOf('\r', skipBlanks(text, 0));
  if (at === -1 || at >= endOfText(text)) return;
  const message =
    'a carriage return does not end a line, so the text after it belongs to this line: save the file with Unix line endings';
  report.warn('config-carriage-return', message, { line: number, column: offset + at + 1 });
}

/** Refuses files that are too large or not text. Returns the bytes without a byte-order mark; null after an error. */
export function textOf(bytes: Uint8Array, report: Report): Uint8Array | null {
  if (bytes.length > FILE_BYTES_MAX) {
    const size = `${String(bytes.length)} bytes; at most ${String(FILE_BYTES_MAX)} are allowed`;
    report.error('config-too-large', `the file is too large: ${size}`, {});
    return null;
  }
  const isUtf16 =
    (bytes[0] === 0xff && bytes[1] === 0xfe) || (bytes[0] === 0xfe && bytes[1] === 0xff);
  if (isUtf16) {
    const message = 'the file is UTF-16 text: save it as UTF-8';
    report.error('config-byte-order-mark', message, { line: 1, column: 1 });
    return null;
  }
  const nul = bytes.indexOf(0);
  if (nul !== -1) {
    const before = bytes.subarray(0, nul);
    const line = before.reduce((count, byte) => count + (byte === NEWLINE ? 1 : 0), 1);
    const place = { line, column: nul - before.lastIndexOf(NEWLINE) };
    report.error('config-binary', 'the file has a NUL byte here: it is not a text file', place);
    return null;
  }
  if (hasByteOrderMark(bytes)) {
    const message =
      'the file starts with a byte-order mark, which booth refuses: save it as UTF-8 without one';
    report.error('config-byte-order-mark', message, { line: 1, column: 1 });
    return bytes.subarray(3);
  }
  return bytes;
}

/** Only a warning, because a later release may know the key. */
function warnIfMistyped(text: string, place: Place, report: Report): void {
  const [, key] = MISTYPED_LINE.exec(text) ?? [];
  if (key === undefined) return;
  const message = `the line with ${excerpt(key)} is only a comment: an option begins with ${OWN_KEYS.map((one) => `"${writtenKey(one)}"`).join(' or ')}`;
  report.warn('config-unknown-key', message, place);
}
