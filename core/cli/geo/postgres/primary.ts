/** Runs `geo postgres primary TICKET`, which makes the running server of this host the primary of the ring. */
import { statfsSync } from 'node:fs';
import { dirname } from 'node:path';
import type { PostgresOffer } from '../../../api/postgres-offer.ts';
import { bytesOfSize } from '../../../base/byte-size.ts';
import { changeCopy, readCopies } from '../../../client/ask-copies.ts';
import { SENDERS_MIN } from '../../../host/postgres/configuration.ts';
import { type PostgresRecord, writeRecord } from '../../../host/postgres/record.ts';
import {
  PostgresFailure,
  STANDBY_SIGNAL,
  configured,
  hasFile,
  postmasterOf,
  sql,
  waitFor,
} from '../../../host/postgres/server.ts';
import type { Flags } from '../../terminal/options.ts';
import { ringWords, tell } from '../../terminal/terminal.ts';
import {
  createRole,
  newPassword,
  setAccess,
  writePassword,
} from '../../../operations/database/access.ts';
import { type FoundServer, findServer } from '../../../operations/database/find-server.ts';
import { adoptLostAndFound } from '../../../operations/database/folders.ts';
import { discardFloor, leaveReplication, markOtherSites } from './own-use.ts';
import {
  createResource,
  deleteResource,
  hasResource,
  resourceId,
  startResource,
  upgradeSteps,
} from './resource.ts';
import { checkRestore, restoreSteps } from './restored.ts';
import { type Session, type Step, geo, sessionCommand, runSteps } from './session.ts';
import { must } from '../../../operations/database/database.ts';
import { handBack, starterOf, takeOver } from './starter.ts';

const WAIT_MS = 300_000;
/** The start of the resource has waited for the cluster already. */
const PROMOTED_MS = 30_000;

export const postgresPrimary = sessionCommand(async (session) => {
  const { call, terminal, ticket, self, copies, record } = session;
  const maxLag = maxLagIn(call.flags);
  const isSetUp = record !== null && (await hasResource(session));
  const isRestored = call.flags.has('--restored');
  checkRestore(session, isSetUp);
  if (copies.holder !== null && copies.holder !== self)
    throw new PostgresFailure(
      isSetUp
        ? `this site is a standby of ${copies.holder}; to make it the primary: geo move ${ticket} ${self}`
        : `${copies.holder} holds ticket "${ticket}"; if that site has the data, run here: geo postgres standby ${ticket}; if not, revoke the ticket first`,
      'postgres-wrong-site',
    );
  if (isSetUp && maxLag !== undefined && maxLag !== record.offer.maxLag)
    throw new PostgresFailure(
      `the server is set up already; to change the lag, run at each site: geo resource update ${resourceId(session)} max_lag=${maxLag}`,
    );
  const server = await findServer(record?.pgdata ?? call.flags.get('--pgdata') ?? null, null);
  const steps = isSetUp
    ? [
        grantStep(session),
        ...(await upgradeSteps(session)),
        ...(isRestored ? restoreSteps(session, server) : []),
        promoteStep(session, server),
      ]
    : await setUpSteps(session, server, maxLag);
  if (!(await runSteps(session, steps))) return;
  tell(
    terminal,
    'info',
    `PostgreSQL ${String(server.version)} in ${server.pgdata} is the primary of ticket "${ticket}"`,
  );
  if (isRestored)
    tell(
      terminal,
      'info',
      `take a new base backup; the other sites are rewound, or "geo status ${ticket}" asks for a new copy`,
    );
  if (!isSetUp)
    tell(
      terminal,
      'info',
      `next, at each other site: sudo geo postgres standby ${ticket} --replace-data${ringWords(call.flags)}`,
    );
});

function maxLagIn(flags: Flags): string | undefined {
  const maxLag = flags.get('--max-lag');
  if (flags.has('--async') !== (maxLag !== undefined))
    throw new PostgresFailure(
      '--async and --max-lag go together, for example: --async --max-lag 64MB',
    );
  if (maxLag !== undefined && !bytesOfSize(maxLag))
    throw new PostgresFailure(`--max-lag: "${maxLag}" is not a size such as 64MB`);
  return maxLag;
}

