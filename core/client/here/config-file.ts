/** Reads booth.conf, NAME.local.conf and the key file. Accepts only regular files of limited size. */
import { networkInterfaces } from 'node:os';
import { parseAddress, type IpAddress } from '../../base/address.ts';
import { hasByteOrderMark } from '../../base/file-text.ts';
import { problem, type Problem, err, ok, type Result, warning } from '../../base/problem.ts';
import {
  parseLocalConfig,
  type LocalSettings,
  type ParsedLocalSettings,
} from '../../ring/config/local-config.ts';
import type { ResolveHostName } from '../../ring/config/members.ts';
import type { RingConfig } from '../../ring/config/model.ts';
import { FILE_BYTES_MAX } from '../../ring/config/line-syntax.ts';
import { hostNamesOf, parseConfig, type ParsedConfig } from '../../ring/config/parse.ts';
import { withLocalConfig } from '../../ring/config/with-local-config.ts';
import { readBounded, type ReadFailure } from '../../host/bounded-file.ts';

/** The parsed contents of booth.conf and NAME.local.conf. */
export interface ConfigFile {
  readonly path: string;
  readonly localPath: string;
  /** Contents of booth.conf; null: unreadable. */
  readonly bytes: Uint8Array | null;
  /** null: booth.conf has errors. */
  readonly config: RingConfig | null;
  readonly local: LocalSettings;
  /** Problems of both files. With an error among them no daemon may start. */
  readonly problems: readonly Problem[];
}

const CONFIG_FOLDER = '/etc/booth/';

/**
 * The file that `-c` names: a path if it contains `/`, else a name in /etc/booth, to which
 * `.conf` is added if it has no dot.
 */
export function configPath(argument = 'booth'): string {
  if (argument.includes('/')) return argument;
  return `${CONFIG_FOLDER}${argument}${argument.includes('.') ? '' : '.conf'}`;
}

/** `NAME.local.conf` beside `NAME.conf`. */
export const localConfigPath = (path: string): string =>
  `${path.replace(/(?<=[^/])\.[^./]*$/, '')}.local.conf`;

/** Both files as read, before booth.conf is parsed. */
export interface ReadFiles {
  readonly bytes: Result<Uint8Array, Problem>;
  readonly local: ParsedLocalSettings;
}

/** Reads and parses both files, and resolves host names. `text`: replaces the contents of booth.conf. */
export const readConfigFile = (
  path: string,
  resolve: (hostName: string) => Promise<IpAddress | null> = resolveHostName,
  text: Uint8Array | null = null,
): Promise<ConfigFile> => {
  const bytes = text === null ? readRingFile(path) : ok(text);
  return parseConfigFile(path, { bytes, local: readLocalFile(path) }, resolve);
};

/** Parses both files, and resolves host names. */
export async function parseConfigFile(
  path: string,
  { bytes, local }: ReadFiles,
  resolve: (hostName: string) => Promise<IpAddress | null>,
): Promise<ConfigFile> {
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
    problems: [...ring.problems, ...markedKey(ring.config), ...local.problems, ...problems],
  };
}

/** The contents of booth.conf, not parsed. */
export function readConfigBytes(path: string): Result<Uint8Array, Problem> {
  const read = readBounded(path, { bytesMax: FILE_BYTES_MAX });
  return read.ok ? read : err(refused(read.error));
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

/** Longer than the system's resolver waits for one name server that does not answer. */
const LOOKUP_MS_MAX = 15_000;

/** The first address of a name, IPv4 or IPv6; null: no address, or no answer in time. */
export async function resolveHostName(hostName: string): Promise<IpAddress | null> {
  const [bare = '', zone] = hostName.split('%');
  if (zone !== undefined) return hasZone(bare, zone) ? parseAddress(bare) : null;
  let timer: NodeJS.Timeout | undefined;
  const tooLate = new Promise<null>((resolve) => {
    timer = setTimeout(() => {
      resolve(null);
    }, LOOKUP_MS_MAX);
  });
  try {
    const { lookup } = await import('node:dns/promises');
    const found = await Promise.race([lookup(hostName), tooLate]);
    return found === null ? null : parseAddress(found.address.split('%')[0] ?? '');
  } catch {
    return null;
  } finally {
    clearTimeout(timer);
  }
}

/** A zone may be any number, or for a link-local address the name of an interface. */
function hasZone(bare: string, zone: string): boolean {
  if (/^[0-9]+$/.test(zone)) return true;
  return /^fe[89ab]|^ff.2/i.test(bare) && Object.hasOwn(networkInterfaces(), zone);
}

/** Parses `bytes` as if they were the file at `path`, and resolves host names. */
export const parseConfigBytes = async (
  bytes: Uint8Array,
  path: string,
  resolve: (hostName: string) => Promise<IpAddress | null> = resolveHostName,
): Promise<ParsedConfig> =>
  parseConfig(bytes, { path, resolve: await lookUpNames(bytes, resolve) });

/** Resolves all host names of a configuration in advance, because the parser is synchronous. */
export async function lookUpNames(
  bytes: Uint8Array,
  resolve: (hostName: string) => Promise<IpAddress | null> = resolveHostName,
): Promise<ResolveHostName> {
  const names = hostNamesOf(bytes);
  const addresses = await Promise.all(names.map(resolve));
  const addressOf = new Map(names.map((name, index) => [name, addresses[index] ?? null]));
  return (name) => addressOf.get(name) ?? null;
}

/** The contents of booth.conf for a command that needs the ring; a missing file is refused with what writes it. */
export function readRingFile(path: string): Result<Uint8Array, Problem> {
  const read = readConfigBytes(path);
  if (read.ok || read.error.code !== 'config-missing') return read;
  const remedy = '"geo booth setup" or "geo booth join" writes it, or name another with -c';
  return err(problem(read.error.code, `${read.error.message}; ${remedy}`));
}

/** Reads NAME.local.conf; no settings if the file does not exist. */
export function readLocalFile(configPath: string): ParsedLocalSettings {
  const path = localConfigPath(configPath);
  const read = readBounded(path, { bytesMax: FILE_BYTES_MAX });
  if (read.ok) return parseLocalConfig(read.value, path);
  const isAbsent = read.error.reason === 'missing';
  return { settings: {}, problems: isAbsent ? [] : [refused(read.error)] };
}

const refused = ({ reason, message }: ReadFailure): Problem => problem(`config-${reason}`, message);
