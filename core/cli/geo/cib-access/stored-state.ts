/** Tells whether what the daemon has stored about its resources can still be true. */
import { readJournal, type ReadJournal } from '../../../daemon/journal/journal-format.ts';
import { withChildUpdated } from '../../../cluster/xml/element.ts';
import { element, type XmlElement } from '../../../cluster/xml/element.ts';
import { bootId } from '../../../host/boot-clock.ts';
import { closing, openTrusted, readAll } from '../../../host/owned-files.ts';
import { statePath } from '../../../host/state-files.ts';

const JOURNAL_BYTES_MAX = 256 << 20;

/** Throws if the file cannot be read. */
export const readJournalFile = (path: string): ReadJournal =>
  readJournal(closing(openTrusted(path), (file) => readAll(file, path, JOURNAL_BYTES_MAX)));

/**
 * True if no daemon has run since this host booted. Each start of a daemon writes the id of the boot to its journal. The
 * times of files would not do, because clocks are often stepped after a boot.
 */
export function isFromEarlierBoot(stateDir: string): boolean {
  try {
    const { entries } = readJournalFile(statePath(stateDir, 'journal'));
    const last = entries.findLast((entry) => entry['kind'] === 'boot')?.['bootId'];
    return typeof last === 'string' && last !== (bootId() ?? last);
  } catch {
    return false;
  }
}

/** The tickets that had a lease when the daemon ended. Unlike the CIB, the journal is written before a resource starts. */
export function leasedTickets(stateDir: string): readonly string[] {
  try {
    const { entries } = readJournalFile(statePath(stateDir, 'journal'));
    const last = new Map(entries.map((entry) => [entry['ticket'], entry['lease'] ?? null]));
    return [...last].flatMap(([name, lease]) =>
      typeof name === 'string' && lease !== null ? name : [],
    );
  } catch {
    return [];
  }
}

export const NOT_SINCE_BOOT = 'the daemon has not run since this host booted';

/** The CIB without the results of operations and the states of tickets. */
export const withoutStatus = (root: XmlElement): XmlElement =>
  withChildUpdated(root, { name: 'status' }, () => element('status'));
