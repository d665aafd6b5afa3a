/**
 * All decisions of a keeper: observations and the ring's record in, actions out. The keeper process and the simulator both run this
 * function. Start reading here.
 */
import type { KeeperNote } from '../documents/notes.ts';
import type { KeeperReport } from '../../../../core/ring/member/keeper-report.ts';
import type { KeeperAction } from './actions.ts';
import { archiveKeptFiles } from './archive.ts';
import { databaseFactsOf, knownReplicas, lagAndLossOf, noteOf, takeoverMsOf } from './describe.ts';
import type { Data, KeeperFacts, RunningServer } from './facts.ts';
import {
  failureOfServer,
  findTroubles,
  findTroublesOfPrimary,
  findTroublesOfStandby,
  outageOfPrimary,
} from './health.ts';
import { findHostTroubles, objectionToHost } from './host.ts';
import { objectionToData } from './judge-data.ts';
import { unmarked, type KeeperMemory } from './memory.ts';
import { obeyOrders } from './orders.ts';
import { forgetOldFailures, noteOutcome } from './outcomes.ts';
import { pendingClients } from './poolers.ts';
import { prepareMove } from './preparation.ts';
import { keepPrimary } from './primary.ts';
import { failureOfProgress } from './progress.ts';
import { becomePrimary } from './promotion.ts';
import type { RingRecord } from './ring-record.ts';
import { lastedMs, noteStandby, standbyAt, type KeeperFinding, type KeeperRound } from './round.ts';
import { noteRepair } from './repair.ts';
import { keepDeclaredSlots } from './slots.ts';
import { stoppedNote, stoppedReport } from './stopped-keeper.ts';
import { keepStandby, replaceUnusableData, servesReads } from './standby.ts';
import {
  fetchLaterWal,
  helpOtherSites,
  isCatchingUp,
  walSourceFor,
  withTransfer,
  type WalSource,
} from './wal-transfer.ts';

export interface KeeperStep {
  readonly memory: KeeperMemory;
  readonly actions: readonly KeeperAction[];
  readonly report: KeeperReport;
  readonly note: KeeperNote;
  /** For the agent: the role that the server has reached; null: it is on its way. */
  readonly role: 'standby' | 'primary' | null;
  /** Why it must not be promoted although the site has the ticket. */
  readonly refusal: string | null;
  readonly pauseMs: number;
  readonly holdFor: string | null;
}

const PAUSE_MS = { eager: 40, busy: 500, idle: 2000 } as const;
/** A promotion fails if the ring does not support it for this long. A daemon may need the longer time to restart. */
const UNGRANTED_MS = { denied: 3000, silent: 20_000 } as const;

export function stepKeeper(before: Readonly<KeeperMemory>, facts: KeeperFacts): KeeperStep {
  const round: KeeperRound = {
    memory: { ...before, sinceMs: {}, walRequest: null },
    sinceBeforeMs: before.sinceMs,
    actions: [],
    obstacles: [],
    warnings: [],
    isEager: false,
    holdFor: null,
    ...facts,
  };
  const { memory } = round;
  remember(round);
  const verdict = verdictOn(round);
  const { objection, refusal, isFinal } = verdict;
  if (objection !== null) round.obstacles.push(objection);
  if ('wal' in facts.data && facts.data.loss)
    round.warnings.push({ code: 'commits-lost', message: facts.data.loss.message });
  obeyOrders(round);
  helpOtherSites(round, objection);
  if (round.intent === 'stopped') return stoppedStep(round);
  const stall = keepServer(round, verdict);
  keepDeclaredSlots(round);
  findTroubles(round);
  findHostTroubles(round);
  const report = reportOf(round, isFinal ? refusal : null, stall);
  if (isFinal) report.summary.wouldDecline = true;
  return {
    memory,
    actions: round.actions,
    report,
    note: noteOf(round),
    role: reachedRole(round),
    holdFor: round.holdFor,
    refusal,
    pauseMs: PAUSE_MS[paceOf(round, before)],
  };
}

