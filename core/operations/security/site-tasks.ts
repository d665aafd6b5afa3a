/** The parts of securing a ring that a host of each site carries out. */
import type { SecureDataTask } from '../../apply/tasks.ts';
import { fileText } from '../../base/file-text.ts';
import { hasErrors, problem, type Problem } from '../../base/problem.ts';
import { otherNodes } from '../../client/cluster/cluster-nodes.ts';
import { readRingKey } from '../../client/here/ring-files.ts';
import { handleFor, type MemberHandle } from '../../client/member-handle.ts';
import { nodePeer } from '../apply/node-peer.ts';
import { sendTask } from '../apply/send-task.ts';
import { distributeConfig } from '../config/config-operation.ts';
import { memberAt, type OperationContext } from '../context.ts';
import type { DataOperations } from '../data-kind.ts';

const nodeHandle = ({ here, knownHosts }: OperationContext, node: string): MemberHandle =>
  handleFor(() => nodePeer(here(), node, knownHosts));

/** A node with the old key would take the site out of the ring as soon as the daemon moves there. */
export async function copyToNodes(
  context: OperationContext,
  signal: AbortSignal,
): Promise<readonly Problem[]> {
  const here = context.here();
  const nodes = await otherNodes(here);
  if (!nodes.ok) return nodes.error;
  if (!here.bytes.ok) return [here.bytes.error];
  const key = await readRingKey(here.configPath, here.bytes.value);
  if (!key.ok) return [key.error];
  const files = { text: fileText(here.bytes.value), key: key.value };
  const choices = { activates: false, skipOffline: false, isForced: true };
  const failures: Problem[] = [];
  for (const node of nodes.value) {
    const wanted = { ...files, ...choices, members: [], nodes: [node] };
    const reach = (host: string): MemberHandle =>
      host === node ? nodeHandle(context, node) : memberAt(context, host);
    if (!hasErrors(await distributeConfig({ ...context, reach }, wanted, signal))) continue;
    // Without `geo host serve` there, a token of pcsd or pcs itself can still copy the files.
    if (hasErrors(await distributeConfig(context, wanted, signal)))
      failures.push(
        problem(
          'config-of-other-nodes',
          `booth.conf and the key cannot be copied to the node ${node}, because neither "geo host serve" nor pcsd answers there`,
        ),
      );
  }
  return failures;
}

/** null: this host does not have the data. */
export async function secureDataHere(
  context: OperationContext,
  kinds: readonly DataOperations[],
  { ticket, job }: SecureDataTask,
  signal: AbortSignal,
): Promise<readonly Problem[] | null> {
  const kind = kinds.find(({ isHere }) => isHere(context.here().stateDir, ticket));
  return kind === undefined ? null : kind[job](context, ticket, signal);
}

/** These mean that a host has not begun the task, so another one can try. */
const NOT_BEGUN: ReadonlySet<string> = new Set([
  'data-elsewhere',
  'host-offline',
  'host-unknown',
  'api-denied',
  'api-not-authorized',
]);

/** Returns what the first host that has the data returns. */
export async function atFirstWithData(
  hosts: readonly { readonly handle: MemberHandle; readonly node: string | null }[],
  task: SecureDataTask,
  signal: AbortSignal,
): Promise<readonly Problem[]> {
  for (const { handle, node } of hosts) {
    const { problems } = await sendTask(handle, { node, task }, signal);
    if (!problems.some(({ code, severity }) => severity === 'error' && NOT_BEGUN.has(code)))
      return problems;
  }
  const message = `no host that has the data of ${task.ticket} can be asked; run on one of them: geo booth secure`;
  return [problem('data-elsewhere', message)];
}

/** `hasDaemon`: only the host of the daemon passes a task on. */
export async function secureDataAtNodes(
  context: OperationContext,
  task: SecureDataTask,
  hasDaemon: boolean,
  signal: AbortSignal,
): Promise<readonly Problem[]> {
  const nodes = hasDaemon ? await otherNodes(context.here()) : null;
  const hosts = (nodes?.ok === true ? nodes.value : []).map((node) => ({
    handle: nodeHandle(context, node),
    node,
  }));
  return atFirstWithData(hosts, task, signal);
}
