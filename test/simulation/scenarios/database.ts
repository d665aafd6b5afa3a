/** Directed plans with a database. Most are schedules in which it once stayed down, although a majority and a complete copy were there. */
import type { HostPlan, Plan, PlanItem } from '../../../site/simulation/plan.ts';
import { RECOVERY_MS } from '../database/check-recovery.ts';
import { watchReports } from '../database/draw-database.ts';
import type { Trouble } from '../database/faults.ts';
import { cut, grant, host, planOf, type PlanParts } from './plan-of.ts';
import type { Scenario } from './scenario.ts';

/** By then the first primary commits, and its standbys follow. */
export const FIRST_FAULT_MS = 6000;
/** A fault of this length ends only when the ring has recovered without its victim, or cannot do that. */
export const LASTING_MS = 1_000_000;

/** An embedded site, as `geo postgres` sets it up. */
export const databaseSite = (name: string): HostPlan => ({
  ...host(name, 'site'),
  stopMs: 600,
  stopTimeoutMs: 480_000,
  lossPolicy: 'demote',
  mayBeKilled: true,
});

/** A is the first primary. The ticket has the timing of docs/postgresql.md. */
export function databasePlan({ items, hosts, ticket }: PlanParts): Plan {
  const faultsUntilMs = Math.max(0, ...items.map(({ atMs }) => atMs)) + RECOVERY_MS + 60_000;
  return {
    ...planOf({
      hosts: hosts ?? [databaseSite('A'), databaseSite('B'), host('C', 'arbitrator')],
      ticket: { expireMs: 20_000, renewalMs: 4500, timeoutMs: 1000, ...ticket },
      items: [watchReports('db'), grant('A', 500), ...items],
      faultsUntilMs,
    }),
    hasDatabase: true,
  };
}

export const trouble = (name: Trouble, at: string, atMs: number, forMs = LASTING_MS): PlanItem => ({
  atMs,
  kind: 'data',
  trouble: name,
  host: at,
  forMs,
});

export const powerCut = (at: string, atMs: number, forMs = LASTING_MS): PlanItem => ({
  atMs,
  kind: 'power-loss',
  host: at,
  draw: 0,
  forMs,
});

export const databaseScenarios: readonly Scenario[] = [
  {
    name: 'keeper-hangs-before-a-failover',
    story:
      "The keeper of the standby hangs, and the primary's site then loses its power. The standby must take over.",
    plan: databasePlan({ items: [trouble('hung keeper', 'B', 10_000), powerCut('A', 10_100)] }),
  },
  {
    name: 'keeper-hangs-before-a-mark',
    story:
      "The keeper of the primary hangs, and the standby's site then loses its power. Commits must continue.",
    plan: databasePlan({ items: [trouble('hung keeper', 'A', 10_000), powerCut('B', 10_100)] }),
  },
  {
    name: 'keeper-is-upgraded-in-maintenance',
    story:
      "The keeper of the primary ends for an upgrade in maintenance mode, and the standby's host then goes down. Commits must continue.",
    plan: databasePlan({
      items: [
        { atMs: 8000, kind: 'maintenance', host: 'A', forMs: LASTING_MS },
        trouble('upgraded keeper', 'A', 10_000),
        powerCut('B', 15_000),
      ],
    }),
  },
  {
    name: 'volume-of-the-primary-fills',
    story: 'A volume of the primary is full. Status must say so, and the standby must take over.',
    plan: databasePlan({ items: [trouble('full volume', 'A', 10_000)] }),
  },
  {
    name: 'pooler-beside-a-server-that-cannot-start',
    story:
      'The primary crashes and cannot start again, so the ticket moves. The pooler on its host must lead to the new primary.',
    plan: {
      ...databasePlan({
        items: [trouble('ignored reloads', 'A', 10_000), trouble('killed server', 'A', 10_000)],
      }),
      poolers: ['A'],
    },
  },
  {
    name: 'promotion-fails-while-the-primary-reboots',
    story:
      "The standby cannot finish a promotion, and the primary's site reboots. That site still has every commit, and must serve again.",
    plan: databasePlan({
      items: [trouble('failing promotion', 'B', 8000), powerCut('A', 10_000, 45_000)],
    }),
  },
  {
    name: 'promotion-hangs-while-the-primary-reboots',
    story:
      "The promotion of the standby never ends. The primary's site must serve again after its reboot.",
    plan: databasePlan({
      items: [trouble('hanging promotion', 'B', 8000), powerCut('A', 10_000, 30_000)],
    }),
  },
  {
    name: 'start-of-the-primary-hangs',
    story: 'The primary crashes, and its recovery makes no progress. The standby must take over.',
    plan: databasePlan({ items: [trouble('hanging start', 'A', 10_000)] }),
  },
  {
    name: 'move-to-a-promotion-that-hangs',
    story:
      'A move stops the primary, and the promotion at its target never ends. The ticket must return.',
    plan: databasePlan({
      items: [
        trouble('hanging promotion', 'B', 7000),
        { atMs: 8000, kind: 'move', host: 'A', ticket: 'db', to: 'B' },
      ],
    }),
  },
  {
    name: 'full-primary-loses-its-standby',
    story:
      'A volume of the primary is full, and replication then breaks. The standby must not be marked, because only it can commit.',
    plan: databasePlan({
      items: [trouble('full volume', 'A', 7000), trouble('broken replication', 'B', 9000)],
    }),
  },
  {
    name: 'checkpointer-holds-commits-back',
    story:
      'Replication breaks while the checkpointer is busy for 40 s, so commits are not released. Status must not say that the database is up.',
    plan: databasePlan({
      items: [
        trouble('slow checkpoint', 'A', 7000, 40_000),
        trouble('broken replication', 'B', 8000),
      ],
    }),
  },
  {
    name: 'primary-returns-from-an-old-snapshot',
    story:
      'The primary returns from an old snapshot while the standby is down. Only the floor can keep it from serving.',
    plan: databasePlan({
      items: [
        powerCut('B', 15_000, 20_000),
        trouble('old snapshot while the others are stopped', 'A', 15_010, 20_000),
      ],
    }),
  },
  {
    name: 'primary-returns-from-a-young-snapshot',
    story:
      'The primary returns from a snapshot that may meet the floor. The standby must reveal that.',
    plan: databasePlan({ items: [trouble('young snapshot', 'A', 8000)] }),
  },
  {
    name: 'primary-is-cut-off',
    story:
      'The primary can reach neither its standby nor a quorum, so it must not acknowledge any further commit.',
    plan: databasePlan({ items: [cut('A', 'BC', 8000, LASTING_MS)] }),
  },
  {
    name: 'standby-needs-a-new-copy',
    story:
      'The primary loses its power, and the WAL for its rewind is gone when it returns. It must get a new copy, and take over in turn.',
    plan: databasePlan({
      items: [
        powerCut('A', 8000, 25_000),
        trouble('recycled WAL', 'A', 9000),
        powerCut('B', 65_000),
      ],
    }),
  },
  {
    name: 'excluded-site-has-later-wal',
    story:
      'The standby and then the primary lose their power, so a third site that may not take over gets WAL of which no client was told. ' +
      'The standby boots again with every acknowledged commit, and must take over.',
    plan: {
      ...databasePlan({
        hosts: ['A', 'B', 'C'].map(databaseSite),
        items: [powerCut('B', 10_000, 3000), powerCut('A', 12_000)],
      }),
      failoverSites: ['A', 'B'],
    },
  },
];
