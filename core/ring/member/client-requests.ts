/** Answers the requests of clients over TCP: lists, grants, revokes and attributes (R17). */
import { msBetween } from '../../base/instant.ts';
import type { LogEvent } from '../../base/log-event.ts';
import type { MemberId } from '../../base/address.ts';
import { decodeRequest, authFailedAnswer, unknownTicketAnswer } from '../wire/decode-request.ts';
import { judgeFreshness } from '../wire/replay-protection.ts';
import type {
  ClientAnswer,
  ClientRequest,
  RefusalReason,
  ResultCode,
  SentAt,
} from '../wire/message.ts';
import { microsecondsOf } from '../wire/sent-at.ts';
import {
  ASKED_FOR,
  attributeListText,
  CONFIRM_MEMBER,
  isMoveStandby,
  isUserName,
  judgeAttributeName,
  moveStandby,
  ticketOwnNames,
  UNFREEZE,
} from './geo-attributes.ts';
import { fullBecause } from './capacity.ts';
import { copiesDocument } from './copies-document.ts';
import { CHANGE_COPY, COPIES, REPLICA } from './copy-attributes.ts';
import { noteReplica, readCopyChange } from './copy-values.ts';
import type { AnswerEffect, MemberEffect } from './effect.ts';
import { confirmFollower } from './member-list-change.ts';
import { listText, peersText, type ListView } from './booth-list-text.ts';
import type { Member, Moment, TicketSlot } from './model.ts';
import { openWithKeys } from './key-rotation.ts';
import { stepTicket } from './run-ticket.ts';

/** At most so many grants and revokes wait for their outcome; more are refused. */
const PENDING_REQUESTS_MAX = 1024;

type GrantOrRevoke = Extract<ClientRequest, { command: 'grant' | 'revoke-request' }>;
type AttributeRequest = Extract<ClientRequest, { attribute: string }>;

interface Call {
  readonly member: Member;
  readonly moment: Moment;
  readonly connection: number;
}

/** Handles one request. A request that cannot be read gets no answer; its connection closes. */
export function onClientRequest(
  member: Member,
  moment: Moment,
  connection: number,
  bytes: Uint8Array,
): readonly MemberEffect[] {
  const call = { member, moment, connection };
  const { opened, key } = openWithKeys(member, moment.now, (one) => decodeRequest(bytes, one));
  if (key !== null) member.clientKeys.set(connection, key);
  if (!opened.ok) {
    const { reason, answer } = opened.error;
    return [...refuseClient(call, reason), finalAnswer(call, answer)];
  }
  const { request, sentAt, mac } = opened.value;
  if (mac !== null) {
    const { maxTimeSkewSecs } = member.setup.config;
    const verdict = judgeFreshness(
      member.clientFreshness,
      { sentAt, mac },
      moment.epochMs,
      maxTimeSkewSecs,
    );
    const reason = verdict ?? (mayBeForgotten(call, request, sentAt) ? 'too-old' : null);
    if (reason !== null)
      return [...refuseClient(call, reason), finalAnswer(call, authFailedAnswer)];
  }
  return serve(call, request);
}

/**
 * The packet time of a booth client may be up to 1 s behind the time of sending.
 * Another second is for clocks that differ.
 */
const BEFORE_START_MS = 2000;
const readOnly: ReadonlySet<string> = new Set([
  ...['list', 'peers', 'attr-get', 'attr-list', 'report'],
]);

/**
 * A daemon forgets at its end which requests it has seen. So that nobody can replay a recorded grant after
 * a restart, a request for a change must not be older than this daemon. It compares ages, not times, so a
 * wall clock that was set back locks no client out.
 *
 * Differs from booth: booth takes every request of the last `maxtimeskew` seconds, as often as it comes.
 */
function mayBeForgotten({ member, moment }: Call, request: ClientRequest, sentAt: SentAt): boolean {
  if (readOnly.has(request.command) || member.servesSince === null) return false;
  const ageMs = moment.epochMs - microsecondsOf(sentAt) / 1000;
  return ageMs > msBetween(member.servesSince, moment.now) + BEFORE_START_MS;
}

export interface StoredAttribute {
  readonly connection: number;
  readonly ticket: string;
  readonly name: string;
  readonly value: string | null;
  readonly failure: string | null;
}

