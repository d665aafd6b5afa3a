/**
 * Finds the agents installed on this host, and reads their meta-data. OCF and fence agents print it; LSB scripts and
 * systemd units have none, and get the usual actions.
 */
import { spawnSync, type SpawnSyncOptionsWithStringEncoding } from 'node:child_process';
import { accessSync, constants, existsSync, readdirSync, realpathSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { problem, type Problem, err, ok, type Result } from '../../base/problem.ts';
import {
  type AgentAction,
  type AgentMetadata,
  readAgentMetadata,
  type AgentName,
  agentNameText,
  parseAgentName,
  standards,
} from '../../cluster/cib/agent-metadata.ts';
import type { AgentFacts } from '../../cluster/cib/edit/create-resource.ts';
import { errnoCode, errnoText } from '../../host/errno.ts';
import { secondsText } from '../../base/span.ts';
import { agentSearchPath, usualFolders } from '../../host/agent-folders.ts';

/** An agent that takes longer to print its meta-data has hung. */
const METADATA_TIMEOUT_MS = 30_000;
const METADATA_MAX_BYTES = 4 << 20;

export const ocfRoot = (): string => process.env['OCF_ROOT'] ?? usualFolders.ocfRoot;
/** Provider of the agents that come with geobooth, in a folder beside this program. */
const SHIPPED = 'geobooth';
export const shippedFolder = (): string => {
  const program = process.argv[1] ?? '';
  return join(dirname(existsSync(program) ? realpathSync(program) : program), 'agents');
};
const { initScripts: lsbFolder, fenceAgents: fenceFolder } = usualFolders;
const unitFolders = ['/etc/systemd/system', '/run/systemd/system', '/lib/systemd/system'];

/** Providers of OCF agents, by name. */
export function providers(): readonly string[] {
  const found = foldersIn(join(ocfRoot(), 'resource.d')).filter(
    (name) => agentsOf(name).length > 0,
  );
  return [...new Set([...found, ...(namesIn(shippedFolder()).length > 0 ? [SHIPPED] : [])])].sort();
}

/** Agent names for `resource create`, of all standards but stonith. */
export function installedAgents(): readonly string[] {
  return [
    ...namesIn(lsbFolder).map((name) => `lsb:${name}`),
    ...providers().flatMap((provider) =>
      agentsOf(provider).map((type) => `ocf:${provider}:${type}`),
    ),
    ...namesIn(lsbFolder).map((name) => `service:${name}`),
    ...units().map((name) => `systemd:${name}`),
  ];
}

/** Types of fence agents. */
export const fenceAgents = (): readonly string[] =>
  namesIn(fenceFolder).filter((name) => name.startsWith('fence_'));

/** Standards of the installed agents. */
export const usableStandards = (): readonly string[] =>
  standards.filter((standard) =>
    standard === 'stonith'
      ? fenceAgents().length > 0
      : standard === 'ocf' || installedAgents().some((name) => name.startsWith(`${standard}:`)),
  );

function agentsOf(provider: string): readonly string[] {
  const folder = join(ocfRoot(), 'resource.d', provider);
  const own = provider === SHIPPED ? namesIn(shippedFolder()) : [];
  return [...new Set([...namesIn(folder), ...own])].sort();
}

function units(): readonly string[] {
  const names = unitFolders
    .flatMap(namesIn)
    .flatMap((name) => /^(.+)\.(?:service|socket|timer|mount|path)$/.exec(name)?.[1] ?? []);
  return [...new Set(names)].sort();
}

/** Sorted names of the files in a folder, without libraries, whose names begin with a dot. */
const namesIn = (folder: string): readonly string[] => entriesIn(folder, isFile);

const foldersIn = (folder: string): readonly string[] => entriesIn(folder, (path) => !isFile(path));

function entriesIn(folder: string, isWanted: (path: string) => boolean): readonly string[] {
  try {
    return readdirSync(folder)
      .filter((name) => !name.startsWith('.') && isWanted(join(folder, name)))
      .sort();
  } catch {
    return [];
  }
}

/** Follows links; false for a broken link. */
const isFile = (path: string): boolean =>
  statSync(path, { throwIfNoEntry: false })?.isFile() ?? false;

/** Finds the agent for a full name (`ocf:heartbeat:Dummy`), or for a type (`Dummy`) that only one provider has. */
export function findAgent(text: string): Result<AgentName, Problem> {
  const named = parseAgentName(text);
  if (named !== null) return ok(named);
  if (text.includes(':')) {
    const message = `"${text}" is not an agent name; write ocf:PROVIDER:TYPE, or STANDARD:TYPE for ${standards.filter((one) => one !== 'ocf').join(', ')}; "geo resource agents" lists all agents`;
    return err(problem('agent-name', message));
  }
  const found = providers().filter((provider) =>
    agentsOf(provider).some((type) => type.toLowerCase() === text.toLowerCase()),
  );
  const names = found.map((provider): AgentName => {
    const type = agentsOf(provider).find((one) => one.toLowerCase() === text.toLowerCase());
    return { standard: 'ocf', provider, type: type ?? text };
  });
  const [only, ...others] = names;
  if (only !== undefined && others.length === 0) return ok(only);
  const message =
    only === undefined
      ? `OCF agent "${text}" is not installed on this host; "geo resource agents" lists the installed agents; agents of other standards need their full name`
      : `several agents are called "${text}": ${names.map(agentNameText).join(', ')}; give the full name${/^clustermon$/i.test(text) ? '; to be notified of events, "geo alert create" needs no resource' : ''}`;
  return err(problem('agent-name', message));
}

/** The agent's meta-data, or the reason why it is unknown. */
export function agentFacts(name: AgentName): AgentFacts {
  const metadata = readMetadata(name);
  return metadata.ok
    ? { name, metadata: metadata.value, trouble: '' }
    : { name, metadata: null, trouble: metadata.error.message };
}

/**
 * The same for an agent of another host. `isMissing`: that host may have it, although this one does not.
 * All units have the same meta-data, and so do all init scripts.
 */
export function assumedFacts(name: AgentName): AgentFacts & { readonly isMissing: boolean } {
  const facts = agentFacts(name);
  if (facts.metadata !== null || name.provider === SHIPPED) return { ...facts, isMissing: false };
  const metadata =
    name.standard === 'systemd'
      ? usualMetadata(name.type, 100, 60)
      : name.provider === null && name.standard !== 'stonith'
        ? usualMetadata(name.type, 15, 15)
        : null;
  return { ...facts, metadata, isMissing: true };
}

/** Reads the agent's meta-data. */
export function readMetadata(
  name: AgentName,
  timeoutMs = METADATA_TIMEOUT_MS,
): Result<AgentMetadata, Problem> {
  const { standard, type } = name;
  switch (standard) {
    case 'ocf':
      return runForMetadata(name, ocfProgramOf(name), timeoutMs);
    case 'stonith':
      return runForMetadata(name, join(fenceFolder, type), timeoutMs);
    case 'lsb':
      return namesIn(lsbFolder).includes(type)
        ? ok(usualMetadata(type, 15, 15))
        : err(notInstalled(name, `no file ${join(lsbFolder, type)}`));
    case 'systemd':
      return isUnit(type)
        ? ok(usualMetadata(type, 100, 60))
        : err(notInstalled(name, `no systemd unit ${type}`));
    default:
      if (namesIn(lsbFolder).includes(type)) return ok(usualMetadata(type, 15, 15));
      return isUnit(type)
        ? ok(usualMetadata(type, 100, 60))
        : err(notInstalled(name, `no file ${join(lsbFolder, type)}, and no systemd unit ${type}`));
  }
}

/** True for a unit, and for an instance (`ntp@x`) of a template unit (`ntp@`). */
const isUnit = (type: string): boolean => {
  const name = type.replace(/\.service$/, '');
  return units().includes(name) || units().includes(name.replace(/@.*$/, '@'));
};

/** True if the OCF agent is installed, even if it prints no valid meta-data. */
export const isInstalled = (name: AgentName): boolean => isProgram(ocfProgramOf(name));

export function ocfProgramOf({ provider, type }: AgentName): string {
  const shipped = join(shippedFolder(), type);
  if (provider === SHIPPED && isProgram(shipped)) return shipped;
  return join(ocfRoot(), 'resource.d', provider ?? '', type);
}

function isProgram(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return statSync(path).isFile();
  } catch {
    return false;
  }
}

