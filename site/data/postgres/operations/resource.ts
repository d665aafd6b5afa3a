/** The resource with which the cluster of this site runs the server. */
import type { PostgresOffer } from '../../../../core/api/postgres-offer.ts';
import { databaseId } from '../apply/databases.ts';
import { forgetLosslessTimelines } from '../server/lossless-timelines.ts';
import { KILL_META } from '../../../../core/base/kill-target.ts';
import { err } from '../../../../core/base/problem.ts';
import { agentFacts } from '../../../../core/client/cluster/agent-catalog.ts';
import { openCluster, type CibSource } from '../../../../core/client/cluster/cib-source.ts';
import { cleanUp } from '../../../../core/client/cluster/clean-up.ts';
import { editCib, type Change } from '../../../../core/client/cluster/edit-cib.ts';
import { createTiedResource } from '../../../../core/client/cluster/tied-resource.ts';
import { troublesAfter } from '../../../../core/client/cluster/troubles-after.ts';
import { untilIdle } from '../../../../core/client/cluster/wait-until-idle.ts';
import { deleteResources } from '../../../../core/cluster/cib/edit/delete-resource.ts';
import { findResource } from '../../../../core/cluster/cib/edit/document.ts';
import { disableResources, enableResources } from '../../../../core/cluster/cib/edit/meta.ts';
import { updateResource } from '../../../../core/cluster/cib/edit/update-resource.ts';
import { attribute, descendantsNamed } from '../../../../core/cluster/xml/element.ts';
import { onlyOnThisNode } from '../../any-kind/own-site.ts';
import { must } from './database.ts';
import type { FoundServer } from './find-server.ts';
import type { HostStep, LocalDatabase } from './host-steps.ts';
import { logOf } from './starter.ts';

const AGENT = { standard: 'ocf', provider: 'geobooth', type: 'postgres' } as const;
const RETRY_META = 'failure-timeout';
const SETTLE_MS = 300_000;

export const resourceId = ({ ticket }: LocalDatabase): string => databaseId(ticket);

const cloneId = (database: LocalDatabase): string => `${resourceId(database)}-clone`;

const readCluster = async ({ context }: LocalDatabase): Promise<CibSource> =>
  must(await openCluster(context.here()));

/** Returns the CIB before the change. */
const edit = async ({ context }: LocalDatabase, change: Change): Promise<CibSource> =>
  must(await editCib(() => openCluster(context.here()), change)).source;

export const hasResource = async (database: LocalDatabase): Promise<boolean> =>
  findResource((await readCluster(database)).root, resourceId(database)) !== null;

/** It is created disabled, and in one write with its constraints. */
export async function createResource(
  database: LocalDatabase,
  server: FoundServer,
  offer: PostgresOffer,
): Promise<void> {
  const { ticket, context } = database;
  const { pgdata, bindir, config } = server;
  forgetLosslessTimelines(server);
  const values = {
    ticket,
    ring: context.here().configPath,
    pgdata,
    bindir,
    config,
    port: String(offer.port),
    log: logOf(server),
    keep_wal: offer.keepWal,
    ...(offer.maxLag === undefined ? {} : { max_lag: offer.maxLag }),
    ...(offer.distantLag === undefined ? {} : { distant_lag: offer.distantLag }),
  };
  const meta = new Map([['clone-max', '1']]);
  const create = createTiedResource(
    {
      id: resourceId(database),
      agent: agentFacts(AGENT),
      parameters: new Map(Object.entries(values)),
      operations: [],
      meta: new Map(),
      place: { kind: 'clone', isPromotable: true, id: null, meta },
      isDisabled: true,
      onlyMonitor: false,
    },
    ticket,
    false,
  );
  await edit(database, (root, isPacemaker) => {
    const created = create(root, isPacemaker);
    const adapt = isPacemaker ? onlyOnThisNode(cloneId(database)) : allowSlowStops(database);
    const adapted = created.ok ? adapt(created.value.root, isPacemaker) : created;
    return adapted.ok && isPacemaker ? retryFailures(database)(adapted.value.root, true) : adapted;
  });
}

const withOptions =
  (meta: Readonly<Record<string, string>>, timeouts: Readonly<Record<string, string>> = {}) =>
  (database: LocalDatabase): Change =>
  (root) =>
    updateResource(
      root,
      {
        id: resourceId(database),
        agent: agentFacts(AGENT),
        parameters: new Map(),
        operations: Object.entries(timeouts).map(([name, timeout]) => ({
          name,
          options: new Map([['timeout', timeout]]),
        })),
        meta: new Map(Object.entries(meta)),
      },
      false,
    );

/** At an embedded site, the kill at the deadline bounds a failover, so a planned stop can take the time that a large server needs. */
const allowSlowStops = withOptions(
  { [KILL_META]: 'true' },
  { demote: '240s', stop: '240s', promote: '3600s' },
);

/** Without this, Pacemaker never repeats a failed start. An embedded site does so by itself, with growing pauses. */
const retryFailures = withOptions({ [RETRY_META]: '60s' });

/** For a resource that an earlier release has created. An operator's own choice stays. */
export async function upgradeSteps(database: LocalDatabase): Promise<readonly HostStep[]> {
  const { root, isPacemaker = false } = await readCluster(database);
  const own = descendantsNamed(root, 'clone').filter(
    (one) => attribute(one, 'id') === cloneId(database),
  );
  const [name, change, what] = isPacemaker
    ? [RETRY_META, retryFailures, 'let Pacemaker repeat a failed start after a minute']
    : [KILL_META, allowSlowStops, 'allow slow planned stops, and a kill at the deadline'];
  const hasChosen = own
    .flatMap((one) => descendantsNamed(one, 'nvpair'))
    .some((pair) => attribute(pair, 'name') === name);
  return hasChosen
    ? []
    : [{ what, run: async () => void (await edit(database, change(database))) }];
}

async function switchResource(
  database: LocalDatabase,
  isStart: boolean,
  signal: AbortSignal,
): Promise<void> {
  const words = [cloneId(database)];
  const source = await edit(database, (root) =>
    (isStart ? enableResources : disableResources)(root, words),
  );
  const { waitFor } = database.context;
  const unsettled = await untilIdle(source, { timeoutMs: SETTLE_MS, waitFor, signal });
  must(unsettled.length > 0 ? err(unsettled) : await troublesAfter({ source, words, isStart }));
}

/** The cluster forgets its failures, and starts it again unless it is disabled. */
export async function cleanUpResource(database: LocalDatabase): Promise<void> {
  const names = [resourceId(database)];
  must(await cleanUp(await readCluster(database), { names, resources: names }));
}

export async function startResource(database: LocalDatabase, signal: AbortSignal): Promise<void> {
  await cleanUpResource(database);
  await switchResource(database, true, signal);
}

export async function stopResource(database: LocalDatabase, signal: AbortSignal): Promise<void> {
  if (await hasResource(database)) await switchResource(database, false, signal);
}

export async function deleteResource(database: LocalDatabase, signal: AbortSignal): Promise<void> {
  await stopResource(database, signal);
  if (await hasResource(database))
    await edit(database, (root) => deleteResources(root, [cloneId(database)]));
}
