/**
 * One member as a pure function: the shipped `step`, with its journal and its cluster. Each host has its own clock, because
 * messages carry only spans of time.
 */
import { isBlockNeeded } from '../../../core/ring/member/handover-on-wire.ts';
import { type Instant, after, earliest, instantOf } from '../../../core/base/instant.ts';
import { COMMIT_MARGIN_MS_INITIAL } from '../../../core/ring/member/commit-margin.ts';
import { declarationOf } from '../../../core/ring/ticket/declarations.ts';
import type {
  CommitEffect,
  RenewEffect,
  PersistEffect,
  TicketEffect,
} from '../../../core/ring/ticket/effect.ts';
import { assumedOverrunMs, handoverOf } from '../../../core/ring/ticket/gate.ts';
import type { PeerMessage, TicketInput } from '../../../core/ring/ticket/input.ts';
import {
  type DurableTicket,
  type TicketState,
  initialState,
} from '../../../core/ring/ticket/state.ts';
import { planWrite, type StoredAhead } from '../../../core/ring/ticket/store-ahead.ts';
import { step } from '../../../core/ring/ticket/step.ts';
import type { TicketContext, TicketStops } from '../../../core/ring/ticket/turn.ts';
import type { Handover } from '../../../core/ring/wire/handover.ts';
import { impliedHandover } from '../../../core/ring/wire/undeclared.ts';
import { msOfValidFor, validForOfMs } from '../../../core/ring/wire/valid-for.ts';
import {
  COPY_REQUESTS,
  MEMBERS,
  type Name,
  RING,
  SLOW_LOOK_MS,
  STOP_MS,
  TICKET,
  nameOfId,
  REVOKE_REQUEST,
  LISTS,
} from './bounds.ts';
import {
  type Cluster,
  type ClusterChange,
  changed,
  clusterDueAt,
  newCluster,
  settled,
  stopsOf,
} from './cluster.ts';
import { CLOCK_START_MS } from './fingerprint.ts';
import { aged, nonceOf } from './ageing.ts';
import { type StartKind, startInput } from './starts.ts';
import { asReadByOlder } from '../older-release.ts';

export interface Host {
  readonly name: Name;
  readonly now: Instant;
  readonly ticket: TicketState;
  readonly wakeAt: Instant | null;
  readonly journal: DurableTicket | null;
  /** What the daemon is writing in the background; null: nothing is stored ahead (R27). */
  readonly unwritten: StoredAhead | null;
  /** Writes in the background do not finish before the next write that an effect waits for. */
  readonly isDiskStalled: boolean;
  /** When the daemon started, while the grant in the cluster is still that of the daemon before it; else null. */
  readonly startedAt: Instant | null;
  /** Peers that the daemon has heard since its start. Only these are known to run geobooth. */
  readonly heard: readonly Name[];
  /** How many nonces the daemon has drawn at this instant. */
  readonly drawn: number;
  /** null at the arbitrator. */
  readonly cluster: Cluster | null;
  /** The last report of the cluster; null: it has not been read. */
  readonly stops: TicketStops | null;
  /** When a slow first look at the cluster ends. */
  readonly readAt: Instant | null;
  /** It reads messages as release 0.6.0 does. */
  readonly isOlder: boolean;
  /** The lists of members that it counts on (R18). */
  readonly lists: TicketContext['lists'];
}

export type Datagram = Omit<PeerMessage, 'handover'> & { readonly handover: Handover | null };

export type HostEvent =
  | { readonly kind: 'elapse'; readonly spanMs: number }
  | { readonly kind: 'receive'; readonly datagram: Datagram }
  | { readonly kind: 'start'; readonly how: StartKind }
  | { readonly kind: 'request'; readonly input: TicketInput }
  | { readonly kind: 'downgrade' | 'stall' }
  | {
      readonly kind: 'members';
      readonly lists: TicketContext['lists'];
      readonly ended?: TicketInput;
    }
  | { readonly kind: 'change'; readonly change: ClusterChange };

export interface Reaction {
  readonly host: Host;
  readonly sent: readonly { readonly to: Name; readonly datagram: Datagram }[];
  /** The last grant that the cluster has stored; null: none. */
  readonly grant: { readonly token: number; readonly isForced: boolean } | null;
  /** A quorum has stored that the other site is behind, so the service continues without it. */
  readonly isAlone: boolean;
  /** An operator has been told that the ticket is revoked. */
  readonly isRevoked: boolean;
  /** The journal or the cluster has changed. */
  readonly isNews: boolean;
}

