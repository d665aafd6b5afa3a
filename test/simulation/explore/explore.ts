/**
 * Plays every schedule with up to a number of faults, those with fewer faults first. A fault can strike whenever a journal
 * or a cluster has changed and all messages have arrived, and any single message can be lost.
 */
import type { ExceptionName } from '../exceptions.ts';
import { HORIZON_MS } from './bounds.ts';
import { ALL_FAULTS, type Fault, type FaultKind, strike } from './faults.ts';
import { judge, judgeIntent, isDown } from './oracle.ts';
import { type Replay, type Schedule, replay } from './replay.ts';
import { remembered } from './transitions.ts';
import { type Visited, newVisited, visit } from './visited.ts';
import { type World, advance, copyOf, firstWorld, keyOf } from './world.ts';

export interface Search {
  readonly faults: number;
  /** Absent: all. */
  readonly kinds?: readonly FaultKind[];
  /** Only these faults, by their texts and in this order, each at every moment. That reaches much deeper. */
  readonly script?: readonly string[];
  /** Plays only this share of the schedules with the most faults, so that several processes can split them. From 1. */
  readonly part?: { readonly index: number; readonly of: number };
  /** Ends the search at the first violation. */
  readonly isFirstEnough?: boolean;
}

/** The counts include those of fewer faults. */
export interface Level {
  readonly faults: number;
  readonly states: number;
  readonly schedules: number;
}

/** The story is that of the first schedule with these faults. */
export interface Violation extends Replay {
  readonly text: string;
  readonly faults: readonly string[];
  /** How many schedules have these faults in this order, and this outcome. */
  readonly count: number;
}

export interface Findings {
  readonly levels: readonly Level[];
  /** The number of schedules with an overlap that each exception covers. */
  readonly excused: Readonly<Partial<Record<ExceptionName, number>>>;
  readonly violations: readonly Violation[];
}

/** A state in which a further fault may strike. */
interface Branch {
  readonly world: World;
  readonly schedule: Schedule;
  /** Calls of `advance` since the last fault. */
  readonly advances: number;
}

interface Progress {
  readonly watcher: Watcher | null;
  visited: Visited;
  readonly excused: Partial<Record<ExceptionName, number>>;
  readonly violations: Map<string, Violation>;
  schedules: number;
  /** null: no further fault follows. */
  branches: Branch[] | null;
}

export interface Watcher {
  readonly onLevel: (level: Level) => void;
  /** Called after each state in which the next faults have been tried. */
  readonly onBranch: (done: number, of: number) => void;
  readonly onViolation: (violation: Violation) => void;
}

export function explore(search: Search, watcher: Watcher | null = null): Findings {
  const progress: Progress = {
    watcher,
    visited: newVisited(),
    excused: {},
    violations: new Map(),
    schedules: 0,
    branches: [],
  };
  const isDone = (): boolean => search.isFirstEnough === true && progress.violations.size > 0;
  const levels: Level[] = [];
  for (let count = 0; count <= search.faults && !isDone(); count += 1) {
    const branches = partOf(progress.branches ?? [], count === search.faults ? search : {});
    progress.branches = count < search.faults ? [] : null;
    // In a script, a known state has other faults ahead of it than before.
    if (search.script !== undefined) progress.visited = newVisited();
    const faults = count === 0 ? [] : faultsAt(search, count - 1);
    if (count === 0) play(progress, firstWorld(remembered()), []);
    branches.forEach((branch, index) => {
      if (!isDone()) strikeEach(progress, branch, faults);
      watcher?.onBranch(index + 1, branches.length);
    });
    const level = { faults: count, states: progress.visited.count, schedules: progress.schedules };
    levels.push(level);
    watcher?.onLevel(level);
  }
  return { levels, excused: progress.excused, violations: [...progress.violations.values()] };
}

/** Neighbours stay together, because they lead to the same states. */
function partOf(branches: readonly Branch[], { part }: Pick<Search, 'part'>): readonly Branch[] {
  if (part === undefined) return branches;
  const size = Math.ceil(branches.length / part.of);
  return branches.slice((part.index - 1) * size, part.index * size);
}

const faultsAt = ({ kinds, script }: Search, index: number): readonly Fault[] =>
  ALL_FAULTS.filter(
    ({ kind, text }) => (kinds?.includes(kind) ?? true) && (script?.[index] ?? text) === text,
  );

function strikeEach(progress: Progress, branch: Branch, faults: readonly Fault[]): void {
  const before = keyOf(branch.world);
  for (const fault of faults) {
    if (!fault.isPossible(branch.world)) continue;
    const world = copyOf(branch.world);
    strike(world, fault);
    // A refused request changes nothing.
    if (keyOf(world) !== before)
      play(progress, world, [...branch.schedule, { advances: branch.advances, fault }]);
  }
}

/** Members that answer each other for ever at one instant would never reach the horizon. */
const ADVANCES_MAX = 20_000;

/** Continues without faults until a violation, a known state or the horizon. */
function play(progress: Progress, world: World, schedule: Schedule): void {
  const endMs = world.elapsedMs + HORIZON_MS;
  let exception: ExceptionName | null = null;
  progress.schedules += 1;
  const kinds = schedule.map(({ fault }) => fault.kind);
  const downIn = new Set<number>();
  for (let advances = 0; ; advances += 1) {
    const isAtHorizon = world.elapsedMs > endMs || isDownForEver(world, downIn);
    const missed = judgeIntent(world, kinds, isAtHorizon);
    if (missed !== null) return report(progress, missed, schedule, advances);
    if (isAtHorizon) break;
    const verdict = judge(world);
    if (verdict?.kind === 'violation' || advances > ADVANCES_MAX) {
      const text = verdict?.kind === 'violation' ? verdict.text : 'the messages never end';
      return report(progress, text, schedule, advances);
    }
    exception ??= verdict?.exception ?? null;
    if (isKnown(progress, { world, schedule, advances }, endMs)) break;
    advance(world);
  }
  if (exception !== null) progress.excused[exception] = (progress.excused[exception] ?? 0) + 1;
}

/** A schedule that repeats a state never reaches its horizon. `downIn`: its earlier states in which no service ran. */
function isDownForEver(world: World, downIn: Set<number>): boolean {
  if (world.queue.length > 0 || !world.isNews || !isDown(world)) return false;
  const key = keyOf(world);
  if (downIn.has(key)) return true;
  downIn.add(key);
  return false;
}

/** Notes the state if a fault may strike in it. */
function isKnown({ visited, branches }: Progress, branch: Branch, endMs: number): boolean {
  const { world } = branch;
  const isQuiet = world.queue.length === 0;
  if (isQuiet ? !world.isNews : branches === null) return false;
  const answer = visit(visited, keyOf(world), Math.floor((endMs - world.elapsedMs) / 1000));
  if (answer === 'new') branches?.push({ ...branch, world: copyOf(world) });
  return answer === 'known';
}

function report(progress: Progress, text: string, schedule: Schedule, advances: number): void {
  const faults = schedule.map(({ fault }) => fault.text);
  const name = [text, ...faults].join();
  const known = progress.violations.get(name);
  const first = known ?? { text, faults, count: 0, ...replay(schedule, advances) };
  progress.violations.set(name, { ...first, count: first.count + 1 });
  if (known === undefined) progress.watcher?.onViolation(first);
}