const stoppedStep = (round: KeeperRound): KeeperStep => ({
  memory: round.memory,
  actions: round.actions,
  report: stoppedReport(round),
  note: stoppedNote(round),
  role: 'standby',
  holdFor: null,
  refusal: null,
  pauseMs: PAUSE_MS.idle,
});

/** The end of the WAL of a standby that streams must be that of a whole record if a decision depends on it. */
export const needsExactWal = ({
  ring,
  outcomes,
  intent,
}: Pick<KeeperFacts, 'ring' | 'outcomes' | 'intent'>): boolean =>
  intent !== 'standby' ||
  ring?.holder?.note?.question !== undefined ||
  outcomes.some(({ upstream }) => upstream !== undefined);

/** The end of an action ends the pause, and frequent steps would only take the processor from that action. */
function paceOf(round: KeeperRound, before: Readonly<KeeperMemory>): keyof typeof PAUSE_MS {
  if (round.isEager) return round.memory.running.main === undefined ? 'eager' : 'busy';
  return isIdle(round, before) ? 'idle' : 'busy';
}

/** Clients that have written lately are likely to write again, and would wait for a lost standby. */
const QUIET_MS = 10_000;

/** News of the ring and of the other keepers ends any pause. */
function isIdle(round: KeeperRound, before: Readonly<KeeperMemory>): boolean {
  const { server, memory, ring } = round;
  if (ring?.move || memory.order !== null) return false;
  if (server?.role !== 'primary') return server?.isStreaming !== false;
  return (
    memory.confirmedLsn === before.confirmedLsn &&
    server.session?.hasWaiters === false &&
    lastedMs(round, 'quiet') >= QUIET_MS
  );
}

function remember(round: KeeperRound): void {
  const { outcomes, ring, server, data, memory } = round;
  for (const outcome of outcomes) {
    noteOutcome(round, outcome);
    noteRepair(round, outcome);
  }
  forgetOldFailures(round);
  if (ring !== null) followRing(round, ring);
  if (server !== null) noteServer(round, server);
  if (server === null && 'wal' in data) memory.hasStoppedCleanly ||= data.isCleanPrimary;
}

function followRing(round: KeeperRound, { token, others }: RingRecord): void {
  const { memory } = round;
  if (token !== null && token !== memory.token)
    [memory.token, memory.promotion, memory.standbys] = [token, null, {}];
  for (const { address, isBehind } of others)
    if (!isBehind && standbyAt(round, address).isMarked)
      noteStandby(round, address, { ...unmarked, isTainted: true });
}

function noteServer({ memory }: KeeperRound, { role, isStreaming }: RunningServer): void {
  if (role === 'primary' || isStreaming) memory.hasStoppedCleanly = false;
  if (memory.running.main === undefined) memory.expectsServer = true;
  if (role !== 'primary') return;
  [memory.isUnproven, memory.promotion, memory.followProblem] = [false, null, null];
  memory.repair = null;
  memory.failures = { ...memory.failures, 'ask-primary': undefined };
}

interface Verdict {
  /** Why the data here must not be promoted. */
  readonly objection: KeeperFinding | null;
  /** There is an objection, and it is not about to end. */
  readonly isFinal: boolean;
  /** The objection, if this site holds the ticket and has no primary. */
  readonly refusal: string | null;
  readonly source: WalSource | undefined;
}

function verdictOn(round: KeeperRound): Verdict {
  const { ring, server, memory } = round;
  const found =
    memory.running.main?.kind === 'rewind'
      ? null
      : (objectionToData(round) ?? objectionToHost(round));
  const source = walSourceFor(round, found);
  const objection = withTransfer(round, found, source);
  const isHolder = (ring?.token ?? null) !== null;
  return {
    objection,
    isFinal: objection !== null && !(isHolder && isCatchingUp(round, source)),
    refusal: isHolder && server?.role !== 'primary' ? (objection?.message ?? null) : null,
    source,
  };
}

