/** Runs `geo postgres standby TICKET`, which follows the holder of the ticket with a new copy of its data, or with the one that is here. */
import { existsSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import type { KeeperNote } from '../../../api/postgres-notes.ts';
import { PostgresOffer } from '../../../api/postgres-offer.ts';
import { askApi } from '../../../client/ask-api.ts';
import { changeCopy, readCopies } from '../../../client/ask-copies.ts';
import { REQUEST_MS } from '../../../client/dial.ts';
import { remotePeer } from '../../../client/find-peer.ts';
import { readControl } from '../../../host/postgres/control-file.ts';
import {
  readAsOwner,
  reasonOf,
  removeAsOwner,
  writeAsOwner,
} from '../../../host/postgres/owner.ts';
import { type PostgresRecord, writeRecord } from '../../../host/postgres/record.ts';
import {
  AUTO_CONF,
  connectionTo,
  rewindMark,
  setOwnLines,
} from '../../../host/postgres/replication-settings.ts';
import {
  configured,
  hasFile,
  mustRun,
  PostgresFailure,
  postmasterOf,
  RECOVERY_SIGNAL,
  runTool,
  STANDBY_SIGNAL,
  timelineFile,
  waitFor,
} from '../../../host/postgres/server.ts';
import { whileWaiting } from '../../terminal/progress.ts';
import { tell } from '../../terminal/terminal.ts';
import { setAccess, writePassword } from '../../../operations/database/access.ts';
import { configurationStep } from './copy-configuration.ts';
import { contentOf, copySteps, separateWalOf } from './copy-data.ts';
import { type FoundServer, findServer } from '../../../operations/database/find-server.ts';
import { adoptLostAndFound } from '../../../operations/database/folders.ts';
import {
  isCurrentAt,
  noteAt,
  orderTask,
  type KeeperAt,
} from '../../../operations/database/keepers.ts';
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
  sessionCommand,
  runSteps,
  warnOf,
  type Session,
  type Step,
} from './session.ts';
import { must } from '../../../operations/database/database.ts';
import { handBack, starterOf, takeOver } from './starter.ts';

const CATCH_UP_MS = 600_000;
/** A standby that only waits for its next connection is current within this time, and needs no new copy. */
const RECONNECT_MS = 15_000;

export const postgresStandby = sessionCommand(async (session) => {
  const { call, terminal, ticket, self, copies, record } = session;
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
  const offer = await fetchOffer(session, holder);
  const server = await findServer(
    record?.pgdata ?? call.flags.get('--pgdata') ?? null,
    offer.version,
  );
  const isSetUp = record !== null && (await hasResource(session));
  const isCurrent = (): Promise<boolean> => isCurrentAt({ ...session, at: holder }, self);
  const isFollowing =
    isSetUp &&
    postmasterOf(server) !== null &&
    !existsSync(rewindMark(server)) &&
    (await waitFor(isCurrent, RECONNECT_MS, 250));
  const primary = { ...session, at: holder, password: offer.password };
  const wanted = { offer, pgdata: server.pgdata, starter: record?.starter ?? starterOf(server) };
  const standby = { server, primary, record: wanted, isSetUp };
  if (isSetUp) await runSteps(session, await upgradeSteps(session));
  if (isFollowing) explainNoCopy(session);
  else if (!(await setUp(session, standby))) return;
  tell(
    terminal,
    'info',
    `PostgreSQL ${String(server.version)} in ${server.pgdata} follows ${holder}, and can take over ticket "${ticket}"`,
  );
});

async function fetchOffer({ call, ticket }: Session, holder: string): Promise<PostgresOffer> {
  const peer = must(await remotePeer(holder, call.flags.get('--known-hosts')));
  const path = `/tickets/${encodeURIComponent(ticket)}/postgres`;
  const offer = await askApi(peer, {
    method: 'GET',
    path,
    timeoutMs: REQUEST_MS,
    answer: PostgresOffer,
  });
  return must(offer.ok ? offer : { ok: false, error: offer.error.problems });
}

function explainNoCopy(session: Session): void {
  if (session.call.flags.has('--replace-data'))
    warnOf(
      session,
      `nothing is copied, because the standby is current; to copy it nevertheless, first run: geo resource disable ${resourceId(session)}-clone --wait`,
    );
}

/** False after a dry run. A standby that is slow to catch up is not rolled back. */
async function setUp(session: Session, standby: Standby): Promise<boolean> {
  const { primary } = standby;
  const steps = await setUpSteps(session, standby);
  const later = await slotSteps(session, standby);
  if (await runSteps(session, steps))
    await whileWaiting(
      session.terminal,
      { what: 'the standby to catch up', leftMs: CATCH_UP_MS },
      () => catchUp(session, () => isCurrentAt(primary, session.self)),
    );
  return runSteps(session, later);
}

async function catchUp(session: Session, isCurrent: () => Promise<boolean>): Promise<void> {
  const { ticket } = session;
  let why = `it keeps trying; see "geo status ${ticket}"`;
  for (let waitedMs = 0; waitedMs < CATCH_UP_MS; waitedMs += RECONNECT_MS) {
    if (await waitFor(isCurrent, RECONNECT_MS, 250)) return;
    const fault = await faultOfOwnData(session);
    if (fault === null) continue;
    why = `${fault}; to copy the data, add --replace-data`;
    break;
  }
  throw new PostgresFailure(
    `the standby is set up, but has not caught up: ${why}`,
    'postgres-not-caught-up',
  );
}

interface Standby {
  readonly server: FoundServer;
  readonly primary: KeeperAt;
  readonly record: PostgresRecord;
  readonly isSetUp: boolean;
}

