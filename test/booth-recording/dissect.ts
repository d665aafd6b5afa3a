/**
 * Reads the fields of a packet at the offsets in docs/protocol.md#packets. It imports nothing from the product, so that
 * tests can compare the product's decoders with it.
 */

/** A code of four characters; empty for zero. */
const codeAt = (bytes: Buffer, offset: number): string => textAt(bytes, offset, 4);

const textAt = (bytes: Buffer, offset: number, size: number): string =>
  bytes.toString('utf8', offset, offset + size).split('\0')[0] ?? '';

export const headerOf = (bytes: Buffer) => ({
  opts: bytes.readUInt32BE(0),
  sentAt: { secs: bytes.readUInt32BE(4), usecs: bytes.readUInt32BE(8) },
  from: bytes.readUInt32BE(20),
  length: bytes.readUInt32BE(24),
  command: codeAt(bytes, 28),
  request: codeAt(bytes, 32),
  reason: codeAt(bytes, 40),
  result: codeAt(bytes, 44),
});

export const ticketOf = (bytes: Buffer) => ({
  ticket: textAt(bytes, 48, 64),
  leader: bytes.readInt32BE(112) === -1 ? null : bytes.readUInt32BE(112),
  term: bytes.readUInt32BE(116),
  validFor: bytes.readUInt32BE(120),
});

export const attributeOf = (bytes: Buffer) => ({
  ticket: textAt(bytes, 48, 64),
  attribute: textAt(bytes, 112, 64),
  value: textAt(bytes, 176, 128),
});

/** The codes of a packet that are not zero, such as `Ack. HrtB` or `Rslt IArg`. */
export function codesOf(bytes: Buffer): string {
  const { command, request, reason, result } = headerOf(bytes);
  return [command, request, reason, result].filter((code) => code !== '').join(' ');
}
