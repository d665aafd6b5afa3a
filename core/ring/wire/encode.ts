/**
 * Encodes messages exactly as booth does. With a key, a message is signed. Without a key, its time is
 * always sent as 0.
 */
import { NO_MEMBER_ON_WIRE, type MemberId } from '../../base/address.ts';
import { unreachable } from '../../base/assert.ts';
import { sign, type AuthKey } from './authentication.ts';
import {
  answerCommands,
  clientCommands,
  KEEPER_REQUEST,
  reasons,
  REPORT_CHANGED,
  resultCodes,
  ringCommands,
} from './codes.ts';
import { asAttribute, isExtended } from './extended-requests.ts';
import { handoverBytes, writeHandover } from './handover.ts';
import { encryptText } from './encryption.ts';
import { writeHeader } from './header.ts';
import {
  ATTRIBUTE,
  ATTRIBUTE_MESSAGE_BYTES,
  HEADER_BYTES,
  NAME_FIELD_BYTES,
  OPT_AUTHENTICATED,
  OPT_HANDOVER,
  OPT_MARKED,
  OPT_MILLISECONDS,
  OPTION_HANDED_OVER,
  OPTION_IMMEDIATE,
  OPTION_WAIT,
  OPTION_WAIT_FOR_COMMIT,
  OPTION_WITHOUT_QUORUM,
  SHOWN,
  TICKET,
  TICKET_MESSAGE_BYTES,
  TRAILER_BYTES,
  VALUE_FIELD_BYTES,
  viewOf,
  OPT_ENCRYPTED,
  OPT_KEEP_OPEN,
  OPT_WANTS_ENCRYPTED,
  OPTION_SUCCESSOR,
  OPTION_UNLESS_REVOKED,
} from './byte-layout.ts';
import type {
  AnswerReason,
  ClientAnswer,
  ClientOptions,
  ClientRequest,
  ResultCode,
  RingMessage,
  SentAt,
  SenderInfo,
} from './message.ts';
import { bytesOfText, writeText } from './text-field.ts';

/** The fields of a header that do not follow from the message's size and the key. */
interface Content {
  readonly from: MemberId;
  readonly command: number;
  readonly request: number;
  readonly options: number;
  readonly reason: number;
  readonly result: number;
  /** Bits of `opts`, without the one for authentication. */
  readonly marks: number;
}

/** Fields that are 0 in most messages. */
export const plain = { request: 0, options: 0, reason: 0, result: 0, marks: 0 } as const;

export interface Sender {
  readonly from: MemberId;
  readonly sentAt: SentAt;
  /** null: no authentication. */
  readonly key: AuthKey | null;
}

/** Makes a datagram of 124 bytes, or of 152 with a key, plus its handover block. The ticket name must have at most 63 bytes. */
export function encodeRingMessage(
  message: RingMessage,
  sentAt: SentAt,
  key: AuthKey | null,
): Uint8Array {
  const content: Content = {
    from: message.from,
    command: ringCommands.codeOf(message.command),
    request: message.request === null ? 0 : ringCommands.codeOf(message.request),
    options: message.options,
    reason: reasons.codeOf(message.reason),
    result: resultCodes.codeOf(message.result),
    marks: marksOf(message),
  };
  const { handover } = message;
  const sizeBytes = TICKET_MESSAGE_BYTES + (handover === undefined ? 0 : handoverBytes(handover));
  return assemble(sizeBytes, content, { sentAt, key }, (bytes) => {
    writeTicket(bytes, message);
    if (handover !== undefined) writeHandover(bytes, handover);
    if (message.senderInfo !== null) writeSenderInfo(bytes, message.senderInfo);
  });
}

/** Left out where the ticket's name, with its NUL, reaches into that place. */
function writeSenderInfo(bytes: Uint8Array, { list, otherList, start, run }: SenderInfo): void {
  if (bytes[SHOWN.list - 1] !== 0) return;
  const view = viewOf(bytes);
  view.setUint32(SHOWN.list, list);
  view.setUint32(SHOWN.otherList, otherList);
  view.setUint32(SHOWN.start, start);
  view.setUint32(SHOWN.run, run);
}

const marksOf = ({ isMarked, leaseUnit, handover }: RingMessage): number =>
  isMarked
    ? OPT_MARKED |
      (leaseUnit === 'ms' ? OPT_MILLISECONDS : 0) |
      (handover === undefined ? 0 : OPT_HANDOVER)
    : 0;

/**
 * Makes a client's request. Names and values must fit their fields (`fitsName`, `fitsValue`).
 *
 * Differs from booth: without authentication, booth's client sends 28 extra zero bytes after list, peers, attr-get and
 * attr-list requests; geobooth does not.
 */
