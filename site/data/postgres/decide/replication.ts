/**
 * Decides what the primary does about each standby, so that a site which the ring considers current has every acknowledged commit.
 * Commits stop waiting for a site only after a quorum has marked it as behind. The mark is cleared only after they wait for it again,
 * and it has all earlier ones. `nearby.ts` has the exception for distant sites.
 */
import type { KeeperReport } from '../../../../core/ring/member/keeper-report.ts';
import type { WantedCopy } from '../../../../core/ring/wire/extended-requests.ts';
import type { Data, KeeperFacts, WalSender } from './facts.ts';
import { type Waiting } from './actions.ts';
import { isStalledByTitle } from './commit-wait.ts';
import { isAwaitedIn, NO_STANDBY, standbyName, waitingForAll } from './names.ts';
import {
  allowedLagOf,
  currentSites,
  exemptDistantSites,
  hasAllCommits,
  markableSites,
  noteFollower,
} from './nearby.ts';
import type { RingRecord, Site } from './ring-record.ts';
import {
  ENFORCED_MS,
  lastedMs,
  noteStandby,
  standbyAt,
  type HolderRound,
  type PrimaryRound,
} from './round.ts';
import {
  confirmableLsn,
  isFastEnough,
  isHoldingCommits,
  knowsMinCopies,
  minCopiesOf,
} from './slow-standbys.ts';
import { areWritesFailing } from './volumes.ts';
import { keepsUp } from './wal-history.ts';
import { latestTimeline } from './wal.ts';

/** Commits at a new primary wait this long for the standby of a site that is present. Then a failed move can still return. */
const CONNECT_MS = 3000;
/** After this time without a session, the notes of the other keepers have to show who is connected. */
const BLIND_MS = 3000;
/** The sender of a broken connection ends sooner. */
const DOUBLED_MS = 5000;

export const countedSites = (round: HolderRound, { others }: RingRecord): readonly Site[] =>
  others.filter(({ address }) => {
    const { isMarked, isJoining } = standbyAt(round, address);
    return !isMarked || isJoining;
  });

const awaitedSites = (round: HolderRound, ring: RingRecord): readonly Site[] =>
  countedSites(round, ring).filter((site) => allowedLagOf(round, site) === null);

export const sendersOf = (
  { server }: KeeperFacts,
  site: Site,
  timeline: number,
): readonly WalSender[] =>
  server?.session?.senders.filter(
    ({ name, isForeign }) => name === standbyName(site, timeline) && isForeign !== true,
  ) ?? [];

/** Another role replicates under the name of the site, and may confirm commits that the site lacks. */
const hasImpostor = ({ server }: KeeperFacts, site: Site, { wal }: Data): boolean =>
  server?.session?.senders.some(
    ({ name, isForeign }) =>
      isForeign === true && name === standbyName(site, latestTimeline(wal).timeline),
  ) === true;

/** A logical subscriber must not get what a site that may take over lacks. It would wait for ever for a standby without a slot. */
export function waitingOf(round: HolderRound, ring: RingRecord, timeline: number): Waiting {
  const sites = countedSites(round, ring);
  const withSlot =
    round.server?.usesSlot === false
      ? []
      : sites.filter(
          (site) =>
            !sendersOf(round, site, timeline).some(
              ({ isStreaming, hasSlot }) => isStreaming && !hasSlot,
            ),
        );
  const names = awaitedSites(round, ring).map((site) => standbyName(site, timeline));
  return {
    names: waitingForAll(names.length + 1 < minCopiesOf(round) ? [...names, NO_STANDBY] : names),
    slots: withSlot
      .map(({ slot }) => slot)
      .toSorted()
      .join(','),
  };
}

