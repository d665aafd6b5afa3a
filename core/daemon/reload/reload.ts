/**
 * Reloads booth.conf, NAME.local.conf and key while the daemon runs. Everything is read, checked and
 * compared first; then all of it is put in force, or nothing changes.
 */
import type { ConfigReload } from '../../api/documents.ts';
import { problem, type Problem, err, ok } from '../../base/problem.ts';
import { activate, isActive, type ActiveConfig, type ReloadScene } from './active-config.ts';
import { describeReload, isKeyChanged, reloadObstacles } from './compare-settings.ts';
import { confirmationTimer } from './confirmation-timer.ts';
import { changedSince, configFiles, type ConfigFiles } from '../http/config-files.ts';
import type { ConfigReloading } from '../http/world.ts';
import { readReplaced, restoreFiles, type ReplacedFiles } from './replaced-files.ts';
import { logRevert, revertConfig, type ReloadOutcome, type ReloadWork } from './revert-config.ts';
import { openRevisionBook } from './revision-book.ts';
import { sentFiles } from './sent-files.ts';
import { settingsFor, type DaemonSettings, type SentFiles } from '../settings.ts';
import { fingerprintsOf, readUnconfirmed, type Undo } from './unconfirmed-file.ts';

export interface Reloading extends ConfigReloading {
  /** booth.conf as a file, compared with the configuration in force. */
  readonly files: ConfigFiles;
  /** Resolves when the history of booth.conf is on disk. */
  readonly written: () => Promise<void>;
  /** NAME.local.conf as it is in force. */
  readonly local: () => DaemonSettings['local'];
}

/** Carries out reloads one at a time, in the order of the requests. */
export function reloading(started: DaemonSettings, scene: ReloadScene): Reloading {
  const active: ActiveConfig = { current: started, undo: null };
  const revisions = openRevisionBook(started.stateDir);
  const running = (): Uint8Array => active.current.configBytes;
  const files = configFiles(started.config, started.self, running, revisions);
  files.inForce();
  revisions.noteKey(fingerprintsOf(started).keyFingerprint);
  let last: Promise<unknown> = Promise.resolve();
  const inTurn = <T>(run: () => Promise<T>): Promise<T> => {
    const done = last.then(run);
    last = done.catch(() => undefined);
    return done;
  };
  const confirmation = confirmationTimer(started.stateDir, scene, (undo) =>
    inTurn(async () => {
      const done = await revertConfig(undo.since, work);
      // A failed revert is logged and not repeated, not even at the next start, which may be much later.
      if (!done.ok && confirmation.pending()?.undo === undo) {
        await confirmation.forget();
        confirmation.start(null);
      }
      logRevert(scene.log, done);
    }),
  );
  const work: ReloadWork = { active, files, revisions, confirmation, scene };
  void inTurn(() => resumeConfirmation(work));
  return {
    files,
    written: revisions.written,
    local: () => active.current.local,
    reload: (wanted) => inTurn(() => reload(wanted, work)),
    revert: (named) => inTurn(() => revertConfig(named, work)),
    confirm: (named) =>
      inTurn(async () => {
        if (!isActive(named, active)) return err(nothingToConfirm);
        const kept = await confirmation.forget();
        if (kept.ok) confirmation.start(null);
        return kept;
      }),
  };
}

const nothingToConfirm = problem(
  'reload-nothing-to-confirm',
  'this configuration is no longer active: it was reverted or replaced',
);

/** Continues the timer of a configuration that was unconfirmed when the previous daemon ended. */
async function resumeConfirmation({ active, confirmation, scene }: ReloadWork): Promise<void> {
  const left = await readUnconfirmed(active.current);
  if (!left.ok) {
    logRevert(scene.log, left);
    await confirmation.forget();
    return;
  }
  active.undo = left.value?.undo ?? null;
  confirmation.start(left.value);
}