interface Work {
  /** A copy, which `update` changes in place. */
  readonly host: Host;
  readonly sent: Reaction['sent'][number][];
  grant: Reaction['grant'];
  isAlone: boolean;
  isRevoked: boolean;
  isNews: boolean;
}

export const newHost = (name: Name): Host => ({
  name,
  now: instantOf(CLOCK_START_MS),
  ticket: initialState,
  wakeAt: null,
  journal: null,
  unwritten: null,
  isDiskStalled: false,
  startedAt: null,
  heard: [],
  drawn: 0,
  cluster: name === 'X' ? null : newCluster(STOP_MS[name]),
  stops: null,
  readAt: null,
  isOlder: false,
  lists: LISTS,
});

export const hostDueAt = ({ wakeAt, readAt, cluster, now }: Host): Instant | null =>
  earliest([wakeAt, readAt, cluster === null ? null : clusterDueAt(cluster, now)]);

export function react(host: Host, event: HostEvent): Reaction {
  const work: Work = {
    host: { ...host },
    sent: [],
    grant: null,
    isAlone: false,
    isRevoked: false,
    isNews: false,
  };
  switch (event.kind) {
    case 'elapse':
      elapse(work, event.spanMs);
      break;
    case 'receive':
      receive(work, host.isOlder ? asReadByOlder(event.datagram) : event.datagram);
      break;
    case 'members':
      update(work, { lists: event.lists });
      if (event.ended !== undefined) give(work, event.ended);
      break;
    case 'downgrade':
      update(work, { isOlder: true });
      break;
    case 'stall':
      update(work, { isDiskStalled: true });
      break;
    case 'start':
      start(work, event.how);
      break;
    case 'request':
      give(work, event.input);
      break;
    case 'change':
      if (host.cluster !== null) runCluster(work, changed(host.cluster, event.change));
  }
  return work;
}

function update(work: Work, part: Partial<Host>): void {
  Object.assign(work.host, part);
}

function elapse(work: Work, spanMs: number): void {
  const { ticket, readAt, cluster } = work.host;
  const now = after(work.host.now, spanMs);
  const isDue = (hostDueAt(work.host) ?? Infinity) <= now;
  const isRead = readAt === null || readAt <= now;
  update(work, {
    now,
    ticket: aged(ticket, spanMs),
    drawn: 0,
    readAt: isRead ? null : readAt,
  });
  if (cluster !== null && isDue) runCluster(work, cluster);
  if ((work.host.wakeAt ?? Infinity) <= now) give(work, { kind: 'wake' });
}

function start(work: Work, how: StartKind): void {
  const { now, cluster } = work.host;
  const input = startInput(work.host, how);
  update(work, {
    ticket: initialState,
    unwritten: null,
    startedAt: cluster?.stored.granted === true ? now : null,
    heard: [],
    stops: cluster === null ? { longestMs: 0, isIdle: false } : null,
    readAt: how === 'slow-look' ? after(now, SLOW_LOOK_MS) : null,
  });
  give(work, input);
  if (work.host.cluster !== null) runCluster(work, work.host.cluster);
}

function receive(work: Work, datagram: Datagram): void {
  const { heard, ticket, stops } = work.host;
  const from = nameOfId(datagram.from);
  if (!heard.includes(from)) update(work, { heard: [...heard, from] });
  const handover =
    datagram.handover ??
    impliedHandover(datagram, declarationOf(ticket.gate, datagram.from), {
      ...TICKET,
      reportsStops: true,
      stopMs: stops?.longestMs ?? 0,
      overrunMs: assumedOverrunMs(ticket.gate, { config: TICKET }),
    });
  give(work, { kind: 'message', message: { ...datagram, handover } });
}

/** Lets the cluster act, and gives its report to the ticket as `noteStops` does. */
function runCluster(work: Work, cluster: Cluster): void {
  const { now, stops: before, readAt } = work.host;
  const next = settled(cluster, now);
  work.isNews ||= next.service !== work.host.cluster?.service;
  update(work, { cluster: next });
  if (readAt !== null) return;
  const stops = stopsOf(next, now);
  const isRenewed = before?.longestMs !== stops.longestMs || before.cannotStop !== stops.cannotStop;
  if (!isRenewed && before.stopping?.until === stops.stopping?.until) return;
  work.isNews = true;
  update(work, { stops });
  give(work, { kind: isRenewed ? 'reconfigured' : 'wake' });
}

