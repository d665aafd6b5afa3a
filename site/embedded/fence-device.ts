/**
 * Finds the configured fence devices that can fence this host, and the parameters to call them with (Pacemaker
 * Explained, "Special Meta-Attributes for Fencing Resources").
 */
import type { AgentMetadata } from '../../core/cluster/cib/agent-metadata.ts';
import type { Cib, Primitive } from '../../core/cluster/cib/model.ts';
import { parseCibDurationMs } from '../../core/cluster/cib/value.ts';
import { clusterFlag, clusterOption, primitivesOf } from '../../core/cluster/cib/query.ts';
import type { AgentOperation } from '../../core/cluster/transition/operation.ts';

const FENCING_TIMEOUT_MS = 60_000;

/** Fencing is enabled by default, also without devices: there may be a self-fence command. */
export const isFencingEnabled = (cib: Cib): boolean => clusterFlag(cib, 'fencing-enabled', true);

/** The calls to try, one for each device that can fence the node, in the order of the configuration. */
export const fenceCalls = (cib: Cib, node: string): readonly AgentOperation[] =>
  primitivesOf(cib)
    .map(({ primitive }) => primitive)
    .filter((primitive) => primitive.class === 'stonith' && isEnabled(primitive))
    .filter((device) => isFor(device, node))
    .map((device) => callOf(cib, device, node));

const isEnabled = ({ metaAttributes }: Primitive): boolean =>
  metaAttributes.get('target-role')?.toLowerCase() !== 'stopped';

/** A device that lists no hosts can fence every host. */
function isFor({ instanceAttributes }: Primitive, node: string): boolean {
  const list = wordsOf(instanceAttributes.get('pcmk_host_list'), /[\s,;]+/);
  const map = hostMapOf(instanceAttributes);
  return (list.length === 0 && map.size === 0) || list.includes(node) || map.has(node);
}

/** What the cluster is told to do with a host that it fences. */
export function fencingActionIn(cib: Cib): string {
  const wanted = clusterOption(cib, 'fencing-action') ?? 'reboot';
  return wanted === 'poweroff' ? 'off' : wanted;
}

function callOf(cib: Cib, device: Primitive, node: string): AgentOperation {
  const { id, type, instanceAttributes } = device;
  const action = fencingActionIn(cib);
  const limit =
    instanceAttributes.get(`pcmk_${action}_timeout`) ?? clusterOption(cib, 'fencing-timeout');
  return {
    resource: id,
    agent: { class: 'stonith', provider: null, type },
    action,
    intervalMs: 0,
    timeoutMs: Math.max(
      1,
      (limit === null ? null : parseCibDurationMs(limit)) ?? FENCING_TIMEOUT_MS,
    ),
    environment: {},
    parameters: {
      nodename: node,
      ...targetOf(instanceAttributes, node),
      ...Object.fromEntries(instanceAttributes),
    },
  };
}

/**
 * Newer agents call the target `plug`, older ones `port`; `pcmk_host_argument` can name another parameter, or `none`. An
 * agent that knows both names uses the last one it reads, so a configured target must be the only one.
 */
function targetOf(attributes: Primitive['instanceAttributes'], node: string) {
  const target = hostMapOf(attributes).get(node) ?? node;
  const name = attributes.get('pcmk_host_argument');
  if (name === 'none') return {};
  if (name !== undefined) return { [name]: target };
  return attributes.has('plug') || attributes.has('port') ? {} : { plug: target, port: target };
}

/**
 * The call of a reboot as the agent supports it, and why the host may stay off; null: it does not. The agent runs on the
 * host that it fences: if it switches off and then on, it is dead before the second step.
 */
export function rebootCall(
  call: AgentOperation,
  { actions, parameters }: AgentMetadata,
): { readonly call: AgentOperation; readonly staysOff: string | null } {
  const { action, parameters: given } = call;
  if (action !== 'reboot' || given['pcmk_reboot_action'] !== undefined) {
    return { call, staysOff: null };
  }
  if (actions.length > 0 && !actions.some(({ name }) => name === 'reboot')) {
    return { call: { ...call, action: 'off' }, staysOff: 'its agent cannot reboot' };
  }
  const canCycle = parameters.some(
    ({ name, values }) => name === 'method' && values.includes('cycle'),
  );
  const { method } = given;
  if (method !== undefined || !canCycle) {
    const isCut = canCycle && method === 'onoff';
    return { call, staysOff: isCut ? 'method=onoff needs an agent that survives' : null };
  }
  return { call: { ...call, parameters: { ...given, method: 'cycle' } }, staysOff: null };
}

/** Reads `pcmk_host_map`, for example `alpha:3;beta:4,5`. */
function hostMapOf(attributes: Primitive['instanceAttributes']): ReadonlyMap<string, string> {
  const pairs = wordsOf(attributes.get('pcmk_host_map'), /[\s;]+/).map((pair) => {
    const at = pair.search(/[:=]/);
    return [pair.slice(0, Math.max(0, at)), pair.slice(at + 1)] as const;
  });
  return new Map(pairs.filter(([name, port]) => name !== '' && port !== ''));
}

const wordsOf = (text: string | undefined, separator: RegExp): readonly string[] =>
  (text ?? '').split(separator).filter((word) => word !== '');
