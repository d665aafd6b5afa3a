/** Stores a recording as its differences from the release before it. */
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { differencesBetween } from './differences.ts';
import { subfolder, type Files } from './host-files.ts';
import { filesOf, folderOf, recordingOf, releasesWith, storedRings } from './releases.ts';
import { isSameFormat } from './stored-format.ts';

/** `earlier`: the releases before it, oldest first. Returns a sentence for each ring that was not kept. */
export function storeRelease(
  release: string,
  recording: Files,
  earlier: readonly string[],
): readonly string[] {
  const last = earlier.at(-1);
  const before: Files = last === undefined ? new Map() : recordingOf(last);
  const kept = new Map(recording);
  const notes = storedRings.flatMap((folder) => {
    const ring = subfolder(recording, folder);
    const same = releasesWith(folder).find(
      (other) => earlier.includes(other) && isSameFormat(ring, filesOf(other, folder)),
    );
    if (same === undefined) return [];
    for (const name of ring.keys()) kept.delete(`${folder}/${name}`);
    for (const [name, text] of subfolder(before, folder)) kept.set(`${folder}/${name}`, text);
    return [`${folder}/ of ${release} is not kept, because it has the format of ${same}`];
  });
  rmSync(folderOf(release), { recursive: true, force: true });
  for (const [name, text] of differencesBetween(before, kept)) {
    const path = join(folderOf(release), name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text, 'latin1');
  }
  return notes;
}
