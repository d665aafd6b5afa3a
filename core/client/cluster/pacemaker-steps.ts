/** Asks a Pacemaker cluster which actions are pending, for `--wait`. */
import { problem, type Problem, err, ok, type Result } from '../../base/problem.ts';
import { readCib } from '../../cluster/cib/read/read.ts';
import type { XmlElement } from '../../cluster/xml/element.ts';
import { openPacemaker } from './pacemaker-cib.ts';
import { awaitTool } from '../../host/system-tool.ts';

/** Longest wait of one call: an interrupted `geo` leaves `crm_resource` running until then. */
const ASK_SECONDS_MAX = 10;
const GRACE_MS = 10_000;
/** Exit code of `crm_resource` after a timeout. */
const TIMED_OUT = 124;

/**
 * Waits at most `timeoutMs`, and returns the actions that are still pending. `crm_resource --wait` does not count
 * actions in progress that belong to the last transition, so these are taken from the history.
 */
export async function stepsOfPacemaker(
  timeoutMs: number,
): Promise<Result<readonly string[], readonly Problem[]>> {
  const seconds = Math.min(ASK_SECONDS_MAX, Math.max(1, Math.round(timeoutMs / 1000)));
  const args = ['--wait', `--timeout=${String(seconds)}`];
  const answer = await awaitTool('crm_resource', args, { timeoutMs: seconds * 1000 + GRACE_MS });
  if (answer.code === TIMED_OUT) return ok(actionsIn(answer.stdout));
  if (answer.code !== 0)
    return err([
      afterChange(problem('cluster-not-running', `crm_resource --wait: ${answer.said}`)),
    ]);
  const now = openPacemaker();
  return now.ok ? ok(operationsInProgress(now.value.root)) : err(now.error.map(afterChange));
}

const afterChange = (found: Problem): Problem => ({
  ...found,
  message: `the change is active, but its outcome is unknown: ${found.message}`,
});

/** `Action 9: c:1_start_0 on beta`. */
const actionsIn = (text: string): readonly string[] => {
  const found = [...text.matchAll(/^\s*Action \d+: (\S+)_([a-z]+)_\d+\s+on (\S+)/gm)];
  const steps = found.map(([, resource = '', operation = '', node = '']) =>
    stepText({ resource, operation, node }),
  );
  return steps.length === 0 ? ['unknown actions'] : steps;
};

/** Status of an operation in progress. */
const PENDING = -1;

const operationsInProgress = (root: XmlElement): readonly string[] =>
  readCib(root).cib.nodeStates.flatMap(({ name: node, history }) =>
    history.flatMap(({ resource, operations }) =>
      operations
        .filter(({ status }) => status === PENDING)
        .map(({ operation }) => stepText({ resource, operation, node })),
    ),
  );

interface Step {
  readonly resource: string;
  readonly operation: string;
  readonly node: string;
}

const stepText = ({ resource, operation, node }: Step): string =>
  `${operation} ${resource} on ${node}`;
