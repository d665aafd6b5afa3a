/** Runs the shipped `stepKeeper` against the model of a server, and against the simulated daemon of its site. */
import type { KeeperOrder } from '../../../site/data/postgres/documents/notes.ts';
import type {
  ActionResult,
  KeeperAction,
  Outcome,
  Upstream,
} from '../../../site/data/postgres/decide/actions.ts';
import type { KeeperFacts } from '../../../site/data/postgres/decide/facts.ts';
import { newKeeperMemory } from '../../../site/data/postgres/decide/memory.ts';
import { SPARE_REWIND_MS } from '../../../site/data/postgres/decide/preparation.ts';
import { stepKeeper, type KeeperStep } from '../../../site/data/postgres/decide/step.ts';
import { resourceOf } from '../../../site/simulation/engine/embedded/site-document.ts';
import { skewed } from '../../../site/simulation/engine/streams.ts';
import { hostOf } from '../../../site/simulation/strike.ts';
import type { Due } from '../../../site/simulation/engine/events.ts';
import { isWorking, linkToRing, once, type AskDaemon, type SimulatedLink } from './link.ts';
import { wallMs } from '../../../site/simulation/engine/host-clock.ts';
import { poolerControl } from './poolers.ts';
import { firstRecord, hasRecord, RECORD_BYTES, recordAt, timelineAt } from './records.ts';
import {
  applyToModel,
  observeModel,
  senderPid,
  suffers,
  walOf,
  type DatabaseSite,
  type DatabaseWorld,
} from './server.ts';
import { carry, oldestLsnFor, stopCleanly, transferBytes } from './stream.ts';

export interface SimulatedKeeper {
  readonly pid: number;
  isAlive: boolean;
  isHung: boolean;
  /** Its program was replaced, so it ends as soon as it is idle. */
  isOutdated: boolean;
  steps: number;
  order: KeeperOrder | null;
  last: KeeperStep | null;
  readonly wake: () => void;
}

export interface KeeperHost {
  readonly intent: () => KeeperFacts['intent'];
  readonly onStep: () => void;
}

/** The shipped keeper steps every 40 ms while it is eager, which would cost too much time here. */
const PAUSE_MS_MIN = 150;
const CHUNK_BYTES = 4096;

export function startKeeper(
  world: DatabaseWorld,
  site: DatabaseSite,
  ask: AskDaemon,
  { intent, onStep }: KeeperHost,
): SimulatedKeeper {
  const { ring, random, ticket } = world;
  const { time } = ring;
  let due: Due | null = null;
  const sleep = (spanMs: number): void => {
    if (due !== null && due.atMs <= time.nowMs() + spanMs) return;
    if (due !== null) time.cancel(due);
    due = time.after(spanMs, decide);
  };
  const keeper: SimulatedKeeper = {
    pid: random.nextU32(),
    isAlive: true,
    isHung: false,
    isOutdated: false,
    steps: 0,
    order: null,
    last: null,
    wake: () => sleep(keeper.steps === 0 ? Infinity : skewed(random, 5, PAUSE_MS_MIN)),
  };
  const setup = {
    run: String(keeper.pid),
    resource: hostOf(ring, site.name).pacemaker === null ? resourceOf(ticket) : ticket,
    ticket,
    maxLagBytes: world.nearbyLagBytes ?? null,
    isNearby: world.nearbyLagBytes !== undefined,
    keepWalBytes: 1 << 30,
  };
  const link = linkToRing(world, site, ask, keeper);
  const finished: Outcome[] = [];
  const controlPoolers = poolerControl(world, site, keeper);
  const decide = (): void => {
    due = null;
    if (!isWorking(keeper)) return;
    if (suffers(world, site, 'frozen')) return sleep(PAUSE_MS_MIN);
    const wanted = intent();
    keeper.steps += 1;
    const step = (keeper.last = stepKeeper(keeper.last?.memory ?? newKeeperMemory, {
      nowMs: time.nowMs(),
      setup,
      intent: wanted,
      order: keeper.order,
      ring: link.record(),
      outcomes: finished.splice(0),
      poolers: site.poolers,
      needsHigherLimits: false,
      diskSilentMs: 0,
      ...observeModel(world, site),
    }));
    for (const action of step.actions)
      perform({ world, site, link, keeper }, action, (result) => {
        finished.push({ action, ...result });
        if (!isRoutine(action) || result.upstream !== undefined) keeper.wake();
      });
    controlPoolers({
      epochMs: wallMs(hostOf(ring, site.name), time.nowMs()),
      run: setup.run,
      ring: link.record(),
      isOpenPrimary: step.role === 'primary',
      host: null,
      holdFor: step.holdFor,
    });
    link.publish(step.report, { ...step.note, poolers: site.poolers });
    if (keeper.isOutdated && wanted !== 'promote' && step.isIdle) keeper.isAlive = false;
    onStep();
    sleep(Math.max(step.pauseMs, PAUSE_MS_MIN));
  };
  time.after(skewed(random, 50, 500), () => link.refresh(() => sleep(0)));
  return keeper;
}

const isRoutine = (action: KeeperAction): boolean =>
  action.kind === 'ask-primary' ||
  (action.kind === 'change-record' && action.wanted.kind === 'next-floor');

interface Performer {
  readonly world: DatabaseWorld;
  readonly site: DatabaseSite;
  readonly link: SimulatedLink;
  readonly keeper: SimulatedKeeper;
}

