/**
 * Runs a plan: an hour of a ring's life with faults, then time to come to rest. What
 * breaks a promise comes back as violations, what struck as counts.
 */
import { loadKey, type AuthKey } from '../../core/ring/wire/authentication.ts';
import { assert } from '../../core/base/assert.ts';
import { allCheckers } from './checkers/all.ts';
import { assertions } from './checkers/assertions.ts';
import { checkScene, violationLine, type CheckerKind, type Violation } from './checkers/checker.ts';
import { neighboursFirst } from './checkers/neighbours-first.ts';
import { runControlPlanes } from './control/control-plane.ts';
import { keptDatabase } from './database/database.ts';
import { keptDrbd } from './drbd/drbd.ts';
import { hand, startDaemon } from '../../site/simulation/engine/daemon.ts';
import { createRing, runUntil, type Ring } from '../../site/simulation/engine/ring.ts';
import type { ExceptionName } from './exceptions.ts';
import type { Observation } from '../../site/simulation/observation.ts';
import { createOperators } from './operators.ts';
import { configOfPlan } from '../../site/simulation/plan-config.ts';
import {
  isFault,
  isMoveAct,
  type OperatorAct,
  type Plan,
  type PlanItem,
} from '../../site/simulation/plan.ts';
import { standingLines } from './standing.ts';
import { aim, strike } from '../../site/simulation/strike.ts';
import { kindOfLine, traceLine, type LineKind } from './trace.ts';
import { forOlder } from './older-release.ts';

export interface SeedOptions {
  /** Called with every line of the readable trace; absent: none is made. */
  readonly onLine?: (line: string, kind: LineKind) => void;
  /** Instead of all there are. */
  readonly checkers?: readonly CheckerKind[];
  /** Further checkers that act on the ring themselves. */
  readonly actors?: readonly ((ring: Ring) => CheckerKind)[];
  /** Goes on to the plan's end after a violation. */
  readonly goesOn?: boolean;
}

export type Excused = Partial<Record<ExceptionName, number>>;

export interface SeedResult {
  readonly seed: number;
  readonly plan: Plan;
  /** In the order of time; only the first unless asked to go on. */
  readonly violations: readonly Violation[];
  /** How often each fault struck and each thing was seen, so that a test can demand them. */
  readonly counts: Readonly<Record<string, number>>;
  /** For how many milliseconds each exception of the guarantee covered an overlap. */
  readonly excused: Excused;
  readonly simulatedMs: number;
  /** Everything that happened. */
  readonly events: number;
}

/** Runs a plan as it stands. */
export async function runPlan(plan: Plan, options: SeedOptions = {}): Promise<SeedResult> {
  const violations: Violation[] = [];
  const counts: Record<string, number> = {};
  const excused: Excused = {};
  const excuse = (exception: ExceptionName, forMs: number): void => {
    excused[exception] = (excused[exception] ?? 0) + forMs;
  };
  const observers: ((seen: Observation) => void)[] = [];
  const ring = createRing({
    config: configOfPlan(plan),
    seed: plan.seed,
    key: plan.hasKey ? simulatedKey() : null,
    hosts: plan.hosts,
    latencyMs: plan.latencyMs,
    journalBytes: plan.journalBytes,
    observe: (seen) => {
      for (const observe of observers) observe(seen);
    },
  });
  const { onLine } = options;
  let isSettled = (): boolean => false;
  if (onLine !== undefined)
    observers.push((seen) => {
      const line = traceLine(ring, seen);
      if (line !== null) onLine(line, kindOfLine(seen));
    });
  const actors = (options.actors ?? []).map((make) => make(ring));
  for (const kind of [
    ...(plan.hasDatabase === true
      ? [assertions, neighboursFirst, plan.hasDrbd === true ? keptDrbd(ring) : keptDatabase(ring)]
      : (options.checkers ?? allCheckers)),
    ...actors,
  ]) {
    const report = (text: string): void => {
      const found = { atMs: ring.time.nowMs(), checker: kind.name, text };
      violations.push(found);
      if (onLine === undefined) return;
      for (const line of [violationLine(found), ...standingLines(ring)]) onLine(line, 'event');
    };
    const measure = (what: string, amount: number): void => {
      counts[what] = (counts[what] ?? 0) + Math.round(amount);
    };
    const checker = kind.create(checkScene(ring, plan, { report, measure, excuse }));
    isSettled = checker.isSettled ?? isSettled;
    observers.push((seen) => {
      // Copies of a host keep no promise that the host has given.
      if (!('host' in seen) || ring.hosts.has(seen.host)) checker.observe(seen);
    });
  }
  observers.push((seen) => {
    count(counts, seen);
  });
  const isOver = (): boolean => violations.length > 0 && options.goesOn !== true;
  await live(ring, plan, isOver, isSettled);
  const simulatedMs = ring.time.nowMs();
  return {
    seed: plan.seed,
    plan,
    violations,
    counts,
    excused,
    simulatedMs,
    events: ring.time.count(),
  };
}