const notInstalled = (name: AgentName, missing: string): Problem =>
  problem(
    'agent-missing',
    `agent ${agentNameText(name)} is not installed on this host: ${missing}; install it, or choose another agent ("geo ${name.standard === 'stonith' ? 'stonith list' : 'resource agents'}" lists them)`,
  );

function runForMetadata(
  name: AgentName,
  program: string,
  timeoutMs: number,
): Result<AgentMetadata, Problem> {
  if (!isProgram(program)) return err(notInstalled(name, `no executable file ${program}`));
  const args = name.standard === 'stonith' ? ['-o', 'metadata'] : ['meta-data'];
  const options: SpawnSyncOptionsWithStringEncoding & { readonly detached: boolean } = {
    env: {
      PATH: agentSearchPath(process.env['PATH']),
      LC_ALL: 'C',
      OCF_ROOT: ocfRoot(),
      ...agentVariables(name),
    },
    stdio: ['ignore', 'pipe', 'ignore'],
    timeout: timeoutMs,
    killSignal: 'SIGKILL',
    maxBuffer: METADATA_MAX_BYTES,
    encoding: 'utf8',
    // With a process group of its own, processes that the agent has started can be killed too.
    detached: true,
  };
  const run = spawnSync(program, args, options);
  const text = agentNameText(name);
  if (run.error === undefined && run.status === 0) return readAgentMetadata(run.stdout, text);
  killGroup(run.pid);
  const reason = failureOf(run.error, timeoutMs) ?? `exit code ${String(run.status ?? run.signal)}`;
  const message = `agent ${text} did not print its meta-data: ${program} ${args.join(' ')}: ${reason}; run this command to see why`;
  return err(problem('agent-metadata-unreadable', message));
}

