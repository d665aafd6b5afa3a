/** Makes the running server of this host the primary of the ring. */
import { statfsSync } from 'node:fs';
import { dirname } from 'node:path';
import type { PostgresOffer, SharedSecret } from '../../../../core/api/postgres-offer.ts';
import { bytesOfSize } from '../../../../core/base/byte-size.ts';
import { changeCopy, readCopies } from '../../../../core/client/ask-copies.ts';
import { requestOwnTicket } from '../../any-kind/own-site.ts';
import { sendersNeeded } from '../decide/host-needs.ts';
import { type PostgresRecord, writeRecord } from '../server/record.ts';
import { STANDBY_SIGNAL, configured, hasFile, postmasterOf, waitFor } from '../server/server.ts';
import { sql } from '../server/connection.ts';
import { PostgresFailure } from '../server/failure.ts';
import { createRole, passwordSteps, roleSteps, writePassword } from './access.ts';
import { type FoundServer, findServer } from './find-server.ts';
import { adoptLostAndFound } from '../server/folders.ts';
import { discardFloor, leaveReplication, markOtherSites } from './leave-replication.ts';
import {
  createResource,
  deleteResource,
  hasResource,
  keptTexts,
  lagOf,
  type Lag,
  resourceId,
  startResource,
  upgradeSteps,
} from './resource.ts';
import { checkRestore, restoreSteps } from './restored.ts';
import {
  hostOperation,
  type HostOperation,
  type HostStep,
  type HostWork,
  type LocalDatabase,
  type ServerChoice,
} from './host-steps.ts';
import type { OperationContext } from '../../../../core/operations/context.ts';
import { must } from './database.ts';
import { passesSecrets } from './rotate-password.ts';
import { secretIn } from '../documents/secrets.ts';
import { newSecret } from '../server/sealed-notes.ts';
import { handBack, starterOf, takeOver } from './starter.ts';
import { formatsOf, unknownVersionText } from '../server/versions.ts';
import { refuseLostSettings, warnOfLostVariables } from './former-setup.ts';
import {
  accessTexts,
  checkCopies,
  forgetSteps,
  type KeptOptions,
  readKept,
  takeOverStep,
} from './kept-options.ts';
import type { AccessWish, StoredAccess } from '../documents/access.ts';
import {
  allowSites,
  firstAccess,
  forgetSites,
  networkRemark,
  refuseOtherAccess,
} from './site-access.ts';

const WAIT_MS = 300_000;
/** The start of the resource has waited for the cluster already. */
const PROMOTED_MS = 30_000;

export interface PrimaryOptions extends ServerChoice {
  /** Replicate asynchronously, with at most this lag, such as `64MB`. */
  readonly maxLag?: string | undefined;
  /** Instead: allow this lag only to the standbys in other locations. */
  readonly distantLag?: string | undefined;
  /** The operator has asked for neither of them, explicitly. */
  readonly isEverywhere?: boolean;
  /** The operator declares that the data of this site counts, although the ring knows later commits. */
  readonly isRestored?: boolean;
  /** Accept a major version that geobooth does not know. */
  readonly isForced?: boolean;
  readonly access?: AccessWish | undefined;
}

export const setUpPrimary = (context: OperationContext, options: PrimaryOptions): HostOperation =>
  hostOperation(context, { ...options, name: 'primary' }, (database) =>
    primaryWork(database, options),
  );

function checkLag({ distantLag, maxLag = distantLag }: PrimaryOptions): void {
  if (maxLag !== undefined && !bytesOfSize(maxLag))
    throw new PostgresFailure(`--max-lag: "${maxLag}" is not a size such as 64MB`);
}

