/** Decides which operations a resource of the file gets, and brings them into one spelling, so that `60s` equals `1min`. */
import type { AgentFacts } from '../../cluster/cib/edit/create-resource.ts';
import { startFindings, type IdsInUse } from '../../cluster/cib/edit/document.ts';
import { pairsIn } from '../../cluster/cib/edit/name-values.ts';
import { type GivenOperation, newOperations } from '../../cluster/cib/edit/operations.ts';
import { todaysRole } from '../../cluster/cib/edit/role.ts';
import { parseCibDurationMs } from '../../cluster/cib/value.ts';
import {
  attribute,
  childElements,
  withChildren,
  type XmlElement,
  descendantsNamed,
} from '../../cluster/xml/element.ts';
import type { Texts } from '../model.ts';
import { type WantedResource, type Operations } from '../model.ts';
import { mapValues, filterValues, operationsText } from '../parts.ts';

/** `--ticket` adds this monitor at Pacemaker sites only, so it is no difference. */
export const isStopMonitor = (op: XmlElement): boolean =>
  attribute(op, 'role') === 'Stopped' && attribute(op, 'on-fail') === 'ignore';

function spelled(value: string, key: string): string {
  const spanMs = ['timeout', 'interval', 'start-delay'].includes(key)
    ? parseCibDurationMs(value)
    : null;
  if (spanMs === null) return key === 'role' ? todaysRole(value) : value;
  return spanMs % 1000 === 0 ? `${spanMs / 1000}s` : `${spanMs}ms`;
}

export function operationsIn(owner: XmlElement): Operations {
  const found = new Map<string, Texts[]>();
  for (const op of descendantsNamed(owner, 'op').filter((one) => !isStopMonitor(one))) {
    const { name = '', ...options } = mapValues(
      Object.fromEntries([...op.attributes, ...pairsIn(op, 'instance_attributes')]),
      spelled,
    );
    const own = filterValues(
      options,
      (value, key) => key !== 'id' && (key !== 'interval' || value !== '0s' || name === 'monitor'),
    );
    found.set(name, [...(found.get(name) ?? []), own]);
  }
  return Object.fromEntries(found);
}

export const givenOperations = (operations: Operations): readonly GivenOperation[] =>
  Object.entries(operations).flatMap(([name, all]) =>
    all.map((options) => ({ name, options: new Map(Object.entries(options)) })),
  );

/** What `geo resource create` would configure. An action with an empty list gets no operation. */
export function wantedOperations(
  root: XmlElement,
  { name, operations }: Pick<WantedResource, 'name' | 'operations'>,
  { metadata }: AgentFacts,
  ids: IdsInUse = new Set(),
): XmlElement {
  const made = newOperations(
    { root, resource: name, metadata, given: givenOperations(operations), onlyMonitor: false },
    ids,
    startFindings(),
  );
  return withChildren(
    made,
    childElements(made).filter((op) => operations[attribute(op, 'name') ?? '']?.length !== 0),
  );
}

/** The actions for which `all` has other operations than `usual`. */
export const unusualOperations = (all: Operations, usual: Operations): Operations =>
  filterValues(
    { ...mapValues(usual, () => []), ...all },
    (options, name) => operationsText(options) !== operationsText(usual[name] ?? []),
  );

const isBasic = ({ OCF_CHECK_LEVEL: level = '0' }: Texts): boolean => level === '0';

/** What the agent recommends. Its deeper monitors need further parameters, and would fail without them. */
export function usualOperations(root: XmlElement, agent: AgentFacts): Operations {
  const all = recommended.get(agent) ?? spelledOperations(root, {}, agent);
  recommended.set(agent, all);
  const basic = all['monitor']?.filter(isBasic) ?? [];
  return { ...all, monitor: basic.length > 0 ? basic : [{ interval: '60s' }] };
}

/** Many resources have the same agent. In the common spelling, its operations do not depend on the CIB. */
const recommended = new WeakMap<AgentFacts, Operations>();

export const spelledOperations = (
  root: XmlElement,
  operations: Operations,
  agent: AgentFacts,
): Operations => operationsIn(wantedOperations(root, { name: 'any', operations }, agent));

/**
 * Completes the operations of the file. Version 0.6.0 took them literally, and added all monitors of the agent, as pcs does.
 * A resource that has such operations keeps them, so that an upgrade changes nothing.
 */
export function completedOperations(
  root: XmlElement,
  written: Operations,
  agent: AgentFacts,
  present: Operations,
): Operations {
  const [usual, literal] = [usualOperations(root, agent), spelledOperations(root, written, agent)];
  const isLiteral = (action: string, all: Operations): boolean =>
    operationsText(literal[action] ?? []) === operationsText(all[action] ?? []);
  const completed = mapValues(written, (all, action) => {
    const [only, ...others] = all;
    return only === undefined || others.length > 0 || isLiteral(action, present)
      ? all
      : withUsual(only, usual[action] ?? []);
  });
  return isLiteral('monitor', usual) || isLiteral('monitor', present)
    ? completed
    : { monitor: usual['monitor'] ?? [], ...completed };
}

/** Options without a role or an interval apply to the monitor of each role. */
function withUsual(given: Texts, usual: readonly Texts[]): Texts[] {
  const { role, interval } = given;
  if (!isBasic(given) || usual.length === 0) return [given];
  if (role === undefined && interval === undefined)
    return usual.map((one) => ({ ...without(one, 'start-delay'), ...given }));
  const isPromoted = (name = ''): boolean => todaysRole(name) === 'Promoted';
  const same = usual.find((one) => isPromoted(one['role']) === isPromoted(role)) ?? {};
  return [{ ...without(same, 'start-delay', 'role'), ...given }];
}

const without = (options: Texts, ...keys: readonly string[]): Texts =>
  filterValues(options, (_, key) => !keys.includes(key));
