/** Answers the requests that only geobooth has: those of moves, of repairs, and about the copies of the data. */
import type { MemberId } from '../../base/address.ts';
import type { CopyChange } from '../ticket/requests.ts';
import { moveStandby, type ExtendedRequest, type WantedCopy } from '../wire/extended-requests.ts';
import {
  eventEffect,
  finalAnswer,
  headerAnswer,
  invalidArgument,
  openRequest,
  textAnswer,
  type ClientCall,
} from './client-call.ts';
import { copiesDocument } from './copies-document.ts';
import type { MemberEffect } from './effect.ts';
import { confirmFollower } from './member-list-change.ts';
import type { Member, TicketSlot } from './model.ts';
import { stepTicket } from './run-ticket.ts';

type Request<Command> = Extract<ExtendedRequest, { command: Command }>;

export function serveExtended(call: ClientCall, request: ExtendedRequest): readonly MemberEffect[] {
  const { member, moment } = call;
  const slot = member.tickets.get(request.ticket);
  if (slot === undefined) return refused(call);
  switch (request.command) {
    case 'move-standby':
      return setStandby(call, slot, request);
    case 'expect-move':
      return expectMove(call, request);
    case 'name-user':
      return nameUser(call, request);
    case 'unfreeze':
      return unfreezeTicket(call, slot);
    case 'confirm-member': {
      const effects = confirmFollower(member, moment, request);
      return [
        ...effects,
        finalAnswer(call, headerAnswer(effects.length === 0 ? 'no-attribute' : 'success')),
      ];
    }
    case 'read-copies':
      return [textAnswer(call, 'attr-get', JSON.stringify(copiesDocument(member, slot, moment)))];
    case 'change-copy':
      return changeCopy(call, request);
    case 'report-replica': {
      const site = siteAt(member, request.site);
      if (site === undefined) return refused(call);
      slot.replicas.set(site, { state: request.state, lagBytes: request.lagBytes, at: moment.now });
      return [finalAnswer(call, headerAnswer('success'))];
    }
  }
}

const refused = (call: ClientCall): readonly MemberEffect[] => [finalAnswer(call, invalidArgument)];

export const siteAt = ({ counted }: Member, text: string): MemberId | undefined =>
  counted.members.find(({ role, address }) => role === 'site' && address.text === text)?.id;

const addressOf = ({ setup: { config } }: Member, from: MemberId): string | undefined =>
  config.members.find(({ id }) => id === from)?.address.text;

/** Either request ends the plan of an earlier move. Once the ticket has been passed on, the resources can no longer run here. */
function setStandby(
  call: ClientCall,
  { state }: TicketSlot,
  { from, ticket, isOn }: Request<'move-standby'>,
): readonly MemberEffect[] {
  const { member, moment, connection } = call;
  if (member.setup.self.role !== 'site') return refused(call);
  if (state.passOn?.isDone === true) return [finalAnswer(call, headerAnswer('failed'))];
  const text = `${ticket}: ${addressOf(member, from) ?? 'a client that is not a member'} moves the ticket: its resources ${isOn ? 'must stop here' : 'may run here again'}`;
  const value = isOn ? moveStandby.begin : moveStandby.end;
  return [
    ...(state.passOn === undefined
      ? []
      : stepTicket(member, moment, ticket, { kind: 'pass-on', successor: null })),
    eventEffect(ticket, 'info', 'standby-asked', text),
    { kind: 'store-attribute', ticket, connection, name: 'standby', value },
  ];
}

function expectMove(call: ClientCall, request: Request<'expect-move'>): readonly MemberEffect[] {
  const { member, moment } = call;
  const { ticket, user } = request;
  const [mover, successor] = [addressOf(member, request.from), siteAt(member, request.successor)];
  const { self } = member.setup;
  if (self.role !== 'site' || mover === undefined || successor === undefined) return refused(call);
  const message = `${ticket}: ${mover} moves the ticket to ${request.successor} on behalf of ${user}`;
  const fields = { ticket, user, member: mover, successor: request.successor };
  return [
    { kind: 'event', ticket, event: { level: 'info', event: 'move-expected', message, fields } },
    ...(successor === self.id
      ? []
      : stepTicket(member, moment, ticket, { kind: 'pass-on', successor })),
    finalAnswer(call, headerAnswer('success')),
  ];
}

function nameUser(
  call: ClientCall,
  { from, ticket, user }: Request<'name-user'>,
): readonly MemberEffect[] {
  const member = addressOf(call.member, from);
  if (call.member.setup.self.role !== 'site' || member === undefined) return refused(call);
  const message = `${ticket}: ${member} will now ask for a change on behalf of ${user}`;
  const fields = { ticket, user, member };
  return [
    { kind: 'event', ticket, event: { level: 'info', event: 'asked-for', message, fields } },
    finalAnswer(call, headerAnswer('success')),
  ];
}

function changeCopy(call: ClientCall, asked: Request<'change-copy'>): readonly MemberEffect[] {
  const { member, moment } = call;
  const { ticket, token } = asked;
  const wanted = withSiteId(member, asked.wanted);
  if (wanted === null) return refused(call);
  const request = openRequest(call, ticket);
  if (request === null) return [finalAnswer(call, headerAnswer('failed'))];
  const isUnderstood = ![...member.peers.values()].some((peer) => peer.ignoresCopies);
  return stepTicket(member, moment, ticket, { kind: 'copy', request, wanted, token, isUnderstood });
}

/** null: the address is not that of a site. */
function withSiteId(member: Member, wanted: WantedCopy): CopyChange | null {
  if (!('site' in wanted)) return wanted;
  const site = siteAt(member, wanted.site);
  return site === undefined ? null : { kind: wanted.kind, site };
}

/** Also at an arbitrator. Its client is told when the cleared state is on disk. */
function unfreezeTicket(call: ClientCall, { state, config }: TicketSlot): readonly MemberEffect[] {
  if (state.frozen === null) return [finalAnswer(call, headerAnswer('no-attribute'))];
  const { member, moment } = call;
  return [
    ...stepTicket(member, moment, config.name, { kind: 'unfreeze' }),
    { ...finalAnswer(call, headerAnswer('success')), ticket: config.name },
  ];
}
