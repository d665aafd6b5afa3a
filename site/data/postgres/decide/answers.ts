/** Before a promotion, a site that may lack commits asks the current sites for their WAL. This decides how long it waits, and what their answers prove. */
import { sizeText } from '../../../../core/base/byte-size.ts';
import { meetsFloor } from './data-floor.ts';
import type { Data } from './facts.ts';
import { isAsynchronous } from './nearby.ts';
import type { Site } from './ring-record.ts';
import { lastedMs, type KeeperRound } from './round.ts';
import { includes, isLater, latestTimeline, lsnText } from './wal.ts';

/**
 * A site whose keeper is expected to answer is waited for without a limit. Any other site that is alive may still get a keeper, and a
 * silent one gets time for one more packet. After the loss of a location, its sites have already let their turn in the election pass.
 */
const ANSWER_MS = { alive: 10_000, silent: 1000, lostLocation: 200 } as const;

export const mustAskOthers = ({ memory, setup }: KeeperRound): boolean =>
  memory.isUnproven || setup.maxLagBytes !== null;

const hasAnswered = ({ memory }: KeeperRound, { note }: Site): boolean =>
  note?.answers !== undefined && note.answers === memory.promotion?.question;

/**
 * With `nearby`: the sites that may have commits that this one lacks. Each commit is at two current sites (`nearby.ts`), so a single
 * site cannot have one. Nor can any if this site has all WAL of the last primary. An answer counts only if `isTrusted` accepts it.
 */
export function sitesInDoubt(
  round: KeeperRound,
  isTrusted: (site: Site) => boolean = () => true,
): readonly Site[] {
  const { ring, data, setup, memory } = round;
  if (setup.isNearby !== true || ring === null || ring.isWaived || 'fault' in data) return [];
  if (memory.promotion === null) return [];
  const lastTimeline = Math.max(memory.promotion.generation, latestTimeline(data.wal).timeline);
  const hasNoMore = ({ note }: Site): boolean =>
    note?.wal !== undefined &&
    meetsFloor(note.wal, ring.floor) &&
    !(isLater(note.wal, data.wal) && includes(note.wal, data.wal));
  const current = ring.others.filter(({ isBehind }) => !isBehind);
  const covered = current.filter(
    (site) => hasAnswered(round, site) && hasNoMore(site) && isTrusted(site),
  );
  const ownTimelines = [data.ownTimeline, ...covered.map(({ note }) => note?.ownTimeline ?? 0)];
  const sites = current.filter((site) => !covered.includes(site));
  return sites.length > 1 && !ownTimelines.includes(lastTimeline) ? sites : [];
}

/** A site that has restarted may show a snapshot, so its answer does not make that of another site unnecessary. */
export const mayLackCommits = (round: KeeperRound): boolean =>
  sitesInDoubt(round, ({ note }) => note?.isUnproven !== true).length > 0;

export function unansweredSites(round: KeeperRound): readonly Site[] {
  const { ring, memory, setup, nowMs } = round;
  const { promotion, isUnproven } = memory;
  if (ring === null || promotion === null) return [];
  const needsAll = isUnproven || mayLackCommits(round);
  const limitMs = ({ isAlive, isNoteExpected }: Site): number =>
    isAlive && isNoteExpected && needsAll && ring.floor !== null
      ? Infinity
      : ANSWER_MS[isAlive ? 'alive' : isUnproven ? 'silent' : 'lostLocation'];
  return ring.others.filter(
    (site) =>
      (needsAll || (isAsynchronous(setup) && site.isAlive)) &&
      !site.isBehind &&
      !site.isTooOld &&
      !hasAnswered(round, site) &&
      nowMs - promotion.sinceMs < limitMs(site),
  );
}

export function isWaitingForAnswers(round: KeeperRound): boolean {
  const addresses = unansweredSites(round).map(({ address }) => address);
  if (addresses.length === 0) return false;
  if (lastedMs(round, 'unanswered') < ANSWER_MS.alive) return true;
  round.isEager = false;
  round.obstacles.push({
    code: 'database-stalled',
    message: `the promotion waits for the keeper at ${addresses.join(', ')}, which may have later commits; see its log, or to continue without it, run at the holder: geo postgres primary ${round.setup.ticket} --restored`,
  });
  return true;
}

/** What a promotion would give up now; undefined: nothing. */
export function possibleLoss(round: KeeperRound, { wal }: Data): string | undefined {
  const sites = sitesInDoubt(round).map(({ address }) => address);
  if (sites.length === 0) return undefined;
  return `the server was promoted without ${sites.join(' and ')}, so commits after ${lsnText(wal.end)} on timeline ${String(latestTimeline(wal).timeline)} may be lost: up to about ${sizeText(round.setup.maxLagBytes ?? 0)} of WAL, and what the former primary accepted while it was cut off; a rewind of those sites keeps that WAL in PGDATA.geobooth/diverged-*`;
}
