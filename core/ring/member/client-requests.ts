/** Answers the requests of clients over TCP: lists, grants, revokes and attributes (R17). */
import { msBetween } from '../../base/instant.ts';
import { countRefusal } from '../../base/count-refusals.ts';
import type { MemberId } from '../../base/address.ts';
import {
  decodeRequest,
  authFailedAnswer,
  unknownTicketAnswer,
  type OpenedRequest,
} from '../wire/decode-request.ts';
import { judgeFreshness } from '../wire/replay-protection.ts';
import type { ClientRequest, RefusalReason, SentAt } from '../wire/message.ts';
import { microsecondsOf } from '../wire/sent-at.ts';
import {
  eventEffect,
  finalAnswer,
  headerAnswer,
  invalidArgument,
  openRequest,
  textAnswer,
  type ClientCall,
} from './client-call.ts';
import { isAllowed, recordForce } from './client-rights.ts';
import { attributeListText, judgeAttributeName, ticketOwnNames } from './geo-attributes.ts';
import { fullBecause } from './capacity.ts';
import type { MemberEffect } from './effect.ts';
import { listText, peersText, type ListView } from './booth-list-text.ts';
import type { Member, Moment, TicketSlot } from './model.ts';
import { openWithKeys } from './key-rotation.ts';
import { stepTicket } from './run-ticket.ts';
import { serveExtended } from './serve-extended.ts';
import type { Client } from './client.ts';

type GrantOrRevoke = Extract<ClientRequest, { command: 'grant' | 'revoke-request' }>;
type AttributeRequest = Extract<ClientRequest, { attribute: string }>;

/** Handles one request. A request that cannot be read gets no answer; its connection closes. */
export function onClientRequest(
  member: Member,
  moment: Moment,
  {
    connection,
    address = null,
  }: { readonly connection: number; readonly address?: string | null | undefined },
  bytes: Uint8Array,
): readonly MemberEffect[] {
  const siteKey = member.setup.key === null ? null : (member.setup.siteKey?.() ?? null);
  const { opened, key } = openWithKeys(
    member,
    moment.now,
    (one) => decodeRequest(bytes, one),
    siteKey,
  );
  const client: Client = {
    address,
    key: key === null ? 'none' : key === siteKey ? 'site' : 'ring',
    mayActForSite: siteKey === null || key === siteKey,
    wantsEncrypted: opened.ok && opened.value.wantsEncrypted === true,
  };
  const call = { member, moment, connection, client };
  if (key !== null) member.clientKeys.set(connection, key);
  if (!opened.ok) {
    const { reason, answer } = opened.error;
    return [...refuseClient(call, reason), finalAnswer(call, answer)];
  }
  const { request } = opened.value;
  const refusal =
    stalenessOf(call, opened.value) ?? (isAllowed(call, request) ? null : 'needs-site-key');
  if (refusal !== null)
    return [...refuseClient(call, refusal), finalAnswer(call, authFailedAnswer)];
  return [...recordForce(call, request), ...serve(call, request)];
}

function stalenessOf(
  call: ClientCall,
  { request, sentAt, mac }: OpenedRequest,
): RefusalReason | null {
  if (mac === null) return null;
  const { member, moment } = call;
  const { maxTimeSkewSecs } = member.setup.config;
  return (
    judgeFreshness(member.clientFreshness, { sentAt, mac }, moment.epochMs, maxTimeSkewSecs) ??
    (mayBeForgotten(call, request, sentAt) ? 'too-old' : null)
  );
}

/**
 * The packet time of a booth client may be up to 1 s behind the time of sending.
 * Another second is for clocks that differ.
 */
const BEFORE_START_MS = 2000;
const readOnly: ReadonlySet<string> = new Set([
  ...[
    'list',
    'peers',
    'attr-get',
    'attr-list',
    'report',
    'report-changed',
    'read-copies',
    'keeper',
  ],
]);

/**
 * A daemon forgets at its end which requests it has seen. So that nobody can replay a recorded grant after
 * a restart, a request for a change must not be older than this daemon. It compares ages, not times, so a
 * wall clock that was set back locks no client out.
 *
 * Differs from booth: booth takes every request of the last `maxtimeskew` seconds, as often as it comes.
 */
function mayBeForgotten(
  { member, moment }: ClientCall,
  request: ClientRequest,
  sentAt: SentAt,
): boolean {
  return (
    !readOnly.has(request.command) &&
    microsecondsOf(sentAt) / 1000 < acceptsFromEpochMs(member, moment)
  );
}

/** A member dates its request for a change by the receiver's clock if that is ahead, or a restart there would make it look like a replay. */
export const requestLeadMs = (
  { peers }: Member,
  to: MemberId,
  command: ClientRequest['command'],
): number => (readOnly.has(command) ? 0 : (peers.get(to)?.aheadMs ?? 0));

export const acceptsFromEpochMs = ({ servesSince }: Member, { now, epochMs }: Moment): number =>
  servesSince === null ? 0 : epochMs - msBetween(servesSince, now) - BEFORE_START_MS;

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
    return [eventEffect(ticket, 'error', 'attribute-not-stored', text), done];
  }
  if (ticketOwnNames.has(name)) return [done];
  const attributes = member.tickets.get(ticket)?.attributes;
  if (value === null) attributes?.delete(name);
  else attributes?.set(name, { value, setEpochMs: moment.epochMs });
  return [done];
}

