/** Creates and changes resources and fence devices: `geo resource create|update`, `geo stonith create|update`. */
import { type AgentName, agentNameText } from '../../../cluster/cib/agent-metadata.ts';
import type { NewResource } from '../../../cluster/cib/edit/create-resource.ts';
import { agentOf, updateResource } from '../../../cluster/cib/edit/update-resource.ts';
import { agentFacts, findAgent } from '../../../client/cluster/agent-catalog.ts';
import { readPairs, splitAt, wordsBehind } from '../../terminal/options.ts';
import { type Call, misused, misusedBecause } from '../../terminal/command.ts';
import { readOperations, readParameters, readResourceWords } from './resource-words.ts';
import { changeCib } from '../cib-access/change-cib.ts';
import { tell, type Terminal, tellErrors } from '../../terminal/terminal.ts';
import { type Problem, warning } from '../../../base/problem.ts';
import { createTiedResource } from '../../../client/cluster/tied-resource.ts';
import { noteUnknownTickets } from '../cib-access/unknown-tickets.ts';
import { exitCode, type ExitCode } from '../../../client/exit-code.ts';

/** Adds a resource. */
export function resourceCreate(call: Call, terminal: Terminal): Promise<ExitCode> {
  const [, text = ''] = call.words;
  if (/^stonith:/.test(text)) {
    const message = 'to create a fence device, use "geo stonith create ID TYPE"';
    return Promise.resolve(misusedBecause(call, terminal, message));
  }
  return create(call, terminal, (name) => {
    const found = findAgent(name);
    if (found.ok && !name.includes(':')) {
      tell(terminal, 'info', `using agent ${agentNameText(found.value)}`);
    }
    return found;
  });
}

/** Adds a fence device. */
export const stonithCreate = (call: Call, terminal: Terminal): Promise<ExitCode> =>
  create(call, terminal, (text) => ({ ok: true, value: fenceAgent(text) }));

const fenceAgent = (text: string): AgentName => ({
  standard: 'stonith',
  provider: null,
  type: text.replace(/^stonith:/, ''),
});

async function create(
  call: Call,
  terminal: Terminal,
  agentNamed: (text: string) => ReturnType<typeof findAgent>,
): Promise<ExitCode> {
  const [id, text, ...rest] = call.words;
  if (id === undefined || text === undefined) {
    return misusedBecause(call, terminal, 'expected a new id and an agent');
  }
  const words = readResourceWords(rest, call.flags);
  if (!words.ok) return misused(call, terminal, words.error);
  const agent = agentNamed(text);
  if (!agent.ok) return tellErrors(terminal, [agent.error]);
  const facts = agentFacts(agent.value);
  const wanted = {
    id,
    agent: facts,
    ...words.value,
    isDisabled: call.flags.has('--disabled'),
    onlyMonitor: call.flags.has('--no-default-ops'),
  };
  tellErrors(terminal, deepMonitors(wanted));
  const [ticket, isForced] = [call.flags.get('--ticket'), call.flags.has('--force')];
  const exit = await changeCib(call, terminal, createTiedResource(wanted, ticket, isForced));
  if (exit === exitCode.success && ticket !== undefined)
    await noteUnknownTickets(call, [ticket], terminal);
  return exit;
}

/** pcs adds these too, and this command creates the same XML. */
function deepMonitors({ id, agent, operations }: NewResource): readonly Problem[] {
  const depths = (agent.metadata?.actions ?? []).flatMap(({ name, depth }) =>
    name === 'monitor' && Number(depth) > 0 ? [depth] : [],
  );
  return depths.length === 0 || operations.some(({ name }) => name === 'monitor')
    ? []
    : [
        warning(
          'edit-consequence',
          `${id} also gets the agent's monitors of depth ${depths.join(', ')}, which fail if they lack their parameters; for only the basic monitor, create it with: op monitor interval=10s`,
        ),
      ];
}

/** Changes parameters, operations and meta attributes of a resource. */
export async function resourceUpdate(call: Call, terminal: Terminal): Promise<ExitCode> {
  const [id, ...rest] = call.words;
  if (id === undefined || rest.length === 0) {
    return misusedBecause(call, terminal, 'expected a resource, and what to change');
  }
  const sections = splitAt(rest, ['op', 'meta']);
  const parameters = readParameters(sections.head);
  const operations = readOperations(wordsBehind(sections, 'op'));
  const meta = readPairs(wordsBehind(sections, 'meta') ?? []);
  if (!parameters.ok || !operations.ok || !meta.ok) {
    const all = [parameters, operations, meta].flatMap((one) => (one.ok ? [] : one.error));
    return misused(call, terminal, all);
  }
  return changeCib(call, terminal, (root) => {
    const name = agentOf(root, id);
    const change = {
      id,
      agent: name === null ? null : agentFacts(name),
      parameters: parameters.value,
      operations: operations.value,
      meta: meta.value,
    };
    return updateResource(root, change, call.flags.has('--force'));
  });
}
