/** Runs the state machine of a ticket with the time, the configuration and the peers of this member. */
import type { MemberId } from '../../base/address.ts';
import { earliest, type Instant } from '../../base/instant.ts';
import type { TicketContext } from '../ticket/turn.ts';
import type { TicketInput } from '../ticket/input.ts';
import { COMMIT_MARGIN_MAX } from '../ticket/lease-times.ts';
import { step } from '../ticket/step.ts';
import { marginOf } from './capacity.ts';
import type { MemberEffect } from './effect.ts';
import { followChange, watchLists } from './member-list-change.ts';
import { knowsLists } from './member-list.ts';
import type { Member, Moment, Recollection, TicketSlot } from './model.ts';
import type { TicketStops } from './ports.ts';
import { retireUnconfigured } from './removed-tickets.ts';
import { translate } from './ticket-effects.ts';

/** Starts every ticket from the journal and the cluster (R7, R8). */
export function startMember(
  member: Member,
  moment: Moment,
  recollection: Recollection,
): readonly MemberEffect[] {
  member.servesSince = member.setup.servesSince ?? moment.now;
  return [
    ...retireUnconfigured(member, moment, recollection),
    ...[...member.tickets.keys()].flatMap((name) =>
      startTicket(member, moment, name, recollection),
    ),
    ...watchLists(member, moment),
  ];
}

/** Starts one ticket from its records in the journal and the cluster. */
export function startTicket(
  member: Member,
  moment: Moment,
  name: string,
  { tickets, isSameBoot, isMemoryComplete, cluster }: Omit<Recollection, 'lastStart' | 'lists'>,
): readonly MemberEffect[] {
  const stored = cluster?.get(name) ?? null;
  for (const [attribute, value] of stored?.attributes ?? [])
    member.tickets.get(name)?.attributes.set(attribute, { value, setEpochMs: null });
  return stepTicket(member, moment, name, {
    kind: 'start',
    durable: tickets.get(name) ?? null,
    isSameBoot,
    isMemoryComplete,
    cluster: stored,
  });
}

/** The cluster here says how its resources stop. A holder renews at once, so that its lease leaves time for them (R19). */
export function noteStops(
  member: Member,
  moment: Moment,
  name: string,
  stops: TicketStops,
): readonly MemberEffect[] {
  const before = member.stops.get(name);
  member.stops.set(name, stops);
  const isRenewed = before?.longestMs !== stops.longestMs;
  return stepTicket(member, moment, name, { kind: isRenewed ? 'reconfigured' : 'wake' });
}

/** Runs every ticket whose next deadline has passed. */
export function onAlarm(member: Member, moment: Moment): readonly MemberEffect[] {
  const effects: MemberEffect[] = [];
  if ((firstWakeAt(member) ?? Infinity) <= moment.now)
    for (const [name, slot] of member.tickets) {
      if (slot.wakeAt !== null && slot.wakeAt <= moment.now)
        effects.push(...stepTicket(member, moment, name, { kind: 'wake' }));
    }
  const { listProgress: progress, lists } = member;
  effects.push(...followChange(member, moment));
  if (lists.isChanging && !member.lists.isChanging)
    for (const name of member.tickets.keys()) {
      const told = progress?.told.get(name) ?? { highestTerm: 0, revokedTerm: null };
      effects.push(...stepTicket(member, moment, name, { kind: 'ring-changed', ...told }));
    }
  return effects;
}

/** When `onAlarm` has to run next; null: no deadline. */
export const nextAlarm = (member: Member): Instant | null =>
  earliest([member.listProgress?.askAt ?? null, firstWakeAt(member)]);

/** Asked for twice with every input, so it looks at all tickets only when the first one has moved. */
function firstWakeAt(member: Member): Instant | null {
  if (member.firstWakeAt === undefined)
    member.firstWakeAt = earliest([...member.tickets.values()].map(({ wakeAt }) => wakeAt));
  return member.firstWakeAt;
}

/** Gives one input to one ticket, and returns its effects with names and units filled in. */
export function stepTicket(
  member: Member,
  moment: Moment,
  name: string,
  input: TicketInput,
): readonly MemberEffect[] {
  const slot = member.tickets.get(name);
  if (slot === undefined) return [];
  const result = step(slot.state, input, contextOf(member, moment, slot));
  slot.state = result.state;
  if (slot.wakeAt === member.firstWakeAt) member.firstWakeAt = undefined;
  else if (member.firstWakeAt !== undefined)
    member.firstWakeAt = earliest([member.firstWakeAt, result.wakeAt]);
  slot.wakeAt = result.wakeAt;
  return result.effects.flatMap((effect) => translate({ member, moment, slot }, effect));
}

const NOBODY: ReadonlySet<MemberId> = new Set();

function contextOf(member: Member, { now, epochMs }: Moment, slot: TicketSlot): TicketContext {
  const { setup, peers, counted } = member;
  return {
    now,
    epochMs,
    random: setup.random,
    config: slot.config,
    self: setup.self,
    members: counted.members,
    lists: counted.lists,
    outsiders:
      counted.digests.length === 0
        ? NOBODY
        : new Set(
            [...peers].filter(([, { shown }]) => !knowsLists(counted, shown)).map(([id]) => id),
          ),
    markedPeers: new Set([...peers].filter(([, { isMarked }]) => isMarked).map(([id]) => id)),
    isJournalUsable: member.journalFailure === null,
    stopTellers: new Set([...peers].flatMap(([id, { shown }]) => (shown === null ? [] : id))),
    attributes: new Map([...slot.attributes].map(([name, { value }]) => [name, value])),
    commitMarginMs: Math.min(marginOf(member), slot.config.expireMs * COMMIT_MARGIN_MAX),
    remindedTickets: slot.state.silent === null ? 0 : remindedTickets(member),
    ticketCount: member.tickets.size,
    longestStopMs: member.stops.get(slot.config.name)?.longestMs ?? 0,
    isIdle: member.stops.get(slot.config.name)?.isIdle === true,
    stopping: member.stops.get(slot.config.name)?.stopping ?? null,
    unfit: member.unfit,
  };
}

const remindedTickets = ({ tickets }: Member): number =>
  [...tickets.values()].filter(({ state }) => state.silent !== null).length;
