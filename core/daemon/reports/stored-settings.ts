/** Keeps the settings of the ring in the state directory. */
import { readFileSync } from 'node:fs';
import { Check } from 'typebox/schema';
import { writeFileAtomic } from '../../host/atomic-file.ts';
import { statePath } from '../../host/state-files.ts';
import {
  agreedSettings,
  noSettings,
  RingSettings,
  StoredSettings,
} from '../../ring/report/ring-settings.ts';

/** Returns a function that gives the settings in force, from this member's own setting and those that the others report. */
export function keptSettings(
  stateDir: string,
): (isOwn: boolean, others: readonly RingSettings[]) => RingSettings {
  const path = statePath(stateDir, 'ring-settings.json');
  let stored = read(path);
  let written = Promise.resolve();
  return (isOwn, others) => {
    const before = JSON.stringify(stored);
    stored = agreedSettings(stored, isOwn, others);
    const text = JSON.stringify(stored);
    // If the write fails, the other members supply the settings after the next start.
    if (text !== before)
      written = written
        .then(() => writeFileAtomic(path, `${text}\n`, 0o600))
        .catch(() => undefined);
    return stored.ring;
  };
}

function read(path: string): StoredSettings {
  try {
    const value: unknown = JSON.parse(readFileSync(path, 'utf8'));
    return Check(StoredSettings, value) ? value : noSettings;
  } catch {
    return noSettings;
  }
}
