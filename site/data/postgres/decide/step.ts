/**
 * All decisions of a keeper about its server: observations and the ring's record in, actions out. The keeper process and the simulator both run this
 * function. Start reading here.
 */
import type { KeeperNote } from '../documents/notes.ts';
import type { KeeperReport } from '../../../../core/ring/member/keeper-report.ts';
import type { KeeperAction } from './actions.ts';
import { archiveKeptFiles } from './archive.ts';
import { watchCommits } from './commit-wait.ts';
import { noteOf } from './describe.ts';
import type { Data, KeeperFacts, RunningServer } from './facts.ts';
import {
  failureOfServer,
  findTroubles,
  findTroublesOfPrimary,
  findTroublesOfStandby,
} from './health.ts';
import { findHostTroubles, objectionToHost } from './host.ts';
import { objectionToData } from './judge-data.ts';
import { isPromoting, nextState, unmarked, type KeeperMemory } from './memory.ts';
import { isAsynchronous } from './nearby.ts';
import { obeyOrders } from './orders.ts';
import { outageOfPrimary, type Outage } from './outage.ts';
import { forgetOldFailures, noteOutcome } from './outcomes.ts';
import { sendersForShutdown, type AwaitedSenders } from './preparation.ts';
import { keepPrimary } from './primary.ts';
import { failureOfProgress } from './progress.ts';
import { becomePrimary } from './promotion.ts';
import { noteRepair } from './repair.ts';
import { reportOf } from './report.ts';
import type { RingRecord } from './ring-record.ts';
import {
  isCandidate,
  isFollower,
  isHolder,
  isPrimary,
  lastedMs,
  noteStandby,
  standbyAt,
  type FollowerRound,
  type HolderRound,
  type KeeperFinding,
  type KeeperRound,
} from './round.ts';
import { keepDeclaredSlots } from './slots.ts';
import { minCopiesOf } from './slow-standbys.ts';
import { keepStandby, replaceUnusableData } from './standby.ts';
import { stoppedNote, stoppedReport } from './stopped-keeper.ts';
import { nextHistory, stillMs } from './wal-history.ts';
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
  /** `stalled`: a clean shutdown would hang too. */
  readonly condition: 'standby' | 'primary' | 'changing' | 'stalled' | 'failed';
  /** The keeper could be replaced or paused now without losing any work. */
  readonly isIdle: boolean;
  readonly awaitedSenders: AwaitedSenders | null;
  /** Why it must not be promoted although the site has the ticket. */
  readonly refusal: string | null;
  readonly pauseMs: number;
  readonly holdFor: string | null;
}

const PAUSE_MS = { eager: 40, busy: 500, idle: 2000 } as const;
/** A promotion fails if the ring does not support it for this long. A daemon may need the longer time to restart. */
const UNGRANTED_MS = { denied: 3000, silent: 20_000 } as const;

export function stepKeeper(before: Readonly<KeeperMemory>, facts: KeeperFacts): KeeperStep {
  const round = beginRound(before, facts);
  const { memory } = round;
  remember(round);
  const verdict = verdictOn(round);
  const { objection, refusal } = verdict;
  if (objection !== null) round.obstacles.push(objection);
  if ('wal' in facts.data && facts.data.loss)
    round.warnings.push({ code: 'commits-lost', message: facts.data.loss.message });
  obeyOrders(round);
  helpOtherSites(round, objection);
  if (round.intent === 'stopped') return stoppedStep(round);
  const outage = keepServer(round, verdict);
  keepDeclaredSlots(round);
  findTroubles(round);
  findHostTroubles(round);
  const report = reportOf(round, verdict, outage);
  const role = reachedRole(round);
  return {
    memory,
    actions: round.actions,
    report,
    note: noteOf(round),
    role,
    condition: conditionOf(round, role),
    isIdle: role !== null && hasNothingToDo(round),
    holdFor: round.holdFor,
    awaitedSenders: sendersForShutdown(round),
    refusal,
    pauseMs: PAUSE_MS[paceOf(round)],
  };
}

const OVERRULED: KeeperFinding = {
  code: 'database-misconfigured',
  message:
    'max_lag has no effect while min-copies is above 1; remove that parameter of the resource, or set min-copies=1',
};

function beginRound(before: Readonly<KeeperMemory>, facts: KeeperFacts): KeeperRound {
  const state = nextState(before, facts);
  const history = nextHistory(before.history, facts);
  // A second copy of every commit rules out asynchronous replication.
  const isOverruled = isAsynchronous(facts.setup) && minCopiesOf(facts) > 1;
  return {
    ...facts,
    ...(isOverruled && { setup: { ...facts.setup, maxLagBytes: null } }),
    memory: { ...before, state, history, since: {} },
    state,
    sinceBefore: before.since,
    actions: [],
    obstacles: [],
    warnings: isOverruled ? [OVERRULED] : [],
    isEager: false,
    holdFor: null,
  };
}

const stoppedStep = (round: KeeperRound): KeeperStep => ({
  memory: round.memory,
  actions: round.actions,
  report: stoppedReport(round),
  note: stoppedNote(round),
  role: 'standby',
  condition: conditionOf(round, 'standby'),
  isIdle: hasNothingToDo(round),
  holdFor: null,
  awaitedSenders: null,
  refusal: null,
  pauseMs: PAUSE_MS.idle,
});

