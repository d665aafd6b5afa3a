/** Takes the orders of `geo postgres`, and restarts the server for them. */
import { endOrder } from './outcomes.ts';
import { begin, hasCheckpoint, lastedMs, type KeeperRound } from './round.ts';

/** A standby stops after this time even if the primary has not said that it continues alone. */
const LEAVE_MS = 10_000;

export function obeyOrders(round: KeeperRound): void {
  const { memory, order, setup, server, intent } = round;
  if (memory.order === null && order?.after === (memory.reply?.id ?? setup.run))
    memory.order = order;
  if (memory.order === null) return;
  const { id, task, hasStopped = false } = memory.order;
  if (task.kind !== 'restart') return void begin(round, { kind: 'obey', task });
  if (memory.failure !== null) return endOrder(round, { failure: memory.failure });
  if (memory.running.main !== undefined) return;
  if (hasStopped)
    return server?.isOpen === true && server.role === intent && round.inspection !== null
      ? endOrder(round, {})
      : undefined;
  if (hasCheckpoint(round, id) && mayStop(round) && begin(round, { kind: 'stop' }))
    memory.order = { ...memory.order, hasStopped: true };
  else if (memory.failures.checkpoint?.lastMs === round.nowMs)
    endOrder(round, { failure: memory.failures.checkpoint.why });
}

/** The standby has written its checkpoint, and asks the primary to stop waiting for it. */
export const isAboutToStop = ({ memory: { order, checkpoints } }: KeeperRound): boolean =>
  order?.task.kind === 'restart' && order.hasStopped !== true && checkpoints.includes(order.id);

function mayStop(round: KeeperRound): boolean {
  const { ring, server, memory } = round;
  if (server?.role === 'primary') return hasCheckpoint(round, `${memory.order?.id ?? ''} again`);
  return (
    ring?.holder?.note?.awaits.includes(ring.self.address) !== true ||
    lastedMs(round, 'leaving') >= LEAVE_MS
  );
}
