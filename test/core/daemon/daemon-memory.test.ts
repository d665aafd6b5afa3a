/** What a daemon may rely on at its next start is on disk before anybody is told so (R7). */
import { chmod, copyFile, readFile, rename, rm, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { MemberRole } from '../../../core/base/role.ts';
import { bootNote } from '../../../core/daemon/journal/boot-note.ts';
import { bootId } from '../../../core/host/boot-clock.ts';
import { bootEntry, ticketEntry } from '../../../core/ring/member/journal-entry.ts';
import { initialDurable } from '../../../core/ring/ticket/state.ts';
import { openJournal } from '../../../core/daemon/journal/open-journal.ts';
import type { Files } from '../../../core/host/files.ts';
import { nodeFiles } from '../../../core/host/node-files.ts';
import { openMemory } from '../../../core/daemon/journal/restore-state.ts';
import { folderForThisTest } from '../../support/test-folder.ts';

/** Opens the memory of a member as its next run does. */
async function openIn(path: string, role: MemberRole = 'site') {
  const opened = await openMemory(path, role);
  if (!opened.ok) throw new Error(opened.error.message);
  return opened.value;
}

test('the memory of a member is complete once that is on disk, and not where it cannot be', async () => {
  const { path } = await folderForThisTest('memory');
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

test('a journal that is restored from a backup while the host runs is not trusted', async () => {
  const { path } = await folderForThisTest('memory');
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
});

test.each([
  { role: 'arbitrator', hasNote: true, isSameBoot: true },
  { role: 'arbitrator', hasNote: false, isSameBoot: false },
  { role: 'site', hasNote: false, isSameBoot: true },
] as const)(
  'the journal of this boot counts as such: $isSameBoot (role: $role, note: $hasNote)',
  async ({ role, hasNote, isSameBoot }) => {
    const { path } = await folderForThisTest('memory');
    const first = await openIn(join(path, 'old'), role);
    const entries = [bootEntry(bootId(), 0, 1), ticketEntry('db', { ...initialDurable, term: 7 })];
    await new Promise((resolve) => {
      first.journal.append(entries, resolve);
    });
    await first.close();
    // A note belongs to the path of a state directory.
    const stateDir = join(path, hasNote ? 'old' : 'new');
    await rename(join(path, 'old'), stateDir);
    for (const start of ['a start that fails', 'the next start']) {
      const { recollection, close } = await openIn(stateDir, role);
      await close();
      expect(recollection.isSameBoot, start).toBe(isSameBoot);
      expect(recollection.tickets.get('db')?.term, start).toBe(7);
    }
  },
);

test('a note is neither read nor written behind a link, or in a folder that other users can change', async () => {
  const { path } = await folderForThisTest('notes');
  const [folder, link] = [join(path, 'run'), join(path, 'link')];
  const replace = (where: string, text: string) => {
    const note = bootNote('/some/state', where);
    const before = note.read();
    note.write(text);
    note.close();
    return before;
  };
  replace(folder, 'first');
  await symlink(folder, link);
  expect(replace(link, 'second')).toBe('');
  await chmod(folder, 0o777);
  expect(replace(folder, 'third')).toBe('');
  await chmod(folder, 0o700);
  expect(replace(folder, 'fourth')).toBe('first');
});

test('what is noted for this boot is whole, whatever was there, and nothing where no file can be', async () => {
  const { path } = await folderForThisTest('notes');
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
  const { path } = await folderForThisTest('memory');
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
