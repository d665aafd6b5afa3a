/**
 * Decides which lease rules a Pacemaker cluster needs: they stop the resources of a ticket if nobody renews it (R14).
 * The rules are written with the ticket, checked while it is held, and deleted afterwards.
 */
import { after, earlier, msBetween } from '../../core/base/instant.ts';
import { leaseAttributeOf, leaseRulesOf } from '../../core/cluster/cib/edit/lease-end.ts';
import { element, type XmlElement } from '../../core/cluster/xml/element.ts';
import type { TicketCommit } from '../../core/ring/member/ports.ts';
import type { LeaseEnds, Removal, StoredTickets, TicketWrite } from './cibadmin-tickets.ts';
import { leaseRules, rulesNotIn } from './lease-rule.ts';
import { type ClusterNode, leaseDate, missingReferences } from './node-lease.ts';
import { isGrantedThere, ticketIn } from './state.ts';
import type { Turn } from './turn.ts';

/** The rules end the lease this much early: dates are rounded to seconds, and Pacemaker reacts up to 1 s late. */
const EARLY_MS = 2000;

/** Dates lose their milliseconds: an earlier one could stop resources before a renewal that is in time (R19). */
const ROUNDING_MS = 999;

/** When the resources must begin to stop, in milliseconds since the epoch. */
export function leaseEndOf({ moment }: Turn, { leaseUntil, stopAt }: TicketCommit): number {
  const until = leaseUntil ?? moment.now;
  const end = earlier(after(until, -EARLY_MS), after(stopAt ?? until, ROUNDING_MS));
  return moment.epochMs + msBetween(moment.now, end);
}

const constraintsOf = ({ byLease }: StoredTickets, ticket: string): XmlElement =>
  byLease.get(leaseAttributeOf(ticket)) ?? element('constraints');

/** The rules that the cluster needs while the ticket is held like this; none if nothing is tied to it. */
export function rulesFor(turn: Turn, change: TicketCommit): readonly XmlElement[] {
  const { stored, isLeaseEnforced, isStatusGuarded } = turn.state;
  if (change.leaseUntil === null || stored === null || !isLeaseEnforced) return [];
  const end = isStatusGuarded ? leaseEndOf(turn, change) : null;
  return leaseRules(constraintsOf(stored, change.ticket), change.ticket, end);
}

/**
 * The tickets whose leases all nodes need in the same change: the cluster places the resources when it sees the grant.
 */
export const newlyLeased = (turn: Turn, writes: readonly TicketWrite[]): readonly string[] =>
  turn.state.isStatusGuarded
    ? []
    : writes.flatMap(({ change, isDecided }) => {
        const isFirstLease =
          isDecided || ticketIn(turn.state, change.ticket).held?.leaseUntil === null;
        return isFirstLease && rulesFor(turn, change).length > 0 ? change.ticket : [];
      });

/** The rules and lease ends to be written with these tickets. */
export function leaseEndsFor(
  turn: Turn,
  writes: readonly TicketWrite[],
  nodes: readonly ClusterNode[],
): LeaseEnds {
  const ruled = writes.flatMap(({ change }) => {
    const rules = rulesFor(turn, change);
    return rules.length === 0 ? [] : [{ change, rules }];
  });
  const dates = ruled.map(({ change }) => leaseDate(change.ticket, leaseEndOf(turn, change)));
  return {
    rules: ruled.flatMap(({ rules }) => rules),
    status: turn.state.isStatusGuarded
      ? []
      : [...dates, ...missingReferences(nodes, newlyLeased(turn, writes))],
  };
}

const wantedRules = (turn: Turn, ticket: string): readonly XmlElement[] => {
  const { held } = ticketIn(turn.state, ticket);
  return held === null ? [] : rulesFor(turn, held);
};

export const rulesInForce = ({ state }: Turn, ticket: string): readonly XmlElement[] =>
  state.stored === null ? [] : leaseRulesOf(constraintsOf(state.stored, ticket), ticket);

export const needsRules = (turn: Turn, ticket: string): boolean =>
  wantedRules(turn, ticket).length > 0;

/** Whether the cluster has all rules that the ticket needs. */
export const areRulesInForce = (turn: Turn, ticket: string): boolean =>
  rulesNotIn(wantedRules(turn, ticket), rulesInForce(turn, ticket)).length === 0;

/** The rules of a ticket that is no longer held, and of resources that are no longer tied to it. */
export function outdatedRules(turn: Turn, ticket: string): readonly Removal[] {
  const isHeld = ticketIn(turn.state, ticket).held !== null;
  const isGranted = isGrantedThere(turn.state, ticket);
  // After a start the daemon holds no ticket yet, but resources may run, and only these rules would stop them.
  if (!isHeld && isGranted && turn.state.isLeaseEnforced) return [];
  const rules = rulesNotIn(rulesInForce(turn, ticket), wantedRules(turn, ticket));
  return [isHeld || isGranted ? { rules } : { rules, unlessGranted: ticket }];
}
