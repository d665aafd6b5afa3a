/** Runs a database with its keepers under the first ticket of a plan, and checks its commits, its recovery and its status. */
import type { Ring } from '../../../site/simulation/engine/ring.ts';
import { chance, stream } from '../../../site/simulation/engine/streams.ts';
import type { Observation } from '../../../site/simulation/observation.ts';
import type { PlanItem } from '../../../site/simulation/plan.ts';
import { hostOf } from '../../../site/simulation/strike.ts';
import type { CheckerKind, CheckScene } from '../checkers/checker.ts';
import { promotedRoles } from '../control/own-report.ts';
import { createAgent, followResource, takeSnapshot, type SiteAgent } from './agent.ts';
import { checkRecovery } from './check-recovery.ts';
import { checkStatus } from './check-status.ts';
import { checkWaits } from './check-waits.ts';
import { allFaults, revert, type Trouble } from './faults.ts';
import { commitLedger } from './ledger.ts';
import { daemonAsker, isWorking } from './link.ts';
import { poolerRecordOf, serveClients } from './poolers.ts';
import { watchReach } from './reach.ts';
import { firstRecord } from './records.ts';
import {
  CONDITIONS,
  suffers,
  type DatabaseSite,
  type DatabaseWorld,
  type DataDisk,
} from './server.ts';
import { runServer, TICK_MS } from './stream.ts';

export const keptDatabase = (
  ring: Ring,
  onCreate?: (world: DatabaseWorld, all: readonly SiteAgent[]) => void,
): CheckerKind => ({
  name: 'database',
  create: (scene) => {
    const world = createWorld(ring, scene);
    const ask = daemonAsker(world);
    const all = world.sites.map((site) => createAgent(world, site, ask));
    const plain = all.filter((agent) => {
      const { embedded, service } = hostOf(ring, agent.site.name);
      if (embedded !== null && service.lossPolicy === 'demote') service.model = agent;
      return service.model === undefined;
    });
    for (const one of plain)
      promotedRoles.set(hostOf(ring, one.site.name), () => one.phase === 'primary');
    onCreate?.(world, all);
    // A script that acts on the database itself also decides what it expects.
    const recovery = onCreate === undefined ? checkRecovery(world, scene, all) : null;
    const status = onCreate === undefined ? checkStatus(world, scene) : null;
    const waits = onCreate === undefined ? checkWaits(world, scene) : null;
    const { book } = world.ledger;
    const tick = (): void => {
      for (const one of plain) followResource(world, one);
      for (const one of all) {
        runServer(world, one.site, () => serveClients(world, one.site));
        if (chance(world.random, 0.05)) takeSnapshot(one);
        if (holdsFloor(world, one)) book.calmMs = scene.nowMs();
      }
      for (const site of world.sites)
        site.awaitsDaemon &&= site.isDown || hostOf(ring, site.name).running === null;
      const servedMs = (sites: readonly DatabaseSite[]): number =>
        Math.min(book.acknowledgedMs, ...sites.map(({ pooler }) => pooler?.servedMs ?? Infinity));
      // On a host where nothing of geobooth has started, nobody can redirect the pooler. Status must still be true.
      recovery?.tick(servedMs(world.sites.filter(({ awaitsDaemon }) => !awaitsDaemon)));
      status?.(servedMs(world.sites));
      waits?.tick();
      scene.after(TICK_MS, tick);
    };
    scene.after(TICK_MS, tick);
    const strike = faultStriker(world, all);
    return {
      ...(recovery && { isSettled: recovery.isSettled }),
      observe: (seen) => {
        world.reach.observe(seen);
        world.ledger.observe(seen);
        recovery?.observe(seen);
        waits?.observe(seen);
        if (seen.kind === 'resource') for (const one of plain) followResource(world, one);
        if (seen.kind === 'fault') strike(seen);
      },
    };
  },
});

function createWorld(ring: Ring, scene: CheckScene): DatabaseWorld {
  const first: DataDisk = {
    system: '7',
    last: firstRecord(),
    ownTimeline: 0,
    isCleanPrimary: false,
    names: '',
  };
  const pooled = scene.hosts.filter(({ name }) => scene.plan.poolers?.includes(name));
  const poolers = poolerRecordOf(pooled.map(({ address }) => address));
  const sites = scene.hosts
    .filter(({ name }) => hostOf(ring, name).member.role === 'site')
    .map(({ name, address }): DatabaseSite => ({
      name,
      address,
      location: hostOf(ring, name).member.location,
      disk: first,
      process: null,
      linkLimits: [],
      sentMs: 0,
      received: first.last,
      isDown: false,
      awaitsDaemon: false,
      poolers,
      pooler: pooled.some((one) => one.name === name)
        ? { host: scene.hosts[0]?.address ?? '', isPaused: false, servedMs: 0 }
        : null,
      untilMs: Object.fromEntries(
        CONDITIONS.map((one) => [one, -Infinity]),
      ) as DatabaseSite['untilMs'],
    }));
  const reach = watchReach(ring);
  return {
    ring,
    sites,
    reach,
    chunks: [],
    nearbyLagBytes: scene.plan.nearbyLagBytes,
    minCopies: scene.plan.minCopies ?? 1,
    load: { untilMs: 0 },
    random: stream(scene.plan.seed, 'database'),
    ticket: scene.plan.tickets[0]?.name ?? '',
    ledger: commitLedger({ ring, sites, reach }, scene, first),
  };
}

/** Commits can succeed meanwhile, but the floor does not rise. */
const holdsFloor = (world: DatabaseWorld, { site, keeper }: SiteAgent): boolean =>
  site.process?.role === 'primary' &&
  (keeper === null || !isWorking(keeper) || suffers(world, site, 'lockedOut'));

/** Returns the function that carries out what a fault of the plan does to the database. */
function faultStriker(world: DatabaseWorld, all: readonly SiteAgent[]) {
  const ends = new Map<PlanItem, (() => void) | undefined>();
  const outages = new Map<SiteAgent, number>();
  const switchOff = (agent: SiteAgent) => {
    const count = (change: number): void => {
      outages.set(agent, (outages.get(agent) ?? 0) + change);
      agent.site.isDown = outages.get(agent) !== 0;
    };
    // A Pacemaker cluster continues on its other nodes.
    if (hostOf(world.ring, agent.site.name).embedded === null) {
      agent.kill();
      return undefined;
    }
    count(1);
    agent.site.awaitsDaemon = true;
    if (agent.site.pooler !== null) agent.site.pooler.isPaused = false;
    agent.kill();
    return () => count(-1);
  };
  const begin = (item: PlanItem, agent: SiteAgent): (() => void) | undefined => {
    if (item.kind === 'data') return allFaults[item.trouble as Trouble](world, agent, all);
    if (item.kind === 'reboot' || item.kind === 'power-loss') return switchOff(agent);
    if (item.kind !== 'restore' || !item.isBooted) return undefined;
    const { disk } = agent.site;
    return () =>
      revert(world, agent, disk.system === agent.snapshots[0]?.system ? disk : undefined);
  };
  return ({ item, isOver }: Extract<Observation, { kind: 'fault' }>): void => {
    const agent = all.find(({ site }) => 'host' in item && site.name === item.host);
    if (isOver) ends.get(item)?.();
    else if (agent !== undefined) ends.set(item, begin(item, agent));
  };
}
