/**
 * Decodes the answers of a server, for clients. Any bytes give an answer or the reason why they
 * are refused.
 */
import type { MemberId } from '../../base/address.ts';
import { err, ok, type Result } from '../../base/problem.ts';
import { verify, type AuthKey } from './authentication.ts';
import { answerCommands, reasons, resultCodes } from './codes.ts';
import { decryptText } from './encryption.ts';
import { judgeMagicAndVersion, leaderOf, readHeader, type Header } from './header.ts';
import {
  HEADER_BYTES,
  MAX_ANSWER_BYTES,
  OPT_ENCRYPTED,
  TICKET,
  TICKET_MESSAGE_BYTES,
  TRAILER_BYTES,
  viewOf,
} from './byte-layout.ts';
import type { ClientAnswer, RefusalReason, SentAt } from './message.ts';
import { readRestText, readTicketName } from './text-field.ts';

/** An answer that is authentic, or needs no authentication. */
export interface OpenedAnswer {
  readonly answer: ClientAnswer;
  /** The member that the answer names as its sender. */
  readonly from: MemberId;
  readonly sentAt: SentAt;
  /** Hexadecimal; null without authentication. */
  readonly mac: string | null;
}

/**
 * Decodes and authenticates one whole answer from the answer stream. With a key, the answer must have a valid HMAC. The
 * HMAC does not cover the text of booth's text answers, so that text could be forged on the network. It covers all of a
 * report.
 */
export function decodeAnswer(
  bytes: Uint8Array,
  key: AuthKey | null,
): Result<OpenedAnswer, RefusalReason> {
  const form = judgeForm(bytes);
  if (form !== null) return err(form);
  const header = readHeader(bytes);
  const command = answerCommands.nameOf(header.command);
  if (command === null) return err('unknown-command');
  const isCovered = command === 'result' || command === 'report';
  const trailerBytes = key === null ? 0 : TRAILER_BYTES;
  const trailerOffset = isCovered ? bytes.length - trailerBytes : HEADER_BYTES;
  if (trailerOffset < HEADER_BYTES) return err('not-authenticated');
  const mac = key === null ? ok(null) : verify(bytes, key, trailerOffset);
  if (!mac.ok) return mac;
  const covered = bytes.subarray(0, trailerOffset);
  const sent = isCovered
    ? covered.subarray(HEADER_BYTES)
    : bytes.subarray(HEADER_BYTES + trailerBytes);
  const text = command === 'report' && header.opts & OPT_ENCRYPTED ? decryptText(sent, key) : sent;
  if (text === null) return err('bad-mac');
  const answer =
    command === 'result' ? readResult(covered, header) : readText(command, header, text);
  const { from, sentAt } = header;
  return answer.ok ? ok({ answer: answer.value, from, sentAt, mac: mac.value }) : answer;
}

function judgeForm(bytes: Uint8Array): RefusalReason | null {
  if (bytes.length < HEADER_BYTES) return 'too-short';
  if (bytes.length > MAX_ANSWER_BYTES) return 'too-long';
  const foreign = judgeMagicAndVersion(bytes);
  if (foreign !== null) return foreign;
  return readHeader(bytes).length === bytes.length ? null : 'bad-length';
}

function readText(
  command: Extract<ClientAnswer, { form: 'text' }>['command'],
  header: Header,
  text: Uint8Array,
): Result<ClientAnswer, RefusalReason> {
  if (resultCodes.nameOf(header.result) !== 'success') return err('unknown-code');
  return ok({ form: 'text', command, text: readRestText(text) });
}

/** An answer without a whole ticket payload counts as a header, because a client without a key may get a trailer. */
function readResult(covered: Uint8Array, header: Header): Result<ClientAnswer, RefusalReason> {
  const result = resultCodes.nameOf(header.result);
  if (result === null) return err('unknown-code');
  const reason = reasons.nameOf(header.reason);
  const why =
    reason === 'local-fail' ||
    reason === 'split' ||
    reason === 'reacquire' ||
    reason === 'step-down' ||
    reason === 'ticket-lost' ||
    reason === 'admin'
      ? { reason }
      : {};
  if (covered.length < TICKET_MESSAGE_BYTES) return ok({ form: 'header', result, ...why });
  const ticket = readTicketName(covered, TICKET.name);
  if (ticket === null) return err('bad-ticket-name');
  const view = viewOf(covered);
  return ok({
    form: 'ticket',
    result,
    ...why,
    ticket,
    leader: leaderOf(view.getUint32(TICKET.leader)),
    term: view.getUint32(TICKET.term),
    validFor: view.getUint32(TICKET.validFor),
  });
}