/** The command can be repeated with the same options. */
function refuseChanges(
  database: LocalDatabase,
  record: PostgresRecord,
  { maxLag, distantLag, isEverywhere = false }: PrimaryOptions,
): void {
  const isNamed = isEverywhere || (maxLag ?? distantLag) !== undefined;
  if (isNamed && (maxLag !== record.offer.maxLag || distantLag !== record.offer.distantLag))
    throw new PostgresFailure(
      `the server is set up already; to change the lag, run at each site: geo resource update ${resourceId(database)} max_lag=${maxLag ?? ''} distant_lag=${distantLag ?? ''}`,
    );
}

async function primaryWork(database: LocalDatabase, options: PrimaryOptions): Promise<HostWork> {
  const { isRestored = false } = options;
  const { context, ticket, self, copies, record } = database;
  checkLag(options);
  const isSetUp = record !== null && (await hasResource(database));
  if (isRestored) checkRestore(database, isSetUp);
  if (copies.holder !== null && copies.holder !== self)
    throw new PostgresFailure(
      isSetUp
        ? `this site is a standby of ${copies.holder}; to make it the primary: geo move ${ticket} ${self}`
        : `${copies.holder} holds ticket "${ticket}"; if that site has the data, run here: geo postgres standby ${ticket}; if not, revoke the ticket first`,
      'postgres-wrong-site',
    );
  if (isSetUp) refuseChanges(database, record, options);
  const server = await findServer(database.pgdata, null);
  if (isSetUp) refuseOtherAccess(database, server, options.access ?? {});
  const steps = isSetUp
    ? [
        ...passwordSteps(server, record.offer.password),
        ...(await roleSteps(server, secretIn(record.offer))),
        grantStep(database),
        ...(await upgradeSteps(database)),
        ...(isRestored ? restoreSteps(database, server) : []),
        promoteStep(database, server),
      ]
    : await setUpSteps(database, server, options);
  const results = [
    `PostgreSQL ${String(server.version)} in ${server.pgdata} is the primary of ticket "${ticket}"`,
  ];
  if (isRestored)
    results.push(
      `take a new base backup; the other sites are rewound, or "geo status ${ticket}" asks for a new copy`,
    );
  if (!isSetUp)
    results.push(
      `next, at each other site: sudo geo postgres standby ${ticket} --replace-data${context.ringOptions}`,
    );
  return { steps: [...steps, ...forgetSteps(database)], results };
}

/** A replication that is named replaces the kept one. */
function lagFor(
  { maxLag, distantLag, isEverywhere = false, isFromFile = false }: PrimaryOptions,
  kept: KeptOptions | null,
): Lag & Pick<PostgresOffer, 'keepsLag'> {
  const given = { ...(maxLag && { maxLag }), ...(distantLag && { distantLag }) };
  return kept === null || isEverywhere || isFromFile || Object.keys(given).length > 0
    ? given
    : { ...lagOf(kept.resource), keepsLag: true };
}

async function setUpSteps(
  database: LocalDatabase,
  server: FoundServer,
  options: PrimaryOptions,
): Promise<readonly HostStep[]> {
  const { isForced = false, access: wish = {} } = options;
  const { record: left } = database;
  // A run that was killed has left its record, and perhaps a stopped server.
  const resumption = (left === null ? [] : [left]).map(({ starter }): HostStep => ({
    what: `run the server in ${server.pgdata} as it ran before the interrupted setup`,
    run: () => handBack(server, starter, true),
  }));
  if (left !== null && postmasterOf(server) === null)
    return resumption.map((step) => ({ ...step, endsRound: true }));
  const kept = readKept(database);
  const lag = lagFor(options, kept);
  await checkPrimary(server, lag.maxLag === undefined, isForced, database.copies.sites.length);
  if (kept !== null) checkCopies(database, kept, lag);
  const access = await firstAccess(database, server, wish, kept?.policy);
  warnOfLostVariables(database, server);
  const secret = left === null ? await firstSecret(database) : secretIn(left.offer);
  const offer = { ...(await offerOf(server, secret)), ...lag };
  const record: PostgresRecord = {
    offer,
    pgdata: server.pgdata,
    starter: left?.starter ?? starterOf(database, server),
  };
  const start = promoteStep(database, server);
  const revoke = async (): Promise<void> => void must(await requestOwnTicket(database, 'revoke'));
  return [
    ...resumption,
    { ...grantStep(database), ...(database.copies.holder === null ? { undo: revoke } : {}) },
    markStep(database, server),
    roleStep(database, server, record, access),
    {
      what: `stop the server in ${server.pgdata}, and keep ${record.starter.unit ?? 'the system'} from starting it`,
      run: () => takeOver(server, record.starter),
      undo: () => {
        if (postmasterOf(server) === null) leaveReplication(server, true);
        return handBack(server, record.starter, true);
      },
    },
    ...(kept === null
      ? []
      : [
          await takeOverStep(database, server, kept, [
            ...keptTexts(kept.resource, lag.keepsLag === true),
            ...accessTexts(kept, wish),
          ]),
        ]),
    {
      what: `create the resource ${resourceId(database)}, tied to the ticket`,
      run: () => createResource(database, server, offer, kept?.resource),
      undo: (signal) => deleteResource(database, signal),
    },
    { ...start, what: start.what + (await networkRemark(server)) },
  ];
}

