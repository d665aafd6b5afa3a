/** A model of the agent `ocf:geobooth:drbd`, of its handler and of the service. It runs the shipped `stepKeeper`. */
import type { KeeperReport } from '../../../core/ring/member/keeper-report.ts';
import { stableReportText } from '../../../core/ring/member/keeper-report.ts';
import type { KeeperView } from '../../../core/ring/member/keeper-requests.ts';
import {
  newMemory,
  type KeeperFacts,
  type KeeperMemory,
} from '../../../site/data/drbd/decide/facts.ts';
import { failingSteps, attachesAlone } from '../../../site/data/drbd/decide/failed-writes.ts';
import type { Repair } from '../../../site/data/drbd/decide/repair.ts';
import { ringRecordOf, type RingRecord } from '../../../site/data/drbd/decide/ring-record.ts';
import { stateIn } from '../../../site/data/drbd/decide/state.ts';
import {
  afterStored,
  PAUSE_MS,
  stepKeeper,
  VALID_MS,
  type KeeperStep,
} from '../../../site/data/drbd/decide/step.ts';
import { resourceOf } from '../../../site/simulation/engine/embedded/site-document.ts';
import type { Due } from '../../../site/simulation/engine/events.ts';
import { bootMs, wallMs } from '../../../site/simulation/engine/host-clock.ts';
import type { ServiceModel } from '../../../site/simulation/engine/resources.ts';
import type { Ring } from '../../../site/simulation/engine/ring.ts';
import { skewed } from '../../../site/simulation/engine/streams.ts';
import { hostOf } from '../../../site/simulation/strike.ts';
import type { AskDaemon } from '../database/link.ts';
import { eventsOf } from './events.ts';
import type { Kernels } from './kernel.ts';
import { extend, type Node } from './node.ts';

export interface DrbdWorld {
  readonly ring: Ring;
  readonly ticket: string;
  readonly kernels: Kernels;
  readonly ask: AskDaemon;
}

const WATCH_MS = 5000;

interface Keeper {
  memory: KeeperMemory;
  unsent: KeeperReport | undefined;
  last: KeeperStep | null;
  /** The phase that `last` is about. */
  answered: string | null;
  validUntilMs: number;
  isHung: boolean;
  attachFailure: string | null;
  /** null: a round is running. */
  due: Due | null;
}

export interface Site {
  readonly name: string;
  readonly node: Node;
  /** null: the agent is stopped. Each promotion has a number. */
  phase: string | null;
  keeper: Keeper | null;
  /** When the agent's `watch_keeper` looks next. */
  watchAtMs: number;
  handlers: ((isFenced: boolean) => void)[];
  notes: { stopsAtMs: number | null; isIntact: boolean; isConfirmed: boolean };
  isProven: boolean;
  isReplacing: boolean;
  isDisabled: boolean;
  isServing: boolean;
  /** A stop of the service that has begun, and what follows it. */
  stop: { readonly sinceMs: number; isDue: boolean; takesDown: boolean } | null;
  action: {
    readonly kind: 'start' | 'promote';
    readonly end: (isDone: boolean) => void;
    isBusy?: boolean;
  } | null;
}

export const createSite = (node: Node): Site => ({
  name: node.name,
  node,
  phase: null,
  keeper: null,
  watchAtMs: 0,
  handlers: [],
  notes: { stopsAtMs: null, isIntact: false, isConfirmed: false },
  isProven: false,
  isReplacing: false,
  isDisabled: false,
  isServing: false,
  stop: null,
  action: null,
});

export function modelOf(world: DrbdWorld, site: Site): ServiceModel {
  const verdict = (): KeeperStep['verdict'] | undefined => site.keeper?.last?.verdict;
  return {
    raise: (kind, done) => {
      const end = (isDone: boolean): void => {
        if (site.action?.end !== end) return;
        site.action = null;
        done(isDone);
      };
      site.action = { kind, end };
      return () => end(false);
    },
    lower: (kind) => {
      const stop = (site.stop ??= {
        sinceMs: world.ring.time.nowMs(),
        isDue: false,
        takesDown: false,
      });
      return () =>
        void Object.assign(stop, { isDue: true, takesDown: stop.takesDown || kind === 'stop' });
    },
    kill: () => {
      site.action?.end(false);
      world.kernels.switchOff(site.node);
      const { isProven, isDisabled } = site;
      Object.assign(site, createSite(site.node), { isProven, isDisabled });
    },
    isStopped: () => site.phase === null && site.action === null,
    monitor: () => {
      ensureKeeper(world, site);
      // The service fails when its writes do, or when it is killed.
      return (
        site.phase !== 'promoted' ||
        site.stop !== null ||
        (site.isServing && verdict() !== 'failed')
      );
    },
    score: () => (verdict() === 'declines' || verdict() === 'failed' ? '-INFINITY' : '1000'),
    isDisabled: () => site.isDisabled,
  };
}