async function setUpSteps(session: Session, standby: Standby): Promise<readonly Step[]> {
  const { call, terminal } = session;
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
  const connection = connectionTo(server, await reachableHost(standby, note?.host), offer.port);
  const suffix = `.before-${new Date().toISOString().replaceAll(/[-:]|\..*/g, '')}`;
  const configuration =
    isSetUp || offer.isConfigInData || !canCopyConfiguration(session, server, note)
      ? []
      : [configurationStep(server, primary, suffix)];
  const hasData = contentOf(server, pgdata).some((name) => name !== 'pg_wal');
  if (hasData && !call.flags.has('--replace-data')) {
    const isBackup = await checkAdoption(standby, connection);
    return [
      ...stopSteps(session, standby),
      ...(isBackup ? configuration : []),
      adoptStep(standby),
      startStep(session, standby),
    ];
  }
  const given = call.flags.get('--waldir');
  const { copy, swap } = copySteps(
    {
      server,
      connection,
      suffix,
      isSetUp,
      waldir: given === undefined ? separateWalOf(server) : resolve(given),
    },
    terminal,
  );
  const run = (): Promise<void> | void => {
    writePassword(server, offer.password);
    return copy.run();
  };
  return [
    { ...copy, run, what: `copy the data from ${primary.at}` },
    ...stopSteps(session, standby),
    {
      ...swap,
      what: hasData
        ? `keep the present data as ${pgdata}${suffix}, and put the copy in its place`
        : `put the copy in ${pgdata}`,
    },
    ...configuration,
    startStep(session, standby),
  ];
}

function canCopyConfiguration(
  session: Session,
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
    warnOf(
      session,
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
async function checkAdoption({ server, record }: Standby, connection: string): Promise<boolean> {
  const refuse = (why: string): never => {
    throw new PostgresFailure(
      `${server.pgdata} ${why}; add --replace-data to copy the primary's data here, and to keep the present data under another name`,
      'postgres-data-in-the-way',
    );
  };
  const isBackup = [RECOVERY_SIGNAL, 'backup_label'].some((name) => hasFile(server, name));
  if (!isBackup && !hasFile(server, STANDBY_SIGNAL))
    refuse('has data that is neither a standby nor a restored backup');
  if (existsSync(rewindMark(server)) && !hasFile(server, RECOVERY_SIGNAL))
    refuse('has data whose rewind or copy was interrupted');
  // A dry run must not write the password file.
  const run = {
    input: 'IDENTIFY_SYSTEM',
    env: { PGPASSWORD: record.offer.password },
    timeoutMs: REQUEST_MS,
  };
  const [system] = (
    await mustRun(server, 'psql', ['-XAtqw', '-d', `${connection} replication=true`], run)
  ).split('|');
  if (system !== readControl(server).system) refuse('has the data of another database');
  return isBackup;
}

function adoptStep({ server, record }: Standby): Step {
  const { owner, pgdata } = server;
  const files = [AUTO_CONF, STANDBY_SIGNAL, RECOVERY_SIGNAL]
    .map((name) => join(pgdata, name))
    .map((path) => [path, readAsOwner(owner, path)] as const);
  return {
    what: `adopt the data in ${pgdata}, without a new copy`,
    run: () => {
      writePassword(server, record.offer.password);
      adoptLostAndFound(server, pgdata);
      writeAsOwner(owner, join(pgdata, STANDBY_SIGNAL), '');
      for (const path of [join(pgdata, RECOVERY_SIGNAL), rewindMark(server)])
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
async function slotSteps(session: Session, { server, primary }: Standby): Promise<readonly Step[]> {
  // A backup may name the slot of another standby.
  const name =
    session.call.flags.has('--replace-data') ||
    !hasFile(server, STANDBY_SIGNAL) ||
    hasFile(server, 'backup_label')
      ? ''
      : await configured(server, 'primary_slot_name');
  const run = async (): Promise<void> => {
    await orderTask(primary, { kind: 'drop-slot', name }).catch((thrown: unknown) =>
      warnOf(session, `the slot ${name} was not dropped: ${reasonOf(thrown)}`),
    );
  };
  return name === ''
    ? []
    : [{ what: `drop the slot ${name} at ${primary.at}, which the standby no longer uses`, run }];
}

function stopSteps(
  session: Session,
  { server, primary, record, isSetUp }: Standby,
): readonly Step[] {
  const { call, ticket, self } = session;
  const { starter } = record;
  const wasRunning = postmasterOf(server) !== null;
  return [
    {
      what: `stop the server in ${server.pgdata}, and keep ${starter.unit ?? 'the system'} from starting it`,
      run: async () => {
        if (must(await readCopies(session)).holder === self)
          throw new PostgresFailure('this site has taken the ticket meanwhile');
        await writeRecord(call.here.stateDir, ticket, record);
        await stopResource(session);
        await takeOver(server, starter);
      },
      undo: async () => {
        if (isSetUp) return wasRunning ? startResource(session) : undefined;
        await handBack(server, starter, wasRunning);
        await writeRecord(call.here.stateDir, ticket, null);
      },
    },
    {
      what: 'record that this site is behind until it has caught up',
      run: async () => void must(await changeCopy(primary, { kind: 'behind', site: self }, null)),
    },
  ];
}

const startStep = (session: Session, { server, record, isSetUp }: Standby): Step => ({
  what: `start the standby as the resource ${resourceId(session)}`,
  run: async () => {
    removeAsOwner(server.owner, timelineFile(server));
    await setAccess(server, true);
    if (!isSetUp) await createResource(session, server, record.offer);
    await startResource(session);
  },
  undo: async () => {
    if (isSetUp) return stopResource(session);
    await deleteResource(session);
    await setAccess(server, false);
    setOwnLines(server, server.config, {});
  },
});
