/** What the surveys and the steps of an operation may use. It has neither flags nor a terminal. */
import { setTimeout as pause } from 'node:timers/promises';
import type { Here } from '../client/here/here.ts';
import type { OwnRing } from '../client/here/own-ring.ts';
import type { RingMember } from '../ring/config/model.ts';
import { isAnswering, memberHandle, type MemberHandle } from '../client/member-handle.ts';

export type HostChange =
  | { readonly kind: 'file'; readonly name: string; readonly state: 'written' }
  | { readonly kind: 'resource'; readonly name: string; readonly state: 'restarted' }
  | {
      readonly kind: 'service';
      readonly name: string;
      readonly state: 'started' | 'stopped' | 'restarted' | 'enabled' | 'disabled';
    };

interface PollClock {
  readonly nowMs: () => number;
  readonly pause: (spanMs: number, signal: AbortSignal) => Promise<void>;
}

export interface OperationContext {
  /** Reads the files of this host again, because an earlier step may have changed them. */
  readonly here: () => Here;
  /** The file with the tokens for other hosts; undefined: the usual one. */
  readonly knownHosts: string | undefined;
  /** The options that select the ring, for a command that a message suggests. Each begins with a space. */
  readonly ringOptions: string;
  /** null: each request has its own default. */
  readonly requestTimeoutMs: number | null;
  /** Shows the operator a line at once. */
  readonly inform: (text: string) => void;
  /** Says what the current step waits for, and how long at most; null: unknown. */
  readonly waitFor: (what: string, leftMs: number | null) => void;
  /** Adds a file or a service of this host to the JSON report of the command. */
  readonly noteChange?: (change: HostChange) => void;
  /** These three replace the transports and the clock, so that the members can be simulated. */
  readonly reach?: (host: string) => MemberHandle;
  readonly isAnswering?: typeof isAnswering;
  readonly clock?: PollClock;
}

export const memberAt = (
  { here, knownHosts, reach }: OperationContext,
  host: string,
): MemberHandle => reach?.(host) ?? memberHandle(here(), host, knownHosts);

export const answersAt = (
  context: OperationContext,
  member: RingMember,
  ring: OwnRing,
): Promise<boolean> => (context.isAnswering ?? isAnswering)(member, ring);

const realClock: PollClock = {
  nowMs: () => performance.now(),
  pause: (spanMs, signal) => pause(spanMs, undefined, { signal }),
};

const POLL_MS = 1000;

/** Calls `isDone` once a second. False: the time has run out. It throws when `signal` is aborted. */
export async function pollUntil(
  { clock = realClock }: OperationContext,
  { limitMs, signal }: { readonly limitMs: number; readonly signal: AbortSignal },
  isDone: (leftMs: number) => Promise<boolean>,
): Promise<boolean> {
  for (const until = clock.nowMs() + limitMs; !(await isDone(until - clock.nowMs()));) {
    if (clock.nowMs() > until) return false;
    await clock.pause(POLL_MS, signal);
  }
  return true;
}
