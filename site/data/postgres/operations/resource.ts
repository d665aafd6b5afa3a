/** The resource with which the cluster of this site runs the server. */
import * as Type from 'typebox';
import type { Static } from 'typebox';
import type { PostgresOffer } from '../../../../core/api/postgres-offer.ts';
import { databaseId } from '../apply/databases.ts';
import { forgetLosslessTimelines } from '../server/lossless-timelines.ts';
import { filterValues } from '../../../../core/apply/parts.ts';
import { KILL_META } from '../../../../core/base/kill-target.ts';
import { err, ok } from '../../../../core/base/problem.ts';
import { agentFacts } from '../../../../core/client/cluster/agent-catalog.ts';
import { openCluster, type CibSource } from '../../../../core/client/cluster/cib-source.ts';
import { cleanUp } from '../../../../core/client/cluster/clean-up.ts';
import { editCib, type Change } from '../../../../core/client/cluster/edit-cib.ts';
import { createTiedResource } from '../../../../core/client/cluster/tied-resource.ts';
import { troublesAfter } from '../../../../core/client/cluster/troubles-after.ts';
import { untilIdle } from '../../../../core/client/cluster/wait-until-idle.ts';
import { deleteResources } from '../../../../core/cluster/cib/edit/delete-resource.ts';
import { findResource, idOf, withoutChildren } from '../../../../core/cluster/cib/edit/document.ts';
import { disableResources, enableResources } from '../../../../core/cluster/cib/edit/meta.ts';
import { updateResource } from '../../../../core/cluster/cib/edit/update-resource.ts';
import { pairsIn } from '../../../../core/cluster/cib/edit/name-values.ts';
import { putBack, setAside } from '../../../../core/cluster/cib/edit/set-aside.ts';
import {
  attribute,
  childElements,
  descendantsNamed,
  writeXml,
} from '../../../../core/cluster/xml/element.ts';
import { readXml } from '../../../../core/cluster/xml/read.ts';
import { onlyOnThisNode } from '../../any-kind/own-site.ts';
import { must } from './database.ts';
import type { FoundServer } from './find-server.ts';
import type { HostStep, LocalDatabase } from './host-steps.ts';
import { logOf } from './starter.ts';

type Texts = Readonly<Record<string, string>>;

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

export const KeptResource = Type.Object({
  /** Without those that describe the installation. */
  parameters: Type.Record(Type.String(), Type.String()),
  isPacemaker: Type.Boolean(),
  /** The clone and its constraints; absent: the resource was deleted before the release. */
  xml: Type.Optional(Type.String()),
});
export type KeptResource = Static<typeof KeptResource>;

export type Lag = Pick<PostgresOffer, 'maxLag' | 'distantLag'>;

export const lagOf = ({
  parameters: { max_lag: maxLag, distant_lag: distantLag },
}: KeptResource): Lag => ({
  ...(maxLag && { maxLag }),
  ...(distantLag && { distantLag }),
});

const withoutLag = (kept?: KeptResource): Texts =>
  filterValues(kept?.parameters ?? {}, (_, name) => !name.endsWith('_lag'));

export async function keptResource(
  database: LocalDatabase,
  server: FoundServer,
): Promise<KeptResource> {
  const { root, isPacemaker = false } = await readCluster(database);
  const [found, aside] = [
    findResource(root, resourceId(database)),
    setAside(root, cloneId(database)),
  ];
  const { maxLag = '', distantLag = '' } = database.record?.offer ?? {};
  if (found === null || aside === null)
    return { parameters: { max_lag: maxLag, distant_lag: distantLag }, isPacemaker };
  const own = pairsIn(found.element, 'instance_attributes').filter(([name, value]) =>
    name === 'log'
      ? value !== logOf(server)
      : /^(?:max_lag|distant_lag|keep_wal|address)$/.test(name),
  );
  return { parameters: Object.fromEntries(own), isPacemaker, xml: writeXml(aside) };
}

/** `hasLag`: the resource gets the kept kind of replication. */
export function keptTexts(kept: KeptResource, hasLag: boolean): readonly string[] {
  const { maxLag: lag, distantLag } = lagOf(kept);
  const replication = lag
    ? `asynchronous replication with max-lag ${lag}`
    : `replication ${distantLag ? `nearby with max-lag ${distantLag}` : 'everywhere'}`;
  return [
    ...(hasLag ? [replication] : []),
    ...Object.entries(withoutLag(kept)).map((pair) => pair.join('=')),
    ...(kept.xml === undefined
      ? []
      : ['the operations, meta attributes and constraints of the resource']),
  ];
}

/** The timeouts and constraints of one kind of cluster do not suit the other kind. */
const asKept =
  (database: LocalDatabase, parameters: Texts, kept?: KeptResource): Change =>
  (root, isPacemaker) => {
    if (kept?.xml === undefined || kept.isPacemaker !== (isPacemaker === true))
      return ok({ root, warnings: [] });
    const aside = must(readXml(kept.xml));
    // `geo apply` has planned to create its own constraints, and would find its plan outdated.
    const planned = childElements(aside).filter(
      (one) => database.isFromFile === true && idOf(one).startsWith('apply-'),
    );
    const restored = putBack(root, withoutChildren(aside, planned));
    const updated = withOptions({}, {}, { max_lag: '', distant_lag: '', ...parameters })(database)(
      restored,
      isPacemaker,
    );
    return updated.ok ? disableResources(updated.value.root, [cloneId(database)]) : updated;
  };

/** It is created disabled, and in one write with its constraints. `offer` decides the lag. */
export async function createResource(
  database: LocalDatabase,
  server: FoundServer,
  offer: PostgresOffer,
  kept?: KeptResource,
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
    ...withoutLag(kept),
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
  await edit(database, (root, isPacemaker) =>
    [
      ...(isPacemaker
        ? [onlyOnThisNode(cloneId(database)), retryFailures(database)]
        : [allowSlowStops(database)]),
      asKept(database, values, kept),
    ].reduce(
      (last, change) => (last.ok ? change(last.value.root, isPacemaker) : last),
      create(root, isPacemaker),
    ),
  );
}

const withOptions =
  (meta: Texts, timeouts: Texts = {}, parameters: Texts = {}) =>
  (database: LocalDatabase): Change =>
  (root) =>
    updateResource(
      root,
      {
        id: resourceId(database),
        agent: agentFacts(AGENT),
        parameters: new Map(Object.entries(parameters)),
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