function give(work: Work, input: TicketInput): void {
  const context = contextOf(work);
  const { state, effects, wakeAt } = step(work.host.ticket, input, context);
  update(work, { ticket: state, wakeAt });
  for (const effect of effects) {
    if (effect.kind === 'send') send(work, effect, handoverOf(state, context));
    if (effect.kind === 'answer' && effect.request === COPY_REQUESTS.behind)
      work.isAlone ||= effect.result === 'success';
    if (effect.kind === 'answer' && effect.request === REVOKE_REQUEST)
      work.isRevoked ||= effect.result === 'success';
    if (effect.kind === 'persist') persist(work, effect);
  }
  // The cluster gets only the newest commit of a step.
  const commit = effects.findLast((effect) => effect.kind === 'commit');
  const renewal = effects.findLast((effect) => effect.kind === 'renew');
  if (renewal !== undefined) store(work, renewal);
  if (commit === undefined) return;
  const { sequence, ...terms } = commit;
  if (store(work, terms)) give(work, { kind: 'committed', sequence, failure: null });
}

function persist(work: Work, effect: PersistEffect): void {
  const { journal, unwritten, now, isDiskStalled } = work.host;
  const before = journal === null || unwritten === null ? [] : [journal, ...unwritten];
  const { stored, write } = planWrite(before, effect, now);
  work.isNews = true;
  if (write === null) return;
  if (isDiskStalled && !write.isAwaited) return update(work, { unwritten: stored.slice(1) });
  const left = stored.length === 0 ? null : [];
  update(work, { journal: write.record, unwritten: left, isDiskStalled: false });
}

/** False: the host has no cluster. */
function store(
  work: Work,
  { kind: _kind, ...stored }: Omit<CommitEffect, 'sequence'> | RenewEffect,
): boolean {
  const { cluster, ticket } = work.host;
  if (cluster === null) return false;
  work.isNews = true;
  if (stored.granted) {
    const isForced = work.grant?.isForced === true || ticket.grantRequest?.isForced === true;
    work.grant = { token: stored.term, isForced };
  }
  if ((stored.leaseUntil ?? Infinity) > (cluster.stored.leaseUntil ?? 0))
    update(work, { startedAt: null });
  runCluster(work, { ...cluster, stored });
  return true;
}

function send(
  work: Work,
  { to: ids, message }: Extract<TicketEffect, { kind: 'send' }>,
  block: Handover,
): void {
  const { name, heard } = work.host;
  const validForMs = msOfValidFor(validForOfMs(message.validForMs, RING.leaseUnit), RING.leaseUnit);
  const from = MEMBERS[name].id;
  const isNeeded = isBlockNeeded({ command: message.command, from, handover: block });
  for (const to of ids.map(nameOfId)) {
    // As in `messageFor`: a peer that was never heard may run booth.
    const handover = heard.includes(to) || isNeeded ? block : null;
    const datagram = { from, isMarked: true, handover, ...message, validForMs };
    work.sent.push({ to, datagram });
  }
}

const [NOBODY, NO_ATTRIBUTES] = [new Set<number>(), new Map<string, string>()];
/** A holder of so many tickets reminds a silent member once a second. The usual ten times would multiply the states. */
const REMINDED_TICKETS = 200;

function contextOf(work: Work): TicketContext {
  const { name, now, heard, stops } = work.host;
  const nextU32 = (): number => {
    update(work, { drawn: work.host.drawn + 1 });
    return nonceOf(work.host.drawn);
  };
  return {
    now,
    epochMs: 0,
    random: { next: () => 0, nextU32 },
    config: TICKET,
    self: MEMBERS[name],
    members: RING.members,
    lists: work.host.lists,
    outsiders: NOBODY,
    markedPeers: { has: (id) => heard.includes(nameOfId(id)) },
    isJournalUsable: true,
    attributes: NO_ATTRIBUTES,
    commitMarginMs: COMMIT_MARGIN_MS_INITIAL,
    remindedTickets: REMINDED_TICKETS,
    ticketCount: 1,
    stops,
    unfit: null,
    isBusy: false,
    isYielding: false,
    isGuarded: true,
  };
}
