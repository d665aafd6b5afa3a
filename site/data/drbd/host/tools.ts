/** Runs the programs of DRBD. What must work in an emergency uses `drbdsetup`, because `drbdadm` fails after a typo in any of its files. */
import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { programFolder } from '../../../../core/daemon/process/program.ts';
import { runBounded, type ProgramEnd } from '../../../../core/host/bounded-program.ts';
import { askTool, awaitTool, type ToolAnswer } from '../../../../core/host/system-tool.ts';
import {
  configuredSettings,
  faultsIn,
  handlerFaults,
  HANDLER_NAME,
  isNine,
  runningSettings,
  type Fault,
} from '../decide/settings.ts';
import { isVersionNine, stateIn, type DrbdState } from '../decide/state.ts';

const ASK_MS = 20_000;
/** An attach reads the whole bitmap. */
const CHANGE_MS = 120_000;

function outputOf(
  { code, isInstalled, stdout, said }: ToolAnswer,
  line: readonly string[],
): string {
  if (code === 0) return stdout;
  // drbdadm quotes the command that has failed, with the shared secret.
  const why = said
    .replace(/;? ?Command '.*/, '')
    .replace(/(shared-secret)\b.*/, '$1')
    .replace(/\.$/, '');
  throw new Error(isInstalled ? `${line.join(' ')}: ${why}` : `${line[0] ?? ''} is not installed`);
}

type Line = readonly [program: string, ...args: string[]];

export const ask = (...line: Line): string =>
  outputOf(askTool(line[0], line.slice(1), { timeoutMs: ASK_MS }), line);

export const run = async (...line: Line): Promise<string> =>
  outputOf(await awaitTool(line[0], line.slice(1), { timeoutMs: CHANGE_MS }), line);

const isLoaded = (): boolean => existsSync('/proc/drbd');

export const versionOfDrbd = (): string =>
  isLoaded()
    ? (/^version: (\S+)/.exec(readFileSync('/proc/drbd', 'utf8'))?.[1] ?? '')
    : ask('modinfo', '--field', 'version', 'drbd').trim();

const EVENTS = ['events2', '--now', '--statistics'] as const;

export const eventsOf = (resource: string): string => ask('drbdsetup', ...EVENTS, resource);

/** null: the resource is down. */
export const stateOf = (resource: string): DrbdState | null =>
  isLoaded() ? stateIn(eventsOf(resource)) : null;

/** The same for a process that asks every few seconds, and so should not fork itself. */
export async function pollState(resource: string): Promise<DrbdState | null> {
  if (!isLoaded()) return null;
  const limits = { timeoutMs: ASK_MS, graceMs: 0, outputCharactersMax: 1 << 20, isFrequent: true };
  const program = { file: 'drbdsetup', args: [...EVENTS, resource], environment: process.env };
  const end = await new Promise<ProgramEnd>((done) => runBounded({ ...program, ...limits }, done));
  if (end.kind !== 'ended' || end.code !== 0)
    throw new Error(`drbdsetup has not reported the state of ${resource}`);
  return stateIn(end.stdout);
}

const dryRun = (verb: string, resource: string): string =>
  ask('drbdadm', '--dry-run', verb, resource);

export const handlerPath = (): string => join(programFolder(), 'handlers', HANDLER_NAME);

function handlerOf(name: string, resource: string): string {
  const command = /^\S+ -c (.*)/m.exec(dryRun(name, resource))?.[1]?.replace(/\\(.)/g, '$1') ?? '';
  return command.startsWith('/') && existsSync(command) ? realpathSync(command) : command;
}

const HELPER = '/sys/module/drbd/parameters/usermode_helper';

/** The kernel runs every handler through one program, which Ganeti and Kubernetes installations replace. null: it is drbdadm. */
export function helperFault(): string | null {
  if (!existsSync(HELPER)) return null;
  const helper = readFileSync(HELPER, 'utf8').trim();
  return helper.endsWith('/drbdadm') && existsSync(helper)
    ? null
    : `the kernel calls "${helper}" instead of drbdadm; remove usermode_helper from /etc/modprobe.d, and run: printf %s "$(command -v drbdadm)" >${HELPER}`;
}

export interface Configuration {
  /** What would bring the resource up. It has the shared secret. */
  readonly commands: string;
  readonly faults: readonly Fault[];
}

export function configurationOf(resource: string): Configuration {
  const commands = dryRun('up', resource);
  const [fence, unfence] = [handlerOf('fence-peer', resource), handlerOf('unfence-peer', resource)];
  const faults = [
    ...faultsIn(configuredSettings(commands), isNine(commands)),
    ...handlerFaults({ fence, unfence }, handlerPath()),
  ];
  return { commands, faults };
}

/** What is wrong with the settings that the kernel has. */
export const runningFaults = (resource: string): readonly Fault[] =>
  faultsIn(
    runningSettings(ask('drbdsetup', 'show', '--show-defaults', resource)),
    isVersionNine(versionOfDrbd()),
  );

export function fileOf(resource: string): string {
  const [, path] = /^# defined at (.*):\d+$/m.exec(ask('drbdadm', 'dump', resource)) ?? [];
  if (path === undefined) throw new Error(`drbdadm does not say which file defines ${resource}`);
  return realpathSync(path);
}
