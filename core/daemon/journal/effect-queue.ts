/**
 * Holds back the effects of a ticket until its journal writes are on disk: effects after a `persist`
 * are released when that record is written, and dropped when it cannot be (R3). Tickets do not wait
 * for each other (R13).
 */
import type { MemberEffect } from '../../ring/member/effect.ts';

/** A journal write; `isSettled` once its outcome is known. */
export interface Gate {
  isSettled: boolean;
  isFailed: boolean;
}

type Waiting = { readonly gate: Gate } | { readonly effect: MemberEffect };

/** Waiting effects of one ticket; with a healthy disk there are fewer than ten. */
const WAITING_MAX = 256;

export interface EffectQueue {
  readonly waiting: Map<string, Waiting[]>;
}

export const createEffectQueue = (): EffectQueue => ({ waiting: new Map() });

/** True when the effect must wait until the ticket's writes are on disk. */
export const isGated = (effect: MemberEffect): boolean => {
  switch (effect.kind) {
    case 'send':
    case 'answer':
    case 'run-handler':
      return effect.ticket !== null;
    case 'commit':
      // A revoke never waits for a disk.
      return effect.change.granted;
    case 'persist':
    case 'renew':
    case 'stop-handler':
    case 'remember-lists':
    case 'store-attribute':
    case 'report':
    case 'keeper':
    case 'peer-changed':
    case 'event':
      return false;
  }
};

/** Adds a write to the end of the ticket's queue. */
export function addGate(queue: EffectQueue, ticket: string, gate: Gate): void {
  waitingOf(queue, ticket).push({ gate });
}

/**
 * True: the effect was queued; false: nothing is waiting, perform it now. While the disk hangs,
 * datagrams above the limit are dropped: the protocol tolerates lost datagrams.
 */
export function holdBack(queue: EffectQueue, ticket: string, effect: MemberEffect): boolean {
  const waiting = queue.waiting.get(ticket);
  if (waiting === undefined || waiting.length === 0) return false;
  if (effect.kind !== 'send' || waiting.length < WAITING_MAX) waiting.push({ effect });
  return true;
}

/** Removes a queued start of the ticket's handler, which is no longer needed. */
export function dropHandlerRun(queue: EffectQueue, ticket: string): void {
  const waiting = queue.waiting.get(ticket);
  if (waiting === undefined) return;
  const kept = waiting.filter((item) => 'gate' in item || item.effect.kind !== 'run-handler');
  queue.waiting.set(ticket, kept);
}

export interface Released {
  readonly ready: readonly MemberEffect[];
  readonly dropped: readonly MemberEffect[];
}

/** After a write of the ticket has settled: effects to perform now, and effects to give up. */
export function release(queue: EffectQueue, ticket: string): Released {
  const waiting = queue.waiting.get(ticket) ?? [];
  const ready: MemberEffect[] = [];
  const dropped: MemberEffect[] = [];
  let isBroken = false;
  let count = 0;
  for (const item of waiting) {
    if ('gate' in item) {
      if (!item.gate.isSettled) break;
      // Effects after a failed write are dropped, up to the next write that succeeded.
      isBroken = item.gate.isFailed;
    } else (isBroken ? dropped : ready).push(item.effect);
    count += 1;
  }
  if (count === waiting.length) queue.waiting.delete(ticket);
  else queue.waiting.set(ticket, waiting.slice(count));
  return { ready, dropped };
}

function waitingOf(queue: EffectQueue, ticket: string): Waiting[] {
  const waiting = queue.waiting.get(ticket) ?? [];
  queue.waiting.set(ticket, waiting);
  return waiting;
}
