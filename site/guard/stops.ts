/** Stops the resources of a ticket on behalf of the guard, and runs the self-fence command if a stop fails. */
import type { AgentOperation, OperationOutcome } from '../../core/cluster/transition/operation.ts';
import type { GuardReport } from './protocol.ts';
import type { AgentFolders } from '../io/agent/agent-folders.ts';
import { type OperationRecords, endNotedOperations } from '../io/agent/operation-record.ts';
import { runOperation } from '../io/agent/run-operation.ts';
import { runSelfFence, type Fencing, type SelfFence } from '../io/fence/self-fence-command.ts';

export interface GuardStops extends Fencing {
  readonly stops: readonly (readonly AgentOperation[])[];
  readonly folders: AgentFolders;
  readonly records: OperationRecords;
  /** Time since the end of the lease, when called; null: the lease has not ended. */
  readonly sinceLeaseEndMs: () => number | null;
}

/** Time between TERM and KILL for operations of the dead daemon that would disturb the stops. */
const IN_THE_WAY_GRACE_MS = 500;

export interface GuardStopped {
  readonly report: GuardReport;
  /** null: everything has stopped. */
  readonly fence: SelfFence | null;
}

/** Runs the lists in parallel. After a failed stop the rest of its list is still stopped. */
export async function runGuardStops(work: GuardStops): Promise<GuardStopped> {
  const resources = new Set(work.stops.flat().map(({ resource }) => resource));
  const ended = await endNotedOperations(work.records, IN_THE_WAY_GRACE_MS, ({ resource }) =>
    resources.has(resource),
  );
  for (const { resource, action } of ended) work.log(`ended a running ${action} of ${resource}`);
  const failed = (await Promise.all(work.stops.map((list) => stopInOrder(work, list)))).flat();
  const fence = failed.length > 0 ? runSelfFence(work, failed) : null;
  const report = {
    ticket: work.ticket,
    atEpochMs: Date.now(),
    tookMs: work.sinceLeaseEndMs(),
    stopped: [...resources].filter((resource) => !failed.includes(resource)),
    failed,
    isFenced: fence?.isStarted === true,
  };
  return { report, fence };
}

async function stopInOrder(
  work: GuardStops,
  list: readonly AgentOperation[],
): Promise<readonly string[]> {
  const failed: string[] = [];
  for (const operation of list) {
    if (!(await stopOne(work, operation))) failed.push(operation.resource);
  }
  return failed;
}

/** How often a stop is tried. */
const STOP_ATTEMPTS = 2;

/** All attempts share one timeout, because the other site does not wait longer than that (`acquire-after`). */
async function stopOne(work: GuardStops, operation: AgentOperation): Promise<boolean> {
  let leftMs = operation.timeoutMs;
  for (let attempt = 1; attempt <= STOP_ATTEMPTS && leftMs > 0; attempt += 1) {
    await nextTurn();
    const begunAtMs = performance.now();
    const outcome = await run(work.folders, { ...operation, timeoutMs: Math.ceil(leftMs) });
    if (outcome.status === 'done' && outcome.returnCode === 0) return true;
    const why = outcome.exitReason === '' ? '' : `: ${outcome.exitReason}`;
    work.log(
      `stop of ${operation.resource} failed with code ${outcome.returnCode}, attempt ${attempt} of ${STOP_ATTEMPTS}${why}`,
    );
    leftMs -= performance.now() - begunAtMs;
  }
  return false;
}

/** The guard may start processes for this long before it must answer its daemon again. */
const SLICE_MS = 50;

let lastTurn: Promise<void> = Promise.resolve();
let sliceBegunMs = -Infinity;

/**
 * Lets the event loop run between starts. Starting hundreds of processes takes long, and the daemon would kill a guard
 * that does not answer meanwhile, in the middle of its stops.
 */
const nextTurn = (): Promise<void> =>
  (lastTurn = lastTurn.then(async () => {
    if (performance.now() - sliceBegunMs < SLICE_MS) return;
    await new Promise((resolve) => setImmediate(resolve));
    sliceBegunMs = performance.now();
  }));

const run = (folders: AgentFolders, operation: AgentOperation): Promise<OperationOutcome> =>
  new Promise((done) => {
    runOperation(operation, folders, { done });
  });
