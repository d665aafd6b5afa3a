/**
 * Decodes the requests of clients, for servers. Any bytes give a request, or the reason why they
 * are refused with the answer that booth would give.
 */
import { memberIdOf, type MemberId } from '../../base/address.ts';
import { err, ok, type Result } from '../../base/problem.ts';
import { verify, type AuthKey } from './authentication.ts';
import { clientCommands, KEEPER_REQUEST, REPORT_CHANGED } from './codes.ts';
import { fromAttribute } from './extended-requests.ts';
import { decryptText } from './encryption.ts';
import { judgeMagicAndVersion, readHeader, type Header } from './header.ts';
import {
  ATTRIBUTE,
  ATTRIBUTE_MESSAGE_BYTES,
  HEADER_BYTES,
  OPT_ENCRYPTED,
  OPT_WANTS_ENCRYPTED,
  OPTION_HANDED_OVER,
  OPTION_IMMEDIATE,
  OPTION_WAIT,
  OPTION_WAIT_FOR_COMMIT,
  OPTION_WITHOUT_QUORUM,
  TICKET,
  TICKET_MESSAGE_BYTES,
  TRAILER_BYTES,
  OPTION_SUCCESSOR,
  OPTION_UNLESS_REVOKED,
  viewOf,
} from './byte-layout.ts';
import type {
  ClientAnswer,
  ClientOptions,
  ClientRequest,
  RefusalReason,
  SentAt,
} from './message.ts';
import { requestBytesMax } from './stream.ts';
import { readAttributeName, readAttributeValue, readTicketName } from './text-field.ts';

/** A request that is authentic, or needs no authentication. */
export interface OpenedRequest {
  readonly request: ClientRequest;
  readonly sentAt: SentAt;
  /** Hexadecimal, for `judgeFreshness`; null without authentication. */
  readonly mac: string | null;
  /** Present if the client can read an encrypted report. */
  readonly wantsEncrypted?: true;
}

export interface RequestRefusal {
  readonly reason: RefusalReason;
  /** The sender that the request names; null: it could not be read. */
  readonly from: MemberId | null;
  /** null: close the connection without an answer. */
  readonly answer: ClientAnswer | null;
}

type AttributeCommand = Extract<ClientRequest, { attribute: string }>['command'];

/** The answer to a request that is not authentic or not fresh. It has our own HMAC. */
export const authFailedAnswer: ClientAnswer = { form: 'header', result: 'auth-failed' };

const invalidArgument: ClientAnswer = { form: 'header', result: 'invalid-argument' };

const noAttribute: ClientAnswer = { form: 'header', result: 'no-attribute' };

/** The answer to grant and revoke of an unknown ticket: the whole payload is zero (docs/protocol.md#answers-to-clients). */
export const unknownTicketAnswer: ClientAnswer = {
  form: 'ticket',
  result: 'invalid-argument',
  ticket: '',
  leader: memberIdOf(0),
  term: 0,
  validFor: 0,
};

/**
 * Decodes and authenticates one request. Bytes after `header.length` are ignored, because booth's client sends 28 extra
 * bytes (docs/protocol.md#sizes). `from` may be any number. With a key, the request must have a valid HMAC.
 * `judgeFreshness` checks separately whether it is fresh.
 *
 * Differs from booth: a request to set an attribute is refused with `invalid-argument` if the name is missing, or if
 * name or value are too long, not UTF-8 or not allowed in a CIB.
 */
export function decodeRequest(
  bytes: Uint8Array,
  key: AuthKey | null,
): Result<OpenedRequest, RequestRefusal> {
  const form = judgeForm(bytes);
  if (form !== null) return err({ reason: form, from: null, answer: null });
  const header = readHeader(bytes);
  const { from, sentAt } = header;
  const counted = bytes.subarray(0, header.length);
  const mac = key === null ? ok(null) : authenticate(counted, key);
  if (!mac.ok) return err({ reason: mac.error, from, answer: authFailedAnswer });
  // Without a key, the last bytes may or may not be a trailer. Treat them as payload, like booth.
  const payload = key === null ? counted : counted.subarray(0, counted.length - TRAILER_BYTES);
  const request = readRequest(payload, header, key);
  if (!request.ok) return request;
  const opened = { request: request.value, sentAt, mac: mac.value };
  const isWished = key !== null && (header.opts & OPT_WANTS_ENCRYPTED) !== 0;
  return ok(isWished ? { ...opened, wantsEncrypted: true } : opened);
}

