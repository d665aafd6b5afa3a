/** Finds out whether the configuration of a running resource has changed. */
import { operationDigest } from '../../cib/digest.ts';
import { OP_STATUS } from '../../cib/patch-history.ts';
import { DEFAULT_TIMEOUT_MS } from '../../cib/read/operations.ts';
import type { HistoryEntry, Options } from '../../cib/model.ts';
import { type Node, type PrimitiveRsc, type Rsc, ownParameters } from '../cluster/model.ts';

/** The parameters for the agent; the resource's own win over those of its group and clone. */
export function parametersOf(rsc: PrimitiveRsc, node: Node): Options {
  const sources: Options[] = [];
  for (let at: Rsc | null = rsc; at !== null; at = at.parent) {
    const own = ownParameters(at, node);
    if (own.size > 0) sources.push(own);
  }
  const [only] = sources;
  if (only === undefined || sources.length === 1) return only ?? ownParameters(rsc, node);
  return new Map(sources.toReversed().flatMap((source) => [...source]));
}

export type DefinitionChange = 'none' | 'restart' | 'reload';

/** What a changed configuration requires on the node where the resource runs. */
export function definitionChange(rsc: PrimitiveRsc, node: Node): DefinitionChange {
  const record = rsc.records.get(node);
  if (record === undefined || rsc.isOrphan || isUnknown(rsc)) return 'none';
  const { class: agentClass, provider, type } = rsc.primitive;
  const isSameProvider = (record.provider ?? '') === (provider ?? '');
  if (record.class !== agentClass || !isSameProvider || record.type !== type) return 'restart';
  const start = record.operations.findLast(
    ({ operation, intervalMs, returnCode, status }) =>
      intervalMs === 0 &&
      beginnings.includes(operation) &&
      (status === OP_STATUS.pending || (returnCode === 0 && status === OP_STATUS.done)),
  );
  return start === undefined ? 'none' : changeSince(rsc, start, node);
}

/** Pacemaker makes up parameters for connections to guest nodes, which the configuration does not have. */
const isUnknown = ({ isImplicit, instanceAttributes }: PrimitiveRsc): boolean =>
  isImplicit && instanceAttributes.size === 0;

/** Operations after which a resource runs on the node, with the parameters of that time. */
const beginnings = ['start', 'promote', 'migrate_from', 'monitor'];

/** Compares the recorded digest of the parameters with the present parameters. Without a digest there is nothing to compare. */
export function changeSince(rsc: PrimitiveRsc, entry: HistoryEntry, node: Node): DefinitionChange {
  if (entry.digest === null || isUnknown(rsc)) return 'none';
  const parameters = parametersOf(rsc, node);
  const isHiding = entry.secureDigest !== null && [...parameters.values()].some(isHidden);
  if (isHiding) return changeOfKnown(parameters, entry);
  if (entry.intervalMs > 0) {
    const timeoutMs = timeoutOf(rsc, entry);
    return operationDigest(parameters, timeoutMs) === entry.digest ? 'none' : 'restart';
  }
  if (operationDigest(parameters) === entry.digest) return 'none';
  const { restartDigest, restartParameters } = entry;
  if (restartDigest === null) return 'restart';
  const named = new Map(
    [...parameters].filter(([name]) => restartParameters?.includes(name) ?? true),
  );
  return operationDigest(named) === restartDigest ? 'reload' : 'restart';
}

/** Reports hide passwords behind asterisks. */
const isHidden = (value: string): boolean => /^\*+$/.test(value);

/** Compares what is not secret. Pacemaker leaves out its own parameters of fence devices, too. */
function changeOfKnown(
  parameters: Options,
  { secureDigest, secretParameters }: HistoryEntry,
): DefinitionChange {
  const known = [...parameters].filter(
    ([name]) => !secretParameters.includes(name) && !name.startsWith('pcmk_'),
  );
  return operationDigest(new Map(known)) === secureDigest ? 'none' : 'restart';
}

/** The digest of a recurring operation includes its timeout. */
const timeoutOf = (rsc: PrimitiveRsc, { operation, intervalMs }: HistoryEntry): number =>
  rsc.primitive.operations.find((one) => one.name === operation && one.intervalMs === intervalMs)
    ?.timeoutMs ?? DEFAULT_TIMEOUT_MS;
