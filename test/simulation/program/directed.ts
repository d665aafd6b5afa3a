/** Plays every directed plan: what drawn seeds meet too rarely to be sure of in a few hundred. */
import { setImmediate } from 'node:timers/promises';
import type { Violation } from '../checkers/checker.ts';
import { runPlan } from '../run-seed.ts';
import { allScenarios } from '../scenarios/all.ts';
import { allScenes, playScene } from '../scenarios/scenes.ts';
import { storyOfScenario, type Story } from './story.ts';

export interface DirectedReport {
  readonly played: number;
  readonly broken: readonly BrokenPlan[];
  readonly scenes: readonly PlayedScene[];
}

export interface PlayedScene {
  readonly name: string;
  /** What it broke; null: nothing. */
  readonly broken: string | null;
}

export interface BrokenPlan {
  readonly story: Story;
  readonly violations: readonly Violation[];
}

/** What no simulated ring can tell, in real time: less than a second each. */
async function playScenes(isOver: () => boolean): Promise<readonly PlayedScene[]> {
  const played: PlayedScene[] = [];
  for (const scene of allScenes)
    if (!isOver()) played.push({ name: scene.name, broken: await playScene(scene, 0) });
  return played;
}

/** In the order of their list, until `isOver`. */
export async function playDirected(
  isOver: () => boolean,
  onBroken: (broken: BrokenPlan) => void,
): Promise<DirectedReport> {
  const broken: BrokenPlan[] = [];
  let played = 0;
  for (const scenario of allScenarios) {
    // A plan never yields to the event loop, so Ctrl-C would only be noticed after the last one.
    await setImmediate();
    if (isOver()) break;
    const { violations } = await runPlan(scenario.plan);
    played += 1;
    if (violations.length === 0) continue;
    const found = { story: storyOfScenario(scenario), violations };
    broken.push(found);
    onBroken(found);
  }
  return { played, broken, scenes: await playScenes(isOver) };
}
