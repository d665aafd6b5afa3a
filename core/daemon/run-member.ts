/**
 * Runs a member: passes inputs from the ports to it, performs its effects in order, and returns their
 * outcomes as new inputs. All decisions are made in `ring/member`. The daemon and the simulator use this
 * same loop with different ports.
 */
import { msBetween } from '../base/instant.ts';
import type { MemberEffect } from '../ring/member/effect.ts';
import {
  onAttributeStored,
  onClientRequest,
  type StoredAttribute,
} from '../ring/member/client-requests.ts';
import { beginWrite, endWrite, forgetWrites } from '../ring/member/journal-writes.ts';
import { noteFlush } from '../ring/member/flush-times.ts';
import {
  createMember,
  type MemberSetup,
  type Moment,
  type Recollection,
} from '../ring/member/model.ts';
import type {
  CommitOutcome,
  Defer,
  JournalEntry,
  LogEvent,
  MemberPorts,
  TicketCommit,
} from '../ring/member/ports.ts';
import { marginAfterCommit } from '../ring/member/commit-margin.ts';
import { onDatagram } from '../ring/member/receive.ts';
import { bootEntry, ticketEntries, ticketEntry } from '../ring/member/journal-entry.ts';
import { takeNote } from '../ring/member/notes.ts';
import { reloadObstacles } from '../ring/member/reload.ts';
import {
  nextAlarm,
  noteYielded,
  onAlarm,
  startMember,
  stepTicket,
} from '../ring/member/run-ticket.ts';
import { runInfo } from '../ring/member/advertised-state.ts';
import { awaitLongLeases } from './before-exit.ts';
import { isNoteworthy, changeNotices, type ChangeNotices } from './change-notices.ts';
import type { MemberAccess } from './member-access.ts';
import { followPorts } from './follow-ports.ts';
import {
  answerClient,
  answerWithReport,
  sendMessage,
  type Speaker,
} from './network/send-messages.ts';
import { watchCapacity, type CapacityWatch } from './watch-capacity.ts';
import { reloadInLoop, type RunningLoop } from './reload/in-member-loop.ts';
import {
  addGate,
  createEffectQueue,
  dropHandlerRun,
  holdBack,
  isGated,
  release,
  type EffectQueue,
  type Gate,
} from './journal/effect-queue.ts';
import { giveUp, handlerExited } from './journal/dropped-effects.ts';
import { witnessesInLoop, type WitnessLoop, type Witnesses } from './witness/in-member-loop.ts';
import { isProbe } from '../ring/wire/probe.ts';
import { probeLine, type ProbeLine } from './network/probe-line.ts';

export interface RunningMember extends MemberAccess {
  readonly witnesses: Witnesses['running'];
  readonly probes: ProbeLine;
  receiveDatagram(bytes: Uint8Array): void;
  receiveRequest(connection: number, bytes: Uint8Array, address?: string): void;
  /** Entries for a new journal: everything that must survive a restart. */
  snapshot(): JournalEntry[];
  /** Ignores further inputs and drops waiting effects. */
  stop(): void;
}

const JOURNAL_RETRY_MS = 1000;

export interface RunOptions extends Pick<WitnessLoop, 'openWitness'> {
  readonly setup: MemberSetup;
  readonly ports: MemberPorts;
  readonly bootId: string | null;
  /** Calls back after this time; the simulator uses its own clock. */
  readonly defer: Defer;
  /** Called whenever the member changes, before any port is called. */
  readonly onInput?: (() => void) | undefined;
}

interface Loop extends Speaker {
  readonly options: RunOptions;
  readonly queue: EffectQueue;
  readonly commits: { readonly ticket: string; sequence: number; change: TicketCommit }[];
  /** Identifies the current handler run of each ticket. */
  readonly handlerRuns: Map<string, object>;
  readonly changes: ChangeNotices;
  isStopped: boolean;
  isRetryingJournal: boolean;
  readonly capacity: CapacityWatch;
}

