/** The WAL of the model: clients write it, links carry it at their rate, standbys confirm it, and a shutdown waits for it. */
import { FETCHING_NAME } from '../../../site/data/postgres/decide/names.ts';
import { chance } from '../../../site/simulation/engine/streams.ts';
import {
  hasRecord,
  nextRecord,
  RECORD_BYTES,
  recordAt,
  timelineAt,
  type WalRecord,
} from './records.ts';
import {
  SENDER_TIMEOUT_MS,
  suffers,
  type DatabaseSite,
  type DatabaseWorld,
  type ServerProcess,
} from './server.ts';

export const TICK_MS = 400;
const KEPT_BYTES = 1024;
/** 1 Gbit/s within a location, 100 Mbit/s between two, and a bulk load of 8 MB/s. */
const BYTES_PER_MS = { near: 125_000, far: 12_500, bulk: 8000 } as const;

function recover(world: DatabaseWorld, site: DatabaseSite, process: ServerProcess): void {
  if (suffers(world, site, 'startHangs')) return;
  process.recoveredBytes += 1 << 20;
  process.isRecovering = suffers(world, site, 'startIsSlow');
}

/** Call it every `TICK_MS`. A primary writes, sends and acknowledges. */
export function runServer(world: DatabaseWorld, site: DatabaseSite, onCommit: () => void): void {
  const { process } = site;
  if (process === null || suffers(world, site, 'frozen')) return;
  if (!suffers(world, site, 'checkpointing')) process.isWaiting = process.names !== '';
  if (process.isRecovering) return recover(world, site, process);
  if (process.role !== 'primary') return sendWal(world, site, process);
  for (const [key, { heardMs }] of process.senders)
    if (world.ring.time.nowMs() - heardMs > SENDER_TIMEOUT_MS) process.senders.delete(key);
  if (process.shutdown !== null) return continueShutdown(world, site, process);
  if (!suffers(world, site, 'full')) write(world, site, process);
  if (chance(world.random, 0.75)) sendWal(world, site, process);
  const lsn = confirmedLsn(site, process);
  const commit = process.commits.findLast((one) => one.lsn <= lsn);
  if (commit === undefined) return;
  process.commits = process.commits.filter((one) => one.lsn > lsn);
  world.ledger.acknowledge(site, recordAt(site.disk.last, commit.lsn));
  onCommit();
}

function write(world: DatabaseWorld, site: DatabaseSite, process: ServerProcess): void {
  const atMs = world.ring.time.nowMs();
  let { last } = site.disk;
  const bulkEnd = last.lsn + (atMs < world.load.untilMs ? BYTES_PER_MS.bulk * TICK_MS : 0);
  while (last.lsn < bulkEnd) last = nextRecord(last, undefined, RECORD_BYTES.bulk);
  if (chance(world.random, 0.7)) {
    last = nextRecord(last);
    process.commits.push({ lsn: last.lsn, atMs });
  }
  site.disk = { ...site.disk, last };
}

/** Like PostgreSQL, it counts no standby that has never caught up. The clients use `remote_apply`. */
function confirmedLsn(site: DatabaseSite, process: ServerProcess): number {
  if (!process.isWaiting) return site.disk.last.lsn;
  const confirmedBy = (name: string): number =>
    Math.max(
      0,
      ...[...process.senders].map(([key, { replayLsn, isStreaming }]) =>
        key.name === name && isStreaming ? replayLsn : 0,
      ),
    );
  return Math.min(...(process.names.match(/geobooth_\w+/g) ?? ['']).map(confirmedBy));
}

/** Where the WAL begins that the primary has kept, as far as that matters to the standby. */
export const oldestLsnFor = (
  world: DatabaseWorld,
  standby: DatabaseSite,
  primary: DatabaseSite,
): number => (suffers(world, standby, 'lacksWal') ? primary.disk.last.lsn - KEPT_BYTES : 0);

export function carry(
  world: DatabaseWorld,
  from: DatabaseSite,
  to: DatabaseSite,
  arrive: () => void,
): void {
  if (![from, to].some((one) => suffers(world, one, 'broken')))
    world.ring.links.carry(from.name, to.name, arrive);
}

/** A slow link of a site limits what it exchanges with other locations, or with all sites if it has no location. */
function bytesPerMs(from: DatabaseSite, to: DatabaseSite): number {
  if (from.location !== undefined && from.location === to.location) return BYTES_PER_MS.near;
  const usual = from.location === to.location ? BYTES_PER_MS.near : BYTES_PER_MS.far;
  return Math.min(usual, ...from.linkLimits, ...to.linkLimits);
}