export function encodeRequest(
  request: ClientRequest,
  sentAt: SentAt,
  key: AuthKey | null,
  keepsOpen = false,
): Uint8Array {
  const wish = key === null ? 0 : OPT_WANTS_ENCRYPTED;
  if (request.command === 'keeper') {
    const content = {
      ...plain,
      from: request.from,
      command: clientCommands.codeOf('report'),
      reason: KEEPER_REQUEST,
      marks: wish,
    };
    return withCoveredText(request, content, { sentAt, key });
  }
  if (isExtended(request)) {
    const { from, ticket } = request;
    return encodeRequest({ from, ticket, ...asAttribute(request) }, sentAt, key);
  }
  const content: Content = {
    ...plain,
    from: request.from,
    ...(request.command === 'report-changed'
      ? { command: clientCommands.codeOf('report'), reason: REPORT_CHANGED }
      : { command: clientCommands.codeOf(request.command) }),
    marks: (keepsOpen ? OPT_KEEP_OPEN : 0) | (request.command === 'report' ? wish : 0),
    options: optionsIn(request),
  };
  const sizeBytes = 'attribute' in request ? ATTRIBUTE_MESSAGE_BYTES : TICKET_MESSAGE_BYTES;
  return assemble(sizeBytes, content, { sentAt, key }, (bytes) => {
    if ('ticket' in request) writeName(bytes, TICKET.name, request.ticket);
    if ('options' in request)
      viewOf(bytes).setUint32(TICKET.leader, request.options.successor ?? 0);
    if ('attribute' in request) {
      writeName(bytes, ATTRIBUTE.name, request.attribute);
      const field = { offset: ATTRIBUTE.value, sizeBytes: VALUE_FIELD_BYTES };
      writeText(bytes, field, request.value);
    }
  });
}

/**
 * Makes a server's answer. In booth's text answers, the HMAC follows the header and covers only that, not the text
 * (docs/protocol.md#answers-to-clients); changing this would break compatibility. In a report, which only geobooth has,
 * the HMAC covers everything.
 */
export function encodeAnswer(answer: ClientAnswer, sender: Sender): Uint8Array {
  const { from } = sender;
  switch (answer.form) {
    case 'header':
      return assemble(HEADER_BYTES, resultContent(from, answer), sender);
    case 'ticket':
      return assemble(TICKET_MESSAGE_BYTES, resultContent(from, answer), sender, (bytes) => {
        writeTicket(bytes, answer);
      });
    case 'text': {
      const content = { ...plain, from, command: answerCommands.codeOf(answer.command) };
      return answer.command === 'report'
        ? withCoveredText(answer, content, sender)
        : assemble(HEADER_BYTES, content, { ...sender, text: bytesOfText(answer.text) });
    }
    default:
      return unreachable(answer);
  }
}

function withCoveredText(
  { text, isEncrypted = false }: { readonly text: string; readonly isEncrypted?: boolean },
  content: Content,
  { sentAt, key }: Omit<Sender, 'from'>,
): Uint8Array {
  const [payload, mark] =
    isEncrypted && key !== null
      ? [encryptText(bytesOfText(text), key, sentAt), OPT_ENCRYPTED]
      : [bytesOfText(text), 0];
  const marked = { ...content, marks: content.marks | mark };
  return assemble(HEADER_BYTES + payload.length, marked, { sentAt, key }, (bytes) =>
    bytes.set(payload, HEADER_BYTES),
  );
}

const resultContent = (
  from: MemberId,
  { result, reason }: { readonly result: ResultCode; readonly reason?: AnswerReason },
): Content => ({
  ...plain,
  from,
  command: answerCommands.codeOf('result'),
  reason: reasons.codeOf(reason ?? 'none'),
  result: resultCodes.codeOf(result),
});

/** Puts together header, payload, trailer (only with a key) and text (if any). */
export function assemble(
  coveredBytes: number,
  content: Content,
  envelope: { readonly sentAt: SentAt; readonly key: AuthKey | null; readonly text?: Uint8Array },
  writePayload?: (bytes: Uint8Array) => void,
): Uint8Array {
  const { key, text } = envelope;
  const textOffset = coveredBytes + (key === null ? 0 : TRAILER_BYTES);
  const bytes = new Uint8Array(textOffset + (text?.length ?? 0));
  const { marks, ...fields } = content;
  writeHeader(bytes, {
    opts: (key === null ? 0 : OPT_AUTHENTICATED) | marks,
    sentAt: key === null ? { secs: 0, usecs: 0 } : envelope.sentAt,
    length: bytes.length,
    ...fields,
  });
  writePayload?.(bytes);
  if (key !== null) sign(bytes, key, coveredBytes);
  if (text !== undefined) bytes.set(text, textOffset);
  return bytes;
}

function writeTicket(
  bytes: Uint8Array,
  payload: {
    readonly ticket: string;
    readonly leader: MemberId | null;
    readonly term: number;
    readonly validFor: number;
  },
): void {
  const view = viewOf(bytes);
  writeName(bytes, TICKET.name, payload.ticket);
  view.setUint32(TICKET.leader, payload.leader ?? NO_MEMBER_ON_WIRE);
  view.setUint32(TICKET.term, payload.term);
  view.setUint32(TICKET.validFor, payload.validFor);
}

function writeName(bytes: Uint8Array, offset: number, name: string): void {
  writeText(bytes, { offset, sizeBytes: NAME_FIELD_BYTES }, name);
}

const optionsIn = (request: ClientRequest): number =>
  request.command === 'report'
    ? (request.historyFrom ?? 0)
    : 'options' in request
      ? optionBits(request.options)
      : 0;

const optionBits = (options: ClientOptions): number =>
  (options.isImmediate ? OPTION_IMMEDIATE : 0) |
  (options.isWithoutQuorum === true ? OPTION_WITHOUT_QUORUM : 0) |
  (options.isUnlessRevoked === true ? OPTION_UNLESS_REVOKED : 0) |
  (options.successor === undefined ? 0 : OPTION_SUCCESSOR) |
  (options.isWaiting ? OPTION_WAIT : 0) |
  (options.isWaitingForCommit ? OPTION_WAIT_FOR_COMMIT : 0) |
  (options.isHandedOver === true ? OPTION_HANDED_OVER : 0);
