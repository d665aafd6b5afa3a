/** Adds, changes and removes single operations of an existing resource (`resource op add|delete`, `update … op`). */
import {
  type XmlElement,
  attribute,
  childNamed,
  childrenNamed,
  element,
  withChild,
  withChildReplaced,
  withChildUpdated,
} from '../../xml/element.ts';
import {
  findResource,
  idOf,
  withElementReplaced,
  type Edit,
  type Findings,
  conclude,
  refuse,
  refuseUnlessForced,
  startFindings,
  type IdsInUse,
  idsOf,
  takeGivenId,
  takeId,
} from './document.ts';
import { unknownResource } from './meta.ts';
import type { NameValues } from './name-values.ts';
import {
  type GivenOperation,
  checkedOptions,
  intervalKey,
  intervalOf,
  operationId,
} from './operations.ts';
import { todaysRole } from './role.ts';

const operationsOf = (primitive: XmlElement): readonly XmlElement[] =>
  childrenNamed(childNamed(primitive, 'operations') ?? element('operations'), 'op');

/** Adds an operation to a primitive. */
export function addOperation(
  root: XmlElement,
  resource: string,
  wanted: GivenOperation,
  isForced: boolean,
): Edit {
  const findings = startFindings(isForced);
  const primitive = primitiveNamed(root, resource, findings);
  if (primitive === null) return conclude(findings, root);
  checkAddition(primitive, wanted, findings);
  const added = operationElement(root, primitive, wanted, { ids: idsOf(root), findings });
  return conclude(findings, withElementReplaced(root, primitive, withOperation(primitive, added)));
}

/** Changes the operation of that name, or adds it; options that are not given return to their defaults. */
export function withOperationUpdated(
  root: XmlElement,
  resource: string,
  wanted: GivenOperation,
  findings: Findings,
): XmlElement {
  const primitive = findResource(root, resource)?.element;
  if (primitive === undefined) return root;
  const old = operationToChange(primitive, wanted);
  if (old === null) {
    refuseSameInterval(primitive, wanted, findings);
    const added = operationElement(root, primitive, wanted, { ids: idsOf(root), findings });
    return withElementReplaced(root, primitive, withOperation(primitive, added));
  }
  const ids = idsOf(withElementReplaced(root, old, null));
  const changed = operationElement(root, primitive, wanted, { ids, findings });
  return withElementReplaced(root, old, changed);
}

/** Removes all operations with this name and these options, or the one with this id. */
export function removeOperation(
  root: XmlElement,
  resource: string,
  { name, options }: GivenOperation,
): Edit {
  const findings = startFindings();
  const primitive = primitiveNamed(root, resource, findings);
  if (primitive === null) return conclude(findings, root);
  const operations = childNamed(primitive, 'operations');
  const gone = operationsOf(primitive).filter(
    (op) => attribute(op, 'name') === name && (options.size === 0 || isExactly(op, options)),
  );
  const byId = operationsOf(primitive).filter((op) => options.size === 0 && idOf(op) === name);
  const matching = gone.length > 0 ? gone : byId;
  if (matching.length === 0 || operations === null) {
    const text = [name, ...[...options].map(([key, value]) => `${key}=${value}`)].join(' ');
    refuse(
      findings,
      'edit-unknown',
      `resource "${resource}" has no operation "${text}"; "geo resource config ${resource}" lists its operations`,
    );
    return conclude(findings, root);
  }
  let next = operations;
  for (const op of matching) next = withChildReplaced(next, op, null);
  const kept = childrenNamed(next, 'op').length > 0 ? next : null;
  return conclude(findings, withElementReplaced(root, operations, kept));
}

/** True when the operation has exactly these options. */
function isExactly(op: XmlElement, options: NameValues): boolean {
  const own = op.attributes.filter(([name]) => name !== 'id' && name !== 'name');
  return own.length === options.size && own.every(([name, value]) => options.get(name) === value);
}

