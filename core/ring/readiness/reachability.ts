/** Decides from all that one member knows of its ring which members are reachable. */
import type { RingConfig, RingMember } from '../config/model.ts';
import { isWitness } from '../config/witness-address.ts';
import type { RingDocument } from '../report/ring-documents.ts';
import type { HeardReport, ReportsDocument } from '../report/heard-reports.ts';
import { contactIn, type MemberReport } from '../report/member-report.ts';

export interface RingKnowledge {
  readonly config: RingConfig;
  readonly ring: RingDocument;
  readonly reports: ReportsDocument;
}

export interface SeenMember {
  readonly member: RingMember;
  readonly address: string;
  readonly isSelf: boolean;
  readonly isGeobooth: boolean;
  readonly latest: HeardReport | null;
  /** Its newest report; null: none has arrived. */
  readonly report: MemberReport | null;
  /** How long ago any member received a datagram from it; null: never. */
  readonly heardAgoMs: number | null;
  readonly isThere: boolean;
  /** A booth daemon that has had no reason to send anything for long: it counts as reachable, but may be lost. */
  readonly isAssumed: boolean;
}

/** All members, in the order of booth.conf. */
export function membersSeen(knowledge: RingKnowledge): readonly SeenMember[] {
  const limitMs = silenceMs(knowledge);
  return knowledge.config.members.map((member): SeenMember => {
    const address = member.address.text;
    const own = knowledge.ring.members.find((one) => one.address === address);
    const latest = knowledge.reports.members.find((one) => one.address === address) ?? null;
    const place = { member, address, latest, report: latest?.report ?? null, isAssumed: false };
    const isSelf = own?.isServer === true;
    const heard = own?.heard ?? null;
    if (isSelf || heard === null)
      return { ...place, isSelf, isGeobooth: isSelf, heardAgoMs: null, isThere: isSelf };
    const { agoMs } = heard;
    // Only geobooth gives reports. Members that do not hold a ticket may never exchange a datagram.
    const isGeobooth = heard.isGeobooth || (place.report !== null && latest?.problem === null);
    const heardAgoMs = isGeobooth ? agoMs : lastHeardByAnyMs(knowledge, address, agoMs);
    const isKnown = isGeobooth || (agoMs === null && isGeoboothElsewhere(knowledge, address));
    const seen = { ...place, isSelf, isGeobooth: isKnown, heardAgoMs };
    return { ...seen, ...presenceOf(seen, knowledge, limitMs) };
  });
}

function presenceOf(
  seen: Omit<SeenMember, 'isThere'>,
  knowledge: RingKnowledge,
  limitMs: number | null,
): Pick<SeenMember, 'isThere' | 'isAssumed'> {
  const { latest, address, isGeobooth, heardAgoMs } = seen;
  const known = (isThere: boolean) => ({ isThere, isAssumed: false });
  if (isWitness(seen.member)) return known(latest?.problem === null);
  if (latest?.problem?.otherPort !== undefined) return known(false);
  if (isGeobooth) {
    const isAsking = latest?.problem?.isAsking === true;
    return known(
      isAsking ||
        (latest?.udp === 'both' && latest.problem !== null) ||
        onlyVotes(knowledge.reports.members, address) ||
        isAlive(seen, limitMs, longestPauseMs(knowledge, address)),
    );
  }
  // It has answered, whatever it runs.
  if (latest !== null && isRefusal(latest)) return known(true);
  return presenceOfBooth(knowledge, address, heardAgoMs);
}

function presenceOfBooth(
  knowledge: RingKnowledge,
  address: string,
  heardAgoMs: number | null,
): Pick<SeenMember, 'isThere' | 'isAssumed'> {
  if (heardAgoMs === null) return { isThere: false, isAssumed: false };
  // A booth daemon sends only while it holds a ticket, or to answer the holder, who must have reported what it hears.
  const canTell = (holder: string | null): boolean =>
    holder === address ||
    knowledge.reports.members.some(
      (one) => one.address === holder && one.report !== null && one.problem === null,
    );
  const limitMs = silenceMs(knowledge, canTell) ?? unansweredMs(knowledge);
  if (limitMs !== null) return { isThere: heardAgoMs <= limitMs, isAssumed: false };
  const quietMs = silenceAmong(knowledge.config.tickets) ?? 0;
  return { isThere: true, isAssumed: heardAgoMs > quietMs };
}

export const KEY_REFUSED = 'answer-not-authentic';
export const CLOCK_REFUSED = 'report-clock-refused';

/** The member answers, but refuses the key or the clock here. */
export const isRefusal = ({ problem }: HeardReport): boolean =>
  [KEY_REFUSED, CLOCK_REFUSED].includes(problem?.code ?? '');

/** Its host refuses connections to the port of the ring, and nothing shows that a daemon runs there. */
export const hasNoDaemon = ({ latest, isThere }: SeenMember): boolean =>
  !isThere && latest?.problem?.cause === 'ECONNREFUSED' && latest.problem.otherPort === undefined;

/** This member has never heard of it, not even before its own last restart. */
export const hasNeverJoined = ({ member, isThere, heardAgoMs, latest }: SeenMember): boolean =>
  !isThere && !isWitness(member) && heardAgoMs === null && latest?.remembered === undefined;

/** Some member hears two hosts with this address, so nothing that either says counts. */
export const runsTwice = ({ address }: SeenMember, seen: readonly SeenMember[]): boolean =>
  seen.some(
    ({ isThere, report }) =>
      isThere &&
      report?.shortcomings?.some((one) => one.code === 'runs-twice' && one.member === address) ===
        true,
  );

