/** What a daemon may rely on at its next start is on disk before anybody is told so (R7). */
import { copyFile, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { bootNote } from '../../../core/daemon/journal/boot-note.ts';
import { bootId } from '../../../core/host/boot-clock.ts';
import { bootEntry } from '../../../core/ring/member/journal-entry.ts';
import { openJournal } from '../../../core/daemon/journal/open-journal.ts';
import type { Files } from '../../../core/host/files.ts';
import { nodeFiles } from '../../../core/host/node-files.ts';
import { openMemory } from '../../../core/daemon/journal/restore-state.ts';
import { makeTemporaryDirectory } from '../../support/temporary-directory.ts';
import { testWith } from '../../support/requirements.ts';

/** Opens the memory of a member as its next run does. */
async function openIn(path: string) {
  const opened = await openMemory(path);
  if (!opened.ok) throw new Error(opened.error.message);
  return opened.value;
}

test('the memory of a member is complete once that is on disk, and not where it cannot be', async () => {
  const { path, remove } = await makeTemporaryDirectory('memory');
  onTestFinished(remove);
  const open = () => openIn(path);
  const first = await open();
  expect(first.recollection.isMemoryComplete).toBe(false);
  await first.close();
  let isTold = false;
  first.declareComplete(() => (isTold = true));
  const second = await open();
  expect(second.recollection.isMemoryComplete).toBe(false);
  expect(isTold).toBe(false);
  await new Promise<void>((resolve) => {
    second.declareComplete(resolve);
  });
  await second.close();
  const third = await open();
  expect(third.recollection.isMemoryComplete).toBe(true);
  await third.close();
});

// Only root can write the note in /run/geobooth that reveals the restore.
testWith(
  ['root'],
  'a journal that is restored from a backup while the host runs is not trusted',
  async () => {
    const { path, remove } = await makeTemporaryDirectory('memory');
    onTestFinished(remove);
    const [journal, backup] = [join(path, 'journal'), join(path, 'backup')];
    const run = async (start: number) => {
      const memory = await openIn(path);
      await new Promise<void>((resolve) => {
        memory.declareComplete(resolve);
      });
      await new Promise((resolve) => {
        memory.journal.append([bootEntry(bootId(), 0, start, null)], resolve);
      });
      await memory.close();
      return memory;
    };
    await run(1);
    await copyFile(journal, backup);
    expect((await run(2)).recollection.isMemoryComplete).toBe(true);
    // Over the same file, as `cp` does.
    await writeFile(journal, await readFile(backup));
    const fooled = await run(3);
    expect(fooled.recollection.isMemoryComplete).toBe(false);
    expect(fooled.findings.map(({ code }) => code)).toEqual(['journal-put-back']);
    expect((await run(4)).recollection.isMemoryComplete).toBe(true);
  },
);

test('what is noted for this boot is whole, whatever was there, and nothing where no file can be', async () => {
  const { path, remove } = await makeTemporaryDirectory('notes');
  onTestFinished(remove);
  const note = bootNote('/some/state', join(path, 'run'));
  expect(note.read()).toBe('');
  note.write('a long mark\nand another one');
  note.write('short');
  expect(bootNote('/some/state', join(path, 'run')).read()).toBe('short');
  expect(bootNote('/other/state', join(path, 'run')).read()).toBe('');
  note.close();
  await rm(join(path, 'run'), { recursive: true });
  await writeFile(join(path, 'run'), '');
  note.write('nowhere');
  expect(note.read()).toBe('');
});

test('a disk that makes no new journal durable leaves a short note, and a journal that is believed', async () => {
  const { path, remove } = await makeTemporaryDirectory('memory');
  onTestFinished(remove);
  let noted = '';
  const note = { read: () => noted, write: (text: string) => (noted = text) };
  const open = (files: Files) => openJournal({ dir: path, files, note, snapshot: () => [] });
  const first = await open(nodeFiles);
  if (!first.ok) throw new Error(first.error.message);
  const { journal } = first.value;
  await new Promise((resolve) => {
    journal.declareComplete(resolve);
  });
  await new Promise((resolve) => {
    journal.append([bootEntry(bootId(), 0, 1, null)], resolve);
  });
  for (let tries = 0; tries < 10; tries += 1) {
    const failed = await open({ ...nodeFiles, rename: () => Promise.reject(new Error('no')) });
    expect(failed.ok).toBe(false);
    expect(noted.length).toBeLessThanOrEqual(64);
  }
  await journal.close();
  const again = await open(nodeFiles);
  expect(again.ok && again.value.isComplete).toBe(true);
});
