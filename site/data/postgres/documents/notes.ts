/**
 * What the keepers of a database tell each other and `geo postgres`, and what that command asks of them. Both travel through the
 * daemons, encrypted with a secret that only the sites have (`secrets.ts`).
 */
import * as Type from 'typebox';
import type { Static } from 'typebox';
import { Pooler, PoolerRecord } from './poolers.ts';
import { HostProfile } from './host.ts';
import { SecretsNote } from './secrets.ts';
import { AccessNote, AccessTask } from './access.ts';

const texts = Type.Record(Type.String(), Type.String());
/** Settings in postgresql.auto.conf; null: absent. */
const values = Type.Record(Type.String(), Type.Union([Type.String(), Type.Null()]));

export const Wal = Type.Object({
  system: Type.String(),
  /** The oldest first. `begin` is 0 where it is unknown. */
  branches: Type.Array(Type.Object({ timeline: Type.Integer(), begin: Type.Number() })),
  end: Type.Number(),
});
/** The history of one copy of the data. */
export type Wal = Static<typeof Wal>;

/** A site asks another one for the WAL from that position on. `timeline` is the last one that it has itself. */
export const WalRequest = Type.Object({
  site: Type.String(),
  timeline: Type.Integer(),
  from: Type.Number(),
});
export type WalRequest = Static<typeof WalRequest>;

/** A part of one WAL segment, as the answer to a request. */
export const WalChunk = Type.Object({
  request: WalRequest,
  /** The last timeline of the copy from which it was read. */
  timeline: Type.Integer(),
  until: Type.Number(),
  /** Compressed with deflate, in Base64. */
  bytes: Type.String(),
  /** The history files that the asking site lacks, by name. */
  histories: texts,
});
export type WalChunk = Static<typeof WalChunk>;

export const Configuration = Type.Object({
  /** What the files set, unless it belongs to one host or is managed by geobooth. */
  settings: texts,
  clientRules: Type.Array(Type.String()),
});
export type Configuration = Static<typeof Configuration>;

/** The last change of each setting by `geo postgres config`. The highest version counts. */
export const SharedSettings = Type.Record(
  Type.String(),
  Type.Object({ value: Type.Union([Type.String(), Type.Null()]), version: Type.Number() }),
);
export type SharedSettings = Static<typeof SharedSettings>;

/** `min-copies` and `slots`. In a change, an absent one stays as it is. */
export const DatabaseOptions = Type.Object({
  minCopies: Type.Optional(Type.Integer({ minimum: 1 })),
  slots: Type.Optional(Type.Array(Type.String())),
});
export type DatabaseOptions = Static<typeof DatabaseOptions>;

export const SlotRecord = Type.Object({
  /** The slots that the keeper tends, or has yet to drop. */
  declared: Type.Array(Type.String()),
  /** The `otherSlots` of the last primary. They count only while `slots` has this version, so setting that option dismisses them. */
  expected: Type.Array(Type.String()),
  version: Type.Number(),
});
export type SlotRecord = Static<typeof SlotRecord>;

