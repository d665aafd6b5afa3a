/** Carries out a task of `geo apply` on this host, or passes it on to another node of this site. */
import { text as readAll } from 'node:stream/consumers';
import { Check } from 'typebox/schema';
import { AddressedTask, type TaskOutcome, type Task } from '../../../../apply/tasks.ts';
import { fileText, fileBytes } from '../../../../base/file-text.ts';
import { parseJson } from '../../../../base/json.ts';
import { hasErrors, type Problem, warning, type Result } from '../../../../base/problem.ts';
import { type ExitCode, exitCode } from '../../../../client/exit-code.ts';
import { replaceConfig } from '../../../../client/here/replace-config.ts';
import { installWitness } from '../../../../client/witness/install.ts';
import type { Call } from '../../../terminal/command.ts';
import { runQuietly } from '../../../terminal/run-quietly.ts';
import type { Terminal } from '../../../terminal/terminal.ts';
import { ownNodeName } from '../../../../client/cluster/own-node.ts';
import { distributeConfig } from '../../../../operations/config/config-operation.ts';
import { contextOf } from '../../../terminal/run-change.ts';
import { processTerminal } from '../../../terminal/terminal.ts';
import { rightsAtMembers } from '../../../../operations/trust/member-rights.ts';
import { completeTrust } from '../../../../operations/trust/complete-trust.ts';
import { changeCluster } from './host-cluster.ts';
import { changeSettings } from './host-settings.ts';
import { nodePeer } from '../../../../operations/apply/node-peer.ts';
import { sendTask, otherRelease } from '../../../../operations/apply/send-task.ts';
import { surveyHost } from './survey-host.ts';

/** The daemon gives the task on standard input. */
export async function answerTask(call: Call, terminal: Terminal): Promise<ExitCode> {
  const addressed = parseJson(await readAll(process.stdin));
  terminal.out(
    JSON.stringify(
      Check(AddressedTask, addressed)
        ? await performTask(call, addressed)
        : { problems: [otherRelease] },
    ),
  );
  return exitCode.success;
}

export async function performTask(call: Call, { node, task }: AddressedTask): Promise<TaskOutcome> {
  if (node !== null && node !== ownNodeName()) {
    const peer = await nodePeer(call.here, node, call.flags.get('--known-hosts'));
    return peer.ok ? sendTask(peer.value, { node, task }) : { problems: [peer.error] };
  }
  if (task.kind === 'survey') return surveyHost(call, task.wanted, node === null);
  if (task.kind !== 'trust') return { problems: await change(call, task, node === null) };
  const known = await rightsAtMembers(contextOf(call, processTerminal()));
  return {
    problems: [],
    trust: Object.fromEntries(known.map(({ member, host }) => [member.address.text, host])),
  };
}

const problemsOf = (result: Result<unknown, Problem>): readonly Problem[] =>
  result.ok ? [] : [result.error];

async function change(
  call: Call,
  task: Exclude<Task, { kind: 'survey' | 'trust' }>,
  hasDaemon: boolean,
): Promise<readonly Problem[]> {
  const { configPath } = call.here;
  switch (task.kind) {
    case 'prune':
    case 'configure':
      return changeCluster(call, task);
    case 'settings':
      return changeSettings(call, task, hasDaemon);
    case 'config':
      return problemsOf(await replaceConfig(configPath, fileBytes(task.text)));
    case 'complete-trust':
      return completeTrust(contextOf(call, processTerminal()), new AbortController().signal);
    case 'sync-nodes':
      return syncNodes(call, task.nodes);
    case 'witness':
      return problemsOf(await installWitness(configPath, task.address, task.settings));
    case 'command':
      // A new standby fetches the password from the holder, which this node may never have met.
      if (task.words[1] === 'standby')
        await completeTrust(contextOf(call, processTerminal()), new AbortController().signal);
      return (await runQuietly(call, task.words)).problems;
  }
}

async function syncNodes(call: Call, nodes: readonly string[]): Promise<readonly Problem[]> {
  const { bytes, configPath } = call.here;
  if (!bytes.ok) return [bytes.error];
  const choices = { activates: false, skipOffline: false, isForced: true };
  const wanted = { ...choices, text: fileText(bytes.value), key: null, members: [], nodes };
  const context = contextOf(call, processTerminal());
  return !hasErrors(await distributeConfig(context, wanted, new AbortController().signal))
    ? []
    : [
        warning(
          'apply-waits',
          `${nodes.join(' and ')} did not get the new booth.conf; apply the file again when "geo host serve" answers there, or copy ${configPath}`,
        ),
      ];
}
