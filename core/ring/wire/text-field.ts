/** Reads and writes text in fields of fixed size, which ends at the first NUL. */
import { assert } from '../../base/assert.ts';
import { NAME_FIELD_BYTES, VALUE_FIELD_BYTES } from './byte-layout.ts';

const encoder = new TextEncoder();
const decoder = new TextDecoder('utf-8', { ignoreBOM: true });

/** Whether a ticket or attribute name fits its field: at most 63 bytes of UTF-8, no NUL. */
export const fitsName = (text: string): boolean => fits(text, NAME_FIELD_BYTES);

/** Whether an attribute value fits its field: at most 127 bytes of UTF-8, no NUL. */
export const fitsValue = (text: string): boolean => fits(text, VALUE_FIELD_BYTES);

/** The bytes of the field must be zero, and the text must fit. */
export function writeText(
  bytes: Uint8Array,
  field: { readonly offset: number; readonly sizeBytes: number },
  text: string,
): void {
  const room = bytes.subarray(field.offset, field.offset + field.sizeBytes - 1);
  const { read } = encoder.encodeInto(text, room);
  assert(read === text.length && !text.includes('\0'), 'text fits its field');
}

/**
 * null: the field has no NUL, or contains anything but printable ASCII without spaces. No ticket can have such a name in
 * booth.conf. A name that is read can be logged safely.
 */
export function readTicketName(bytes: Uint8Array, offset: number): string | null {
  let text = '';
  for (let index = 0; index < NAME_FIELD_BYTES; index += 1) {
    const byte = bytes[offset + index];
    if (byte === 0) return text;
    if (byte === undefined || byte <= 0x20 || byte >= 0x7f) return null;
    text += String.fromCharCode(byte);
  }
  return null;
}

/** Characters that XML 1.0 does not allow. Attributes are stored in the cluster's CIB, which is XML. */
const unstorable = /[\u0000-\u0008\u000b\u000c\u000e-\u001f\ufffe\uffff]/;

/** Control characters would break the answer to `attr-list`, which has one line for each attribute. */
const control = /[\u0000-\u001f\u007f]/;

/** null: no NUL within 64 bytes, not UTF-8, or control characters. */
export function readAttributeName(bytes: Uint8Array, offset: number): string | null {
  const text = readUtf8(bytes.subarray(offset, offset + NAME_FIELD_BYTES));
  return text === null || control.test(text) || unstorable.test(text) ? null : text;
}

/** null: no NUL within 128 bytes, not UTF-8, or characters that XML does not allow. */
export function readAttributeValue(bytes: Uint8Array, offset: number): string | null {
  const text = readUtf8(bytes.subarray(offset, offset + VALUE_FIELD_BYTES));
  return text === null || unstorable.test(text) ? null : text;
}

/** Reads the text of an answer, which is the rest of the message. Invalid UTF-8 becomes U+FFFD. */
export const readRestText = (bytes: Uint8Array): string => decoder.decode(bytes);

export const bytesOfText = (text: string): Uint8Array => encoder.encode(text);

function fits(text: string, sizeBytes: number): boolean {
  return text.length < sizeBytes && encoder.encode(text).length < sizeBytes && !text.includes('\0');
}

function readUtf8(field: Uint8Array): string | null {
  const end = field.indexOf(0);
  if (end < 0) return null;
  const raw = field.subarray(0, end);
  const text = decoder.decode(raw);
  const again = encoder.encode(text);
  return again.length === raw.length && again.every((byte, index) => byte === raw[index])
    ? text
    : null;
}
