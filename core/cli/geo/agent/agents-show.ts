/** Lists the installed agents, and describes one (`geo resource agents|describe …`, `geo stonith list|describe`). */
import type { AgentMetadata } from '../../../cluster/cib/agent-metadata.ts';
import { agentNameText } from '../../../cluster/cib/agent-metadata.ts';
import {
  fenceAgents,
  findAgent,
  installedAgents,
  providers,
  readMetadata,
  usableStandards,
} from '../../../client/cluster/agent-catalog.ts';
import { type Call, misusedBecause } from '../../terminal/command.ts';
import { printJson, type Terminal, tellErrors } from '../../terminal/terminal.ts';
import { exitCode, type ExitCode } from '../../../client/exit-code.ts';
import { agentLines } from './agent-lines.ts';
import { textOfLines } from '../output/indented.ts';

const isJson = (call: Call): boolean => call.flags.get('--output-format') === 'json';

function showNames(call: Call, terminal: Terminal, names: readonly string[]): Promise<ExitCode> {
  if (isJson(call)) printJson(terminal, names);
  else terminal.out(textOfLines(names));
  return Promise.resolve(exitCode.success);
}

export const standardsShow = (call: Call, terminal: Terminal): Promise<ExitCode> =>
  showNames(call, terminal, usableStandards());

export const providersShow = (call: Call, terminal: Terminal): Promise<ExitCode> =>
  showNames(call, terminal, providers());

/** `agents [STANDARD[:PROVIDER]]`: agents of one standard are listed without the standard, as in pcs. */
export const agentsShow = (call: Call, terminal: Terminal): Promise<ExitCode> => {
  const [standard] = call.words;
  const prefix = standard === undefined ? '' : `${standard.replace(/:$/, '')}:`;
  const found = installedAgents().filter((name) => name.startsWith(prefix));
  const isFence = prefix === 'stonith:';
  const names = isFence ? fenceAgents() : found.map((name) => name.slice(prefix.length));
  if (names.length === 0) {
    const message =
      standard === undefined
        ? 'no agents are installed on this host'
        : `no agents of "${standard}" are installed on this host; "geo resource standards" lists the installed standards`;
    return Promise.resolve(misusedBecause(call, terminal, message));
  }
  return showNames(call, terminal, names);
};

/** `stonith list [FILTER]`. */
export const fenceAgentsShow = (call: Call, terminal: Terminal): Promise<ExitCode> => {
  const filter = call.words[0] ?? '';
  return showNames(
    call,
    terminal,
    fenceAgents().filter((name) => name.includes(filter)),
  );
};

/** Prints the description and the options of an agent. */
export const agentDescribe = (call: Call, terminal: Terminal): Promise<ExitCode> => {
  const [text] = call.words;
  if (text === undefined) return Promise.resolve(misusedBecause(call, terminal, 'missing agent'));
  const isFence = call.verb[0] === 'stonith';
  const name = isFence
    ? { ok: true as const, value: { standard: 'stonith', provider: null, type: text } }
    : findAgent(text);
  if (!name.ok) return Promise.resolve(tellErrors(terminal, [name.error]));
  const metadata = readMetadata(name.value);
  if (!metadata.ok) return Promise.resolve(tellErrors(terminal, [metadata.error]));
  show(call, terminal, agentNameText(name.value), metadata.value);
  return Promise.resolve(exitCode.success);
};

function show(call: Call, terminal: Terminal, name: string, metadata: AgentMetadata): void {
  if (isJson(call)) printJson(terminal, { ...metadata, name });
  else terminal.out(textOfLines(agentLines(name, metadata)));
}