/** Starts a member with what its journal and its cluster remember. */
export function runMember(options: RunOptions, recollection: Recollection): RunningMember {
  const member = createMember(options.setup, recollection.lists);
  const loop: Loop = {
    options,
    member,
    witnesses: witnessesInLoop({ ...options, member, react: (input) => react(loop, input) }),
    queue: createEffectQueue(),
    commits: [],
    handlerRuns: new Map(),
    sentAt: null,
    changes: changeNotices(),
    isStopped: false,
    isRetryingJournal: false,
    capacity: watchCapacity(member, options.ports),
  };
  const { ports } = options;
  const { bootId } = options;
  const epochMs = ports.clock.epochMs();
  member.senderInfo = { ...member.senderInfo, ...runInfo({ ...recollection, bootId, epochMs }) };
  member.isGuarded = ports.cluster?.renew !== undefined;
  member.hasCluster = ports.cluster?.onStops !== undefined;
  rememberLists(loop);
  loop.capacity.tell();
  react(loop, (moment) => startMember(member, moment, recollection));
  loop.witnesses.start();
  const inputs: Pick<RunningLoop, 'member' | 'react'> = {
    member,
    react: (input) => react(loop, input),
  };
  followPorts(ports, inputs, loop.changes);
  const probes = probeLine(member, ports);
  return {
    member,
    probes,
    changes: loop.changes,
    witnesses: loop.witnesses.running,
    receiveDatagram: (bytes) => {
      if (!isProbe(bytes)) react(loop, (moment) => onDatagram(member, moment, bytes));
      else if (!loop.isStopped) probes.receive(bytes);
    },
    receiveRequest: (connection, bytes, address) => {
      react(loop, (moment) => onClientRequest(member, moment, { connection, address }, bytes));
    },
    note: (note) => takeNote(member, ports.clock.now(), note),
    yieldTickets: (tickets) => react(loop, (moment) => noteYielded(member, moment, tickets)),
    noteSuccessors: (tickets) => ports.cluster?.noteSuccessors?.(tickets),
    obstaclesTo: (next) => reloadObstacles(member, ports.clock.now(), next),
    reload: (next, done) => {
      const { cluster } = ports;
      const { defer } = options;
      const give: RunningLoop['react'] = (input) => {
        react(loop, input);
        loop.witnesses.start();
        loop.capacity.tell();
      };
      reloadInLoop({ member, cluster, defer, react: give }, next, done);
    },
    snapshot: () => [ownEntry(loop), ...ticketEntries(member)],
    prepareExit: (done) =>
      awaitLongLeases({ ...inputs, defer: options.defer, now: () => ports.clock.now() }, done),
    stop: () => {
      loop.isStopped = true;
      loop.witnesses.stop();
      ports.clock.setAlarm(null, () => undefined);
    },
  };
}

/** Handles one input: first all overdue alarms (R6), then the input itself. */
function react(loop: Loop, input: (moment: Moment) => readonly MemberEffect[]): void {
  if (loop.isStopped) return;
  loop.options.onInput?.();
  const { clock, isBusy } = loop.options.ports;
  loop.member.isBusy = loop.member.isGuarded && isBusy?.() === true;
  const moment: Moment = { now: clock.now(), epochMs: clock.epochMs() };
  perform(loop, onAlarm(loop.member, moment));
  flushCommits(loop);
  perform(loop, input(moment));
  flushCommits(loop);
  setAlarm(loop);
}

function setAlarm(loop: Loop): void {
  loop.options.ports.clock.setAlarm(nextAlarm(loop.member), () => {
    react(loop, () => []);
  });
}

function perform(loop: Loop, effects: readonly MemberEffect[]): void {
  for (const effect of effects) {
    const { ticket } = effect;
    if (effect.kind === 'persist') persist(loop, effect);
    else if (ticket === null || !isGated(effect)) execute(loop, effect);
    else if (!holdBack(loop.queue, ticket, effect)) execute(loop, effect);
  }
  if (effects.some(isNoteworthy)) loop.changes.note();
}

