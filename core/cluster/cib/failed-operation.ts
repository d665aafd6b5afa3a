/** Finds and describes failed operations of resources. */
import type { HistoryEntry, Primitive } from './model.ts';
import { OP_STATUS } from './patch-history.ts';

/** True when an operation ended with another result than expected. */
export const hasFailed = ({ returnCode, expectedReturnCode, status }: HistoryEntry): boolean =>
  status !== OP_STATUS.pending &&
  (status > OP_STATUS.cancelled || returnCode !== (expectedReturnCode ?? 0));

/** The newest failure in a list that begins with the oldest operation; null when none failed. */
export const lastFailed = <T extends HistoryEntry>(entries: readonly T[]): T | null =>
  entries.findLast(hasFailed) ?? null;

/** Tells the monitors of a resource apart, in the terms of its configuration: `monitor interval=30s OCF_CHECK_LEVEL=10`. */
export function operationText(
  { operation, intervalMs }: Pick<HistoryEntry, 'operation' | 'intervalMs'>,
  primitive: Primitive | undefined,
): string {
  if (intervalMs === 0) return operation;
  const level = primitive?.operations
    .find((one) => one.isEnabled && one.name === operation && one.intervalMs === intervalMs)
    ?.instanceAttributes.get('OCF_CHECK_LEVEL');
  const interval = intervalMs % 1000 === 0 ? `${intervalMs / 1000}s` : `${intervalMs}ms`;
  return `${operation} interval=${interval}${level === undefined ? '' : ` OCF_CHECK_LEVEL=${level}`}`;
}

/** For people: `its start on alpha failed: WHAT THE AGENT SAID`, or `failed (code 1, error)` if it said nothing. */
export function failureText(failed: HistoryEntry, node: string, primitive?: Primitive): string {
  const { status, returnCode, exitReason: said } = failed;
  const how = status === OP_STATUS.timeout ? 'timed out' : 'failed';
  const why = said !== '' ? `: ${said}` : how === 'failed' ? ` (${codeText(returnCode)})` : '';
  return `its ${operationText(failed, primitive)} on ${node} ${how}${why}`;
}

const effects: ReadonlyMap<string, string> = new Map([
  ['start', 'does not start'],
  ['stop', 'does not stop'],
  ['promote', 'cannot be promoted'],
  ['demote', 'cannot be demoted'],
  ['monitor', 'failed its probe'],
]);

/** What is wrong with a resource after this failure, in few words: `does not start (apache2ctl: not found)`. */
export function effectText(failed: HistoryEntry, primitive?: Primitive): string {
  const { operation, intervalMs, status, returnCode, exitReason } = failed;
  const why =
    exitReason !== ''
      ? exitReason
      : status === OP_STATUS.timeout
        ? 'no answer in time'
        : codeText(returnCode);
  if (intervalMs > 0) return `failed its ${operationText(failed, primitive)} (${why})`;
  return `${effects.get(operation) ?? `failed to ${operation}`} (${why})`;
}

/** Names of the return codes of agents. */
const codeNames: ReadonlyMap<number, string> = new Map([
  [0, 'running'],
  [1, 'error'],
  [2, 'invalid parameter'],
  [3, 'unimplemented'],
  [4, 'insufficient privileges'],
  [5, 'not installed'],
  [6, 'not configured'],
  [7, 'not running'],
  [8, 'promoted'],
  [9, 'failed promoted'],
]);

function codeText(code: number): string {
  const name = codeNames.get(code);
  return `code ${code}${name === undefined ? '' : `, ${name}`}`;
}
