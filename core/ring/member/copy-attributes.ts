/**
 * The requests by which agents read and change what the ring knows about the copies of a ticket's data. They have the form of
 * booth's attribute requests. No geo attribute may have a colon in its name, so a release before 8a2e4991 refuses them.
 */
import type { Instant } from '../../base/instant.ts';

/** Get: a `CopiesDocument` as JSON. */
export const COPIES = 'geobooth:copies';
/** Set, at the holder: `behind|current ADDRESS [TOKEN]` or `generation NUMBER [TOKEN]`. */
export const CHANGE_COPY = 'geobooth:copy';
/** Set: `ADDRESS STATE [LAG-BYTES]`. It is only shown to people, and forgotten unless it is repeated. */
export const REPLICA = 'geobooth:replica';

export const replicaStates = {
  sync: 'it confirms every write before the client gets its answer',
  async: 'it follows, but writes do not wait for it',
  'catching-up': 'it receives the writes that it has missed',
  absent: 'it is not connected to the holder',
  rewinding: 'it discards writes that the holder does not have',
  unusable: 'it cannot follow until an operator copies the data again',
} as const;
export type ReplicaState = keyof typeof replicaStates;

export const isReplicaState = (word: string): word is ReplicaState =>
  Object.hasOwn(replicaStates, word);

/** What an agent has last said about the copy at one site. */
export interface Replica {
  readonly state: ReplicaState;
  /** null: unknown. */
  readonly lagBytes: number | null;
  readonly at: Instant;
}

/** An agent repeats what it knows at least three times within this span. */
export const REPLICA_KEPT_MS = 15_000;
