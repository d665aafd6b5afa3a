/** Runs `geo postgres standby TICKET`, which copies the data from the holder of the ticket and follows it. */
import { existsSync, readdirSync, renameSync, rmSync, statSync, lstatSync } from 'node:fs';
import { dirname } from 'node:path';
import { PostgresOffer } from '../../../api/postgres-offer.ts';
import { askApi } from '../../../client/ask-api.ts';
import { changeCopy, readCopies } from '../../../client/ask-copies.ts';
import { REQUEST_MS } from '../../../client/dial.ts';
import { remotePeer } from '../../../client/find-peer.ts';
import { asOwner, writeAsOwner } from '../../../host/postgres/owner.ts';
import { type PostgresRecord, writeRecord } from '../../../host/postgres/record.ts';
import {
  connectionTo,
  rewindMark,
  writeSettings,
} from '../../../host/postgres/replication-settings.ts';
import {
  PostgresFailure,
  STANDBY_SIGNAL,
  mustRun,
  keeperLog,
  ownFolder,
  postmasterOf,
  waitFor,
} from '../../../host/postgres/server.ts';
import { whileWaiting } from '../../terminal/progress.ts';
import { tell, type Terminal } from '../../terminal/terminal.ts';
import { setAccess, writePassword } from './access.ts';
import { type FoundServer, checkParent, findServer } from './find-server.ts';
import {
  createResource,
  deleteResource,
  hasResource,
  resourceId,
  startResource,
  stopResource,
} from './resource.ts';
import { type Session, type Step, must, postgresCommand, runSteps } from './session.ts';
import { handBack, starterOf, takeOver } from './starter.ts';

const CATCH_UP_MS = 600_000;
/** A standby that only waits for its next connection is current within this time, and needs no new copy. */
const RECONNECT_MS = 15_000;

