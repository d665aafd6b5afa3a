/**
 * Gives a running member a new configuration. It takes effect as a whole between two inputs, or is refused
 * as a whole with all reasons. Leases, promises and votes stay as they are.
 */
import type { Instant } from '../../base/instant.ts';
import { problem, type Problem } from '../../base/problem.ts';
import { restartReasons, ticketDifference, type TicketDifference } from '../config/difference.ts';
import type { RingConfig, TicketConfig } from '../config/model.ts';
import { withoutLostHolder } from '../ticket/freeze-on-assertion.ts';
import { COMMIT_MARGIN_MAX } from '../ticket/lease-times.ts';
import { durableOf } from '../ticket/state.ts';
import { mayBeGranted } from '../ticket/state.ts';
import type { AuthKey } from '../wire/authentication.ts';
import type { MemberEffect } from './effect.ts';
import { changeLists } from './member-list-change.ts';
import { isSameList, listProblem } from './member-list.ts';
import { holderIn } from './mode-change.ts';
import { type Member, type Moment, type TicketSlot, newSlot } from './model.ts';
import type { ClusterTicket } from './ports.ts';
import { changeKey, formerKey } from './key-rotation.ts';
import { retire } from './removed-tickets.ts';
import { startTicket, stepTicket } from './run-ticket.ts';

export interface NewConfiguration {
  readonly config: RingConfig;
  /** null: the ring runs without authentication. */
  readonly key: AuthKey | null;
}

/** Tickets that start with this configuration. Their state has to be read from the cluster first. */
export function beginningTickets(member: Member, { config }: NewConfiguration): readonly string[] {
  const { added, changed } = ticketDifference(member.setup.config, config);
  const switched = changed.filter(({ settings }) => settings.includes('mode'));
  return [...added, ...switched.map(({ ticket }) => ticket)];
}

/** All reasons why the configuration cannot take effect now; empty: it can. */
export function reloadObstacles(
  member: Member,
  now: Instant,
  { config, key }: NewConfiguration,
): readonly Problem[] {
  const before = member.setup.config;
  const { removed, changed } = ticketDifference(before, config);
  return [
    ...restartReasons(before, config),
    ...listObstacles(member, config),
    ...keyObstacles(member, now, key),
    ...removed.flatMap((name) => inUse(member, now, name, 'be removed')),
    ...changed.flatMap(({ ticket, settings }) =>
      settings.includes('mode') ? inUse(member, now, ticket, 'change its mode') : [],
    ),
    ...config.tickets.flatMap((ticket) => slowCluster(member, now, ticket)),
  ];
}

/** Puts the configuration in force, after `reloadObstacles` found none. `cluster`: its state of `beginningTickets`. */
export function reloadMember(
  member: Member,
  moment: Moment,
  next: NewConfiguration,
  cluster: ReadonlyMap<string, ClusterTicket> | null,
): readonly MemberEffect[] {
  const { config, key } = next;
  const difference = ticketDifference(member.setup.config, config);
  const beginning = beginningTickets(member, next);
  const before = member.tickets;
  for (const name of [...difference.removed, ...beginning]) {
    const slot = before.get(name);
    if (slot !== undefined) retire(member, name, durableOf(slot.state));
  }
  member.setup = { ...member.setup, config };
  const isListNew = !isSameList(member.lists.present, config.members);
  member.tickets = new Map(
    config.tickets.map((ticket): [string, TicketSlot] => {
      const slot = beginning.includes(ticket.name) ? undefined : before.get(ticket.name);
      // Renewals under other options say nothing about the new ones.
      const headroom = isChanged(difference, ticket.name) ? undefined : slot?.headroom;
      return [
        ticket.name,
        slot === undefined ? newSlot(ticket) : { ...slot, config: ticket, headroom },
      ];
    }),
  );
  return [
    ...told(difference),
    ...changeLists(member, moment, config.members),
    ...(key === null ? [] : changeKey(member, moment, key)),
    ...beginning.flatMap((name) => begin(member, moment, name, cluster)),
    ...config.tickets
      .map(({ name }) => name)
      .filter((name) => !beginning.includes(name) && (isListNew || isChanged(difference, name)))
      .flatMap((name) => stepTicket(member, moment, name, { kind: 'reconfigured' })),
  ];
}

const isChanged = ({ changed }: TicketDifference, name: string): boolean =>
  changed.some(({ ticket }) => ticket === name);

