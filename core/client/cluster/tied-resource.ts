/** Creates a resource together with the constraint that ties it to a ticket. */
import { ok } from '../../base/problem.ts';
import { createResource, type NewResource } from '../../cluster/cib/edit/create-resource.ts';
import { cloneAround, findResource, idOf, type Edit } from '../../cluster/cib/edit/document.ts';
import { addOperation } from '../../cluster/cib/edit/operation.ts';
import {
  addTicketConstraint,
  type NewTicketConstraint,
} from '../../cluster/cib/edit/ticket-constraint.ts';
import { readCib } from '../../cluster/cib/read/read.ts';
import { missingStopMonitors } from '../../cluster/scheduler/ticket-loss/stop-monitors.ts';
import type { XmlElement } from '../../cluster/xml/element.ts';
import type { Change } from './edit-cib.ts';

/** `ticket` undefined: the resource is tied to none. */
export const createTiedResource =
  (wanted: NewResource, ticket: string | undefined, isForced: boolean): Change =>
  (root, isPacemaker) => {
    const created = createResource(root, wanted, isForced);
    if (!created.ok || ticket === undefined) return created;
    const { root: next, warnings } = created.value;
    const constraint = { ticket, ...subjectOf(next, wanted) };
    const tied = addTicketConstraint(next, constraint, isForced);
    if (!tied.ok) return tied;
    const watched = isPacemaker ? withStopMonitor(tied.value.root, ticket, wanted.id) : tied;
    return watched.ok
      ? ok({ root: watched.value.root, warnings: [...warnings, ...tied.value.warnings] })
      : watched;
  };

/** The embedded cluster probes stopped resources by itself. */
function withStopMonitor(root: XmlElement, ticket: string, id: string): Edit {
  const missing = missingStopMonitors(readCib(root).cib, [ticket]).find(
    ({ resource }) => resource === id,
  );
  return missing === undefined
    ? ok({ root, warnings: [] })
    : addOperation(root, id, { name: 'monitor', options: missing.options }, true);
}

/** A clone is tied as a whole. A promotable one may run at every site, and needs the ticket only to be promoted. */
function subjectOf(
  root: XmlElement,
  { id, place }: NewResource,
): Pick<NewTicketConstraint, 'resource' | 'role' | 'options'> {
  const found = findResource(root, id);
  const clone = found === null ? null : cloneAround(found);
  if (clone === null) return { resource: id, role: null, options: new Map() };
  const isPromotable = place.kind === 'clone' && place.isPromotable;
  const options = new Map(isPromotable ? [['loss-policy', 'demote']] : []);
  return { resource: idOf(clone), role: isPromotable ? 'Promoted' : null, options };
}
