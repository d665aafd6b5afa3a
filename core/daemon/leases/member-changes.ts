/**
 * Keeps a copy of a member up to date with little work: only the tickets that have changed are sent. The copy lacks what only
 * the member's own steps need, such as the memory against replays.
 */
import { assert } from '../../base/assert.ts';
import {
  createMember,
  type Member,
  type MemberSetup,
  type TicketSlot,
} from '../../ring/member/model.ts';
import { newPeer, type Peer } from '../../ring/member/peer.ts';
import type { TicketStops } from '../../ring/member/ports.ts';

/** The parts of the setup that cannot be sent to another thread. */
export type SetupFunctions = Pick<MemberSetup, 'siteKey' | 'random' | 'formatTime'>;
type PlainSetup = Omit<MemberSetup, keyof SetupFunctions>;

const UNSENT = ['retired', 'clientKeys', 'clientFreshness', 'refusedClients'] as const;
type Unsent = (typeof UNSENT)[number];

export interface MemberChanges {
  readonly version: number;
  /** Present the first time and after a reload. `slots` then has all tickets. */
  readonly setup?: PlainSetup;
  readonly slots: ReadonlyMap<string, SentSlot>;
  readonly peers: readonly Omit<Peer, 'freshness'>[];
  readonly rest: Omit<Member, 'setup' | 'tickets' | 'stops' | 'peers' | Unsent>;
}

interface SentSlot {
  readonly slot: Omit<TicketSlot, 'config'>;
  readonly stops: TicketStops | undefined;
}

const without = <T extends object, Name extends keyof T>(
  whole: T,
  names: readonly Name[],
): Omit<T, Name> =>
  Object.fromEntries(
    Object.entries(whole).filter(([name]) => !names.some((one) => one === name)),
  ) as Omit<T, Name>;

/** Returns the function that gives the changes since its last call. */
export function followChanges(member: Member): (version: number) => MemberChanges {
  let sentSetup: MemberSetup | null = null;
  const sentParts = new Map<string, readonly unknown[]>();
  return (version) => {
    const { setup, tickets, stops, peers, ...own } = member;
    const isNew = setup !== sentSetup;
    if (isNew) sentParts.clear();
    sentSetup = setup;
    const slots = new Map<string, SentSlot>();
    for (const [name, whole] of tickets) {
      const parts = partsOf(whole, stops.get(name));
      if (areSame(parts, sentParts.get(name))) continue;
      sentParts.set(name, parts);
      slots.set(name, { slot: without(whole, ['config']), stops: stops.get(name) });
    }
    return {
      version,
      ...(isNew ? { setup: without(setup, ['siteKey', 'random', 'formatTime']) } : {}),
      slots,
      peers: [...peers.values()].map((peer) => without(peer, ['freshness'])),
      rest: without(own, UNSENT),
    };
  };
}

/** Each of these is replaced when it changes. */
function partsOf(slot: TicketSlot, stops: TicketStops | undefined): readonly unknown[] {
  const parts: unknown[] = Object.values(slot);
  parts.push(stops);
  for (const table of [slot.attributes, slot.replicas])
    if (table.size > 0) parts.push(...table.values());
  return parts;
}

const areSame = (parts: readonly unknown[], others: readonly unknown[] = []): boolean =>
  parts.length === others.length && parts.every((part, index) => part === others[index]);

/** Changes the copy in place, so that each ticket and each peer stays the same object. `copy` is null the first time. */
export function applyChanges(
  copy: Member | null,
  { setup: plain, slots, peers, rest }: MemberChanges,
  functions: SetupFunctions,
): Member {
  const fresh = plain === undefined ? null : createMember({ ...plain, ...functions }, rest.lists);
  const member = copy ?? fresh;
  assert(member !== null, 'the first changes have the setup');
  if (fresh !== null) Object.assign(member, { setup: fresh.setup, tickets: fresh.tickets });
  Object.assign(member, rest);
  for (const [name, { slot, stops }] of slots) {
    const known = member.tickets.get(name);
    assert(known !== undefined, 'a member has the tickets of its configuration');
    for (const key of Object.keys(known))
      if (key !== 'config' && !(key in slot)) Reflect.deleteProperty(known, key);
    Object.assign(known, slot);
    if (stops === undefined) member.stops.delete(name);
    else member.stops.set(name, stops);
  }
  applyPeers(member, peers, fresh !== null);
  return member;
}

function applyPeers(member: Member, peers: MemberChanges['peers'], isReloaded: boolean): void {
  const before = new Map(member.peers);
  // A loop over the peers may be under way, and would meet one again that was deleted and added.
  for (const id of before.keys())
    if (isReloaded || peers.every((sent) => sent.member.id !== id)) member.peers.delete(id);
  for (const { member: sent, ...facts } of peers) {
    const peer = before.get(sent.id) ?? newPeer(sent);
    member.peers.set(sent.id, Object.assign(peer, facts, isReloaded ? { member: sent } : {}));
  }
}
