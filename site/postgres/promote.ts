/** Promotes the standby to a timeline that no other copy has, with commits that wait for every site that is current. */
import { join } from 'node:path';
import { writeAsOwner } from '../../core/host/postgres/owner.ts';
import { alterSettings } from '../../core/host/postgres/replication-settings.ts';
import { PostgresFailure, postmasterOf, sql, waitFor } from '../../core/host/postgres/server.ts';
import { forgetCrash } from './crashed-primary.ts';
import type { Resource } from './resource.ts';
import { linkToRing } from './ring-link.ts';
import { standbyName, waitingFor } from './standby-rules.ts';
import { startServer, walFiles, walFolder } from './start-server.ts';
import { historyFile, newestTimeline } from './timelines.ts';

const DISCONNECT_MS = 10_000;
/** Without a quorum, the next numbers are left to the other sites, which may promote their copies without knowing of this one. */
const PROVISIONAL_STEP = 32;

export async function promoteServer(resource: Resource, limitMs: number): Promise<void> {
  await startServer(resource, limitMs);
  await waitFor(() => postmasterOf(resource)?.isReady !== false, limitMs);
  forgetCrash(resource);
  const ring = linkToRing(resource);
  const [seen] = await Promise.all([ring.read(), disconnect(resource)]);
  const newest = newestTimeline(walFiles(resource));
  const timeline =
    Math.max(newest, seen.generation) + (seen.isProvisional === true ? PROVISIONAL_STEP : 1);
  // A quorum stores the whole record with this, so the marks that were read are confirmed too.
  await ring.change({ kind: 'generation', value: timeline }, seen);
  // PostgreSQL takes the first number that has no history file. Two copies with the same number could not be told apart.
  for (let taken = newest + 1; taken < timeline; taken += 1)
    writeAsOwner(
      resource.owner,
      join(walFolder(resource), historyFile(taken)),
      '# reserved by another site\n',
    );
  const current = seen.sites.filter(({ isSelf, isBehind }) => !isSelf && !isBehind);
  const names =
    resource.maxLagBytes === null
      ? current.map(({ address }) => standbyName(address, timeline))
      : [];
  await alterSettings(resource, { synchronous_standby_names: waitingFor(names) });
  const promoted = await sql(
    resource,
    `select pg_promote(true, ${String(Math.ceil(limitMs / 1000))}); select left(pg_walfile_name(pg_current_wal_lsn()), 8);`,
    { timeoutMs: null },
  );
  if (promoted !== `t\n${historyFile(timeline).slice(0, 8)}`)
    throw new PostgresFailure(
      `the server was not promoted to timeline ${String(timeline)}; see ${resource.log}`,
    );
}

/** While it is connected, the standby could still learn of another timeline. */
async function disconnect(resource: Resource): Promise<void> {
  await alterSettings(resource, { primary_conninfo: '' });
  const isAlone = async (): Promise<boolean> =>
    (await sql(resource, 'select count(*) from pg_stat_wal_receiver')) === '0';
  if (!(await waitFor(isAlone, DISCONNECT_MS)))
    throw new PostgresFailure('the standby does not disconnect from its former primary');
}
