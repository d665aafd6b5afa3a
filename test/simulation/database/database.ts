/** Runs a database with its keepers under the first ticket of a plan, and adds the faults that only a database can have. */
import type { Random } from '../../../core/base/random.ts';
import type { KeeperFacts } from '../../../site/data/postgres/decide/facts.ts';
import { NO_STANDBY } from '../../../site/data/postgres/decide/names.ts';
import type { Ring } from '../../../site/simulation/engine/ring.ts';
import { chance, pick, skewed, stream } from '../../../site/simulation/engine/streams.ts';
import type { Observation } from '../../../site/simulation/observation.ts';
import type { PlanItem } from '../../../site/simulation/plan.ts';
import { hostOf } from '../../../site/simulation/strike.ts';
import type { CheckerKind, CheckScene } from '../checkers/checker.ts';
import { daemonAsker, startKeeper, type AskDaemon, type SimulatedKeeper } from './keeper.ts';
import { commitLedger } from './ledger.ts';
import { firstRecord, hasRecord } from './records.ts';
import {
  reloadLater,
  runServer,
  stopCleanly,
  suffers,
  type DatabaseSite,
  type DatabaseWorld,
  type DataDisk,
} from './server.ts';

const TICK_MS = 400;
/** During these faults, commits can succeed while the floor does not rise. */
const HOLDS_FLOOR = ['refused login', 'killed keeper'];

export interface Managed {
  readonly site: DatabaseSite;
  keeper: SimulatedKeeper | null;
  bootId: string;
  snapshots: DataDisk[];
  runningSinceMs: number;
}

export const keptDatabase = (
  ring: Ring,
  onCreate?: (world: DatabaseWorld, all: readonly Managed[]) => void,
): CheckerKind => ({
  name: 'database',
  create: (scene) => {
    const first: DataDisk = {
      system: '7',
      last: firstRecord(),
      ownTimeline: 0,
      isCleanPrimary: false,
      names: '',
    };
    const sites = scene.hosts
      .filter(({ name }) => hostOf(ring, name).member.role === 'site')
      .map(({ name, address }): DatabaseSite => ({
        name,
        address,
        disk: first,
        process: null,
        untilMs: { off: 0, broken: 0, typo: 0, checkpointing: 0, lockedOut: 0 },
      }));
    const world = {
      ring,
      sites,
      random: stream(scene.plan.seed, 'database'),
      ticket: scene.plan.tickets[0]?.name ?? '',
      ledger: commitLedger(ring, scene, sites, first),
    };
    const ask = daemonAsker(world);
    const all = sites.map((site): Managed => ({
      site,
      keeper: null,
      bootId: '',
      snapshots: [first],
      runningSinceMs: Infinity,
    }));
    onCreate?.(world, all);
    const [kinds, rate] = [drawFaults(world.random), pick(world.random, [0.008, 0.02, 0.05])];
    const tick = (): void => {
      for (const one of all) {
        manage(world, one, ask);
        runServer(world, one.site);
        if (chance(world.random, 0.05) && one.site.disk.system === first.system)
          one.snapshots = [...one.snapshots.slice(-5), one.site.disk];
      }
      if (scene.nowMs() < scene.plan.faultsUntilMs && chance(world.random, rate)) {
        const [[name, strike], victim, forMs] = [
          pick(world.random, kinds),
          victimAmong(world, all),
          skewed(world.random, 500, 40_000),
        ];
        world.ledger.trace(victim.site, `${name} for ${Math.round(forMs)} ms`);
        if (HOLDS_FLOOR.includes(name))
          world.ledger.book.calmMs = Math.max(world.ledger.book.calmMs, scene.nowMs() + forMs);
        scene.measure(name, 1);
        strike(world, victim, scene.nowMs() + forMs, all);
      }
      scene.after(TICK_MS, tick);
    };
    scene.after(TICK_MS, tick);
    const backups = new Map<PlanItem, DataDisk>();
    return {
      observe: (seen) => {
        if (seen.kind === 'ended') return checkRecovery(world, scene, all);
        noteInBook(world, seen);
        if (seen.kind === 'resource') for (const one of all) manage(world, one, ask);
        if (seen.kind !== 'fault' || seen.item.kind !== 'restore' || !seen.item.isBooted) return;
        const { item } = seen;
        for (const one of all.filter(({ site }) => site.name === item.host))
          if (seen.isOver) revert(world, one, backups.get(item));
          else if (one.site.disk.system === first.system) backups.set(item, one.site.disk);
      },
    };
  },
});

