/** Decides from the probes of the members where UDP, which carries the votes, and TCP, which carries the reports, are blocked. */
import { contactIn, type MemberReport } from '../report/member-report.ts';
import type { UdpState } from '../report/udp-path.ts';
import type { SeenMember } from './reachability.ts';

/** What `from` has last reported about its contact with `to`; undefined: that report is missing or out of date. */
const reportedContact = (from: SeenMember, to: SeenMember): ReturnType<typeof contactIn> =>
  from.latest?.problem === null ? contactIn(from.report, to.address) : undefined;

const udpAt = (from: SeenMember, to: SeenMember): UdpState | undefined =>
  from.isSelf ? to.latest?.udp : reportedContact(from, to)?.udp;

const isBlocked = (state: UdpState | undefined): boolean => state === 'inbound' || state === 'none';

/** null: unknown, for example because one of the two is down, or runs booth or a release before 0.10.0. */
export function udpWorks(one: SeenMember, other: SeenMember): boolean | null {
  if (!one.isThere || !other.isThere) return null;
  const ends = [udpAt(one, other), udpAt(other, one)];
  if (ends.some(isBlocked)) return false;
  return ends.includes('both') ? true : null;
}

/** Whether `from` cannot connect to `to` over TCP, although that answers its probes. */
export const isTcpBlocked = (from: SeenMember, to: SeenMember): boolean =>
  from.isThere &&
  to.isThere &&
  (from.isSelf ? failsOnlyOverTcp(to.latest) : reportedContact(from, to)?.isTcpBlocked === true);

export const failsOnlyOverTcp = (latest: SeenMember['latest']): boolean =>
  latest?.problem?.code === 'no-connection' && latest.udp === 'both';

function missesAltogether(from: SeenMember, to: SeenMember): boolean {
  const contact = from.isThere && !from.isSelf ? reportedContact(from, to) : undefined;
  return (
    from.report?.answersProbes === true &&
    contact?.isAnswering === false &&
    contact.isAsking !== true &&
    contact.udp === undefined
  );
}

/** Neither UDP nor TCP passes, so each takes the other for down. Only a third member, which gets both reports, can see that. */
export const areCutApart = (one: SeenMember, other: SeenMember): boolean =>
  missesAltogether(one, other) && missesAltogether(other, one);

/** Blocked UDP paths that have a member in common, so that one firewall rule is likely to be missing. */
export interface UdpBlock {
  readonly member: SeenMember;
  readonly others: readonly SeenMember[];
  /** Which datagrams of `member` are lost; `unknown`: perhaps those in both directions. */
  readonly direction: 'incoming' | 'outgoing' | 'unknown';
}

function directionOf(member: SeenMember, other: SeenMember): UdpBlock['direction'] {
  if (udpAt(other, member) === 'inbound') return 'incoming';
  return udpAt(member, other) === 'inbound' ? 'outgoing' : 'unknown';
}

/** Covers all blocked paths, the largest group first. */
export function udpBlocks(members: readonly SeenMember[]): readonly UdpBlock[] {
  const [worst] = members
    .map((member) => ({ member, others: members.filter((one) => udpWorks(member, one) === false) }))
    .toSorted((one, other) => other.others.length - one.others.length);
  if (worst === undefined || worst.others.length === 0) return [];
  const { member, others } = worst;
  const [direction = 'unknown', another] = new Set(others.map((one) => directionOf(member, one)));
  const [only, second] = others;
  const block: UdpBlock =
    direction === 'outgoing' && only !== undefined && second === undefined
      ? { member: only, others: [member], direction: 'incoming' }
      : { member, others, direction: another === undefined ? direction : 'unknown' };
  return [block, ...udpBlocks(members.filter((one) => one !== member))];
}

/** `UDP packets from paris and nice do not reach lyon (port 9929)`. */
export function udpBlockText({ member: { address, member }, others, direction }: UdpBlock): string {
  const names = others.map((one) => one.address);
  const what = {
    incoming: `from ${names.join(' and ')} do not reach ${address}`,
    outgoing: `from ${address} do not reach ${names.join(' or ')}`,
    unknown: `do not pass between ${address} and ${names.join(' or ')}`,
  }[direction];
  return `UDP packets ${what} (port ${String(member.port)})`;
}

/** The members whose UDP path a member has found blocked. */
export const udpBlockedIn = ({ heard }: MemberReport): readonly string[] =>
  heard.filter(({ udp }) => isBlocked(udp)).map(({ address }) => address);

/** The members at both ends of the paths that only the later of two reports of a member calls blocked. */
export function newlyBlockedEnds(earlier?: MemberReport, later?: MemberReport): readonly string[] {
  if (later === undefined) return [];
  const known = earlier === undefined ? [] : udpBlockedIn(earlier);
  const added = udpBlockedIn(later).filter((one) => !known.includes(one));
  return added.length === 0 ? [] : [later.address, ...added];
}

/** The members whose votes a site lacks for a quorum because UDP is blocked; empty: it could get a quorum. */
export function votersBlockedIn(report: MemberReport): readonly string[] {
  const blocked = udpBlockedIn(report);
  return 2 * blocked.length >= report.heard.length + 1 ? blocked : [];
}

/** The same while the probes are undecided: those members answer over TCP, but no datagram of theirs has arrived since the start. */
export function votersUnheardIn({ heard, answersProbes }: MemberReport): readonly string[] {
  const unheard = heard
    .filter(
      ({ udp, agoMs, isAnswering }) => udp !== 'both' && agoMs === null && isAnswering === true,
    )
    .map(({ address }) => address);
  return answersProbes === true && 2 * unheard.length >= heard.length + 1 ? unheard : [];
}
