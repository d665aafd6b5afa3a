/** Has a host carry out a task, and waits for the outcome. */
import { setTimeout as pause } from 'node:timers/promises';
import { Check } from 'typebox/schema';
import { TaskDocument, TASK_WAIT_MS } from '../../api/task-routes.ts';
import type { AddressedTask } from '../../apply/tasks.ts';
import { type TaskOutcome, TaskAnswer } from '../../apply/tasks.ts';
import { parseJson } from '../../base/json.ts';
import { receivedProblem, problem } from '../../base/problem.ts';
import { type ApiPeer, askApi, withUpgradeHint } from '../../client/ask-api.ts';
import { REQUEST_MS } from '../../client/dial.ts';

/** The task continues while its host is unreachable, so a short outage is no reason to give up. */
const SILENT_MS = 60_000;
const AGAIN_MS = 500;

export async function sendTask(peer: ApiPeer, addressed: AddressedTask): Promise<TaskOutcome> {
  const body = {
    input: JSON.stringify(addressed),
    isChange: !['survey', 'trust'].includes(addressed.task.kind),
  };
  const question = { timeoutMs: TASK_WAIT_MS + REQUEST_MS, answer: TaskDocument };
  const started = await askApi(peer, { ...question, method: 'POST', path: '/apply/tasks', body });
  if (!started.ok)
    return { problems: started.error.problems.map((found) => withUpgradeHint(peer, found)) };
  for (let heardMs = performance.now(); ;) {
    const seen = await askApi(peer, {
      ...question,
      method: 'GET',
      path: `/apply/tasks/${encodeURIComponent(started.value.id)}`,
    });
    if (seen.ok && seen.value.output !== undefined) return outcomeIn(seen.value);
    if (seen.ok) heardMs = performance.now();
    else if (seen.error.kind === 'offline' && performance.now() - heardMs < SILENT_MS)
      await pause(AGAIN_MS);
    else return { problems: seen.error.problems };
  }
}

function outcomeIn({ output = '', failure }: TaskDocument): TaskOutcome {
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