async function setUpSteps(
  session: Session,
  server: FoundServer,
  maxLag: string | undefined,
): Promise<readonly Step[]> {
  const { call, ticket, record: left } = session;
  const { stateDir } = call.here;
  // A run that was killed has left its record, and perhaps a stopped server.
  if (left !== null && !call.flags.has('--dry-run')) await handBack(server, left.starter, true);
  await checkPrimary(server, maxLag === undefined);
  const offer = await offerOf(server, left?.offer.password ?? newPassword(), maxLag);
  const record: PostgresRecord = {
    offer,
    pgdata: server.pgdata,
    starter: left?.starter ?? starterOf(server),
  };
  const revoke = (): Promise<void> => geo(session, 'booth', 'ticket', 'revoke', ticket, '-w');
  return [
    { ...grantStep(session), ...(session.copies.holder === null ? { undo: revoke } : {}) },
    {
      what: 'record that the other sites do not have the data yet',
      run: async () => {
        await markOtherSites(session);
        await discardFloor(session, server);
      },
      undo: async () => {
        await discardFloor(session, server);
        const wereCurrent = session.copies.sites.filter(
          ({ isSelf, isBehind }) => !isSelf && !isBehind,
        );
        for (const { address } of wereCurrent)
          must(await changeCopy(session, { kind: 'current', site: address }, null));
      },
    },
    {
      what: 'create the role geobooth, and let it connect in pg_hba.conf',
      run: async () => {
        await writeRecord(stateDir, ticket, record);
        writePassword(server, offer.password);
        adoptLostAndFound(server, server.pgdata);
        await createRole(server, offer.password);
        await setAccess(server, true);
      },
      undo: async () => {
        await setAccess(server, false);
        await sql(server, 'select pg_reload_conf()');
        await writeRecord(stateDir, ticket, null);
      },
    },
    {
      what: `stop the server in ${server.pgdata}, and keep ${record.starter.unit ?? 'the system'} from starting it`,
      run: () => takeOver(server, record.starter),
      undo: () => {
        if (postmasterOf(server) === null) leaveReplication(server, true);
        return handBack(server, record.starter, true);
      },
    },
    {
      what: `create the resource ${resourceId(session)}, tied to the ticket`,
      run: () => createResource(session, server, offer),
      undo: () => deleteResource(session),
    },
    promoteStep(session, server),
  ];
}

function grantStep(session: Session): Step {
  const { ticket, copies } = session;
  const isGranted = async (): Promise<boolean> => must(await readCopies(session)).isGranted;
  return {
    what: `grant ticket "${ticket}" to this site`,
    run: async () => {
      if (copies.holder === null) await geo(session, 'booth', 'ticket', 'grant', ticket, '-w');
      if (!(await waitFor(isGranted, WAIT_MS, 200)))
        throw new PostgresFailure(`the grant is still pending; see "geo status ${ticket}"`);
    },
  };
}

const promoteStep = (session: Session, server: FoundServer): Step => ({
  what: 'start the server as the primary',
  run: async () => {
    await startResource(session);
    const isPrimary = (): boolean =>
      postmasterOf(server)?.isReady === true && !hasFile(server, STANDBY_SIGNAL);
    if (!(await waitFor(isPrimary, PROMOTED_MS, 100)))
      throw new PostgresFailure(`it is not promoted; see "geo status ${session.ticket}"`);
  },
});

/** Throws unless the server can become the first primary. */
export async function checkPrimary(server: FoundServer, isSynchronous: boolean): Promise<void> {
  await checkServer(server, isSynchronous);
  await checkListening(server);
}

async function checkServer(server: FoundServer, isSynchronous: boolean): Promise<void> {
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
  const text = await sql(
    server,
    `select pg_is_in_recovery(), ${names.map((name) => `current_setting('${name}')`).join(', ')}`,
  ).catch((thrown: unknown) => {
    throw new PostgresFailure(
      `the owner of ${server.pgdata} must be able to log in as a superuser over the local socket, without a password: ${thrown instanceof Error ? thrown.message : ''}`,
    );
  });
  const [isStandby, level, senders, fsync, fullPages, commit = '', standbys] = text.split('|');
  if (isStandby === 't')
    throw new PostgresFailure(
      `the server in ${server.pgdata} is a standby; run this command at the site that has the primary`,
    );
  const wanted = [
    ...(level === 'minimal' ? ['wal_level = replica'] : []),
    ...(Number(senders) < SENDERS_MIN ? ['max_wal_senders = 10'] : []),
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
  const [setting = '', file = ''] = (await sql(server, query)).split('|');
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
async function offerOf(
  server: FoundServer,
  password: string,
  maxLag: string | undefined,
): Promise<PostgresOffer> {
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
    password,
    isConfigInData: dirname(server.config) === server.pgdata,
    keepWal: keepMb < 1e6 ? `${String(keepMb)}MB` : `${String(Math.ceil(keepMb / 1024))}GB`,
    ...(maxLag === undefined ? {} : { maxLag }),
  };
}
