/**
 * What the keepers of a database tell each other and `geo postgres`, and what that command asks of them. Both travel through the
 * daemons, encrypted with the password for replication, which an arbitrator does not have.
 */
import * as Type from 'typebox';
import type { Static } from 'typebox';
import { Pooler, PoolerRecord } from './postgres-poolers.ts';

const texts = Type.Record(Type.String(), Type.String());

export const Wal = Type.Object({
  system: Type.String(),
  /** The oldest first. `begin` is 0 where it is unknown. */
  branches: Type.Array(Type.Object({ timeline: Type.Integer(), begin: Type.Number() })),
  end: Type.Number(),
});
/** The history of one copy of the data. */
export type Wal = Static<typeof Wal>;

export const Configuration = Type.Object({
  /** What the files set, unless it belongs to one host or is managed by geobooth. */
  settings: texts,
  clientRules: Type.Array(Type.String()),
});
export type Configuration = Static<typeof Configuration>;

export const KeeperNote = Type.Object({
  /** Differs for each keeper process. */
  run: Type.String(),
  role: Type.Enum(['primary', 'standby', 'stopped']),
  /** The address of its node, where that may differ from the address of the site. */
  host: Type.Optional(Type.String()),
  /** Present while it does not grow, and with an answer. */
  wal: Type.Optional(Wal),
  /** It asks the other sites for their WAL. */
  question: Type.Optional(Type.String()),
  /** `wal` was read after this question had arrived. */
  answers: Type.Optional(Type.String()),
  isStreaming: Type.Boolean(),
  hasStoppedCleanly: Type.Optional(Type.Boolean()),
  /** Its standby cannot follow, or is about to stop, so commits should not wait for it. */
  isLeaving: Type.Boolean(),
  /** The sites for which commits wait. */
  awaits: Type.Array(Type.String()),
  /** The logical slots that would work after a failover to this site, or that should. */
  failoverSlots: Type.Array(Type.String()),
  /** It has written a checkpoint for this move. */
  checkpointFor: Type.Optional(Type.String()),
  /** WAL that the primary no longer has, and that this site has archived. */
  archived: Type.Optional(Type.Object({ from: Type.Number(), until: Type.Number() })),
  configuration: Type.Optional(Configuration),
  pendingRestart: Type.Array(Type.String()),
  /** As it is on its disk; absent: its release knows no poolers. */
  poolers: Type.Optional(PoolerRecord),
  /** The last order that it has finished. */
  reply: Type.Optional(
    Type.Object({
      id: Type.String(),
      failure: Type.Optional(Type.String()),
      remark: Type.Optional(Type.String()),
      files: Type.Optional(texts),
    }),
  ),
});
export type KeeperNote = Static<typeof KeeperNote>;

export const KeeperTask = Type.Union([
  /** null removes a setting from postgresql.auto.conf. */
  Type.Object({
    kind: Type.Enum(['check', 'set']),
    changes: Type.Record(Type.String(), Type.Union([Type.String(), Type.Null()])),
  }),
  Type.Object({ kind: Type.Literal('restart') }),
  Type.Object({ kind: Type.Enum(['check-pooler', 'add-pooler', 'remove-pooler']), pooler: Pooler }),
  Type.Object({ kind: Type.Literal('read-files') }),
  Type.Object({ kind: Type.Literal('drop-slot'), name: Type.String() }),
]);
export type KeeperTask = Static<typeof KeeperTask>;

/** An order names the one before it, or the run of the keeper, so that nobody can replay it. */
export const KeeperOrder = Type.Object({
  id: Type.String(),
  after: Type.String(),
  task: KeeperTask,
});
export type KeeperOrder = Static<typeof KeeperOrder>;

/** The names of the settings that are not the same in all of them. */
export const differingSettings = (all: readonly Configuration[]): readonly string[] =>
  [...new Set(all.flatMap(({ settings }) => Object.keys(settings)))]
    .filter((name) => new Set(all.map(({ settings }) => settings[name])).size > 1)
    .toSorted();

export const haveSameRules = (all: readonly Configuration[]): boolean =>
  new Set(all.map(({ clientRules }) => clientRules.join('\n'))).size <= 1;
