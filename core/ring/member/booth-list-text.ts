/** Writes the answers to `booth list` and `booth peers`, byte for byte as booth does. */
import { type Instant, msBetween } from '../../base/instant.ts';
import type { MemberId } from '../../base/address.ts';
import type { RingMember, TicketConfig } from '../config/model.ts';
import { isAtGate, waitAtGate } from '../ticket/gate.ts';
import { isShownRevoked, manualHolder, shownHolder } from '../ticket/holders.ts';
import type { TicketState } from '../ticket/state.ts';
import { type Peer, refusalCounts } from './peer.ts';

export interface ListView {
  readonly now: Instant;
  readonly epochMs: number;
  readonly self: MemberId;
  readonly members: readonly RingMember[];
  /** `YYYY-MM-DD HH:MM:SS` in this host's local time. */
  readonly formatTime: (epochMs: number) => string;
}

export interface ListedTicket {
  readonly config: TicketConfig;
  readonly state: TicketState;
}

/** One line for each ticket, then a warning for each manual ticket that several sites claim. */
export function listText(tickets: readonly ListedTicket[], view: ListView): string {
  const lines = tickets.map((ticket) => ticketLine(ticket, view));
  const warnings = tickets
    .filter(({ config, state }) => config.mode === 'manual' && state.claims.length > 1)
    .map((ticket) => doubleGrantWarning(ticket, view));
  return [...lines, ...warnings].map((line) => `${line}\n`).join('');
}

/** Three lines for each peer. */
export function peersText(peers: readonly Peer[], view: ListView): string {
  return peers.map((peer) => peerBlock(peer, view)).join('');
}

function ticketLine({ config, state }: ListedTicket, view: ListView): string {
  const isManual = config.mode === 'manual';
  const leader = shownLeader({ config, state }, view);
  const mode = isManual ? ' [manual mode]' : '';
  const head = `ticket: ${config.name}, leader: `;
  if (leader === null) return `${head}${isShownRevoked(state) ? 'none' : 'NONE'}${mode}`;
  const expires = isManual ? 'INF' : leaseEndText(state, view);
  return `${head}${addressOf(leader, view)}, expires: ${expires}${pendingText({ config, state }, view)}${mode}`;
}

/** The holder to show. Like booth, that includes an elected leader that waits for its first acks. */
export const shownLeader = (ticket: ListedTicket, view: ShownView): MemberId | null =>
  shownHolding(ticket, view)?.id ?? null;

/** The holder to show, and the term in which it holds the ticket. */
export function shownHolding(
  { config, state }: ListedTicket,
  { self, now }: ShownView,
): { readonly id: MemberId; readonly term: number } | null {
  if (config.mode === 'automatic') return shownHolder(state, { now, self });
  return manualHolder(state);
}

type ShownView = Pick<ListView, 'self' | 'now'>;

function leaseEndText(state: TicketState, view: ListView): string {
  return timeText(shownHolder(state, view)?.until ?? view.now, view);
}

function pendingText(ticket: ListedTicket, view: ListView): string {
  const until = pendingUntil(ticket, view);
  return until === null ? '' : ` (commit pending until ${timeText(until, view)})`;
}

/** Until when this site waits at the gate; null: it does not. A wait without an end is shown as lasting for the lease. */
export function pendingUntil(
  { config, state }: ListedTicket,
  { self, members, now }: Pick<ListView, 'self' | 'members' | 'now'>,
): Instant | null {
  const wait = isAtGate(state)
    ? waitAtGate(state, { config, self: { id: self }, members, now })
    : null;
  return wait === null ? null : (wait.until ?? state.lease?.until ?? null);
}

/** Rounded to the nearest second. */
function timeText(at: Instant, view: ListView): string {
  const epochMs = view.epochMs + msBetween(view.now, at);
  return view.formatTime(Math.round(epochMs / 1000) * 1000);
}

function doubleGrantWarning({ config, state }: ListedTicket, view: ListView): string {
  const order = (id: MemberId): number => view.members.findIndex((member) => member.id === id);
  const claimants = [...state.claims].sort((a, b) => order(a) - order(b));
  const sites = claimants.map((id) => addressOf(id, view)).join(', ');
  return (
    `\nWARNING: The ticket ${config.name} is granted to multiple sites: ${sites}. ` +
    'Revoke the ticket from the faulty sites.'
  );
}

function peerBlock(peer: Peer, view: ListView): string {
  const { error, authFail, invalid } = refusalCounts(peer);
  const { member } = peer;
  return (
    `${member.role.padEnd(12)} ${member.address.text}, ` +
    `last recv: ${view.formatTime(peer.lastReceivedEpochMs)}\n` +
    `\tSent pkts:${String(peer.sent)} error:${String(peer.sendErrors)} resends:${String(peer.resends)}\n` +
    `\tRecv pkts:${String(peer.received)} error:${String(error)} ` +
    `authfail:${String(authFail)} invalid:${String(invalid)}\n\n`
  );
}

const addressOf = (id: MemberId, view: ListView): string =>
  view.members.find((member) => member.id === id)?.address.text ?? 'NONE';