const hasNothingToDo = ({ memory, state }: KeeperRound): boolean =>
  memory.order === null &&
  state.role !== 'candidate' &&
  !Object.values(memory.running).some(Boolean);

function conditionOf(round: KeeperRound, role: KeeperStep['role']): KeeperStep['condition'] {
  const { memory, obstacles, diskSilentMs, volumeFaults = [], server, intent } = round;
  if (memory.failure !== null) return 'failed';
  const isStalled =
    intent !== 'stopped' &&
    obstacles.some(({ code }) => code === 'database-stalled') &&
    (diskSilentMs > 0 ||
      volumeFaults.some(({ kind }) => kind === 'stalled') ||
      server?.login?.kind === 'silent');
  return isStalled ? 'stalled' : (role ?? 'changing');
}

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
function paceOf(round: KeeperRound): keyof typeof PAUSE_MS {
  if (round.isEager) return round.memory.running.main === undefined ? 'eager' : 'busy';
  return isQuiet(round) ? 'idle' : 'busy';
}

/** Clients that have written lately are likely to write again, and would wait for a lost standby. */
const QUIET_MS = 10_000;

/** News of the ring and of the other keepers ends any pause. */
function isQuiet({ server, memory, state, ring, nowMs }: KeeperRound): boolean {
  if (ring?.move || memory.order !== null) return false;
  if (state.role !== 'primary') return server?.isStreaming !== false;
  return (
    Boolean(server?.session) &&
    state.oldestCommit === null &&
    stillMs(memory.history, nowMs) >= QUIET_MS
  );
}

function remember(round: KeeperRound): void {
  const { outcomes, ring, server, data, memory } = round;
  for (const outcome of outcomes) {
    noteOutcome(round, outcome);
    if (isFollower(round)) noteRepair(round, outcome);
  }
  forgetOldFailures(round);
  if (ring !== null && isHolder(round)) distrustClearedMarks(round, ring);
  if (server !== null) noteServer(round, server);
  if (server === null && 'wal' in data) memory.hasStoppedCleanly ||= data.isCleanPrimary;
  if (isPrimary(round) && 'wal' in data) watchCommits(round, data);
}

/** Someone else has cleared a mark, but commits have not waited for that site. */
function distrustClearedMarks(round: HolderRound, { others }: RingRecord): void {
  for (const { address, isBehind } of others)
    if (!isBehind && standbyAt(round, address).isMarked)
      noteStandby(round, address, { ...unmarked, isTainted: true });
}

function noteServer({ memory }: KeeperRound, { role, isStreaming }: RunningServer): void {
  if (role === 'primary' || isStreaming) memory.hasStoppedCleanly = false;
  if (memory.running.main === undefined) memory.expectsServer = true;
  if (role !== 'primary') return;
  memory.isUnproven = false;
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
  const found =
    round.memory.running.main?.kind === 'rewind'
      ? null
      : (objectionToData(round) ?? objectionToHost(round));
  if (!isFollower(round))
    return { objection: found, isFinal: found !== null, refusal: null, source: undefined };
  const source = walSourceFor(round, found);
  const objection = withTransfer(round, found, source);
  const isGranted = (round.ring?.token ?? null) !== null;
  return {
    objection,
    isFinal: objection !== null && !(isGranted && isCatchingUp(round, source)),
    refusal: isGranted ? (objection?.message ?? null) : null,
    source,
  };
}

/** Returns why the server could not commit, which matters only if the cluster takes it for the primary. */
function keepServer(round: KeeperRound, verdict: Verdict): Outage | null {
  const { objection, isFinal, source } = verdict;
  const { memory, intent, data, server } = round;
  const isWanted = isPromoting(intent, memory.order);
  memory.failure ??=
    failureOfServer(round, isWanted) ??
    (isWanted ? failureOfPromotion(round, isFinal ? objection : null) : null) ??
    failureOfProgress(round, isWanted);
  if (memory.failure !== null) return { why: memory.failure };
  if ('fault' in data) {
    if (isFollower(round)) replaceUnusableData(round, data);
    return { why: data.detail };
  }
  archiveKeptFiles(round);
  if (isPrimary(round) && server !== null) {
    if (server.isOpen) keepPrimary(round, data, objection === null);
    else round.isEager = isWanted;
    findTroublesOfPrimary(round);
    return outageOfPrimary(round, server, data, objection === null);
  }
  if (isFollower(round)) keepOtherServer(round, data, objection, source);
  return { why: 'the server is restarting' };
}

function keepOtherServer(
  round: FollowerRound,
  data: Data,
  objection: KeeperFinding | null,
  source: WalSource | undefined,
): void {
  const { ring, server, inspection, memory } = round;
  if (source !== undefined) fetchLaterWal(round, data, source);
  const configError = inspection?.configError ?? null;
  // A direct start can be tried only once, so it must not fail because of a typing error.
  if (server === null && memory.running.main === undefined && configError !== null) {
    memory.failure = `the server does not start: ${configError}`;
    return;
  }
  if (isCandidate(round) && objection === null)
    return ring !== null && ring.token !== null ? becomePrimary(round, ring, data) : undefined;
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
