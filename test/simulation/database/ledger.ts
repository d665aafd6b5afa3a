/**
 * Checks that no primary lacks an acknowledged commit. It accepts only the four losses that docs/postgresql-failures.md lists and that can
 * occur here, and counts them: a forced grant that has taken effect, and before the ring has had time to store the floor, a snapshot or a
 * lost journal while those that could reveal it do not answer, or with `nearby` the loss of several sites.
 */
import type { Ring } from '../../../site/simulation/engine/ring.ts';
import type { Observation } from '../../../site/simulation/observation.ts';
import { hostOf } from '../../../site/simulation/strike.ts';
import type { CheckScene } from '../checkers/checker.ts';
import type { Reach } from './reach.ts';
import { hasRecord, recordAt, timelineAt, type WalRecord } from './records.ts';
import type { DatabaseSite, DataDisk } from './server.ts';

export type CommitLedger = ReturnType<typeof commitLedger>;

export const SNAPSHOT_LOSSES = 'seeds that lose a commit under the exception for snapshots';

/** Reports that a fault has delayed arrive within this time after its end. */
const AFTERMATH_MS = 15_000;
const KEEPER_MS = 60_000;
/** Within this time, a healthy ring has stored a floor above a commit. */
const FLOOR_MS = 5000;

export function commitLedger(
  { ring, sites, reach }: { ring: Ring; sites: readonly DatabaseSite[]; reach: Reach },
  scene: CheckScene,
  first: DataDisk,
) {
  const [ticket] = scene.plan.tickets;
  const book = {
    acknowledged: first.last,
    acknowledgedMs: 0,
    /** The site that has last acknowledged a commit. */
    primary: null as DatabaseSite | null,
    /** After it was acknowledged, its primary has run undisturbed for `FLOOR_MS`. */
    settled: first.last,
    settling: { record: first.last, sinceMs: 0 },
    /** A commit that its own primary has lost, and that a standby must therefore keep. */
    orphan: null as WalRecord | null,
    lostMs: -Infinity,
    /** The last time at which something may have kept the floor from rising. */
    calmMs: 0,
    /** By member: when it last lost its journal. */
    forgotMs: new Map<string, number>(),
    /** By site: the site that has last asked to mark it as behind. */
    markers: new Map<string, DatabaseSite>(),
    settledMs: 0,
    forced: new Set<string>(),
    reverted: new Set<DatabaseSite>(),
  };
  const grantedMs = new Map<string, number>();
  /** By request: the site of each forced grant that has no final answer yet. */
  const forcing = new Map<number, string>();
  let hasCountedSnapshot = false;
  const isCurrentFor = (site: DatabaseSite, other: DatabaseSite): boolean =>
    hostOf(ring, site.name)
      .running?.member.tickets.get(ticket?.name ?? '')
      ?.state.copies?.behind.includes(hostOf(ring, other.name).member.id) !== true;
  /** postgresql-failures.md: its daemon does not answer, or its keeper has had a minute to do so. */
  const isSilent = (one: DatabaseSite, to: DatabaseSite): boolean =>
    !reach.isAnswering(one.name, to.name) ||
    (one.untilMs.frozen > scene.nowMs() - AFTERMATH_MS &&
      scene.nowMs() - (grantedMs.get(to.name) ?? Infinity) >= KEEPER_MS);
  /** Why no current site could reveal the snapshot; null: one could. */
  const whyUnrevealed = (site: DatabaseSite): string | null => {
    const others = sites.filter(
      (other) => hasRecord(other.disk.last, book.acknowledged) && isCurrentFor(site, other),
    );
    if (others.length === 0) return 'of the only current copy';
    return others.every((one) => isSilent(one, site)) ? 'while the others are silent' : null;
  };
  const hasForgotten = (name: string): boolean =>
    (book.forgotMs.get(name) ?? -Infinity) >= book.settledMs;
  /** A quorum has stored the record. It is lost only if each member of some quorum has forgotten it or was silent. */
  const mayHaveLostRecord = (site: DatabaseSite): boolean => {
    const members = reach.membersAt(site.name);
    const electedMs = scene.nowMs() - (grantedMs.get(site.name) ?? 0) + AFTERMATH_MS;
    const missing = members.filter(
      (name) => hasForgotten(name) || reach.wasSilent(name, site.name, electedMs),
    );
    return members.some(hasForgotten) && 2 * missing.length > members.length;
  };
  /** locations.md: at least two sites had the commit, none that is current can deliver it, and the keeper has said so. */
  const hasLostLocation = (site: DatabaseSite): boolean => {
    if (scene.plan.nearbyLagBytes === undefined) return false;
    const hasLostData = (one: DatabaseSite): boolean =>
      book.reverted.has(one) || one.disk.system !== first.system;
    const owners = sites.filter(
      (one) =>
        one !== site &&
        isCurrentFor(site, one) &&
        (hasRecord(one.disk.last, book.acknowledged) || hasLostData(one)),
    );
    return (
      owners.length > 1 &&
      owners.every((one) => hasLostData(one) || isSilent(one, site)) &&
      (site.warnsOfLoss === true || owners.some((one) => book.reverted.has(one)))
    );
  };
  const excuseFor = (site: DatabaseSite, { last, system }: DataDisk): string | null => {
    if (system !== first.system) return null;
    if (book.forced.has(site.name)) return 'a forced grant';
    if (!hasRecord(last, book.settled)) return null;
    if (hasLostLocation(site)) return 'the loss of a location';
    const why = book.reverted.has(site) ? whyUnrevealed(site) : null;
    if (why !== null) return `a young snapshot ${why}`;
    return mayHaveLostRecord(site) ? 'a lost journal' : null;
  };
  const judge = (site: DatabaseSite, disk: DataDisk): void => {
    if (hasRecord(disk.last, book.acknowledged)) return;
    const excuse = excuseFor(site, disk);
    if (excuse === null)
      scene.report(
        `${site.name} is the primary at ${disk.last.lsn} without the acknowledged commit ${book.acknowledged.lsn} of timeline ${timelineAt(book.acknowledged)}`,
      );
    scene.measure(`losses after ${excuse ?? 'nothing'}`, 1);
    const isSnapshot = excuse?.includes('snapshot') === true;
    if (isSnapshot && !hasCountedSnapshot) scene.measure(SNAPSHOT_LOSSES, 1);
    hasCountedSnapshot ||= isSnapshot;
    const isOwn =
      isSnapshot &&
      ![...book.forgotMs.keys()].some(hasForgotten) &&
      disk.ownTimeline === timelineAt(book.acknowledged);
    let common = disk.last;
    while (common.previous !== null && !hasRecord(book.acknowledged, common))
      common = common.previous;
    Object.assign(book, {
      orphan: isOwn ? book.acknowledged : null,
      acknowledged: common,
      settled: recordAt(common, book.settled.lsn),
      // The ring must recover from the loss of a location without an operator.
      lostMs: excuse === 'the loss of a location' ? book.lostMs : scene.nowMs(),
    });
  };
  /** What counts is what each site has received, because it may have lost its disk since. */
  const checkCopies = (site: DatabaseSite, record: WalRecord): void => {
    const { minCopies = 1 } = scene.plan;
    const mayHave = (one: DatabaseSite): boolean => hasRecord(one.received, record);
    if (minCopies > 1 && sites.filter((one) => one !== site && mayHave(one)).length < minCopies - 1)
      scene.report(`${site.name} acknowledges a commit that too few sites have`);
  };
  const force = (host: string): void => {
    book.forced.add(host);
    [book.orphan, book.calmMs] = [null, Math.max(book.calmMs, scene.nowMs())];
  };
  const observeGrants = (seen: Observation): void => {
    if (seen.kind === 'asked' && seen.verb === 'grant' && seen.isForced && !('movedBy' in seen))
      forcing.set(seen.request, seen.host);
    if (seen.kind === 'granting') {
      grantedMs.set(seen.host, scene.nowMs());
      if ([...forcing.values()].includes(seen.host)) force(seen.host);
    }
    if (seen.kind !== 'answered' || !seen.isFinal || seen.result === 'pending') return;
    if (forcing.delete(seen.request) && seen.result === 'success') force(seen.host);
  };
  return {
    book,
    observe: (seen: Observation): void => {
      observeGrants(seen);
      if (seen.kind !== 'forgot') return;
      book.forgotMs.set(seen.host, scene.nowMs());
      book.orphan = null;
    },
    transfer: (from: DatabaseSite, to: DatabaseSite): void => {
      scene.measure('WAL transfers', 1);
      if (book.reverted.has(from) && !hasRecord(to.disk.last, book.acknowledged))
        book.reverted.add(to);
    },
    mark: (by: DatabaseSite, address: string): void => {
      scene.measure('marks', 1);
      book.markers.set(address, by);
    },
    trace: ({ name }: DatabaseSite, message: string): void =>
      ring.observe({
        kind: 'logged',
        host: name,
        event: { level: 'info', event: 'database', message: `database: ${message}`, fields: {} },
      }),
    promote: (site: DatabaseSite, disk: DataDisk): void => {
      scene.measure('promotions', 1);
      book.calmMs = Math.max(book.calmMs, scene.nowMs());
      judge(site, disk);
    },
    acknowledge: (site: DatabaseSite, record: WalRecord): void => {
      const nowMs = scene.nowMs();
      scene.measure('commits', 1);
      book.primary = site;
      judge(site, site.disk);
      checkCopies(site, record);
      if (record.lsn > book.acknowledged.lsn)
        [book.acknowledged, book.acknowledgedMs] = [record, nowMs];
      for (const one of book.reverted)
        if (hasRecord(one.disk.last, record)) book.reverted.delete(one);
      const isCalm = book.settling.sinceMs > Math.max(book.calmMs, reach.disturbedUntilMs());
      if (isCalm && nowMs - book.settling.sinceMs < FLOOR_MS) return;
      if (isCalm) [book.settled, book.settledMs] = [book.settling.record, book.settling.sinceMs];
      if (isCalm) book.forced.clear();
      book.settling = { record, sinceMs: nowMs };
    },
    rewind: (site: DatabaseSite, to: WalRecord): void => {
      scene.measure('rewinds', 1);
      const discards = (record: WalRecord | null): boolean =>
        record !== null && hasRecord(site.disk.last, record) && !hasRecord(to, record);
      if (
        discards(book.acknowledged) ||
        (discards(book.orphan) && site.disk.ownTimeline < timelineAt(to))
      )
        scene.report(`the rewind of ${site.name} discards an acknowledged commit`);
    },
    replace: (site: DatabaseSite, { disk: { last } }: DatabaseSite): void => {
      scene.measure('new copies', 1);
      const discards = (record: WalRecord | null): boolean =>
        record !== null && hasRecord(site.disk.last, record) && !hasRecord(last, record);
      if (discards(book.acknowledged) || discards(book.orphan))
        scene.report(`the new copy at ${site.name} discards an acknowledged commit`);
    },
    noteChunk: (): void => scene.measure('chunks of WAL in notes', 1),
    noteEarlyFollower: (): void => scene.measure('standbys that follow before the promotion', 1),
    confuse: (site: DatabaseSite): void =>
      scene.report(`${site.name} and its primary have different WAL on the same timeline`),
  };
}
