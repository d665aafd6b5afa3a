/** Lists the differences of this host, and lets an operator accept them. */
import { routes } from '../../../../core/api/routes.ts';
import { memberAt, type OperationContext } from '../../../../core/operations/context.ts';
import {
  differencesOfPrimary,
  differencesOfStandby,
  withInstalled,
  type HostDifference,
} from '../decide/host-differences.ts';
import { CHECKING } from '../decide/host.ts';
import { inheritedBy } from '../server/environment.ts';
import { PostgresFailure } from '../server/failure.ts';
import { readAccepted, readHostRecord, writeAccepted } from '../server/host-files.ts';
import { findInstalled } from '../server/host-probe.ts';
import { waitFor, type Server } from '../server/server.ts';
import type { Database } from './database.ts';
import { findServer } from './find-server.ts';
import {
  hostOperation,
  type HostOperation,
  type HostStep,
  type HostWork,
  type LocalDatabase,
} from './host-steps.ts';

/** The messages that status shows for the server of this site; null: the daemon does not answer. */
async function ownFindings({ context, ticket, self }: Database): Promise<readonly string[] | null> {
  const ring = await memberAt(context, self).request(routes.readiness, {});
  if (!ring.ok) return null;
  return ring.value.findings
    .filter((one) => one.ticket === ticket && one.member === self)
    .filter(({ state }) => /^database-(?:differs|starting)$/.test(state))
    .map(({ message }) => message.replace(`${ticket}: `, ''));
}

/** As the keeper has last stored them, including the accepted ones and those that would apply after a restart. */
export async function storedDifferences(
  server: Server,
  isPrimary: boolean,
): Promise<readonly HostDifference[]> {
  const record = readHostRecord(server);
  const installed = await findInstalled(server, { inherited: inheritedBy(server) });
  const all = [
    ...differencesOfStandby(record),
    ...differencesOfStandby(withInstalled(record, installed)),
    ...(isPrimary ? differencesOfPrimary(record) : []),
  ];
  return [...new Map(all.map((one) => [one.id, one])).values()];
}

export interface AcceptOptions {
  readonly ticket: string;
  /** Empty: nothing is changed, and the differences are listed. */
  readonly ids: readonly string[];
  readonly isUndo: boolean;
}

export const acceptDifferences = (
  context: OperationContext,
  options: AcceptOptions,
): HostOperation =>
  hostOperation(context, { name: 'accept', ticket: options.ticket }, (database) =>
    acceptWork(database, options),
  );

/** A keeper reads the file in each step. */
const NOTICE_MS = 8000;

async function acceptWork(
  database: LocalDatabase,
  { ids, isUndo }: AcceptOptions,
): Promise<HostWork> {
  const { record, ticket, copies, self } = database;
  if (record === null)
    throw new PostgresFailure(
      `this host has no PostgreSQL server for ticket "${ticket}"; run the command on the host that has the difference`,
      'postgres-wrong-site',
    );
  const server = await findServer(record.pgdata, null);
  const accepted = readAccepted(server);
  const present = await storedDifferences(server, copies.holder === self);
  if (ids.length === 0) return { steps: [], results: listOf(server, present, accepted) };
  const known = new Map([...accepted, ...present.map(({ id, problem }) => [id, problem] as const)]);
  const unknown = ids.find((id) => !known.has(id));
  if (unknown !== undefined)
    throw new PostgresFailure(
      `this host has no difference "${unknown}"; run the command on the host that status names, or list the differences: geo postgres accept ${ticket}`,
    );
  const change = (id: string, isAccepted: boolean): void => {
    const next = new Map(readAccepted(server));
    if (isAccepted) next.set(id, known.get(id) ?? '');
    else next.delete(id);
    writeAccepted(server, next);
  };
  const isNoticed = async (id: string): Promise<boolean> =>
    !present.some((one) => one.id === id) ||
    ((await ownFindings(database)) ?? []).some((text) => text.includes(id)) === isUndo;
  const steps = [...new Set(ids)]
    .filter((id) => accepted.has(id) === isUndo)
    .map((id): HostStep => ({
      what: `${isUndo ? 'stop accepting' : 'accept'} that ${known.get(id) ?? ''}`,
      run: async (signal) => {
        change(id, !isUndo);
        await waitFor(() => isNoticed(id), NOTICE_MS, 250, signal);
      },
      undo: () => change(id, isUndo),
    }));
  const result = isUndo
    ? `not accepted on this host: ${ids.join(', ')}`
    : `accepted on this host; to undo that: geo postgres accept ${ticket} ${ids.join(' ')} --undo`;
  return { steps, results: [result] };
}

function listOf(
  server: Server,
  present: readonly HostDifference[],
  accepted: ReadonlyMap<string, string>,
): readonly string[] {
  const lines = [
    ...present.map(({ id, problem, remedy }) =>
      accepted.has(id) ? `${id}  accepted: ${problem}` : `${id}  ${problem}; ${remedy}`,
    ),
    ...[...accepted]
      .filter(([id]) => !present.some((one) => one.id === id))
      .map(([id, problem]) => `${id}  accepted, and no longer found: ${problem}`),
  ];
  if (readHostRecord(server).own === null)
    return [...lines, 'the keeper has not checked this host yet'];
  return lines.length > 0 ? lines : ['the last check of this host has found no difference'];
}

const FIRST_CHECK_MS = 60_000;

/** The keeper does the comparison, so the setup shows what status will show. */
export const comparisonStep = (database: LocalDatabase, server: Server): HostStep => ({
  what: 'compare this host with that of the primary',
  run: async (signal) => {
    const stored = (): readonly HostDifference[] => differencesOfStandby(readHostRecord(server));
    const hasEnded = async (): Promise<boolean> =>
      readHostRecord(server).own !== null &&
      (await ownFindings(database))?.some((text) => text.includes(CHECKING)) === false;
    if (!(await waitFor(hasEnded, FIRST_CHECK_MS, 250, signal)))
      return database.warn(`${CHECKING}; see "geo status ${database.ticket}"`);
    const accepted = readAccepted(server);
    for (const { effect, problem, remedy } of stored().filter(({ id }) => !accepted.has(id)))
      database.warn(`${effect === 'doubt' ? '' : 'this site is not ready: '}${problem}; ${remedy}`);
  },
});