function judgeForm(bytes: Uint8Array): RefusalReason | null {
  if (bytes.length < HEADER_BYTES) return 'too-short';
  const foreign = judgeMagicAndVersion(bytes);
  if (foreign !== null) return foreign;
  const header = readHeader(bytes);
  const { length } = header;
  if (length > requestBytesMax(header)) return 'too-long';
  return length < HEADER_BYTES || length > bytes.length ? 'bad-length' : null;
}

function authenticate(counted: Uint8Array, key: AuthKey): Result<string, RefusalReason> {
  const trailerOffset = counted.length - TRAILER_BYTES;
  return trailerOffset < HEADER_BYTES
    ? err('not-authenticated')
    : verify(counted, key, trailerOffset);
}

function readRequest(
  payload: Uint8Array,
  header: Header,
  key: AuthKey | null,
): Result<ClientRequest, RequestRefusal> {
  const { from } = header;
  const command = clientCommands.nameOf(header.command);
  switch (command) {
    case null:
      return err({ reason: 'unknown-command', from, answer: invalidArgument });
    case 'list':
    case 'peers':
      return ok({ command, from });
    case 'report': {
      const { options, reason } = header;
      if (reason === KEEPER_REQUEST) return readKeeperRequest(payload, header, key);
      if (reason === REPORT_CHANGED) return ok({ command: 'report-changed', from });
      return ok({ command, from, ...(options === 0 ? {} : { historyFrom: options }) });
    }
    case 'grant':
    case 'revoke-request': {
      const ticket = readTicket(payload, TICKET_MESSAGE_BYTES);
      return ticket === null
        ? err({ reason: 'bad-ticket-name', from, answer: unknownTicketAnswer })
        : ok({ command, from, ticket, options: optionsOf(header.options, payload) });
    }
    default:
      return readAttributeRequest(payload, command, from);
  }
}

function readKeeperRequest(
  payload: Uint8Array,
  { from, opts }: Header,
  key: AuthKey | null,
): Result<ClientRequest, RequestRefusal> {
  const sent = payload.subarray(HEADER_BYTES);
  const text = (opts & OPT_ENCRYPTED) === 0 ? sent : decryptText(sent, key);
  return text === null
    ? err({ reason: 'bad-mac', from, answer: authFailedAnswer })
    : ok({ command: 'keeper', from, text: new TextDecoder().decode(text) });
}

function readAttributeRequest(
  payload: Uint8Array,
  command: AttributeCommand,
  from: MemberId,
): Result<ClientRequest, RequestRefusal> {
  const ticket = readTicket(payload, ATTRIBUTE_MESSAGE_BYTES);
  if (ticket === null) return err({ reason: 'bad-ticket-name', from, answer: invalidArgument });
  const attribute = command === 'attr-list' ? '' : readAttributeName(payload, ATTRIBUTE.name);
  const value = command === 'attr-set' ? readAttributeValue(payload, ATTRIBUTE.value) : '';
  const isNameless = command === 'attr-set' && attribute === '';
  if (attribute !== null && value !== null && !isNameless) {
    const fields = { command, attribute, value };
    return ok({ from, ticket, ...(fromAttribute(fields) ?? fields) });
  }
  const answer = command === 'attr-set' ? invalidArgument : noAttribute;
  return err({ reason: 'bad-attribute', from, answer });
}

/** null: the payload is too short, or the name is empty or not printable. */
function readTicket(payload: Uint8Array, neededBytes: number): string | null {
  if (payload.length < neededBytes) return null;
  const ticket = readTicketName(payload, TICKET.name);
  return ticket === '' ? null : ticket;
}

/** Unknown bits are ignored, as in booth. */
const optionsOf = (bits: number, payload: Uint8Array): ClientOptions => ({
  isImmediate: (bits & OPTION_IMMEDIATE) !== 0,
  isWaiting: (bits & OPTION_WAIT) !== 0,
  isWaitingForCommit: (bits & OPTION_WAIT_FOR_COMMIT) !== 0,
  ...((bits & OPTION_HANDED_OVER) === 0 ? {} : { isHandedOver: true }),
  ...((bits & OPTION_WITHOUT_QUORUM) === 0 ? {} : { isWithoutQuorum: true }),
  ...((bits & OPTION_UNLESS_REVOKED) === 0 ? {} : { isUnlessRevoked: true }),
  ...((bits & OPTION_SUCCESSOR) === 0
    ? {}
    : { successor: memberIdOf(viewOf(payload).getUint32(TICKET.leader)) }),
});
