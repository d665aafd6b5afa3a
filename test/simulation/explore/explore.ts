/**
 * Plays every schedule with up to a number of faults, those with fewer faults first. A fault can strike whenever a journal
 * or a cluster has changed and all messages have arrived, and any single message can be lost.
 */
import type { ExceptionName } from '../exceptions.ts';
import { HORIZON_MS } from './bounds.ts';
import { ALL_FAULTS, type Fault, type FaultKind } from './faults.ts';
import { judge } from './oracle.ts';
import { type Schedule, replay } from './replay.ts';
import { remembered } from './transitions.ts';
import { type Visited, newVisited, visit } from './visited.ts';
import { type World, advance, copyOf, firstWorld, keyOf } from './world.ts';

export interface Search {
  readonly faults: number;
  /** Absent: all. */
  readonly kinds?: readonly FaultKind[];
  /** Ends the search at the first violation. */
  readonly isFirstEnough?: boolean;
}

/** The counts include those of fewer faults. */
export interface Level {
  readonly faults: number;
  readonly states: number;
  readonly schedules: number;
}

export interface Violation {
  readonly text: string;
  readonly faults: readonly string[];
  /** How many schedules have these faults in this order, and this outcome. */
  readonly count: number;
  /** What happens in the first of them. */
  readonly story: readonly string[];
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
  readonly visited: Visited;
  readonly excused: Partial<Record<ExceptionName, number>>;
  readonly violations: Map<string, Violation>;
  schedules: number;
  /** null: no further fault follows. */
  branches: Branch[] | null;
}

export function explore(search: Search, onLevel?: (level: Level) => void): Findings {
  const faults = ALL_FAULTS.filter(({ kind }) => search.kinds?.includes(kind) ?? true);
  const progress: Progress = {
    visited: newVisited(),
    excused: {},
    violations: new Map(),
    schedules: 0,
    branches: [],
  };
  const isDone = (): boolean => search.isFirstEnough === true && progress.violations.size > 0;
  const levels: Level[] = [];
  for (let count = 0; count <= search.faults && !isDone(); count += 1) {
    const branches = progress.branches ?? [];
    progress.branches = count < search.faults ? [] : null;
    if (count === 0) play(progress, firstWorld(remembered()), []);
    for (const branch of branches) if (!isDone()) strikeEach(progress, branch, faults);
    const level = { faults: count, states: progress.visited.count, schedules: progress.schedules };
    levels.push(level);
    onLevel?.(level);
  }
  return { levels, excused: progress.excused, violations: [...progress.violations.values()] };
}

function strikeEach(progress: Progress, branch: Branch, faults: readonly Fault[]): void {
  const before = keyOf(branch.world);
  for (const fault of faults) {
    if (!fault.isPossible(branch.world)) continue;
    const world = copyOf(branch.world);
    fault.strike(world);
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
  world.isNews = true;
  for (let advances = 0; world.elapsedMs <= endMs; advances += 1) {
    const verdict = judge(world);
    if (verdict?.kind === 'violation' || advances > ADVANCES_MAX) {
      const text = verdict?.kind === 'violation' ? verdict.text : 'the messages never end';
      return report(progress, text, schedule, advances);
    }
    exception ??= verdict?.exception ?? null;
    if (isKnown(progress, { world, schedule, advances }, endMs) || !advance(world)) break;
  }
  if (exception !== null) progress.excused[exception] = (progress.excused[exception] ?? 0) + 1;
}

/** Notes the state if a fault may strike in it. */
function isKnown({ visited, branches }: Progress, branch: Branch, endMs: number): boolean {
  const { world } = branch;
  const isQuiet = world.queue.length === 0;
  if (isQuiet ? !world.isNews : branches === null) return false;
  if (isQuiet) world.isNews = false;
  const answer = visit(visited, keyOf(world), Math.floor((endMs - world.elapsedMs) / 1000));
  if (answer === 'new') branches?.push({ ...branch, world: copyOf(world) });
  return answer === 'known';
}

function report(progress: Progress, text: string, schedule: Schedule, advances: number): void {
  const faults = schedule.map(({ fault }) => fault.text);
  const name = [text, ...faults].join();
  const known = progress.violations.get(name);
  const story = known?.story ?? replay(schedule, advances);
  progress.violations.set(name, { text, faults, count: (known?.count ?? 0) + 1, story });
}