/** What the agent, the handlers and the service do between two ticks. */
export function runSite(world: DrbdWorld, site: Site): void {
  const { node, stop, action } = site;
  const isWatched = world.ring.time.nowMs() >= site.watchAtMs;
  if (isWatched) site.watchAtMs = world.ring.time.nowMs() + WATCH_MS;
  if (site.handlers.length > 0 || action !== null || isWatched) ensureKeeper(world, site);
  if (site.isServing && stop?.isDue !== true) site.isServing = world.kernels.write(node);
  if (stop !== null) return finishStop(world, site);
  if (action?.kind === 'start') start(world, site, action.end);
  if (action?.kind === 'promote' && action.isBusy !== true) promote(world, site, action);
}

function finishStop({ kernels }: DrbdWorld, site: Site): void {
  const { node, stop } = site;
  // The service waits for its writes, and the demote waits for a promotion that still runs in the kernel.
  if (stop?.isDue !== true || node.isSuspended || node.isStarved || node.pending !== null) return;
  site.phase &&= 'standby';
  if (site.handlers.length > 0) return;
  [site.isServing, site.stop] = [false, null];
  kernels.demote(node);
  if (!stop.takesDown) return;
  [site.phase, site.keeper, site.notes.stopsAtMs] = [null, null, null];
  if (node.link !== 'Connected' && node.disk === 'UpToDate') return;
  kernels.disconnect(node);
  kernels.switchOff(node);
}

function start(world: DrbdWorld, site: Site, end: (isDone: boolean) => void): void {
  const { node } = site;
  site.phase = 'standby';
  if (!node.isUp) {
    [node.isUp, site.notes.isConfirmed] = [true, false];
    world.kernels.attach(node);
    node.link = 'Connecting';
  }
  if (site.keeper?.last) end(true);
}

function promote(world: DrbdWorld, site: Site, action: NonNullable<Site['action']>): void {
  if (site.phase?.startsWith('promote.') !== true) {
    site.phase = `promote.${String(world.ring.time.nowMs())}`;
    wake(world, site);
  }
  const verdict = site.keeper?.answered === site.phase ? site.keeper.last?.verdict : 'waits';
  if (verdict === 'declines' || verdict === 'failed') {
    site.phase = 'standby';
    return action.end(false);
  }
  if (verdict !== 'promote' && verdict !== 'force') return;
  action.isBusy = true;
  world.kernels.promote(site.node, verdict === 'force', () => {
    action.isBusy = false;
    if (!site.node.isPrimary || site.action !== action) return;
    [site.phase, site.isServing] = ['promoted', true];
    action.end(true);
  });
}

function ensureKeeper(world: DrbdWorld, site: Site): void {
  const { time } = world.ring;
  if (site.phase === null || time.nowMs() < (site.keeper?.validUntilMs ?? -Infinity)) return;
  const keeper: Keeper = {
    memory: newMemory(site.notes.stopsAtMs),
    unsent: undefined,
    last: null,
    answered: null,
    validUntilMs: time.nowMs() + VALID_MS,
    isHung: false,
    attachFailure: null,
    due: null,
  };
  site.keeper = keeper;
  time.after(skewed(world.kernels.random, 100, 2000), () => round(world, site, keeper));
}

export function wake(world: DrbdWorld, site: Site): void {
  const { keeper } = site;
  if (keeper?.due) sleep(world, site, keeper, skewed(world.kernels.random, 5, 1000));
}

function sleep(world: DrbdWorld, site: Site, keeper: Keeper, spanMs: number): void {
  const { time } = world.ring;
  if (keeper.due !== null && keeper.due.atMs <= time.nowMs() + spanMs) return;
  if (keeper.due !== null) time.cancel(keeper.due);
  keeper.due = time.after(spanMs, () => round(world, site, keeper));
}

function round(world: DrbdWorld, site: Site, keeper: Keeper): void {
  const isAlive = (): boolean => site.keeper === keeper && !keeper.isHung;
  if (!isAlive()) return;
  const report = keeper.unsent;
  [keeper.due, keeper.unsent] = [null, undefined];
  const text = JSON.stringify({ ticket: world.ticket, report });
  world.ask(site, { command: 'keeper', text }, (answer) => {
    if (!isAlive()) return;
    const ring =
      answer?.form === 'text' ? ringRecordOf(JSON.parse(answer.text) as KeeperView) : null;
    const [handlers, facts] = [[...site.handlers], factsOf(world, site, ring)];
    const step = stepKeeper(keeper.memory, facts);
    const validUntilMs = world.ring.time.nowMs() + VALID_MS;
    Object.assign(keeper, {
      memory: step.memory,
      unsent: step.report,
      last: step,
      answered: site.phase,
      validUntilMs,
    });
    perform(world, site, { step, facts, handlers });
    const hasNews =
      ring !== null &&
      (report === undefined || stableReportText(report) !== stableReportText(step.report));
    const isAgain = hasNews || step.history.isProven !== facts.isProven;
    const { change } = step;
    if (change === null) return sleep(world, site, keeper, isAgain ? 20 : step.pauseMs);
    world.kernels.note(site.node, `asks to store ${change.kind}`);
    world.ask(
      site,
      { command: 'change-copy', wanted: change, token: step.memory.token },
      (stored) => {
        const isStored = stored?.form === 'ticket' && stored.result === 'success';
        if (isStored) keeper.memory = afterStored(keeper.memory, change);
        sleep(world, site, keeper, isStored ? 20 : PAUSE_MS.urgent);
      },
    );
  });
}

