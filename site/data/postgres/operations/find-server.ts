/** Finds the PostgreSQL server of this host in the layouts of Debian and RHEL, or at `--pgdata`. */
import { existsSync, readdirSync, type Stats } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { findAccount } from '../../../../core/host/account.ts';
import type { FileOwner } from '../../../../core/host/atomic-file.ts';
import { readAsOwner } from '../../../../core/host/owned-files.ts';
import { runAsOwner } from '../server/programs.ts';
import { type Server } from '../server/server.ts';
import { PostgresFailure } from '../server/failure.ts';
import { trustedStatus } from '../../../../core/host/pinned-path.ts';
import {
  ownerOfData,
  recordedOwner,
  withoutRootsGroup,
} from '../../../../core/host/recorded-owner.ts';

export interface FoundServer extends Server {
  readonly version: number;
  /** Debian's name of the cluster, such as `15-main`; null: another layout. */
  readonly debian: string | null;
}

const VERSION_MIN = 14;
const TOOL_MS = 10_000;
const DEBIAN = '/etc/postgresql';
const RHEL = '/var/lib/pgsql';

const notFound = (message: string): PostgresFailure =>
  new PostgresFailure(message, 'postgres-not-found');

const namesIn = (folder: string): readonly string[] =>
  existsSync(folder) ? readdirSync(folder).toSorted() : [];

interface Place {
  readonly pgdata: string;
  readonly config: string;
  readonly debian: string | null;
  /** The user who has written the configuration that names the data directory; 0: root. */
  readonly author: number;
}

const inData = (pgdata: string): Place => ({
  pgdata,
  config: join(pgdata, 'postgresql.conf'),
  debian: null,
  author: 0,
});

/** null: it does not exist, or a user's link leads to another user's file. */
function statusOf(path: string): Stats | null {
  try {
    return trustedStatus(path);
  } catch {
    return null;
  }
}

/** `known`: the owner of the wanted server, whose configuration no other user but root may have written. */
async function debianPlaces(known: FileOwner | null): Promise<readonly Place[]> {
  const folders = namesIn(DEBIAN)
    .filter((version) => /^\d+$/.test(version))
    .flatMap((version) =>
      namesIn(join(DEBIAN, version)).map((name) => join(DEBIAN, version, name)),
    );
  const places = folders.map(async (folder) => {
    const [config, version] = [join(folder, 'postgresql.conf'), basename(dirname(folder))];
    const file = statusOf(config);
    if (file === null) return [];
    const owned = [file, statusOf(folder)].find((one) => one !== null && one.uid !== 0);
    const reader = known ?? owned ?? findAccount('postgres');
    if (reader === null || ![0, reader.uid].includes(file.uid)) return [];
    const line = [
      `/usr/lib/postgresql/${version}/bin/postgres`,
      '-C',
      'data_directory',
      '-c',
      `config_file=${config}`,
    ];
    const { code, stdout } = await runAsOwner(withoutRootsGroup(reader), line, {
      timeoutMs: TOOL_MS,
    });
    return code === 0
      ? [
          {
            pgdata: resolve(stdout.trim()),
            config,
            debian: `${version}-${basename(folder)}`,
            author: file.uid,
          },
        ]
      : [];
  });
  return (await Promise.all(places)).flat();
}

const rhelPlaces = (): readonly Place[] =>
  ['', ...namesIn(RHEL).filter((name) => /^\d+$/.test(name))]
    .map((version) => join(RHEL, version, 'data'))
    .filter((pgdata) => existsSync(pgdata))
    .map(inData);

export async function placeOfServer(given: string | null): Promise<Place> {
  const owner = given === null ? null : ownerOfData(given);
  const debian = await debianPlaces(owner?.ok === true ? owner.value : null);
  if (given !== null)
    return debian.find(({ pgdata }) => pgdata === resolve(given)) ?? inData(resolve(given));
  const [only, ...others] = [...debian, ...rhelPlaces()];
  if (only !== undefined && others.length === 0) return only;
  const found =
    only === undefined
      ? `no PostgreSQL cluster was found in ${DEBIAN} or ${RHEL}`
      : `this host has several PostgreSQL clusters (${[only, ...others].map(({ pgdata }) => pgdata).join(', ')})`;
  throw notFound(`${found}; name the data directory with --pgdata`);
}

/** `wanted`: the major version of the data that will be copied there; null: the data directory must have its own. */
export async function findServer(
  given: string | null,
  wanted: number | null,
): Promise<FoundServer> {
  const { author, ...place } = await placeOfServer(given);
  const { pgdata, debian, config } = place;
  const owner = ownerOf(pgdata);
  if (![0, owner.uid].includes(author))
    throw notFound(
      `${config} and ${pgdata} belong to different users; give both to the user that runs PostgreSQL`,
    );
  const own =
    debian === null ? readAsOwner(owner, join(pgdata, 'PG_VERSION')) : debian.split('-')[0];
  const version = debian === null ? (wanted ?? Number(own)) : Number(own);
  if (wanted === null && own === null)
    throw notFound(`${pgdata} is not a data directory of PostgreSQL: it has no PG_VERSION`);
  if (wanted !== null && version !== wanted)
    throw notFound(
      `the primary runs PostgreSQL ${String(wanted)}, but the cluster in ${pgdata} is for ${String(version)}; install the same major version`,
    );
  if (!(version >= VERSION_MIN))
    throw notFound(
      `${pgdata} is for PostgreSQL ${String(version)}; geobooth needs ${String(VERSION_MIN)} or newer`,
    );
  return { ...place, owner, version, bindir: await programsFor(version, pgdata, owner) };
}

function ownerOf(pgdata: string): FileOwner {
  const found = ownerOfData(pgdata);
  if (found.ok) return found.value;
  const { reason, message } = found.error;
  if (reason !== 'missing')
    throw notFound(
      reason === 'root' ? `${message}; give it to the user that runs PostgreSQL` : message,
    );
  const owner = recordedOwner(pgdata) ?? findAccount('postgres');
  if (owner === null)
    throw notFound(`${message}, and there is no user postgres; install PostgreSQL first`);
  return { uid: owner.uid, gid: owner.gid };
}

async function programsFor(version: number, pgdata: string, owner: FileOwner): Promise<string> {
  const lastStarted = /^(\/.*?)\/(?:postgres|postmaster)(?: |$)/m.exec(
    readAsOwner(owner, join(pgdata, 'postmaster.opts')) ?? '',
  );
  const folders = [
    ...(lastStarted?.[1] === undefined ? [] : [lastStarted[1]]),
    `/usr/lib/postgresql/${String(version)}/bin`,
    `/usr/pgsql-${String(version)}/bin`,
    ...(process.env['PATH'] ?? '').split(':').filter((folder) => folder.startsWith('/')),
  ];
  for (const folder of folders.filter((one) => existsSync(join(one, 'pg_rewind')))) {
    const { stdout } = await runAsOwner(owner, [join(folder, 'postgres'), '--version'], {
      timeoutMs: TOOL_MS,
    });
    if (Number(/\) (\d+)/.exec(stdout)?.[1]) === version) return folder;
  }
  throw notFound(
    `the programs of PostgreSQL ${String(version)}, including pg_rewind, were not found; install them, or add their folder to PATH`,
  );
}
