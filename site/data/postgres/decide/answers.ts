/** Before a promotion, a site that may lack commits asks the current sites for their WAL. This decides how long it waits, and what their answers prove. */
import { sizeText } from '../../../../core/base/byte-size.ts';
import { spanText } from '../../../../core/base/span.ts';
import type { Wal } from '../documents/notes.ts';
import { meetsFloor } from './data-floor.ts';
import type { Data } from './facts.ts';
import { isAsynchronous } from './nearby.ts';
import type { RingRecord, Site } from './ring-record.ts';
import type { CandidateRound, KeeperRound } from './round.ts';
import { includes, isLater, latestTimeline, lsnText } from './wal.ts';

/**
 * A keeper that is expected to answer gets time for a boot or a replacement. One that needs longer has a disk that hangs. Any other site
 * that is present may still get a keeper, and a silent one gets time to react to the news of the election.
 */
const ANSWER_MS = { expected: 60_000, present: 10_000, silent: 300 } as const;

export const mustAskOthers = ({ memory, setup }: KeeperRound): boolean =>
  memory.isUnproven || setup.maxLagBytes !== null;

const hasAnswered = ({ state }: KeeperRound, { note }: Site): boolean =>
  state.role === 'candidate' && note?.answers === state.promotion.question;

/** A waiver accepts the loss of what the floor demands. If the data meets the floor, the operator has accepted no loss that a fetch can avoid. */
export const acceptsLoss = ({ isWaived, isProvisional, floor }: RingRecord, wal: Wal): boolean =>
  isWaived && (isProvisional || !meetsFloor(wal, floor));

/**
 * With `nearby`: the sites that may have commits that this one lacks. Each commit is at two current sites (`nearby.ts`), so a single
 * site cannot have one. Nor can any if this site has all WAL of the last primary. An answer counts only if `isTrusted` accepts it.
 */
export function sitesInDoubt(
  round: KeeperRound,
  isTrusted: (site: Site) => boolean = () => true,
): readonly Site[] {
  const { ring, data, setup, state } = round;
  if (setup.isNearby !== true || ring === null || 'fault' in data) return [];
  if (state.role !== 'candidate' || acceptsLoss(ring, data.wal)) return [];
  const lastTimeline = Math.max(state.promotion.generation, latestTimeline(data.wal).timeline);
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

/** The sites for which the promotion waits, and how long it still does. */
export function unansweredSites(round: KeeperRound): readonly (Site & { leftMs: number })[] {
  const { ring, memory, state, setup, nowMs } = round;
  if (ring === null || state.role !== 'candidate') return [];
  const needsAll = memory.isUnproven || mayLackCommits(round);
  const limitMs = ({ isPresent, isNoteExpected }: Site): number => {
    const isExpected = isNoteExpected && needsAll && ring.floor !== null;
    return ANSWER_MS[isPresent ? (isExpected ? 'expected' : 'present') : 'silent'];
  };
  return ring.others
    .filter(
      (site) =>
        (needsAll || (isAsynchronous(setup) && site.isPresent)) &&
        !site.isBehind &&
        !site.isTooOld &&
        !hasAnswered(round, site),
    )
    .map((site) => ({ ...site, leftMs: state.promotion.sinceMs + limitMs(site) - nowMs }))
    .filter(({ leftMs }) => leftMs > 0);
}

export function isWaitingForAnswers(round: CandidateRound): boolean {
  const sites = unansweredSites(round);
  if (sites.length === 0) return false;
  if (round.nowMs - round.state.promotion.sinceMs < ANSWER_MS.present) return true;
  round.isEager = false;
  const left = spanText(Math.max(...sites.map(({ leftMs }) => leftMs)));
  round.obstacles.push({
    code: 'database-stalled',
    message: `the promotion waits at most another ${left} for the keeper at ${sites.map(({ address }) => address).join(', ')}, which may have later commits; see its log, or to continue without it now, run at the holder: geo postgres primary ${round.setup.ticket} --restored`,
  });
  return true;
}

/** What a promotion would give up now; undefined: nothing. */
export function possibleLoss(round: KeeperRound, { wal }: Data): string | undefined {
  const sites = sitesInDoubt(round).map(({ address }) => address);
  if (sites.length === 0) return undefined;
  return `the server was promoted without ${sites.join(' and ')}, so commits after ${lsnText(wal.end)} on timeline ${String(latestTimeline(wal).timeline)} may be lost: up to about ${sizeText(round.setup.maxLagBytes ?? 0)} of WAL, and what the former primary accepted while it was cut off; a rewind of those sites keeps that WAL in PGDATA.geobooth/diverged-*`;
}