const roleStep = (
  { context, ticket }: LocalDatabase,
  server: FoundServer,
  record: PostgresRecord,
  access: StoredAccess,
): HostStep => ({
  what: 'create the role geobooth, and let it connect from the sites over TLS in pg_hba.conf',
  run: async () => {
    await writeRecord(context.here().stateDir, ticket, record);
    writePassword(server, record.offer.password);
    adoptLostAndFound(server, server.pgdata);
    await createRole(server, secretIn(record.offer), true);
    await allowSites(server, access);
  },
  undo: async () => {
    await forgetSites(server);
    await sql(server, 'select pg_reload_conf()');
    await writeRecord(context.here().stateDir, ticket, null);
  },
});

/** A site that does not answer may run a release that knows no separate key. */
async function firstSecret(database: LocalDatabase): Promise<SharedSecret> {
  const answers = database.copies.sites.map(({ address }) => passesSecrets(database, address));
  return newSecret((await Promise.all(answers)).every(Boolean) ? Date.now() : 0);
}

const markStep = (database: LocalDatabase, server: FoundServer): HostStep => ({
  what: 'record that the other sites do not have the data yet',
  run: async () => {
    await markOtherSites(database);
    await discardFloor(database, server);
  },
  undo: async () => {
    await discardFloor(database, server);
    const wereCurrent = database.copies.sites.filter(
      ({ isSelf, isBehind }) => !isSelf && !isBehind,
    );
    for (const { address } of wereCurrent)
      must(await changeCopy(database, { kind: 'current', site: address }, null));
  },
});

function grantStep(database: LocalDatabase): HostStep {
  const { ticket, copies } = database;
  const isGranted = async (): Promise<boolean> => must(await readCopies(database)).isGranted;
  return {
    what: `grant ticket "${ticket}" to this site`,
    run: async (signal) => {
      if (copies.holder === null) must(await requestOwnTicket(database, 'grant'));
      if (!(await waitFor(isGranted, WAIT_MS, 200, signal)))
        throw new PostgresFailure(`the grant is still pending; see "geo status ${ticket}"`);
    },
  };
}

const promoteStep = (database: LocalDatabase, server: FoundServer): HostStep => ({
  what: 'start the server as the primary',
  run: async (signal) => {
    await startResource(database, signal);
    const isPrimary = (): boolean =>
      postmasterOf(server)?.isReady === true && !hasFile(server, STANDBY_SIGNAL);
    if (!(await waitFor(isPrimary, PROMOTED_MS, 100, signal)))
      throw new PostgresFailure(`it is not promoted; see "geo status ${database.ticket}"`);
  },
});

