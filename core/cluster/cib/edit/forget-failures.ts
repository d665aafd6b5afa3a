/**
 * `cleanup` on a CIB file: deletes recorded failures only. Successful results stay, as there is no cluster that could
 * probe the resources again.
 */
import type { XmlElement } from '../../xml/element.ts';
import { withFailuresCleared } from '../fail-count.ts';
import { hasFailed } from '../failed-operation.ts';
import type { NodeState } from '../model.ts';
import { withoutOperation } from '../patch-history.ts';
import { readCib } from '../read/read.ts';
import { primitivesOf } from './clone.ts';
import { allResources, idOf, conclude, refuse, startFindings, type Edit } from './document.ts';
import { unknownResource } from './meta.ts';

/** Deletes the failures of these resources and of the resources inside them; without ids, of all resources. */
export function forgetFailures(root: XmlElement, ids: readonly string[]): Edit {
  const findings = startFindings();
  for (const id of ids) {
    if (primitivesOf(root, id).length === 0)
      refuse(findings, 'edit-unknown', unknownResource(root, id));
  }
  const { nodeStates } = readCib(root).cib;
  const changed = primitiveIds(root, ids).reduce(
    (before, resource) =>
      nodeStates.reduce((now, state) => withoutFailures(now, state, resource), before),
    root,
  );
  return conclude(findings, changed);
}

/** Ids of the primitives that the ids name or contain; without ids, of all primitives. */
export function primitiveIds(root: XmlElement, ids: readonly string[]): readonly string[] {
  const found =
    ids.length > 0
      ? ids.flatMap((id) => primitivesOf(root, id))
      : allResources(root)
          .map(({ element }) => element)
          .filter(({ name }) => name === 'primitive');
  return [...new Set(found.map(idOf))];
}

function withoutFailures(root: XmlElement, state: NodeState, resource: string): XmlElement {
  const history = state.history.find((one) => one.resource === resource);
  const failed = history?.operations.filter(hasFailed) ?? [];
  return failed.reduce(
    (now, operation) => withoutOperation(now, state, resource, operation),
    withFailuresCleared(root, { node: state, state }, resource),
  );
}
