/**
 * `geo resource move` in a cluster of several nodes: a temporary constraint moves the resource, and is removed once the
 * resource runs on its new node. The cluster may then move it back, which is reported.
 */
import { problem, err } from '../../../base/problem.ts';
import { primitivesOf } from '../../../cluster/cib/edit/clone.ts';
import { findResource, idOf, type Edit } from '../../../cluster/cib/edit/document.ts';
import {
  banResource,
  clearResource,
  moveResource,
  standingConstraint,
} from '../../../cluster/cib/edit/move.ts';
import { readCib } from '../../../cluster/cib/read/read.ts';
import { simulate } from '../../../cluster/scheduler/result/simulation.ts';
import type { XmlElement } from '../../../cluster/xml/element.ts';
import type { Call } from '../../terminal/command.ts';
import { changeCib } from '../cib-access/change-cib.ts';
import { exitCode, type ExitCode } from '../../../client/exit-code.ts';
import { untilSignalled } from '../../terminal/interruption.ts';
import { openPacemaker } from '../../../client/cluster/pacemaker-cib.ts';
import { tell, type Terminal, tellErrors, withoutChanges } from '../../terminal/terminal.ts';
import { nodesOfResource } from '../cib-access/resource-nodes.ts';
import { waiting } from './resource-restart.ts';
import { momentHere } from '../../../host/named-time.ts';
import { heldElsewhere } from '../cib-access/other-holders.ts';

/** Returns 1 if the resource does not move, or does not stay on its new node; the constraint is removed in any case. */
export async function moveAmongNodes(
  call: Call,
  terminal: Terminal,
  root: XmlElement,
): Promise<ExitCode> {
  const [id = '', wanted = null] = call.words;
  const from = nodeOf(root, id);
  const elsewhere =
    from === null
      ? await heldElsewhere(call.here, readCib(root).cib, primitivesOf(root, id).map(idOf))
      : null;
  const fault =
    elsewhere === null
      ? faultOf(root, id, { from, wanted })
      : `"${id}" cannot be moved because ${elsewhere}`;
  if (fault !== null) return tellErrors(terminal, [problem('edit-kind', fault)]);
  if (from === wanted) {
    tell(terminal, 'info', `"${id}" already runs on ${from ?? ''}`);
    return exitCode.success;
  }
  const moving = { resource: id, isPromoted: false, until: null };
  const addConstraint = (now: XmlElement): Edit =>
    wanted === null
      ? refusedIfItStops(banResource(now, { ...moving, node: from ?? '' }), id, from ?? '')
      : moveResource(now, { ...moving, node: wanted });
  const clearing = { node: wanted ?? from, isPromoted: false, expiredAtEpochS: null };
  const settled = waiting(call, 'move');
  if (call.flags.has('--dry-run')) return changeCib(call, terminal, addConstraint);
  const interrupted = untilSignalled();
  const moved = await Promise.race([
    changeCib(settled, withoutChanges(terminal), (now) => withoutWarnings(addConstraint(now))),
    interrupted.signalled,
  ]);
  const there = currentNode(id);
  const isInterrupted = moved === 'interrupted';
  const cleared = await changeCib(
    isInterrupted ? withoutWait(call) : settled,
    withoutChanges(terminal),
    (now) => withoutWarnings(clearResource(now, id, clearing)),
  );
  interrupted.forget();
  if (moved !== exitCode.success || cleared !== exitCode.success) return exitCode.failure;
  return tellPlace(terminal, { id, wanted, from, there, now: currentNode(id) });
}

/** Refuses a ban after which the resource would run nowhere. */
function refusedIfItStops(edit: Edit, id: string, from: string): Edit {
  if (!edit.ok) return edit;
  const moment = momentHere();
  const { root } = edit.value;
  const inside = new Set(primitivesOf(root, id).map(idOf));
  const { actions } = simulate(readCib(root, moment).cib, moment);
  if (!actions.some((one) => one.action === 'Stop' && inside.has(one.resource))) return edit;
  const message = `no other node can run "${id}", which stays on ${from}; "geo simulate --node-down ${from}" shows why`;
  return err([problem('edit-side-effect', message)]);
}

const withoutWait = (call: Call): Call => ({
  ...call,
  flags: new Map([...call.flags].filter(([name]) => name !== '--wait')),
});

/** Drops warnings about the constraint, which is temporary. */
const withoutWarnings = (edit: Edit): Edit =>
  edit.ok ? { ok: true, value: { ...edit.value, warnings: [] } } : edit;

/** The node of the first running primitive in the resource; null: none runs. */
const nodeOf = (root: XmlElement, id: string): string | null =>
  nodesOfResource(root, id)[0] ?? null;

function currentNode(id: string): string | null {
  const now = openPacemaker();
  return now.ok ? nodeOf(now.value.root, id) : null;
}

interface Route {
  readonly from: string | null;
  readonly wanted: string | null;
}

function faultOf(root: XmlElement, id: string, { from, wanted }: Route): string | null {
  const kind = findResource(root, id)?.element.name;
  if (kind === 'clone' || kind === 'master' || kind === 'bundle') {
    return `"${id}" cannot be moved because it runs on several nodes; "geo resource ban ${id} NODE" keeps it off one node`;
  }
  const node = wanted ?? from;
  const standing = from === wanted ? null : standingConstraint(root, id, node);
  if (standing !== null) {
    return `constraint "${standing}" of an earlier move or ban still decides where "${id}" runs; remove it first: geo resource clear ${id}`;
  }
  if (from !== null) return null;
  return `"${id}" cannot be moved because it is not running; "geo status" shows why`;
}

interface Moved extends Route {
  readonly id: string;
  /** The node while the constraint was in force. */
  readonly there: string | null;
  readonly now: string | null;
}

function tellPlace(terminal: Terminal, { id, wanted, from, there, now }: Moved): ExitCode {
  const isThere = (place: string | null): boolean =>
    wanted === null ? place !== null && place !== from : place === wanted;
  if (isThere(now)) {
    tell(terminal, 'info', `"${id}" runs on ${now ?? ''}`);
    terminal.account?.changes.push({ kind: 'resource', name: id, state: 'moved' });
    return exitCode.success;
  }
  const state = now === null ? 'is stopped' : `runs on ${now}`;
  const message = isThere(there)
    ? `"${id}" moved to ${there ?? ''}, but the cluster did not leave it there: it ${state}; to keep it on ${there ?? ''}: geo resource move-with-constraint ${id} ${there ?? ''}; to let it stay wherever it runs: geo resource meta ${id} resource-stickiness=1`
    : `"${id}" was not moved and ${state}: ${wanted === null ? 'no other node can run it' : `${wanted} cannot run it`}; "geo simulate" shows why`;
  return tellErrors(terminal, [problem('resource-in-trouble', message)]);
}