export const KeeperNote = Type.Object({
  /** Differs for each keeper process. */
  run: Type.String(),
  role: Type.Enum(['primary', 'standby', 'stopped']),
  /** Its keeper only looks after poolers, and takes no orders. */
  isResourceStopped: Type.Optional(Type.Boolean()),
  /** The address of its node, where that may differ from the address of the site. */
  host: Type.Optional(Type.String()),
  /** Present while it does not grow, and with an answer. A site that is behind shows it only once it has replayed all of it. */
  wal: Type.Optional(Wal),
  /** The target of a move has replayed all of `wal`, and has reserved this timeline to continue it. */
  nextTimeline: Type.Optional(Type.Integer()),
  /** The last timelines that its site has begun with every acknowledged commit. */
  losslessTimelines: Type.Optional(Type.Array(Type.Integer())),
  /** The last timeline on which its copy was the primary; 0: none. */
  ownTimeline: Type.Optional(Type.Number()),
  /** It asks the other sites for their WAL. */
  question: Type.Optional(Type.String()),
  /** `wal` was read after this question had arrived. */
  answers: Type.Optional(Type.String()),
  walRequest: Type.Optional(WalRequest),
  walChunk: Type.Optional(WalChunk),
  isStreaming: Type.Boolean(),
  /** The keeper cannot log in, so it may not notice that its standby streams. */
  isLockedOut: Type.Optional(Type.Boolean()),
  hasStoppedCleanly: Type.Optional(Type.Boolean()),
  /** Its standby cannot follow, or is about to stop, so commits should not wait for it. */
  isLeaving: Type.Boolean(),
  /** It has `replication: nearby`, so it asks for later WAL before every promotion. */
  isNearby: Type.Optional(Type.Boolean()),
  /** With `isNearby`: its data may come from a snapshot. */
  isUnproven: Type.Optional(Type.Boolean()),
  /** The sites for which commits wait. */
  awaits: Type.Array(Type.String()),
  /** The logical slots that would work after a failover to this site, or that should. */
  failoverSlots: Type.Array(Type.String()),
  /** Of a primary: the segment that the client of each declared slot needs next. */
  slotLsns: Type.Optional(Type.Record(Type.String(), Type.Number())),
  /** Of a primary: the slots that are not declared, with those that a promotion has lost. Absent: unknown. */
  otherSlots: Type.Optional(Type.Array(Type.String())),
  /** It has written a checkpoint for this move. */
  checkpointFor: Type.Optional(Type.String()),
  /** WAL that the primary no longer has, and that this site has archived. */
  archived: Type.Optional(Type.Object({ from: Type.Number(), until: Type.Number() })),
  configuration: Type.Optional(Configuration),
  /** The host of a primary. */
  profile: Type.Optional(HostProfile),
  pendingRestart: Type.Array(Type.String()),
  /** Absent: its data is unusable, or its release is older than 0.8.0. */
  settings: Type.Optional(SharedSettings),
  /** The `min-copies` that it has stored, and would enforce; absent: its data is unusable, or its release is older than 0.14.0. */
  minCopies: Type.Optional(Type.Integer()),
  /** Its primary may still acknowledge commits alone, or has not told the ring of the minimum yet. */
  isMinCopiesPending: Type.Optional(Type.Boolean()),
  hasFullVolume: Type.Optional(Type.Boolean()),
  /** As it is on its disk; absent: its release knows no poolers. */
  poolers: Type.Optional(PoolerRecord),
  /** Absent: its release is older than 0.9.0, or its host has lost the record of the server. */
  secrets: Type.Optional(SecretsNote),
  /** Absent: its release is older than 0.9.0. */
  access: Type.Optional(AccessNote),
  /** The last order that it has finished. */
  reply: Type.Optional(
    Type.Object({
      id: Type.String(),
      failure: Type.Optional(Type.String()),
      remark: Type.Optional(Type.String()),
      files: Type.Optional(texts),
      /** Of the secret that it has made. */
      serial: Type.Optional(Type.Integer()),
      /** After a check: the present values of the checked settings. */
      written: Type.Optional(values),
      /** After a trial of the logins: the address under which each site has seen this one. */
      seen: Type.Optional(texts),
    }),
  ),
});
export type KeeperNote = Static<typeof KeeperNote>;

/** Keepers of releases before 0.7.0 ignore what a task expects. */
export const KeeperTask = Type.Union([
  Type.Object({
    kind: Type.Enum(['check', 'set']),
    changes: values,
    expected: Type.Optional(values),
    /** With it, the keeper passes the change on to the other sites. */
    version: Type.Optional(Type.Number()),
  }),
  Type.Object({ kind: Type.Literal('restart'), expectsPrimary: Type.Optional(Type.Boolean()) }),
  Type.Object({
    kind: Type.Enum(['check-pooler', 'add-pooler', 'remove-pooler']),
    pooler: Pooler,
    expectedVersion: Type.Optional(Type.Number()),
  }),
  AccessTask,
  Type.Object({ kind: Type.Literal('read-files') }),
  Type.Object({ kind: Type.Literal('rotate-password') }),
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

/** Why a keeper refuses a task that was planned for another state; null: it does not. A value that is already set is no obstacle. */
export function outdatedBecause(
  task: KeeperTask,
  present: {
    readonly written?: Static<typeof values>;
    readonly version?: number;
    readonly isPrimary?: boolean;
  },
): string | null {
  const changed =
    'changes' in task
      ? Object.entries(task.expected ?? {}).find(
          ([name, value]) => ![value, task.changes[name]].includes(present.written?.[name] ?? null),
        )?.[0]
      : 'pooler' in task
        ? (task.expectedVersion ?? present.version) !== present.version && 'the list of poolers'
        : task.kind === 'restart' &&
          (task.expectsPrimary ?? present.isPrimary) !== present.isPrimary &&
          'the role of the server';
  return changed ? `${changed} has changed since the command began; run it again` : null;
}

/** The names of the settings that are not the same in all of them. */
export const differingSettings = (all: readonly Configuration[]): readonly string[] =>
  [...new Set(all.flatMap(({ settings }) => Object.keys(settings)))]
    .filter((name) => new Set(all.map(({ settings }) => settings[name])).size > 1)
    .toSorted();

/** The line of earlier releases is no client rule. It is missing at a site that is secured already. */
export const OPEN_LINE = 'host postgres geobooth all scram-sha-256';

export const haveSameRules = (all: readonly Configuration[]): boolean =>
  new Set(all.map(({ clientRules }) => clientRules.filter((one) => one !== OPEN_LINE).join('\n')))
    .size <= 1;
