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
  foundRunning: (resource) =>
    void runTool({
      program: 'crm_resource',
      args: ['--refresh', '--force', '--resource', resource],
      timeoutMs: REFRESH_MS,
    }).then(({ code, detail }) => {
      if (code !== 0)
        log.write({
          level: 'error',
          event: 'operation-failed',
          message: `resource ${resource} runs without its ticket, and Pacemaker does not probe it: ${detail}`,
          fields: { resource },
        });
    }),
});