/** The rate of the link may change meanwhile. */
export function transferBytes(
  world: DatabaseWorld,
  [from, to]: readonly [DatabaseSite, DatabaseSite],
  bytes: number,
  end: () => void,
): void {
  const rate = bytesPerMs(from, to);
  const left = bytes - rate * TICK_MS;
  if (left <= 0) world.ring.time.after(bytes / rate, end);
  else world.ring.time.after(TICK_MS, () => transferBytes(world, [from, to], left, end));
}

const DISTANT_LAG_BYTES = 500;
/** A link saves up no capacity, but the model skips turns. */
const TURN_MS_MAX = 3 * TICK_MS;

/** A standby in another location is often a few records behind, even on a fast link. */
function lastSent(world: DatabaseWorld, from: DatabaseSite, to: DatabaseSite): WalRecord {
  const [{ random, ring }, { last }, own] = [world, from.disk, to.disk.last.lsn];
  const spanMs = Math.min(TURN_MS_MAX, ring.time.nowMs() - to.sentMs);
  to.sentMs = ring.time.nowMs();
  const isWhole = from.location === to.location || from.process?.shutdown || chance(random, 0.4);
  const wanted = isWhole ? last.lsn : last.lsn - DISTANT_LAG_BYTES * random.next();
  const possible = own + Math.max(TICK_MS, spanMs) * bytesPerMs(from, to);
  return recordAt(last, Math.max(own, Math.min(wanted, possible)));
}

const mayReceive = (world: DatabaseWorld, from: DatabaseSite, to: DatabaseSite): boolean =>
  to.process?.following?.host === from.address &&
  !to.process.isRecovering &&
  (from.process?.role === 'primary' || to.process.following.name === FETCHING_NAME) &&
  !suffers(world, to, 'full') &&
  !suffers(world, to, 'frozen') &&
  to.disk.last.lsn >= oldestLsnFor(world, to, from);

/** Like PostgreSQL, a standby compares only the numbers of timelines and positions. */
function sendWal(world: DatabaseWorld, from: DatabaseSite, sender: ServerProcess): void {
  const [{ system, last: end }, { nowMs }] = [from.disk, world.ring.time];
  for (const to of world.sites) {
    const following = to.process?.following;
    if (!following || !mayReceive(world, from, to)) continue;
    const last = lastSent(world, from, to);
    const isLast = sender.shutdown !== null && last === end;
    carry(world, from, to, () => {
      const own = to.disk.last;
      if (
        to.process?.following !== following ||
        to.disk.system !== system ||
        own.lsn > last.lsn ||
        timelineAt(recordAt(last, own.lsn)) !== timelineAt(own)
      )
        return;
      if (!hasRecord(last, own)) return world.ledger.confuse(to);
      [to.disk, to.process.streamedMs] = [{ ...to.disk, last }, isLast ? -Infinity : nowMs()];
      to.received = last;
      if (sender.role !== 'primary') world.ledger.transfer(from, to);
      const replayLsn = to.process.pausedLsn ?? last.lsn;
      carry(world, to, from, () => {
        const before = sender.senders.get(following);
        sender.senders.set(following, {
          lsn: Math.max(last.lsn, before?.lsn ?? 0),
          replayLsn: Math.max(replayLsn, before?.replayLsn ?? 0),
          isStreaming: before?.isStreaming === true || end.lsn - last.lsn <= RECORD_BYTES.bulk,
          heardMs: nowMs(),
        });
      });
    });
  }
}

/** `limitMs`: for how long the shutdown waits for the standby of that name. It has ended when the site has no process. */
export function stopCleanly(
  world: DatabaseWorld,
  site: DatabaseSite,
  limitMs: (name: string) => number,
): void {
  const { process } = site;
  if (process?.role !== 'primary' || process.isRecovering) return void (site.process = null);
  if (process.shutdown !== null) return;
  site.disk = { ...site.disk, last: nextRecord(site.disk.last), isCleanPrimary: true };
  [process.shutdown, process.commits] = [{ sinceMs: world.ring.time.nowMs(), limitMs }, []];
  continueShutdown(world, site, process);
}

function continueShutdown(world: DatabaseWorld, site: DatabaseSite, process: ServerProcess): void {
  const { sinceMs = 0, limitMs = () => 0 } = process.shutdown ?? {};
  const isAwaited = (to: DatabaseSite): boolean => {
    const following = to.process?.following;
    return (
      !!following &&
      process.senders.has(following) &&
      world.ring.time.nowMs() - sinceMs < limitMs(following.name) &&
      site.disk.last.lsn - to.disk.last.lsn > TICK_MS * bytesPerMs(site, to)
    );
  };
  const isOver = !world.sites.some(isAwaited);
  sendWal(world, site, process);
  if (isOver) site.process = null;
}
