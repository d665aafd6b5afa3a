/** The names by which a primary knows the standbys of the other sites. */
import { createHash } from 'node:crypto';

export const slotName = (site: string): string =>
  `geobooth_${createHash('sha256').update(site).digest('hex').slice(0, 8)}`;

export const isOwnSlot = (name: string): boolean => /^geobooth_[0-9a-f]{8}$/.test(name);

/**
 * The name has the primary's timeline, and a standby takes it only after it has compared its WAL with that timeline. A diverged
 * standby can report a position that it has reached on another timeline, and must not confirm commits with it.
 */
export const standbyName = (site: { readonly slot: string }, timeline: number): string =>
  `${site.slot}_${String(timeline)}`;

/** No standby has this name, so a server that somebody promotes by hand acknowledges no commit. */
export const NO_STANDBY = 'geobooth_nobody';

/** The value of `synchronous_standby_names` with which a commit waits for all of these. */
export const waitingForAll = (names: readonly string[]): string =>
  names.length === 0 ? '' : `ANY ${String(names.length)} (${names.toSorted().join(', ')})`;

/** Whether that value certainly lets no commit succeed without the standby. */
export function isAwaitedIn(setting: string, name: string): boolean {
  const names = [...(setting.match(/geobooth_\w+/g) ?? [])];
  return setting === NO_STANDBY || (names.includes(name) && setting === waitingForAll(names));
}

/** For remedies. The usual ways, through systemd or pg_ctlcluster, are disabled. */
export const RELOAD = 'run "SELECT pg_reload_conf()" there';

/** A standby streams from another standby under this name (`wal-transfer.ts`). */
export const FETCHING_NAME = 'geobooth_fetching';
