/**
 * Decides when a ticket returns to its preferred site. Only a ticket that a failover moved returns automatically. One
 * that an operator moved stays until it has been at its preferred site again.
 */
import { isWithin, type Failback } from '../config/preferred-site.ts';
import type { KnownHolder } from './model.ts';

export interface Watch {
  /** Identifies the holder and its term, so that it changes with every grant. */
  readonly holder: string;
  /** The first and the last of the consecutive observations that found the preferred site ready; null: it is not ready. */
  readonly ready: { readonly firstMs: number; readonly lastMs: number } | null;
  /** The ticket stays where it is, because an operator moved it or a return has failed. */
  readonly isLeft: boolean;
}

/** The start of a watch. After a restart, the daemon no longer knows that an operator moved the ticket. */
export const newWatch = (): Watch => ({ holder: '', ready: null, isLeft: false });

/** Call it after every change of the holder. */
export function watchHolder(watch: Watch, holder: KnownHolder, homes: readonly string[]): Watch {
  const text = holder.kind === 'site' ? `${holder.address} ${String(holder.term)}` : holder.kind;
  if (text === watch.holder) return watch;
  const isHome = holder.kind === 'site' && homes.includes(holder.address);
  const isLeft = holder.kind === 'nobody' || (watch.isLeft && !isHome);
  return { holder: text, ready: null, isLeft };
}

/** Restarts the waiting time, because the preferred site was not ready or the holder did not answer. */
export const unsettled = (watch: Watch): Watch => ({ ...watch, ready: null });

/** Reports are requested at most 10 s apart, and may take some seconds. A longer gap means that the site was not observed. */
const GAP_MS_MAX = 25_000;

/** Records an observation that found the preferred site ready. */
export function foundReady(watch: Watch, nowMs: number): Watch {
  const { ready } = watch;
  const isConsecutive = ready !== null && nowMs - ready.lastMs <= GAP_MS_MAX;
  return { ...watch, ready: { firstMs: isConsecutive ? ready.firstMs : nowMs, lastMs: nowMs } };
}

/** No automatic return until the ticket has been at its preferred site again. */
export const leaveIt = (watch: Watch): Watch => ({ ...watch, isLeft: true });

/** Whether another site holds the ticket because of a failover. */
export const isAway = (watch: Watch, holder: KnownHolder, homes: readonly string[]): boolean =>
  !watch.isLeft && holder.kind === 'site' && !homes.includes(holder.address);

/** Whether a ticket that is away has to return now. `minute` is the minute of the day, by the clock of this host. */
export function isDue(failback: Failback, { ready }: Watch, minute: number): boolean {
  if (failback.kind !== 'automatic' || ready === null) return false;
  if (ready.lastMs - ready.firstMs < failback.stableMs) return false;
  return failback.window === null || isWithin(failback.window, minute);
}