async function reload(wanted: ConfigReload, work: ReloadWork): Promise<ReloadOutcome> {
  const { active, confirmation, files, scene } = work;
  const { running } = scene;
  const sent = sentFiles(wanted);
  if (!sent.ok) return sent;
  const outdated = changedSince(wanted.expected ?? null, files.fingerprint());
  if (outdated.length > 0) return err(outdated);
  const before = active.current;
  const read = await settingsFor(before.flags, before.self.role, sent.value);
  if (!read.ok) return read;
  const next = read.value;
  const obstacles = [...reloadObstacles(before, next, running), ...thirdKey(work, next)];
  if (obstacles.length > 0) return err(obstacles);
  if (wanted.isTrial === true)
    return ok(describeReload(before, next, { running, isActive: false }));
  const replacing = { next, replaced: await readReplaced(next, sent.value), sent: sent.value };
  const { undo, untilEpochMs } = undoOf(wanted, replacing, work);
  const unconfirmed = untilEpochMs === null ? null : { undo, untilEpochMs };
  const saved = unconfirmed === null ? null : await confirmation.save(unconfirmed);
  if (saved?.ok === false) return err([saved.error]);
  const refused = await replaceConfig(wanted, replacing, work);
  if (refused.length > 0) {
    await saved?.value();
    return err(refused);
  }
  active.undo = undo;
  files.inForce();
  work.revisions.noteKey(undo.since.keyFingerprint);
  if (unconfirmed === null) await confirmation.forget();
  confirmation.start(unconfirmed);
  return ok(describeReload(before, next, { running, isActive: true }));
}

interface Replacing {
  readonly next: DaemonSettings;
  readonly replaced: ReplacedFiles;
  readonly sent: SentFiles;
}

/**
 * What a revert of this reload restores. If the present configuration is unconfirmed itself, that is the
 * configuration before it: a repeated or corrected command must not make a half-finished activation the
 * state to which the ring returns.
 */
function undoOf(
  { revertAfterMs, key }: ConfigReload,
  { next, replaced }: Replacing,
  { active: { current }, confirmation, scene }: ReloadWork,
): { readonly undo: Undo; readonly untilEpochMs: number | null } {
  const since = fingerprintsOf(next);
  const isSame = since.fingerprint === fingerprintsOf(current).fingerprint;
  const kept = revertAfterMs !== undefined || isSame ? confirmation.pending() : null;
  const { settings, files } = kept?.undo ?? { settings: current, files: replaced };
  // A key that an operator installed by hand is not reverted.
  const isKeyOurs = key !== undefined || !isKeyChanged(current, next);
  return {
    undo: {
      since,
      settings: isKeyOurs ? settings : { ...settings, key: next.key },
      files: { config: files.config ?? replaced.config, key: files.key ?? replaced.key },
    },
    untilEpochMs:
      revertAfterMs === undefined
        ? (kept?.untilEpochMs ?? null)
        : scene.clock.epochMs() + revertAfterMs,
  };
}

/** Replaces the files, then the settings in force; if either fails, restores the files. */
async function replaceConfig(
  { text, expected }: ConfigReload,
  { next, replaced, sent }: Replacing,
  { active, files, scene }: ReloadWork,
): Promise<readonly Problem[]> {
  if (text !== undefined) {
    const pushed = await files.push(
      text,
      expected ?? null,
      ...(sent.key === null ? [] : [sent.key]),
    );
    if (!pushed.ok) return pushed.error;
  }
  const refused = await activate(next, active, scene);
  return refused.length === 0 ? [] : [...refused, ...(await restoreFiles(next, replaced))];
}

/** Members accept two keys at a time: a third is refused while a revert may still need the first. */
function thirdKey({ active, confirmation }: ReloadWork, next: DaemonSettings): readonly Problem[] {
  const pending = confirmation.pending();
  const isThird =
    pending !== null &&
    isKeyChanged(active.current, next) &&
    isKeyChanged(pending.undo.settings, next);
  return isThird ? [keyTooSoon] : [];
}

const keyTooSoon = problem(
  'reload-key-too-soon',
  'the key has changed again, but the last "geo booth sync --activate" is neither confirmed nor reverted yet: repeat it with its key, or wait until it is reverted automatically',
);