function failureOf(error: Error | undefined, timeoutMs: number): string | null {
  if (error === undefined) return null;
  const code = errnoCode(error);
  if (code === 'ETIMEDOUT') return `still running after ${secondsText(timeoutMs)}`;
  return code === 'ENOBUFS' ? `more than ${METADATA_MAX_BYTES} bytes of output` : errnoText(error);
}

function killGroup(pid: number): void {
  if (pid <= 0) return;
  try {
    process.kill(-pid, 'SIGKILL');
  } catch {
    // No process of the group is left.
  }
}

/** Some agents need these variables even for `meta-data`. */
const agentVariables = ({ provider, type }: AgentName): Readonly<Record<string, string>> => ({
  OCF_RA_VERSION_MAJOR: '1',
  OCF_RA_VERSION_MINOR: '1',
  OCF_RESOURCE_TYPE: type,
  OCF_RESOURCE_PROVIDER: provider ?? '',
  OCF_RESOURCE_INSTANCE: type,
});

/** The actions of every init script or unit, with the timeouts and intervals of Pacemaker's tools. */
function usualMetadata(name: string, timeoutS: number, intervalS: number): AgentMetadata {
  const action = (what: string, interval: string | null = null): AgentAction => ({
    name: what,
    timeout: String(timeoutS),
    interval,
    startDelay: null,
    role: null,
    depth: null,
    isAutomatic: false,
  });
  const isScript = timeoutS === 15;
  return {
    name,
    apiVersion: '1.0',
    shortText: isScript ? `init script ${name}` : `systemd unit ${name}`,
    longText: '',
    parameters: [],
    actions: [
      action('start'),
      action('stop'),
      action('status'),
      ...(isScript ? [action('restart'), action('force-reload')] : []),
      action('monitor', String(intervalS)),
    ],
  };
}
