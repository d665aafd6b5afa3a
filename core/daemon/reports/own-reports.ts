/** Keeps the report of this member current, and notifies the other members when it has changed. */
import type { Log } from '../../ring/member/ports.ts';
import { failsOnlyOverTcp } from '../../ring/readiness/paths.ts';
import { WITHOUT_REPORT_MS } from '../../ring/readiness/reachability.ts';
import type { ReportsDocument } from '../../ring/report/heard-reports.ts';
import type { MemberReport } from '../../ring/report/member-report.ts';
import { essenceOf } from '../../ring/report/report-essence.ts';
import { newFailureWatch, watchFailures } from '../../ring/view/failure-watch.ts';
import { paced } from './paced.ts';
import type { PeerReportsOptions } from './peer-reports.ts';

export interface OwnReportsOptions extends Pick<
  PeerReportsOptions,
  'member' | 'clock' | 'defer' | 'witnesses' | 'changes'
> {
  readonly log: Log;
  /** Gets the last reports of the other members. */
  readonly makeReport: (others: readonly MemberReport[]) => Promise<MemberReport>;
}

export interface OwnReports {
  /** Made now. */
  readonly fresh: () => Promise<MemberReport>;
  /** The last report, unless it is older than `ageMs` or something has changed since. */
  readonly recent: (ageMs: number) => Promise<MemberReport>;
}

/** While many tickets change, a large report is checked for news this often. */
const PERIOD_MS = 1000;

/** Each new report is also searched for failures of resources, together with the last ones of the others. */
export function ownReports(
  options: OwnReportsOptions,
  others: () => ReportsDocument['members'],
  onNews: () => void,
): OwnReports {
  const { member, clock, log, changes } = options;
  let failures = newFailureWatch(clock.epochMs());
  let essence: string | null = null;
  let last: { readonly report: Promise<MemberReport>; atMs: number } | null = null;
  const make = async (): Promise<MemberReport> => {
    const members = others();
    const theirs = members.flatMap((one) => one.report ?? []);
    const made = withAnswers(await options.makeReport(theirs), members);
    const found = watchFailures(failures, [made, ...theirs], clock.epochMs());
    failures = found.watch;
    for (const event of found.events) log.write(event);
    const before = essence;
    essence = essenceOf(made);
    if (essence !== before) onNews();
    const witnesses = member.setup.config.members.flatMap(
      (one) => options.witnesses.of(one)?.report ?? [],
    );
    return witnesses.length === 0 ? made : { ...made, witnesses };
  };
  const fresh = (): Promise<MemberReport> => {
    const startedAt = clock.now();
    // A report that is still being made is shared, however long it takes.
    const entry = { report: make(), atMs: Infinity };
    last = entry;
    entry.report.then(
      () => (entry.atMs = startedAt),
      () => (entry.atMs = -Infinity),
    );
    return entry.report;
  };
  const recent: OwnReports['recent'] = (ageMs) =>
    last !== null && clock.now() - last.atMs < ageMs ? last.report : fresh();
  const check = paced(options, PERIOD_MS, () => recent(Infinity));
  changes.listen((peer) => {
    if (peer !== null) return;
    last = null;
    check();
  });
  return { fresh, recent };
}

/** Says of each member that can report whether it does. */
const withAnswers = (report: MemberReport, members: ReportsDocument['members']): MemberReport => ({
  ...report,
  answersProbes: true,
  heard: report.heard.map((one) => {
    const latest = members.find(({ address }) => address === one.address);
    if (!one.isGeobooth || latest === undefined || (latest.report ?? latest.problem) === null)
      return one;
    const isVoting =
      report.tickets.some(({ isHeldHere }) => isHeldHere) &&
      one.agoMs !== null &&
      one.missesRenewals !== true &&
      (latest.agoMs ?? Infinity) - one.agoMs > WITHOUT_REPORT_MS;
    return {
      ...one,
      ...(isVoting ? { onlyVotes: true } : {}),
      isAnswering: latest.problem === null,
      ...(latest.udp === undefined ? {} : { udp: latest.udp }),
      ...(latest.isUdpInDoubt === true ? { isUdpInDoubt: true } : {}),
      ...(failsOnlyOverTcp(latest) ? { isTcpBlocked: true } : {}),
      ...(latest.problem?.isAsking === true ? { isAsking: true } : {}),
    };
  }),
});
