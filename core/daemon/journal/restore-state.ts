/** Locks the state directory, and reads from the journal what the member must remember (R3, R7). */
import { problem, warning, type Problem, err, ok, type Result } from '../../base/problem.ts';
import type { MemberRole } from '../../base/role.ts';
import { bootId } from '../../host/boot-clock.ts';
import { errnoText } from '../../host/errno.ts';
import { lockFolder, type HeldFolder } from '../../host/lock-file.ts';
import { nodeFiles } from '../../host/node-files.ts';
import { bootNote } from './boot-note.ts';
import { openJournal } from './open-journal.ts';
import type { DurableJournal } from './journal.ts';
import type { Recollection } from '../../ring/member/model.ts';
import type { JournalEntry } from '../../ring/member/ports.ts';
import { remember } from '../../ring/member/journal-entry.ts';

export interface Memory {
  readonly journal: DurableJournal;
  readonly recollection: Omit<Recollection, 'cluster'>;
  readonly findings: readonly Problem[];
  /** Sets the source of the entries for a rewritten journal. */
  readonly keepFrom: (snapshot: () => readonly JournalEntry[]) => void;
  /** Notes that lost promises have been dealt with; `onDurable` is called when later starts can rely on it. */
  readonly declareComplete: (onDurable: () => void) => void;
  /** Closes the journal and unlocks the state directory. */
  readonly close: () => Promise<void>;
}

/** Opens the journal in the state directory. A damaged one is renamed and reported. `onFlush`: see `JournalSettings`. */
export async function openMemory(
  stateDir: string,
  role: MemberRole,
  onFlush?: (tookMs: number) => void,
): Promise<Result<Memory, Problem>> {
  const lock = await lockState(stateDir);
  if (!lock.ok) return lock;
  const opened = await openLocked(stateDir, role, lock.value, onFlush);
  if (!opened.ok) await lock.value.release();
  return opened;
}

/**
 * Opening a journal replaces its file, so a running daemon that uses the same directory would lose its later
 * writes. The two may have different lock files and addresses, so the directory has its own lock.
 */
async function lockState(stateDir: string): Promise<Result<HeldFolder, Problem>> {
  try {
    await nodeFiles.makeDirectory(stateDir);
    const locked = await lockFolder(stateDir);
    if (!locked.ok) return locked;
    return locked.value === null ? err(stateInUse(stateDir)) : ok(locked.value);
  } catch (thrown) {
    return err(stateUnusable(stateDir, errnoText(thrown)));
  }
}

const stateInUse = (stateDir: string): Problem =>
  problem(
    'state-directory-in-use',
    `another daemon uses the state directory ${stateDir}: stop that daemon first, or choose another directory with --state-dir`,
  );

const stateUnusable = (stateDir: string, reason: string): Problem =>
  problem(
    'state-directory-unusable',
    `cannot use the state directory ${stateDir}: ${reason}; choose a folder that this user can read and write with --state-dir`,
  );

async function openLocked(
  stateDir: string,
  role: MemberRole,
  lock: HeldFolder,
  onFlush: ((tookMs: number) => void) | undefined,
): Promise<Result<Memory, Problem>> {
  let snapshot: (() => readonly JournalEntry[]) | null = null;
  const note = bootNote(stateDir);
  const opened = await openJournal({
    dir: stateDir,
    files: nodeFiles,
    note,
    // A new container has no note. A site would lose its leases in an upgrade from a release that wrote none.
    needsNote: role === 'arbitrator',
    snapshot: () => snapshot?.() ?? [],
    onFlush,
  });
  if (!opened.ok) return opened;
  const { journal, entries, isComplete, findings } = opened.value;
  const remembered = remember(entries, bootId());
  const isUnderstood = remembered !== null;
  return ok({
    journal,
    recollection: {
      tickets: remembered?.tickets ?? new Map(),
      isSameBoot: remembered?.isSameBoot ?? false,
      isMemoryComplete: isComplete && isUnderstood,
      lastStart: remembered?.lastStart ?? 0,
      lists: remembered?.lists ?? null,
    },
    findings: isUnderstood ? findings : [...findings, notUnderstood(stateDir)],
    keepFrom: (give) => {
      snapshot = give;
    },
    declareComplete: (onDurable) => {
      journal.declareComplete((failure) => {
        if (failure === null) onDurable();
      });
    },
    close: async () => {
      await journal.close();
      note.close();
      await lock.release();
    },
  });
}

const notUnderstood = (stateDir: string): Problem =>
  warning(
    'journal-not-understood',
    `this member does not vote yet, because this release cannot read the entries of the journal in ${stateDir}: it votes when all promises it may have made have expired`,
  );
