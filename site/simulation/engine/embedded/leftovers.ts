/** The shipped check for leftover processes, driven as `site/io/agent/owned-processes.ts` drives it. */
import type {
  AgentOperation,
  OperationOutcome,
} from '../../../../core/cluster/transition/operation.ts';
import {
  beginCheck,
  type LeftoverCheck,
  pidsBefore,
  stepCheck,
} from '../../../../core/cluster/transition/leftovers.ts';
import type { TrueTime } from '../events.ts';
import type { Agents } from './agents.ts';

export interface Caller {
  readonly time: TrueTime;
  readonly agents: Agents;
  /** Runs the call in the process of the caller: late if that is paused, and never if it has ended. */
  readonly inProcess: (call: () => void) => void;
  /** Of a stop: how much of the declared time an earlier stop has used. */
  readonly spentMs?: number | undefined;
}

/** Runs the agent, and then the check. Returns what cancels the agent. */
export function runChecked(
  { time, agents, inProcess, spentMs }: Caller,
  operation: AgentOperation,
  done: (outcome: OperationOutcome) => void,
): () => void {
  const beganAtMs = time.nowMs();
  const group = agents.groupOf(operation.resource);
  const earlierPids = pidsBefore(operation, group.processes);
  const step = (check: LeftoverCheck): void => {
    const next = stepCheck(check, group.processes(), time.nowMs() - beganAtMs);
    if (next.kind === 'done') return done(next.outcome);
    let isWaiting = true;
    const wake = (): void => {
      if (isWaiting) inProcess(() => step(next.check));
      isWaiting = false;
    };
    group.onEmpty(wake);
    time.after(Math.max(1, Math.ceil(beganAtMs + next.untilMs - time.nowMs())), wake);
    if (next.signal !== null) group.signal(next.signal);
  };
  return agents.run(operation, (outcome) => {
    if (group.processes().length === 0) return done(outcome);
    inProcess(() => {
      const nowMs = time.nowMs() - beganAtMs;
      const check = beginCheck(operation, outcome, { nowMs, spentMs, earlierPids });
      if (check === null) done(outcome);
      else step(check);
    });
  });
}
