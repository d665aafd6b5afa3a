/** What `geo apply` asks of a host, and what the host answers. The daemon only passes both on. */
import * as Type from 'typebox';
import type { Static } from 'typebox';
import type { Problem } from '../base/problem.ts';
import { orNull } from '../ring/report/or-null.ts';
import { dataFields, FoundCluster, Difference, Lists, WantedSite, Texts } from './model.ts';

const [text, flag] = [Type.String(), Type.Boolean()];
const words = Type.Array(text);

const ChangeTask = Type.Object({
  kind: Type.Literal('change'),
  wanted: WantedSite,
  /** The tickets whose resources are changed. null means the properties of the cluster. */
  scope: Type.Array(orNull(text)),
  /** The `definitionDigest` of the scope when the step was planned; null: any. */
  expected: orNull(text),
  isForced: flag,
  /** By resource: the tickets that it needs besides its own, because another site may still run it for them. */
  formerTickets: Lists,
  /** By ticket: the sites that have an older definition. */
  skippedSites: Lists,
  /** When the run began. */
  epochMs: Type.Number(),
});
export type ChangeTask = Static<typeof ChangeTask>;

/** Only the kind of data knows its jobs, and their fields. */
const DataTask = Type.Object({
  kind: Type.Literal('database'),
  dataKind: dataFields.kind,
  ticket: text,
  job: text,
});
export type DataTask = Static<typeof DataTask>;

const SecureDataTask = Type.Object({
  kind: Type.Literal('secure-data'),
  ticket: text,
  job: Type.Enum(['secure', 'renewSecrets']),
});
export type SecureDataTask = Static<typeof SecureDataTask>;

const Task = Type.Union([
  /** Changes nothing. */
  Type.Object({
    kind: Type.Literal('survey'),
    wanted: WantedSite,
    checksTrust: Type.Optional(flag),
  }),
  /** Has the host exchange tokens with the members that it has missed when it joined. */
  Type.Object({ kind: Type.Literal('complete-trust') }),
  /** Asks for the tokens that the host has for other members. */
  Type.Object({ kind: Type.Literal('trust') }),
  ChangeTask,
  DataTask,
  SecureDataTask,
  /** Copies booth.conf and the key to the other nodes of the site. */
  Type.Object({ kind: Type.Literal('copy-to-nodes') }),
  /** Begins or ends the standby of the site. */
  Type.Object({ kind: Type.Literal('standby'), isOn: flag }),
  /** Deletes the state of tickets that booth.conf no longer has. */
  Type.Object({ kind: Type.Literal('forget-tickets') }),
  /** Release 0.6.0 sends and understands these in place of `change`. */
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
  /** Only for members and callers of release 0.6.0. */
  Type.Object({ kind: Type.Literal('command'), words }),
]);
export type Task = Static<typeof Task>;
export type OlderClusterTask = Extract<Task, { kind: 'prune' | 'configure' }>;

export const AddressedTask = Type.Object({
  /** The node of a Pacemaker site; null: the host of the daemon. */
  node: orNull(text),
  task: Task,
});
export type AddressedTask = Static<typeof AddressedTask>;

const DataSurvey = Type.Object({
  ...dataFields,
  /** The data is set up on this host. */
  isKnown: flag,
  /** What the sites should agree on. */
  settings: Texts,
});
export type DataSurvey = Static<typeof DataSurvey>;

const ClusterSurvey = Type.Object({
  found: FoundCluster,
  differences: Type.Array(Difference),
  interruptions: words,
  /** The new resources whose services run already. */
  runningOutside: words,
  stopsMs: Type.Record(text, Type.Number()),
  /** What earlier runs and operators have left in the cluster. Absent: the site runs release 0.6.0. */
  notes: Type.Optional(
    Type.Object({
      formerTickets: Lists,
      skippedSites: Lists,
      hasTemporaryStops: flag,
      ticketsInStandby: words,
    }),
  ),
});
export type ClusterSurvey = Static<typeof ClusterSurvey>;

const HostSurvey = Type.Object({
  /** Absent: it runs release 0.6.0, which knows some tasks only as command lines. */
  hasTypedTasks: Type.Optional(flag),
  /** Absent: its release is older than 0.13.0. */
  knowsLocations: Type.Optional(flag),
  /** The members with which it has yet to exchange tokens. Only present if the task has asked for them. */
  missingTrust: Type.Optional(words),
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
  servers: Type.Array(DataSurvey),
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
