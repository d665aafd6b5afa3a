/** Keeps the revisions of booth.conf in the state directory of the daemon. */
import { readFileSync } from 'node:fs';
import type { ConfigRevision } from '../../ring/config/revision.ts';
import { writeFileAtomic } from '../../host/atomic-file.ts';
import { statePath } from '../../host/state-files.ts';

const pathIn = (stateDir: string): string => statePath(stateDir, 'config-revisions');

/** The revision in force, then the one before it; empty: no daemon has noted one, or the file is damaged. */
export function readRevisions(stateDir: string): readonly ConfigRevision[] {
  try {
    const lines = readFileSync(pathIn(stateDir), 'utf8').trimEnd().split('\n');
    return lines.flatMap((line) => {
      const [, number, fingerprint] = /^([1-9]\d{0,8}) (\S+)$/.exec(line) ?? [];
      if (number === undefined || fingerprint === undefined) return [];
      return [{ revision: Number(number), fingerprint }];
    });
  } catch {
    return [];
  }
}

/** A failure is ignored: the number only helps to compare files, and the next change is noted again. */
export function writeRevisions(stateDir: string, revisions: readonly ConfigRevision[]): void {
  const lines = revisions.map(
    ({ revision, fingerprint }) => `${String(revision)} ${fingerprint}\n`,
  );
  void writeFileAtomic(pathIn(stateDir), lines.join(''), 0o600).catch(() => undefined);
}
