/** Formats the result of `geo simulate` as text, in the layout that users of crm_simulate know. */
import type { Cib } from '../../../cluster/cib/model.ts';
import { primitivesOf } from '../../../cluster/cib/query.ts';
import type { Step } from '../../../cluster/scheduler/result/execute.ts';
import type {
  Fencing,
  ResourceChange,
  Simulation,
} from '../../../cluster/scheduler/result/simulation.ts';
import type { ResourceStatus, Status } from '../../../cluster/scheduler/result/status.ts';
import { printable } from '../../terminal/terminal.ts';

/** The whole output. */
export function renderSimulation(cib: Cib, simulation: Simulation): string {
  const agents = new Map(
    primitivesOf(cib).map(({ primitive }) => [
      primitive.id,
      [primitive.class, primitive.provider, primitive.type].filter(Boolean).join(':'),
    ]),
  );
  const lines = [
    'Current cluster status:',
    ...statusLines(simulation.current, agents),
    '',
    'Transition Summary:',
    ...summaryLines(simulation.actions),
    '',
    'Executing Cluster Transition:',
    ...stepBlocks(simulation.executed),
    '',
    'Revised Cluster Status:',
    ...statusLines(simulation.revised, agents),
  ];
  return `${lines.map(printable).join('\n')}\n`;
}

function statusLines(status: Status, agents: ReadonlyMap<string, string>): readonly string[] {
  return [
    '  * Node List:',
    ...nodeLines(status),
    '',
    '  * Full List of Resources:',
    ...status.resources.map((resource) => resourceLine(resource, agents)),
  ];
}

/** All online nodes share a line, and so do all offline nodes; any other node has a line of its own. */
function nodeLines({ nodes }: Status): readonly string[] {
  const named = nodes.filter(({ flags, state }) => flags.length > 0 || state === 'pending');
  const plain = (wanted: string): readonly string[] =>
    nodes.filter((node) => !named.includes(node) && node.state === wanted).map(({ name }) => name);
  const lists = [
    ['Online', plain('online')],
    ['OFFLINE', plain('offline')],
  ] as const;
  return [
    ...named.map(({ name, state, flags }) => {
      const isUnclean = flags.includes('unclean');
      const word = isUnclean ? `UNCLEAN (${state})` : (flags[0] ?? state);
      return `    * Node ${name}: ${word}`;
    }),
    ...lists
      .filter(([, names]) => names.length > 0)
      .map(([word, names]) => `    * ${word}: [ ${names.join(' ')} ]`),
  ];
}

function resourceLine(
  { id, node, state, flags }: ResourceStatus,
  agents: ReadonlyMap<string, string>,
): string {
  const agent = agents.get(id.replace(/:[0-9]+$/, ''));
  const what = agent === undefined ? id : `${id}\t(${agent})`;
  const where = node === null ? state : `${state} ${node}`;
  return `    * ${what}:\t ${where}${flags.length === 0 ? '' : ` (${flags.join(', ')})`}`;
}

function summaryLines(actions: Simulation['actions']): readonly string[] {
  if (actions.length === 0) return ['  * nothing to do'];
  const changes = actions.filter((action) => action.action !== 'Fence');
  const verbs = Math.max(0, ...changes.map(({ action }) => action.length));
  const names = Math.max(0, ...changes.map(({ resource }) => resource.length));
  return actions.flatMap((action) =>
    action.action === 'Fence' ? [fenceLine(action)] : changeLines(action, { verbs, names }),
  );
}

const fenceLine = ({ operation, node, reason }: Fencing): string =>
  `  * Fence (${operation}) ${node} '${reason}'`;

function changeLines(
  change: ResourceChange,
  { verbs, names }: { readonly verbs: number; readonly names: number },
): readonly string[] {
  const { action, resource, reason, blocked, why } = change;
  const due = reason === null ? '' : `  due to ${reason}`;
  const stuck = blocked ? (reason === null ? '  blocked' : ' (blocked)') : '';
  const line = `  * ${action.padEnd(verbs)}  ${resource.padEnd(names)}  ( ${placeText(change)} )${due}${stuck}`;
  return [line, ...why.filter((one) => one !== reason).map((one) => `      because ${one}`)];
}

/** `Unpromoted -> Promoted node1`, `node1 -> node2`, or only the node if it does not change. */
function placeText({ from, to, fromRole, toRole }: ResourceChange): string {
  const isChangingRole = toRole !== null && fromRole !== toRole;
  const before = [fromRole ?? (isChangingRole ? 'Stopped' : null), from === to ? null : from];
  const after = [toRole, to];
  const join = (parts: readonly (string | null)[]): string =>
    parts.filter((part) => part !== null).join(' ');
  if (to === null) return join([fromRole, from]);
  return join(before) === '' ? join(after) : `${join(before)} -> ${join(after)}`;
}

const BLOCK_LINES = 1000;

/** Joined early, because a line made of pieces takes several times the memory of its text. */
const stepBlocks = (steps: readonly Step[]): readonly string[] =>
  Array.from({ length: Math.ceil(steps.length / BLOCK_LINES) }, (_, block) =>
    steps
      .slice(block * BLOCK_LINES, (block + 1) * BLOCK_LINES)
      .map(stepLine)
      .join('\n'),
  );

function stepLine(step: Step): string {
  switch (step.type) {
    case 'resource': {
      const interval =
        step.interval === undefined || step.interval === 0 ? '' : `=${step.interval}`;
      return `  * Resource action: ${step.resource} ${step.operation}${interval} on ${step.node}`;
    }
    case 'pseudo':
      return `  * Pseudo action:   ${step.task}${step.node === null ? '' : ` on ${step.node}`}`;
    case 'cluster':
      return `  * Cluster action:  ${step.task}${step.resource === null ? '' : ` for ${step.resource}`} on ${step.node}`;
    case 'fence':
      return `  * Fencing ${step.node} (${step.operation})`;
  }
}