function persist(loop: Loop, effect: Extract<MemberEffect, { kind: 'persist' }>): void {
  const { journal, clock } = loop.options.ports;
  const since = clock.now();
  const write = beginWrite(loop.member, effect, since);
  if (write === null) return;
  const gate: Gate = { isSettled: false, isFailed: false };
  if (write.isAwaited) addGate(loop.queue, effect.ticket, gate);
  journal.append([ticketEntry(effect.ticket, write.record)], (failure) => {
    noteFlush(loop.member, msBetween(since, clock.now()));
    if (failure === null) endWrite(loop.member, effect.ticket, write);
    if (failure === null && !write.isAwaited) return;
    gate.isSettled = true;
    gate.isFailed = failure !== null;
    if (failure !== null) loseJournal(loop, failure.message);
    react(loop, (moment) => {
      const { ready, dropped } = release(loop.queue, effect.ticket);
      for (const one of ready) execute(loop, one);
      const undone = dropped.flatMap((one) => giveUp(loop, one));
      if (failure === null) return undone;
      // Lets the ticket end requests of clients, which cannot succeed without a journal.
      return [...undone, ...stepTicket(loop.member, moment, effect.ticket, { kind: 'wake' })];
    });
  });
}

function execute(loop: Loop, effect: MemberEffect): void {
  const { ports } = loop.options;
  switch (effect.kind) {
    case 'persist':
      return persist(loop, effect);
    case 'send':
      return sendMessage(loop, effect);
    case 'commit':
      if (isNewest(loop, effect)) loop.commits.push(effect);
      return;
    case 'renew':
      loop.member.commitMarginMs = marginAfterCommit(loop.member.commitMarginMs, 0);
      return ports.cluster?.renew?.(effect.change);
    case 'run-handler':
      return startHandler(loop, effect);
    case 'stop-handler':
      loop.handlerRuns.delete(effect.ticket);
      dropHandlerRun(loop.queue, effect.ticket);
      ports.handlers.stop(effect.ticket);
      return;
    case 'answer':
      return answerClient(loop, effect);
    case 'store-attribute':
      return storeAttribute(loop, effect);
    case 'report':
    case 'keeper':
      return answerWithReport(loop, effect);
    case 'peer-changed': {
      const peer = loop.member.peers.get(effect.peer);
      return peer && loop.changes.note(peer.member);
    }
    case 'remember-lists':
      return rememberLists(loop);
    case 'event':
      ports.log.write(effect.event);
  }
}

/** Ignores the exit of a stopped handler: the ticket may already wait for the next run. */
function startHandler(loop: Loop, effect: Extract<MemberEffect, { kind: 'run-handler' }>): void {
  const { ticket, run } = effect;
  const mine = {};
  loop.handlerRuns.set(ticket, mine);
  loop.options.ports.handlers.start(run, (exit) => {
    if (loop.handlerRuns.get(ticket) !== mine) return;
    loop.handlerRuns.delete(ticket);
    react(loop, (moment) => handlerExited(loop.member, moment, ticket, exit));
  });
}

function storeAttribute(
  loop: Loop,
  effect: Extract<MemberEffect, { kind: 'store-attribute' }>,
): void {
  const { ticket, name, value, connection } = effect;
  const settle = (failure: string | null): void => {
    const stored: StoredAttribute = { connection, ticket, name, value, failure };
    react(loop, (moment) => onAttributeStored(loop.member, moment, stored));
    loop.changes.note();
  };
  const { cluster } = loop.options.ports;
  if (cluster === null)
    loop.options.defer(0, () => {
      settle(null);
    });
  else
    cluster.setAttribute({ ticket, name, value }, (failure) => {
      settle(failure?.message ?? null);
    });
}