/** Time for the members' answers to a last question. */
const LIST_MS = 1000;

async function live(
  ring: Ring,
  plan: Plan,
  isOver: () => boolean,
  isSettled: () => boolean,
): Promise<void> {
  const operators = createOperators(ring);
  const planes =
    plan.hasDatabase === true || plan.items.some(isMoveAct) ? runControlPlanes(ring) : null;
  const older = new Set(plan.hosts.flatMap(({ name, isOlder }) => (isOlder === true ? name : [])));
  ring.deliver = (host, bytes) => {
    hand(ring, host, (running) => {
      running.receiveDatagram(older.has(host.name) ? forOlder(bytes) : bytes);
    });
  };
  for (const host of ring.hosts.values()) startDaemon(ring, host);
  const heal = schedule(ring, plan, (act) =>
    isMoveAct(act) ? planes?.act(act) : operators.act(act),
  );
  const mayContinue = (): boolean => isOver() || isSettled();
  await runUntil(ring, plan.faultsUntilMs, mayContinue);
  if (isOver()) return;
  heal();
  // A database needs `move-on-failure` for its recovery.
  if (plan.hasDatabase !== true) planes?.endAutomation();
  ring.observe({ kind: 'healed' });
  await runUntil(ring, plan.endsAtMs - LIST_MS, mayContinue);
  if (isOver()) return;
  ring.observe({ kind: 'ended' });
  operators.listAll();
  await runUntil(ring, ring.time.nowMs() + LIST_MS, isOver);
}

/** Plans every item; returns what ends all faults that are in force. */
function schedule(ring: Ring, { items }: Plan, act: (act: OperatorAct) => void): () => void {
  const inForce = new Map<PlanItem, () => void>();
  const end = (item: PlanItem): void => {
    const over = inForce.get(item);
    if (over === undefined) return;
    inForce.delete(item);
    ring.observe({ kind: 'fault', item, isOver: true });
    over();
  };
  for (const item of items) {
    ring.time.at(item.atMs, () => {
      if (!isFault(item)) {
        act(item);
        return;
      }
      const fault = aim(ring, item);
      ring.observe({ kind: 'fault', item: fault, isOver: false });
      inForce.set(fault, strike(ring, fault));
      ring.time.after(fault.forMs, () => {
        end(fault);
      });
    });
  }
  return () => {
    for (const item of [...inForce.keys()]) end(item);
  };
}

const COUNTED_EVENTS: ReadonlySet<string> = new Set([
  ...['reloaded', 'ticket-frozen', 'still-frozen', 'ticket-unfrozen'],
]);

function count(counts: Record<string, number>, seen: Observation): void {
  const what = countedAs(seen);
  if (what !== null) counts[what] = (counts[what] ?? 0) + 1;
}

function countedAs(seen: Observation): string | null {
  switch (seen.kind) {
    case 'fault':
      return seen.isOver ? null : seen.item.kind === 'data' ? seen.item.trouble : seen.item.kind;
    case 'answered':
      return seen.isFinal ? `${seen.verb} ${seen.result ?? 'nothing'}` : null;
    case 'hung-up':
      return 'hung-up';
    case 'resource':
      return seen.state === 'running' ? 'runs' : null;
    case 'sent':
      return 'datagrams';
    case 'logged':
      return COUNTED_EVENTS.has(seen.event.event) ? seen.event.event : null;
    default:
      return null;
  }
}

function simulatedKey(): AuthKey {
  const key = loadKey(new TextEncoder().encode('a secret of the simulated ring'));
  assert(key.ok, 'the key is good');
  return key.value;
}
