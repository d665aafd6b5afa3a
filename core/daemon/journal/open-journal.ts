/**
 * Reads a member's journal at the start (R7), and writes its entries to a new file before they
 * are used, because the data that was read may never have been fsynced.
 */
import { problem, warning, type Problem, err, ok, type Result } from '../../base/problem.ts';
import { withoutBootId } from '../../ring/member/journal-entry.ts';
import type { JournalEntry } from '../../ring/member/ports.ts';
import { errnoText } from '../../host/errno.ts';
import type { Files } from '../../host/files.ts';
import {
  journalPath,
  runJournal,
  writeFresh,
  type DurableJournal,
  type JournalSettings,
  type JournalStart,
} from './journal.ts';
import { readJournal, type ReadJournal } from './journal-format.ts';
import { statePath } from '../../host/state-files.ts';

export interface JournalOptions extends Pick<
  JournalSettings,
  'dir' | 'files' | 'snapshot' | 'note' | 'onFlush'
> {
  /** Without a note, the journal is doubted as it is after a boot. */
  readonly needsNote?: boolean;
  /** A longer file is rewritten; default 4 MiB. */
  readonly maxBytes?: number;
  /** Any clock that does not step; default: the clock of the process. */
  readonly monotonicMs?: () => number;
  /** Gives the number in the name of a damaged file. */
  readonly epochMs?: () => number;
}

export interface OpenedJournal {
  readonly journal: DurableJournal;
  /** Oldest first. */
  readonly entries: readonly JournalEntry[];
  /**
   * False: promises of this member may be missing, after a first start, or a lost or damaged file. The member
   * abstains (R7), then calls `declareComplete`; until then this stays false at every start.
   */
  readonly isComplete: boolean;
  /** For the log: incomplete end, damaged file, no file, full disk. */
  readonly findings: readonly Problem[];
}

const DEFAULT_MAX_BYTES = 4 << 20;
/** A longer file was not written by this program. */
const MAX_READ_BYTES = 256 << 20;

/** Fails if the directory cannot be read or written; a full disk is only a finding. */
export async function openJournal(
  options: JournalOptions,
): Promise<Result<OpenedJournal, Problem>> {
  const { dir, files } = options;
  try {
    await files.makeDirectory(dir);
    const bytes = await files.read(journalPath(dir), MAX_READ_BYTES);
    const found = bytes === null ? null : readJournal(bytes);
    const isUsable = found !== null && !['corrupt', 'other-version'].includes(found.end.kind);
    const isKept = found === null || isUsable;
    const isPutBack = lacksNoted(bytes, options.note);
    const place = isKept ? '' : await setAside(files, dir, options.epochMs ?? Date.now);
    const findings = [...describe(found, dir, place), ...(isPutBack ? [putBack(dir)] : [])];
    const isComplete = isUsable && found.header.isComplete && !isPutBack;
    const entries = entriesToKeep(found, options);
    const fresh = await writeFresh(options, { isComplete }, entries);
    if (fresh.kind === 'fresh') {
      const journal = start(options, { current: fresh.current, isComplete });
      return ok({ journal, entries, isComplete, findings });
    }
    if (!['ENOSPC', 'EDQUOT'].includes(fresh.code)) return err(fresh.failure);
    const journal = start(options, { current: null, isComplete });
    return ok({ journal, entries, isComplete, findings: [...findings, fresh.failure] });
  } catch (thrown) {
    return err(
      problem(
        'journal-unusable',
        `cannot use the state directory ${dir}: ${errnoText(thrown)}; choose a folder that this ` +
          'user can read and write with --state-dir',
      ),
    );
  }
}

/** The doubt is stored in the entries, because this start writes a note even if it fails later. */
function entriesToKeep(
  found: ReadJournal | null,
  { needsNote, note }: JournalOptions,
): readonly JournalEntry[] {
  const entries = found?.entries ?? [];
  return needsNote === true && (note?.read() ?? '') === '' ? withoutBootId(entries) : entries;
}

/** Marks of frames, one of which was the last in this journal since the host was booted. */
function lacksNoted(journal: Uint8Array | null, note: JournalOptions['note']): boolean {
  const noted = note?.read() ?? '';
  if (journal === null || noted === '') return false;
  const text = Buffer.from(journal.buffer, journal.byteOffset, journal.length);
  return !noted.split('\n').some((mark) => text.includes(`${mark} `));
}

const putBack = (dir: string): Problem =>
  warning(
    'journal-put-back',
    `this member does not vote yet, because the journal in ${dir} was restored from a backup: it votes ` +
      'when all other members have answered, or all promises it may have made have expired',
  );

const start = (options: JournalOptions, from: JournalStart): DurableJournal =>
  runJournal(
    {
      maxBytes: DEFAULT_MAX_BYTES,
      monotonicMs: () => performance.now(),
      ...options,
    },
    from,
  );

/** Renames the file to `journal.corrupt-<epochMs>`, without replacing an existing one. */
async function setAside(files: Files, dir: string, epochMs: () => number): Promise<string> {
  let stamp = epochMs();
  while (await files.exists(statePath(dir, 'journal.corrupt-*', stamp))) stamp += 1;
  const aside = statePath(dir, 'journal.corrupt-*', stamp);
  await files.rename(journalPath(dir), aside);
  await files.syncDirectory(dir);
  return aside;
}

function describe(found: ReadJournal | null, dir: string, aside: string): Problem[] {
  const path = journalPath(dir);
  if (found === null) {
    return [
      warning(
        'journal-new',
        `no journal in ${dir}: this is the first start, or the state of this member was lost`,
      ),
    ];
  }
  switch (found.end.kind) {
    case 'whole':
      return [];
    case 'torn':
      return [
        warning(
          'journal-torn',
          `${path}: ignored the last ${found.end.lostBytes} bytes, which were being written when this ` +
            'member or its host went down; no vote or promise is lost',
        ),
      ];
    case 'corrupt':
      return [
        problem(
          'journal-corrupt',
          `this member does not vote yet, because its journal ${path} is damaged at byte ` +
            `${found.end.atByte}: it votes when all promises it may have made have expired; the damaged ` +
            `file is kept as ${aside}`,
        ),
      ];
    case 'other-version':
      return [
        problem(
          'journal-other-version',
          `this member does not vote yet, because its journal ${path} has version ` +
            `${String(found.end.version)}, which this release cannot read: it votes when all promises it ` +
            `may have made have expired; the file is kept as ${aside}`,
        ),
      ];
  }
}
