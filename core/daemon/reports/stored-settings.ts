/** Keeps the settings of the ring in the state directory. */
import { keptValue } from '../../host/kept-value.ts';
import { statePath } from '../../host/state-files.ts';
import type { RingSettings } from '../../ring/report/ring-settings.ts';
import { agreedSettings, noSettings, StoredSettings } from '../../ring/report/ring-settings.ts';

/** Returns a function that gives the settings in force, from this member's own setting and those that the others report. */
export function keptSettings(
  stateDir: string,
): (isOwn: boolean, others: readonly RingSettings[]) => RingSettings {
  const kept = keptValue(statePath(stateDir, 'ring-settings.json'), StoredSettings, noSettings);
  return (isOwn, others) => {
    kept.set(agreedSettings(kept.get(), isOwn, others));
    return kept.get().ring;
  };
}
