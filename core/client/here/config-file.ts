/** Reads booth.conf, NAME.local.conf and the key file. Accepts only regular files of limited size. */
import { hasByteOrderMark } from '../../base/file-text.ts';
import { problem, type Problem, err, ok, type Result, warning } from '../../base/problem.ts';
import {
  parseLocalConfig,
  type LocalSettings,
  type ParsedLocalSettings,
} from '../../ring/config/local-config.ts';
import type { RingConfig } from '../../ring/config/model.ts';
import { FILE_BYTES_MAX } from '../../ring/config/line-syntax.ts';
import { parseConfig, type ParsedConfig } from '../../ring/config/parse.ts';
import { withLocalConfig } from '../../ring/config/with-local-config.ts';
import { readBounded, readWithOwner, type ReadFailure } from '../../host/owned-files.ts';
import { type LookUp, lookUpNames, lookUpOrRemember, type AddressMemory } from './host-names.ts';
import { stateDirOf } from './state-dir.ts';
import { ringNameIn } from '../../ring/config/config-name.ts';
import { isUntrustedUser, untrusted, untrustedKey } from './untrusted-files.ts';

/** The parsed contents of booth.conf and NAME.local.conf. */
export interface ConfigFile {
  readonly path: string;
  readonly localPath: string;
  /** Contents of booth.conf; null: unreadable. */
  readonly bytes: Uint8Array | null;
  /** null: booth.conf has errors. */
  readonly config: RingConfig | null;
  readonly local: LocalSettings;
  /** The addresses of the members that booth.conf names by a host name. */
  readonly addresses: Readonly<Record<string, string>>;
  /** Problems of both files. With an error among them no daemon may start. */
  readonly problems: readonly Problem[];
}

/** `NAME.local.conf` beside `NAME.conf`. */
export const localConfigPath = (path: string): string =>
  `${path.replace(/(?<=[^/])\.[^./]*$/, '')}.local.conf`;

/**
 * `NAME.defaults` has what `geo booth setup` has chosen for a new ring, and the name that `geo apply` has given. It is a file of its own, because a release before 0.1.0-third
 * does not start with a setting that it does not know in `NAME.local.conf`.
 */
export const defaultsPath = (path: string): string =>
  localConfigPath(path).replace(/local\.conf$/, 'defaults');

/** Both files as read, before booth.conf is parsed. */
export interface ReadFiles {
  readonly bytes: Result<Uint8Array, Problem>;
  readonly local: ParsedLocalSettings;
}

export interface ConfigReading {
  /** Replaces the contents of booth.conf. */
  readonly text?: Uint8Array | null;
  /** Replaces the state directory that the files name. */
  readonly stateDir?: string | null;
  readonly lookUp?: LookUp;
}

/** Reads and parses both files, and resolves host names. */
export function readConfigFile(path: string, reading: ConfigReading = {}): Promise<ConfigFile> {
  const { text = null, stateDir = null } = reading;
  const bytes = text === null ? readRingFile(path) : ok(text);
  const local = readLocalFile(path);
  const own = memoryOf(path, bytes.ok ? bytes.value : null, stateDir ?? local.settings.stateDir);
  return parseConfigFile(path, { bytes, local }, reading.lookUp ?? lookUpOrRemember(own));
}

function memoryOf(path: string, bytes: Uint8Array | null, stateDir?: string | null): AddressMemory {
  const ring = ringNameIn(bytes, path);
  return { ring, stateDir: stateDir ?? stateDirOf(ring) };
}

/** Parses both files, and resolves host names. */
export async function parseConfigFile(
  path: string,
  { bytes, local }: ReadFiles,
  lookUp: LookUp,
): Promise<ConfigFile> {
  const addresses = new Map<string, string>();
  const resolve: LookUp = async (name) => {
    const found = await lookUp(name);
    if (found !== null) addresses.set(name, found.text);
    return found;
  };
  const localPath = localConfigPath(path);
  const ring = bytes.ok
    ? await parseConfigBytes(bytes.value, path, resolve)
    : { config: null, problems: [bytes.error] };
  const { config, problems } =
    ring.config === null
      ? { config: null, problems: [] }
      : withLocalConfig(ring.config, local.settings, localPath);
  return {
    path,
    localPath,
    bytes: bytes.ok ? bytes.value : null,
    config,
    local: local.settings,
    addresses: Object.fromEntries([...addresses].toSorted()),
    problems: [...ring.problems, ...markedKey(ring.config), ...local.problems, ...problems],
  };
}

