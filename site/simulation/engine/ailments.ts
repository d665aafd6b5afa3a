/** The faults that currently affect a host's disk, cluster and handlers. */

/**
 * `refuses`: it takes no lease rules. `no-controller`: an election goes on, so nothing is written, and no date is seen.
 * `busy`: no date is seen before a long start has ended.
 */
export type ClusterTrouble = 'refuses' | 'no-controller' | 'busy';

/** One fault of a host. An absent field means healthy. */
export interface Ailment {
  readonly fsyncMs?: number;
  readonly isDiskFull?: boolean;
  readonly isDiskFailing?: boolean;
  readonly commitMs?: number;
  readonly commitFailure?: 'before' | 'after';
  /** Commits of that ticket only. */
  readonly ticket?: string;
  readonly handlerCode?: number;
  readonly handlerMs?: number;
  readonly trouble?: ClusterTrouble;
  /** The true time since which the main thread of the daemon does nothing. */
  readonly busySinceMs?: number;
}

export interface AilingHost {
  readonly ailments: ReadonlySet<Ailment>;
}

export const HEALTHY_FSYNC_MS = 1;
export const HEALTHY_COMMIT_MS = 2;
export const HEALTHY_HANDLER_MS = 5;

/** The highest value of a field among the host's faults, and at least the healthy value. */
export function worst(
  host: AilingHost,
  field: 'fsyncMs' | 'commitMs' | 'handlerMs' | 'handlerCode',
  healthy: number,
  ticket?: string,
): number {
  let found = healthy;
  for (const ailment of host.ailments) {
    if (ailment.ticket !== undefined && ailment.ticket !== ticket) continue;
    found = Math.max(found, ailment[field] ?? healthy);
  }
  return found;
}

export function commitFailure(host: AilingHost, ticket: string): 'none' | 'before' | 'after' {
  for (const ailment of host.ailments) {
    if (ailment.commitFailure === undefined) continue;
    if (ailment.ticket === undefined || ailment.ticket === ticket) return ailment.commitFailure;
  }
  return 'none';
}

export const hasAilment = (host: AilingHost, field: 'isDiskFull' | 'isDiskFailing'): boolean =>
  host.ailments.size > 0 && [...host.ailments].some((ailment) => ailment[field] === true);

export const troubleOf = ({ ailments }: AilingHost): ClusterTrouble | null =>
  [...ailments].find(({ trouble }) => trouble !== undefined)?.trouble ?? null;

/** Infinity: the main thread is free. */
export const busySinceMs = ({ ailments }: AilingHost): number =>
  ailments.size === 0
    ? Infinity
    : Math.min(...[...ailments].map((ailment) => ailment.busySinceMs ?? Infinity));
