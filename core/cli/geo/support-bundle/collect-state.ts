/** Collects the files of the state directory that its table allows in a report. */
import { readHistory } from '../../../daemon/history/read-history.ts';
import { readJournal } from '../../../daemon/journal/journal-format.ts';
import { nodeFiles } from '../../../host/node-files.ts';
import { stateFileOf, stateFiles, stateName } from '../../../host/state-files.ts';
import { historyLines } from '../history/history-text.ts';
import {
  collected,
  collectedJson,
  notCollected,
  type BundlePart,
} from '../../../host/bundle-part.ts';
import { collectLog, collectText } from './collect-logs.ts';
import { readWhole, statusOf, type OwnedFolder } from './owned-folder.ts';

/** Far more than a daemon writes. */
const TEXT_FILES_MAX = 64;

export async function collectState(
  folder: OwnedFolder,
  hasGuard: boolean,
): Promise<readonly BundlePart[]> {
  const { names } = folder;
  const texts = names.filter((name) => stateFileOf(name)?.report === 'text');
  const logs = Object.entries(stateFiles)
    .flatMap(([name, { report }]) => (report === 'log' && name.endsWith('.log') ? name : []))
    .filter((name) => hasGuard || name !== stateName('guard.log') || names.includes(name));
  const journal = readWhole(folder, stateName('journal'));
  return [
    collected('state-directory.txt', names.map((name) => listingLine(folder, name)).join('')),
    journal.ok
      ? collectedJson('journal.json', readJournal(journal.value))
      : notCollected('journal.json', journal.error),
    await collectHistory(folder),
    ...texts.slice(0, TEXT_FILES_MAX).map((name) => collectText(folder, name)),
    ...logs.flatMap((name) => collectLog(folder, name)),
  ];
}

function listingLine(folder: OwnedFolder, name: string): string {
  const stats = statusOf(folder, name);
  if (stats === null) return `${name}\n`;
  const { mode, uid, size, mtime } = stats;
  return `${name}\tmode ${mode.toString(8)}\tuser ${String(uid)}\t${String(size)} bytes\t${mtime.toJSON()}\n`;
}

async function collectHistory({ path }: OwnedFolder): Promise<BundlePart> {
  const whole = await readHistory(nodeFiles, path);
  if (!whole.ok) return notCollected('history.txt', whole.error.message);
  const { records, faults } = whole.value;
  return collected(
    'history.txt',
    `${historyLines(records)}${faults.map(({ message }) => `${message}\n`).join('')}`,
  );
}
