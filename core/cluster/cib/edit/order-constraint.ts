/** Edits order constraints (`rsc_order`): which resource starts, stops or is promoted first. */
import { type XmlElement, attribute, element } from '../../xml/element.ts';
import {
  checkNames,
  checkValue,
  withSectionChild,
  type Edit,
  type Findings,
  conclude,
  refuse,
  startFindings,
  warn,
  idsOf,
} from './document.ts';
import {
  checkConstrained,
  constraintId,
  constraintsOf,
  hasSets,
  isSame,
  refuseDuplicates,
  withConstraintsChanged,
} from './constraint.ts';
import type { NameValues } from './name-values.ts';
import { withoutSetReferences } from './reference.ts';
import {
  type ResourceSet,
  booleanWord,
  refuseEqualSets,
  setElements,
  setIdText,
} from './resource-set.ts';
import { unknownResources } from './meta.ts';

export const orderActions = ['start', 'promote', 'stop', 'demote'] as const;
const kinds = ['Optional', 'Mandatory', 'Serialize'];

export interface NewOrder {
  readonly first: string;
  readonly firstAction: string;
  readonly then: string;
  readonly thenAction: string;
  /** `kind`, `symmetrical`, `require-all`, `score`, `id`, in the order given. */
  readonly options: NameValues;
}

/** Orders two resources. */
export function addOrder(root: XmlElement, wanted: NewOrder, isForced: boolean): Edit {
  const findings = startFindings(isForced);
  const { first, then, firstAction, thenAction, options } = wanted;
  const where = `order of "${first}" and "${then}"`;
  const allowed = ['id', 'kind', 'require-all', 'score', 'symmetrical'];
  checkNames(options.keys(), { where, allowed, isForceable: false }, findings);
  for (const id of [first, then]) checkConstrained(root, id, findings);
  for (const action of [firstAction, thenAction]) {
    const naming = { where: `${where}: action`, allowed: orderActions, isForceable: false };
    checkValue(naming, action, findings);
  }
  const equal = constraintsOf(root, 'rsc_order').filter(
    (one) =>
      isSame(one, 'first', first) &&
      isSame(one, 'then', then) &&
      isSame(one, 'first-action', firstAction, 'start') &&
      isSame(one, 'then-action', thenAction, 'start'),
  );
  refuseDuplicates(equal, findings);
  const {
    kind,
    score,
    id: given,
    ...rest
  } = Object.fromEntries(orderOptions(where, options, findings));
  const made = `order-${first}-${then}-${kind ?? score ?? 'mandatory'}`;
  const constraint = element('rsc_order', {
    first,
    then,
    kind,
    score,
    'first-action': firstAction,
    'then-action': thenAction,
    ...rest,
    id: constraintId(given ?? null, made, idsOf(root), findings),
  });
  return conclude(findings, withSectionChild(root, 'constraints', constraint));
}

/** Orders sets of resources. */
export function addOrderSets(
  root: XmlElement,
  sets: readonly ResourceSet[],
  options: NameValues,
  isForced: boolean,
): Edit {
  const findings = startFindings(isForced);
  const where = 'order of sets';
  const allowed = ['id', 'kind', 'symmetrical'];
  checkNames(options.keys(), { where, allowed, isForceable: false }, findings);
  refuseEqualSets(root, 'rsc_order', sets, { findings });
  const ids = idsOf(root);
  const { id: given, ...rest } = Object.fromEntries(orderOptions(where, options, findings));
  const id = constraintId(given ?? null, setIdText('order', sets), ids, findings);
  const children = setElements(root, { constraint: id, sets }, ids, findings);
  const constraint = element('rsc_order', { ...rest, id }, children);
  return conclude(findings, withSectionChild(root, 'constraints', constraint));
}

/** Checks the options; kinds are accepted in any letter case, booleans become true and false. */
function orderOptions(where: string, options: NameValues, findings: Findings): NameValues {
  const checked = new Map(options);
  const kind = options.get('kind');
  if (kind !== undefined) {
    const word = kinds.find((one) => one.toLowerCase() === kind.toLowerCase());
    const naming = { where: `${where}: kind`, allowed: kinds, isForceable: false };
    if (word === undefined) checkValue(naming, kind, findings);
    else checked.set('kind', word);
  }
  for (const name of ['symmetrical', 'require-all']) {
    const value = options.get(name);
    if (value !== undefined) checked.set(name, booleanWord(value, `${where}: ${name}`, findings));
  }
  if (options.has('score')) {
    warn(
      findings,
      'edit-deprecated',
      `${where}: score is deprecated, use kind=Optional or kind=Mandatory`,
    );
  }
  return checked;
}

/** Removes resources from all order constraints. */
export function removeOrders(root: XmlElement, resources: readonly string[]): Edit {
  const findings = startFindings();
  const found = new Set<string>();
  const isNamed = (id: string | null): boolean => {
    const isOne = id !== null && resources.includes(id);
    if (isOne) found.add(id);
    return isOne;
  };
  const changed = withConstraintsChanged(root, 'rsc_order', (one) => {
    if (hasSets(one)) return withoutSetReferences(one, isNamed);
    const [isFirst, isThen] = [isNamed(attribute(one, 'first')), isNamed(attribute(one, 'then'))];
    return isFirst || isThen ? null : one;
  });
  for (const id of resources.filter((one) => !found.has(one))) {
    refuse(
      findings,
      'edit-unknown',
      unknownResources(root, [id])[0] ??
        `resource "${id}" is in no order constraint; "geo constraint order config" lists all order constraints`,
    );
  }
  return conclude(findings, changed);
}