/** The contents of booth.conf, not parsed. */
export function readConfigBytes(path: string): Result<Uint8Array, Problem> {
  const read = readWithOwner(path, { bytesMax: FILE_BYTES_MAX });
  if (!read.ok) return err(refused(read.error));
  const { bytes, uid } = read.value;
  const refusal = isUntrustedUser(uid) ? untrustedKey(path, bytes) : null;
  return refusal === null ? ok(bytes) : err(refusal);
}

/** A key has at most 64 bytes, so a much larger file is not a key. */
const KEY_FILE_BYTES_MAX = 4096;

/**
 * The contents of the key file, not trimmed.
 *
 * Differs from booth: an authfile that is not a regular file is refused.
 */
export async function readAuthFile(path: string): Promise<Result<Uint8Array, Problem>> {
  const read = readBounded(path, { bytesMax: KEY_FILE_BYTES_MAX, isSecret: true });
  if (read.ok) return read;
  const { reason, message } = read.error;
  return err(problem(`authfile-${reason}`, `authfile ${message}`));
}

/** Warns of a key that an editor has saved with a byte-order mark, which most members then lack. */
function markedKey(config: RingConfig | null): readonly Problem[] {
  const file = config?.authFile ?? null;
  if (file === null) return [];
  const read = readBounded(file, { bytesMax: KEY_FILE_BYTES_MAX });
  if (!read.ok || !hasByteOrderMark(read.value)) return [];
  const message =
    'the key begins with a byte-order mark, which is part of the key, as in booth: members whose key has no such mark refuse this member; copy the same file to every member';
  return [warning('authfile-byte-order-mark', message, { file })];
}

/** Parses `bytes` as if they were the file at `path`, and resolves host names. */
export const parseConfigBytes = async (
  bytes: Uint8Array,
  path: string,
  resolve: LookUp = lookUpOrRemember(memoryOf(path, bytes, readLocalFile(path).settings.stateDir)),
): Promise<ParsedConfig> =>
  parseConfig(bytes, { path, resolve: await lookUpNames(bytes, resolve) });

/** The contents of booth.conf for a command that needs the ring; a missing file is refused with what writes it. */
export function readRingFile(path: string): Result<Uint8Array, Problem> {
  const read = readConfigBytes(path);
  if (read.ok || read.error.code !== 'config-missing') return read;
  const remedy = '"geo apply FILE" creates a ring, "geo join" joins one, and -c names another file';
  return err(problem(read.error.code, `${read.error.message}; ${remedy}`));
}

/** Reads NAME.local.conf, on top of NAME.defaults. Either file may be missing. */
export function readLocalFile(configPath: string): ParsedLocalSettings {
  const { settings, problems } = readSettingsFile(localConfigPath(configPath), isUntrustedUser);
  // Nothing else is taken from there, so that the file needs no check of who may write it.
  const { movesOnFailure, memberName } = readSettingsFile(
    defaultsPath(configPath),
    () => false,
  ).settings;
  const defaults = {
    ...(movesOnFailure === undefined ? {} : { movesOnFailure }),
    ...(memberName === undefined ? {} : { memberName }),
  };
  return { settings: { ...defaults, ...settings }, problems };
}

function readSettingsFile(path: string, isRefused: (uid: number) => boolean): ParsedLocalSettings {
  const read = readWithOwner(path, { bytesMax: FILE_BYTES_MAX });
  if (read.ok)
    return isRefused(read.value.uid)
      ? { settings: {}, problems: [untrusted(path)] }
      : parseLocalConfig(read.value.bytes, path);
  const isAbsent = read.error.reason === 'missing';
  return { settings: {}, problems: isAbsent ? [] : [refused(read.error)] };
}

const refused = ({ reason, message }: ReadFailure): Problem => problem(`config-${reason}`, message);