/** Throws unless the server can become the first primary. */
export async function checkPrimary(
  server: FoundServer,
  isSynchronous: boolean,
  isForced = false,
  sites = 2,
): Promise<void> {
  if (formatsOf(server.version) === null && !isForced)
    throw new PostgresFailure(
      `${unknownVersionText(server.version)}; upgrade geobooth, or take that risk: geo postgres primary TICKET --force`,
    );
  await checkServer(server, isSynchronous, sendersNeeded(sites));
  await refuseLostSettings(server);
  await checkListening(server);
}

async function checkServer(
  server: FoundServer,
  isSynchronous: boolean,
  sendersMin: number,
): Promise<void> {
  if (postmasterOf(server) === null)
    throw new PostgresFailure(`the server in ${server.pgdata} is not running; start it first`);
  const names = [
    'wal_level',
    'max_wal_senders',
    'fsync',
    'full_page_writes',
    'synchronous_commit',
    'synchronous_standby_names',
  ];
  const [row = []] = await sql(
    server,
    `select pg_is_in_recovery(), ${names.map((name) => `current_setting('${name}')`).join(', ')}`,
  ).catch((thrown: unknown) => {
    throw new PostgresFailure(
      `the owner of ${server.pgdata} must be able to log in as a superuser over the local socket, without a password: ${thrown instanceof Error ? thrown.message : ''}`,
    );
  });
  const [isStandby, level, senders, fsync, fullPages, commit = '', standbys] = row;
  if (isStandby === 't')
    throw new PostgresFailure(
      `the server in ${server.pgdata} is a standby; run this command at the site that has the primary`,
    );
  const wanted = [
    ...(level === 'minimal' ? ['wal_level = replica'] : []),
    ...(Number(senders) < sendersMin
      ? [`max_wal_senders = ${String(Math.max(10, sendersMin))}`]
      : []),
    ...(fsync === 'on' ? [] : ['fsync = on']),
    ...(fullPages === 'on' ? [] : ['full_page_writes = on']),
    ...(isSynchronous && !['on', 'remote_apply'].includes(commit)
      ? ['synchronous_commit = on']
      : []),
    ...(standbys === '' ? [] : ["synchronous_standby_names = '' (geobooth manages it)"]),
  ];
  if (wanted.length > 0)
    throw new PostgresFailure(
      `replication needs other settings; set these in ${server.config}, and restart the server: ${wanted.join(', ')}`,
      'postgres-settings',
    );
}

/** Files in the data directory are copied to the other sites, which do not have the addresses of this one. */
async function checkListening(server: FoundServer): Promise<void> {
  const query = "select setting, sourcefile from pg_settings where name = 'listen_addresses'";
  const [[setting = '', file = ''] = []] = await sql(server, query);
  const isPortable = setting
    .split(',')
    .every((one) => /^\s*(?:localhost|127\.[\d.]+|::1?|\*|0\.0\.0\.0|)\s*$/.test(one));
  if (!isPortable && file.startsWith(`${server.pgdata}/`))
    throw new PostgresFailure(
      `listen_addresses in ${file} names addresses of this host, but that file is copied to the other sites; set it to '*', and restart the server`,
      'postgres-settings',
    );
}

const KEEP_WAL_MB = { min: 64, max: 2048 } as const;

/** WAL may take a quarter of the free space, unless the server keeps more already. */
async function offerOf(server: FoundServer, secret: SharedSecret): Promise<PostgresOffer> {
  const { bavail, bsize } = statfsSync(`${server.pgdata}/pg_wal`);
  const affordable = Math.min(KEEP_WAL_MB.max, Math.floor((bavail * bsize) / 2 ** 22));
  const keepMb = Math.max(
    KEEP_WAL_MB.min,
    affordable,
    Number(await configured(server, 'wal_keep_size')),
  );
  return {
    version: server.version,
    port: Number(postmasterOf(server)?.port),
    ...secret,
    isConfigInData: dirname(server.config) === server.pgdata,
    keepWal: keepMb < 1e6 ? `${String(keepMb)}MB` : `${String(Math.ceil(keepMb / 1024))}GB`,
  };
}
