/**
 * Writes a member's history in the background, so that no renewal waits for the disk. While the disk is
 * full or hangs, records wait in memory; if too many wait, the oldest are dropped, and their number is
 * recorded once writing works again.
 */
import { problem, warning, type Problem } from '../../base/problem.ts';
import type { HistoryDraft, HistoryRecord } from '../../ring/history/record.ts';
import { errnoText } from '../../host/errno.ts';
import type { Files } from '../../host/files.ts';
import { openHistoryStore, type HistoryStore, type OpenedStore } from './history-store.ts';
import { statePath } from '../../host/state-files.ts';

export interface HistoryKeeper {
  /** Returns at once. `onStored` is called when no record waits any more. */
  readonly add: (drafts: readonly HistoryDraft[], onStored?: () => void) => void;
  /** Tries once more to write the waiting records. */
  readonly close: () => Promise<void>;
}

export interface KeeperOptions {
  readonly files: Files;
  readonly dir: string;
  readonly epochMs: () => number;
  /** Called once with the existing records, before anything is written. */
  readonly onOpened: (records: readonly HistoryRecord[]) => void;
  /** Called with new records once they are on disk. */
  readonly onKept: (records: readonly HistoryRecord[]) => void;
  readonly onFinding: (found: Problem) => void;
  /** First pause after a failed write; it doubles up to `PAUSE_MS_MAX`. */
  readonly firstPauseMs?: number;
  readonly fileBytes?: number;
}

/** Records that may wait in memory. */
export const WAITING_MAX = 1000;
/** Records per line of the file: damage always costs a whole line. */
const BATCH_MAX = 100;
const FIRST_PAUSE_MS = 1000;
/** Short, because a crash loses the waiting records. */
const PAUSE_MS_MAX = 2000;

interface Loss {
  readonly count: number;
  readonly sinceEpochMs: number;
}

const joined = (a: Loss | null, b: Loss | null): Loss | null =>
  a === null || b === null
    ? (a ?? b)
    : {
        count: a.count + b.count,
        sinceEpochMs: Math.min(a.sinceEpochMs, b.sinceEpochMs),
      };

/** Opens the history in the background. */
export function keepHistory(options: KeeperOptions): HistoryKeeper {
  const { epochMs, onFinding, firstPauseMs = FIRST_PAUSE_MS } = options;
  let store: HistoryStore | null = null;
  let waiting: readonly HistoryDraft[] = [];
  let loss: Loss | null = null;
  let running: Promise<void> | null = null;
  let pause: NodeJS.Timeout | null = null;
  let pauseMs = 0;
  const callbacks: (() => void)[] = [];

  /** Sets the waiting records; drops the oldest if there are too many. */
  const keep = (drafts: readonly HistoryDraft[]): void => {
    const surplus = Math.max(0, drafts.length - WAITING_MAX);
    const sinceEpochMs = drafts[0]?.timeEpochMs ?? epochMs();
    if (surplus > 0) loss = joined(loss, { count: surplus, sinceEpochMs });
    waiting = drafts.slice(surplus);
  };
  const write = async (): Promise<void> => {
    store ??= await open(options, (draft) => (waiting = [draft, ...waiting]));
    while (waiting.length > 0) {
      const lost = loss;
      const batch = waiting.slice(0, BATCH_MAX);
      loss = null;
      waiting = waiting.slice(BATCH_MAX);
      const kept = await store
        .append([...(lost === null ? [] : [gapOf(lost, epochMs())]), ...batch])
        .catch((thrown: unknown) => {
          loss = joined(lost, loss);
          keep([...batch, ...waiting]);
          throw thrown;
        });
      if (pauseMs > 0) onFinding(warning('history-back', 'the history can be written again'));
      pauseMs = 0;
      options.onKept(kept);
    }
    for (const call of callbacks.splice(0)) call();
  };
  const run = (): void => {
    if (running !== null || pause !== null) return;
    running = write()
      .catch((thrown: unknown) => {
        if (pauseMs === 0) onFinding(notWritten(options.dir, thrown));
        pauseMs = Math.min(PAUSE_MS_MAX, Math.max(firstPauseMs, 2 * pauseMs));
        pause = setTimeout(() => {
          pause = null;
          run();
        }, pauseMs);
        pause.unref();
      })
      .finally(() => {
        running = null;
      });
  };
  run();
  return {
    add: (drafts, onStored) => {
      if (onStored) callbacks.push(onStored);
      keep([...waiting, ...drafts]);
      run();
    },
    close: async () => {
      await running;
      if (pause !== null) clearTimeout(pause);
      pause = null;
      if (waiting.length > 0) await write().catch(() => undefined);
      await store?.close();
    },
  };
}

/** Opens the files and reports faults in them; damage of the newest file is also recorded. */
async function open(
  { files, dir, fileBytes, epochMs, onOpened, onFinding }: KeeperOptions,
  note: (draft: HistoryDraft) => void,
): Promise<HistoryStore> {
  const opened = await openHistoryStore({
    files,
    dir,
    ...(fileBytes === undefined ? {} : { fileBytes }),
  });
  for (const fault of opened.faults) onFinding(fault);
  if (opened.tornBytes > 0) onFinding(torn(dir, opened));
  if (opened.isDamaged) {
    const why = opened.faults.at(-1)?.message ?? 'the history was changed';
    note({ ...aboutHistory(epochMs()), event: 'damage', why });
  }
  if (opened.isBehind) note(neverWritten(opened.records.at(-1)?.timeEpochMs, epochMs()));
  onOpened(opened.records);
  return opened.store;
}

const aboutHistory = (timeEpochMs: number): Omit<HistoryDraft, 'event' | 'why'> => ({
  timeEpochMs,
  ticket: null,
  site: null,
  term: null,
  by: 'ring',
  isForced: false,
  outcome: 'done',
});

const gapOf = ({ count, sinceEpochMs }: Loss, timeEpochMs: number): HistoryDraft => {
  const since = new Date(sinceEpochMs).toISOString();
  const why = `${String(count)} events since ${since} are missing: the disk could not be written`;
  return { ...aboutHistory(timeEpochMs), event: 'gap', why };
};

/** Records that the previous daemon ended with events that it could not write. */
function neverWritten(lastEpochMs: number | undefined, timeEpochMs: number): HistoryDraft {
  const since = lastEpochMs === undefined ? '' : ` after ${new Date(lastEpochMs).toISOString()}`;
  const why = `events${since} are missing: the disk could not be written before this member stopped`;
  return { ...aboutHistory(timeEpochMs), event: 'gap', why };
}

const torn = (dir: string, { tornBytes }: OpenedStore): Problem =>
  warning(
    'history-torn',
    `${statePath(dir, 'history')}: removed the last ${String(tornBytes)} bytes, which were being written when this member or its host went down`,
  );

const notWritten = (dir: string, thrown: unknown): Problem =>
  problem(
    'history-not-written',
    `cannot write the history in ${dir}: ${errnoText(thrown)}; tickets are not affected, and the daemon keeps trying`,
  );
