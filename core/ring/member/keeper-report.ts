/** What the keeper of a ticket's data reports to the daemon of its site. The ring displays it and acts on it. */
import * as Type from 'typebox';
import type { Static } from 'typebox';

const text = Type.String({ maxLength: 1000 });
const name = Type.String({ maxLength: 64 });
const count = Type.Number({ minimum: 0 });

export const SEALED_MAX = 40_000;
export const sealedText = Type.String({
  maxLength: SEALED_MAX,
  description: 'encrypted for the other keepers',
});

const findings = Type.Array(Type.Object({ code: name, message: text, next: Type.Optional(text) }), {
  maxItems: 20,
});

export const DETAIL_LENGTH_MAX = 200;

/** Only PostgreSQL sets the fields from `timeline` to `pendingRestart`. They are released, and other kinds use `details`. */
export const DatabaseFacts = Type.Object({
  role: Type.Enum(['primary', 'standby', 'stopped']),
  version: Type.Optional(name),
  timeline: Type.Optional(count),
  replayLagBytes: Type.Optional(Type.Number({ description: 'received, but not replayed yet' })),
  commitWait: Type.Optional(
    Type.Object(
      { ageMs: count, cause: Type.Optional(text) },
      {
        description: 'the age of the oldest commit that waits at a primary, and what it waits for',
      },
    ),
  ),
  archiver: Type.Optional(
    Type.Object({ state: Type.Enum(['off', 'idle', 'working', 'failing']), waitingFiles: count }),
  ),
  slots: Type.Optional(
    Type.Array(
      Type.Object({
        name,
        kind: Type.Enum(['logical', 'physical']),
        isActive: Type.Boolean(),
        keptBytes: count,
      }),
      { maxItems: 50 },
    ),
  ),
  pendingRestart: Type.Optional(
    Type.Array(name, { maxItems: 100, description: 'what takes effect only after a restart' }),
  ),
  kind: Type.Optional(
    Type.String({ maxLength: 64, description: 'the kind of data; absent: postgres' }),
  ),
  details: Type.Optional(
    Type.Array(Type.Object({ label: name, text: Type.String({ maxLength: DETAIL_LENGTH_MAX }) }), {
      maxItems: 12,
      description: 'further columns for the table of the sites; for people, so they may change',
    }),
  ),
});
export type DatabaseFacts = Static<typeof DatabaseFacts>;

/** The part that the other members get as it is. */
export const KeeperSummary = Type.Object({
  database: DatabaseFacts,
  declines: Type.Optional(
    Type.Boolean({ description: 'true: the service must not run with the data of this site' }),
  ),
  wouldDecline: Type.Optional(
    Type.Boolean({ description: 'true: it would decline if this site got the ticket now' }),
  ),
  takeoverMs: Type.Number({ description: 'the estimated time to replay what is outstanding' }),
  maxLagBytes: Type.Optional(
    Type.Number({
      description: 'how far a copy that writes do not wait for may lag, and still take over',
    }),
  ),
  minCopies: Type.Optional(
    Type.Number({ description: 'writes wait while fewer sites have them; absent: 1' }),
  ),
  lossEpochMs: Type.Optional(
    Type.Number({ description: 'the time of the warning `commits-lost`' }),
  ),
  awaitsCatchUp: Type.Optional(
    Type.Boolean({
      description: 'true: writes wait for other sites, and a move would not end that',
    }),
  ),
  preparation: Type.Optional(
    Type.Object(
      { move: name, state: Type.Enum(['busy', 'done', 'failed']), text },
      { description: 'what it does before that move may stop the service' },
    ),
  ),
  isResourceStopped: Type.Optional(
    Type.Boolean({
      description: 'true: the keeper only looks after clients, and does not read the data',
    }),
  ),
  pendingClients: Type.Optional(
    Type.String({ description: 'why some clients may not reach the service at this site' }),
  ),
  weaknesses: Type.Optional({
    ...findings,
    description: 'what leaves the data or its secrets open to others; only geo doctor shows it',
  }),
  secretsEpochMs: Type.Optional(
    Type.Number({ description: 'when the secrets in force were made; 0: that is not known' }),
  ),
  setUp: Type.Optional(
    Type.String({
      maxLength: 1000,
      description: 'the command that adds another site; absent: geo KIND standby TICKET',
    }),
  ),
  note: Type.Optional(sealedText),
});
export type KeeperSummary = Static<typeof KeeperSummary>;

export const KeeperReport = Type.Object({
  resource: text,
  summary: KeeperSummary,
  /** Why the database could not commit now; it follows the name of the resource. */
  outage: Type.Optional(text),
  /** The outage is a fault, which may have begun as early as this. */
  faultEpochMs: Type.Optional(Type.Number()),
  /** true: the keeper does not touch the disk of the service, so its silence is no sign of an outage. */
  servesWithoutKeeper: Type.Optional(Type.Boolean()),
  /** true: its standby follows the holder closely, and answers queries. */
  servesReads: Type.Optional(Type.Boolean()),
  obstacles: findings,
  warnings: findings,
  replicas: Type.Array(
    Type.Object({ site: text, state: name, lagBytes: Type.Union([count, Type.Null()]) }),
    { maxItems: 32 },
  ),
  /** What a new standby needs, encrypted with the ring's key. The daemon of a Pacemaker site may run on a node without the database. */
  offer: Type.Optional(text),
});
export type KeeperReport = Static<typeof KeeperReport>;

/** Equal for two summaries that differ only in figures that change all the time. */
export const stableSummaryParts = ({
  database: { role, version, timeline, archiver, slots, pendingRestart },
  declines,
  wouldDecline,
  preparation,
  isResourceStopped,
  pendingClients,
  weaknesses,
  note,
}: KeeperSummary): readonly unknown[] => [
  role,
  version,
  timeline,
  archiver?.state,
  slots?.length,
  pendingRestart,
  declines,
  wouldDecline,
  preparation,
  isResourceStopped,
  pendingClients,
  weaknesses?.map(({ code }) => code),
  note,
];

export const stableReportText = ({
  summary,
  outage,
  servesReads,
  obstacles,
  warnings,
  replicas,
}: KeeperReport): string =>
  JSON.stringify([
    stableSummaryParts(summary),
    outage,
    servesReads,
    [...obstacles, ...warnings].map(({ code }) => code),
    replicas.map(({ state }) => state),
  ]);
