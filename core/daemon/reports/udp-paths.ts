/** Probes the UDP path to each member that answers probes, and keeps the results. */
import type { MemberId } from '../../base/address.ts';
import type { Instant } from '../../base/instant.ts';
import type { Member } from '../../ring/member/model.ts';
import type { Peer } from '../../ring/member/peer.ts';
import type { Clock } from '../../ring/member/ports.ts';
import type { HeardReport } from '../../ring/report/heard-reports.ts';
import {
  afterPing,
  afterPong,
  afterTheirPing,
  isPathInDoubt,
  needsSignOfLife,
  newUdpPath,
  PROBE_PERIOD_MS,
  udpStateOf,
  type OtherEvidence,
  type UdpPath,
} from '../../ring/report/udp-path.ts';
import type { MemberAccess } from '../member-access.ts';

export interface UdpPaths {
  /** Sends a probe if one is due. */
  readonly check: (peer: Peer) => void;
  /** Sends a probe now, to learn whether a member runs that has failed to answer over TCP. */
  readonly checkNow: (peer: Peer) => void;
  /** Probes these members now, and doubts each path until its answer arrives. */
  readonly suspect: (addresses: readonly string[]) => void;
  readonly stateOf: (peer: Peer) => Pick<HeardReport, 'udp' | 'isUdpInDoubt'>;
}

/** What the requests over TCP have shown about a member. */
export interface TcpEvidence extends OtherEvidence {
  /** What its last report says; null: there is none. Others would log each probe as an error. */
  readonly answersProbes: boolean | null;
  readonly failed: Parameters<typeof udpStateOf>[2];
}

export interface UdpPathsOptions {
  readonly member: Pick<Member, 'peers'>;
  readonly probes: MemberAccess['probes'];
  readonly clock: Clock;
  readonly heartbeatMs: () => number;
  readonly evidenceOf: (peer: Peer) => TcpEvidence;
  readonly requestReport: (peer: Peer) => void;
  readonly onChange: () => void;
}

export function udpPaths(options: UdpPathsOptions): UdpPaths {
  const { probes, clock, evidenceOf } = options;
  const paths = new Map<MemberId, UdpPath>();
  const moment = (): { now: Instant; epochMs: number; periodMs: number } => ({
    now: clock.now(),
    epochMs: clock.epochMs(),
    periodMs: Math.max(PROBE_PERIOD_MS.least, options.heartbeatMs()),
  });
  const pathTo = ({ member }: Peer): UdpPath =>
    paths.get(member.id) ?? newUdpPath(clock.now(), clock.epochMs());
  const stateOf: UdpPaths['stateOf'] = (peer) => {
    const udp = udpStateOf(pathTo(peer), clock.now(), evidenceOf(peer).failed);
    return { ...(udp && { udp }), ...(isPathInDoubt(pathTo(peer)) && { isUdpInDoubt: true }) };
  };
  const keep = (peer: Peer, path: UdpPath): void => {
    const before = stateOf(peer);
    paths.set(peer.member.id, path);
    const { udp, isUdpInDoubt } = stateOf(peer);
    if (udp !== before.udp || isUdpInDoubt !== before.isUdpInDoubt) options.onChange();
  };
  const ping = (peer: Peer): void => {
    const evidence = evidenceOf(peer);
    // Without a report, a member shows by its own probes that it understands them.
    if (!(evidence.answersProbes ?? paths.has(peer.member.id)))
      return void paths.delete(peer.member.id);
    const path = afterPing(pathTo(peer), evidence, moment());
    keep(peer, path);
    probes.ping(peer, path.nonce);
    if (evidence.failed === null && needsSignOfLife(path)) options.requestReport(peer);
  };
  probes.listen((peer, { command, nonce }) =>
    keep(
      peer,
      command === 'pong'
        ? afterPong(pathTo(peer), nonce, moment())
        : afterTheirPing(pathTo(peer), clock.now()),
    ),
  );
  const checkNow = (peer: Peer): void => (pathTo(peer).unanswered === 0 ? ping(peer) : undefined);
  return {
    stateOf,
    check: (peer) => (pathTo(peer).nextAt <= clock.now() ? ping(peer) : undefined),
    checkNow,
    suspect: (addresses) => {
      for (const [id, peer] of options.member.peers) {
        if (!paths.has(id) || !addresses.includes(peer.member.address.text)) continue;
        keep(peer, { ...pathTo(peer), isSuspect: true });
        checkNow(peer);
      }
    },
  };
}
