/** Reads the beginning of pg_control, which is the same in all supported versions. pg_controldata shows the rest. */
import { endianness } from 'node:os';
import { join } from 'node:path';
import { viewOf } from '../../../../core/ring/wire/byte-layout.ts';
import { closing, openAsOwner, readAll, readAsOwner } from '../../../../core/host/owned-files.ts';
import { mustRun, type Server } from './server.ts';
import { PostgresFailure } from './failure.ts';
import { formatsOf, type FileFormats } from './versions.ts';

/** `DBState` of pg_control.h. */
const STATES = [
  'starting',
  'shut down',
  'shut down in recovery',
  'shutting down',
  'in crash recovery',
  'in archive recovery',
  'in production',
] as const;
const FIELD = { system: 0, version: 8, state: 16, redoLsn: 40, timeline: 48 } as const;

/** PostgreSQL writes numbers in the byte order of its host. */
export const IS_LITTLE_ENDIAN = endianness() === 'LE';

export interface ControlFile {
  readonly system: string;
  readonly version: number;
  readonly state: (typeof STATES)[number] | undefined;
  /** Of the last checkpoint. */
  readonly redoLsn: number;
  readonly timeline: number;
}

/** Throws if the file cannot be read. */
export function readControl({ owner, pgdata }: Server): ControlFile {
  const path = join(pgdata, 'global/pg_control');
  const view = viewOf(closing(openAsOwner(owner, path, 'r'), (file) => readAll(file, path)));
  return {
    system: String(view.getBigUint64(FIELD.system, IS_LITTLE_ENDIAN)),
    version: view.getUint32(FIELD.version, IS_LITTLE_ENDIAN),
    state: STATES[view.getUint32(FIELD.state, IS_LITTLE_ENDIAN)],
    redoLsn: Number(view.getBigUint64(FIELD.redoLsn, IS_LITTLE_ENDIAN)),
    timeline: view.getUint32(FIELD.timeline, IS_LITTLE_ENDIAN),
  };
}

/** A standby needs these limits at least as high as the primary that wrote its WAL. Each has its label in pg_controldata. */
const LIMITS = {
  max_connections: 'max_connections',
  max_worker_processes: 'max_worker_processes',
  max_wal_senders: 'max_wal_senders',
  max_prepared_transactions: 'max_prepared_xacts',
  max_locks_per_transaction: 'max_locks_per_xact',
} as const;

export const limitNames: readonly string[] = Object.keys(LIMITS);

export interface ControlDetails {
  readonly segmentBytes: number;
  readonly pageBytes: number;
  /** The version field of a page of the WAL; null: unknown. */
  readonly walMagic: number | null;
  /** The server does not start without the history of this timeline. */
  readonly neededTimeline: number;
  readonly limits: Readonly<Record<string, number>>;
}

/** Throws if the keeper would misread pg_control. For a version that it does not know, it must at least agree with pg_controldata. */
function checkedFormats(server: Server, shown: string): FileFormats | null {
  const major = Number(readAsOwner(server.owner, join(server.pgdata, 'PG_VERSION')));
  const [formats, { version, system }] = [formatsOf(major), readControl(server)];
  if (version === (formats?.control ?? version) && shown.includes(` ${system}\n`)) return formats;
  throw new PostgresFailure(
    `pg_control has the format ${String(version)}, which geobooth cannot read for PostgreSQL ${String(major)}`,
  );
}

export async function controlDetails(server: Server): Promise<ControlDetails> {
  const text = await mustRun(server, 'pg_controldata', [server.pgdata], { timeoutMs: 60_000 });
  const valueOf = (label: string): number => {
    const [, digits] = new RegExp(`${label}: +(\\d+)$`, 'm').exec(text) ?? [];
    if (digits === undefined) throw new PostgresFailure(`pg_controldata does not show "${label}"`);
    return Number(digits);
  };
  return {
    walMagic: checkedFormats(server, text)?.wal ?? null,
    segmentBytes: valueOf('Bytes per WAL segment'),
    pageBytes: valueOf('WAL block size'),
    neededTimeline: Math.max(valueOf("checkpoint's TimeLineID"), valueOf("ending loc's timeline")),
    limits: Object.fromEntries(
      Object.entries(LIMITS).map(([name, label]) => [name, valueOf(`${label} setting`)]),
    ),
  };
}
