/** Decides whether the service may run with the data of this site. */
import type { Obstacle } from '../../../../core/ring/report/member-report.ts';
import type { DiskHistory, KeeperFacts } from './facts.ts';
import { floorWithout, type RingRecord } from './ring-record.ts';
import { isInSync, isVersionNine, type Disk, type DrbdState } from './state.ts';

export function progressText({ sizeBytes, outOfSyncBytes }: DrbdState): string {
  const share = sizeBytes === 0 ? 0 : 1 - outOfSyncBytes / sizeBytes;
  return `${String(Math.min(99, Math.max(0, Math.floor(100 * share))))} % in sync`;
}

/** A command for the whole resource would also hit its healthy volumes. */
function nameOf(resource: string, drbd: DrbdState | null, disk: Disk): string {
  const { volumes = [] } = drbd ?? {};
  const found = volumes.find((one) => one.disk === disk);
  return volumes.length > 1 && found !== undefined ? `${resource}/${found.number}` : resource;
}

export function failedDisk(
  { resource, drbd, attachFailure }: KeeperFacts,
  effect: string,
): Obstacle {
  const [name, why] = [
    nameOf(resource, drbd, 'Diskless'),
    attachFailure === null ? '' : ` (${attachFailure})`,
  ];
  return {
    code: 'disk-failed',
    message: `DRBD has lost the disk of ${name} at this site${why}${effect}; repair or replace it, and the keeper attaches it again; a new disk first needs "drbdadm create-md ${name}"`,
  };
}

/** null: it may. */
export function refusalOf(facts: KeeperFacts): Obstacle | null {
  const { drbd, resource } = facts;
  if (drbd === null)
    return { code: 'data-missing', message: `the DRBD resource ${resource} is down` };
  if (drbd.isPrimary && drbd.hasData) return null;
  if (facts.isReleased) return unfinishedRelease(facts);
  return lackOfData(drbd, facts);
}

const unfinishedRelease = ({ resource, ticket }: KeeperFacts): Obstacle => ({
  code: 'database-misconfigured',
  message: `${resource} is not promoted, because "geo drbd release ${ticket}" has not finished; repeat that command, or protect ${resource} again`,
});

function lackOfData(drbd: DrbdState, facts: KeeperFacts): Obstacle | null {
  const { resource, ring } = facts;
  if (drbd.disk === 'Diskless' && facts.isIntact && facts.attachFailure === null)
    return {
      code: 'copy-not-ready',
      message: `the keeper has detached the disk of ${resource} to end suspended writes, and attaches it again`,
    };
  if (drbd.disk === 'Diskless')
    return failedDisk(facts, drbd.isPrimary ? ', and cannot use that of the other site' : '');
  if (drbd.disk === 'Inconsistent') return incomplete(drbd, facts);
  const doubt = isInSync(drbd) || ring?.isForced === true ? null : doubtAbout(drbd, facts);
  return doubt === null ? null : unconfirmed(doubt, facts);
}

function unconfirmed(doubt: string, { ring, resource, ticket }: KeeperFacts): Obstacle {
  return ring?.otherHolder?.note?.serves === true
    ? { code: 'copy-not-ready', message: `${resource} has not caught up with the holder yet` }
    : {
        code: 'copy-unconfirmed',
        message: `${resource} may lack acknowledged writes, because ${doubt}; bring back the other site, its disk and the link of DRBD, or accept that loss with "geo grant ${ticket} ${ring?.self.address ?? 'SITE'} --force"`,
      };
}

function incomplete(drbd: DrbdState, { resource, version }: KeeperFacts): Obstacle {
  if (drbd.hasData)
    return {
      code: 'copy-not-ready',
      message: drbd.isResyncPaused
        ? `the resync of ${resource} is paused at ${progressText(drbd)}; unless it waits for that of another resource, run "drbdadm resume-sync ${resource}" where it was paused`
        : `${resource} is being resynchronised, and is ${progressText(drbd)}`,
    };
  const name = nameOf(resource, drbd, 'Inconsistent');
  // DRBD 9 promotes only whole resources.
  const isVolume = name !== resource && isVersionNine(version);
  const command = isVolume ? 'new-current-uuid --force-resync' : 'primary --force';
  return {
    code: 'data-missing',
    message: `the disk of ${name} is inconsistent, and is not connected to one that is up to date; bring back the other site, or if both disks are new, run "drbdadm ${command} ${name}" at the site that is to hold the ticket`,
  };
}

/** DRBD's own word is not enough: it calls a disk up to date as soon as it connects, even to a peer that has no disk. */
export const isConfirmed = (drbd: DrbdState, history: DiskHistory): boolean =>
  drbd.disk === 'UpToDate' &&
  (history.isConfirmed ||
    history.isIntact ||
    drbd.isPrimary ||
    (drbd.link === 'connected' && (drbd.peerDisk ?? 'Diskless') !== 'Diskless'));

/** The other disk has dropped out first. The ring's record is not enough, because it learns of the end of a resync only afterwards. */
const isLastCopy = ({ others, floor }: RingRecord, { isAhead }: KeeperFacts): boolean =>
  isAhead && others.every(({ address, isBehind }) => isBehind || floor === floorWithout(address));

const NOT_COMPARED = 'nothing shows that it is as new as the other disk';

/** DRBD asks no handler when a disk fails, and that disk may come back later with its old data. */
function doubtAbout(drbd: DrbdState, facts: KeeperFacts): string | null {
  const { ring, isIntact } = facts;
  if (drbd.disk === 'Outdated') return 'DRBD has marked it as outdated';
  if (ring === null) return drbd.disk === 'Consistent' && !isIntact ? NOT_COMPARED : null;
  if (ring.floor === null && ring.takesFloor && drbd.peerDisk === null)
    return 'the ring has no record that it has met the other disk';
  if (isIntact || isConfirmed(drbd, facts)) return null;
  if (ring.floor === floorWithout(ring.self.address))
    return 'the service has run on after this disk had failed';
  // The disks may have met only between two rounds, or before the keeper had started.
  return drbd.isResyncSource || isLastCopy(ring, facts) ? null : NOT_COMPARED;
}