function noteInBook({ ledger: { book }, ring }: DatabaseWorld, seen: Observation): void {
  const nowMs = ring.time.nowMs();
  if (seen.kind === 'fault')
    [book.ringFaults, book.ringCalmMs, book.calmMs] = [
      book.ringFaults + (seen.isOver ? -1 : 1),
      nowMs,
      Math.max(book.calmMs, nowMs),
    ];
  if (seen.kind === 'forgot') [book.forgotMs, book.orphan] = [nowMs, null];
  if (seen.kind !== 'asked' || seen.verb !== 'grant' || !seen.isForced) return;
  book.forced.add(seen.host);
  [book.orphan, book.calmMs] = [null, Math.max(book.calmMs, nowMs)];
}

function endKeeperOf(one: Managed): void {
  if (one.keeper !== null) one.keeper.isAlive = false;
}

function crash(one: Managed): void {
  endKeeperOf(one);
  [one.keeper, one.site.process] = [null, null];
}

/** What the agent does: the resource of the simulated cluster stands for the promoted role. */
function manage(world: DatabaseWorld, one: Managed, ask: AskDaemon): void {
  const { site } = one;
  const host = hostOf(world.ring, site.name);
  const isWanted = host.cluster?.resources.state(world.ticket) === 'running';
  one.runningSinceMs = isWanted ? Math.min(one.runningSinceMs, world.ring.time.nowMs()) : Infinity;
  if (host.bootId !== one.bootId) crash(one);
  one.bootId = host.bootId;
  if (mustStop(one, isWanted)) {
    if (chance(world.random, 0.6)) stopCleanly(world, site);
    if (chance(world.random, 0.5) && site.disk.system === one.snapshots[0]?.system)
      one.snapshots.push(site.disk);
    crash(one);
  }
  if (suffers(world, site, 'off')) return;
  const keeper = (one.keeper =
    one.keeper?.isAlive === true
      ? one.keeper
      : startKeeper(world, site, ask, one.keeper?.intent ?? 'standby'));
  if (isWanted) keeper.intent = nextIntent(keeper);
}

const mustStop = ({ keeper }: Managed, isWanted: boolean): boolean =>
  keeper !== null &&
  (Boolean(keeper.last?.memory.failure) || (!isWanted && keeper.intent !== 'standby'));

function nextIntent({ intent, last }: SimulatedKeeper): KeeperFacts['intent'] {
  if (intent === 'standby') return last?.refusal === null ? 'promote' : intent;
  return last?.role === 'primary' ? 'primary' : intent;
}

function revert(world: DatabaseWorld, one: Managed, disk: DataDisk | undefined): void {
  crash(one);
  // The loss of the only copy leaves nothing to test in the rest of the plan.
  const isOnlyCopy = !world.sites.some(
    (site) => site !== one.site && hasRecord(site.disk.last, world.ledger.book.acknowledged),
  );
  if (isOnlyCopy && chance(world.random, 0.9)) return;
  one.site.disk = disk ?? one.site.disk;
  world.ledger.book.reverted.add(one.site);
}

/** Every plan has snapshots, and some of the other faults. */
const drawFaults = (random: Random): [string, DatabaseFault][] =>
  Object.entries(databaseFaults).flatMap((one) =>
    one[0] === 'young snapshot'
      ? [one, one, one]
      : one[0].includes('snapshot') || chance(random, 0.5)
        ? [one]
        : [],
  );

type DatabaseFault = (
  world: DatabaseWorld,
  victim: Managed,
  untilMs: number,
  all: readonly Managed[],
) => void;

const victimAmong = ({ random }: DatabaseWorld, all: readonly Managed[]): Managed =>
  (chance(random, 0.4) ? all.find(({ site }) => site.process?.role === 'primary') : undefined) ??
  pick(random, all);