/** Starts a ticket that is new or configured again. It abstains first, as after a lost journal (R7). */
function begin(
  member: Member,
  moment: Moment,
  name: string,
  cluster: ReadonlyMap<string, ClusterTicket> | null,
): readonly MemberEffect[] {
  const retired = member.retired.get(name) ?? null;
  member.retired.delete(name);
  const durable = retired === null ? null : withoutLostHolder(retired);
  return startTicket(member, moment, name, {
    tickets: durable === null ? new Map() : new Map([[name, durable]]),
    isSameBoot: true,
    isMemoryComplete: false,
    cluster,
  });
}

/** R18: one change of the members after the other, each small enough that both lists keep in touch. */
function listObstacles({ lists, setup }: Member, { members }: RingConfig): Problem[] {
  const { id, address } = setup.self;
  const found = listProblem(lists, members);
  if (members.some((one) => one.id === id)) return found === null ? [] : [found];
  const message = `booth.conf does not name this member, ${address.text}: stop its daemon when the other members have ended the change (geo booth status)`;
  return [problem('reload-not-a-member', message)];
}

function inUse(member: Member, now: Instant, name: string, what: string): Problem[] {
  const slot = member.tickets.get(name);
  const why = slot === undefined ? null : useOf(member, now, slot);
  if (why === null) return [];
  const message = `ticket ${name} cannot ${what}: ${why}`;
  return [problem('reload-ticket-in-use', message)];
}

function useOf(member: Member, now: Instant, { state, config }: TicketSlot): string | null {
  const { self } = member.setup;
  const holder = holderIn(state, config.mode, now);
  const revoke = `revoke it first (geo revoke ${config.name})`;
  if (holder === self.id || state.role === 'leader' || state.lease !== null)
    return `this site holds it; ${revoke}`;
  if (holder !== null) {
    const found = member.setup.config.members.find(({ id }) => id === holder);
    return `${found?.address.text ?? 'another site'} holds it; ${revoke}`;
  }
  if (state.grantRequest !== null || state.revokeRequest !== null || state.isSteppingDown)
    return 'a grant or a revoke is in progress; try again when it has ended';
  if (self.role === 'site' && mayBeGranted(state))
    return 'the cluster here has not stored yet that it is revoked; try again when it has';
  return null;
}

/**
 * R6: refuses a shorter `expire` for a ticket that is held here if the cluster is known to need too long
 * for a revoke.
 */
function slowCluster(member: Member, now: Instant, after: TicketConfig): Problem[] {
  const slot = member.tickets.get(after.name);
  if (slot === undefined || slot.state.lease === null || slot.state.lease.until <= now) return [];
  const { commitMarginMs } = member;
  const isShorter = after.expireMs < slot.config.expireMs;
  if (!isShorter || commitMarginMs <= after.expireMs * COMMIT_MARGIN_MAX) return [];
  const seconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;
  const message =
    `expire = ${seconds(after.expireMs)} is too short for ticket ${after.name}, which this site holds: the cluster ` +
    `may need ${seconds(commitMarginMs)} to revoke it; set expire to at least 4 times that`;
  return [problem('reload-expire-too-short', message)];
}

/** At most two keys can be in use at the same time. */
function keyObstacles(member: Member, now: Instant, key: AuthKey | null): Problem[] {
  const { setup, peers } = member;
  const former = formerKey(member, now);
  if (key === null || setup.key === null || former === null) return [];
  if (setup.key.secret.equals(key.secret) || former.secret.equals(key.secret)) return [];
  const missing = [...peers.values()].filter(({ hasNewKey }) => !hasNewKey);
  if (missing.length === 0) return [];
  const names = missing.map((peer) => peer.member.address.text).join(', ');
  const message = `the key has changed again before ${names} used the last one; install the last key there first, or restore it here`;
  return [problem('reload-key-too-soon', message)];
}

function told({ added, removed, changed }: TicketDifference): readonly MemberEffect[] {
  const parts = [
    ...added.map((name) => `${name} added`),
    ...removed.map((name) => `${name} removed`),
    ...changed.map(({ ticket, settings }) => `${ticket}: ${settings.join(', ')}`),
  ];
  const what = parts.length === 0 ? 'no ticket changed' : parts.join('; ');
  const message = `new configuration is active: ${what}`;
  const fields = { added, removed, changed: changed.map(({ ticket }) => ticket) };
  return [
    {
      kind: 'event',
      ticket: null,
      event: { level: 'info', event: 'reloaded', message, fields },
    },
  ];
}
