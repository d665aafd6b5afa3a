/**
 * Collects the reports of all members for status and explain. Where reports seem to contradict each
 * other, new ones are requested first, because the contradiction may only come from their age.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { problem, type Problem, err, ok, receivedCode, type Result } from '../../base/problem.ts';
import { requestMemberReport } from '../../client/request-member-report.ts';
import { keptFor } from '../../host/timed-cache.ts';
import type { RingMember } from '../../ring/config/model.ts';
import type { ConfigRevision } from '../../ring/config/revision.ts';
import { isWitness } from '../../ring/config/witness-address.ts';
import { doubtsIn } from '../../ring/view/explain.ts';
import type { HeardReport, ReportsDocument } from '../../ring/report/heard-reports.ts';
import type { MemberReport } from '../../ring/report/member-report.ts';
import { ringDocument } from '../../ring/report/ring-snapshot.ts';
import { memberDial } from '../network/member-dial.ts';
import { newFailureWatch, watchFailures } from '../../ring/view/failure-watch.ts';
import { memberMemory } from './member-memory.ts';
import { watchMembers, type MemberWatchOptions } from './member-watch.ts';
import { ownReport, type OwnReportOptions } from './own-report.ts';
import {
  heartbeatMs,
  noReport,
  peerReports,
  type PeerReports,
  type PeerReportsOptions,
} from './peer-reports.ts';
import { keptRingId } from './ring-id.ts';
import { witnessReport } from './witness-reports.ts';
import { apiPortOf } from '../../client/here/api-port.ts';

export interface RingReports {
  /** The report of this member, made now. */
  readonly own: () => Promise<MemberReport>;
  /** The last reports of all members, renewed if they seem to contradict each other. */
  readonly all: () => Promise<ReportsDocument>;
  /** The report of one member, made now, or why there is none. */
  readonly ask: (of: RingMember, timeoutMs: number) => Promise<Result<MemberReport, Problem>>;
  readonly close: () => void;
}

export type RingReportsOptions = OwnReportOptions &
  MemberWatchOptions &
  Pick<PeerReportsOptions, 'askers' | 'witnesses'>;

/** How long a request for all reports waits for new answers. */
const RENEWED_MS = 3000;
/** How long the own report is reused in the list of all; other members always get a new one. */
const OWN_KEPT_MS = 1000;
/** How long a doubt is taken as confirmed while something is moved, starts or stops: that may end at any time. */
const MOVING_MS = 1000;

/** Starts to request the reports of the other members. */
export function ringReports(options: RingReportsOptions): RingReports {
  const { member, clock } = options;
  const dial = memberDial(member, clock);
  const peers = peerReports({
    ...options,
    dial,
    apiPort: apiPortOf(options.local().apiListen, options.settings.stateDir),
  });
  const withMemory = memberMemory(options.settings.stateDir);
  const reportsWith = (mine: MemberReport | null): ReportsDocument => {
    const reports = reportsOf(options, peers, mine);
    return { ...reports, members: [...withMemory(reports.members)] };
  };
  const { own, latest } = ownReports(options, () => reportsWith(null).members);
  const recent = keptFor(OWN_KEPT_MS, own);
  const whole = async (): Promise<ReportsDocument> => reportsWith(await latest());
  const endWatch = watchMembers(options, () => reportsWith(null), whole);
  const doubts = (reports: ReportsDocument): readonly string[] => {
    const ring = ringDocument(member, { now: clock.now(), epochMs: clock.epochMs() });
    return doubtsIn({ config: member.setup.config, ring, reports });
  };
  /** Contradictions that remained after all reports were renewed. */
  let confirmed: { readonly doubts: readonly string[]; readonly untilMs: number } = {
    doubts: [],
    untilMs: 0,
  };
  return {
    own,
    ask: async (of, timeoutMs) => {
      const peer = member.peers.get(of.id);
      if (peer === undefined) return ok(await own());
      if (isWitness(of)) return reportOfWitness(options, of);
      if (!peers.canReport(peer)) return err(noReport(peer));
      const from = member.setup.self.id;
      const fresh = await requestMemberReport(of, { dial, from, timeoutMs });
      return fresh.ok ? ok(fresh.value.report) : fresh;
    },
    all: keptFor(0, async () => {
      const mine = await recent();
      const known = reportsWith(mine);
      const certain = performance.now() < confirmed.untilMs ? confirmed.doubts : [];
      if (doubts(known).every((one) => certain.includes(one))) return known;
      const answering = [...member.peers.values()].filter((peer) => peers.mayAnswer(peer));
      const limit = pause(RENEWED_MS, mine, { ref: false });
      const [renewed] = await Promise.all([
        Promise.race([recent(0), limit]),
        Promise.race([Promise.all(answering.map((peer) => peers.renew(peer.member))), limit]),
      ]);
      const told = reportsWith(renewed);
      const isMoving = told.members.some(({ report }) => report !== null && isUnsettled(report));
      const certainMs = isMoving ? MOVING_MS : heartbeatMs(member);
      confirmed = { doubts: doubts(told), untilMs: performance.now() + certainMs };
      return told;
    }),
    close: () => {
      endWatch();
      peers.close();
    },
  };
}

