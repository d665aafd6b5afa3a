/** Requests the reports of the other members regularly and when they announce a change, and keeps the last one of each. */
import type { MemberId } from '../../base/address.ts';
import { problem, type Problem } from '../../base/problem.ts';
import type { Dial } from '../../client/dial.ts';
import {
  requestMemberReport,
  requestRefusal,
  type FreshReport,
  type WallReading,
} from '../../client/request-member-report.ts';
import { tcpDial } from '../../client/tcp-dial.ts';
import { untilNextLookMs } from '../../host/boot-clock.ts';
import type { RingMember } from '../../ring/config/model.ts';
import { isWitness } from '../../ring/config/witness-address.ts';
import type { Member } from '../../ring/member/model.ts';
import { hasSpoken, isGeobooth, type Peer } from '../../ring/member/peer.ts';
import type { Clock, Defer } from '../../ring/member/ports.ts';
import { readClock, type KnownClock } from '../../ring/view/clock-drift.ts';
import { AT_REST_MS, isAtRest } from '../../ring/report/at-rest.ts';
import type { HeardReport } from '../../ring/report/heard-reports.ts';
import { contactIn, type MemberReport } from '../../ring/report/member-report.ts';
import { newlyBlockedEnds } from '../../ring/readiness/paths.ts';
import { KEY_REFUSED } from '../../ring/readiness/reachability.ts';
import type { ChangeNotices } from '../change-notices.ts';
import type { Askers } from '../history/follow-log.ts';
import type { WitnessView } from '../witness/site-witnesses.ts';
import type { MemberAccess } from '../member-access.ts';
import { paced } from './paced.ts';
import { udpPaths, type TcpEvidence } from './udp-paths.ts';

export interface PeerReports {
  /** Requests a new report; resolves when the answer is stored, or the request has failed. */
  readonly renew: (of: RingMember) => Promise<void>;
  /** The last report of a member, or why there is none. */
  readonly latest: (peer: Peer, epochMs: number) => LatestReport;
  /** False: the member has not been heard, or runs booth, so it cannot give a report. */
  readonly canReport: (peer: Peer) => boolean;
  /** The last request has not failed, or the member has shown since then that it runs. */
  readonly mayAnswer: (peer: Peer) => boolean;
  /** It has announced a change since its last report was requested, or that report has been left at rest. */
  readonly isOutdated: (peer: Peer) => boolean;
  /** Starts the regular requests. */
  readonly start: () => void;
}

export type LatestReport = Pick<
  HeardReport,
  'report' | 'agoMs' | 'problem' | 'clock' | 'udp' | 'isUdpInDoubt'
>;

export interface PeerReportsOptions {
  readonly member: Member;
  readonly clock: Clock;
  readonly askers: Askers;
  readonly dial: Dial;
  readonly probes: MemberAccess['probes'];
  readonly witnesses: WitnessView;
  readonly defer: Defer;
  readonly changes: ChangeNotices;
  /** The port that a member uses instead of that of the ring; null: unknown. */
  readonly otherPortOf: (of: RingMember) => Promise<number | null>;
}

const ANSWER_MS = 5000;
const HEARTBEAT_MS_MIN = 1000;
const HEARTBEAT_MS_MAX = 10_000;

/** What is known of one member. */
interface Heard {
  /** The request under way; null: none. */
  readonly asking: Promise<void> | null;
  readonly nextAtMs: number;
  /** When to ask it next whether it refuses this host; null: once it has had time to send something. */
  readonly knockAtMs: number | null;
  readonly fresh: FreshReport | null;
  readonly problem: Unanswered | null;
  /** When the first and the last of the requests failed that have failed in a row; null: the last one did not. */
  readonly failed: { readonly firstEpochMs: number; readonly lastEpochMs: number } | null;
  readonly clock: KnownClock | null;
  /** The last reading of its wall clock. */
  readonly wall: WallReading | null;
}

type Unanswered = Problem & { readonly otherPort?: number };

const unheard: Heard = {
  asking: null,
  nextAtMs: 0,
  knockAtMs: null,
  fresh: null,
  problem: null,
  failed: null,
  clock: null,
  wall: null,
};

