/** Runs the actions of a resource in its control group, and carries out the check for leftover processes (`core/cluster/transition/leftovers.ts`). */
import { accessSync, constants, existsSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  type AgentOperation,
  OCF,
  type OperationOutcome,
} from '../../../core/cluster/transition/operation.ts';
import type { AgentFolders } from '../../../core/host/agent-folders.ts';
import type { ProgramEnd } from '../../../core/host/bounded-program.ts';
import {
  beginCheck,
  leftoversAmong,
  pidsBefore,
  stepCheck,
} from '../../../core/cluster/transition/leftovers.ts';
import { ownGroupOf, processesIn, removeGroup, signalLeftovers } from '../kill/control-group.ts';
import { answered } from './program-outcome.ts';
import type { ProgramSequence, SequencedProgram } from './program-sequence.ts';

export interface AgentCall {
  readonly operation: AgentOperation;
  readonly folders: AgentFolders;
  readonly sequence: ProgramSequence;
  /** Of a stop: how much of the declared time an earlier stop has used. */
  readonly spentMs?: number | undefined;
}

/** Runs the program that performs the action. */
export type RunAction = (program: SequencedProgram) => Promise<ProgramEnd>;

export async function inOwnGroup(
  call: AgentCall,
  runAgent: (run: RunAction) => Promise<OperationOutcome>,
): Promise<OperationOutcome> {
  const { operation, folders, sequence } = call;
  const group = ownGroupOf(operation, folders);
  if (group === null) return runAgent(sequence.run);
  // An agent may wait a long time for processes that it then leaves behind, and there is no time to let it wait again.
  const isAnswered = call.spentMs !== undefined && existsSync(join(group, STOPPED_MARK));
  const earlierPids = pidsBefore(operation, () => processesIn(group));
  const said = isAnswered
    ? answered(OCF.success)
    : await runAgent((program) => sequence.run(withGroup(group, operation, program)));
  const outcome = await withoutLeftovers(call, group, said, earlierPids);
  const hasStopped =
    operation.action === 'stop' && outcome.status === 'done' && outcome.returnCode === 0;
  if (hasStopped) removeGroup(group);
  return outcome;
}

/**
 * Only a start creates the group, so what the probe of a stopped resource leaves is never taken for the service. A stop stays outside:
 * the guard and the daemon may stop a resource at the same time, and neither may kill the agent of the other.
 */
function withGroup(
  group: string,
  { action }: AgentOperation,
  program: SequencedProgram,
): SequencedProgram {
  if (action === 'start' || action === 'stop') removeGroup(join(group, STOPPED_MARK));
  try {
    // Started directly, a program that cannot run fails with its own error, and not with that of a shell.
    accessSync(program.file, constants.X_OK);
    // The group of an earlier daemon may have been removed since its last resource stopped.
    if (action === 'start') mkdirSync(group, { recursive: true });
  } catch {
    // `geo doctor` names a resource that runs without a group.
    return program;
  }
  if (!existsSync(group)) return program;
  const { carriers, restore } = carriedVariables(program.environment);
  const inShell = (args: readonly string[], more: NodeJS.ProcessEnv): SequencedProgram => ({
    ...program,
    file: '/bin/sh',
    args: ['-c', ...args],
    environment: { ...more, ...program.environment, ...carriers },
  });
  if (action === 'stop') {
    const paths = { GEOBOOTH_AGENT: program.file, GEOBOOTH_MARK: join(group, STOPPED_MARK) };
    return inShell([STOP_AND_MARK, 'sh', ...restore], paths);
  }
  // Otherwise `su` would open a login session, and systemd would move the service into the group of that session.
  const noSession = { XDG_SESSION_CLASS: 'none' };
  return inShell([ENTER, group, ...restore, program.file, ...program.args], noSession);
}

/** Node cannot start a process in a group, and a process that is moved later may have forked already. A group that refuses is removed. */
const ENTER = '{ echo 0 >"$0/cgroup.procs" || rmdir "$0"; } 2>/dev/null; exec "$@"';

/** An empty subgroup with this name says that the last stop of the agent has succeeded. Making it needs no disk. */
const STOPPED_MARK = 'geobooth-agent-stopped';

/**
 * The shell outlives a daemon that dies. After the SIGTERM of a timeout it lets the agent end, and makes no mark. The paths are not in
 * its command line, because an agent that searches for the name of its service would find the shell.
 */
const STOP_AND_MARK = `trap 'exit 143' TERM; "$@" "$GEOBOOTH_AGENT" stop || exit; mkdir "$GEOBOOTH_MARK" 2>/dev/null; exit 0`;

/** A shell may drop a variable such as `OCF_RESKEY_max-lag`. `env -S` sets it again from another one, so its value is in no command line. */
function carriedVariables(environment: SequencedProgram['environment']): {
  readonly carriers: SequencedProgram['environment'];
  readonly restore: readonly string[];
} {
  const odd = Object.keys(environment).filter((name) => !/^\w+$/.test(name));
  const carrier = (index: number): string => `GEOBOOTH_CARRIED_${String(index)}`;
  const words = [
    ...odd.map((_, index) => `-u ${carrier(index)}`),
    ...odd.map((name, index) => `'${name.replaceAll(/['\\]/g, '\\$&')}'=\${${carrier(index)}}`),
  ];
  return {
    carriers: Object.fromEntries(odd.map((name, index) => [carrier(index), environment[name]])),
    restore: odd.length === 0 ? [] : ['/usr/bin/env', '-S', words.join(' ')],
  };
}

/** The pause grows with the wait, because most helpers end within milliseconds, and a server may need minutes. */
const pollMs = (waitedMs: number): number => Math.min(50, 1 + waitedMs / 4);

/** Returns the outcome of the agent as it stands once the processes in the group are taken into account. By default, the agent has run outside the group. */
export async function withoutLeftovers(
  { operation, sequence, spentMs }: AgentCall,
  group: string,
  said: OperationOutcome,
  earlierPids: readonly number[] = pidsBefore(operation, () => processesIn(group)),
): Promise<OperationOutcome> {
  const beganMs = sequence.elapsedMs();
  let check = beginCheck(operation, said, { nowMs: beganMs, spentMs, earlierPids });
  if (check === null || operation.keepsLeftovers === true) return said;
  while (sequence.cause() !== 'cancelled') {
    // The time is read first, so a stall of this process cannot make an old list look like that of the deadline.
    const nowMs = sequence.elapsedMs();
    const step = stepCheck(check, leftoversAmong(processesIn(group)), nowMs);
    if (step.kind === 'done')
      return { ...step.outcome, execMs: said.execMs + Math.round(nowMs - beganMs) };
    if (step.signal !== null) signalLeftovers(group, step.signal);
    check = step.check;
    await sleep(pollMs(nowMs - beganMs));
  }
  return { ...said, status: 'cancelled' };
}
