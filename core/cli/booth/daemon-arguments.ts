/**
 * Parses the options of `boothd daemon`: those of booth, and geobooth's settings for this host, which
 * override `NAME.local.conf`. The programs of both roles take the same options.
 *
 * Differs from booth: `boothd daemon NAME -c FILE` is refused; booth ignores NAME.
 */
import { problem, type Problem, err, ok, type Result } from '../../base/problem.ts';
import type { MemberRole } from '../../base/role.ts';
import { settingsFor, type DaemonArguments, type DaemonSettings } from '../../daemon/settings.ts';
import { valuesOf, type FlagName, type Flags } from '../terminal/options.ts';
import { readLine } from '../terminal/read-line.ts';
import { daemonFlags } from './daemon-flags.ts';
import { onceAddressIsUp } from '../../daemon/process/late-address.ts';

/** `help`, `version`: print a text instead of starting a daemon. */
export type DaemonRequest = 'help' | 'version' | DaemonArguments;

/** All settings of the daemon, from options and files. Fails if this host has another role; null: any role. */
export async function readSettings(
  argv: readonly string[],
  role: MemberRole | null,
): Promise<Result<DaemonSettings, readonly Problem[]>> {
  const request = readDaemonLine(argv);
  if (!request.ok) return err([request.error]);
  if (typeof request.value === 'string')
    return err([usage('--help and --version start no daemon')]);
  const flags = request.value;
  const read = () => settingsFor(flags, role, { text: null, key: null });
  return onceAddressIsUp(read, flags.isForeground);
}

/** Parses everything after `daemon`. */
export function readDaemonLine(
  argv: readonly string[],
  allowed: readonly FlagName[] = daemonFlags,
): Result<DaemonRequest, Problem> {
  const line = readLine(argv);
  if (!line.ok) return line;
  const { words, flags, given } = line.value;
  if (flags.has('--help')) return ok('help');
  if (flags.has('--version')) return ok('version');
  const refused = refusalOf(words, flags, allowed);
  if (refused !== null) return err(usage(refused));
  const cluster = oneOf(flags, '--cluster', ['embedded', 'pacemaker', 'none'] as const);
  if (!cluster.ok) return cluster;
  const logFormat = oneOf(flags, '--log-format', ['json', 'plain'] as const);
  if (!logFormat.ok) return logFormat;
  const valueOf = (name: FlagName): string | null => flags.get(name) ?? null;
  const selfFence = valuesOf({ given }, '--self-fence');
  return ok({
    config: valueOf('--config'),
    lockFile: valueOf('-l'),
    isForeground: flags.has('-S'),
    debugLevel: valuesOf({ given }, '-D').length,
    self: valueOf('--self') ?? valueOf('-s'),
    cluster: cluster.value,
    stateDir: valueOf('--state-dir'),
    listen: valueOf('--listen'),
    apiListen: valueOf('--api-listen'),
    watchdog: valueOf('--watchdog'),
    deadMan: valueOf('--dead-man'),
    logFormat: logFormat.value,
    selfFence: selfFence.length === 0 ? null : selfFence,
  });
}

const usage = (message: string): Problem => problem('usage', message);

/** Options without a value. */
const switches: readonly FlagName[] = ['-S', '-D'];

/** The reason why the line cannot start a daemon; null: it can. */
function refusalOf(
  words: readonly string[],
  flags: Flags,
  allowed: readonly FlagName[],
): string | null {
  if (words.length > 0) return `unexpected "${words.join(' ')}": name the configuration with -c`;
  const foreign = [...flags.keys()].filter((name) => !allowed.includes(name));
  if (foreign.length > 0) return `unknown option '${foreign.join("', '")}' of a daemon`;
  if (flags.has('-s') && !flags.has('-D')) {
    return '-s works only together with -D; to name the member on this host, use --self ADDRESS';
  }
  const empty = [...flags].find(([name, value]) => value === '' && !switches.includes(name));
  return empty === undefined ? null : `option ${empty[0]} needs a value`;
}

function oneOf<T extends string>(
  flags: Flags,
  name: FlagName,
  allowed: readonly T[],
): Result<T | null, Problem> {
  const text = flags.get(name) ?? null;
  const found = allowed.find((word) => word === text) ?? null;
  return text === null || found !== null
    ? ok(found)
    : err(usage(`${name} must be one of ${allowed.join(', ')}, got "${text}"`));
}
