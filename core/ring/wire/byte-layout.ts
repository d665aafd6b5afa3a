/** Offsets and sizes of the fields in booth's messages, in bytes (docs/protocol.md#packets). */
export const MAGIC = 0x5f1ba08c;
export const VERSION = 0x00010003;
/** The version for people: `1.3`. */
export const PROTOCOL = `${String(VERSION >>> 16)}.${String(VERSION & 0xffff)}`;

/** Offsets in the header. Every field is an unsigned 32-bit big-endian number. */
export const HEADER = {
  opts: 0,
  secs: 4,
  usecs: 8,
  magic: 12,
  version: 16,
  from: 20,
  length: 24,
  command: 28,
  request: 32,
  options: 36,
  reason: 40,
  result: 44,
} as const;
export const HEADER_BYTES = 48;

/** Offsets of the ticket payload, from the start of the message. */
export const TICKET = { name: 48, leader: 112, term: 116, validFor: 120 } as const;
/**
 * What geobooth members show of themselves, in the last 16 bytes of the name field: booth ignores everything after the
 * name's NUL. There is no room for it behind a name of more than 47 bytes.
 */
export const SHOWN = { list: 96, otherList: 100, start: 104, run: 108 } as const;
/** Header and ticket payload: the size of a message between members without authentication. */
export const TICKET_MESSAGE_BYTES = 124;

/** Offsets of the attribute payload, from the start of the message. */
export const ATTRIBUTE = { ticket: 48, name: 112, value: 176 } as const;
/** Header and attribute payload: the size of a geostore request without authentication. */
export const ATTRIBUTE_MESSAGE_BYTES = 304;

/** Size of ticket and attribute names, including the final NUL. */
export const NAME_FIELD_BYTES = 64;
/** Size of attribute values, including the final NUL. */
export const VALUE_FIELD_BYTES = 128;

/** Offsets from the start of the trailer; `padding` is zero (docs/protocol.md#authentication). */
export const TRAILER = { hashId: 0, mac: 4, padding: 24 } as const;
export const TRAILER_BYTES = 28;
export const MAC_BYTES = 20;

/** The largest client request and the largest datagram. */
export const MAX_REQUEST_BYTES = 1024;
/** As many rows of the handover block as fit into the largest datagram. */
export const STATEMENTS_MAX = 30;
/** As many as fit beside the largest record of copies and a floor. */
export const STATEMENTS_SENT_MAX = 25;
/** The largest request of a keeper, which only geobooth has. */
export const MAX_KEEPER_BYTES = 60 << 10;
/** The largest answer that a client reads. booth has no limit; a list of 1000 tickets has about 80 kB. */
export const MAX_ANSWER_BYTES = 4 * 1024 * 1024;

/** Bits of `opts`. All but the first two exist only in geobooth; booth ignores them. */
export const OPT_AUTHENTICATED = 0x1;
export const OPT_ATTRIBUTE = 0x4;
export const OPT_MARKED = 0x100;
/** In marked messages: the lease is in milliseconds, even if the receiver's configuration has seconds. */
export const OPT_MILLISECONDS = 0x200;
/** In marked messages: the block of `handover.ts` follows the ticket payload. */
export const OPT_HANDOVER = 0x400;
/** In a request: the client would like to send another one on this connection. */
export const OPT_KEEP_OPEN = 0x800;
/** In a request for a report: the client can read an encrypted answer. */
export const OPT_WANTS_ENCRYPTED = 0x1000;
/** The text of this report, or of this request of a keeper, is encrypted. */
export const OPT_ENCRYPTED = 0x2000;

/** Bits of `options` in client requests (docs/protocol.md#client-requests). */
export const OPTION_IMMEDIATE = 0x1;
export const OPTION_WAIT = 0x2;
export const OPTION_WAIT_FOR_COMMIT = 0x4;
/** Only geobooth sends and reads it. */
export const OPTION_HANDED_OVER = 0x8;
export const OPTION_WITHOUT_QUORUM = 0x10;
export const OPTION_UNLESS_REVOKED = 0x20;
/** The field `leader` of the revoke names a successor. */
export const OPTION_SUCCESSOR = 0x40;

/** The number for SHA-1 on the wire. */
export const HASH_ID_SHA1 = 2;

/** A view for reading and writing numbers in `bytes`, which may lie inside a larger buffer. */
export const viewOf = (bytes: Uint8Array): DataView =>
  new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
