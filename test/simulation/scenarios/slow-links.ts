/** Directed plans in which a database has a bulk load, a slow link or a standby that stands still. */
import type { PlanItem } from '../../../site/simulation/plan.ts';
import { databasePlan, databaseSite, powerCut, trouble } from './database.ts';
import { nearbyPlan } from './locations.ts';
import { host } from './plan-of.ts';
import type { Scenario } from './scenario.ts';

const move = (atMs: number, to: string): PlanItem => ({
  atMs,
  kind: 'move',
  host: 'A',
  ticket: 'db',
  to,
});

/** A plan ends soon after its last item has begun, so this keeps it running until then. */
const until = (atMs: number): PlanItem => trouble('bulk load', 'A', atMs, 1);

const bulkOverSlowLink = (...sites: string[]): PlanItem[] => [
  ...sites.map((site) => trouble('link of 1 Mbit/s', site, 8000)),
  trouble('bulk load', 'A', 10_000, 3000),
];

const twoCopies = { minCopies: 2 };

export const slowLinkScenarios: readonly Scenario[] = [
  {
    name: 'bulk-load-over-a-healthy-link',
    story: 'A bulk load runs for half a minute. No standby may be marked as behind.',
    plan: databasePlan({ items: [trouble('bulk load', 'A', 8000, 30_000), until(40_000)] }),
  },
  {
    name: 'bulk-load-over-a-slow-link',
    story: 'The standby needs minutes for a bulk load. Commits must continue without it.',
    plan: databasePlan({ items: [...bulkOverSlowLink('B'), until(50_000)] }),
  },
  {
    name: 'replay-of-the-standby-is-paused',
    story:
      'Commits wait for a replay that is paused. They must continue, and the primary must stay.',
    plan: databasePlan({ items: [trouble('paused replay', 'B', 8000), until(70_000)] }),
  },
  {
    name: 'move-beside-a-distant-standby-that-lags',
    story: 'The primary moves to its neighbour. Clients must not wait for the distant sites.',
    plan: nearbyPlan(...bulkOverSlowLink('B', 'D'), move(20_000, 'C'), until(70_000)),
  },
  {
    name: 'fetch-begins-while-its-source-is-down',
    story:
      'Only the neighbour of the lost primary has a bulk load. It may not take over, and its server opens late. A distant site must then stream that WAL.',
    plan: {
      ...nearbyPlan(
        ...[...'BD'].map((site) => trouble('link of 1 Mbit/s', site, 8000, 6000)),
        trouble('bulk load', 'A', 10_000, 3500),
        powerCut('A', 14_000),
        trouble('slow start', 'C', 14_000, 35_000),
        until(60_000),
      ),
      nearbyLagBytes: 64 << 20,
      failoverSites: ['A', 'B', 'D'],
    },
  },
  {
    name: 'disks-of-a-location-freeze',
    story:
      'The primary loses its power, and the disk of its neighbour freezes. A distant site must take over in the end.',
    plan: nearbyPlan(trouble('frozen disk', 'C', 14_000), powerCut('A', 14_000)),
  },
  {
    name: 'second-copy-is-slow',
    story:
      'With `min-copies: 2`, commits wait for the only standby. Status must say so, and the primary must stay.',
    plan: { ...databasePlan({ items: [...bulkOverSlowLink('B'), until(70_000)] }), ...twoCopies },
  },
  {
    name: 'primary-that-needs-a-second-copy-cannot-replicate',
    story:
      'With `min-copies: 2`, no standby can reach the primary. The other two sites must serve together.',
    plan: {
      ...databasePlan({
        hosts: [...'ABC'].map((name) => databaseSite(name)),
        items: [trouble('broken replication', 'A', 8000)],
      }),
      ...twoCopies,
    },
  },
  {
    name: 'second-copy-is-lost-in-a-failover',
    story:
      'With `min-copies: 2`, the primary and a standby lose their power. The last site must acknowledge nothing until one returns.',
    plan: {
      ...databasePlan({
        hosts: [...'ABCDE'].map((name, index) =>
          index < 3 ? databaseSite(name) : host(name, 'arbitrator'),
        ),
        items: [powerCut('C', 8000), powerCut('A', 16_000, 50_000)],
      }),
      ...twoCopies,
    },
  },
];