function primitiveNamed(root: XmlElement, id: string, findings: Findings): XmlElement | null {
  const found = findResource(root, id)?.element;
  if (found?.name === 'primitive') return found;
  const message =
    found === undefined
      ? unknownResource(root, id)
      : `${found.name} "${id}" has no operations of its own; name one of its primitives`;
  refuse(findings, found === undefined ? 'edit-unknown' : 'edit-kind', message);
  return null;
}

/** The operation that a change is about: the only one with this name, else the one with this interval and role. */
function operationToChange(
  primitive: XmlElement,
  { name, options }: GivenOperation,
): XmlElement | null {
  const same = operationsOf(primitive).filter((op) => attribute(op, 'name') === name);
  if (same.length < 2) return same[0] ?? null;
  const interval = intervalKey(intervalOf(name, options));
  return (
    same.find(
      (op) =>
        intervalKey(attribute(op, 'interval') ?? '') === interval &&
        todaysRole(attribute(op, 'role') ?? '') === todaysRole(options.get('role') ?? ''),
    ) ?? null
  );
}

/** A second operation with the same name needs another interval and, without `--force`, another check level. */
function checkAddition(
  primitive: XmlElement,
  { name, options }: GivenOperation,
  findings: Findings,
): void {
  if (refuseSameInterval(primitive, { name, options }, findings)) return;
  const same = operationsOf(primitive).filter((op) => attribute(op, 'name') === name);
  const level = options.get('OCF_CHECK_LEVEL');
  if (same.length === 0 || (name === 'monitor' && level !== undefined)) return;
  refuseUnlessForced(
    findings,
    'edit-duplicate',
    `resource "${idOf(primitive)}" already has operation ${name} (${same.map(idOf).join(', ')}); "geo resource update ${idOf(primitive)} op ${name} OPTION=VALUE" changes it`,
  );
}

function refuseSameInterval(
  primitive: XmlElement,
  { name, options }: GivenOperation,
  findings: Findings,
): boolean {
  const interval = intervalKey(intervalOf(name, options));
  const same = operationsOf(primitive).find(
    (op) =>
      attribute(op, 'name') === name && intervalKey(attribute(op, 'interval') ?? '') === interval,
  );
  if (same === undefined) return false;
  refuse(
    findings,
    'edit-duplicate',
    `resource "${idOf(primitive)}" already has operation ${name} with this interval (${idOf(same)}); use another interval`,
  );
  return true;
}

const withOperation = (primitive: XmlElement, added: XmlElement): XmlElement =>
  withChildUpdated(primitive, { name: 'operations' }, (operations) => withChild(operations, added));

interface Collected {
  readonly ids: IdsInUse;
  readonly findings: Findings;
}

function operationElement(
  root: XmlElement,
  primitive: XmlElement,
  { name, options }: GivenOperation,
  { ids, findings }: Collected,
): XmlElement {
  const where = `operation ${name} of resource "${idOf(primitive)}"`;
  const checked = checkedOptions(root, where, options, findings);
  const {
    OCF_CHECK_LEVEL: level,
    id: given,
    interval: givenInterval,
    ...rest
  } = Object.fromEntries(checked);
  const interval = givenInterval ?? intervalOf(name, options);
  if (given !== undefined) takeGivenId(ids, { id: given, what: 'operation' }, findings);
  const id = given ?? takeId(ids, operationId(idOf(primitive), name, interval));
  const children = level === undefined ? [] : [checkLevel(id, level, ids)];
  return element('op', { id, name, interval, ...rest }, children);
}

const checkLevel = (operation: string, level: string, ids: IdsInUse): XmlElement =>
  element('instance_attributes', { id: takeId(ids, `params-${operation}`) }, [
    element('nvpair', {
      name: 'OCF_CHECK_LEVEL',
      value: level,
      id: takeId(ids, `${operation}-OCF_CHECK_LEVEL-${level.replace(/[^\w.-]/g, '')}`),
    }),
  ]);