/** A member that has gone back to booth is not asked for reports any more, so its last report and error would stay for ever. */
function stillValid(known: Heard | undefined, peer: Peer | undefined): Heard {
  if (known === undefined) return unheard;
  const runsBooth = peer !== undefined && hasSpoken(peer) && !isGeobooth(peer);
  const wasAsked = known.fresh !== null || known.failed !== null;
  return runsBooth && wasAsked ? { ...unheard, asking: known.asking } : known;
}

/** `onNews` is called when a report has arrived after an announcement. */
export function peerReports(options: PeerReportsOptions, onNews: () => void): PeerReports {
  const { member, clock } = options;
  const heard = new Map<MemberId, Heard>();
  const heardOf = ({ id }: RingMember): Heard => stillValid(heard.get(id), member.peers.get(id));
  /** `unasked`: no request has begun since the announcement. */
  const announced = new Map<MemberId, 'unasked' | 'asked'>();
  /** One request at a time per member, so that no older answer arrives after a newer one. */
  const request = (of: RingMember): Promise<void> => {
    const before = heardOf(of);
    if (before.asking !== null || isWitness(of)) return before.asking ?? Promise.resolve();
    const peer = member.peers.get(of.id);
    const question = peer === undefined || canReport(peer) ? ask : knock;
    if (announced.has(of.id)) announced.set(of.id, 'asked');
    const asking = question(options, of, before).then((next) => {
      heard.set(of.id, next);
      if (peer !== undefined && next.failed !== null) paths.checkNow(peer);
      paths.suspect(newlyBlockedEnds(before.fresh?.report, next.fresh?.report));
      if (announced.has(of.id)) onNews();
      if (announced.get(of.id) === 'asked') announced.delete(of.id);
    });
    heard.set(of.id, { ...before, asking });
    return asking;
  };
  const renew = async (of: RingMember): Promise<void> => {
    const { asking } = heardOf(of);
    if (asking !== null && announced.get(of.id) === 'unasked') await asking;
    await request(of);
  };
  const paths = udpPaths({
    ...options,
    heartbeatMs: () => heartbeatMs(member),
    evidenceOf: (peer) => tcpEvidence(options, peer, heardOf(peer.member)),
    requestReport: (peer) => void renew(peer.member),
    onChange: () => options.changes.note(),
  });
  options.changes.listen((of) => of && announced.set(of.id, 'unasked'));
  /** A member that this one has not heard yet may be known to others as geobooth. */
  const canReport = (peer: Peer): boolean =>
    isGeobooth(peer) ||
    (peer.lastReceivedEpochMs === 0 &&
      [...heard.values()].some(({ fresh }) => isKnownIn(fresh?.report, peer.member)));
  const firstKnockAtMs = clock.now() + heartbeatMs(member);
  const dueAtMs = (peer: Peer): number => {
    const { nextAtMs, knockAtMs } = heardOf(peer.member);
    if (isWitness(peer.member)) return Infinity;
    if (canReport(peer)) return nextAtMs + restMs(options, peer, heardOf(peer.member));
    return hasSpoken(peer) ? Infinity : (knockAtMs ?? firstKnockAtMs);
  };
  return {
    renew,
    canReport,
    mayAnswer: (peer) => {
      const { failed } = heardOf(peer.member);
      const contactEpochMs = Math.max(peer.lastAskedEpochMs, peer.lastReceivedEpochMs);
      return canReport(peer) && contactEpochMs >= (failed?.lastEpochMs ?? 0);
    },
    latest: (peer, epochMs) => {
      const known = heardOf(peer.member);
      const why = canReport(peer) ? known.problem : (known.problem ?? noReport(peer));
      const found = why && reportedProblem(why, keepsAsking(options, peer, known));
      return { ...latestOf(known, epochMs, found), ...paths.stateOf(peer) };
    },
    isOutdated: (peer) => isOutdated(options, peer, heardOf(peer.member), announced),
    start: () =>
      keepRenewing(options, renew, (peer) => {
        if (clock.now() >= dueAtMs(peer)) void renew(peer.member);
        paths.check(peer);
      }),
  };
}

