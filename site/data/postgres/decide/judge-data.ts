/** Decides whether the data of this site may become the primary. */
import type { Wal } from '../documents/notes.ts';
import { acceptsLoss, mayLackCommits, unansweredSites } from './answers.ts';
import { meetsFloor } from './data-floor.ts';
import type { DataFault } from './facts.ts';
import { isAsynchronous } from './nearby.ts';
import { newCopyCommand, repairFinding } from './repair.ts';
import type { RingRecord, Site } from './ring-record.ts';
import type { KeeperFinding, KeeperRound } from './round.ts';
import { includes, isLater, latestTimeline, lsnText } from './wal.ts';

/** null: nothing is known against it. */
export function objectionToData(round: KeeperRound): KeeperFinding | null {
  const { data, ring, memory, setup } = round;
  if ('fault' in data) return faultFinding(round, data);
  if (ring === null) return null;
  const [{ floor }, { wal }] = [ring, data];
  if (floor !== null && floor.system !== wal.system)
    return {
      code: 'data-foreign',
      message: `the data here is that of another database; its system identifier is ${wal.system} instead of ${floor.system}, so check that the right volume is mounted`,
    };
  if (acceptsLoss(ring, wal) || ring.self.isBehind) return null;
  const choice = ring.token === null ? '' : choiceAtHolder(setup.ticket, ring, wal);
  if (floor !== null && !meetsFloor(wal, floor))
    return {
      code: 'data-outdated',
      message: `the data here lacks acknowledged commits; it ends at ${lsnText(wal.end)} on timeline ${String(latestTimeline(wal).timeline)}, without ${lsnText(floor.lsn)} on timeline ${String(floor.timeline)}${choice}`,
    };
  // The remaining answers may still prove that the later WAL has no acknowledged commit.
  const needsAll =
    (memory.isUnproven && !ring.isWaived) ||
    (mayLackCommits(round) && unansweredSites(round).length === 0);
  const later = sitesWithLaterWal(ring, wal).find((site) => needsAll || isOwedAll(round, site));
  return later === undefined
    ? null
    : {
        code: 'data-outdated',
        message: `${later.address} has later commits than the server here${choice}`,
      };
}

/** A site that is behind may still have more of the commits than the holder. */
function choiceAtHolder(ticket: string, { self, others }: RingRecord, own: Wal): string {
  const better = others.find(
    ({ isBehind, note }) =>
      isBehind && note?.wal && isLater(note.wal, own) && includes(note.wal, own),
  );
  const loss =
    better === undefined
      ? `accept their loss on ${self.address}: geo postgres primary ${ticket} --restored`
      : `accept the loss of the newest ones at ${better.address}, which has more than this site: geo revoke ${ticket} && geo grant ${ticket} ${better.address} --force`;
  return `; bring back a site that has them, or ${loss}`;
}

/**
 * A snapshot that is younger than the floor meets it, so only another copy can reveal it. A later timeline from which the data here has
 * diverged reveals nothing. This site could have confirmed a commit on it only after a rewind, and would then have become current again
 * only with a floor on that timeline (`primary.ts`).
 */
export const sitesWithLaterWal = ({ others, floor }: RingRecord, own: Wal): readonly Site[] =>
  others.filter(
    ({ isBehind, note }) =>
      !isBehind &&
      note?.wal?.system === own.system &&
      meetsFloor(note.wal, floor) &&
      isLater(note.wal, own) &&
      (floor === null || includes(note.wal, own)),
  );

function faultFinding(round: KeeperRound, { fault, detail }: DataFault): KeeperFinding {
  const {
    ring,
    setup: { ticket },
  } = round;
  if (fault === 'missing')
    return { code: 'data-missing', message: `${detail}; check that its volume is mounted` };
  if (fault === 'half-rewound') return repairFinding(round, detail);
  if (fault === 'damaged')
    return { code: 'copy-unusable', message: detail, next: newCopyCommand(round) };
  const isElsewhere = ring !== null && ring.holder !== null && ring.holder !== ring.self;
  return isElsewhere
    ? { code: 'data-restored', message: detail, next: `geo postgres standby ${ticket}` }
    : {
        code: 'data-restored',
        message: `${detail}; to continue from it, and discard all later commits, run there: geo postgres primary ${ticket} --restored`,
      };
}

/**
 * A planned move loses nothing even with asynchronous replication, although the connection may break during the shutdown.
 * With `nearby`, each acknowledged commit is at a second site, so the answers show whether one is lacking (`answers.ts`).
 */
const isOwedAll = ({ setup, intent }: KeeperRound, { note }: Site): boolean =>
  isAsynchronous(setup) && intent === 'promote' && note?.hasStoppedCleanly === true;