function perform(
  { world, site, link, keeper }: Performer,
  action: KeeperAction,
  done: (result: ActionResult) => void,
): void {
  if (action.kind === 'ask-primary')
    return askPrimary(world, site, action.site, once(world, done, { failure: 'no answer' }));
  if (!isRoutine(action)) world.ledger.trace(site, JSON.stringify(action).slice(0, 160));
  if (action.kind === 'change-record') {
    if (action.wanted.kind === 'behind') world.ledger.mark(site, action.wanted.site);
    return link.change(action.wanted, action.token, (isStored) =>
      done(isStored ? {} : { failure: 'not stored' }),
    );
  }
  const { process } = site;
  const finish = (): void => {
    if (!isWorking(keeper)) return;
    if (action.kind === 'stop') stopCleanly(world, site, () => SPARE_REWIND_MS);
    if (site.process === process && isHeldUp(world, site, action))
      return void world.ring.time.after(500, finish);
    if (action.kind === 'copy')
      return copyData({ world, site, link, keeper }, action.upstream, done);
    if (
      (action.kind === 'rewind' || action.kind === 'fetch-wal') &&
      suffers(world, site, 'lacksWal')
    )
      return done({ lacksWal: true });
    if (action.kind === 'read-wal' || action.kind === 'append-wal')
      return done(transferWal(world, site, action));
    if (action.kind !== 'promote' || site.process === process) applyToModel(world, site, action);
    done((action.kind === 'obey' ? site.obey?.(action.task) : undefined) ?? {});
  };
  world.ring.time.after(skewed(world.random, 5, 800), finish);
}

/** As `agent/actions.ts` passes them to `server/shut-down.ts`. */
export function shutdownLimits(world: DatabaseWorld, keeper: SimulatedKeeper | null) {
  const unknown = { limitMs: world.nearbyLagBytes === undefined ? SPARE_REWIND_MS : null };
  const { pids, limitMs } = { pids: undefined, ...(keeper?.last?.awaitedSenders ?? unknown) };
  return (name: string): number =>
    pids?.includes(senderPid(name)) === false ? 0 : (limitMs ?? Infinity);
}

function isHeldUp(world: DatabaseWorld, site: DatabaseSite, { kind }: KeeperAction): boolean {
  if (suffers(world, site, 'frozen')) return true;
  if (kind === 'stop') return site.process !== null;
  if (kind === 'checkpoint') return suffers(world, site, 'checkpointing');
  return (
    kind === 'promote' &&
    (suffers(world, site, 'promotionHangs') || site.process?.isRecovering === true)
  );
}

/** The old data is gone at once, and the new data is usable only at the end. */
function copyData(
  { world, site, keeper }: Performer,
  { host }: Upstream,
  done: (result: ActionResult) => void,
): void {
  const source = world.sites.find(({ address }) => address === host);
  const sender = source?.process;
  if (source === undefined || sender?.role !== 'primary') return done({ failure: 'no primary' });
  world.ledger.replace(site, source);
  site.process = null;
  site.disk = { ...site.disk, last: firstRecord(), isCleanPrimary: false, isHalfCopied: true };
  const end = (): void => {
    const finish = once(world, done, { failure: 'the connection has broken' });
    carry(world, source, site, () => {
      if (!isWorking(keeper) || keeper.last?.memory.running.main?.kind !== 'copy') return;
      if (source.process !== sender) return;
      const { system, last } = source.disk;
      site.disk = { ...site.disk, system, last, ownTimeline: 0, isHalfCopied: false };
      finish({});
    });
  };
  const startMs = skewed(world.random, 500, 10_000);
  const { lsn: bytes } = source.disk.last;
  world.ring.time.after(startMs, () => transferBytes(world, [source, site], bytes, end));
}

/** A chunk names the record with which it ends. It has only a few, so that a transfer takes several turns. */
function transferWal(
  world: DatabaseWorld,
  site: DatabaseSite,
  action: Extract<KeeperAction, { kind: 'read-wal' | 'append-wal' }>,
): ActionResult {
  const { last } = site.disk;
  if (action.kind === 'read-wal') {
    const { request } = action;
    const small = recordAt(last, request.from + CHUNK_BYTES);
    const record =
      small.lsn > request.from ? small : recordAt(last, request.from + RECORD_BYTES.bulk);
    const bytes = String(world.chunks.push({ record, from: site }) - 1);
    return {
      chunk: { request, timeline: timelineAt(last), until: record.lsn, bytes, histories: {} },
    };
  }
  const chunk = world.chunks[Number(action.chunk.bytes)];
  if (suffers(world, site, 'full')) return { failure: 'the disk is full' };
  if (chunk === undefined || action.chunk.request.from < last.lsn)
    return { failure: 'it does not continue the WAL here' };
  if (!hasRecord(chunk.record, last)) world.ledger.confuse(site);
  site.disk = { ...site.disk, last: chunk.record };
  world.ledger.noteChunk();
  world.ledger.transfer(chunk.from, site);
  return {};
}

function askPrimary(
  world: DatabaseWorld,
  site: DatabaseSite,
  host: string,
  done: (result: ActionResult) => void,
): void {
  for (const there of world.sites.filter(({ address }) => address === host))
    carry(world, site, there, () => {
      const { process, disk } = there;
      const upstream = {
        host,
        wal: walOf(disk),
        oldestLsn: oldestLsnFor(world, site, there),
        isCheckpointed: process?.checkpointTimeline === timelineAt(disk.last),
      };
      const result = process?.role === 'primary' ? { upstream } : {};
      carry(world, there, site, () => done(result));
    });
}
