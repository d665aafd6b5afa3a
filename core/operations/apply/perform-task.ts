/** Carries out a task of `geo apply` on this host, or passes it on to another node of this site. */
import { kindFor } from '../../apply/model.ts';
import type { AddressedTask, Task, TaskOutcome } from '../../apply/tasks.ts';
import { fileBytes, fileText } from '../../base/file-text.ts';
import { hasErrors, problem, warning, type Problem, type Result } from '../../base/problem.ts';
import { ownNodeName } from '../../client/cluster/own-node.ts';
import { replaceConfig } from '../../client/here/replace-config.ts';
import { handleFor } from '../../client/member-handle.ts';
import { installWitness } from '../../client/witness/install.ts';
import { distributeConfig } from '../config/config-operation.ts';
import { completeTrust } from '../trust/complete-trust.ts';
import { rightsAtMembers } from '../trust/member-rights.ts';
import { changeCluster, changeStandby, forgetRemovedTickets } from './change-cluster.ts';
import { changeSettings } from './host-settings.ts';
import { nodePeer } from './node-peer.ts';
import { otherRelease, sendTask } from './send-task.ts';
import { surveyHost } from './survey-host.ts';
import type { ApplyContext } from './request.ts';
import { copyToNodes, secureDataAtNodes, secureDataHere } from '../security/site-tasks.ts';

export const isForThisHost = ({ node }: AddressedTask): boolean =>
  node === null || node === ownNodeName();

export async function performTask(
  context: ApplyContext,
  addressed: AddressedTask,
  signal: AbortSignal,
): Promise<TaskOutcome> {
  const { node, task } = addressed;
  if (node !== null && !isForThisHost(addressed)) {
    const host = handleFor(() => nodePeer(context.here(), node, context.knownHosts));
    return sendTask(host, addressed, signal);
  }
  if (task.kind === 'survey') return surveyHost(context, task, node === null);
  if (task.kind !== 'trust')
    return { problems: await change(context, task, node === null, signal) };
  const known = await rightsAtMembers(context);
  return {
    problems: [],
    trust: Object.fromEntries(known.map(({ member, host }) => [member.address.text, host])),
  };
}

const problemsOf = (result: Result<unknown, Problem>): readonly Problem[] =>
  result.ok ? [] : [result.error];

async function change(
  context: ApplyContext,
  task: Exclude<Task, { kind: 'survey' | 'trust' }>,
  hasDaemon: boolean,
  signal: AbortSignal,
): Promise<readonly Problem[]> {
  const here = context.here();
  switch (task.kind) {
    case 'change':
    case 'prune':
    case 'configure':
      return changeCluster(context, task, signal);
    case 'forget-tickets':
      return forgetRemovedTickets(here);
    case 'standby':
      return changeStandby(here, task.isOn);
    case 'settings':
      return changeSettings(context, task, hasDaemon);
    case 'config':
      return problemsOf(await replaceConfig(here.configPath, fileBytes(task.text)));
    case 'complete-trust':
      return completeTrust(context, signal);
    case 'sync-nodes':
      return syncNodes(context, task.nodes, signal);
    case 'copy-to-nodes':
      return copyToNodes(context, signal);
    case 'secure-data':
      return (
        (await secureDataHere(context, context.kinds, task, signal)) ??
        secureDataAtNodes(context, task, hasDaemon, signal)
      );
    case 'witness':
      return problemsOf(await installWitness(here.configPath, task.address, task.settings));
    case 'database':
      return (
        kindFor(context.kinds, { kind: task.dataKind })?.perform(context, task, signal) ?? [
          otherRelease,
        ]
      );
    case 'command':
      return [problem('apply-failed', 'only the command line of geo can run a command')];
  }
}

async function syncNodes(
  context: ApplyContext,
  nodes: readonly string[],
  signal: AbortSignal,
): Promise<readonly Problem[]> {
  const { bytes, configPath } = context.here();
  if (!bytes.ok) return [bytes.error];
  const choices = { activates: false, skipOffline: false, isForced: true };
  const wanted = { ...choices, text: fileText(bytes.value), key: null, members: [], nodes };
  const message = `${nodes.join(' and ')} did not get the new booth.conf; apply the file again when "geo host serve" answers there, or copy ${configPath}`;
  return hasErrors(await distributeConfig(context, wanted, signal))
    ? [warning('apply-waits', message)]
    : [];
}
