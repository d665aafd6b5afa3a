/**
 * Saves an unconfirmed configuration, with what it replaced, in the state directory, so that a restarted
 * daemon still reverts it if nobody confirms it.
 */
import { rm } from 'node:fs/promises';
import { problem, type Problem, err, ok, type Result } from '../../base/problem.ts';
import { configFingerprint } from '../../client/here/replace-config.ts';
import { fileFingerprint } from '../../client/here/ring-files.ts';
import { keptKeysIn } from '../../client/here/member-and-key.ts';
import { syncDirectory, writeFileAtomic } from '../../host/atomic-file.ts';
import { errnoCode, errnoText } from '../../host/errno.ts';
import { keyFingerprint, loadKey } from '../../ring/wire/authentication.ts';
import type { ReplacedFiles } from './replaced-files.ts';
import { settingsFor, type DaemonSettings } from '../settings.ts';
import { loadText } from '../../host/owned-files.ts';

/** Identifies a configuration together with its key. */
export interface Fingerprints {
  readonly fingerprint: string;
  /** null: there is no key. */
  readonly keyFingerprint: string | null;
}

export const fingerprintsOf = ({
  configBytes,
  key,
}: Pick<DaemonSettings, 'configBytes' | 'key'>): Fingerprints => ({
  fingerprint: configFingerprint(configBytes),
  keyFingerprint: key === null ? null : keyFingerprint(key),
});

/** What a reload replaced, so that it can be reverted. */
export interface Undo {
  /** Fingerprints of the configuration that the reload put in force. */
  readonly since: Fingerprints;
  /** The settings that were in force before. */
  readonly settings: DaemonSettings;
  /** The files as they were before. */
  readonly files: ReplacedFiles;
}

/** A configuration in force that is reverted at this time unless it is confirmed before. */
export interface Unconfirmed {
  readonly undo: Undo;
  readonly untilEpochMs: number;
}

/** Content of the file; bytes are base64. */
interface StoredConfig extends Fingerprints {
  readonly untilEpochMs: number;
  /** The configuration that was in force before, and its key. */
  readonly config: string;
  readonly key: string | null;
  readonly configFile: string | null;
  readonly keyFile: string | null;
}

/** Path of the file in the state directory. */
export const unconfirmedPath = (stateDir: string): string => keptKeysIn(stateDir).probation;

/** After this, the next start reverts nothing. */
export async function removeUnconfirmed(stateDir: string): Promise<Result<null, Problem>> {
  try {
    await rm(unconfirmedPath(stateDir), { force: true });
    await syncDirectory(stateDir);
    return ok(null);
  } catch (thrown) {
    const message = `cannot save in ${stateDir} that the configuration is confirmed: ${errnoText(thrown)}; it may still be reverted`;
    return err(problem('probation-write', message));
  }
}

export async function writeUnconfirmed(
  stateDir: string,
  { undo: { since, settings, files }, untilEpochMs }: Unconfirmed,
): Promise<Result<null, Problem>> {
  const stored: StoredConfig = {
    ...since,
    untilEpochMs,
    config: base64(settings.configBytes),
    key: settings.key === null ? null : base64(settings.key.secret.export()),
    configFile: files.config === null ? null : base64(files.config),
    keyFile: files.key === null ? null : base64(files.key),
  };
  try {
    await writeFileAtomic(unconfirmedPath(stateDir), `${JSON.stringify(stored)}\n`, 0o600);
    return ok(null);
  } catch (thrown) {
    const message = `nothing has changed, because the present configuration cannot be saved in ${stateDir} for a later revert: ${errnoText(thrown)}`;
    return err(problem('probation-write', message));
  }
}

const base64 = (bytes: Uint8Array): string => Buffer.from(bytes).toString('base64');
const bytesOf = (text: string | null): Uint8Array | null =>
  text === null ? null : Buffer.from(text, 'base64');

/**
 * The unconfirmed configuration that the previous daemon left; null: none. If that daemon ended between
 * writing configuration and key, the two do not belong together, and the result is due at once.
 */
export async function readUnconfirmed(
  started: DaemonSettings,
): Promise<Result<Unconfirmed | null, readonly Problem[]>> {
  const read = await readStored(started.stateDir);
  if (!read.ok) return err([read.error]);
  const stored = read.value;
  if (stored === null) return ok(null);
  const files = { config: bytesOf(stored.configFile), key: bytesOf(stored.keyFile) };
  const text = Buffer.from(stored.config, 'base64');
  const before = await settingsFor(started.flags, started.self.role, { text, key: null });
  if (!before.ok) return before;
  const key = stored.key === null ? ok(null) : loadKey(Buffer.from(stored.key, 'base64'));
  if (!key.ok) return err([key.error]);
  const settings = { ...before.value, key: key.value };
  const since = fingerprintsOf(started);
  const ran = fingerprintsOf(settings);
  const texts = [stored.fingerprint, configFingerprint(files.config ?? text)];
  const keys = [
    stored.keyFingerprint,
    files.key === null ? ran.keyFingerprint : fileFingerprint(files.key),
  ];
  if (!texts.includes(since.fingerprint) || !keys.includes(since.keyFingerprint))
    return err([replacedMeanwhile]);
  const isWhole =
    since.fingerprint === stored.fingerprint && since.keyFingerprint === stored.keyFingerprint;
  return ok({ undo: { since, settings, files }, untilEpochMs: isWhole ? stored.untilEpochMs : 0 });
}

const replacedMeanwhile = problem(
  'reload-cannot-revert',
  'booth.conf or its key was replaced again since then',
);

async function readStored(stateDir: string): Promise<Result<StoredConfig | null, Problem>> {
  const path = unconfirmedPath(stateDir);
  const unreadable = (why: string): Result<null, Problem> =>
    err(problem('reload-cannot-revert', `cannot read ${path}: ${why}`));
  try {
    const value: unknown = JSON.parse(await loadText(path));
    return isStored(value) ? ok(value) : unreadable('the file is incomplete');
  } catch (thrown) {
    return errnoCode(thrown) === 'ENOENT' ? ok(null) : unreadable(errnoText(thrown));
  }
}

function isStored(value: unknown): value is StoredConfig {
  if (typeof value !== 'object' || value === null) return false;
  const found: Partial<Record<keyof StoredConfig, unknown>> = value;
  const texts = [found.keyFingerprint, found.key, found.configFile, found.keyFile];
  return (
    [found.fingerprint, found.config].every((text) => typeof text === 'string') &&
    texts.every((text) => text === null || typeof text === 'string') &&
    typeof found.untilEpochMs === 'number'
  );
}
