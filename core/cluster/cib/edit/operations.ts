/**
 * The operations of a new resource: the given ones, and for all other actions those that the agent's meta-data
 * recommends. They must be written into the CIB, as Pacemaker does not take timeouts from the meta-data.
 */
import { type XmlElement, element } from '../../xml/element.ts';
import type { AgentMetadata } from '../agent-metadata.ts';
import { parseCibDurationMs } from '../value.ts';
import {
  checkNames,
  checkValue,
  type Findings,
  refuse,
  type IdsInUse,
  takeGivenId,
  takeId,
} from './document.ts';
import { type NameValues, newBlock } from './name-values.ts';
import { readRole, roleWord, todaysRole } from './role.ts';

/** An operation as typed: its name, and its options in their order. */
export interface GivenOperation {
  readonly name: string;
  readonly options: NameValues;
}

/** Actions that agents have, but that cannot be configured as operations. */
const notConfigurable = ['meta-data', 'status', 'validate-all'];

const optionNames = [
  'OCF_CHECK_LEVEL',
  'description',
  'enabled',
  'id',
  'interval',
  'interval-origin',
  'on-fail',
  'record-pending',
  'role',
  'start-delay',
  'timeout',
];
const onFailValues = [
  'block',
  'demote',
  'fence',
  'ignore',
  'restart',
  'restart-container',
  'standby',
  'stop',
];
const flags = ['0', '1', 'false', 'true'];

export interface OperationChoice {
  readonly root: XmlElement;
  readonly resource: string;
  readonly metadata: AgentMetadata | null;
  readonly given: readonly GivenOperation[];
  /** Of the recommended operations, takes only `monitor`. */
  readonly onlyMonitor: boolean;
}

/** The element `operations` of a new resource. */
export function newOperations(
  choice: OperationChoice,
  ids: IdsInUse,
  findings: Findings,
): XmlElement {
  const given = choice.given.map((one) => checked(choice, one, findings));
  checkIntervals(choice.resource, given, findings);
  const names = new Set(given.map(({ name }) => name));
  const recommended = recommendedOperations(choice)
    .filter(({ name }) => !names.has(name))
    .filter(({ name }) => name === 'monitor' || !choice.onlyMonitor);
  const all = [...given, ...recommended].toSorted((a, b) =>
    a.name < b.name ? -1 : a.name > b.name ? 1 : 0,
  );
  return element(
    'operations',
    {},
    all.map((one) => operationElement(choice.resource, one, ids, findings)),
  );
}

/** The operations that the agent recommends, and a monitor every 60 s when it recommends none. */
function recommendedOperations({ root, metadata }: OperationChoice): readonly GivenOperation[] {
  const actions = (metadata?.actions ?? []).filter(({ name }) => !notConfigurable.includes(name));
  const taken = new Map<string, Set<number>>();
  const found = actions.map((action): GivenOperation => {
    const options = new Map<string, string>([
      ['interval', freeInterval(taken, action.name, action.interval)],
    ]);
    if (action.timeout !== null) options.set('timeout', action.timeout);
    if (action.role !== null) options.set('role', roleWord(root, todaysRole(action.role)));
    if (action.startDelay !== null) options.set('start-delay', action.startDelay);
    if (action.depth !== null && action.depth !== '0') {
      options.set('OCF_CHECK_LEVEL', action.depth);
    }
    return { name: action.name, options };
  });
  if (found.some(({ name }) => name === 'monitor')) return found;
  return [...found, { name: 'monitor', options: new Map([['interval', '60s']]) }];
}

/** Operations with the same name need different intervals: a later one gets the next free second. */
function freeInterval(
  taken: Map<string, Set<number>>,
  name: string,
  recommended: string | null,
): string {
  const wanted = recommended ?? defaultInterval(name);
  const spanMs = parseCibDurationMs(wanted);
  if (spanMs === null) return wanted;
  const used = taken.get(name) ?? new Set();
  taken.set(name, used);
  let seconds = Math.floor(spanMs / 1000);
  const isFree = !used.has(seconds);
  while (used.has(seconds)) seconds += 1;
  used.add(seconds);
  return isFree ? wanted : String(seconds);
}

const defaultInterval = (name: string): string => (name === 'monitor' ? '60s' : '0s');

/** Checks an operation against the agent's actions and the options of operations. */
function checked(
  { root, resource, metadata }: OperationChoice,
  { name, options }: GivenOperation,
  findings: Findings,
): GivenOperation {
  const where = `operation ${name} of resource "${resource}"`;
  if (metadata !== null) {
    const allowed = [...new Set(metadata.actions.map((action) => action.name))].toSorted();
    checkValue({ where, allowed, isForceable: true }, name, findings);
  }
  return { name, options: checkedOptions(root, where, options, findings) };
}

/** Checks options of an operation; returns them with the role as the document's schema writes it. */
export function checkedOptions(
  root: XmlElement,
  where: string,
  options: NameValues,
  findings: Findings,
): NameValues {
  checkNames(options.keys(), { where, allowed: optionNames, isForceable: false }, findings);
  const values = new Map(options);
  const limited: readonly (readonly [string, readonly string[]])[] = [
    ['on-fail', onFailValues],
    ['enabled', flags],
    ['record-pending', flags],
  ];
  for (const [name, allowed] of limited) {
    const value = options.get(name);
    if (value === undefined) continue;
    checkValue({ where: `${where}: ${name}`, allowed, isForceable: false }, value, findings);
  }
  const role = options.get('role');
  if (role !== undefined) {
    const read = readRole(role, where, findings);
    if (read !== null) values.set('role', roleWord(root, read));
  }
  if (options.has('interval-origin') && options.has('start-delay')) {
    refuse(findings, 'edit-option', `${where}: use only one of interval-origin and start-delay`);
  }
  return values;
}

function checkIntervals(
  resource: string,
  given: readonly GivenOperation[],
  findings: Findings,
): void {
  const seen = new Map<string, string>();
  for (const { name, options } of given) {
    const interval = options.get('interval') ?? defaultInterval(name);
    const key = `${name} ${intervalKey(interval)}`;
    const before = seen.get(key);
    seen.set(key, interval);
    if (before === undefined) continue;
    refuse(
      findings,
      'edit-duplicate',
      `resource "${resource}": two operations ${name} have the same interval (${before} and ${interval}); use different intervals`,
    );
  }
}

/** The interval in a form to compare: `60s` equals `1min`; a text that is not a time equals only itself. */
export const intervalKey = (interval: string): string =>
  String(parseCibDurationMs(interval) ?? interval);

/** An `op` with the attributes in the order pcs writes them: options, interval, id. */
function operationElement(
  resource: string,
  { name, options }: GivenOperation,
  ids: IdsInUse,
  findings: Findings,
): XmlElement {
  const { OCF_CHECK_LEVEL: level, id: givenId, ...rest } = Object.fromEntries(options);
  const interval = rest['interval'] ?? defaultInterval(name);
  if (givenId !== undefined) takeGivenId(ids, { id: givenId, what: 'operation' }, findings);
  const id = givenId ?? takeId(ids, operationId(resource, name, interval));
  const children =
    level === undefined
      ? []
      : [newBlock('instance_attributes', id, new Map([['OCF_CHECK_LEVEL', level]]), ids)];
  return element('op', { name, ...rest, interval, id }, children);
}

export const operationId = (resource: string, name: string, interval: string): string =>
  `${resource}-${name}-interval-${interval.replace(/[^\w.-]/g, '')}`;

export const intervalOf = (name: string, options: NameValues): string =>
  options.get('interval') ?? defaultInterval(name);
