/** Finds out what bounds the failover time of a ticket: the links, the disks, the stops and the kinds of members. */
import { type Problem, type Result, err, ok, problem } from '../../base/problem.ts';
import type { OwnRing } from '../../client/here/own-ring.ts';
import { openLine } from '../../client/tcp-dial.ts';
import type { RingMember, TicketConfig } from '../../ring/config/model.ts';
import { isWitness, isWitnessAddress, hostsAmong } from '../../ring/config/witness-address.ts';
import type { RingKnowledge } from '../../ring/readiness/reachability.ts';
import { LONG_LEASE_MS, type TuningFacts, type LeaseLimit } from '../../ring/readiness/tuning.ts';
import type { ReportsDocument } from '../../ring/report/heard-reports.ts';
import { type HeardReport } from '../../ring/report/heard-reports.ts';
import { ticketIn } from '../../ring/report/member-report.ts';

/** For a store that answers within half a second. A ring that works with less may keep one second. */
const WITNESS_TIMEOUT_MS = 2000;
const PROBES = 5;
const PROBE_MS = 3000;
/** The daemon waits 5 s for a tool of Pacemaker that hangs, and then repeats the renewal. */
const PACEMAKER_LEASE_MS = 30_000;

type Heard = Pick<HeardReport, 'address' | 'role' | 'report' | 'problem'>;

export const runsBooth = ({ problem: found }: Heard): boolean => found?.code === 'report-booth';

export async function measureRing(
  ring: OwnRing,
  { reports }: RingKnowledge,
  ticket: TicketConfig,
): Promise<Result<TuningFacts, Problem>> {
  const delays = await measureDelays(ring, reports);
  if (!delays.ok) return delays;
  const { members } = ring.config;
  return ok({
    ...delays.value,
    stopMs: Math.max(
      0,
      ...reports.members.map(({ report }) => ticketIn(report, ticket.name)?.stopMs ?? 0),
    ),
    rivals: Math.max(0, members.filter(({ role }) => role === 'site').length - 2),
    hasWitness: members.some(isWitness),
    limit: leaseLimitOf(reports.members, ticket),
    renewsFromMemory: allRenewFromMemory(reports.members),
  });
}

export async function measureDelays(
  ring: OwnRing,
  reports: ReportsDocument,
): Promise<Result<Pick<TuningFacts, 'roundTripMs' | 'flushMs'>, Problem>> {
  const silent = reports.members.find(
    (one) => one.problem !== null && !runsBooth(one) && one.problem.code !== 'report-none',
  );
  if (silent !== undefined) return err(unmeasured(silent.address, silent.problem?.message ?? ''));
  const { members } = ring.config;
  const tripsMs: number[] = [];
  for (const member of hostsAmong(members).filter(
    ({ address }) => address.text !== reports.server,
  )) {
    const measured = await roundTripTo(member, ring);
    if (!measured.ok) return measured;
    tripsMs.push(measured.value);
  }
  const [longestMs = 0, secondMs = 0] = tripsMs.toSorted((a, b) => b - a);
  const all = reports.members.flatMap(({ report }) => report ?? []);
  return ok({
    // The way between two other members is taken to be no longer than the way through this host.
    roundTripMs: Math.ceil(longestMs + secondMs),
    flushMs: Math.max(0, ...all.map(({ flushMs = 0 }) => flushMs)),
  });
}

const unmeasured = (address: string, why: string): Problem =>
  problem(
    'host-offline',
    `cannot measure ${address}: ${why}; run the command again when all members answer`,
  );

/** The median time to open a connection, which does not depend on how busy the daemon is. */
async function roundTripTo(member: RingMember, { key }: OwnRing): Promise<Result<number, Problem>> {
  const samplesMs: number[] = [];
  for (let count = 0; count < PROBES; count += 1) {
    const { socket, ask } = openLine(member);
    const sinceMs = performance.now();
    socket.once('connect', () => samplesMs.push(performance.now() - sinceMs));
    const answer = await ask(
      { command: 'peers', from: member.id },
      { key, leadMs: 0, keepsOpen: false },
    )(PROBE_MS);
    socket.destroy();
    if (!answer.ok) return err(unmeasured(member.address.text, answer.error.message));
  }
  return ok(samplesMs.toSorted((a, b) => a - b)[Math.floor(PROBES / 2)] ?? 0);
}

export const allRenewFromMemory = (members: readonly Heard[]): boolean =>
  members.every(({ report }) => report?.renewsFromMemory === true);

export function leaseLimitOf(
  members: readonly Heard[],
  { handler, timeoutMs }: TicketConfig,
): LeaseLimit | null {
  const [cause] = [
    ...members.flatMap((one) => whyNotShort(one) ?? []),
    ...(handler === null ? [] : ['a before-acquire-handler runs before each renewal']),
  ];
  if (cause === undefined) return null;
  const pacemaker = members.find(
    (one) => one.report?.cluster === 'pacemaker' || (one.role === 'site' && runsBooth(one)),
  );
  const hasWitness = members.some(({ address }) => isWitnessAddress(address));
  return {
    cause: (pacemaker && whyNotShort(pacemaker)) ?? cause,
    leastExpireMs: pacemaker === undefined ? LONG_LEASE_MS : PACEMAKER_LEASE_MS,
    leastTimeoutMs: hasWitness && timeoutMs > 1000 ? WITNESS_TIMEOUT_MS : 1000,
  };
}

function whyNotShort(member: Heard): string | null {
  const { address, role, report } = member;
  if (isWitnessAddress(address))
    return 'a witness is too slow for short leases, which need an arbitrator';
  if (runsBooth(member)) return `${address} runs booth, which has no short leases`;
  if (report?.cluster === 'pacemaker')
    return `${address} runs Pacemaker, which cannot keep short leases`;
  if (report?.flushMs === undefined)
    return `${address} runs a release before 0.5.0, which has no short leases`;
  return role === 'site' && report.cluster !== 'embedded'
    ? `${address} has no cluster that could enforce a short lease`
    : null;
}