function reportOfWitness(
  { witnesses, clock }: RingReportsOptions,
  of: RingMember,
): Result<MemberReport, Problem> {
  const moment = { now: clock.now(), epochMs: clock.epochMs() };
  const { report, problem: found } = witnessReport(witnesses, of, moment);
  if (found === null && report !== null) return ok(report);
  const message = `the witness gives no vote: ${found?.message ?? ''}`;
  return err(problem(receivedCode(found?.code ?? 'report-unheard'), message));
}

interface OwnReports {
  /** Made now. */
  readonly own: () => Promise<MemberReport>;
  /** The last one that anybody has requested, unless it is older than a heartbeat. */
  readonly latest: () => Promise<MemberReport>;
}

/** Each new report is also searched for failures of resources, together with the last ones of the others. */
function ownReports(
  options: RingReportsOptions,
  others: () => ReportsDocument['members'],
): OwnReports {
  const { settings, member, clock, log } = options;
  const ringId = keptRingId(settings.stateDir, () => clock.epochMs());
  let failures = newFailureWatch(clock.epochMs());
  let last: { readonly report: MemberReport; readonly atMs: number } | null = null;
  const own = async (): Promise<MemberReport> => {
    const members = others();
    const theirs = members.flatMap((one) => one.report ?? []);
    const made = withAnswers(await ownReport(options, configsOf(members)), members);
    const found = watchFailures(failures, [made, ...theirs], clock.epochMs());
    failures = found.watch;
    for (const event of found.events) log.write(event);
    const witnesses = member.setup.config.members.flatMap(
      (one) => options.witnesses.of(one)?.report ?? [],
    );
    const ring = ringId(theirs.flatMap((one) => one.ring ?? []));
    const report = { ...made, ring, ...(witnesses.length === 0 ? {} : { witnesses }) };
    last = { report, atMs: performance.now() };
    return report;
  };
  const shared = keptFor(0, own);
  const latest = async (): Promise<MemberReport> =>
    last !== null && performance.now() - last.atMs < heartbeatMs(member) + OWN_KEPT_MS
      ? last.report
      : shared();
  return { own, latest };
}

const isUnsettled = ({ moves = [], tickets }: MemberReport): boolean =>
  moves.length > 0 ||
  tickets.some(({ resources }) =>
    resources.some(({ state }) => state === 'starting' || state === 'stopping'),
  );

/** Says of each member that can report whether it does. */
const withAnswers = (report: MemberReport, members: ReportsDocument['members']): MemberReport => ({
  ...report,
  heard: report.heard.map((one) => {
    const told = members.find(({ address }) => address === one.address);
    const isKnown = one.isGeobooth && (told?.report ?? told?.problem ?? null) !== null;
    const asking = told?.problem?.isAsking === true ? { isAsking: true } : {};
    return isKnown ? { ...one, isAnswering: told?.problem === null, ...asking } : one;
  }),
});

/** What the other members use, as far as they number it. */
const configsOf = (members: ReportsDocument['members']): readonly ConfigRevision[] =>
  members.flatMap(({ report }) => {
    const { running: fingerprint, revision } = report?.config ?? {};
    return fingerprint === undefined || revision === undefined ? [] : [{ fingerprint, revision }];
  });

function reportsOf(
  { member, clock, witnesses }: RingReportsOptions,
  peers: PeerReports,
  mine: MemberReport | null,
): ReportsDocument {
  const { config, self } = member.setup;
  const takenEpochMs = clock.epochMs();
  const members = config.members.map((one): HeardReport => {
    const place = { address: one.address.text, role: one.role };
    const moment = { now: clock.now(), epochMs: takenEpochMs };
    if (isWitness(one)) return { ...place, ...witnessReport(witnesses, one, moment) };
    const peer = member.peers.get(one.id);
    if (peer !== undefined) return { ...place, ...peers.latest(peer, takenEpochMs) };
    const agoMs = mine === null ? null : takenEpochMs - mine.takenEpochMs;
    return { ...place, report: mine, agoMs, problem: null, clock: null };
  });
  return { server: self.address.text, takenEpochMs, members };
}
