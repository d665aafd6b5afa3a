/** Finds the program of an agent. Null: the name is invalid, or could lead out of the folder. */
import { join } from 'node:path';
import type { AgentName } from '../../../core/cluster/transition/operation.ts';
import type { AgentFolders } from '../../../core/host/agent-folders.ts';

/** For class `ocf`. */
export function ocfAgentFile(agent: AgentName, folders: AgentFolders): string | null {
  if (!isPlainName(agent.type)) return null;
  if (agent.provider === 'geobooth' || isBoothSite(agent)) return join(folders.shipped, agent.type);
  if (agent.provider === null || !isPlainName(agent.provider)) return null;
  return join(folders.ocfRoot, 'resource.d', agent.provider, agent.type);
}

/**
 * Pacemaker's agent booth-site would start a second daemon, or stop the daemon that runs this cluster. geobooth's own
 * agent of that name takes its place.
 */
const isBoothSite = ({ provider, type }: AgentName): boolean =>
  provider === 'pacemaker' && type === 'booth-site';

/** For class `lsb`. */
export const initScriptFile = ({ type }: AgentName, folders: AgentFolders): string | null =>
  isPlainName(type) ? join(folders.initScripts, type) : null;

/** For class `stonith`. */
export const fenceAgentFile = ({ type }: AgentName, folders: AgentFolders): string | null =>
  isPlainName(type) && type.startsWith('fence_') ? join(folders.fenceAgents, type) : null;

/** Environment variables for agents of every class. */
export const agentSurroundings = (folders: AgentFolders): Readonly<Record<string, string>> => ({
  PATH: folders.path,
  LC_ALL: 'C',
  HA_RSCTMP: folders.runtime,
  OCF_ROOT: folders.ocfRoot,
  ...(folders.ring === undefined ? {} : { GEOBOOTH_CONFIG: folders.ring }),
});

const isPlainName = (name: string): boolean => /^[A-Za-z0-9_][A-Za-z0-9._-]{0,127}$/.test(name);
