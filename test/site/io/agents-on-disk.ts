// A folder of agents made of shell scripts, and operations that call them.
import { chmodSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { agentEnvironment } from '../../../core/cluster/transition/agent-environment.ts';
import type {
  AgentName,
  AgentOperation,
  OperationOutcome,
} from '../../../core/cluster/transition/operation.ts';
import { type AgentFolders, agentSearchPath } from '../../../core/host/agent-folders.ts';
import { runOperation } from '../../../site/io/agent/run-operation.ts';
import { parameterFault } from '../../../site/io/agent/start-check.ts';

/** Everything below `path`; `bin` is first on the search path. */
export const foldersIn = (path: string): AgentFolders => ({
  ocfRoot: path,
  shipped: resolve(import.meta.dirname, '../../../site/agents'),
  runtime: join(path, 'runtime'),
  initScripts: join(path, 'init.d'),
  fenceAgents: join(path, 'sbin'),
  path: `${join(path, 'bin')}:${agentSearchPath('/bin')}`,
  graceMs: 200,
});

/** Writes a shell script that can be run, with its folder. */
export function installScript(file: string, script: string): string {
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, `#!/bin/sh\n${script}\n`);
  chmodSync(file, 0o755);
  return file;
}

/** `ocf:test:TYPE`. */
export const installOcf = ({ ocfRoot }: AgentFolders, type: string, script: string): string =>
  installScript(join(ocfRoot, 'resource.d/test', type), script);

export interface OperationChanges {
  readonly agent?: AgentName;
  readonly provider?: string;
  readonly parameters?: Readonly<Record<string, string>>;
  readonly intervalMs?: number;
  readonly timeoutMs?: number;
}

/** An action of resource `web`, whose agent is `ocf:test:TYPE` unless told otherwise. */
export function operationOf(
  type: string,
  action: string,
  changes: OperationChanges = {},
): AgentOperation {
  const parameters = changes.parameters ?? {};
  const call = {
    resource: 'web',
    agent: changes.agent ?? { class: 'ocf', provider: changes.provider ?? 'test', type },
    action,
    intervalMs: changes.intervalMs ?? 0,
    timeoutMs: changes.timeoutMs ?? 10_000,
  };
  return {
    ...call,
    parameters,
    environment: agentEnvironment({
      ...call,
      parameters: new Map(Object.entries(parameters)),
      operationParameters: new Map(),
      node: 'alpha',
      nodeId: '1',
    }),
  };
}

/** Runs it to its end. */
export const outcomeIn = (
  folders: AgentFolders,
  operation: AgentOperation,
): Promise<OperationOutcome> =>
  new Promise((done) => {
    runOperation(operation, folders, { done, check: parameterFault });
  });
