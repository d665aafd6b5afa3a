/** Decides whether the primary could commit now, says why not, and whether a move of the ticket could help. */
import { sizeText } from '../../../../core/base/byte-size.ts';
import { spanText } from '../../../../core/base/span.ts';
import {
  commitWaitOf,
  HELD_MS_MAX,
  isReleasePending,
  isStalledByTitle,
  isStandbyMissing,
  STALLED_MS,
} from './commit-wait.ts';
import type { Data, RunningServer, SessionFacts, WalSender } from './facts.ts';
import { isAwaitedIn, NO_STANDBY, standbyName } from './names.ts';
import { canReleaseCommits, isLockedOut, sendersOf } from './replication.ts';
import type { Site } from './ring-record.ts';
import { lastedMs, timeLeftText, type PrimaryRound } from './round.ts';
import { isMinCopiesPending, minCopiesOf } from './slow-standbys.ts';
import { outageOfVolumes } from './volumes.ts';
import { KEEP_UP_MS, stillMs } from './wal-history.ts';
import { latestTimeline } from './wal.ts';

export interface Outage {
  /** It has no figures, because each change of it is announced to all members. */
  readonly why: string;
  readonly figures?: string;
  readonly next?: string;
  /** For how long it had lasted when it was found, if that is known. */
  readonly forMs?: number;
  /** A move would not end it sooner than this keeper does. */
  readonly staysHere?: boolean;
}

/** null: it could commit. It needs no write to the database to find that out. `mayDecide`: the keeper may mark standbys. */
export function outageOfPrimary(
  round: PrimaryRound,
  server: RunningServer,
  data: Data,
  mayDecide: boolean,
): Outage | null {
  const why = server.isOpen
    ? (outageOfVolumes(round) ?? outageOfServer(round, server))
    : 'it is recovering or shutting down';
  const outage =
    why !== null
      ? { why }
      : server.session === null
        ? (outageWithoutAnswer(round, server) ?? outageWhileLockedOut(round, data, mayDecide))
        : outageOfCommits(round, server.session, data, mayDecide);
  if (outage !== null || server.session !== null) round.state.isServing = outage === null;
  return outage;
}

/** A late answer is no evidence that an outage has ended. After a refused login, status says that the state is unknown. */
const outageWithoutAnswer = ({ state }: PrimaryRound, { login }: RunningServer): Outage | null =>
  state.isServing === false && login?.kind !== 'refused'
    ? { why: 'the server has not answered yet', staysHere: true }
    : null;

/** A keeper that is locked out still sees that a commit waits, and the other keepers say whether the awaited standbys stream. */
function outageWhileLockedOut(round: PrimaryRound, data: Data, mayDecide: boolean): Outage | null {
  if (!isLockedOut(round)) return null;
  const minCopies = minCopiesOf(round);
  const [{ names }, { timeline }] = [data.written, latestTimeline(data.wal)];
  const isMissing = (round.ring?.others ?? []).some(
    (site) =>
      isAwaitedIn(names, standbyName(site, timeline)) &&
      site.note?.isStreaming === false &&
      site.note.isLockedOut !== true,
  );
  const lacksCopies = minCopies > 1 && (isMissing || isAwaitedIn(names, NO_STANDBY));
  if (!lacksCopies && !isStalledByTitle(round)) return null;
  return {
    why: `commits wait for a standby${lacksCopies ? `, because of min-copies ${String(minCopies)}` : ''}`,
    staysHere: mayDecide && minCopies > 1 && !couldOthersServe(round, data),
  };
}

function outageOfCommits(
  round: PrimaryRound,
  session: SessionFacts,
  data: Data,
  mayDecide: boolean,
): Outage | null {
  const wait = commitWaitOf(round);
  if (isMinCopiesPending(round) && wait.ageMs === 0) return null;
  const sites = holdingSites(round, session, data);
  const isBlocked = isStillBlocked(round, session);
  const lacksCopies = minCopiesOf(round) > 1 && (sites.length > 0 || isStandbyMissing(session));
  const isHopeless = lacksCopies && streamingSenders(session).length + 1 < minCopiesOf(round);
  const possible =
    1 + streamingSenders(session).filter((one) => !wait.senders.includes(one)).length;
  const limitMs = waitLimitMs(round, lacksCopies && possible < minCopiesOf(round));
  const figures = figuresOf(round, data);
  if (wait.ageMs < limitMs && !isBlocked && !isHopeless) return null;
  const cause = `commits wait for ${waitsFor(round)}`;
  const canRelease = canReleaseCommits(round);
  const isMoveInVain = lacksCopies
    ? !couldOthersServe(round, data)
    : sites.length > 0 && canRelease;
  const outage = { why: cause, figures, forMs: wait.ageMs, staysHere: mayDecide && isMoveInVain };
  // A keeper that cannot change the setting could not lift `min-copies` either.
  if (!lacksCopies || !canRelease) return outage;
  return {
    ...outage,
    why: `${cause}, because of min-copies ${String(minCopiesOf(round))}`,
    next: `geo postgres config ${round.setup.ticket} min-copies=${String(Math.min(possible, minCopiesOf(round) - 1))}`,
  };
}

