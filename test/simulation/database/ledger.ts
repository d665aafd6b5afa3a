/**
 * Checks that no primary lacks an acknowledged commit. It accepts only the three losses that docs/postgresql.md lists and that can
 * occur here, and counts them: a forced grant, and before the ring has had time to store the floor, a snapshot that no other current
 * site could reveal or a member that has lost its journal.
 */
import type { Ring } from '../../../site/simulation/engine/ring.ts';
import { hostOf } from '../../../site/simulation/strike.ts';
import type { CheckScene } from '../checkers/checker.ts';
import { hasRecord, recordAt, timelineAt, type WalRecord } from './records.ts';
import type { DatabaseSite, DataDisk } from './server.ts';

export type CommitLedger = ReturnType<typeof commitLedger>;

/** Reports that a fault has delayed arrive within this time after its end. */
const AFTERMATH_MS = 15_000;
/** From the start of a keeper until the others have its note, and a promotion that was decided just before has ended. */
const FIRST_REPORT_MS = 6000;

export function commitLedger(
  ring: Ring,
  scene: CheckScene,
  sites: readonly DatabaseSite[],
  first: DataDisk,
) {
  const [ticket] = scene.plan.tickets;
  const book = {
    acknowledged: first.last,
    acknowledgedMs: 0,
    /** After it was acknowledged, its primary has run undisturbed for a renewal and 5 s. */
    settled: first.last,
    settling: { record: first.last, sinceMs: 0 },
    /** A commit that its own primary has lost, and that a standby must therefore keep. */
    orphan: null as WalRecord | null,
    hasLost: false,
    ringFaults: 0,
    /** The ends of the last faults of the ring, and of any kind. */
    ringCalmMs: 0,
    calmMs: 0,
    forgotMs: -Infinity,
    settledMs: 0,
    forced: new Set<string>(),
    reverted: new Set<DatabaseSite>(),
  };
  const isCurrentFor = (site: DatabaseSite, other: DatabaseSite): boolean =>
    hostOf(ring, site.name)
      .running?.member.tickets.get(ticket?.name ?? '')
      ?.state.copies?.behind.includes(hostOf(ring, other.name).member.id) !== true;
  /** Why no current site could reveal the snapshot; null: one could. */
  const whyUnrevealed = (site: DatabaseSite): string | null => {
    const others = sites.filter(
      (other) => hasRecord(other.disk.last, book.acknowledged) && isCurrentFor(site, other),
    );
    if (others.length === 0) return 'of the only current copy';
    if (
      others.every(
        ({ name, untilMs }) =>
          hostOf(ring, name).running === null || scene.nowMs() < untilMs.off + FIRST_REPORT_MS,
      )
    )
      return 'while the others are stopped';
    return book.ringFaults > 0 || scene.nowMs() < book.ringCalmMs + AFTERMATH_MS
      ? 'during a fault of the ring'
      : null;
  };
  const excuseFor = (site: DatabaseSite, { last, system }: DataDisk): string | null => {
    if (system !== first.system) return null;
    if (book.forced.has(site.name)) return 'a forced grant';
    if (!hasRecord(last, book.settled)) return null;
    const why = book.reverted.has(site) ? whyUnrevealed(site) : null;
    if (why !== null) return `a young snapshot ${why}`;
    return book.forgotMs >= book.settledMs ? 'a lost journal' : null;
  };
  const judge = (site: DatabaseSite, disk: DataDisk): void => {
    if (hasRecord(disk.last, book.acknowledged)) return;
    const excuse = excuseFor(site, disk);
    if (excuse === null)
      scene.report(
        `${site.name} is the primary at ${disk.last.lsn} without the acknowledged commit ${book.acknowledged.lsn} of timeline ${timelineAt(book.acknowledged)}`,
      );
    scene.measure(`losses after ${excuse ?? 'nothing'}`, 1);
    const isOwn =
      excuse?.includes('snapshot') === true &&
      book.forgotMs < book.settledMs &&
      disk.ownTimeline === timelineAt(book.acknowledged);
    let common = disk.last;
    while (common.previous !== null && !hasRecord(book.acknowledged, common))
      common = common.previous;
    Object.assign(book, {
      orphan: isOwn ? book.acknowledged : null,
      acknowledged: common,
      settled: recordAt(common, book.settled.lsn),
      hasLost: true,
    });
  };
  return {
    book,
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
      judge(site, site.disk);
      if (record.lsn > book.acknowledged.lsn)
        [book.acknowledged, book.acknowledgedMs] = [record, nowMs];
      for (const one of book.reverted)
        if (hasRecord(one.disk.last, record)) book.reverted.delete(one);
      const isCalm = book.ringFaults === 0 && book.settling.sinceMs > book.calmMs;
      if (isCalm && nowMs - book.settling.sinceMs < (ticket?.renewalMs ?? 0) + 5000) return;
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
    confuse: (site: DatabaseSite): void =>
      scene.report(`${site.name} and its primary have different WAL on the same timeline`),
  };
}
