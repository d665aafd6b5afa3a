/** Edits `utilization`: the capacity that resources need and nodes offer. */
import { type XmlElement, childNamed, withChild } from '../../xml/element.ts';
import { parseInteger } from '../value.ts';
import {
  describe,
  findResource,
  withElementReplaced,
  type Edit,
  type Findings,
  conclude,
  refuse,
  startFindings,
  type IdsInUse,
  idsOf,
  takeId,
} from './document.ts';
import { unknownResource } from './meta.ts';
import { type NameValues, blockWithId, withValues } from './name-values.ts';

/** Sets the capacity that a primitive needs; an empty value removes an entry. */
export function setUtilization(root: XmlElement, id: string, values: NameValues): Edit {
  const findings = startFindings();
  const found = findResource(root, id)?.element;
  if (found === undefined) refuse(findings, 'edit-unknown', unknownResource(root, id));
  else if (found.name !== 'primitive') {
    refuse(
      findings,
      'edit-kind',
      `${describe(found)} has no utilization of its own; name a primitive`,
    );
  }
  checkUtilization(values, findings);
  if (found === undefined) return conclude(findings, root);
  const next = withUtilization(found, id, values, idsOf(root));
  return conclude(findings, withElementReplaced(root, found, next));
}

/** Whole numbers only. */
export function checkUtilization(values: NameValues, findings: Findings): void {
  for (const [name, value] of values) {
    if (value === '' || parseInteger(value) !== null) continue;
    refuse(findings, 'edit-value', `utilization ${name}: "${value}" is not a whole number`);
  }
}

/** The owner with these entries in its block `utilization`; the id of a new block begins with `idText`. */
export function withUtilization(
  owner: XmlElement,
  idText: string,
  values: NameValues,
  ids: IdsInUse,
): XmlElement {
  if (childNamed(owner, 'utilization') !== null) {
    return withValues(owner, { kind: 'utilization', values }, ids);
  }
  const kept = new Map([...values].filter(([, value]) => value !== ''));
  if (kept.size === 0) return owner;
  const id = takeId(ids, `${idText}-utilization`);
  return withChild(owner, blockWithId('utilization', id, kept, ids));
}
