/** Fences this host: tries the fence devices in turn, then the self-fence command. */
import {
  type AgentOperation,
  type OperationOutcome,
  agentText,
} from '../../../core/cluster/transition/operation.ts';
import { rebootCall } from '../../embedded/fence-device.ts';
import type { AgentFolders } from '../../../core/host/agent-folders.ts';
import { metadataOf } from '../agent/agent-metadata.ts';
import { runBounded } from '../../../core/host/bounded-program.ts';
import { lastLineOf, outcomeOf } from '../agent/program-outcome.ts';
import { beginSequence } from '../agent/program-sequence.ts';
import { runOperation } from '../agent/run-operation.ts';

export interface HostFencing {
  /** For the log, and for the self-fence command (`GEOBOOTH_REASON`). */
  readonly reason: string;
  /** Tried in this order until one reports success. */
  readonly devices: readonly AgentOperation[];
  /** Program and arguments; null: none is configured. */
  readonly selfFence: readonly string[] | null;
  readonly folders: AgentFolders;
  readonly log: (message: string) => void;
}

/** An agent that does not describe itself must not delay the fencing for long. */
const METADATA_LIMIT_MS = 4000;
/** Timeout of the self-fence command. */
const COMMAND_LIMIT_MS = 60_000;

/**
 * Resolves if this host still runs: null if a device or the command reported success, else the errors. Never rejects.
 */
export async function fenceHost(work: HostFencing): Promise<string | null> {
  const failures: string[] = [];
  for (const device of work.devices) {
    const { call: operation, staysOff } = await suited(device, work.folders);
    const name = `fence device ${operation.resource} (${agentText(operation.agent)})`;
    const off = staysOff === null ? '' : `; this host will stay off: ${staysOff}`;
    work.log(`running ${operation.action} of ${name}${off}`);
    const failure = failureOf(await runDevice(operation, work.folders));
    if (failure === null) return null;
    failures.push(`${name}: ${failure}`);
    work.log(`${operation.action} of ${name} failed: ${failure}`);
  }
  const [program, ...args] = work.selfFence ?? [];
  if (program === undefined) {
    const none = 'no fence device and no self-fence command is configured';
    return failures.length === 0 ? none : failures.join('; ');
  }
  work.log(`running the self-fence command ${program}`);
  const failure = failureOf(await runCommand(program, args, work));
  return failure === null ? null : [...failures, `${program}: ${failure}`].join('; ');
}

/** Without meta-data the agent is called as configured. */
async function suited(
  device: AgentOperation,
  folders: AgentFolders,
): Promise<ReturnType<typeof rebootCall>> {
  const sequence = beginSequence({ timeoutMs: METADATA_LIMIT_MS, graceMs: folders.graceMs });
  const metadata = await metadataOf(device.agent, folders, sequence);
  return metadata.ok ? rebootCall(device, metadata.value) : { call: device, staysOff: null };
}

const runDevice = (operation: AgentOperation, folders: AgentFolders): Promise<OperationOutcome> =>
  new Promise((done) => {
    runOperation(operation, folders, { done });
  });

const runCommand = (
  file: string,
  args: readonly string[],
  { folders, reason }: HostFencing,
): Promise<OperationOutcome> =>
  new Promise((resolve) => {
    const environment = { PATH: folders.path, GEOBOOTH_REASON: reason };
    const limits = { timeoutMs: COMMAND_LIMIT_MS, graceMs: folders.graceMs };
    runBounded({ file, args, environment, ...limits }, (end) => {
      resolve(outcomeOf(end, { file, timeoutMs: COMMAND_LIMIT_MS, reasonIn: lastLineOf }));
    });
  });

function failureOf({ status, returnCode, exitReason }: OperationOutcome): string | null {
  if (status === 'done' && returnCode === 0) return null;
  if (exitReason !== '') return exitReason;
  return status === 'done' ? `exit code ${returnCode}` : status;
}
