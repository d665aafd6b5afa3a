/**
 * Decides from probes whether UDP works between this member and another one. Members that do not hold a ticket exchange no
 * other datagrams, but a failover depends on the path between them.
 *
 * A missing answer alone may mean that the member is down. So a probe counts as lost only if the member shows afterwards
 * that it runs.
 */
import * as Type from 'typebox';
import type { Static } from 'typebox';
import { after, type Instant, msBetween } from '../../base/instant.ts';

export const UdpState = Type.Enum(['both', 'inbound', 'none'], {
  description:
    'in which directions probes over UDP pass; inbound: only from that member to this one; absent: unknown',
});
export type UdpState = Static<typeof UdpState>;

export interface UdpPath {
  /** Stays the same until a probe is answered, so that a late answer counts too. */
  readonly nonce: number;
  readonly nextAt: Instant;
  /** The probes that were sent since the last answer. */
  readonly unanswered: number;
  /** Those of them after which the member has shown that it runs. */
  readonly lost: number;
  /** The sign of life at the last probe. */
  readonly signOfLife: number;
  /** The first answer of the current series, and the last one that needed no repetition, on the wall clock; null: the member does not answer. */
  readonly answers: { readonly firstEpochMs: number; readonly lastEpochMs: number } | null;
  /** When a probe of the member arrived while ours were unanswered; null: none did. */
  readonly heardAt: Instant | null;
  /** That was after our last probe, so it is a sign of life too. */
  readonly isHeardSince: boolean;
  /** Since the last answer, another path of the member was found blocked. One firewall rule often blocks several. */
  readonly isSuspect: boolean;
}

/** With 5 % loss in each direction, a working path is called blocked in one of 100,000 tests. */
const LOST_MAX = 5;
const RETRY_MS = 1000;
/** Shorter than the 30 s after which a firewall of Linux forgets a flow, so that what a probe has opened stays open. */
export const PROBE_PERIOD_MS = { least: 5000, most: 10_000 } as const;

export const newUdpPath = (now: Instant, nonce: number): UdpPath => ({
  nonce: nonce >>> 0,
  nextAt: now,
  unanswered: 0,
  lost: 0,
  signOfLife: 0,
  answers: null,
  heardAt: null,
  isHeardSince: false,
  isSuspect: false,
});

export interface OtherEvidence {
  /** Changes whenever the member answers or asks over TCP. */
  readonly signOfLife: number;
  /** False: it has stopped doing so. */
  readonly isRunning: boolean;
}

/** The probes of the member keep arriving, although it does not answer ours. */
const isProbing = ({ heardAt }: UdpPath, now: Instant): boolean =>
  heardAt !== null && msBetween(heardAt, now) < 2 * PROBE_PERIOD_MS.most;

/** The state after another probe was sent. An unanswered probe is repeated quickly, until the result is certain. */
export function afterPing(
  path: UdpPath,
  { signOfLife, ...overTcp }: OtherEvidence,
  { now, periodMs }: { readonly now: Instant; readonly periodMs: number },
): UdpPath {
  const isRunning = overTcp.isRunning || isProbing(path, now);
  const isLost = path.unanswered > 0 && (signOfLife !== path.signOfLife || path.isHeardSince);
  const lost = isRunning ? path.lost + Number(isLost) : 0;
  const answers = path.unanswered < LOST_MAX ? path.answers : null;
  const isOpen = lost < LOST_MAX && (isRunning || answers !== null);
  const nextAt = after(now, isOpen ? RETRY_MS : periodMs);
  return {
    ...path,
    isHeardSince: false,
    unanswered: path.unanswered + 1,
    lost,
    signOfLife,
    answers,
    nextAt,
  };
}

/** Whether a request over TCP would help to decide why the probes get no answer. */
export const needsSignOfLife = ({ unanswered, lost }: UdpPath): boolean =>
  unanswered > 1 && lost < LOST_MAX;

/** The last answer no longer shows that the path works, although it may be too early to call it blocked. */
export const isPathInDoubt = ({ unanswered, isSuspect }: UdpPath): boolean =>
  unanswered > 1 || isSuspect;

export function afterPong(
  path: UdpPath,
  nonce: number,
  {
    now,
    epochMs,
    periodMs,
  }: { readonly now: Instant; readonly epochMs: number; readonly periodMs: number },
): UdpPath {
  if (nonce !== path.nonce) return path;
  const { firstEpochMs = epochMs, lastEpochMs = 0 } = path.answers ?? {};
  // An answer to a repetition may come from a daemon that has restarted meanwhile.
  const answers = { firstEpochMs, lastEpochMs: path.unanswered === 1 ? epochMs : lastEpochMs };
  return { ...newUdpPath(after(now, periodMs), nonce + 1), answers };
}

/** The member's probe may mean that the path was repaired, so the next one of ours is sent soon. */
export function afterTheirPing(path: UdpPath, now: Instant): UdpPath {
  if (path.unanswered < 2) return path;
  const isSoon = path.heardAt === null && msBetween(now, path.nextAt) > RETRY_MS;
  return { ...path, heardAt: now, isHeardSince: true, nextAt: isSoon ? now : path.nextAt };
}

/**
 * `tcpFailures`: the first and the last of the requests over TCP that have failed in a row. Answers from before them say
 * nothing about a member that has stopped, and answers from after them nothing about one that has just started.
 */
export function udpStateOf(
  path: UdpPath,
  now: Instant,
  tcpFailures: { readonly firstEpochMs: number; readonly lastEpochMs: number } | null,
): UdpState | undefined {
  const { lost, answers } = path;
  if (lost >= LOST_MAX) return isProbing(path, now) ? 'inbound' : 'none';
  if (answers === null) return undefined;
  const isMeanwhile =
    tcpFailures === null ||
    (answers.firstEpochMs <= tcpFailures.lastEpochMs &&
      answers.lastEpochMs >= tcpFailures.firstEpochMs);
  return isMeanwhile ? 'both' : undefined;
}
