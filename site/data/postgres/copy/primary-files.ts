/** Lists the files of the primary, to find out beforehand whether a rewind or a copy can succeed. */
import { connectToSite, using, type SiteLogin } from '../server/connection.ts';
import { PostgresFailure, reasonOf } from '../server/failure.ts';
import type { Server } from '../server/server.ts';

export interface PrimaryFile {
  /** From the data directory. The small files of each place, except sockets, are summed up under its name. */
  readonly path: string;
  /** `pg_wal`, `pg_tblspc/OID`, or empty for the rest. */
  readonly place: string;
  readonly bytes: number;
}

const LIST_MS = 300_000;

const OTHER_VERSIONS = `path ~ '^pg_tblspc/\\d+/[^/]+$' and path !~ ('/PG_' || current_setting('server_version_num')::int / 10000 || '_')`;

const SOCKET = String.raw`(^|/)\.s\.PGSQL\.\d+$`;

export const isSocket = ({ path }: PrimaryFile): boolean => new RegExp(SOCKET).test(path);

/** What each program leaves out. pg_basebackup also skips links, which SQL cannot recognise, so `data` has only PostgreSQL's folders. */
const SKIPPED = {
  rewind: 'false',
  copy: OTHER_VERSIONS,
  data: `${OTHER_VERSIONS} or path !~ '^(base|global|pg_(tblspc|xact|multixact|commit_ts))(/|$)'`,
} as const;

/** The server names the first file or folder that it cannot open. A copy has only the empty forks of unlogged tables. */
const queryFor = (
  scope: keyof typeof SKIPPED,
): string => `with recursive files (path, size, isdir) as (
  select '.', 0::bigint, true
  union all select * from (select path, stat.size, stat.isdir from (select * from files where isdir) parent (folder), pg_ls_dir(folder, true, false) name,
    concat(nullif(folder || '/', './'), name) path, pg_stat_file(path, true) stat) entry where not (${SKIPPED[scope]})
), listed as (
  select path, size, coalesce(substring(path, '^(pg_wal|pg_tblspc/\\d+)/'), '') place,
    bool_or(path ~ '/\\d+_init$') over (partition by regexp_replace(path, '(/\\d+)[._][^/]*$', '\\1')) unlogged
  from files where not isdir and path !~ '(^|/)pgsql_tmp'
) select case when size < 1048576 and path !~ '${SOCKET}' then place else path end, place, sum(size),
  count(case when path !~ '${SOCKET}' then pg_read_binary_file(path, 0, 0, true) end)
from listed ${scope === 'rewind' ? '' : 'where not unlogged'} group by 1, 2`;

export async function listPrimaryFiles(
  server: Server & SiteLogin,
  host: string,
  scope: keyof typeof SKIPPED,
): Promise<readonly PrimaryFile[]> {
  const rows = await using(connectToSite({ ...server, queryMs: LIST_MS }, host), (connection) =>
    connection.rows(queryFor(scope)),
  ).catch((thrown: unknown) => {
    const why = reasonOf(thrown);
    const remedy = /^could not (?:open|stat)/.test(why)
      ? '; remove it from the data directory there, or give it to the owner of the server'
      : '';
    throw new PostgresFailure(`at the primary ${host}: ${why}${remedy}`);
  });
  return rows.map(([path = '', place = '', bytes]) => ({ path, place, bytes: Number(bytes) }));
}
