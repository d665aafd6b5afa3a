/**
 * Collects the reports of all members for status and explain. Where reports seem to contradict each
 * other, new ones are requested first, because the contradiction may only come from their age.
 */
import { problem, type Problem, err, ok, receivedCode, type Result } from '../../base/problem.ts';
import { requestMemberReport } from '../../client/request-member-report.ts';
import { keptFor } from '../../host/timed-cache.ts';
import type { RingMember } from '../../ring/config/model.ts';
import { isWitness } from '../../ring/config/witness-address.ts';
import type { Peer } from '../../ring/member/peer.ts';
import type { Member } from '../../ring/member/model.ts';
import type { OwnReport } from '../../ring/member/ports.ts';
import { doubtsIn } from '../../ring/view/explain.ts';
import { AT_REST_MS, isAtRest, isUnsettled } from '../../ring/report/at-rest.ts';
import type { HeardReport, ReportsDocument } from '../../ring/report/heard-reports.ts';
import type { MemberReport } from '../../ring/report/member-report.ts';
import { ringDocument } from '../../ring/report/ring-snapshot.ts';
import { announcer } from './announcer.ts';
import { keeperDesk, type DeskWorld } from './keeper-desk.ts';
import { watchMembers, type MemberWatchOptions } from './member-watch.ts';
import { ownReports, type OwnReports, type OwnReportsOptions } from './own-reports.ts';
import {
  heartbeatMs,
  noReport,
  peerReports,
  type PeerReports,
  type PeerReportsOptions,
} from './peer-reports.ts';
import { witnessReport } from './witness-reports.ts';

export interface RingReports {
  /** The report of this member, made now. */
  readonly own: () => Promise<MemberReport>;
  /** The last reports of all members, renewed if they seem to contradict each other. */
  readonly all: () => Promise<ReportsDocument>;
  /** The report of one member, made now, or why there is none. */
  readonly ask: (of: RingMember, timeoutMs: number) => Promise<Result<MemberReport, Problem>>;
  readonly serveKeeper: OwnReport['serveKeeper'];
  readonly close: () => void;
}

export interface RingReportsOptions
  extends DeskWorld, OwnReportsOptions, MemberWatchOptions, PeerReportsOptions {
  /** Adds what is remembered of members that do not answer. */
  readonly withMemory: (members: readonly HeardReport[]) => readonly HeardReport[];
}

export interface ReportExchange extends RingReports {
  /** Starts to request the reports of the other members regularly, and to act on them. */
  readonly watch: () => void;
}

/** How long a request for all reports waits for new answers. */
const RENEWED_MS = 3000;
/** How long the own report is reused in the list of all; other members always get a new one. */
const OWN_KEPT_MS = 1000;
/** How long a doubt is taken as confirmed while something is moved, starts or stops: that may end at any time. */
const MOVING_MS = 1000;

export function ringReports(given: RingReportsOptions): ReportExchange {
  let isClosed = false;
  const options: RingReportsOptions = {
    ...given,
    defer: (afterMs, call) => given.defer(afterMs, () => (isClosed ? undefined : call())),
  };
  const { member, clock, dial, withMemory } = options;
  let onNews = (): void => undefined;
  const peers = peerReports(options, () => {
    desk.check();
    onNews();
  });
  const desk = keeperDesk(options, peers);
  const reportsWith = (mine: MemberReport | null): ReportsDocument => {
    const reports = reportsOf(options, peers, mine);
    return { ...reports, members: [...withMemory(reports.members)] };
  };
  const announce = announcer(options, peers.canReport);
  const own = ownReports(
    options,
    () => reportsWith(null).members,
    () => {
      announce();
      onNews();
    },
  );
  return {
    own: own.fresh,
    serveKeeper: desk.serve,
    ask: async (of, timeoutMs) => {
      const peer = member.peers.get(of.id);
      if (peer === undefined) return ok(await own.fresh());
      if (isWitness(of)) return reportOfWitness(options, of);
      if (!peers.canReport(peer)) return err(noReport(peer));
      const from = member.setup.self.id;
      const fresh = await requestMemberReport(of, { dial, from, timeoutMs, clock });
      return fresh.ok ? ok(fresh.value.report) : fresh;
    },
    all: keptFor(0, confirmedReports(options, peers, own, reportsWith)),
    watch: () => {
      peers.start();
      onNews = watchMembers(
        options,
        () => reportsWith(null),
        async () => reportsWith(await watchedReport(member, own)),
        () =>
          Promise.all(
            [...member.peers.values()]
              .filter((peer) => peer.member.role === 'site' && peers.canReport(peer))
              .map((peer) => peers.renew(peer.member)),
          ),
      );
    },
    close: () => {
      isClosed = true;
    },
  };
}

/** The other members request this report as often, so it is rarely made only for this. */
async function watchedReport(member: Member, own: OwnReports): Promise<MemberReport> {
  const last = await own.recent(Math.max(AT_REST_MS, heartbeatMs(member)) + OWN_KEPT_MS);
  return isAtRest(last) ? last : own.recent(heartbeatMs(member) + OWN_KEPT_MS);
}

function confirmedReports(
  { member, clock, defer }: RingReportsOptions,
  peers: PeerReports,
  own: OwnReports,
  reportsWith: (mine: MemberReport) => ReportsDocument,
): () => Promise<ReportsDocument> {
  const doubts = (reports: ReportsDocument): readonly string[] => {
    const ring = ringDocument(member, { now: clock.now(), epochMs: clock.epochMs() });
    return doubtsIn({ config: member.setup.config, ring, reports });
  };
  const renew = (isWanted: (peer: Peer) => boolean): Promise<unknown> =>
    Promise.all(
      [...member.peers.values()].filter(isWanted).map((peer) => peers.renew(peer.member)),
    );
  /** Contradictions that remained after all reports were renewed. */
  let confirmed: { readonly doubts: readonly string[]; readonly untilMs: number } = {
    doubts: [],
    untilMs: 0,
  };
  return async () => {
    const mine = await own.recent(OWN_KEPT_MS);
    const limit = new Promise<MemberReport>((resolve) => {
      defer(RENEWED_MS, () => resolve(mine));
    });
    await Promise.race([renew(peers.isOutdated), limit]);
    const known = reportsWith(mine);
    const certain = clock.now() < confirmed.untilMs ? confirmed.doubts : [];
    if (doubts(known).every((one) => certain.includes(one))) return known;
    const [renewed] = await Promise.all([
      Promise.race([own.recent(0), limit]),
      Promise.race([renew(peers.mayAnswer), limit]),
    ]);
    const reports = reportsWith(renewed);
    const isMoving = reports.members.some(({ report }) => report !== null && isUnsettled(report));
    confirmed = {
      doubts: doubts(reports),
      untilMs: clock.now() + (isMoving ? MOVING_MS : heartbeatMs(member)),
    };
    return reports;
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
