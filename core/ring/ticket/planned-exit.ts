/**
 * Before any daemon exits as planned, the holder takes a long lease (R24). The service then survives the restart, also if
 * all members restart at the same time.
 */
import { type Instant, after } from '../../base/instant.ts';
import type { TicketConfig } from '../config/model.ts';
import { liveHolder } from './holders.ts';
import type { PeerMessage } from './input.ts';
import { sendHeartbeat } from './leader-renewal.ts';
import { leaseSpanMs, leftMs } from './lease-times.ts';
import type { TicketState } from './state.ts';
import { compose, change, type Turn, send } from './turn.ts';

/** The reason of a status request whose sender is about to exit. */
const EXITING = 'step-down';

/** This share of `expire` is enough for a restart. A holder that has less renews. */
const ENOUGH = 0.9;

export function prepareExit(turn: Turn): void {
  const holder = liveHolder(turn.state, turn.context.now);
  if (holder === null || holder === turn.context.self.id) takeLongLease(turn);
  else send(turn, [holder], compose(turn, { command: 'status', reason: EXITING }));
}

export const isExitNotice = ({ isMarked, reason }: PeerMessage): boolean =>
  isMarked && reason === EXITING;

export function takeLongLease(turn: Turn): void {
  const { role, lease, promise, isSteppingDown, revokeRequest } = turn.state;
  const { config, now, isJournalUsable } = turn.context;
  const isHolding =
    role === 'leader' && lease !== null && !isSteppingDown && revokeRequest === null;
  if (!isHolding || promise === null || !isJournalUsable || config.shortLeaseMs === undefined)
    return;
  if (leftMs(promise.until, now) >= ENOUGH * config.expireMs) return;
  change(turn, { promise: { ...promise, until: after(now, config.expireMs) } });
  sendHeartbeat(turn);
}

/** Whether the long lease has arrived: in the cluster of the holder, or in the promise of another member. */
export function isReadyForExit(state: TicketState, config: TicketConfig, now: Instant): boolean {
  const { lease, commit, promise } = state;
  const isLong = (until: Instant | null): boolean =>
    leftMs(until, now) >= ENOUGH * ENOUGH * leaseSpanMs(config);
  if (lease === null) return liveHolder(state, now) === null || isLong(promise?.until ?? null);
  return commit.wanted !== 'granted' || (!commit.isInFlight && isLong(commit.leaseUntil));
}
