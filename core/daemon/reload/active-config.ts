/** Keeps the settings that a running daemon works with, and puts others in force. */
import type { Problem } from '../../base/problem.ts';
import type { Clock, Defer, Log } from '../../ring/member/ports.ts';
import { isKeyChanged } from './compare-settings.ts';
import { writeFormerKey, writeKeyInUse } from './former-key.ts';
import type { MemberAccess } from '../member-access.ts';
import type { DaemonSettings } from '../settings.ts';
import { fingerprintsOf, type Fingerprints, type Undo } from './unconfirmed-file.ts';

/** The daemon around the settings. */
export interface ReloadScene {
  readonly running: MemberAccess;
  readonly clock: Clock;
  /** The default is a timer that does not keep the process alive. */
  readonly defer?: Defer;
  readonly log: Log;
  /** Called with the new settings once they are in force. */
  readonly onChange: (settings: DaemonSettings) => void;
}

export interface ActiveConfig {
  current: DaemonSettings;
  /** What the last reload replaced; null: unknown. */
  undo: Undo | null;
}

/** Whether these fingerprints are those in force. Without `keyFingerprint` only the configuration counts. */
export function isActive(
  { fingerprint, keyFingerprint }: Partial<Fingerprints>,
  { current }: ActiveConfig,
): boolean {
  const now = fingerprintsOf(current);
  return (
    fingerprint === now.fingerprint &&
    (keyFingerprint === undefined || keyFingerprint === now.keyFingerprint)
  );
}

/** Puts settings in force; returns the reasons if the member refuses them. */
export async function activate(
  next: DaemonSettings,
  active: ActiveConfig,
  scene: ReloadScene,
): Promise<readonly Problem[]> {
  const refused = await changeMember(active.current, next, scene);
  if (refused.length > 0) return refused;
  active.current = next;
  scene.onChange(next);
  return [];
}

async function changeMember(
  before: DaemonSettings,
  next: DaemonSettings,
  { running, clock }: ReloadScene,
): Promise<readonly Problem[]> {
  if (isKeyChanged(before, next) && before.key !== null && next.key !== null) {
    const { stateDir } = before;
    const kept = await writeFormerKey(stateDir, before.key, clock.epochMs());
    const noted = kept.ok ? await writeKeyInUse(stateDir, next.key) : kept;
    if (!noted.ok) return [noted.error];
  }
  return new Promise((resolve) => {
    running.reload({ config: next.config, key: next.key }, resolve);
  });
}
