/** Keeps the id of the ring in the state directory. */
import { randomBytes } from 'node:crypto';
import { writeFileAtomic } from '../../host/atomic-file.ts';
import { agreedRingId, isRingId, newRingId } from '../../ring/metrics/ring-id.ts';
import { statePath } from '../../host/state-files.ts';
import { readText } from '../../host/owned-files.ts';

const pathIn = (stateDir: string): string => statePath(stateDir, 'ring-id');

/** Returns a function that gives the id; `others`: what the other members have said. */
export function keptRingId(
  stateDir: string,
  epochMs: () => number,
): (others: readonly string[]) => string {
  const path = pathIn(stateDir);
  let id = readId(path);
  return (others) => {
    const agreed = agreedRingId(id ?? newId(epochMs()), others);
    if (agreed !== id) {
      id = agreed;
      // If that fails, the other members know it.
      void writeFileAtomic(path, `${id}\n`, 0o600).catch(() => undefined);
    }
    return agreed;
  };
}

const newId = (epochMs: number): string => newRingId(epochMs, randomBytes(1).toString('hex'));

/** null: this is the first start, or the file is damaged. */
function readId(path: string): string | null {
  try {
    const text = readText(path).trim();
    return isRingId(text) ? text : null;
  } catch {
    return null;
  }
}
