/** Finds the name of this host in its Pacemaker cluster. */
import { hostname } from 'node:os';
import { askTool } from '../../host/system-tool.ts';

const TOOL_MS = 10_000;

/** corosync.conf decides the name, and often has the short form of a qualified host name, or the other way round. */
export function ownNodeName(): string {
  const { code, stdout } = askTool('crm_node', ['--name'], { timeoutMs: TOOL_MS });
  return code === 0 ? stdout.trim() : hostname();
}
