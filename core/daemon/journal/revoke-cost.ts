/** Keeps how long the cluster needs to revoke one of many tickets, as most starts have nothing to revoke and cannot measure it. */
import { writeFileAtomic } from '../../host/atomic-file.ts';
import { statePath } from '../../host/state-files.ts';
import { readText } from '../../host/owned-files.ts';

const pathIn = (stateDir: string): string => statePath(stateDir, 'revoke-cost');

/** In milliseconds; null: never measured, or the file is damaged. */
export function readRevokeCost(stateDir: string): number | null {
  try {
    const costMs = Number(readText(pathIn(stateDir)));
    return costMs > 0 && Number.isFinite(costMs) ? costMs : null;
  } catch {
    return null;
  }
}

/** If that fails, the next start sets no limit; the journal reports the disk. */
export function keepRevokeCost(stateDir: string, costMs: number): void {
  writeFileAtomic(pathIn(stateDir), `${String(costMs)}\n`, 0o600).catch(() => undefined);
}