const lasting =
  (fault: keyof DatabaseSite['untilMs']): DatabaseFault =>
  (_, { site }, untilMs) =>
    void (site.untilMs[fault] = untilMs);

const databaseFaults: Readonly<Record<string, DatabaseFault>> = {
  'broken replication': lasting('broken'),
  'ignored reloads': lasting('typo'),
  'slow checkpoint': lasting('checkpointing'),
  'refused login': lasting('lockedOut'),
  'killed keeper': (_, victim) => endKeeperOf(victim),
  'killed server': (_, { site }) => void (site.process = null),
  'stopped resource': (_, victim, untilMs) => {
    crash(victim);
    victim.site.untilMs.off = untilMs;
  },
  'reset settings': (world, { site }) => {
    site.disk = { ...site.disk, names: NO_STANDBY };
    if (chance(world.random, 0.5)) reloadLater(world, site);
  },
  'old snapshot': (world, victim) => revert(world, victim, pick(world.random, victim.snapshots)),
  'old snapshot while the others are stopped': (world, victim, untilMs, all) => {
    for (const other of all.filter((one) => one !== victim)) {
      crash(other);
      other.site.untilMs.off = untilMs + 15_000;
    }
    revert(world, victim, victim.snapshots[0]);
  },
  'young snapshot': (world, victim) => {
    const { disk } = victim.site;
    if (disk.system === victim.snapshots[0]?.system)
      world.ring.time.after(skewed(world.random, 400, 3000), () => revert(world, victim, disk));
  },
  'other volume': ({ ring, ledger }, victim, untilMs) => {
    const { disk } = victim.site;
    // The ring knows no identifier before its first primary.
    if (disk.system !== victim.snapshots[0]?.system || ledger.book.settledMs === 0) return;
    crash(victim);
    victim.site.disk = { ...disk, system: '9', last: firstRecord(), isCleanPrimary: true };
    ring.time.at(untilMs, () => {
      if (victim.site.disk.system === disk.system) return;
      crash(victim);
      victim.site.disk = disk;
    });
  },
  'ordered restart': ({ random }, { keeper }) => {
    if (keeper?.last)
      keeper.order = {
        id: String(random.nextU32()),
        after: keeper.last.note.reply?.id ?? keeper.last.note.run,
        task: { kind: 'restart' },
      };
  },
};

const RECOVERY_MS = 60_000;

/** Unless data was lost, a site that has held the ticket for a while commits, and all others follow it. */
function checkRecovery(
  { ledger: { book }, ring }: DatabaseWorld,
  scene: CheckScene,
  all: readonly Managed[],
): void {
  // Only a removed site has no daemon by now. Maintenance mode can leave its resource running, but it holds no ticket.
  const holder = all.find(
    ({ site, runningSinceMs }) =>
      hostOf(ring, site.name).running !== null && scene.nowMs() - runningSinceMs > RECOVERY_MS,
  );
  if (holder === undefined || book.hasLost) return;
  const { report } = holder.keeper?.last ?? {};
  // A holder whose only current copy has returned from a snapshot waits for an operator.
  if (report?.summary.declines === true && book.reverted.has(holder.site))
    return scene.measure('ends with old data refused', 1);
  scene.measure('ends with a primary', 1);
  if (scene.nowMs() - book.acknowledgedMs > 10_000)
    return scene.report(
      `${holder.site.name} holds the ticket, but commits nothing: ${JSON.stringify(report?.obstacles)}`,
    );
  for (const one of all.filter((other) => other !== holder && shouldFollow(ring, holder, other)))
    if (holder.keeper?.last?.note.awaits.includes(one.site.address) !== true)
      scene.report(`${one.site.name} does not follow the primary`);
}

const shouldFollow = (ring: Ring, holder: Managed, { site, keeper }: Managed): boolean =>
  hostOf(ring, holder.site.name).configInForce.members.some(
    ({ address }) => address.text === site.address,
  ) &&
  hostOf(ring, site.name).running !== null &&
  keeper?.last?.memory.followProblem?.kind !== 'ahead';
