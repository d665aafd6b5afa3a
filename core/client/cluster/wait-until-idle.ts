/** Waits until a cluster has done what follows from a change. */
import { dirname } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { err, ok, problem, type Problem, type Result } from '../../base/problem.ts';
import { secondsText } from '../../base/span.ts';
import { askCib } from '../here/cib-requests.ts';
import type { CibSource } from './cib-source.ts';

const POLL_MS = 100;
/** On a slow host, the questions must leave most of the processor to the actions that they wait for. */
const PAUSE_FACTOR = 8;
const PAUSE_MS_MAX = 3000;
/** Further pending actions are only counted. */
const SHOWN_STEPS_MAX = 8;

export interface IdleWait {
  readonly timeoutMs: number;
  readonly waitFor?: (what: string, leftMs: number) => void;
  /** It ends the wait like the timeout. */
  readonly signal?: AbortSignal;
}

/** Asks the daemon, or Pacemaker, until no action is pending. Returns why the cluster is not known to be idle. */
export async function untilIdle(
  source: CibSource,
  { timeoutMs, waitFor, signal }: IdleWait,
): Promise<readonly Problem[]> {
  for (const startedMs = performance.now(); ;) {
    const leftMs = (): number => Math.max(0, startedMs + timeoutMs - performance.now());
    const askedMs = performance.now();
    const steps = await stepsLeft(source, leftMs());
    if (!steps.ok) return steps.error;
    if (steps.value.length === 0) return [];
    waitFor?.(shownSteps(steps.value), leftMs());
    if (leftMs() === 0 || signal?.aborted === true)
      return [unsettled(timeoutMs - leftMs(), steps.value)];
    // Pacemaker's tool has spent its time waiting.
    const costMs = source.isPacemaker === true ? 0 : performance.now() - askedMs;
    const pauseMs = Math.max(POLL_MS, PAUSE_FACTOR * costMs);
    await sleep(Math.min(pauseMs, PAUSE_MS_MAX, leftMs()));
  }
}

async function stepsLeft(
  { path, isPacemaker }: CibSource,
  timeoutMs: number,
): Promise<Result<readonly string[], readonly Problem[]>> {
  if (isPacemaker === true) {
    const { stepsOfPacemaker } = await import('./pacemaker-steps.ts');
    return stepsOfPacemaker(timeoutMs);
  }
  const answer = await askCib(dirname(path), { kind: 'pending' });
  if (!answer.ok) return err([answer.error]);
  if (answer.value?.kind === 'pending') return ok(answer.value.steps);
  if (answer.value?.kind === 'refused') return err(answer.value.problems);
  const message =
    'the change is made, but no daemon runs here to act on it; start it: geo booth start';
  return err([problem('cluster-not-running', message)]);
}

function shownSteps(steps: readonly string[]): string {
  const more = steps.length - SHOWN_STEPS_MAX;
  const shown = steps.slice(0, SHOWN_STEPS_MAX).join(', ');
  return more > 0 ? `${shown}, and ${more} more` : shown;
}

function unsettled(timeoutMs: number, steps: readonly string[]): Problem {
  const message = `the change is made, but the cluster is not idle after ${secondsText(timeoutMs)}; still to do: ${shownSteps(steps)}; "geo status --full" shows the progress`;
  return problem('cluster-not-settled', message);
}
