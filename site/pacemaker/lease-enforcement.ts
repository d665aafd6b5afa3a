/**
 * Explains why the Pacemaker cluster would not stop the resources of a ticket by itself when its lease expires: a tool
 * is missing, the cluster rejects the rules, or the operator has switched this off.
 */
import type { Problem, Result } from '../../core/base/problem.ts';
import type { ToolExit } from './crm-ticket-arguments.ts';
import type { Obstacle } from '../../core/ring/report/member-report.ts';

/** The program does not exist or cannot be run. */
export const isToolMissing = ({ code, cannotRun }: ToolExit): boolean =>
  code === 126 || code === 127 || cannotRun === true;

/** Not connected, cut off, busy, or no answer in time: the cluster is at fault, so another tool would fail too. */
const clusterFaults: ReadonlySet<number | null> = new Set([null, 71, 102, 113, 124]);

export const isClusterUnavailable = (exit: ToolExit): boolean =>
  !isToolMissing(exit) && clusterFaults.has(exit.code);

const lack = (message: string): Obstacle => ({ code: 'lease-not-enforced', message });

const unstopped =
  'if this daemon dies, the cluster keeps running the resources of its tickets after their leases expire';
const oneByOne = 'until then each ticket is written separately with crm_ticket';

/** Judges a query of the tickets with `cibadmin`; null: the cluster can enforce the leases. */
export function whyNotEnforced(
  isLeaseEnforced: boolean,
  exit: ToolExit,
  stored: Result<unknown, Problem>,
): Obstacle | null {
  if (isToolMissing(exit)) {
    const why = `cibadmin cannot be used (${exit.detail.trim()})`;
    return lack(`${unstopped}: ${why}; install pacemaker-cli-utils; ${oneByOne}`);
  }
  if (!isLeaseEnforced) {
    return lack(
      'dead-man = off: if the daemon dies while it holds a ticket, the resources keep running here while another site starts them too',
    );
  }
  if (stored.ok) return null;
  return lack(`${unstopped}: ${stored.error.message}`);
}

/** The cluster has rejected the rules that would stop the resources. */
export const rulesRefused = ({ message }: Problem): Obstacle =>
  lack(`${unstopped}: ${message}; the next renewal tries again; ${oneByOne}`);
