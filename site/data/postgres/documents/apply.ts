/** What `geo apply` asks of the host of a PostgreSQL server, and what the host answers. */
import * as Type from 'typebox';
import type { Static } from 'typebox';
import { dataFields, Texts, WantedData } from '../../../../core/apply/model.ts';
import { orNull } from '../../../../core/ring/report/or-null.ts';
import { AccessWish } from './access.ts';
import { DatabaseOptions } from './notes.ts';

const [text, flag] = [Type.String(), Type.Boolean()];
const words = Type.Array(text);

export const WantedDatabase = Type.Object({
  ...WantedData.properties,
  pgdata: orNull(text),
  waldir: orNull(text),
  node: orNull(text),
  access: Type.Optional(AccessWish),
  options: Type.Optional(DatabaseOptions),
});
export type WantedDatabase = Static<typeof WantedDatabase>;

export const ServerSurvey = Type.Object({
  ...dataFields,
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
  /** What its policy has; null: it has none. Absent: the release of the host is older than 0.9.0. */
  access: Type.Optional(orNull(AccessWish)),
  /** Absent: the release of the host is older than 0.14.0. */
  options: Type.Optional(Type.Required(DatabaseOptions)),
});
export type ServerSurvey = Static<typeof ServerSurvey>;

const common = { kind: Type.Literal('database'), ticket: text };
const given = Type.Optional(text);

export const DatabaseTask = Type.Union([
  Type.Object({
    ...common,
    job: Type.Literal('primary'),
    pgdata: given,
    maxLag: given,
    distantLag: given,
    access: Type.Optional(AccessWish),
  }),
  Type.Object({ ...common, job: Type.Literal('secure'), access: AccessWish }),
  Type.Object({
    ...common,
    job: Type.Literal('standby'),
    pgdata: given,
    waldir: given,
    replacesData: Type.Boolean(),
  }),
  /** null removes a setting. */
  Type.Object({ ...common, job: Type.Literal('config'), changes: Type.Record(text, orNull(text)) }),
  Type.Object({
    ...common,
    job: Type.Literal('options'),
    options: DatabaseOptions,
    isForced: flag,
  }),
  Type.Object({ ...common, job: Type.Literal('restart') }),
]);
export type DatabaseTask = Static<typeof DatabaseTask>;

const option = (flag: string, value: string | undefined): readonly string[] =>
  value === undefined ? [] : [flag, value];

/** A member of release 0.6.0 knows the task only as a command line. */
export function wordsOf(task: DatabaseTask): string[] {
  const line = ['postgres', task.job, task.ticket];
  if ('pgdata' in task) line.push(...option('--pgdata', task.pgdata));
  if (task.job === 'primary' && task.maxLag !== undefined)
    line.push('--async', '--max-lag', task.maxLag);
  if (task.job === 'standby')
    line.push(...option('--waldir', task.waldir), ...(task.replacesData ? ['--replace-data'] : []));
  for (const [name, value] of Object.entries(task.job === 'config' ? task.changes : {}))
    line.push(`${name}=${value === null ? 'DEFAULT' : `'${value.replaceAll("'", "''")}'`}`);
  return line;
}
