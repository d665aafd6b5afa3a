/** Finds what is wrong with the ring as a whole: missing members, differences, and how many more losses it tolerates. */
import { quorumOf } from '../ticket/quorum.ts';
import { cutOffFrom, type CutOff } from './without-quorum.ts';
import type { MemberReport } from './member-report.ts';
import { changeText } from './members-change.ts';
import { finding, type Finding } from './explanation.ts';
import { isTrouble, type Trouble } from './named-state.ts';
import type { TicketDocument } from './ring-documents.ts';
import {
  isRefused,
  otherKeyFindings,
  ownFaultFinding,
  ownFaultIn,
  type OwnFault,
} from './own-fault.ts';
import {
  CLOCK_REFUSED,
  hasNoDaemon,
  KEY_REFUSED,
  membersSeen,
  runsTwice,
  silenceMs,
  type RingSight,
  type SeenMember,
} from './reachability.ts';
import { clockFindings, differenceFindings } from './differences.ts';
import { toleranceText } from './tolerance.ts';
import { spanText } from '../../base/span.ts';

/** `present`: the members that can vote; `spare`: as in `Readiness`. */
export interface RingState {
  readonly seen: readonly SeenMember[];
  readonly quorum: number;
  readonly present: readonly SeenMember[];
  readonly spare: number;
  /** False: all tickets are manual, and work without a quorum. */
  readonly needsQuorum: boolean;
  /** Why the others refuse the messages of this host; null: they do not, or they are to blame. */
  readonly ownFault: OwnFault | null;
  /** Why this member cannot know who holds a ticket; null: it can. */
  readonly cutOff: CutOff | null;
  readonly findings: readonly Finding[];
}

export function ringState(sight: RingSight): RingState {
  const seen = membersSeen(sight);
  const quorum = quorumOf(seen);
  const voters = seen.filter(
    (one) =>
      one.isThere &&
      one.report?.isJournalUsable !== false &&
      !isRefused(one) &&
      !runsTwice(one, seen),
  );
  const proven = voters.filter(({ isAssumed }) => !isAssumed);
  // Booth daemons that are only assumed to be reachable neither raise an alarm nor count as spare members.
  const spare = Math.min(voters.length - quorum, Math.max(0, proven.length - quorum));
  const ownFault = ownFaultIn(seen);
  const blameless = ownFault?.against ?? [];
  const { tickets } = sight.ring;
  const needsQuorum = tickets.length === 0 || tickets.some(({ mode }) => mode === 'automatic');
  return {
    seen,
    needsQuorum,
    quorum,
    present: voters,
    spare,
    ownFault,
    cutOff: cutOffFrom({ seen, present: voters, quorum, ownFault }, sight.ring.takenEpochMs),
    findings: [
      ...(ownFault === null ? [] : [ownFaultFinding(ownFault, sight)]),
      ...(needsQuorum ? quorumFindings(seen, voters, quorum) : []),
      ...otherKeyFindings(seen, ownFault, sight),
      ...seen.flatMap((one) => (blameless.includes(one) ? [] : memberFindings(sight, one))),
      ...oneWayFindings(sight, seen),
      ...differenceFindings(sight, seen),
    ],
  };
}

/** The ring as it matters to a manual ticket, which needs no quorum. */
export const withoutVotes = (ring: RingState, { state }: TicketDocument): RingState => ({
  ...ring,
  spare: Math.max(0, ring.spare),
  cutOff: state === 'unknown' || ring.ownFault !== null ? ring.cutOff : null,
  findings: ring.findings.filter((one) => !ABOUT_QUORUM.includes(one.code)),
});

const ABOUT_QUORUM: readonly Trouble[] = ['no-quorum', 'no-spare-member', 'even-members'];

/** What a member that is not among `present` has done `since` a time. */
export function lossText(one: SeenMember): string {
  if (!one.isThere) return 'has not answered this host';
  if (one.told?.problem?.code === KEY_REFUSED) return 'has had a different key than this host';
  if (one.told?.problem?.code === CLOCK_REFUSED) return 'has had a different time than this host';
  if (one.report?.isJournalUsable !== false) return 'has run on two hosts';
  return 'has not been able to write its journal';
}

function quorumFindings(
  seen: readonly SeenMember[],
  voters: readonly SeenMember[],
  quorum: number,
): readonly Finding[] {
  const missing = seen.filter((one) => !voters.includes(one)).map(({ address }) => address);
  const even =
    seen.length % 2 === 0
      ? [
          finding(
            'even-members',
            null,
            `the ring tolerates the loss of ${String(seen.length / 2 - 1)} of its ${String(seen.length)} members; with 1 more arbitrator it tolerates the loss of ${String(seen.length / 2)}`,
          ),
        ]
      : [];
  if (voters.length < quorum) {
    const message = `this host reaches only ${String(voters.length)} of ${String(seen.length)} members that can vote, ${String(quorum)} are needed; missing: ${missing.join(', ')}`;
    return [finding('no-quorum', null, message), ...even];
  }
  if (voters.length > quorum) return even;
  const message = `${toleranceText(0)}: ${String(voters.length)} of ${String(seen.length)} members can vote, and ${String(quorum)} are needed`;
  return [finding('no-spare-member', null, message), ...even];
}