type Contact = Pick<SeenMember, 'heardAgoMs' | 'latest'>;

/** How long ago this member last got a packet or an answer from it; null: never. */
export function contactAgoMs({ heardAgoMs, latest }: Contact): number | null {
  const all = [heardAgoMs, latest?.agoMs ?? null].filter((agoMs) => agoMs !== null);
  return all.length === 0 ? null : Math.min(...all);
}

/** A busy member needs so long for an answer. */
export const ANSWER_MS_MIN = 1500;

/**
 * The longest time without a packet between this member and another one, if either holds a ticket: the holder sends at
 * every renewal, and gets an answer within `timeout`.
 */
function longestPauseMs({ config, ring }: RingKnowledge, address: string): number {
  const holders = new Map(ring.tickets.map(({ ticket, leader }) => [ticket, leader]));
  const pauses = config.tickets
    .filter(({ name, mode }) => {
      const holder = holders.get(name) ?? null;
      return mode === 'automatic' && (holder === ring.server || holder === address);
    })
    .map(({ renewalMs, timeoutMs }) => renewalMs + Math.max(timeoutMs, ANSWER_MS_MIN));
  return Math.min(...pauses);
}

/** A member that has sent nothing for 1.5 renewals and 2 s counts as silent. */
const RENEWALS_MISSED = 1.5;
const SLACK_MS = 2000;

/**
 * The longest silence to expect from a member while a ticket is renewed by a holder that `counts`; null: no such
 * ticket, so that members have no reason to send anything.
 */
export function silenceMs(
  { config, ring }: RingKnowledge,
  counts: (holder: string | null) => boolean = () => true,
): number | null {
  const renewed = new Set(
    ring.tickets
      .filter(({ state, leader }) => state === 'granted' && counts(leader))
      .map(({ ticket }) => ticket),
  );
  return silenceAmong(
    config.tickets.filter(({ name, mode }) => mode === 'automatic' && renewed.has(name)),
  );
}

const silenceAmong = (renewed: RingConfig['tickets']): number | null =>
  renewed.length === 0
    ? null
    : Math.min(...renewed.map(({ renewalMs }) => renewalMs)) * RENEWALS_MISSED + SLACK_MS;

/** An election lasts one timeout, and the next one starts at most eight timeouts later. */
const TIMEOUTS_MISSED = 10;

/** While this member loses elections, reachable members answer it within this time; null: it loses none. */
function unansweredMs({ config, ring }: RingKnowledge): number | null {
  const losing = new Set(
    ring.tickets
      .filter(({ failedElections = 0 }) => failedElections > 0)
      .map(({ ticket }) => ticket),
  );
  const timeouts = config.tickets
    .filter(({ name }) => losing.has(name))
    .map(({ timeoutMs }) => timeoutMs);
  return timeouts.length === 0 ? null : Math.min(...timeouts) * TIMEOUTS_MISSED + SLACK_MS;
}

/** After these failures over TCP, only recent datagrams can prove that a member runs. */
const SILENT = ['no-connection', 'no-answer-in-time'];

/**
 * A member is alive if it answers over TCP or has sent datagrams recently. Where no connection can be made, the
 * datagrams must be much newer than its last answer: otherwise it may have sent them just before it stopped. While a
 * question is open, nothing has failed yet, but the pause tells.
 */
function isAlive(
  { latest, heardAgoMs }: Contact,
  limitMs: number | null,
  longestPauseMs: number,
): boolean {
  const found = latest?.problem ?? null;
  const isRefused = found !== null && !SILENT.includes(found.code);
  if (!isRefused && (contactAgoMs({ latest, heardAgoMs }) ?? 0) > longestPauseMs) return false;
  if (found === null) return true;
  if (heardAgoMs === null) return false;
  if (limitMs === null) return !SILENT.includes(found.code);
  if (heardAgoMs > limitMs) return false;
  const answeredAgoMs = latest?.agoMs ?? null;
  return (
    found.code !== 'no-connection' || answeredAgoMs === null || answeredAgoMs - heardAgoMs > limitMs
  );
}

/** Another member may have heard a geobooth member that this one has not heard yet. */
const isGeoboothElsewhere = ({ reports }: RingKnowledge, address: string): boolean =>
  reports.members.some(({ report }) =>
    report?.heard.some((one) => one.address === address && one.isGeobooth),
  );

/** A booth daemon cannot be asked, so everything that any member received from it counts. */
function lastHeardByAnyMs(
  { reports }: RingKnowledge,
  address: string,
  own: number | null,
): number | null {
  const others = reports.members.flatMap(({ report, agoMs }) => {
    const heard = report?.heard.find((one) => one.address === address)?.agoMs ?? null;
    return heard === null || agoMs === null ? [] : [heard + agoMs];
  });
  const all = own === null ? others : [own, ...others];
  return all.length === 0 ? null : Math.min(...all);
}

/** Reachable, but its messages and ours are refused, because of the key or the clocks. */
export const isRefused = ({ latest }: SeenMember): boolean => latest !== null && isRefusal(latest);

/** A holder gets the member's votes, but not its reports. Failed connections then say nothing about who can reach it. */
export const onlyVotes = (reports: readonly (HeardReport | null)[], address: string): boolean =>
  reports.some(
    (one) => one?.problem === null && contactIn(one.report, address)?.onlyVotes === true,
  );

/** Longer than the time between two requests, so a sign of life after it is not the last one of a member that has died. */
export const WITHOUT_REPORT_MS = 12_000;