/** Returns why the server could not commit, which matters only if the cluster takes it for the primary. */
function keepServer(round: KeeperRound, verdict: Verdict): string | null {
  const { objection, isFinal, source } = verdict;
  const { memory, intent, data, server } = round;
  const isPromoting =
    intent === 'promote' || (intent === 'primary' && memory.order?.hasStopped === true);
  memory.failure ??=
    failureOfServer(round, isPromoting) ??
    (isPromoting ? failureOfPromotion(round, isFinal ? objection : null) : null) ??
    failureOfProgress(round, isPromoting);
  if (memory.failure !== null) return memory.failure;
  if ('fault' in data) {
    replaceUnusableData(round, data);
    return data.detail;
  }
  archiveKeptFiles(round);
  if (server?.role === 'primary') {
    if (server.isOpen) keepPrimary(round, data, objection === null);
    else round.isEager = isPromoting;
    findTroublesOfPrimary(round);
    return outageOfPrimary(round, server, data);
  }
  if (source !== undefined) fetchLaterWal(round, data, source);
  keepOtherServer(round, data, isPromoting, objection);
  return 'the server is restarting';
}

function keepOtherServer(
  round: KeeperRound,
  data: Data,
  isPromoting: boolean,
  objection: KeeperFinding | null,
): void {
  const { ring, server, inspection, memory } = round;
  const configError = inspection?.configError ?? null;
  // A direct start can be tried only once, so it must not fail because of a typing error.
  if (server === null && memory.running.main === undefined && configError !== null) {
    memory.failure = `the server does not start: ${configError}`;
    return;
  }
  if (isPromoting && objection === null)
    return ring !== null && ring.token !== null ? becomePrimary(round, ring, data) : undefined;
  // The other sites show their WAL only as long as the question stands.
  if (!isPromoting) memory.promotion = null;
  if (objection?.code === 'data-foreign') return;
  keepStandby(round, data);
  findTroublesOfStandby(round, data);
  round.isEager ||= server?.isOpen === false && lastedMs(round, 'opening') < UNGRANTED_MS.denied;
}

function failureOfPromotion(round: KeeperRound, objection: KeeperFinding | null): string | null {
  const { ring, memory } = round;
  if (objection !== null) return objection.message;
  const [why, limitMs] =
    ring === null
      ? ['the daemon of this site does not answer', UNGRANTED_MS.silent]
      : ring.token === null
        ? ['this site does not hold the ticket', UNGRANTED_MS.denied]
        : [memory.failures['change-record']?.why, UNGRANTED_MS.silent];
  return why !== undefined && lastedMs(round, 'ungranted') >= limitMs ? why : null;
}

/** A server that is left stopped on purpose counts as a standby. So does one that does not open, if it is about to be promoted. */
function reachedRole({ server, memory, ring }: KeeperRound): KeeperStep['role'] {
  if (server === null) return memory.running.main === undefined ? 'standby' : null;
  return server.isOpen || (server.role === 'standby' && (ring?.token ?? null) !== null)
    ? server.role
    : null;
}

const TEXT_MAX = 900;
export const bounded = (findings: readonly KeeperFinding[]): KeeperFinding[] =>
  findings.slice(0, 12).map((one) => ({ ...one, message: one.message.slice(0, TEXT_MAX) }));

function reportOf(round: KeeperRound, refusal: string | null, stall: string | null): KeeperReport {
  const { setup, obstacles, warnings, intent } = round;
  const preparation = prepareMove(round);
  const isStalled = stall !== null && intent === 'primary';
  if (isStalled)
    obstacles.push({ code: 'database-stalled', message: `the database cannot commit: ${stall}` });
  const outage =
    refusal === null
      ? isStalled
        ? `cannot commit: ${stall}`
        : null
      : `is not promoted: ${refusal.replace(/;.*/, '')}`;
  return {
    resource: setup.resource,
    summary: {
      database: databaseFactsOf(round),
      takeoverMs: takeoverMsOf(round),
      ...lagAndLossOf(round),
      ...pendingClients(round),
      ...(refusal === null ? {} : { declines: true }),
      ...(preparation === undefined
        ? {}
        : { preparation: { ...preparation, text: preparation.text.slice(0, TEXT_MAX) } }),
    },
    ...(outage === null ? {} : { outage: outage.slice(0, TEXT_MAX) }),
    ...(servesReads(round) && { servesReads: true }),
    obstacles: bounded(obstacles),
    warnings: bounded(warnings),
    replicas: knownReplicas(round),
  };
}
