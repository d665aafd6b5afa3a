/** Reads from the files of a server what its data is. */
import { statSync } from 'node:fs';
import type { Wal } from '../documents/notes.ts';
import { readControl, type ControlDetails, type ControlFile } from './control-file.ts';
import { asOwner, readAsOwner, writeAsOwner } from '../../../../core/host/owned-files.ts';
import { unusableMark, writtenSettings } from './replication-settings.ts';
import {
  type Server,
  hasFile,
  RECOVERY_SIGNAL,
  STANDBY_SIGNAL,
  timelineFile,
  walFolder,
} from './server.ts';
import { readSharedSettings } from './shared-settings.ts';
import { slotRecordOf } from './slot-record.ts';
import type { Data, DataFault } from '../decide/facts.ts';
import { NO_STANDBY } from '../decide/names.ts';
import { optionsIn } from '../decide/options.ts';
import { isSameTimeline, latestTimeline } from '../decide/wal.ts';
import { recentLossOf } from './possible-loss.ts';
import { losslessTimelinesOf, unsyncedLsnOf } from './lossless-timelines.ts';
import { backupStart, scanWal, timelinesOf, type Timelines } from './wal-files.ts';

export interface DataQuestion {
  readonly control: ControlFile;
  readonly details: ControlDetails;
  /** null: the server is stopped, so an operator may replace its files at any time. */
  readonly pid: number | null;
  /** What the server itself has said, if that is exact enough. */
  readonly end: number | null;
  /** The end of a record that it has replayed; 0: unknown. */
  readonly replayLsn: number;
}

/** Why only a new copy or a backup can make the data usable again; null: nothing is known against it. */
export function unusableData(server: Server): DataFault | null {
  const damage = readAsOwner(server.owner, unusableMark(server));
  if (damage === null) return null;
  return damage === ''
    ? {
        fault: 'half-rewound',
        detail: 'a rewind or a copy was interrupted, so the data is unusable',
      }
    : { fault: 'damaged', detail: Buffer.from(damage, 'latin1').toString().trim() };
}

export const markAsDamaged = (server: Server, why: string): void =>
  writeAsOwner(server.owner, unusableMark(server), `${why}\n`);

export function faultOfData(server: Server): DataFault | null {
  // An operator may have restored a backup over data that was unusable.
  if (hasFile(server, RECOVERY_SIGNAL))
    return {
      fault: 'restored',
      detail: `the data was restored from a backup, and has a ${RECOVERY_SIGNAL}`,
    };
  const unusable = unusableData(server);
  if (unusable === null) return null;
  try {
    return { ...unusable, system: readControl(server).system };
  } catch {
    return unusable;
  }
}

/** Returns a function that remembers how far it has read the WAL of a running server. */
export function dataReader(server: Server): (question: DataQuestion) => Data {
  let last: {
    readonly key: string;
    readonly timelines: Timelines;
    readonly wal: Wal;
    readonly isScanned: boolean;
  } | null = null;
  return ({ control, details, pid, end, replayLsn }) => {
    const backup = hasFile(server, 'backup_label') ? backupStart(server) : null;
    const start = backup ?? control;
    const changedNs = asOwner(
      server.owner,
      () => statSync(walFolder(server), { bigint: true }).ctimeNs,
    );
    const key = [pid, control.system, control.state, start.redoLsn, changedNs].join();
    const known = last?.key === key ? last : null;
    const timelines =
      end !== null && known?.wal.end === end ? known.timelines : timelinesOf(server, start);
    const endOn = (branches: Wal['branches']): number => {
      const isSame =
        known?.isScanned === true &&
        isSameTimeline(latestTimeline(known.wal), latestTimeline({ branches }));
      return (
        end ??
        scanWal(
          server,
          details,
          branches,
          Math.max(start.redoLsn, replayLsn, isSame ? known.wal.end : 0),
        )
      );
    };
    let wal: Wal = { system: control.system, branches: [], end: 0 };
    // A timeline counts only from its first record on.
    for (const branches of timelines.candidates) {
      wal = { ...wal, branches, end: endOn(branches) };
      if (wal.end > latestTimeline(wal).begin) break;
    }
    last = { key, timelines, wal, isScanned: end === null };
    const [written, settings] = [writtenSettings(server), readSharedSettings(server)];
    return {
      wal,
      targetTimelines: timelines.later.filter(
        ({ timeline }) => timeline > Math.max(latestTimeline(wal).timeline, details.neededTimeline),
      ),
      newestTimeline: timelines.newest,
      ownTimeline: Number(readAsOwner(server.owner, timelineFile(server))) || 0,
      loss: recentLossOf(server),
      losslessTimelines: losslessTimelinesOf(server),
      unsyncedLsn: unsyncedLsnOf(server),
      settings,
      slotRecord: slotRecordOf(server),
      minCopies: optionsIn(settings.known).minCopies,
      isCleanPrimary:
        control.state === 'shut down' && backup === null && !hasFile(server, STANDBY_SIGNAL),
      written: {
        names: written.get('synchronous_standby_names') ?? NO_STANDBY,
        slots: written.get('synchronized_standby_slots') ?? '',
      },
    };
  };
}