function memberFindings(sight: RingSight, one: SeenMember): readonly Finding[] {
  const { address, report } = one;
  const journal = report?.isJournalUsable === false ? [journalFinding(address, report)] : [];
  const absence = one.isThere ? missingReportFinding(one) : silenceFinding(one);
  const talk = absence === null ? [] : [absence];
  const lacks = one.isThere ? shortcomingsOf(one) : [];
  const change = one.isThere ? changeFindings(one) : [];
  return [
    ...talk,
    ...journal,
    ...change,
    ...lacks,
    ...clockFindings(sight, one),
    ...fileFindings(one),
  ];
}

function journalFinding(address: string, { journalFailure: why }: MemberReport): Finding {
  const failure = why === undefined ? 'cannot write its journal' : `does not vote: ${why}`;
  return finding('journal-unusable', address, `${address} ${failure}`);
}

const changeFindings = ({ address, report }: SeenMember): readonly Finding[] =>
  report?.membersChange === undefined
    ? []
    : [finding('members-changing', address, `${address}: ${changeText(report.membersChange)}`)];

const shortcomingsOf = ({ address, report }: SeenMember): readonly Finding[] =>
  (report?.shortcomings ?? []).map(({ code, message, next = null, member = address }) =>
    finding(isTrouble(code) ? code : 'other-obstacle', member, message, next),
  );

/** The command to run on a member whose port could not be reached. A timeout may be caused by a firewall. */
export function portRemedy(cause: string | undefined, port: number): string {
  if (cause === 'ECONNREFUSED') return 'geo booth start';
  const ports = `--add-port=${String(port)}/tcp --add-port=${String(port)}/udp`;
  return `firewall-cmd --permanent ${ports} && firewall-cmd --reload`;
}

function silenceFinding(one: SeenMember): Finding {
  const { address, told, heardAgoMs } = one;
  const ago = heardAgoMs === null ? 'never heard' : `last heard ${spanText(heardAgoMs)} ago`;
  if (hasNoDaemon(one)) {
    const message = `no daemon answers at ${address} (connection refused; ${ago})`;
    return finding('member-silent', address, message, 'geo booth start');
  }
  const why = told?.problem ?? null;
  const more = why === null || why.code.startsWith('report-') ? '' : `: ${why.message}`;
  // A timeout says nothing of a firewall there: the whole host may be down.
  return finding('member-silent', address, `${address} does not answer (${ago})${more}`);
}

/** Why a reachable member has no up-to-date report; null: it has one. */
function missingReportFinding(one: SeenMember): Finding | null {
  const { address, told, isGeobooth, report } = one;
  const {
    code = '',
    cause,
    message = `${address} has not reported its state yet`,
  } = told?.problem ?? {};
  if (code === KEY_REFUSED) return null;
  if (code === CLOCK_REFUSED) {
    // Where its clock could be read, `clockFindings` says how far it is off.
    return (told?.clock ?? null) === null
      ? finding('clock-skew', address, message, 'chronyc makestep')
      : null;
  }
  if (code === 'no-connection') {
    const [reason = ''] = message.split('; ');
    const hint = hasNoDaemon(one) ? '' : ': a firewall may drop TCP';
    const text = `${address} is reachable over UDP but not over TCP (${reason})${hint}`;
    return finding('port-closed', address, text, portRemedy(cause, one.member.port));
  }
  if (!isGeobooth) {
    const unknown = 'its configuration, key, clock and resources are unknown';
    return finding('booth-member', address, `${address} runs booth, not geobooth: ${unknown}`);
  }
  return report === null ? finding('report-missing', address, message) : null;
}

function fileFindings({ address, report }: SeenMember): readonly Finding[] {
  if (report === null || report.config.file === report.config.running) return [];
  const change = report.config.file === null ? 'is no longer readable' : 'was changed';
  const message = `booth.conf of ${address} ${change}, but its daemon still uses the old version`;
  return [finding('config-not-active', address, message, 'geo booth reload')];
}

/**
 * A holder sends to all members at every renewal, and they answer unless their journal is unusable. So if only
 * one of the two hears the other, packets are lost in one direction.
 */
function oneWayFindings(sight: RingSight, seen: readonly SeenMember[]): readonly Finding[] {
  const limitMs = silenceMs(sight);
  // Where two hosts share an address, each gets a part of the packets.
  if (limitMs === null || seen.some((one) => runsTwice(one, seen))) return [];
  const holders = new Set(sight.ring.tickets.flatMap(({ leader }) => leader ?? []));
  const hears = (one: SeenMember, other: SeenMember): boolean | null => {
    const heard = one.report?.heard.find(({ address }) => address === other.address);
    if (heard === undefined) return null;
    return heard.agoMs !== null && heard.agoMs <= limitMs;
  };
  return seen
    .filter(({ address, isThere }) => isThere && holders.has(address))
    .flatMap((holder) =>
      seen
        .filter((other) => other !== holder && other.isThere)
        .flatMap((other) => {
          const [there, back] = [hears(other, holder), hears(holder, other)];
          if (there === null || back === null || there === back) return [];
          const [from, to] = there ? [other, holder] : [holder, other];
          if (from.report?.isJournalUsable === false) return [];
          const message = `packets from ${from.address} do not reach ${to.address}: open UDP port ${String(to.member.port)} on ${to.address}`;
          return [finding('one-way', to.address, message)];
        }),
    );
}
