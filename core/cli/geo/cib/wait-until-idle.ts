/**
 * `--wait`: waits until the cluster has done what follows from a change, and fails if a resource has failed.
 */
import { dirname } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { problem, type Problem, err, ok, type Result } from '../../../base/problem.ts';
import { askCib } from '../../../client/here/cib-requests.ts';
import { whileWaiting, type Waiting as Progress } from '../../terminal/progress.ts';
import type { CibSource } from './cib-source.ts';
import { tellErrors, type Terminal } from '../../terminal/terminal.ts';
import type { ExitCode } from '../../../client/exit-code.ts';
import type { MadeChange } from './tell-troubles.ts';
import { secondsText } from '../../../base/span.ts';

const POLL_MS = 100;
/** Further pending actions are only counted. */
const SHOWN_STEPS_MAX = 8;

/** A change whose consequences are waited for. */
export interface Waiting extends MadeChange {
  readonly timeoutMs: number;
}

/**
 * Asks the daemon, or Pacemaker, until no action is pending. Returns 1 after a timeout, if a resource that the command
 * names does not run as it should, or if the change has made another resource fail.
 */
export async function waitUntilSettled(waiting: Waiting, terminal: Terminal): Promise<ExitCode> {
  const left = await whileWaiting(terminal, { what: 'the cluster', leftMs: null }, ({ expect }) =>
    untilIdle(waiting, expect),
  );
  if (!left.ok) return tellErrors(terminal, left.error);
  if (left.value.length > 0)
    return tellErrors(terminal, [unsettled(waiting.timeoutMs, left.value)]);
  const { tellTroubles } = await import('./tell-troubles.ts');
  return tellTroubles(waiting, terminal);
}

/** Resolves with the actions that are still pending at the end of the time. */
async function untilIdle(
  { source, timeoutMs }: Waiting,
  expect: Progress['expect'],
): Promise<Result<readonly string[], readonly Problem[]>> {
  const endMs = performance.now() + timeoutMs;
  for (;;) {
    const steps = await stepsLeft(source, Math.max(0, endMs - performance.now()));
    const leftMs = endMs - performance.now();
    if (!steps.ok || steps.value.length === 0 || leftMs <= 0) return steps;
    expect({ what: shownSteps(steps.value), leftMs });
    await sleep(Math.min(POLL_MS, leftMs));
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
