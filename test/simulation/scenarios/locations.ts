/** Directed plans with `replication: nearby`. A and C are in one location, B and D in the other. */
import type { Plan, PlanItem } from '../../../site/simulation/plan.ts';
import { located } from '../draw-locations.ts';
import { databasePlan, databaseSite, powerCut, trouble } from './database.ts';
import { host } from './plan-of.ts';
import type { Scenario } from './scenario.ts';

export const nearbyPlan = (...items: readonly PlanItem[]): Plan => ({
  ...databasePlan({
    hosts: located([...[...'ABCD'].map(databaseSite), host('E', 'arbitrator')]),
    items,
  }),
  nearbyLagBytes: 1 << 20,
});

/** Too short for a mark, so the distant sites stay current without the last commits. */
const distantLag = (atMs: number): PlanItem[] =>
  [...'BD'].map((site) => trouble('broken replication', site, atMs, 2500));

export const locationScenarios: readonly Scenario[] = [
  {
    name: 'neighbour-replaces-the-primary',
    story:
      'The primary loses its power. Its neighbour must take over, although a distant site comes first in booth.conf.',
    plan: nearbyPlan(powerCut('A', 14_000)),
  },
  {
    name: 'location-of-the-primary-is-lost',
    story:
      'The primary and its neighbour lose their power. A distant site must take over, and report that commits may be lost.',
    plan: nearbyPlan(...distantLag(12_000), powerCut('A', 14_000), powerCut('C', 14_000)),
  },
  {
    name: 'neighbour-reboots-during-a-failover',
    story:
      'The primary loses its power, and its neighbour reboots before the lease ends. A distant site must take over with its commits.',
    plan: nearbyPlan(...distantLag(12_000), powerCut('A', 14_000), powerCut('C', 26_000, 3000)),
  },
  {
    name: 'neighbour-abstains-during-a-failover',
    story:
      'The primary and its neighbour lose their power. The neighbour boots without its journal just before the election, and its keeper hangs at first. A distant site must wait for its commits.',
    plan: nearbyPlan(
      ...distantLag(12_000),
      powerCut('A', 14_000),
      powerCut('C', 14_000, 10_000),
      { atMs: 14_100, kind: 'forget', host: 'C', forMs: 5000 },
      trouble('frozen disk', 'C', 14_100, 35_000),
    ),
  },
  {
    name: 'only-the-neighbour-has-all-commits',
    story:
      'The primary loses its power, and its neighbour may not take over. A distant site must fetch the last commits from it.',
    plan: {
      ...nearbyPlan(...distantLag(12_000), powerCut('A', 14_000)),
      failoverSites: ['A', 'B', 'D'],
    },
  },
  {
    name: 'primary-is-lost-after-its-neighbour',
    story:
      'The neighbour loses its power, and later the primary. Commits must have waited for the distant sites in between.',
    plan: nearbyPlan(powerCut('C', 12_000), ...distantLag(22_000), powerCut('A', 24_000)),
  },
];
