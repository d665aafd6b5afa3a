/**
 * Runs `geo booth ticket rehearse`, which checks whether resources would run at this site if it held the
 * ticket. The handler `service-runnable` uses it.
 *
 * Differs from booth: its `service-runnable` expects a text that crm_simulate no longer prints, and so
 * refuses every ticket; ours also accepts groups, clones and several resources, and prints the reason.
 */
import { hostname } from 'node:os';
import { problem } from '../../../base/problem.ts';
import type { Cib, Primitive, Resource } from '../../../cluster/cib/model.ts';
import { readCib } from '../../../cluster/cib/read/read.ts';
import { heldBack } from '../../../cluster/scheduler/explain/held-back.ts';
import { hostCib } from '../../../cluster/scheduler/host-cib.ts';
import { type Call, misusedBecause } from '../../terminal/command.ts';
import { openSource } from '../cib-access/selected-cib.ts';
import { exitCode, type ExitCode } from '../../../client/exit-code.ts';
import { type Terminal, tellErrors } from '../../terminal/terminal.ts';
import { momentHere } from '../../../host/named-time.ts';
import { resourceHint } from '../../../cluster/cib/edit/meta.ts';
import { noteUnknownTickets, ticketsIn } from '../cib-access/unknown-tickets.ts';

/** Prints the resources that would not run, with reasons; then exits with 1. Ignores disabled resources. */
export async function rehearseTicket(call: Call, terminal: Terminal): Promise<ExitCode> {
  const [ticket, ...resources] = call.words;
  if (ticket === undefined || resources.length === 0) {
    return misusedBecause(call, terminal, 'name a ticket and at least one resource');
  }
  const source = await openSource(call);
  if (!source.ok) return tellErrors(terminal, source.error);
  const nowEpochS = Date.now() / 1000;
  const { root, isPacemaker } = source.value;
  const read = readCib(root, momentHere(nowEpochS)).cib;
  const cib = isPacemaker === true ? read : ownKnowledge(read);
  const unknown = resources.filter((id) => wantedOf(cib, id) === null);
  if (unknown.length > 0) {
    const message = `unknown resource in ${source.value.path}: ${unknown.join(', ')}${resourceHint(root, unknown[0] ?? '')}`;
    return tellErrors(terminal, [problem('edit-unknown', message)]);
  }
  // A ticket that the cluster uses may belong to a ring whose configuration is elsewhere.
  if (!ticketsIn(root).includes(ticket)) await noteUnknownTickets(call, [ticket], terminal);
  const held = heldBack(cib, [ticket], { nowEpochS });
  const missing = resources.flatMap((id) =>
    (wantedOf(cib, id) ?? []).flatMap((one) => {
      const found = held.get(one.id);
      if (found === undefined || found.isUnpromoted === true) return [];
      return [problem('resource-in-trouble', `${one.id} would not run: ${found.why}`)];
    }),
  );
  return missing.length === 0 ? exitCode.success : tellErrors(terminal, missing);
}

/** The CIB as an embedded cluster uses it for planning: with this host as its only node. */
function ownKnowledge(cib: Cib): Cib {
  const [node, ...others] = cib.nodes;
  const name = node === undefined || others.length > 0 ? hostname() : node.name;
  return hostCib(cib, { node: name, inFlight: [] });
}

/** The primitives of a resource that are not disabled; null: unknown resource. */
function wantedOf(cib: Cib, id: string): readonly Primitive[] | null {
  for (const resource of cib.resources) {
    const found = wantedIn(resource, id, false);
    if (found !== null) return found;
  }
  return null;
}

function wantedIn(resource: Resource, id: string, isAbove: boolean): readonly Primitive[] | null {
  const isMeant = isAbove || resource.id === id;
  const isStopped = resource.metaAttributes.get('target-role')?.toLowerCase() === 'stopped';
  const parts = partsOf(resource).flatMap((part) => wantedIn(part, id, isMeant) ?? []);
  if (!isMeant && parts.length === 0) return null;
  if (isStopped) return [];
  return resource.kind === 'primitive' ? [resource] : parts;
}

function partsOf(resource: Resource): readonly Resource[] {
  if (resource.kind === 'primitive') return [];
  return resource.kind === 'group' ? resource.members : [resource.child];
}
