/** Decides when to connect DRBD again, when to attach a disk again, and which side of a split brain gives way. */
import type { KeeperFacts, RepairMemory } from './facts.ts';
import { needsFirstConnection } from './failed-writes.ts';
import type { DrbdState } from './state.ts';

export type Repair =
  'connect' | 'connect-and-discard' | 'connect-afresh' | 'attach' | 'disconnect-and-attach';

/** Another agent may be about to do the same. */
const FIRST_PAUSE_MS = 4000;
const CONNECT_PAUSE_MS = 15_000;
/** Each attempt in a split brain calls the user's handlers, which often send mail. */
const HOPELESS_PAUSE_MS = 600_000;
/** The pause for a disk that keeps failing doubles up to this. */
const ATTACH_PAUSE_MS = 128_000;

/**
 * Only a holder acknowledges writes, and it has all those of earlier holders unless it was forced. So what a site that is behind has
 * beyond that was never acknowledged.
 */
function isDispensable({ ring, drbd, isProven, isReplacing }: KeeperFacts): boolean {
  const holder = ring?.otherHolder?.note;
  if (!holder || drbd?.isPrimary !== false) return false;
  if (isReplacing && holder.serves) return true;
  return holder.isSource && isProven && holder.isProven && ring.self.isBehind;
}

export const isRefused = ({ refusals }: RepairMemory): boolean => refusals >= 2;

/** DRBD does not let this site connect to a holder that serves. */
export const keepsRefusing = (memory: RepairMemory, facts: KeeperFacts): boolean =>
  facts.drbd?.link !== 'connected' &&
  facts.ring?.otherHolder?.note?.serves === true &&
  (isRefused(memory) || facts.ring.otherHolder.note.isRefused);

/** The two copies differ, and only an operator can say which one counts. */
export const needsOperator = (memory: RepairMemory, facts: KeeperFacts): boolean =>
  keepsRefusing(memory, facts) && !isDispensable(facts);

interface RepairStep {
  readonly memory: RepairMemory;
  readonly repair: Repair | null;
}

/** `isDoomed`: the service must not run here. Such a primary is demoted first. */
export function stepRepair(
  before: RepairMemory,
  facts: KeeperFacts,
  isDoomed: boolean,
): RepairStep {
  const { drbd, isRepairing } = facts;
  // The agent that brings DRBD up again attaches and connects it, and fails if a repair that is overdue comes first.
  if (drbd === null)
    return {
      memory: { ...before, attachAtMs: null, connectAtMs: null, hasMet: false },
      repair: null,
    };
  // After a forced demotion, the device stays mounted until the cluster has stopped the service.
  const isInUse = drbd.isPrimary || facts.phase === 'promoted';
  if (isRepairing || (isInUse && isDoomed)) return { memory: before, repair: null };
  const attach = stepAttach(before, drbd, facts);
  return attach.repair === null ? stepConnect(attach.memory, drbd, facts) : attach;
}

function stepAttach(memory: RepairMemory, drbd: DrbdState, facts: KeeperFacts): RepairStep {
  const { nowMs, attachFailure, ring } = facts;
  if (drbd.disk !== 'Diskless') return { memory: { ...memory, attachAtMs: null }, repair: null };
  const attaches = nowMs - memory.attachedMs > 2 * ATTACH_PAUSE_MS ? 0 : memory.attaches;
  const attachAtMs =
    memory.attachAtMs ?? nowMs + Math.min(FIRST_PAUSE_MS * 2 ** attaches, ATTACH_PAUSE_MS);
  // While it is connected, DRBD 8.4 drops a disk that is in a split brain without an error. Only a new connection can settle that.
  const mayBeDropped = attaches > 0 && drbd.link === 'connected' && !drbd.isPrimary;
  // A disconnect pauses the writes of another holder, so in that case it waits until the disk works again.
  const disconnects = mayBeDropped && (attachFailure === null || ring?.otherHolder === null);
  return nowMs < attachAtMs
    ? { memory: { ...memory, attachAtMs }, repair: null }
    : {
        memory: { ...memory, attachAtMs: null, attaches: attaches + 1, attachedMs: nowMs },
        repair: disconnects ? 'disconnect-and-attach' : 'attach',
      };
}

function pauseMs(memory: RepairMemory, facts: KeeperFacts): number {
  if (needsOperator(memory, facts)) return HOPELESS_PAUSE_MS;
  // The holder needs its own pause before it answers.
  if (facts.drbd?.link === 'waiting') return 2 * CONNECT_PAUSE_MS;
  return isRefused(memory) ? CONNECT_PAUSE_MS : FIRST_PAUSE_MS;
}

function stepConnect(before: RepairMemory, drbd: DrbdState, facts: KeeperFacts): RepairStep {
  const [{ link }, { nowMs, ring }] = [drbd, facts];
  if (link === 'connected') {
    const memory = { ...before, connectAtMs: null, connects: 0, refusals: 0, hasMet: true };
    return { memory, repair: null };
  }
  // It has no pause, because it must come before DRBD connects by itself.
  if (before.hasMet && needsFirstConnection(drbd, facts))
    return { memory: { ...before, hasMet: false }, repair: 'connect-afresh' };
  const memory = link === 'alone' ? { ...before, refusals: before.connects } : before;
  const discards = isDispensable(facts);
  // In a split brain, DRBD may give up at only one side. It also forgets an offer to discard after one handshake.
  const isStuck = discards && ring?.otherHolder?.note?.isRefused === true;
  if (link === 'waiting' && !isStuck)
    return { memory: { ...memory, connectAtMs: null }, repair: null };
  const connectAtMs = Math.min(memory.connectAtMs ?? Infinity, nowMs + pauseMs(memory, facts));
  if (nowMs < connectAtMs) return { memory: { ...memory, connectAtMs }, repair: null };
  return {
    memory: { ...memory, connectAtMs: null, connects: memory.refusals + 1 },
    repair: discards ? 'connect-and-discard' : 'connect',
  };
}
