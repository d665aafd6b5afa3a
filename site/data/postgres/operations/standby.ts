/** Lets the server of this host follow the holder of the ticket, with a new copy of its data, or with the one that is here. */
import { existsSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import type { KeeperNote } from '../documents/notes.ts';
import { keyringIn, type Keyring } from '../documents/secrets.ts';
import type { PostgresOffer } from '../../../../core/api/postgres-offer.ts';
import { routes } from '../../../../core/api/routes.ts';
import { readCopies } from '../../../../core/client/ask-copies.ts';
import { IGNORED_DELAY } from '../decide/host-needs.ts';
import { connectToSite, type SqlConnection, using } from '../server/connection.ts';
import { readControl } from '../server/control-file.ts';
import { readAsOwner, removeAsOwner, writeAsOwner } from '../../../../core/host/owned-files.ts';
import { PostgresFailure, reasonOf } from '../server/failure.ts';
import { type PostgresRecord, writeRecord } from '../server/record.ts';
import { AUTO_CONF, unusableMark, setOwnLines } from '../server/replication-settings.ts';
import {
  configured,
  hasFile,
  postmasterOf,
  RECOVERY_SIGNAL,
  runTool,
  STANDBY_SIGNAL,
  timelineFile,
  waitFor,
} from '../server/server.ts';
import { passwordSteps, writePassword } from './access.ts';
import { configurationStep } from './copy-configuration.ts';
import { copySteps, doubtAt, neighbourAt } from './copy-data.ts';
import { planCopy } from '../copy/plan-copy.ts';
import { contentOf, separateWalOf } from '../server/layout.ts';
import { type FoundServer, findServer } from './find-server.ts';
import { adoptLostAndFound } from '../server/folders.ts';
import { isCurrentAt, noteAt, orderTask, type KeeperAt } from './keepers.ts';
import {
  createResource,
  deleteResource,
  hasResource,
  resourceId,
  startResource,
  stopResource,
  upgradeSteps,
} from './resource.ts';
import {
  faultOfOwnData,
  hostOperation,
  type HostOperation,
  type HostStep,
  type HostWork,
  type LocalDatabase,
  type ServerChoice,
} from './host-steps.ts';
import { memberAt, type OperationContext } from '../../../../core/operations/context.ts';
import { must } from './database.ts';
import { forgetSteps, keptAtStandby, readKept } from './kept-options.ts';
import { handBack, starterOf, takeOver } from './starter.ts';
import { comparisonStep } from './accept.ts';
import type { StoredAccess } from '../documents/access.ts';
import { accessOfStandby, allowSites, askForAdmission, forgetSites } from './site-access.ts';
import { markCopyAt } from '../../../../core/operations/mark-copy.ts';

const CATCH_UP_MS = 600_000;
/** A standby that only waits for its next connection is current within this time, and needs no new copy. */
const RECONNECT_MS = 15_000;

export interface StandbyOptions extends ServerChoice {
  /** Data that is in the way is kept under another name, or deleted if it is dispensable and there is no room. */
  readonly replacesData: boolean;
  readonly waldir?: string | undefined;
  /** Gets what pg_basebackup prints. */
  readonly onProgress?: (text: string) => void;
}

export const setUpStandby = (context: OperationContext, options: StandbyOptions): HostOperation =>
  hostOperation(context, { ...options, name: 'standby' }, (database) =>
    standbyWork(database, options),
  );

async function standbyWork(database: LocalDatabase, options: StandbyOptions): Promise<HostWork> {
  const { ticket, self, copies, record } = database;
  const { holder } = copies;
  if (holder === null)
    throw new PostgresFailure(
      `no site holds ticket "${ticket}"; at the site that has the data, run: geo postgres primary ${ticket}`,
      'postgres-wrong-site',
    );
  if (holder === self)
    throw new PostgresFailure(
      `this site holds ticket "${ticket}", so its data is not replaced; run this command at another site`,
      'postgres-wrong-site',
    );
  const offer = await fetchOffer(database, holder);
  const server = await findServer(database.pgdata, offer.version);
  const isSetUp = record !== null && (await hasResource(database));
  const isCurrent = (): Promise<boolean> => isCurrentAt({ ...database, at: holder }, self);
  const isFollowing =
    isSetUp &&
    postmasterOf(server) !== null &&
    !existsSync(unusableMark(server)) &&
    (await waitFor(isCurrent, RECONNECT_MS, 250)) &&
    !(options.replacesData && (await faultOfOwnData(database)) !== null);
  const fetchAgain = async (): Promise<Keyring> => keyringIn(await fetchOffer(database, holder));
  const primary = { ...database, at: holder, secrets: { keyring: keyringIn(offer), fetchAgain } };
  const wanted = {
    offer,
    pgdata: server.pgdata,
    starter: record?.starter ?? starterOf(database, server),
  };
  const standby = { ...options, server, primary, record: wanted, isSetUp };
  const steps = isSetUp
    ? [...passwordSteps(server, offer.password), ...(await upgradeSteps(database))]
    : [];
  if (!isFollowing)
    steps.push(
      ...(await setUpSteps(database, standby)),
      {
        what: 'wait until the standby has caught up',
        run: (signal) => catchUp(database, isCurrent, signal),
        // A standby that is slow to catch up is not rolled back.
        commits: true,
      },
      ...(await slotSteps(database, standby)),
      comparisonStep(database, server),
    );
  else if (options.replacesData)
    database.warn(
      `nothing is copied, because the standby is current; to copy it nevertheless, first run: geo resource disable ${resourceId(database)}-clone --wait`,
    );
  const result = `PostgreSQL ${String(server.version)} in ${server.pgdata} follows ${holder} as a standby of ticket "${ticket}"`;
  return { steps: [...steps, ...forgetSteps(database)], results: [result] };
}

async function fetchOffer(
  { context, ticket }: LocalDatabase,
  holder: string,
): Promise<PostgresOffer> {
  const offer = await memberAt(context, holder).request(routes.postgresOffer, {
    params: { ticket },
  });
  return must(offer.ok ? offer : { ok: false, error: offer.error.problems });
}

async function catchUp(
  database: LocalDatabase,
  isCurrent: () => Promise<boolean>,
  signal: AbortSignal,
): Promise<void> {
  const { ticket, context } = database;
  context.waitFor('the standby to catch up', CATCH_UP_MS);
  let why = `it keeps trying; see "geo status ${ticket}"`;
  for (let waitedMs = 0; waitedMs < CATCH_UP_MS; waitedMs += RECONNECT_MS) {
    if (await waitFor(isCurrent, RECONNECT_MS, 250, signal)) return;
    const fault = await faultOfOwnData(database);
    if (fault === null) continue;
    why = `${fault}; to copy the data, add --replace-data`;
    break;
  }
  throw new PostgresFailure(
    `the standby is set up, but has not caught up: ${why}`,
    'postgres-not-caught-up',
  );
}

interface Standby extends StandbyOptions {
  readonly server: FoundServer;
  readonly primary: KeeperAt;
  readonly record: PostgresRecord;
  readonly isSetUp: boolean;
}

async function setUpSteps(database: LocalDatabase, standby: Standby): Promise<readonly HostStep[]> {
  const {
    server,
    primary,
    record: { offer },
    isSetUp,
  } = standby;
  const { pgdata } = server;
  if ((dirname(server.config) === pgdata) !== offer.isConfigInData)
    throw new PostgresFailure(
      `the primary has its postgresql.conf ${offer.isConfigInData ? 'in' : 'outside of'} the data directory, and this host does not; use the same layout at all sites`,
    );
  // A keeper of a release before 0.4.0 writes no note.
  const note =
    must(await readCopies(primary)).servesKeepers === true ? await noteAt(primary) : null;
  const host = await reachableHost(standby, note?.host);
  await askForAdmission(database, primary, note, host);
  const access = accessOfStandby(server, note, isSetUp);
  // A dry run must not write the password file.
  const login = { ...server, port: offer.port, password: offer.password, access };
  const suffix = `.before-${new Date().toISOString().replaceAll(/[-:]|\..*/g, '')}`;
  const configuration =
    isSetUp || offer.isConfigInData || !canCopyConfiguration(database, server, note)
      ? []
      : [configurationStep(server, primary, suffix, readKept(database)?.hostValues)];
  const hasData = contentOf(server, pgdata).some((name) => name !== 'pg_wal');
  if (hasData && !standby.replacesData) {
    const isBackup = await checkAdoption(standby, () =>
      connectToSite({ ...login, isReplication: true }, host),
    );
    if ((await configured(server, 'recovery_min_apply_delay').catch(() => '0')) !== '0')
      database.warn(`${IGNORED_DELAY.problem}; this server will replay all WAL that it holds back`);
    return [
      ...stopSteps(database, standby),
      ...(isBackup ? configuration : []),
      adoptStep(standby),
      ...(await startSteps(database, standby, access)),
    ];
  }
  const { waldir: given, onProgress = (): void => undefined } = standby;
  const source = { server: login, host, isSetUp };
  const plan = await planCopy({
    ...source,
    suffix,
    waldir: given === undefined ? separateWalOf(server) : resolve(given),
    neighbour: await neighbourAt(database, primary),
    doubt: await doubtAt(database, primary, source),
  });
  const [stage, install] = copySteps(plan, primary, { hasData, onOutput: onProgress });
  const stops = stopSteps(database, standby);
  return [
    // A keeper could begin a copy of its own. A server that geobooth does not run yet can serve during the copy.
    ...(isSetUp ? [...stops, stage] : [stage, ...stops]),
    install,
    ...configuration,
    ...(await startSteps(database, standby, access)),
  ];
}

function canCopyConfiguration(
  database: LocalDatabase,
  { config, owner }: FoundServer,
  note: KeeperNote | null,
): boolean {
  const why =
    note === null
      ? 'the primary runs an earlier release of geobooth'
      : statSync(dirname(config)).uid === owner.uid
        ? null
        : `${dirname(config)} does not belong to the owner of the server`;
  if (why !== null)
    database.warn(
      `the configuration is not copied, because ${why}; make the same changes here as at the primary`,
    );
  return why === null;
}

/** pg_isready: no answer at all. */
const NO_RESPONSE = 2;

/** Behind address translation, only the address of the site works. */
async function reachableHost(
  { server, primary, record }: Standby,
  node: string | undefined,
): Promise<string> {
  if (node === undefined) return primary.at;
  const { code } = await runTool(server, 'pg_isready', [
    '-h',
    node,
    '-p',
    String(record.offer.port),
  ]);
  return code === NO_RESPONSE ? primary.at : node;
}

/** Throws unless the data is a standby or a backup of the primary. Data that has been writable may have commits of its own. True: a backup. */
async function checkAdoption(
  { server }: Standby,
  connect: () => Promise<SqlConnection>,
): Promise<boolean> {
  const refuse = (why: string): never => {
    throw new PostgresFailure(
      `${server.pgdata} ${why}; add --replace-data to copy the primary's data here, and to keep the present data under another name`,
      'postgres-data-in-the-way',
    );
  };
  const isBackup = [RECOVERY_SIGNAL, 'backup_label'].some((name) => hasFile(server, name));
  if (!isBackup && !hasFile(server, STANDBY_SIGNAL))
    refuse('has data that is neither a standby nor a restored backup');
  if (existsSync(unusableMark(server)) && !hasFile(server, RECOVERY_SIGNAL))
    refuse('has data that is damaged, or whose rewind or copy was interrupted');
  const system = await using(connect(), ({ run }) => run('IDENTIFY_SYSTEM'));
  if (system !== readControl(server).system) refuse('has the data of another database');
  return isBackup;
}

function adoptStep({ server, record }: Standby): HostStep {
  const { owner, pgdata } = server;
  const files = [AUTO_CONF, STANDBY_SIGNAL, RECOVERY_SIGNAL]
    .map((name) => join(pgdata, name))
    .map((path) => [path, readAsOwner(owner, path, { mayBeLink: true })] as const);
  return {
    what: `adopt the data in ${pgdata}, without a new copy`,
    run: () => {
      writePassword(server, record.offer.password);
      adoptLostAndFound(server, pgdata);
      writeAsOwner(owner, join(pgdata, STANDBY_SIGNAL), '');
      for (const path of [join(pgdata, RECOVERY_SIGNAL), unusableMark(server)])
        removeAsOwner(owner, path);
    },
    undo: () => {
      for (const [path, text] of files)
        if (text === null) removeAsOwner(owner, path);
        else writeAsOwner(owner, path, text);
    },
  };
}

/** The slot keeps the WAL until the standby has caught up, and would fill the disk of the primary afterwards. */
async function slotSteps(
  database: LocalDatabase,
  { server, primary, replacesData }: Standby,
): Promise<readonly HostStep[]> {
  // A backup may name the slot of another standby.
  const name =
    replacesData || !hasFile(server, STANDBY_SIGNAL) || hasFile(server, 'backup_label')
      ? ''
      : await configured(server, 'primary_slot_name');
  const run = async (): Promise<void> => {
    await orderTask(primary, { kind: 'drop-slot', name }).catch((thrown: unknown) =>
      database.warn(`the slot ${name} was not dropped: ${reasonOf(thrown)}`),
    );
  };
  return name === ''
    ? []
    : [{ what: `drop the slot ${name} at ${primary.at}, which the standby no longer uses`, run }];
}

function stopSteps(
  database: LocalDatabase,
  { server, primary, record, isSetUp }: Standby,
): readonly HostStep[] {
  const { context, ticket, self } = database;
  const { starter } = record;
  const wasRunning = postmasterOf(server) !== null;
  // The keeper makes a new copy of data that is unusable.
  const isToRun = (): boolean => wasRunning || existsSync(unusableMark(server));
  return [
    {
      what: `stop the server in ${server.pgdata}, and keep ${starter.unit ?? 'the system'} from starting it`,
      run: async (signal) => {
        if (must(await readCopies(database)).holder === self)
          throw new PostgresFailure('this site has taken the ticket meanwhile');
        await writeRecord(context.here().stateDir, ticket, record);
        await stopResource(database, signal);
        await takeOver(server, starter);
      },
      undo: async (signal) => {
        if (isSetUp) return isToRun() ? startResource(database, signal) : undefined;
        await handBack(server, starter, wasRunning);
        await writeRecord(context.here().stateDir, ticket, null);
      },
    },
    {
      what: 'record that this site is behind until it has caught up',
      run: async () =>
        void must(await markCopyAt(context, primary, { site: self, isBehind: true })),
    },
  ];
}

async function startSteps(
  database: LocalDatabase,
  { server, record, isSetUp }: Standby,
  access: StoredAccess,
): Promise<readonly HostStep[]> {
  const { steps, offer, resource } = await keptAtStandby(database, server, record.offer, isSetUp);
  const start: HostStep = {
    what: `start the standby as the resource ${resourceId(database)}, listening on the network`,
    run: async (signal) => {
      removeAsOwner(server.owner, timelineFile(server));
      await allowSites(server, access);
      if (!isSetUp) await createResource(database, server, offer, resource);
      await startResource(database, signal);
    },
    undo: async (signal) => {
      if (isSetUp) return stopResource(database, signal);
      await deleteResource(database, signal);
      await forgetSites(server);
      setOwnLines(server, server.config, {});
    },
  };
  return [...steps, start];
}
