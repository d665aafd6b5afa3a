/** Runs the state machine of a ticket with the time, the configuration and the peers of this member. */
import { earliest, type Instant } from '../../base/instant.ts';
import type { SomeMembers, TicketContext } from '../ticket/turn.ts';
import { handoverOf } from '../ticket/gate.ts';
import type { TicketInput } from '../ticket/input.ts';
import { COMMIT_MARGIN_MAX, COMMIT_MARGIN_MS_MIN } from '../ticket/lease-times.ts';
import { step } from '../ticket/step.ts';
import { marginOf } from './capacity.ts';
import type { MemberEffect } from './effect.ts';
import { followChange, watchLists } from './member-list-change.ts';
import { knowsLists, addedBy, NOTHING_TOLD, type ListProgress } from './member-list.ts';
import type { Member, Moment, Recollection, TicketSlot } from './model.ts';
import type { Peer } from './peer.ts';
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
    ...(member.lists.isAccepted === true ? endChangeInTickets(member, moment, null) : []),
    ...watchLists(member, moment),
  ];
}

/** Starts one ticket from its records in the journal and the cluster. */
export function startTicket(
  member: Member,
  moment: Moment,
  name: string,
  {
    tickets,
    isSameBoot,
    isMemoryComplete,
    provenTickets,
    cluster,
  }: Omit<Recollection, 'lastStart' | 'lists'>,
): readonly MemberEffect[] {
  const stored = cluster?.get(name) ?? null;
  for (const [attribute, value] of stored?.attributes ?? [])
    member.tickets.get(name)?.attributes.set(attribute, { value, setEpochMs: null });
  return stepTicket(member, moment, name, {
    kind: 'start',
    durable: tickets.get(name) ?? null,
    isSameBoot,
    isMemoryComplete: isMemoryComplete || provenTickets?.has(name) === true,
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
  const isRenewed = before?.longestMs !== stops.longestMs || before.cannotStop !== stops.cannotStop;
  return stepTicket(member, moment, name, { kind: isRenewed ? 'reconfigured' : 'wake' });
}

/** Sets the tickets for which this site lets others come first, which moves their planned elections. */
export function noteYielded(
  member: Member,
  moment: Moment,
  yielded: ReadonlySet<string>,
): readonly MemberEffect[] {
  const before = member.yielded;
  member.yielded = yielded;
  return [...member.tickets.keys()]
    .filter((name) => before.has(name) !== yielded.has(name))
    .flatMap((name) => stepTicket(member, moment, name, { kind: 'wake' }));
}

/** Runs every ticket whose next deadline has passed. */
export function onAlarm(member: Member, moment: Moment): readonly MemberEffect[] {
  const effects: MemberEffect[] = [];
  if ((member.firstWakeAt ?? Infinity) <= moment.now) {
    const slots = [...member.tickets.values()];
    for (const { config, wakeAt } of slots) {
      if (wakeAt !== null && wakeAt <= moment.now)
        effects.push(...stepTicket(member, moment, config.name, { kind: 'wake' }));
    }
    member.firstWakeAt = earliest(slots.map(({ wakeAt }) => wakeAt));
  }
  const { listProgress: progress, lists } = member;
  const ofChange = followChange(member, moment);
  // The tickets come first, so that the journal never has the end of the change without what follows from it.
  if (lists.isChanging && !member.lists.isChanging)
    effects.push(...endChangeInTickets(member, moment, progress));
  return [...effects, ...ofChange];
}

/** Gives each ticket what the members that follow the change have reported (R18, R26). */
function endChangeInTickets(
  member: Member,
  moment: Moment,
  progress: ListProgress | null,
): readonly MemberEffect[] {
  const former = (member.lists.former ?? []).map(({ id }) => id);
  const added = addedBy(member.lists);
  return [...member.tickets.keys()].flatMap((name) => {
    const { unsure, ...told } = progress?.told.get(name) ?? NOTHING_TOLD;
    const heard = former.filter(
      (id) => progress?.follow.get(id)?.has(name) === true && !unsure.includes(id),
    );
    return stepTicket(member, moment, name, {
      kind: 'ring-changed',
      ...told,
      former,
      added,
      heard,
    });
  });
}

/** When `onAlarm` has to run next; null: no deadline. */
export const nextAlarm = (member: Member): Instant | null =>
  earliest([member.listProgress?.askAt ?? null, member.firstWakeAt]);

/** Gives one input to one ticket, and returns its effects with names and units filled in. */
export function stepTicket(
  member: Member,
  moment: Moment,
  name: string,
  input: TicketInput,
): readonly MemberEffect[] {
  const slot = member.tickets.get(name);
  if (slot === undefined) return [];
  const context = contextOf(member, moment, slot);
  const result = step(slot.state, input, context);
  slot.state = result.state;
  member.firstWakeAt = earliest([member.firstWakeAt, result.wakeAt]);
  slot.wakeAt = result.wakeAt;
  const isSending =
    slot.config.mode === 'automatic' && result.effects.some(({ kind }) => kind === 'send');
  const handover = isSending ? handoverOf(result.state, context) : null;
  return result.effects.flatMap((effect) => translate({ member, moment, slot }, effect, handover));
}

/** Most steps ask about no peer, so no set is made. */
const peersWith = ({ peers }: Member, isOne: (peer: Peer) => boolean): SomeMembers => ({
  has: (id) => {
    const peer = peers.get(id);
    return peer !== undefined && isOne(peer);
  },
});

/** R18: the peer counts on other members than this one does. */
export const isOutsider = ({ counted }: Member, { senderInfo }: Peer): boolean =>
  counted.digests.length > 0 && !knowsLists(counted, senderInfo);

export function contextOf(
  member: Member,
  { now, epochMs }: Moment,
  slot: TicketSlot,
): TicketContext {
  const { setup, counted } = member;
  return {
    now,
    epochMs,
    random: setup.random,
    config: slot.config,
    self: setup.self,
    members: counted.members,
    lists: counted.lists,
    outsiders: peersWith(member, (peer) => isOutsider(member, peer)),
    markedPeers: peersWith(member, ({ isMarked }) => isMarked),
    isJournalUsable: member.journalFailure === null,
    attributes: { get: (name) => slot.attributes.get(name)?.value },
    commitMarginMs: commitMarginOf(member, slot),
    remindedTickets: slot.state.silent === null ? 0 : remindedTickets(member),
    ticketCount: member.tickets.size,
    stops: stopsOf(member, slot.config.name),
    unfit: member.unfit,
    isBusy: member.isBusy,
    isYielding: member.yielded.has(slot.config.name),
    isGuarded: member.isGuarded,
  };
}

/** A slow disk must not use up a short lease. A guarded site stops its resources before it has written the revoke. */
const commitMarginOf = (member: Member, { config }: TicketSlot): number =>
  member.isGuarded && config.shortLeaseMs !== undefined
    ? COMMIT_MARGIN_MS_MIN
    : Math.min(marginOf(member), config.expireMs * COMMIT_MARGIN_MAX);

const NOTHING_TO_STOP: TicketStops = { longestMs: 0, isIdle: false };

/** null: the cluster has not reported them yet. */
export const stopsOf = ({ stops, hasCluster }: Member, ticket: string): TicketStops | null =>
  stops.get(ticket) ?? (hasCluster ? null : NOTHING_TO_STOP);

const remindedTickets = ({ tickets }: Member): number =>
  [...tickets.values()].filter(({ state }) => state.silent !== null).length;
