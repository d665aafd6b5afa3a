/** The faults that only a database can have. A plan has them as items of the kind `data`. */
import type { Random } from '../../../core/base/random.ts';
import { NO_STANDBY } from '../../../site/data/postgres/decide/names.ts';
import { chance, pick, skewed } from '../../../site/simulation/engine/streams.ts';
import { HOLDER, type HostPlan, type PlanItem } from '../../../site/simulation/plan.ts';
import { hostOf } from '../../../site/simulation/strike.ts';
import { endKeeper, type SiteAgent } from './agent.ts';
import { firstRecord, hasRecord } from './records.ts';
import { reloadLater, type Condition, type DatabaseWorld, type DataDisk } from './server.ts';

/** May return what ends the fault. */
type DataFault = (
  world: DatabaseWorld,
  victim: SiteAgent,
  all: readonly SiteAgent[],
) => (() => void) | undefined;

function crash(agent: SiteAgent): undefined {
  endKeeper(agent);
  agent.site.process = null;
}

export function revert(
  world: DatabaseWorld,
  one: SiteAgent,
  disk: DataDisk | undefined,
): undefined {
  crash(one);
  // The loss of the only copy leaves nothing to test in the rest of the plan.
  const isOnlyCopy = !world.sites.some(
    (site) => site !== one.site && hasRecord(site.disk.last, world.ledger.book.acknowledged),
  );
  if (isOnlyCopy && chance(world.random, 0.9)) return;
  one.site.disk = disk ?? one.site.disk;
  world.ledger.book.reverted.add(one.site);
}

const lasting =
  (condition: Condition): DataFault =>
  ({ ring }, { site }) => {
    const set = (untilMs: number): void => {
      site.untilMs[condition] = untilMs;
      if (condition === 'off') hostOf(ring, site.name).embedded?.reconfigure();
    };
    set(Infinity);
    return () => set(ring.time.nowMs());
  };

/** The server crashes, so that its next start has that condition. */
const atNextStart =
  (condition: Condition): DataFault =>
  (world, victim, all) => {
    victim.site.process = null;
    return lasting(condition)(world, victim, all);
  };

export const dataFaults = {
  'broken replication': lasting('broken'),
  'ignored reloads': lasting('typo'),
  'slow checkpoint': lasting('checkpointing'),
  'refused login': lasting('lockedOut'),
  'stopped resource': lasting('off'),
  'full volume': lasting('full'),
  'recycled WAL': atNextStart('lacksWal'),
  'failing promotion': lasting('promotionFails'),
  'hanging promotion': lasting('promotionHangs'),
  'failing start': atNextStart('startFails'),
  'hanging start': atNextStart('startHangs'),
  'slow start': atNextStart('startIsSlow'),
  'killed keeper': (_, victim) => void endKeeper(victim),
  'hung keeper': (_, { keeper }) => void (keeper && (keeper.isHung = true)),
  'upgraded keeper': (_, { keeper }) => void (keeper && (keeper.isOutdated = true)),
  'killed server': (_, { site }) => void (site.process = null),
  'reset settings': (world, { site }) => {
    site.disk = { ...site.disk, names: NO_STANDBY };
    if (chance(world.random, 0.5)) reloadLater(world, site);
    return undefined;
  },
  'old snapshot': (world, victim) => revert(world, victim, pick(world.random, victim.snapshots)),
  'old snapshot while the others are stopped': (world, victim, all) => {
    const ends = all.filter((one) => one !== victim).map((one) => lasting('off')(world, one, all));
    revert(world, victim, victim.snapshots[0]);
    return () => ends.forEach((end) => end?.());
  },
  'young snapshot': (world, victim) => {
    const { disk } = victim.site;
    if (disk.system === victim.snapshots[0]?.system)
      world.ring.time.after(skewed(world.random, 400, 3000), () => revert(world, victim, disk));
    return undefined;
  },
  'other volume': ({ ledger }, victim) => {
    const { disk } = victim.site;
    // The ring knows no identifier before its first primary.
    if (disk.system !== victim.snapshots[0]?.system || ledger.book.settledMs === 0)
      return undefined;
    crash(victim);
    victim.site.disk = { ...disk, system: '9', last: firstRecord(), isCleanPrimary: true };
    return () => {
      if (victim.site.disk.system === disk.system) return;
      crash(victim);
      victim.site.disk = disk;
    };
  },
  'ordered restart': ({ random }, { keeper }) => {
    if (keeper?.last)
      keeper.order = {
        id: String(random.nextU32()),
        after: keeper.last.note.reply?.id ?? keeper.last.note.run,
        task: { kind: 'restart' },
      };
    return undefined;
  },
} satisfies Record<string, DataFault>;

const slowLink =
  (megabits: number): DataFault =>
  (_, { site }) => {
    const limit = megabits * 125;
    site.linkLimits = [...site.linkLimits, limit];
    return () =>
      void (site.linkLimits = site.linkLimits.toSpliced(site.linkLimits.indexOf(limit), 1));
  };

/** With these, every process still works, so commits must continue. */
export const loadFaults = {
  'link of 1 Mbit/s': slowLink(1),
  'link of 10 Mbit/s': slowLink(10),
  'bulk load': ({ load, ring }) => {
    load.untilMs = Infinity;
    return () => void (load.untilMs = ring.time.nowMs());
  },
  'paused replay': (_, { site: { process, disk } }) => {
    if (process?.role !== 'standby') return undefined;
    process.pausedLsn ??= disk.last.lsn;
    return () => void (process.pausedLsn = null);
  },
} satisfies Record<string, DataFault>;

export const allFaults = { ...dataFaults, ...loadFaults, 'frozen disk': lasting('frozen') };

export type Trouble = keyof typeof allFaults;

/** Every plan has snapshots, and some of the other faults. */
export const drawTroubles = (random: Random): string[] =>
  Object.keys(dataFaults).flatMap((name) =>
    name === 'young snapshot'
      ? [name, name, name]
      : name.includes('snapshot') || chance(random, 0.5)
        ? [name]
        : [],
  );

export function drawDataFault(
  random: Random,
  hosts: readonly HostPlan[],
  troubles: readonly string[],
  atMs: number,
): PlanItem {
  const sites = hosts.filter(({ role }) => role === 'site');
  return {
    atMs,
    kind: 'data',
    trouble: pick(random, troubles),
    host: chance(random, 0.4) ? HOLDER : pick(random, sites).name,
    forMs: skewed(random, 500, 40_000),
  };
}
