/** What agents report about the copies of a ticket's data. It is only displayed, and expires unless it is repeated. */
import type { Instant } from '../../base/instant.ts';
import type { ReplicaState } from '../wire/replica-states.ts';

/** What an agent has last said about the copy at one site. */
export interface Replica {
  readonly state: ReplicaState;
  /** null: unknown. */
  readonly lagBytes: number | null;
  readonly at: Instant;
}

/** An agent repeats what it knows at least three times within this span. */
export const REPLICA_KEPT_MS = 15_000;