/** Notes what each standby has confirmed, and whether commits should wait for it. Returns the changes that the record needs. */
export function watchStandbys(
  round: PrimaryRound,
  ring: RingRecord,
  data: Data,
): readonly WantedCopy[] {
  const changes = neededChanges(round, ring, data);
  if (round.setup.isNearby !== true) return changes;
  for (const site of ring.others) {
    const { timeline } = latestTimeline(data.wal);
    noteFollower(round, site, data, {
      senders: sendersOf(round, site, timeline),
      isAwaited:
        !isPassedOver(round, site, data) &&
        isAwaitedIn(data.written.names, standbyName(site, timeline)),
    });
  }
  const lost = ring.others.filter(({ address }) =>
    changes.some((one) => one.kind === 'behind' && one.site === address),
  );
  const unconfirmed = exemptDistantSites(round, ring, data, lost);
  return [
    ...markableSites(round, ring, lost).map(({ address }): WantedCopy => ({
      kind: 'behind',
      site: address,
    })),
    ...changes.filter(({ kind }) => kind === 'current'),
    ...(unconfirmed ? [{ kind: 'current', site: unconfirmed.address } as const] : []),
  ];
}

function neededChanges(round: PrimaryRound, ring: RingRecord, data: Data): readonly WantedCopy[] {
  return ring.others.flatMap((site): WantedCopy[] => {
    const { address } = site;
    if (hasImpostor(round, site, data))
      round.warnings.push({
        code: 'standby-name-taken',
        message: `another role than geobooth replicates under the name of ${address}; find it in pg_stat_replication, and stop it or change its application_name`,
      });
    if (!standbyAt(round, address).isMarked)
      return needsMark(round, ring, site, data) ? [{ kind: 'behind', site: address }] : [];
    if (isMarkInVain(round, site, data)) return [{ kind: 'current', site: address }];
    const isCurrent =
      !ring.isProvisional &&
      hasJoined(round, site, data) &&
      isFloorOnTimeline(ring, data) &&
      knowsMinCopies(round, site);
    return isCurrent ? [{ kind: 'current', site: address }] : [];
  });
}

/** A snapshot of a site from before its rewind must not meet the floor once that site is current (`judge-data.ts`). */
const isFloorOnTimeline = ({ floor, takesFloor }: RingRecord, { wal }: Data): boolean =>
  !takesFloor || floor?.timeline === latestTimeline(wal).timeline;

/** The setting that would release the commits could not be written, so the site still has all that were acknowledged. */
function isMarkInVain(round: PrimaryRound, site: Site, data: Data): boolean {
  const name = standbyName(site, latestTimeline(data.wal).timeline);
  if (mayHaveMissedCommits(round, site, data) || !isAwaitedIn(data.written.names, name))
    noteStandby(round, site.address, { isMarkUnused: false });
  return (
    standbyAt(round, site.address).isMarkUnused && round.memory.failures['wait-for'] !== undefined
  );
}

/** A mark would only prevent a failover if the commits could not be released afterwards. */
export const canReleaseCommits = ({ inspection, diskSilentMs, memory }: PrimaryRound): boolean =>
  inspection?.ignoresReloads !== true &&
  diskSilentMs === 0 &&
  memory.failures['wait-for'] === undefined;

/** `min-copies` lets no commit succeed sooner without the site, because too few others have as much WAL. */
function isNeededCopy(round: PrimaryRound, site: Site): boolean {
  const { ring, data } = round;
  if (ring === null || 'fault' in data) return false;
  const { timeline } = latestTimeline(data.wal);
  const lsnOf = (one: Site): number | undefined =>
    confirmableLsn(
      round,
      one,
      sendersOf(round, one, timeline).find(({ isStreaming }) => isStreaming),
    );
  const hasAsMuch = (one: Site): boolean =>
    isLockedOut(round) ? isCompleteByNote(round, one) : (lsnOf(one) ?? -1) >= (lsnOf(site) ?? 0);
  const others = countedSites(round, ring).filter((one) => one !== site && hasAsMuch(one));
  return others.length + 1 < minCopiesOf(round);
}