/** Sends all commits of one input to the cluster together, so that many tickets need only one write. */
function flushCommits(loop: Loop): void {
  if (loop.commits.length === 0) return;
  const commits = loop.commits.splice(0).filter((commit) => isNewest(loop, commit));
  const { ports, defer } = loop.options;
  const since = ports.clock.now();
  const changes = commits.map(({ change }) => change);
  const sequences = new Map(commits.map(({ ticket, sequence }) => [ticket, sequence]));
  const measure = loop.capacity.measure(changes);
  const settle = (outcomes: readonly CommitOutcome[]): void => {
    const tookMs = msBetween(since, ports.clock.now());
    measure(outcomes, tookMs);
    const isRenewal = outcomes.every(({ ticket, failure }) => {
      const commit = loop.member.tickets.get(ticket)?.state.commit;
      return failure === null && commit?.failures === 0 && commit.stored === commit.wanted;
    });
    if (outcomes.some(({ isUnwritten = false }) => !isUnwritten))
      loop.member.commitMarginMs = marginAfterCommit(loop.member.commitMarginMs, tookMs);
    react(loop, (moment) =>
      outcomes.flatMap(({ ticket, failure, hasStopped = false }) => {
        const sequence = sequences.get(ticket) ?? 0;
        const detail = failure?.message ?? null;
        return stepTicket(loop.member, moment, ticket, {
          kind: 'committed',
          sequence,
          failure: detail,
          hasStopped,
        });
      }),
    );
    if (!isRenewal) loop.changes.note();
  };
  if (ports.cluster !== null) ports.cluster.commit(changes, settle);
  else
    defer(0, () => {
      settle(changes.map(({ ticket }) => ({ ticket, failure: null })));
    });
}

/** False for a grant that waited for the disk while a later revoke was already committed. */
const isNewest = (loop: Loop, { ticket, sequence }: { ticket: string; sequence: number }) =>
  loop.member.tickets.get(ticket)?.state.commit.sequence === sequence;

/** R3: without a journal the member neither votes, acknowledges nor renews; logs that once, and retries. */
function loseJournal(loop: Loop, reason: string): void {
  const { member } = loop;
  forgetWrites(member);
  if (member.journalFailure === null) {
    member.journalFailure = reason.slice(0, 500);
    tell(loop, 'error', 'journal-lost', `NOT VOTING: ${reason}`);
  }
  if (loop.isRetryingJournal) return;
  loop.isRetryingJournal = true;
  loop.options.defer(JOURNAL_RETRY_MS, () => {
    retryJournal(loop);
  });
}

function retryJournal(loop: Loop): void {
  loop.isRetryingJournal = false;
  if (loop.isStopped) return;
  loop.options.ports.journal.append(ticketEntries(loop.member), (failure) => {
    if (failure !== null) {
      loseJournal(loop, failure.message);
      return;
    }
    loop.member.journalFailure = null;
    if (!loop.member.areListsStored) rememberLists(loop);
    tell(
      loop,
      'info',
      'journal-back',
      'the journal can be written again: this member votes from now on',
    );
    react(loop, () => []);
  });
}

/** Writes whom this member counts on; nobody relies on that before it is on disk (R18). */
function rememberLists(loop: Loop): void {
  const { member, options } = loop;
  const { lists } = member;
  options.ports.journal.append([ownEntry(loop)], (failure) => {
    if (failure !== null) loseJournal(loop, failure.message);
    else if (member.lists === lists) member.areListsStored = true;
    options.onInput?.();
  });
}

const ownEntry = ({ member, options: { bootId, ports } }: Loop): JournalEntry =>
  bootEntry(bootId, ports.clock.epochMs(), member.senderInfo.start, member.lists);

function tell(loop: Loop, level: LogEvent['level'], event: string, message: string): void {
  loop.options.onInput?.();
  loop.options.ports.log.write({ level, event, message, fields: {} });
  loop.changes.note();
}