const factsOf = (world: DrbdWorld, site: Site, ring: RingRecord | null): KeeperFacts => ({
  nowMs: bootMs(hostOf(world.ring, site.name), world.ring.time.nowMs()),
  epochMs: wallMs(hostOf(world.ring, site.name), world.ring.time.nowMs()),
  ticket: world.ticket,
  id: resourceOf(world.ticket),
  resource: 'r0',
  version: world.kernels.isNine ? '9.2.18' : '8.4.11',
  phase: site.phase === 'promoted' ? 'promoted' : site.phase === 'standby' ? 'standby' : 'promote',
  drbd: stateIn(eventsOf(world.kernels, site.node)),
  isAhead: site.node.platter.isAhead,
  ring,
  isFenceAsked: site.handlers.length > 0,
  misconfiguration: null,
  weakSetting: null,
  unreadable: null,
  isProven: site.isProven,
  isIntact: site.notes.isIntact,
  isConfirmed: site.notes.isConfirmed,
  isReleased: false,
  isReplacing: site.isReplacing,
  isRepairing: false,
  attachFailure: site.keeper?.attachFailure ?? null,
  failures: [],
});

interface Round {
  readonly step: KeeperStep;
  readonly facts: KeeperFacts;
  readonly handlers: Site['handlers'];
}

function perform({ kernels, ring }: DrbdWorld, site: Site, { step, facts, handlers }: Round): void {
  const { history, fence, writes, repair } = step;
  site.notes = { stopsAtMs: step.memory.stopsAtMs, ...history };
  site.isProven = history.isProven;
  // On a busy host, a handler ends long after its answer.
  for (const handler of fence === null ? [] : handlers) {
    site.handlers = site.handlers.filter((one) => one !== handler);
    ring.time.after(skewed(kernels.random, 10, 1500), () => handler(fence === 'fenced'));
  }
  if (writes === 'resume') kernels.resume(site.node);
  if (writes === 'fail') failWrites(kernels, site, facts);
  if (repair !== null) runRepair(kernels, site, repair, facts);
}

function failWrites(kernels: Kernels, site: Site, { version, drbd }: KeeperFacts): void {
  const { node } = site;
  kernels.note(node, 'fails its suspended writes');
  // The service is killed first, so nobody hears of the pending write.
  [site.isServing, node.pending] = [false, null];
  kernels.disconnect(node);
  for (const step of drbd === null ? [] : failingSteps(version, drbd)) {
    if (step === 'begin-generation' && !node.platter.isAhead) kernels.beginGeneration(node);
    if (step === 'demote') kernels.demote(node);
    if (step === 'resume') kernels.resume(node);
    if (step !== 'detach') continue;
    site.notes.isIntact = node.disk === 'UpToDate';
    kernels.loseDisk(node);
    // No disk has the generation that it serves now.
    node.exposed = extend(null);
  }
}

function runRepair(kernels: Kernels, site: Site, repair: Repair, facts: KeeperFacts): void {
  const [{ node, keeper }, { version, drbd }] = [site, facts];
  if (keeper === null || drbd === null) return;
  if (!repair.endsWith('attach')) {
    kernels.disconnect(node);
    if (repair === 'connect-afresh') Object.assign(node, { hasMetPeer: false, discards: false });
    // DRBD 9 keeps an offer to discard until a handshake or a promotion.
    const isOffered = repair === 'connect-and-discard' || (kernels.isNine && node.discards);
    return void Object.assign(node, { link: 'Connecting', discards: isOffered });
  }
  const isAlone = attachesAlone(version, drbd);
  keeper.attachFailure = 'the attach has failed';
  if (isAlone && node.platter.isBroken) return;
  const isFresh = isAlone && node.platter.wasPrimary;
  if (isAlone || repair !== 'attach') kernels.disconnect(node);
  if (isFresh) kernels.renew(node);
  if (kernels.attach(node)) keeper.attachFailure = null;
  if (isFresh) node.link = 'Connecting';
}