/** Clients are about to stop for a move to another site. Their first commits there would wait for this one. */
const wouldDelayMove = (round: PrimaryRound, site: Site, { flushLsn }: WalSender): boolean => {
  const { move, others = [] } = round.ring ?? {};
  const target = others.find(({ address }) => address === move?.to);
  return (
    target !== undefined &&
    target !== site &&
    target.note?.checkpointFor === move?.id &&
    !keepsUp(round.memory.history, flushLsn, round.nowMs)
  );
};

const isTooSlow = (round: PrimaryRound, site: Site, sender: WalSender): boolean =>
  (isHoldingCommits(round, site, sender) || wouldDelayMove(round, site, sender)) &&
  !isNeededCopy(round, site);

/** undefined: the site has no standby that the primary can rely on. */
function reliableSender(round: PrimaryRound, site: Site, data: Data): WalSender | undefined {
  const [maxLagBytes, { wal }] = [allowedLagOf(round, site), data];
  if (hasImpostor(round, site, data)) return undefined;
  const [sender, second] = sendersOf(round, site, latestTimeline(wal).timeline);
  if (second !== undefined && lastedMs(round, 'doubled') >= DOUBLED_MS)
    round.warnings.push({
      code: 'standby-name-taken',
      message: `two servers replicate under the name of ${site.address}; stop the copy of that standby, or change its primary_conninfo`,
    });
  if (
    sender === undefined ||
    second !== undefined ||
    site.isRemoved ||
    site.note?.isLeaving === true
  )
    return undefined;
  const isUsable =
    maxLagBytes === null
      ? sender.isStreaming && round.server?.session?.isCommitSafe === true
      : wal.end - sender.flushLsn <= maxLagBytes;
  return !isTooSlow(round, site, sender) && isUsable ? sender : undefined;
}

function needsMark(round: PrimaryRound, ring: RingRecord, site: Site, data: Data): boolean {
  const { address } = site;
  const sender = reliableSender(round, site, data);
  // With `nearby`, it is enough that commits have waited for one of the current sites, or for this one while its mark is being cleared.
  const isMissed =
    round.setup.isNearby === true
      ? [site, ...currentSites(round, ring)].every((one) => isPassedOver(round, one, data))
      : mayHaveMissedCommits(round, site, data);
  // A standby that confirms less than before has returned from a snapshot.
  if (isMissed || (sender?.flushLsn ?? Infinity) < (standbyAt(round, address).lsn ?? 0))
    noteStandby(round, address, { isTainted: true });
  else if (sender !== undefined) noteStandby(round, address, { lsn: sender.flushLsn });
  if (site.isBehind || standbyAt(round, address).isTainted) return true;
  return sender === undefined && !isWorthWaitingFor(round, site);
}

const mayHaveMissedCommits = (round: PrimaryRound, site: Site, data: Data): boolean =>
  allowedLagOf(round, site) === null && isPassedOver(round, site, data);

/** Commits may succeed without the site. */
function isPassedOver(round: PrimaryRound, site: Site, data: Data): boolean {
  const [{ server, memory }, { wal, written }] = [round, data];
  const session = server?.session ?? null;
  if (session === null && memory.running.main !== undefined) return false;
  return (
    session?.isCommitSafe === false ||
    hasImpostor(round, site, data) ||
    !isAwaitedIn(session?.names ?? written.names, standbyName(site, latestTimeline(wal).timeline))
  );
}

function isWorthWaitingFor(round: PrimaryRound, site: Site): boolean {
  const [{ server }, { isPresent, isRemoved, note }] = [round, site];
  if (allowedLagOf(round, site) === null && !canReleaseCommits(round)) return true;
  // Any other standby that is leaving may need its mark for a rewind or a new copy.
  if (isRemoved || note?.isLeaving === true)
    return !isRemoved && note?.isResourceStopped === true && isNeededCopy(round, site);
  if (isBetterOff(round, site) || isNeededCopy(round, site)) return true;
  if (server?.session === null) return !isLockedOut(round) || isCompleteByNote(round, site);
  return isPresent && round.nowMs - (round.state.openedMs ?? round.nowMs) < CONNECT_MS;
}

