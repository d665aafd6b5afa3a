/** Changes the list of the PgBouncer instances that hold the clients during a move. */
import { isIPv6 } from 'node:net';
import { isDeepStrictEqual } from 'node:util';
import {
  isLoopbackHost,
  poolerName,
  type Pooler,
  type PoolerRecord,
} from '../documents/poolers.ts';
import { withPort } from '../../../../core/base/address.ts';
import { warning, type Problem } from '../../../../core/base/problem.ts';
import { PostgresFailure } from '../server/failure.ts';
import type { Operation } from '../../../../core/operations/runner.ts';
import { databaseOperation } from './database.ts';
import type { Keepers, OpenKeepers } from './keepers.ts';
import { planPoolers, type PoolerOrder, type PoolerSurvey } from './plan-keeper-orders.ts';

const USUAL_PORT = 6432;
const SPREAD_MS = 5000;

export const poolerFailure = (message: string): PostgresFailure =>
  new PostgresFailure(message, 'postgres-pooler');

export function placeOfPooler(word = ''): Pick<Pooler, 'host' | 'port'> {
  const [, bracketed, plain, folder, port = USUAL_PORT] =
    /^(?:\[([\da-f:.]+)\]|([\w.-]+)|(\/[^:]*))(?::(\d{1,5}))?$/i.exec(
      isIPv6(word) ? `[${word}]` : word,
    ) ?? [];
  const host = (bracketed ?? plain)?.toLowerCase() ?? folder;
  if (host === undefined || Number(port) < 1 || Number(port) > 65_535)
    throw poolerFailure(
      `name the PgBouncer as HOST or HOST:PORT after the ticket, or by the folder of its socket, found "${word}"`,
    );
  return { host, port: Number(port) };
}

export async function poolersAt({ note }: Keepers, site: string): Promise<PoolerRecord> {
  const { poolers } = await note(site, true);
  if (poolers === undefined)
    throw poolerFailure(
      `the keeper at ${site} is from a release before 0.5.0; upgrade that site first`,
    );
  return poolers;
}

/** Throws if one of the `needed` sites does not answer. */
async function listsOfAnsweringSites(
  keepers: Keepers,
  needed: readonly string[],
): Promise<readonly { readonly site: string; readonly version: number }[]> {
  const lists = keepers.sites.map(({ site }) =>
    poolersAt(keepers, site).then(
      ({ version }) => ({ site, version }),
      (thrown: unknown) => {
        if (needed.includes(site)) throw thrown;
        return null;
      },
    ),
  );
  return (await Promise.all(lists)).filter((one) => one !== null);
}

type PoolerOperation = Operation<Keepers & PoolerSurvey, PoolerOrder>;

/** Other sites may be down if the holder answers. Without a holder, any of them may be the only one that has the newest list. */
export const addPooler = (open: OpenKeepers, given: Omit<Pooler, 'site'>): PoolerOperation =>
  databaseOperation({
    name: 'pooler add',
    survey: async (): Promise<Keepers & PoolerSurvey> => {
      const keepers = await open();
      const isLocal = given.include !== undefined || isLoopbackHost(given.host);
      const pooler = { ...given, ...(isLocal && { site: keepers.self }) };
      const { self, holder, sites } = keepers;
      const needed = holder === null ? sites.map(({ site }) => site) : [self, holder];
      const lists = await listsOfAnsweringSites(keepers, needed);
      if (pooler.tls !== undefined || pooler.host.startsWith('/'))
        await refuseOldSites(keepers, lists);
      // Any site may have to look after a pooler on another host.
      for (const { site } of lists)
        if ((pooler.site ?? site) === site)
          await keepers.order(site, { kind: 'check-pooler', pooler });
      return { ...keepers, pooler, versions: lists.map(({ version }) => version) };
    },
    plan: (survey) => planPoolers(survey, 'add'),
    perform: changeList,
  });

async function refuseOldSites(
  keepers: Keepers,
  sites: readonly { readonly site: string }[],
): Promise<void> {
  for (const { site } of sites)
    if ((await keepers.note(site, true)).access === undefined)
      throw poolerFailure(
        `the keeper at ${site} is from a release before 0.9.0, which knows neither sockets nor certificates; upgrade that site first`,
      );
}

/** For a pooler that an earlier release has added. Throws if its console or its route fails the checks of a new one. */
export async function requireScram(keepers: Keepers, former: Pooler): Promise<readonly Problem[]> {
  const kept = { ...former };
  // The keeper reads the included file again.
  delete kept.listed;
  const [pooler, site] = [{ ...kept, login: 'scram' } as const, former.site ?? keepers.self];
  const lists = await listsOfAnsweringSites(keepers, [site]);
  const expectedVersion = Math.max(...lists.map(({ version }) => version));
  return changeList({ site, task: { kind: 'add-pooler', pooler, expectedVersion } }, keepers);
}

/** `place.site`: for a loopback address; the default is this site. Other sites may be down. */
export const removePooler = (
  open: OpenKeepers,
  place: Pick<Pooler, 'host' | 'port' | 'site'>,
): PoolerOperation =>
  databaseOperation({
    name: 'pooler remove',
    survey: async (): Promise<Keepers & PoolerSurvey> => {
      const keepers = await open();
      const { ticket, self } = keepers;
      const name = poolerName({ site: self, ...place });
      const own = await poolersAt(keepers, self);
      const pooler = own.poolers.find((one) => poolerName(one) === name);
      if (pooler === undefined)
        throw poolerFailure(
          `ticket "${ticket}" has no PgBouncer ${name}; see "geo postgres pooler list ${ticket}"`,
        );
      const lists = await listsOfAnsweringSites(keepers, [self]);
      return { ...keepers, pooler, versions: lists.map(({ version }) => version) };
    },
    plan: (survey) => planPoolers(survey, 'remove'),
    perform: changeList,
  });

async function changeList(
  { site: self, task }: PoolerOrder,
  keepers: Keepers,
): Promise<readonly Problem[]> {
  const { remark } = await keepers.order(self, task);
  const remarks = remark === undefined ? [] : [remark];
  for (const { site } of keepers.sites) {
    const agrees = (): Promise<boolean> =>
      Promise.all([poolersAt(keepers, site), poolersAt(keepers, self)]).then(
        ([theirs, ours]) => isDeepStrictEqual(theirs.poolers, ours.poolers),
        () => false,
      );
    if (!(await keepers.until(agrees, SPREAD_MS)))
      remarks.push(`the keeper at ${site} does not answer; it gets the change when it is back`);
  }
  const found = (await poolersAt(keepers, self)).poolers.find(
    (one) => poolerName(one) === poolerName(task.pooler),
  );
  // The commands of releases before 0.7.0 do not lock the ring.
  if (
    !isDeepStrictEqual(found, task.kind === 'add-pooler' ? { ...found, ...task.pooler } : undefined)
  )
    throw poolerFailure(
      'another command has changed the poolers at the same time; run this one again',
    );
  return remarks.map((message) => warning('postgres-caution', message));
}

/** Without the keeper of this site, nobody would redirect or resume the poolers on its host. */
export async function refuseWithOwnPoolers(keepers: Keepers): Promise<void> {
  const record = await poolersAt(keepers, keepers.self).catch(() => null);
  const own = record?.poolers.find(({ site }) => site === keepers.self);
  if (own !== undefined)
    throw poolerFailure(
      `PgBouncer ${poolerName(own)} depends on this site; if you will set the site up again, add --keep-poolers; if not, first run at a site whose server runs: geo postgres pooler remove ${keepers.ticket} ${withPort(own.host, own.port)} ${keepers.self}`,
    );
}