/** The cluster has stored or removed an attribute, or failed to; the member keeps only what is stored. */
export function onAttributeStored(
  member: Member,
  moment: Moment,
  stored: StoredAttribute,
): readonly MemberEffect[] {
  const { connection, ticket, name, value, failure } = stored;
  const answer = headerAnswer(failure === null ? 'success' : 'failed');
  const done: MemberEffect = { kind: 'answer', ticket: null, connection, answer, isFinal: true };
  if (failure !== null) {
    const text = `the cluster did not store the attribute ${name}: ${failure}`;
    return [event(ticket, 'error', 'attribute-not-stored', text), done];
  }
  if (ticketOwnNames.has(name)) return [done];
  const attributes = member.tickets.get(ticket)?.attributes;
  if (value === null) attributes?.delete(name);
  else attributes?.set(name, { value, setEpochMs: moment.epochMs });
  return [done];
}

function serve(call: Call, request: ClientRequest): readonly MemberEffect[] {
  switch (request.command) {
    case 'list':
      return [textAnswer(call, 'result-list', listText(listedTickets(call), viewOf(call)))];
    case 'peers':
      return [
        textAnswer(call, 'result-list', peersText([...call.member.peers.values()], viewOf(call))),
      ];
    case 'report': {
      const { from, historyFrom = null } = request;
      noteAsking(call, from);
      return [{ kind: 'report', ticket: null, connection: call.connection, historyFrom }];
    }
    case 'grant':
    case 'revoke-request':
      return decideTicket(call, request);
    case 'attr-set':
    case 'attr-get':
    case 'attr-delete':
    case 'attr-list':
      return serveAttribute(call, request);
  }
}

function noteAsking({ member, moment }: Call, from: MemberId): void {
  const peer = member.peers.get(from);
  if (peer === undefined) return;
  peer.hasAskedForReport = true;
  peer.lastAskedEpochMs = moment.epochMs;
}

/** Returns the number of a request that waits for its outcome; null: too many wait already. */
function openRequest({ member, connection }: Call, ticket: string): number | null {
  if (member.requests.size >= PENDING_REQUESTS_MAX) return null;
  const id = member.nextRequest;
  member.nextRequest += 1;
  member.requests.set(id, { connection, ticket });
  return id;
}

function changeCopy(call: Call, { ticket, value }: AttributeRequest): readonly MemberEffect[] {
  const asked = readCopyChange(call.member, value);
  if (asked === null) return [finalAnswer(call, invalidArgument)];
  const request = openRequest(call, ticket);
  if (request === null) return [finalAnswer(call, headerAnswer('failed'))];
  return stepTicket(call.member, call.moment, ticket, { kind: 'copy', request, ...asked });
}

const takeReplica = (call: Call, slot: TicketSlot, value: string): AnswerEffect =>
  finalAnswer(
    call,
    noteReplica(call.member, slot, call.moment, value) ? headerAnswer('success') : invalidArgument,
  );

function decideTicket(call: Call, request: GrantOrRevoke): readonly MemberEffect[] {
  const { member, moment } = call;
  if (!member.tickets.has(request.ticket)) return [finalAnswer(call, unknownTicketAnswer)];
  const id = openRequest(call, request.ticket);
  if (id === null) return [finalAnswer(call, headerAnswer('failed'))];
  // A move checks the capacity beforehand, and must be able to return the ticket.
  const isExempt = request.options.isImmediate || request.options.isHandedOver === true;
  return stepTicket(
    member,
    moment,
    request.ticket,
    request.command === 'grant'
      ? {
          kind: 'grant',
          request: id,
          isForced: request.options.isImmediate,
          isWaitingForCommit: request.options.isWaitingForCommit,
          isHandedOver: request.options.isHandedOver === true,
          full: isExempt ? null : fullBecause(member),
        }
      : { kind: 'revoke', request: id },
  );
}

function serveAttribute(call: Call, request: AttributeRequest): readonly MemberEffect[] {
  const slot = call.member.tickets.get(request.ticket);
  if (slot === undefined) return [finalAnswer(call, invalidArgument)];
  const { attributes } = slot;
  const stored = attributes.get(request.attribute);
  switch (request.command) {
    case 'attr-list':
      return [
        textAnswer(call, 'attr-list', attributeListText(attributes, call.member.setup.formatTime)),
      ];
    case 'attr-get':
      if (request.attribute === COPIES)
        return [
          textAnswer(
            call,
            'attr-get',
            JSON.stringify(copiesDocument(call.member, slot, call.moment)),
          ),
        ];
      return stored === undefined
        ? [finalAnswer(call, headerAnswer('no-attribute'))]
        : [textAnswer(call, 'attr-get', `${stored.value}\n`)];
    case 'attr-set':
      return setAttribute(call, slot, request);
    case 'attr-delete':
      if (stored === undefined) return [finalAnswer(call, headerAnswer('no-attribute'))];
      return [storeAttribute(call, request, null)];
  }
}