/** An idle database has no commit that could wait. Only a primary that was serving may wait a short time for a missing standby, or for the release after its mark. */
const isStillBlocked = (round: PrimaryRound, session: SessionFacts): boolean =>
  isStandbyMissing(session)
    ? lastedMs(round, 'blocked') >= STALLED_MS || round.state.isServing !== true
    : isReleasePending(session) && round.state.isServing === false;

/** Where `min-copies` keeps a slow standby, an outage takes the place of its mark, and begins and ends at the same delays. */
function waitLimitMs({ state }: PrimaryRound, isStandbyKept: boolean): number {
  if (!isStandbyKept) return STALLED_MS;
  return state.isServing === false ? KEEP_UP_MS : HELD_MS_MAX;
}

/** Enough other sites have a standby, and the fault is most likely here: the setting cannot be changed, or too few of them reach this server. */
function couldOthersServe(round: PrimaryRound, { wal }: Data): boolean {
  const others = round.ring?.others ?? [];
  const standbys = others.filter(({ isPresent, note }) => isPresent && note?.role === 'standby');
  if (!canReleaseCommits(round)) return standbys.length >= minCopiesOf(round);
  const able = standbys.filter(({ note }) => note?.isLeaving !== true);
  // A standby that is still catching up would have to fetch the same WAL from any other primary.
  const connected = others.filter(
    (site) => sendersOf(round, site, latestTimeline(wal).timeline).length > 0,
  );
  return able.length >= minCopiesOf(round) && connected.length + 1 < minCopiesOf(round);
}

const streamingSenders = ({ senders, names }: SessionFacts): readonly WalSender[] =>
  senders.filter(({ name, isStreaming }) => isStreaming && names.includes(name));

function outageOfServer(round: PrimaryRound, { session, login }: RunningServer): string | null {
  const { memory, nowMs, diskSilentMs } = round;
  const forMs = stillMs(memory.history, nowMs);
  if (forMs === 0) return null;
  if (login?.kind === 'silent' && login.forMs >= STALLED_MS) return 'the server does not answer';
  const why =
    diskSilentMs > 0
      ? 'its disk takes no writes'
      : session === null && login?.kind !== 'refused'
        ? 'the server does not answer'
        : null;
  return why !== null && Math.min(forMs, lastedMs(round, 'blocked')) >= STALLED_MS ? why : null;
}

/** The sites whose standby is slow, or is awaited without a connection. */
function holdingSites(round: PrimaryRound, session: SessionFacts, { wal }: Data): readonly Site[] {
  const { senders } = commitWaitOf(round);
  return (round.ring?.others ?? []).filter((site) => {
    const own = sendersOf(round, site, latestTimeline(wal).timeline);
    return (
      session.names.includes(site.slot) &&
      own.every((one) => !one.isStreaming || senders.includes(one))
    );
  });
}

/** What the oldest commit waits for, or what the next one would. */
export function waitsFor(round: PrimaryRound): string {
  const [session, { data }] = [round.server?.session ?? null, round];
  const { isDisk, isReplay } = commitWaitOf(round);
  const sites = session && 'wal' in data ? holdingSites(round, session, data) : [];
  if (sites.length > 0)
    return `the ${isReplay ? 'replay' : 'standby'} at ${sites.map(({ address }) => address).join(' and ')}`;
  if (isReleasePending(session)) return 'the checkpointer';
  if (isDisk || session?.waitingTransaction === null)
    return session !== null && isStandbyMissing(session) ? 'a standby' : 'the disk';
  return 'a standby';
}

function figuresOf(round: PrimaryRound, { wal }: Data): string {
  const { ageMs, senders, isReplay } = commitWaitOf(round);
  if (ageMs === 0) return '';
  const age = ` (the oldest for ${spanText(ageMs)}`;
  // A standby that has just connected has not said what it has.
  if (senders.every(({ flushLsn }) => flushLsn === 0)) return `${age})`;
  const bytes =
    wal.end -
    Math.min(
      ...senders
        .filter(({ flushLsn }) => flushLsn > 0)
        .map((one) => (isReplay ? one.replayLsn : one.flushLsn)),
    );
  return `${age}; it lacks ${sizeText(bytes)} of WAL${timeLeftText(round, 'holding', bytes)})`;
}
