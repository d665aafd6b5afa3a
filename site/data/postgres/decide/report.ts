/** Puts the findings of a step into the report for the daemon. */
import type { KeeperReport } from '../../../../core/ring/member/keeper-report.ts';
import { databaseFactsOf, knownReplicas, lagAndLossOf, takeoverMsOf } from './describe.ts';
import type { Outage } from './outage.ts';
import { pendingClients } from './poolers.ts';
import { prepareMove } from './preparation.ts';
import { isFollower, TEXT_MAX, type KeeperFinding, type KeeperRound } from './round.ts';
import { servesReads } from './standby.ts';

export const bounded = (findings: readonly KeeperFinding[]): KeeperFinding[] =>
  findings.slice(0, 12).map((one) => ({ ...one, message: one.message.slice(0, TEXT_MAX) }));

const faultTimeOf = (
  { epochMs }: KeeperRound,
  stall: Outage | null,
): Pick<KeeperReport, 'faultEpochMs'> =>
  epochMs === undefined || stall?.forMs === undefined
    ? {}
    : { faultEpochMs: Math.round(epochMs - stall.forMs) };

/** The cluster calls the server promoted before the next step, and it must not count as up meanwhile. */
function reportStall(round: KeeperRound, stall: Outage | null): Outage | null {
  const isPromoted =
    round.intent === 'primary' || (!isFollower(round) && round.server?.isOpen === true);
  if (stall === null || !isPromoted) return null;
  round.obstacles.push({
    code: 'database-stalled',
    message: `the database cannot commit: ${stall.why}${stall.figures ?? ''}`,
    ...(stall.next !== undefined && { next: stall.next }),
  });
  return stall;
}

export function reportOf(
  round: KeeperRound,
  verdict: { readonly isFinal: boolean; readonly refusal: string | null },
  found: Outage | null,
): KeeperReport {
  const { setup, obstacles, warnings } = round;
  const refusal = verdict.isFinal ? verdict.refusal : null;
  const preparation = prepareMove(round);
  const stall = reportStall(round, found);
  const outage =
    refusal === null
      ? stall && `cannot commit: ${stall.why}`
      : `is not promoted: ${refusal.replace(/;.*/, '')}`;
  return {
    resource: setup.resource,
    summary: {
      database: databaseFactsOf(round),
      takeoverMs: takeoverMsOf(round),
      ...lagAndLossOf(round),
      ...(stall?.staysHere === true && { awaitsCatchUp: true }),
      ...(verdict.isFinal && { wouldDecline: true }),
      ...pendingClients(round),
      ...(refusal === null ? {} : { declines: true }),
      ...(preparation && { preparation }),
    },
    ...(outage === null ? {} : { outage: outage.slice(0, TEXT_MAX) }),
    ...faultTimeOf(round, stall),
    ...(isFollower(round) && servesReads(round) && { servesReads: true }),
    obstacles: bounded(obstacles),
    warnings: bounded(warnings),
    replicas: knownReplicas(round),
  };
}
