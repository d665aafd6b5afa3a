/** The states of a copy of the data that an agent can report. */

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
