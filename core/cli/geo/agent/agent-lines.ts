/** An agent's meta-data as lines of text, for `resource describe`. */
import type {
  AgentAction,
  AgentMetadata,
  AgentParameter,
} from '../../../cluster/cib/agent-metadata.ts';
import { indented } from '../output/indented.ts';

/** Name, description, parameters, recommended operations. */
export function agentLines(name: string, metadata: AgentMetadata): readonly string[] {
  const { shortText, longText, parameters, actions } = metadata;
  const operations = actions.filter(({ name: action }) => !notConfigurable.includes(action));
  return [
    shortText === '' ? name : `${name} - ${oneLine(shortText)}`,
    ...(longText === '' ? [] : ['', oneLine(longText)]),
    ...headed(
      'Resource options:',
      parameters.filter(({ isDeprecated }) => !isDeprecated).map(parameterLine),
    ),
    ...headed('Default operations:', operations.flatMap(operationLines)),
  ];
}

const notConfigurable = ['meta-data', 'status', 'validate-all'];

const headed = (title: string, lines: readonly string[]): readonly string[] =>
  lines.length === 0 ? [] : ['', title, ...indented(lines)];

/** Joins the lines of a description, which authors break at any width. */
const oneLine = (text: string): string => text.replace(/\s+/g, ' ').trim();

function parameterLine(one: AgentParameter): string {
  const notes = [
    ...(one.isRequired ? ['required'] : []),
    ...(one.uniqueGroup === null ? [] : ['unique']),
    ...(one.default === null || one.default === '' ? [] : [`default: ${one.default}`]),
    ...(one.values.length === 0 ? [] : [`one of ${one.values.join(', ')}`]),
  ];
  const noted = notes.length === 0 ? '' : ` (${notes.join('; ')})`;
  const text = oneLine(one.longText === '' ? one.shortText : one.longText);
  return `${one.name}${noted}: ${text}`;
}

function operationLines(action: AgentAction): readonly string[] {
  const interval = action.interval ?? (action.name === 'monitor' ? '60s' : '0s');
  const options = [
    `interval=${interval}`,
    ...(action.timeout === null ? [] : [`timeout=${action.timeout}`]),
    ...(action.role === null ? [] : [`role=${action.role}`]),
    ...(action.startDelay === null ? [] : [`start-delay=${action.startDelay}`]),
    ...(action.depth === null || action.depth === '0' ? [] : [`OCF_CHECK_LEVEL=${action.depth}`]),
  ];
  return [`${action.name}:`, ...indented(options)];
}
