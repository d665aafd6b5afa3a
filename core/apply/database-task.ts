/** What `geo apply` asks of the host of a PostgreSQL server. */
import * as Type from 'typebox';
import type { Static } from 'typebox';
import { orNull } from '../ring/report/or-null.ts';

const text = Type.String();
const common = { kind: Type.Literal('database'), ticket: text };
const given = Type.Optional(text);

export const DatabaseTask = Type.Union([
  Type.Object({ ...common, job: Type.Literal('primary'), pgdata: given, maxLag: given }),
  Type.Object({
    ...common,
    job: Type.Literal('standby'),
    pgdata: given,
    waldir: given,
    replacesData: Type.Boolean(),
  }),
  /** null removes a setting. */
  Type.Object({ ...common, job: Type.Literal('config'), changes: Type.Record(text, orNull(text)) }),
  Type.Object({ ...common, job: Type.Literal('restart') }),
]);
export type DatabaseTask = Static<typeof DatabaseTask>;

const option = (flag: string, value: string | undefined): readonly string[] =>
  value === undefined ? [] : [flag, value];

/** A member of release 0.6.0 knows the task only as a command line. */
export function wordsOf(task: DatabaseTask): string[] {
  const words = ['postgres', task.job, task.ticket];
  if ('pgdata' in task) words.push(...option('--pgdata', task.pgdata));
  if (task.job === 'primary' && task.maxLag !== undefined)
    words.push('--async', '--max-lag', task.maxLag);
  if (task.job === 'standby')
    words.push(
      ...option('--waldir', task.waldir),
      ...(task.replacesData ? ['--replace-data'] : []),
    );
  for (const [name, value] of Object.entries(task.job === 'config' ? task.changes : {}))
    words.push(`${name}=${value === null ? 'DEFAULT' : `'${value.replaceAll("'", "''")}'`}`);
  return words;
}
