/** Validates resources on this node of a Pacemaker cluster, and has the cluster probe one that was found running. */
import { OCF } from '../../../core/cluster/transition/operation.ts';
import type { AgentFolders } from '../../../core/host/agent-folders.ts';
import type { Log } from '../../../core/ring/member/ports.ts';
import { answered } from '../agent/program-outcome.ts';
import { runOperation } from '../agent/run-operation.ts';
import type { InspectionPorts } from '../inspector.ts';
import { runTool } from './tool.ts';

const REFRESH_MS = 60_000;

export const pacemakerInspection = (
  folders: AgentFolders,
  log: Log,
): Pick<InspectionPorts, 'run' | 'foundRunning'> => ({
  run: (operation, done) => {
    // Agents need root. Pacemaker implements its remote agent and some classes itself.
    const { class: standard, provider, type } = operation.agent;
    const isPossible =
      process.getuid?.() === 0 &&
      ['ocf', 'systemd', 'lsb', 'service'].includes(standard) &&
      !(provider === 'pacemaker' && type === 'remote');
    if (isPossible) runOperation(operation, folders, { done });
    else setImmediate(done, answered(OCF.unimplemented));
  },
  foundRunning: (resources) => void refresh(resources, log),
});

async function refresh(resources: readonly string[], log: Log): Promise<void> {
  for (const resource of resources) {
    const { code, detail } = await runTool({
      program: 'crm_resource',
      args: ['--refresh', '--force', '--resource', resource],
      timeoutMs: REFRESH_MS,
    });
    const message = `resource ${resource} may run without its ticket, and Pacemaker does not probe it: ${detail}`;
    if (code !== 0)
      log.write({ level: 'error', event: 'operation-failed', message, fields: { resource } });
  }
}
