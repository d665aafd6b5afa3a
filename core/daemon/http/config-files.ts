/** Reads and replaces booth.conf of this member for the HTTP interface. Never reads the key. */
import { readWhenChanged } from '../../host/when-changed.ts';
import { CONFIG_BYTES_MAX } from '../../api/config-limits.ts';
import type {
  ConfigDocument,
  ConfigPushed,
  ExpectedConfig,
  FingerprintDocument,
} from '../../api/documents.ts';
import { fileBytes, fileText } from '../../base/file-text.ts';
import { problem, warning, type Problem, err, ok, type Result } from '../../base/problem.ts';
import type { RingConfig, RingMember } from '../../ring/config/model.ts';
import { revisionOfFile, type ConfigRevision } from '../../ring/config/revision.ts';
import { parseConfigBytes, readConfigBytes } from '../../client/here/config-file.ts';
import { errnoText } from '../../host/errno.ts';
import { configFingerprint, replaceConfig } from '../../client/here/replace-config.ts';
import type { RevisionBook } from '../reload/revision-book.ts';
import { placeKey, type KeyFile, type PlacedKey } from '../../client/here/ring-files.ts';

export interface ConfigFiles {
  readonly path: string;
  readonly read: () => Result<ConfigDocument, Problem>;
  readonly fingerprint: () => FingerprintDocument;
  /** The configuration in force with its revision, as `RevisionBook.note`; null: no daemon runs. */
  readonly inForce: (others?: readonly ConfigRevision[]) => ConfigInForce | null;
  /**
   * Replaces the file, and the key if one is given, when the whole text is valid: both or neither.
   * `expected`: only if the host still has these fingerprints; null: always. Calls are done in their order.
   */
  readonly push: (
    text: string,
    expected: Partial<ExpectedConfig> | null,
    key?: KeyFile,
  ) => Promise<Result<ConfigPushed, readonly Problem[]>>;
}

export interface ConfigInForce extends ConfigRevision {
  readonly text: string;
}

/** Code of the problem that the file was replaced since the client read it. */
export const CONFIG_OUTDATED = 'config-outdated';

/** `running`: bytes of the configuration in force; without a daemon it, `self` and `revisions` are null. */
export function configFiles(
  { path, name }: Pick<RingConfig, 'path' | 'name'>,
  self: RingMember | null,
  running: () => Uint8Array | null,
  revisions: RevisionBook | null = null,
): ConfigFiles {
  const runningPrint = (): string | null => {
    const bytes = running();
    return bytes === null ? null : configFingerprint(bytes);
  };
  let pushing: Promise<unknown> = Promise.resolve();
  const replace = async (
    text: string,
    expected: Partial<ExpectedConfig> | null,
    key: KeyFile | undefined,
  ): Promise<Result<ConfigPushed, readonly Problem[]>> => {
    const bytes = fileBytes(text);
    if (bytes.length > CONFIG_BYTES_MAX) return err([tooLarge]);
    const before = readConfigBytes(path);
    const old = before.ok ? configFingerprint(before.value) : null;
    const changed = changedSince(expected, { file: old, running: runningPrint() });
    if (changed.length > 0) return err(changed);
    const { config, problems } = await parseConfigBytes(bytes, path);
    if (config === null) return err(problems);
    const placed = key === undefined ? ok(null) : await placeKey(path, key);
    if (!placed.ok) return placed;
    const isKeyNew = placed.value?.isChanged === true;
    const written = await replaceConfig(path, bytes);
    if (!written.ok) return err([written.error, ...(await restoreKey(placed.value, path))]);
    const { isChanged, backup } = written.value;
    const fingerprint = configFingerprint(bytes);
    const findings = [...problems, ...warnIfRemoved(config, self)];
    const isActive = fingerprint === runningPrint() && !isKeyNew;
    return ok({ fingerprint, isActive, isChanged: isChanged || isKeyNew, backup, findings });
  };
  const filePrint = readWhenChanged(path, () => {
    const file = readConfigBytes(path);
    return file.ok ? configFingerprint(file.value) : null;
  });
  return {
    path,
    read: () => {
      const file = readConfigBytes(path);
      if (!file.ok) return file;
      const text = fileText(file.value);
      const fingerprint = configFingerprint(file.value);
      const revision = revisionOfFile(fingerprint, revisions?.history().versions[0] ?? null);
      return ok({ name, fingerprint, text, ...(revision === null ? {} : { revision }) });
    },
    inForce: (others) => {
      const bytes = running();
      const noted = bytes === null ? undefined : revisions?.note(configFingerprint(bytes), others);
      if (bytes === null || noted === undefined) return null;
      return { ...noted, text: fileText(bytes) };
    },
    fingerprint: () => {
      const print = filePrint();
      const active = runningPrint();
      const { versions = [], keys = [] } = revisions?.history() ?? {};
      const history = { versions: [...versions], keys: [...keys] };
      const isActive = print !== null && print === active;
      return { name, file: print, running: active, isActive, history };
    },
    push: (text, expected, key) => {
      const pushed = pushing.then(() => replace(text, expected, key));
      pushing = pushed.catch(() => undefined);
      return pushed;
    },
  };
}

/** Restores the old key; the error that prevented writing the configuration may prevent this too. */
async function restoreKey(placed: PlacedKey | null, path: string): Promise<readonly Problem[]> {
  try {
    await placed?.undo();
    return [];
  } catch (thrown) {
    const message = `this host now has the old configuration with the new key, because the old key cannot be restored: ${errnoText(thrown)}; send configuration and key again, or restore the newest .old-N file of the key`;
    return [problem('config-write', message, { file: path })];
  }
}

export const tooLarge = problem(
  'config-too-large',
  `the configuration is too large: the limit over the network is ${String(CONFIG_BYTES_MAX)} bytes`,
);

/** Refuses a request that was planned against another booth.conf. */
export function changedSince(
  expected: Partial<ExpectedConfig> | null,
  now: ExpectedConfig,
): readonly Problem[] {
  const { file = now.file, running = now.running } = expected ?? {};
  if (file === now.file && running === now.running) return [];
  const found = file === now.file ? now.running : now.file;
  const state = found === null ? 'it is gone' : `its fingerprint is now ${found}`;
  const message = `the configuration was changed since it was read (${state}): run the command again`;
  return [problem(CONFIG_OUTDATED, message)];
}

const warnIfRemoved = ({ members }: RingConfig, self: RingMember | null): Problem[] =>
  self === null || members.some(({ id, role }) => id === self.id && role === self.role)
    ? []
    : [
        warning(
          'config-leaves-member-out',
          `${self.address.text} is not a ${self.role} in this configuration: the daemon of this host cannot start with it`,
        ),
      ];
