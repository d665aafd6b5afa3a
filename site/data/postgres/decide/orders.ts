/** Takes the orders of `geo postgres`, and restarts the server for them. */
import { outdatedBecause } from '../documents/notes.ts';
import type { KeeperMemory } from './memory.ts';
import { endOrder } from './outcomes.ts';
import { holdClients } from './poolers.ts';
import { begin, hasCheckpoint, lastedMs, type KeeperRound } from './round.ts';
import { refusalOfRestart } from './host.ts';
import { takeSharedSettings } from './shared-settings.ts';

/** A standby stops after this time even if the primary has not said that it continues alone. */
const LEAVE_MS = 10_000;

export function obeyOrders(round: KeeperRound): void {
  const { memory, order, setup } = round;
  takeSharedSettings(round);
  if (memory.order === null && order?.after === (memory.reply?.id ?? setup.run))
    memory.order = order;
  if (memory.order === null) return;
  const { task } = memory.order;
  if (task.kind === 'restart') restartServer(round, memory.order);
  else begin(round, { kind: 'obey', task });
}

/** After the stop, the usual rules start the server again in the role that the cluster wants. */
function restartServer(round: KeeperRound, order: NonNullable<KeeperMemory['order']>): void {
  const { memory } = round;
  const { id, hasStopped = false } = order;
  if (round.intent === 'stopped') return endOrder(round, { failure: 'its resource is stopped' });
  if (memory.failure !== null)
    return endOrder(round, { failure: memory.failure + (hasStopped ? remedyOf(round) : '') });
  if (isStillHolding(round, id, hasStopped)) round.holdFor = id;
  if (memory.running.main !== undefined) return;
  if (hasStopped) return isOpenAgain(round) ? endOrder(round, {}) : undefined;
  const failure =
    outdatedBecause(order.task, { isPrimary: round.intent === 'primary' }) ??
    refusalOfRestart(round);
  if (failure !== null) return endOrder(round, { failure });
  if (hasCheckpoint(round, id) && mayStop(round, id) && begin(round, { kind: 'stop' }))
    memory.order = { ...order, hasStopped: true };
  else if (memory.failures.checkpoint?.lastMs === round.nowMs)
    endOrder(round, { failure: memory.failures.checkpoint.why });
}

const remedyOf = ({ setup }: KeeperRound): string =>
  `; if a new setting is the cause, take it back on that host: geo postgres config ${setup.ticket} NAME=VALUE`;

/** The standby has written its checkpoint, and asks the primary to stop waiting for it. */
export const isAboutToStop = ({ memory: { order, checkpoints } }: KeeperRound): boolean =>
  order?.task.kind === 'restart' && order.hasStopped !== true && checkpoints.includes(order.id);

/** The server looks open for a moment after its stop has begun, which must not end the pause. */
const isStillHolding = (
  { poolers, memory }: KeeperRound,
  id: string,
  hasStopped: boolean,
): boolean =>
  poolers?.pause?.purpose === id && (!hasStopped || memory.running.main?.kind === 'stop');

const isOpenAgain = ({ server, intent, inspection }: KeeperRound): boolean =>
  server?.isOpen === true && server.role === intent && inspection !== null;

function areClientsHeld(round: KeeperRound, id: string): boolean {
  const { state, text } = holdClients(round, id);
  if (state === 'failed') endOrder(round, { failure: `the keeper ${text}` });
  return state === 'done';
}

function mayStop(round: KeeperRound, id: string): boolean {
  const { ring, server } = round;
  if (server?.role === 'primary')
    return hasCheckpoint(round, `${id} again`) && areClientsHeld(round, id);
  return (
    ring?.holder?.note?.awaits.includes(ring.self.address) !== true ||
    lastedMs(round, 'leaving') >= LEAVE_MS
  );
}