function serve(call: ClientCall, request: ClientRequest): readonly MemberEffect[] {
  const { member, connection, client } = call;
  switch (request.command) {
    case 'list':
      return [textAnswer(call, 'result-list', listText(listedTickets(call), viewOf(call)))];
    case 'peers':
      return [textAnswer(call, 'result-list', peersText([...member.peers.values()], viewOf(call)))];
    case 'report': {
      const { from, historyFrom = null } = request;
      noteAsking(call, from);
      const peer = member.peers.get(from);
      if (peer !== undefined) peer.wantsEncrypted ||= client.wantsEncrypted;
      return [{ kind: 'report', ticket: null, connection, historyFrom, client }];
    }
    case 'keeper':
      return [{ kind: 'keeper', ticket: null, connection, text: request.text, client }];
    case 'report-changed':
      noteAsking(call, request.from);
      return [
        { kind: 'peer-changed', ticket: null, peer: request.from },
        finalAnswer(call, headerAnswer('success')),
      ];
    case 'grant':
    case 'revoke-request':
      return decideTicket(call, request);
    case 'attr-set':
    case 'attr-get':
    case 'attr-delete':
    case 'attr-list':
      return serveAttribute(call, request);
    default:
      return serveExtended(call, request);
  }
}

function noteAsking({ member, moment }: ClientCall, from: MemberId): void {
  const peer = member.peers.get(from);
  if (peer === undefined) return;
  peer.hasAskedForReport = true;
  peer.lastAskedEpochMs = moment.epochMs;
}

/** Why the keeper declines to run the service, which is its first obstacle. */
const objectionOf = ({ keeper }: TicketSlot): string | undefined =>
  keeper?.report.summary.declines === true ? keeper.report.obstacles[0]?.code : undefined;

/** A site whose host differs, or whose copy is unconfirmed, can be elected, and then declines to run the service. A forced grant overrules that. */
function overrulesKeeper(slot: TicketSlot, request: GrantOrRevoke): boolean {
  const { isImmediate, isWithoutQuorum = false } = request.options;
  if (request.command !== 'grant' || !isImmediate || isWithoutQuorum) return false;
  const [{ lease, term }, code] = [slot.state, objectionOf(slot)];
  if (lease === null) return false;
  if (code === 'database-differs') slot.forcedLease = lease.since;
  else if (code === 'copy-unconfirmed') slot.waivedTerm = term;
  else return false;
  return true;
}

function decideTicket(call: ClientCall, request: GrantOrRevoke): readonly MemberEffect[] {
  const { member, moment } = call;
  const slot = member.tickets.get(request.ticket);
  if (slot === undefined) return [finalAnswer(call, unknownTicketAnswer)];
  if (overrulesKeeper(slot, request)) return [finalAnswer(call, headerAnswer('success'))];
  const id = openRequest(call, request.ticket);
  if (id === null) return [finalAnswer(call, headerAnswer('failed'))];
  // A move checks the capacity beforehand, and must be able to return the ticket.
  const isExempt = request.options.isImmediate || request.options.isHandedOver === true;
  const { term } = slot.state;
  const effects = stepTicket(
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
          isUnlessRevoked: request.options.isUnlessRevoked === true,
          isWithoutQuorum: request.options.isWithoutQuorum === true,
          full: isExempt ? null : fullBecause(member),
        }
      : { kind: 'revoke', request: id, successor: request.options.successor },
  );
  const { grantRequest, floor } = slot.state;
  // The election of a forced grant waives the floor, but a ticket that has never been served has none.
  const isFirstForced = grantRequest?.id === id && grantRequest.isForced && floor === undefined;
  if (isFirstForced && objectionOf(slot) === 'copy-unconfirmed') slot.waivedTerm = term + 1;
  return effects;
}

function serveAttribute(call: ClientCall, request: AttributeRequest): readonly MemberEffect[] {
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
  call: ClientCall,
  slot: TicketSlot,
  request: AttributeRequest,
): readonly MemberEffect[] {
  const { ticket, attribute, value } = request;
  const obstacle =
    call.member.setup.self.role === 'site'
      ? judgeAttributeName(attribute, slot.attributes)
      : 'an arbitrator stores no attributes; name a site with -s';
  if (obstacle !== null)
    return [
      eventEffect(ticket, 'warning', 'attribute-refused', obstacle),
      finalAnswer(call, invalidArgument),
    ];
  return [storeAttribute(call, request, value)];
}

const storeAttribute = (
  { connection }: ClientCall,
  { ticket, attribute }: AttributeRequest,
  value: string | null,
): MemberEffect => ({ kind: 'store-attribute', ticket, connection, name: attribute, value });

function refuseClient(
  { member, client }: ClientCall,
  reason: RefusalReason,
): readonly MemberEffect[] {
  member.strangers.set(reason, (member.strangers.get(reason) ?? 0) + 1);
  const address = client.address ?? 'an unknown address';
  const count = countRefusal(member.refusedClients, `${address} ${reason}`);
  if (count === null) return [];
  const text = `refused a request of a client at ${address}: ${reason} (${String(count)} refused so far)`;
  return [eventEffect(null, 'warning', 'request-refused', text)];
}

const listedTickets = ({ member }: ClientCall) => [...member.tickets.values()];

const viewOf = ({ member, moment }: ClientCall): ListView => ({
  ...moment,
  self: member.setup.self.id,
  members: member.setup.config.members,
  formatTime: member.setup.formatTime,
});
