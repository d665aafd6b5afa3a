/**
 * What the daemon of an embedded cluster reports besides the CIB, for `geo status`: how resources stopped after a ticket
 * was lost, and whether the host is being fenced.
 */
export interface ClusterReport {
  /** The latest loss of each ticket that had running resources. */
  readonly drains: readonly TicketDrain[];
  /** Null when this host is not being fenced. */
  readonly fencing: FencingReport | null;
}

/** The loss of one ticket. */
export interface TicketDrain {
  readonly ticket: string;
  /** When the ticket was revoked, or its lease expired. */
  readonly lostEpochMs: number;
  /** The time until its last resource had stopped; null while a resource may still be running. */
  readonly tookMs: number | null;
  /** Resources that may still be running, in the order in which they will stop. */
  readonly waitingFor: readonly UndrainedResource[];
}

export interface UndrainedResource {
  readonly resource: string;
  /** For people: why the resource has not stopped. */
  readonly reason: string;
  /** The cluster does nothing more about it until its failure is cleaned up. */
  readonly isBlocked: boolean;
}

export interface FencingReport {
  /** For people: why the host is fenced. */
  readonly reason: string;
  readonly sinceEpochMs: number;
  /**
   * `stopping`: the resources are being stopped first. `fencing`: the fence agent runs. `fenced`: the agent reported
   * success, but this host still runs.
   */
  readonly phase: 'stopping' | 'fencing' | 'fenced' | 'failed';
  /** For people: the result so far; empty at the beginning. */
  readonly detail: string;
}

/** Nothing else can be sure to end what runs on a host whose fencing fails, so people are asked to. */
export const fencingText = (
  { reason, phase, detail }: Omit<FencingReport, 'sinceEpochMs'>,
  since = '',
): string =>
  phase === 'failed'
    ? `switch this host off by hand: its fencing fails${since} (${detail}); cause: ${reason}`
    : `this host is being fenced${since} (${[phase, detail].filter(Boolean).join(', ')}): ${reason}`;

/** No lost tickets and no fencing. */
export const emptyReport: ClusterReport = { drains: [], fencing: null };

/** A resource that would not run, or not be promoted, even if its ticket were granted here. */
export interface HeldBack {
  readonly why: string;
  /** It runs, but the promotion scores that its agent sets allow no instance to be promoted. */
  readonly isUnpromoted?: true;
  /** It is not promoted because its agent has set no score, rather than a negative one. */
  readonly isUnscored?: boolean;
  /** A failure bans the resource from a node until it is cleaned up. */
  readonly hasFailed: boolean;
}
