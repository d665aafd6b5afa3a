/** Makes the environment that an OCF agent expects. */
import { CRM_FEATURE_SET } from '../cib/empty.ts';
import { type CloneCall, cloneVariables } from './clone-environment.ts';
import type { AgentName } from './operation.ts';

export interface AgentCall {
  /** An instance of a clone has its number only when the clone is globally unique. */
  readonly resource: string;
  readonly agent: AgentName;
  readonly action: string;
  readonly intervalMs: number;
  readonly timeoutMs: number;
  /** The configured parameters; the agent adds its own defaults. */
  readonly parameters: ReadonlyMap<string, string>;
  /** Parameters for this operation only, for example `OCF_CHECK_LEVEL`. */
  readonly operationParameters: ReadonlyMap<string, string>;
  readonly node: string;
  readonly nodeId: string;
  /** The role that the operation is configured for, for example a monitor of promoted instances; null: none. */
  readonly role?: string | null;
  /** Null when the resource is not in a clone. */
  readonly clone?: CloneCall | null;
  /** False: the resource is unmanaged or in maintenance mode, so its agent must not restart it either. */
  readonly isManaged?: boolean;
}

/**
 * All variables except OCF_ROOT and HA_RSCTMP, which depend on where the agents are installed. Logging by the agent itself
 * is switched off: its messages go to standard error, which the daemon records.
 */
export function agentEnvironment(call: AgentCall): Readonly<Record<string, string>> {
  return {
    OCF_RA_VERSION_MAJOR: '1',
    OCF_RA_VERSION_MINOR: '1',
    OCF_RESOURCE_INSTANCE: call.resource,
    OCF_RESOURCE_TYPE: call.agent.type,
    ...(call.agent.provider === null ? {} : { OCF_RESOURCE_PROVIDER: call.agent.provider }),
    OCF_EXIT_REASON_PREFIX: 'ocf-exit-reason:',
    OCF_OUTPUT_FORMAT: 'text',
    HA_debug: '0',
    HA_logfacility: 'none',
    PCMK_logfacility: 'none',
    PCMK_service: 'geobooth-site',
    ...parameterVariables(call.parameters),
    ...parameterVariables(call.operationParameters),
    OCF_RESKEY_crm_feature_set: CRM_FEATURE_SET,
    ...metaVariables(call),
  };
}

function metaVariables(call: AgentCall): Record<string, string> {
  const isProbe = call.action === 'monitor' && call.intervalMs === 0;
  const values: Record<string, string> = {
    ...(isProbe ? {} : { name: call.action }),
    ...(call.intervalMs === 0 ? {} : { interval: String(Math.round(call.intervalMs)) }),
    timeout: String(Math.round(call.timeoutMs)),
    ...(call.role === undefined || call.role === null ? {} : { role: call.role }),
    ...(call.isManaged === false ? { is_managed: 'false' } : {}),
    on_node: call.node,
    on_node_uuid: call.nodeId,
    ...(call.clone === undefined || call.clone === null ? {} : cloneVariables(call.clone)),
  };
  return Object.fromEntries(
    Object.entries(values).map(([name, value]) => [`OCF_RESKEY_CRM_meta_${name}`, value]),
  );
}

/** Parameters get the prefix `OCF_RESKEY_`, except OCF_CHECK_LEVEL, which agents expect under its own name. */
function parameterVariables(parameters: ReadonlyMap<string, string>): Record<string, string> {
  const variables: Record<string, string> = {};
  for (const [name, value] of parameters) {
    if (!isVariableName(name) || value.includes('\0')) continue;
    variables[name === 'OCF_CHECK_LEVEL' ? name : `OCF_RESKEY_${name}`] = value;
  }
  return variables;
}

/** A name with `=` would set another variable, as the environment consists of texts `name=value`. */
const isVariableName = (name: string): boolean => /^[^=\0\s]{1,256}$/.test(name);
