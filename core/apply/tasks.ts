/** What `geo apply` asks of a host, and what the host answers. The daemon only passes both on. */
import * as Type from 'typebox';
import type { Static } from 'typebox';
import type { Problem } from '../base/problem.ts';
import { orNull } from '../ring/report/or-null.ts';
import { FoundCluster, Difference, WantedSite, Texts } from './model.ts';

const [text, flag] = [Type.String(), Type.Boolean()];
const words = Type.Array(text);

const Task = Type.Union([
  /** Changes nothing. */
  Type.Object({ kind: Type.Literal('survey'), wanted: WantedSite }),
  /** Has the host exchange tokens with the members that it has missed when it joined. */
  Type.Object({ kind: Type.Literal('complete-trust') }),
  /** Asks for the tokens that the host has for other members. */
  Type.Object({ kind: Type.Literal('trust') }),
  Type.Object({
    kind: Type.Enum(['prune', 'configure']),
    wanted: WantedSite,
    scope: Type.Array(orNull(text)),
    isForced: flag,
  }),
  Type.Object({ kind: Type.Literal('settings'), wanted: WantedSite, name: orNull(text) }),
  /** For a node on which no daemon runs. */
  Type.Object({ kind: Type.Literal('config'), text }),
  /** Lets `geo booth sync` or pcs copy booth.conf to nodes that run no `geo host serve`. */
  Type.Object({ kind: Type.Literal('sync-nodes'), nodes: words }),
  Type.Object({ kind: Type.Literal('witness'), address: text, settings: Texts }),
  Type.Object({ kind: Type.Literal('command'), words }),
]);
export type Task = Static<typeof Task>;

export const AddressedTask = Type.Object({
  /** The node of a Pacemaker site; null: the host of the daemon. */
  node: orNull(text),
  task: Task,
});
export type AddressedTask = Static<typeof AddressedTask>;

const ServerSurvey = Type.Object({
  ticket: text,
  /** `geo postgres` has a record of it. */
  isKnown: flag,
  /** null: it has no data yet. */
  version: orNull(Type.Integer()),
  /** Why this host can have no server, and why it could not be the first primary. */
  fault: orNull(text),
  primaryFault: orNull(text),
  /** null: its folder is empty. `isCopy`: it is a standby or a backup. */
  data: orNull(Type.Object({ folder: text, system: text, isCopy: flag, hasClients: flag })),
  /** From postgresql.auto.conf. */
  settings: Texts,
  changes: Type.Record(text, orNull(text)),
  /** Settings of the file that need a restart, now or after the changes. */
  restarts: words,
});
export type ServerSurvey = Static<typeof ServerSurvey>;

const ClusterSurvey = Type.Object({
  found: FoundCluster,
  differences: Type.Array(Difference),
  interruptions: words,
  /** The new resources whose services run already. */
  runningOutside: words,
  stopsMs: Type.Record(text, Type.Number()),
});
export type ClusterSurvey = Static<typeof ClusterSurvey>;

const HostSurvey = Type.Object({
  /** Its name in Pacemaker; null: the member has one host. */
  node: orNull(text),
  otherNodes: words,
  config: text,
  memberName: orNull(text),
  settings: Texts,
  ownSettings: words,
  settingChanges: Texts,
  /** What the daemon needs in order to use the settings. */
  activation: Type.Enum(['none', 'reload', 'restart']),
  witness: orNull(Texts),
  servers: Type.Array(ServerSurvey),
  /** Only the host of a site's daemon surveys the cluster. */
  cluster: orNull(ClusterSurvey),
});
export type HostSurvey = Static<typeof HostSurvey>;

export const TaskAnswer = Type.Object({
  problems: Type.Array(
    Type.Object({
      code: text,
      severity: Type.Enum(['error', 'warning']),
      message: text,
      /** If `file` is absent, `line` refers to the ring file. */
      where: Type.Optional(
        Type.Object({ file: Type.Optional(text), line: Type.Optional(Type.Integer()) }),
      ),
    }),
  ),
  survey: Type.Optional(HostSurvey),
  trust: Type.Optional(Type.Unknown()),
});

export interface TaskOutcome {
  readonly problems: readonly Problem[];
  readonly survey?: HostSurvey;
  readonly trust?: unknown;
}