/** The mark would bar a site that can commit, and has every acknowledged commit. */
const isBetterOff = (round: PrimaryRound, { isPresent, note }: Site): boolean =>
  isPresent && note?.hasFullVolume !== true && areWritesFailing(round);

/** A server that does not answer at all commits nothing, and its standby is then needed most. */
export const isLockedOut = ({ server }: PrimaryRound): boolean =>
  server?.login?.kind === 'refused' && server.login.forMs >= BLIND_MS;

const isCompleteByNote = (round: PrimaryRound, { address, note }: Site): boolean =>
  hasAllCommits(round, address) && note?.isStreaming === true && !isGivingUpAll(round);

/** A server whose files do not load may ignore the reload, and the marks would then only prevent a failover. */
const isGivingUpAll = (round: PrimaryRound): boolean =>
  isStalledByTitle(round) && (round.inspection?.configError ?? null) === null;

/** A limit in bytes is halved, so that a lag near the limit does not change the mark all the time. */
function isNear(round: PrimaryRound, site: Site, { wal }: Data, sender?: WalSender): boolean {
  const maxLagBytes = allowedLagOf(round, site);
  return maxLagBytes === null
    ? isFastEnough(round, site, sender) || isNeededCopy(round, site)
    : wal.end - (sender?.flushLsn ?? 0) <= maxLagBytes / 2;
}

function hasJoined(round: PrimaryRound, site: Site, data: Data): boolean {
  const [{ nowMs }, { address }] = [round, site];
  const sender = reliableSender(round, site, data);
  const before = standbyAt(round, address);
  const isJoining = (isNear(round, site, data, sender) || before.isJoining) && sender !== undefined;
  const enforcedSinceMs =
    isJoining && before.isJoining && isEnforced(round, site, sender, data)
      ? (before.enforcedSinceMs ?? nowMs)
      : null;
  const isProven = nowMs - (enforcedSinceMs ?? nowMs) >= ENFORCED_MS;
  const joinLsn =
    isJoining && !mayHaveMissedCommits(round, site, data)
      ? (before.joinLsn ?? (isProven ? data.wal.end : null))
      : null;
  noteStandby(round, address, {
    isJoining,
    enforcedSinceMs,
    joinLsn,
    lsn: sender?.flushLsn ?? before.lsn,
  });
  round.isEager ||= isJoining && joinLsn === null;
  return hasReplayed(sender, joinLsn);
}

/** Only the replay shows that the WAL fits the data of the standby. */
const hasReplayed = (sender: WalSender | undefined, lsn: number | null): boolean =>
  sender !== undefined && lsn !== null && Math.min(sender.flushLsn, sender.replayLsn) >= lsn;

function isEnforced(
  round: PrimaryRound,
  site: Site,
  { isAwaited }: WalSender,
  { written }: Data,
): boolean {
  const session = round.server?.session;
  return (
    allowedLagOf(round, site) !== null ||
    (isAwaited && session?.isEnforced === true && session.names === written.names)
  );
}

/** For status. */
export function replicasOf(
  round: PrimaryRound,
  ring: RingRecord,
  { wal }: Data,
): KeeperReport['replicas'] {
  return ring.others.map((site) => {
    const [sender] = sendersOf(round, site, latestTimeline(wal).timeline);
    const lsn = (sender?.flushLsn ?? 0) || standbyAt(round, site.address).lsn;
    const state =
      sender === undefined
        ? 'absent'
        : site.isBehind || !sender.isStreaming
          ? 'catching-up'
          : sender.isAwaited && hasAllCommits(round, site.address)
            ? 'sync'
            : 'async';
    return {
      site: site.address,
      state,
      lagBytes: lsn === null ? null : Math.max(0, wal.end - lsn),
    };
  });
}
