/** Has a host carry out a task, and waits for the outcome. */
import { setTimeout as pause } from 'node:timers/promises';
import { Check } from 'typebox/schema';
import {
  TASK_ABANDONED_MS,
  type TaskDocument,
  taskRoutes,
  TASK_WAIT_MS,
} from '../../api/task-routes.ts';
import type { AddressedTask } from '../../apply/tasks.ts';
import { type TaskOutcome, TaskAnswer } from '../../apply/tasks.ts';
import { parseJson } from '../../base/json.ts';
import { hasErrors, receivedProblem, problem } from '../../base/problem.ts';
import { spanText } from '../../base/span.ts';
import type { MemberHandle } from '../../client/member-handle.ts';
import { REQUEST_MS } from '../../client/dial.ts';
import { interrupted } from '../runner.ts';

const AGAIN_MS = 500;

/** The task continues while its host is unreachable, so a short outage is no reason to give up. `signal` cancels it. */
export async function sendTask(
  host: MemberHandle,
  addressed: AddressedTask,
  signal?: AbortSignal,
): Promise<TaskOutcome> {
  const body = {
    input: JSON.stringify(addressed),
    isChange: !['survey', 'trust'].includes(addressed.task.kind),
  };
  const timeoutMs = TASK_WAIT_MS + REQUEST_MS;
  const started = await host.request(taskRoutes.startTask, { body, timeoutMs });
  if (!started.ok) return { problems: started.error.problems };
  const question = { params: { id: started.value.id }, timeoutMs };
  for (let heardMs = performance.now(); signal?.aborted !== true;) {
    const seen = await host.request(taskRoutes.task, question);
    if (seen.ok && seen.value.output !== undefined) return outcomeIn(seen.value);
    if (seen.ok) heardMs = performance.now();
    else if (seen.error.kind === 'offline' && performance.now() - heardMs < TASK_ABANDONED_MS)
      await pause(AGAIN_MS);
    else return { problems: seen.error.problems };
  }
  const cancelled = await host.request(taskRoutes.cancelTask, question);
  if (!cancelled.ok || cancelled.value.output === undefined) return { problems: [stillRunning] };
  return cancelled.value.failure === undefined
    ? outcomeIn(cancelled.value)
    : { problems: [interrupted] };
}

const stillRunning = problem(
  'change-interrupted',
  'the command was interrupted, and the host has yet to finish or undo this step',
);

const abandoned = problem(
  'change-interrupted',
  `the host cancelled this step, because it had not heard from this command for ${spanText(TASK_ABANDONED_MS)}; check the network and the load of both hosts, and run the command again`,
);

/** A task can still succeed after it was cancelled. If it fails, it knows only of a signal. */
function outcomeIn(task: TaskDocument): TaskOutcome {
  const outcome = answerIn(task);
  return task.wasAbandoned === true && hasErrors(outcome.problems)
    ? { ...outcome, problems: [...outcome.problems, abandoned] }
    : outcome;
}

function answerIn({ output = '', failure }: TaskDocument): TaskOutcome {
  if (failure !== undefined) return { problems: [problem('apply-failed', failure)] };
  const answer = parseJson(output);
  return Check(TaskAnswer, answer)
    ? { ...answer, problems: answer.problems.map(receivedProblem) }
    : { problems: [otherRelease] };
}

export const otherRelease = problem(
  'release-differs',
  'the hosts run different releases of geobooth; install the same one',
);