function setAttribute(
  call: Call,
  slot: TicketSlot,
  request: AttributeRequest,
): readonly MemberEffect[] {
  const { ticket, attribute, value } = request;
  if (attribute === UNFREEZE) return unfreezeTicket(call, slot);
  if (attribute === CONFIRM_MEMBER) return confirmMember(call, value);
  if (attribute === CHANGE_COPY) return changeCopy(call, request);
  if (attribute === REPLICA) return [takeReplica(call, slot, value)];
  const { config, self } = call.member.setup;
  const isSite = self.role === 'site';
  const sender = config.members.find(({ id }) => id === request.from)?.address.text;
  if (isSite && attribute === ASKED_FOR && isUserName(value) && sender !== undefined)
    return [askedFor(ticket, value, sender), finalAnswer(call, headerAnswer('success'))];
  if (isSite && isMoveStandby(attribute, value)) {
    const what = value === moveStandby.begin ? 'must stop here' : 'may run here again';
    const text = `${ticket}: ${sender ?? 'a client that is not a member'} moves the ticket: its resources ${what}`;
    return [event(ticket, 'info', 'standby-asked', text), storeAttribute(call, request, value)];
  }
  const obstacle = isSite
    ? judgeAttributeName(attribute, slot.attributes)
    : 'an arbitrator stores no attributes; name a site with -s';
  if (obstacle !== null)
    return [
      event(ticket, 'warning', 'attribute-refused', obstacle),
      finalAnswer(call, invalidArgument),
    ];
  return [storeAttribute(call, request, value)];
}

/** Also at an arbitrator. Its client is told when the cleared state is on disk. */
function unfreezeTicket(call: Call, { state, config }: TicketSlot): readonly MemberEffect[] {
  if (state.frozen === null) return [finalAnswer(call, headerAnswer('no-attribute'))];
  const { member, moment } = call;
  return [
    ...stepTicket(member, moment, config.name, { kind: 'unfreeze' }),
    { ...finalAnswer(call, headerAnswer('success')), ticket: config.name },
  ];
}

/** Its client is told `no-attribute` if this member does not wait for that one. */
function confirmMember(call: Call, value: string): readonly MemberEffect[] {
  const effects = confirmFollower(call.member, call.moment, value);
  const result = effects.length === 0 ? 'no-attribute' : 'success';
  return [...effects, finalAnswer(call, headerAnswer(result))];
}

const askedFor = (ticket: string, user: string, member: string): MemberEffect => {
  const message = `${ticket}: ${member} will now ask for a change on behalf of ${user}`;
  const fields = { ticket, user, member };
  return { kind: 'event', ticket, event: { level: 'info', event: 'asked-for', message, fields } };
};

const storeAttribute = (
  { connection }: Call,
  { ticket, attribute }: AttributeRequest,
  value: string | null,
): MemberEffect => ({ kind: 'store-attribute', ticket, connection, name: attribute, value });

function refuseClient({ member }: Call, reason: RefusalReason): readonly MemberEffect[] {
  const count = (member.strangers.get(reason) ?? 0) + 1;
  member.strangers.set(reason, count);
  if ((count & (count - 1)) !== 0) return [];
  const text = `refused a request of a client: ${reason} (${String(count)} refused so far)`;
  return [event(null, 'warning', 'request-refused', text)];
}

const event = (
  ticket: string | null,
  level: LogEvent['level'],
  name: string,
  message: string,
): MemberEffect => ({
  kind: 'event',
  ticket,
  event: { level, event: name, message, fields: ticket === null ? {} : { ticket } },
});

const listedTickets = ({ member }: Call) => [...member.tickets.values()];

const viewOf = ({ member, moment }: Call): ListView => ({
  ...moment,
  self: member.setup.self.id,
  members: member.setup.config.members,
  formatTime: member.setup.formatTime,
});

const headerAnswer = (result: ResultCode): ClientAnswer => ({ form: 'header', result });

const invalidArgument: ClientAnswer = headerAnswer('invalid-argument');

const finalAnswer = ({ connection }: Call, answer: ClientAnswer | null): AnswerEffect => ({
  kind: 'answer',
  ticket: null,
  connection,
  answer,
  isFinal: true,
});

const textAnswer = (
  call: Call,
  command: 'result-list' | 'attr-get' | 'attr-list',
  text: string,
): AnswerEffect => finalAnswer(call, { form: 'text', command, text });
