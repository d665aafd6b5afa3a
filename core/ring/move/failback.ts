/**
 * Decides when a ticket returns to its preferred site. Only a ticket that a failover moved returns automatically. One
 * that an operator moved stays until it has been at its preferred site again.
 */
import { isWithin, type Failback } from '../config/preferred-site.ts';
import type { HolderSight } from './model.ts';

export interface Watch {
  /** Identifies the holder and its term, so that it changes with every grant. */
  readonly holder: string;
  readonly sinceMs: number;
  /** The ticket stays where it is, because an operator moved it or a return has failed. */
  readonly isLeft: boolean;
}

/** The start of a watch. After a restart, the daemon no longer knows that an operator moved the ticket. */
export const newWatch = (nowMs: number): Watch => ({ holder: '', sinceMs: nowMs, isLeft: false });

/** Call it often enough to see every holder. */
export function watchHolder(watch: Watch, holder: HolderSight, home: string, nowMs: number): Watch {
  const text = holder.kind === 'site' ? `${holder.address} ${String(holder.term)}` : holder.kind;
  if (text === watch.holder) return watch;
  const isHome = holder.kind === 'site' && holder.address === home;
  const isLeft = holder.kind === 'nobody' || (watch.isLeft && !isHome);
  return { holder: text, sinceMs: nowMs, isLeft };
}

/** Restarts the waiting time, because the preferred site was not ready or the holder did not answer. */
export const unsettled = (watch: Watch, nowMs: number): Watch => ({ ...watch, sinceMs: nowMs });

/** No automatic return until the ticket has been at its preferred site again. */
export const leaveIt = (watch: Watch): Watch => ({ ...watch, isLeft: true });

export interface FailbackMoment {
  readonly nowMs: number;
  /** Minute of the day, by the clock of this host. */
  readonly minute: number;
  readonly holder: HolderSight;
  readonly home: string;
}

/** Whether the ticket has to return to its preferred site now. */
export function isDue(failback: Failback, watch: Watch, moment: FailbackMoment): boolean {
  const { holder, home, nowMs, minute } = moment;
  if (failback.kind !== 'automatic' || watch.isLeft) return false;
  if (holder.kind !== 'site' || holder.address === home) return false;
  if (nowMs < watch.sinceMs + failback.stableMs) return false;
  return failback.window === null || isWithin(failback.window, minute);
}
