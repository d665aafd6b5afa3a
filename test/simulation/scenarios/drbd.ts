/** Directed plans with a service on DRBD. Each needs one of the keeper's rules, as its mutant shows. */
import type { Plan, PlanItem } from '../../../site/simulation/plan.ts';
import type { Trouble } from '../drbd/faults.ts';
import { databasePlan, LASTING_MS } from './database.ts';
import { cut, grant, host, revoke, type PlanParts } from './plan-of.ts';
import type { Scenario } from './scenario.ts';

export const drbdHosts = () => [
  ...['A', 'B'].map((name) => ({
    ...host(name, 'site'),
    stopMs: 1000,
    stopTimeoutMs: 8000,
    lossPolicy: 'demote' as const,
  })),
  host('C', 'arbitrator'),
];

/** A is the first primary, and both disks are in sync within 15 s. */
export function drbdPlan(parts: PlanParts): Plan {
  const plan = databasePlan({ hosts: drbdHosts(), ...parts });
  return { ...plan, hasDrbd: true, endsAtMs: plan.endsAtMs + 600_000 };
}

const trouble = (name: Trouble, at: string, atMs: number, forMs: number): PlanItem => ({
  atMs,
  forMs,
  kind: 'data',
  trouble: name,
  host: at,
});

const powerCut = (at: string, atMs: number, forMs: number): PlanItem => ({
  atMs,
  forMs,
  kind: 'power-loss',
  host: at,
  draw: 0,
});

const withLongLease = (...items: PlanItem[]): Plan =>
  drbdPlan({ items, ticket: { expireMs: 40_000 } });

const withoutRing = (atMs: number, forMs: number): PlanItem[] => [
  cut('A', 'BC', atMs, forMs),
  cut('B', 'C', atMs, forMs),
];

/** The holder's disk fails after a resync, before its keeper has cleared the mark of the standby. */
const failsWithOldMark = [
  trouble('broken link', 'A', 15_000, 15_000),
  trouble('hung keeper', 'A', 29_900, 1000),
  trouble('failed disk', 'A', 49_000, 10_000),
];

const withEightFour: readonly Scenario[] = [
  {
    name: 'drbd-holder-is-cut-off',
    story:
      'The holder can reach neither its peer nor a quorum. It must acknowledge nothing more, and must be able to stop.',
    plan: withLongLease(
      cut('A', 'BC', 15_000, LASTING_MS),
      trouble('broken link', 'A', 15_000, LASTING_MS),
    ),
  },
  {
    name: 'drbd-link-breaks-during-a-restart',
    story:
      "The link breaks while the holder's daemon is down. Writes must resume, and the stale disk must not take over later.",
    plan: withLongLease(
      { atMs: 15_000, forMs: 12_000, kind: 'kill', host: 'A', tornRate: 0 },
      trouble('broken link', 'A', 15_100, LASTING_MS),
      powerCut('A', 45_000, 70_000),
    ),
  },
  {
    name: 'drbd-disk-fails-without-a-quorum',
    story:
      'The disk of the standby fails while the holder cannot store that. It recovers after the holder has died, and must not be promoted.',
    plan: withLongLease(
      { atMs: 15_000, forMs: LASTING_MS, kind: 'pause', host: 'A' },
      trouble('failed disk', 'B', 15_100, 8000),
      powerCut('A', 22_000, LASTING_MS),
    ),
  },
  {
    name: 'drbd-both-disks-fail-after-a-resync',
    story:
      "The ring still has the standby as behind when the holder's disk fails, and then the other one. The first disk recovers, and must not be promoted.",
    plan: withLongLease(
      ...failsWithOldMark,
      trouble('failed disk', 'B', 52_000, LASTING_MS),
      powerCut('A', 54_000, 10_000),
    ),
  },
  {
    name: 'drbd-grant-is-forced',
    story:
      'An operator forces the ticket to a site that is behind. Only an operator may then discard the writes of the other site.',
    plan: withLongLease(trouble('broken link', 'A', 15_000, 50_000), revoke('A', 35_000), {
      ...grant('B', 45_000),
      isForced: true,
    } as PlanItem),
  },
  {
    name: 'drbd-all-networks-fail',
    story:
      "A write fails that only the holder's disk has, and the disks meet again before either is promoted. They must become equal.",
    plan: withLongLease(
      trouble('broken link', 'A', 15_000, 60_000),
      ...withoutRing(15_000, 90_000),
    ),
  },
  {
    name: 'drbd-disk-fails-with-its-link',
    story:
      "The holder's disk fails with a write that its dead link has not carried. It must not be acknowledged, and the disks must become equal.",
    plan: withLongLease(
      trouble('broken link', 'A', 15_000, 20_000),
      trouble('failed disk', 'A', 15_300, 40_000),
      ...withoutRing(15_000, 120_000),
    ),
  },
  {
    name: 'drbd-crashed-holder-meets-no-disk',
    story:
      'The holder crashes with a write of its own, and its first connection ends before the other disk is back. The disks must become equal.',
    plan: withLongLease(
      trouble('broken link', 'A', 15_000, 5000),
      ...withoutRing(15_000, 200_000),
      powerCut('A', 16_000, 20_000),
      powerCut('B', 17_000, 10_000),
      trouble('failed disk', 'B', 18_000, 70_000),
      trouble('broken link', 'A', 50_000, 15_000),
    ),
  },
  {
    name: 'drbd-holder-loses-its-power',
    story: 'The standby must take over, also if DRBD has doubted its disk for a moment.',
    plan: withLongLease(
      trouble('broken link', 'A', 15_000, LASTING_MS),
      powerCut('A', 15_000, LASTING_MS),
    ),
  },
  {
    name: 'drbd-holder-returns-with-a-stale-disk',
    story:
      "The ring still has the standby as behind when the holder's disk fails. The standby then has the only current disk, and must not offer to discard it.",
    plan: withLongLease(
      ...failsWithOldMark,
      powerCut('A', 54_000, 10_000),
      trouble('broken link', 'A', 54_000, 80_000),
      ...[70, 85, 100, 115].map((atS) => trouble('disconnect by hand', 'B', 1000 * atS, 1000)),
    ),
  },
];

export const drbdScenarios: readonly Scenario[] = [
  ...withEightFour,
  ...withEightFour.map((one) => ({
    ...one,
    name: one.name.replace('drbd-', 'drbd-nine-'),
    plan: { ...one.plan, isDrbd9: true },
  })),
];
