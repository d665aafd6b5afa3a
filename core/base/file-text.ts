/**
 * Turns a file into text that JSON can carry, and back into the same bytes. Comments in booth.conf may be in any encoding:
 * bytes that are not UTF-8 become lone surrogates, U+DC80 to U+DCFF, as with `surrogateescape` in Python.
 */
const decoder = new TextDecoder('utf-8', { ignoreBOM: true });
const encoder = new TextEncoder();

/** The text of the file. Where a line is not UTF-8, every byte of it above 0x7F becomes a surrogate. */
export function fileText(bytes: Uint8Array): string {
  const text = decoder.decode(bytes);
  if (!text.includes('\ufffd')) return text;
  const lines: string[] = [];
  for (let start = 0; start <= bytes.length;) {
    const newline = bytes.indexOf(10, start);
    const end = newline < 0 ? bytes.length : newline;
    const line = bytes.subarray(start, end);
    const read = decoder.decode(line);
    lines.push(read.includes('\ufffd') ? Array.from(line, escaped).join('') : read);
    start = end + 1;
  }
  return lines.join('\n');
}

const escaped = (byte: number): string => String.fromCharCode(byte < 0x80 ? byte : 0xdc00 + byte);

/** Number of the first line that is not UTF-8; null: there is none. */
export function lineNotUtf8(bytes: Uint8Array): number | null {
  const isOther = (line: string): boolean => {
    const own = fileBytes(line);
    return encoder.encode(decoder.decode(own)).some((byte, index) => byte !== own[index]);
  };
  const index = fileText(bytes).split('\n').findIndex(isOther);
  return index < 0 ? null : index + 1;
}

/** The bytes of the file; other lone surrogates become U+FFFD. */
export function fileBytes(text: string): Uint8Array {
  const [first = '', ...rest] = text.split(/([\udc80-\udcff]+)/u);
  if (rest.length === 0) return encoder.encode(first);
  const parts = rest.map((part, index) =>
    index % 2 === 1
      ? encoder.encode(part)
      : Uint8Array.from(part, (character) => character.charCodeAt(0) & 0xff),
  );
  return Uint8Array.from([encoder.encode(first), ...parts].flatMap((part) => [...part]));
}

/** True for the mark that Windows editors write before UTF-8 text. */
export const hasByteOrderMark = (bytes: Uint8Array): boolean =>
  bytes[0] === 0xef && bytes[1] === 0xbb && bytes[2] === 0xbf;

export const withoutByteOrderMark = (bytes: Uint8Array): Uint8Array =>
  hasByteOrderMark(bytes) ? bytes.subarray(3) : bytes;

/** The text of a file in UTF-8, or in UTF-16 with a byte-order mark, as PowerShell writes it. The mark is removed. */
export function unicodeText(bytes: Uint8Array): string {
  const mark = Buffer.from(bytes.subarray(0, 2)).toString('hex');
  const encoding = mark === 'fffe' ? 'utf-16le' : mark === 'feff' ? 'utf-16be' : 'utf-8';
  return new TextDecoder(encoding).decode(bytes);
}