export const postgresStandby = postgresCommand(async (session) => {
  const { call, terminal, ticket, self, copies, record } = session;
  const { holder } = copies;
  if (holder === null)
    throw new PostgresFailure(
      `no site holds ticket "${ticket}"; at the site that has the data, run: geo postgres primary ${ticket}`,
    );
  if (holder === self)
    throw new PostgresFailure(
      `this site holds ticket "${ticket}", so its data is not replaced; run this command at another site`,
    );
  const offer = await fetchOffer(session, holder);
  const server = await findServer(
    record?.pgdata ?? call.flags.get('--pgdata') ?? null,
    offer.version,
  );
  const isSetUp = record !== null && (await hasResource(session));
  const isCurrent = async (): Promise<boolean> =>
    !must(await readCopies({ ...session, at: holder })).sites.some(
      ({ address, isBehind }) => address === self && isBehind,
    );
  if (!isSetUp || postmasterOf(server) === null || !(await waitFor(isCurrent, RECONNECT_MS, 250))) {
    checkPlace(session, server, offer);
    const wanted = { offer, pgdata: server.pgdata, starter: record?.starter ?? starterOf(server) };
    if (
      !(await runSteps(session, cloneSteps(session, { server, holder, record: wanted, isSetUp })))
    )
      return;
    const expected = { what: 'the standby to catch up', leftMs: CATCH_UP_MS };
    if (!(await whileWaiting(terminal, expected, () => waitFor(isCurrent, CATCH_UP_MS, 250))))
      throw new PostgresFailure(
        `the data is copied, but the standby has not caught up yet; it keeps trying; see "geo status ${ticket}" and ${keeperLog(server)}`,
      );
  }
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

const hasData = ({ pgdata }: FoundServer): boolean =>
  existsSync(pgdata) && readdirSync(pgdata).length > 0;

function checkPlace({ call }: Session, server: FoundServer, offer: PostgresOffer): void {
  const { pgdata } = server;
  checkParent(server);
  if (hasData(server) && !call.flags.has('--replace-data'))
    throw new PostgresFailure(
      `${pgdata} has data that does not follow the primary; add --replace-data to copy the primary's data here, and to keep the present data under another name`,
    );
  if ((dirname(server.config) === pgdata) !== offer.isConfigInData)
    throw new PostgresFailure(
      `the primary has its postgresql.conf ${offer.isConfigInData ? 'in' : 'outside of'} the data directory, and this host does not; use the same layout at all sites`,
    );
  if (existsSync(pgdata) && lstatSync(pgdata).isSymbolicLink())
    throw new PostgresFailure(
      `${pgdata} is a link; name the folder itself, in --pgdata and in data_directory`,
    );
  if (existsSync(pgdata) && statSync(pgdata).dev !== statSync(dirname(pgdata)).dev)
    throw new PostgresFailure(
      `${pgdata} is a mount point, so it cannot be renamed; use a folder within that file system`,
    );
}

interface Clone {
  readonly server: FoundServer;
  readonly holder: string;
  readonly record: PostgresRecord;
  readonly isSetUp: boolean;
}

/** The copy is made first and beside the data, so that nothing else has changed if it fails. */
function cloneSteps(session: Session, { server, holder, record, isSetUp }: Clone): readonly Step[] {
  const { call, terminal, ticket, self } = session;
  const { pgdata, owner } = server;
  const { offer, starter } = record;
  const fresh = `${ownFolder(server)}/copy`;
  const removeCopy = (): void =>
    asOwner(owner, () => rmSync(fresh, { recursive: true, force: true }));
  const wasRunning = postmasterOf(server) !== null;
  return [
    {
      what: `copy the data from ${holder}`,
      run: async () => {
        writePassword(server, offer.password);
        removeCopy();
        const args = [
          '-D',
          fresh,
          '-d',
          connectionTo(server, holder, offer.port),
          '--checkpoint=fast',
          '--progress',
          '-w',
        ];
        await mustRun(server, 'pg_basebackup', args, { onStderr: progressBar(terminal) });
        writeAsOwner(owner, `${fresh}/${STANDBY_SIGNAL}`, '');
        writeSettings({ ...server, pgdata: fresh }, { primary_conninfo: undefined });
      },
      undo: removeCopy,
    },
    {
      what: `stop the server in ${pgdata}, and keep ${starter.unit ?? 'the system'} from starting it`,
      run: async () => {
        if (must(await readCopies(session)).holder === self)
          throw new PostgresFailure('this site has taken the ticket during the copy');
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
      run: async () =>
        void must(
          await changeCopy({ ...session, at: holder }, { kind: 'behind', site: self }, null),
        ),
    },
    swapStep(server, fresh),
    {
      what: `start the standby as the resource ${resourceId(session)}`,
      run: async () => {
        await setAccess(server, true);
        if (!isSetUp) await createResource(session, server, offer);
        await startResource(session);
      },
      undo: async () => {
        if (isSetUp) return stopResource(session);
        await deleteResource(session);
        await setAccess(server, false);
      },
    },
  ];
}

function swapStep(server: FoundServer, fresh: string): Step {
  const { pgdata, owner } = server;
  const kept = hasData(server)
    ? `${pgdata}.before-${new Date().toISOString().replaceAll(/[-:]|\..*/g, '')}`
    : null;
  const mark = rewindMark(server);
  const moves = [
    ...(kept === null ? [] : [[pgdata, kept] as const]),
    [fresh, pgdata] as const,
    ...(existsSync(mark) ? [[mark, `${mark}.replaced`] as const] : []),
  ];
  const done: (readonly [string, string])[] = [];
  return {
    what:
      kept === null
        ? `put the copy in ${pgdata}`
        : `keep the present data as ${kept}, and put the copy in its place`,
    run: () => {
      for (const [from, to] of moves) {
        asOwner(owner, () => renameSync(from, to));
        done.unshift([from, to]);
      }
    },
    undo: () => {
      for (const [from, to] of done) asOwner(owner, () => renameSync(to, from));
    },
  };
}

const BAR_WIDTH = 40;

/** pg_basebackup prints lines such as `1234/5678 kB (21%)`. */
const progressBar =
  (terminal: Terminal) =>
  (text: string): void => {
    const [, done, all, percent] = [...text.matchAll(/(\d+)\/(\d+) kB \((\d+)%\)/g)].at(-1) ?? [];
    if (percent === undefined || !terminal.isWatched) return;
    const bar = '#'.repeat((Number(percent) * BAR_WIDTH) / 100).padEnd(BAR_WIDTH, '.');
    const megabytes = [done, all].map((kilobytes) => String(Math.round(Number(kilobytes) / 1024)));
    terminal.draw?.(
      `\r[${bar}] ${percent} %, ${megabytes.join(' of ')} MB${text.includes('1/1 tablespace') ? '\n' : ''}`,
      'err',
    );
  };