/** How much longer than a heartbeat the next request may wait. That needs renewals, which show that the ring works. */
function restMs({ member, clock }: PeerReportsOptions, peer: Peer, known: Heard): number {
  if (known.fresh === null || known.failed !== null || !isAtRest(known.fresh.report)) return 0;
  const periodMs = heartbeatMs(member);
  const isHeard = ({ lastReceivedEpochMs }: Peer): boolean =>
    clock.epochMs() - lastReceivedEpochMs <= periodMs + LATE_MS;
  // A keeper must know at once whether another site is there, and a holder whether a member is.
  const needsOwnSign =
    member.setup.self.role === 'site' && (peer.member.role === 'site' || isHolder(member));
  const hasSign = needsOwnSign ? isHeard(peer) : [...member.peers.values()].some(isHeard);
  return hasSign ? Math.max(0, AT_REST_MS - periodMs) : 0;
}

const LATE_MS = 200;

const isHolder = ({ tickets }: Member): boolean =>
  [...tickets.values()].some(({ state }) => state.lease !== null);

const isOutdated = (
  options: PeerReportsOptions,
  peer: Peer,
  known: Heard,
  announced: ReadonlyMap<MemberId, unknown>,
): boolean =>
  known.failed === null &&
  (announced.has(peer.member.id) ||
    (options.clock.now() >= known.nextAtMs && restMs(options, peer, known) > 0));

function latestOf(
  { fresh, wall, clock }: Heard,
  epochMs: number,
  found: LatestReport['problem'],
): LatestReport {
  return {
    report: fresh?.report ?? null,
    agoMs: fresh === null ? null : Math.max(0, epochMs - fresh.answeredEpochMs),
    problem: found,
    clock: compareClocks(wall, clock),
  };
}

/** A member that announces one change after another is asked at most this often, if its report is slow. */
const PERIOD_MS = 200;

function keepRenewing(
  options: PeerReportsOptions,
  renew: PeerReports['renew'],
  doWhatIsDue: (peer: Peer) => void,
): void {
  const { member, clock, defer, changes } = options;
  const triggers = new WeakMap<RingMember, () => void>();
  changes.listen((of) => {
    if (of === null) return;
    const trigger = triggers.get(of) ?? paced(options, PERIOD_MS, () => renew(of));
    triggers.set(of, trigger);
    trigger();
  });
  const renewDue = (): void => {
    for (const peer of member.peers.values()) doWhatIsDue(peer);
    defer(untilNextLookMs(clock.now()), renewDue);
  };
  defer(untilNextLookMs(clock.now()), renewDue);
}

/** Members request reports once a heartbeat, at whole seconds. */
const ASKED_LATE_MS = 1000;

/** Only a daemon that runs can request a report after a request to it has failed. */
const keepsAsking = (
  { member, clock }: PeerReportsOptions,
  { lastAskedEpochMs }: Peer,
  { failed }: Heard,
): boolean =>
  failed !== null &&
  lastAskedEpochMs >
    Math.max(failed.firstEpochMs, clock.epochMs() - 2 * heartbeatMs(member) - ASKED_LATE_MS);

function tcpEvidence(options: PeerReportsOptions, peer: Peer, known: Heard): TcpEvidence {
  const { fresh, failed } = known;
  const isListed = contactIn(fresh?.report ?? null, options.member.setup.self.address.text);
  const withoutReport = hasSpoken(peer) && !isGeobooth(peer) ? false : null;
  return {
    // A member ignores the probes of a host that its booth.conf does not list.
    answersProbes:
      fresh === null
        ? withoutReport
        : fresh.report.answersProbes === true && isListed !== undefined,
    signOfLife: Math.max(fresh?.answeredEpochMs ?? 0, peer.lastAskedEpochMs),
    isRunning: failed === null ? fresh !== null : keepsAsking(options, peer, known),
    failed,
  };
}

const reportedProblem = (
  { code, message, cause, otherPort }: Unanswered,
  isAsking: boolean,
): HeardReport['problem'] => ({
  code,
  message,
  ...(cause === undefined ? {} : { cause }),
  ...(otherPort === undefined ? {} : { otherPort }),
  ...(isAsking ? { isAsking } : {}),
});

