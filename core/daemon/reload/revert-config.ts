/** Reverts the last reload: settings, booth.conf and key. */
import type { ConfigReloaded } from '../../api/documents.ts';
import { problem, warning, type Problem, err, ok, type Result } from '../../base/problem.ts';
import { readKey } from '../../client/here/member-and-key.ts';
import type { Log } from '../../ring/member/ports.ts';
import { activate, isActive, type ActiveConfig, type ReloadScene } from './active-config.ts';
import { describeReload, isSameKey } from './compare-settings.ts';
import type { ConfirmationTimer } from './confirmation-timer.ts';
import type { ConfigFiles } from '../http/config-files.ts';
import { restoreFiles } from './replaced-files.ts';
import type { RevisionBook } from './revision-book.ts';
import { fingerprintsOf, type Fingerprints } from './unconfirmed-file.ts';

export interface ReloadWork {
  readonly active: ActiveConfig;
  readonly files: ConfigFiles;
  readonly revisions: RevisionBook;
  readonly confirmation: ConfirmationTimer;
  readonly scene: ReloadScene;
}

export type ReloadOutcome = Result<ConfigReloaded, readonly Problem[]>;

/** Restores the previous configuration if `named` is the one in force. */
export async function revertConfig(
  named: Partial<Fingerprints>,
  { active, files, revisions, confirmation, scene }: ReloadWork,
): Promise<ReloadOutcome> {
  const { current: before, undo } = active;
  if (!isActive(named, active)) return err([nothingToRevert]);
  if (undo === null) return err([cannotRevert]);
  // NAME.local.conf belongs to this host alone and was not part of the reload.
  const former = { ...undo.settings, local: before.local };
  const refused = await activate(former, active, scene);
  if (refused.length > 0) return err(refused);
  const { fingerprint, keyFingerprint } = fingerprintsOf(former);
  revisions.revertTo(fingerprint);
  revisions.noteKey(keyFingerprint);
  active.undo = null;
  // Files that another program has changed since the reload stay as they are.
  const isConfigOurs = files.fingerprint().file === undo.since.fingerprint;
  const key = await readKey(before.config);
  const isKeyOurs = key.ok && isSameKey(key.value, before.key);
  const lost = await restoreFiles(before, {
    config: isConfigOurs ? undo.files.config : null,
    key: isKeyOurs ? undo.files.key : null,
  });
  // If files could not be restored, the next start has to revert again.
  if (lost.length === 0) await confirmation.forget();
  else await confirmation.save({ undo, untilEpochMs: 0 });
  confirmation.start(null);
  const done = describeReload(before, former, { running: scene.running, isActive: true });
  return ok({ ...done, findings: [...done.findings, ...lost.map(notRestored)] });
}

/** Logs an automatic revert. Its request got no answer, as its sender did not return. */
export function logRevert(log: Log, done: ReloadOutcome): void {
  if (!done.ok && done.error.includes(nothingToRevert)) return;
  if (done.ok) {
    const findings = done.value.findings.map(({ message }) => message);
    const message = [
      'the previous configuration is active again, because nobody confirmed in time that all members have the new one',
      ...findings,
    ].join('; ');
    log.write({ level: 'warning', event: 'reload-taken-back', message, fields: {} });
    return;
  }
  const reasons = done.error.map(({ message }) => message).join('; ');
  const message = `members may have different configurations: nobody confirmed in time that all have the new one, and this member cannot revert it (${reasons}); repeat "geo booth sync --activate"`;
  log.write({ level: 'error', event: 'reload-kept', message, fields: {} });
}

const notRestored = ({ message }: Problem): Problem =>
  warning(
    'reload-file-kept',
    `the previous configuration is active, but its files are not restored (${message}); the next start of the daemon tries again`,
  );

const nothingToRevert = problem(
  'reload-nothing-to-revert',
  'nothing was reverted, because this configuration is not active',
);

const cannotRevert = problem(
  'reload-cannot-revert',
  'this configuration stays active, because the daemon does not know the previous one: send the configuration that you want',
);
