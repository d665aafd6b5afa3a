/** Keeps the history of booth.conf and of the key in the state directory of the daemon. */
import type { ConfigHistory } from '../../ring/config/revision.ts';
import { writeFileAtomic } from '../../host/atomic-file.ts';
import { statePath } from '../../host/state-files.ts';
import { readText } from '../../host/owned-files.ts';

const pathIn = (stateDir: string): string => statePath(stateDir, 'config-revisions');

/** Empty: no daemon has written it, or the file is damaged. */
export function readConfigHistory(stateDir: string): ConfigHistory {
  try {
    const text = readText(pathIn(stateDir));
    return {
      versions: [...text.matchAll(/^([1-9]\d{0,8}) (\S+)$/gm)].map(
        ([, number, fingerprint = '']) => ({ revision: Number(number), fingerprint }),
      ),
      keys: [...text.matchAll(/^key (\S+)$/gm)].map(([, fingerprint = '']) => fingerprint),
    };
  } catch {
    return { versions: [], keys: [] };
  }
}

/** A failure is ignored: the history only helps to compare files, and the next change writes it again. */
export async function writeConfigHistory(
  stateDir: string,
  { versions, keys }: ConfigHistory,
): Promise<void> {
  const lines = [
    ...versions.map(({ revision, fingerprint }) => `${String(revision)} ${fingerprint}\n`),
    ...keys.map((fingerprint) => `key ${fingerprint}\n`),
  ];
  await writeFileAtomic(pathIn(stateDir), lines.join(''), 0o600).catch(() => undefined);
}