/** Adds the port that the member uses instead of the refused one. */
async function withOtherPort(
  options: PeerReportsOptions,
  of: RingMember,
  found: Problem,
): Promise<Unanswered> {
  if (found.cause !== 'ECONNREFUSED') return found;
  const otherPort = await options.otherPortOf(of);
  return otherPort === null ? found : { ...found, otherPort };
}

async function ask(options: PeerReportsOptions, of: RingMember, before: Heard): Promise<Heard> {
  const { member, clock, askers, dial } = options;
  const askedMs = clock.now();
  const from = member.setup.self.id;
  const historyFrom = askers.wantedOf(of.address.text);
  const answer = await requestMemberReport(of, {
    dial,
    from,
    timeoutMs: ANSWER_MS,
    historyFrom,
    clock,
  });
  if (answer.ok) askers.learn(of.address.text, answer.value.records);
  const between = { askedMs, answeredMs: clock.now() };
  const next = {
    asking: null,
    knockAtMs: null,
    nextAtMs: clock.now() + heartbeatMs(member),
  };
  if (!answer.ok) {
    const { error } = answer;
    const lastEpochMs = clock.epochMs();
    const failed = { firstEpochMs: before.failed?.firstEpochMs ?? lastEpochMs, lastEpochMs };
    const found = await withOtherPort(options, of, error);
    return { ...before, ...next, problem: found, failed, wall: error.clock ?? before.wall };
  }
  const { value: fresh } = answer;
  for (const told of fresh.report.witnesses ?? []) options.witnesses.hear(told);
  const reading = { ...between, theirMs: fresh.report.upMs };
  const wall = { ...fresh, theirEpochMs: fresh.report.takenEpochMs };
  const known = readClock(before.clock, reading);
  return { ...next, fresh, problem: null, failed: null, clock: known, wall };
}

/** Finds out why a member has never sent anything: it may have another key, time or port, or no daemon. */
async function knock(options: PeerReportsOptions, of: RingMember, before: Heard): Promise<Heard> {
  const { member, dial, clock } = options;
  const question = { clock, from: member.setup.self.id, timeoutMs: ANSWER_MS };
  const first = await requestRefusal(of, { ...question, dial });
  // While the key changes, `dial` may have tried the former one.
  const isSure = first?.code !== KEY_REFUSED || member.formerKey === null;
  const refusal = isSure
    ? first
    : await requestRefusal(of, { ...question, dial: tcpDial(member.setup.key) });
  const next = { asking: null, knockAtMs: clock.now() + heartbeatMs(member) };
  const found: Unanswered | null =
    refusal === null ? null : await withOtherPort(options, of, refusal);
  // A daemon that starts later sends first, and is not asked again if it runs booth.
  const isLasting = found?.cause !== 'ECONNREFUSED' || found.otherPort !== undefined;
  return { ...before, ...next, problem: isLasting ? found : null, wall: refusal?.clock ?? null };
}

const isKnownIn = (report: MemberReport | undefined, { address }: RingMember): boolean =>
  report?.heard.some((one) => one.address === address.text && one.isGeobooth) === true;

/** The shortest renewal of all tickets, so that a change shows everywhere within two renewals. */
export function heartbeatMs({ tickets }: Member): number {
  const renewals = [...tickets.values()].map(({ config }) => config.renewalMs);
  return Math.min(HEARTBEAT_MS_MAX, Math.max(HEARTBEAT_MS_MIN, Math.min(...renewals)));
}

/** Why a member cannot give a report. */
export function noReport({ lastReceivedEpochMs, member }: Peer): Problem {
  const address = member.address.text;
  return lastReceivedEpochMs === 0
    ? problem('report-unheard', `no message from ${address} has arrived yet`)
    : problem('report-booth', `${address} runs booth, which gives no reports`);
}

/** The difference of the wall clocks. The member answered at an unknown time between request and answer. */
function compareClocks(wall: WallReading | null, known: KnownClock | null): HeardReport['clock'] {
  if (wall === null) return null;
  const { theirEpochMs, askedEpochMs, answeredEpochMs } = wall;
  const withinMs = Math.max(0, answeredEpochMs - askedEpochMs) / 2;
  return {
    aheadMs: theirEpochMs - askedEpochMs - withinMs,
    withinMs,
    driftPpm: known?.driftPpm ?? null,
  };
}
