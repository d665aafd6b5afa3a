/** Reads fail counts from transient node attributes, and decides which have expired. */
import { parseInteger, parseScore, parseCibDurationMs, addScores } from '../../cib/value.ts';
import {
  type Node,
  type PrimitiveRsc,
  isAnonymous,
  withoutNumber,
  type Run,
  noteRecheck,
} from '../cluster/model.ts';
import { metaOf } from '../cluster/meta.ts';

interface Count {
  readonly sum: number;
  readonly lastFailureEpochS: number;
}

const PREFIX = 'fail-count-';
const LAST_PREFIX = 'last-failure-';
const none: Count = { sum: 0, lastFailureEpochS: 0 };

/** The failures of all operations, expired ones included, and the time of the last failure. */
export function failCountOf(rsc: PrimitiveRsc, node: Node): Count {
  const counts = countsOf(node);
  if (counts.size === 0) return none;
  if (!isAnonymous(rsc)) return counts.get(rsc.id) ?? none;
  const name = withoutNumber(rsc.id);
  let found = none;
  for (const [key, count] of counts) {
    if (withoutNumber(key) !== name) continue;
    found = {
      sum: addScores(found.sum, count.sum),
      lastFailureEpochS: Math.max(found.lastFailureEpochS, count.lastFailureEpochS),
    };
  }
  return found;
}

const known = new WeakMap<object, ReadonlyMap<string, Count>>();

export function countsOf(node: {
  readonly attributes: ReadonlyMap<string, string>;
}): ReadonlyMap<string, Count> {
  const before = known.get(node);
  if (before !== undefined) return before;
  const counts = new Map<string, Count>();
  for (const [name, value] of node.attributes) {
    const isCount = name.startsWith(PREFIX);
    if (!isCount && !name.startsWith(LAST_PREFIX)) continue;
    const end = name.lastIndexOf('#');
    if (end < 0) continue;
    const id = name.slice(isCount ? PREFIX.length : LAST_PREFIX.length, end);
    const { sum, lastFailureEpochS } = counts.get(id) ?? none;
    counts.set(
      id,
      isCount
        ? { sum: addScores(sum, Math.max(0, parseScore(value) ?? 0)), lastFailureEpochS }
        : { sum, lastFailureEpochS: Math.max(lastFailureEpochS, parseInteger(value) ?? 0) },
    );
  }
  known.set(node, counts);
  return counts;
}

/** `failure-timeout` in seconds; 0: failures never expire. */
export function failureTimeoutS(run: Run, rsc: PrimitiveRsc): number {
  const text = metaOf(run, rsc, 'failure-timeout');
  return text === null ? 0 : Math.floor((parseCibDurationMs(text) ?? 0) / 1000);
}

/** The fail count; 0 when the last failure is older than `failure-timeout`. */
export function effectiveFailCount(run: Run, rsc: PrimitiveRsc, node: Node): number {
  const { sum, lastFailureEpochS } = failCountOf(rsc, node);
  if (sum === 0) return 0;
  const timeoutS = failureTimeoutS(run, rsc);
  if (timeoutS <= 0 || lastFailureEpochS <= 0 || isBlockedByFailure(rsc, node)) return sum;
  const expiresEpochS = lastFailureEpochS + timeoutS;
  if (expiresEpochS <= run.nowEpochS) return 0;
  noteRecheck(run, expiresEpochS);
  return sum;
}

/** True when an operation with on-fail=block has failed; such failures do not expire. */
function isBlockedByFailure(rsc: PrimitiveRsc, node: Node): boolean {
  const entries = rsc.records.get(node)?.operations ?? [];
  return rsc.primitive.operations.some(
    ({ name, intervalMs, onFail }) =>
      onFail === 'block' &&
      entries.some(
        (entry) =>
          entry.operation === name &&
          entry.intervalMs === intervalMs &&
          entry.returnCode !== entry.expectedReturnCode,
      ),
  );
}
