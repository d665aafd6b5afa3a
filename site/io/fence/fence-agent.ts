/**
 * Runs fence agents: parameters go to standard input as lines `name=value`, and exit code 0 is success.
 * A fence device does not run on a host. As a resource it counts as started once `monitor` succeeds, and stopping it
 * does nothing.
 */
import {
  type AgentOperation,
  type OperationOutcome,
  OCF,
  agentText,
} from '../../../core/cluster/transition/operation.ts';
import { agentSurroundings, fenceAgentFile } from '../agent/agent-file.ts';
import type { AgentFolders } from '../../../core/host/agent-folders.ts';
import { answered, lastLineOf, notInstalled, outcomeOf } from '../agent/program-outcome.ts';
import type { ProgramSequence } from '../agent/program-sequence.ts';

/**
 * Runs `start`, `stop` and `monitor` of the resource, or an action of the device, such as `off`, `reboot` and `list`.
 * A probe always finds the resource stopped.
 */
export async function runFenceAgent(
  operation: AgentOperation,
  folders: AgentFolders,
  sequence: ProgramSequence,
): Promise<OperationOutcome> {
  const { agent, action, intervalMs, timeoutMs } = operation;
  const file = fenceAgentFile(agent, folders);
  if (action === 'stop') return answered(OCF.success);
  if (action === 'monitor' && intervalMs === 0) return answered(OCF.notRunning);
  if (file === null) {
    return notInstalled(`there is no fence agent ${agentText(agent)}`);
  }
  const input = inputOf(operation);
  const environment = agentSurroundings(folders);
  const end = await sequence.run({ file, args: [], environment, input });
  const codeOf = (exitCode: number): number =>
    action === 'status' && exitCode === SWITCHED_OFF ? OCF.notRunning : codeOfExit(exitCode);
  return outcomeOf(end, { file, timeoutMs, codeOf, reasonIn: lastLineOf });
}

/** Exit code of `status` for a host that is switched off. */
const SWITCHED_OFF = 2;

const codeOfExit = (exitCode: number): number => (exitCode === 0 ? OCF.success : OCF.generic);

/** Parameters that begin with `pcmk_` are for the cluster, not for the agent. */
function inputOf({ action, parameters }: AgentOperation): string {
  const asked = action === 'start' ? 'monitor' : action === 'meta-data' ? 'metadata' : action;
  const own = parameters[`pcmk_${asked}_action`] ?? asked;
  const lines = Object.entries(parameters).filter(
    ([name, value]) =>
      !name.startsWith('pcmk_') &&
      name !== 'action' &&
      !/[\n\r\0=]/.test(name) &&
      !/[\n\r\0]/.test(value),
  );
  return [['action', own] as const, ...lines].map(([name, value]) => `${name}=${value}\n`).join('');
}
