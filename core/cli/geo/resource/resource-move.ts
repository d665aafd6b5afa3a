/** Moves resources between nodes with location constraints: `geo resource move|move-with-constraint|ban|clear`. */
import { err, problem } from '../../../base/problem.ts';
import { endOfSpan } from '../../../cluster/cib/date-expression.ts';
import { spanMsOf } from '../../../base/span.ts';
import { banResource, clearResource, moveResource } from '../../../cluster/cib/edit/move.ts';
import { primitivesOf } from '../../../cluster/cib/edit/clone.ts';
import { findResource, idOf } from '../../../cluster/cib/edit/document.ts';
import { unknownResource } from '../../../cluster/cib/edit/meta.ts';
import { nodesOf } from '../../../cluster/cib/edit/node.ts';
import { readCib } from '../../../cluster/cib/read/read.ts';
import type { XmlElement } from '../../../cluster/xml/element.ts';
import { type Call, misusedBecause } from '../../terminal/command.ts';
import { changeCib } from '../cib-access/change-cib.ts';
import { openSource } from '../cib-access/selected-cib.ts';
import { nodesOfResource } from '../cib-access/resource-nodes.ts';
import type { ExitCode } from '../../../client/exit-code.ts';
import { type Terminal, tellErrors } from '../../terminal/terminal.ts';

/**
 * Moves a resource to another node of a Pacemaker cluster. A site of one host has no other node: there the command
 * fails, and says how to move the resource to another site.
 */
export async function resourceMove(call: Call, terminal: Terminal): Promise<ExitCode> {
  const [id, node = 'NODE', ...more] = call.words;
  if (id === undefined || more.length > 0) {
    return misusedBecause(call, terminal, 'expected a resource, and at most one node');
  }
  const source = await openSource(call);
  if (!source.ok) return tellErrors(terminal, source.error);
  const { root, isFile, isPacemaker } = source.value;
  const found = findResource(root, id);
  if (found === null)
    return tellErrors(terminal, [problem('edit-unknown', unknownResource(root, id))]);
  if (isPacemaker === true && nodesOf(root).length > 1) {
    const { moveAmongNodes } = await import('./node-move.ts');
    return moveAmongNodes(call, terminal, root);
  }
  const message = isFile
    ? `"geo resource move" needs a running cluster; in a file use "geo -f FILE resource move-with-constraint ${id} ${node}", and "geo -f FILE resource clear ${id}" to undo it`
    : `this site has one host, so "${id}" can only move to another site: ${otherSite(root, id)}`;
  return tellErrors(terminal, [problem('edit-kind', message)]);
}

/** How the resource gets to another site: with the tickets that it, or a group or clone around it, is tied to. */
function otherSite(root: XmlElement, id: string): string {
  const chain = [id, ...primitivesOf(root, id).map(idOf)].flatMap((one) => {
    const found = findResource(root, one);
    return found === null ? [] : [...found.around, found.element].map(idOf);
  });
  const constraints = readCib(root).cib.constraints.filter(({ targets }) =>
    targets.some(({ resource }) => chain.includes(resource)),
  );
  const tickets = [...new Set(constraints.map(({ ticket }) => ticket))];
  if (tickets.length === 0) {
    return `it is tied to no ticket, so every site with this resource runs it; tie it to a ticket at every site ("geo constraint ticket add TICKET ${chain[0] ?? id}"), then move the ticket`;
  }
  const moves = tickets.map((ticket) => `"geo move ${ticket} SITE"`).join(', ');
  return `move its ticket, with all resources tied to the ticket: ${moves}`;
}

interface Words {
  readonly resource: string;
  /** null: where the resource runs. */
  readonly node: string | null;
  readonly until: string | null;
}

/** Ten years; a date beyond the year 9999 could not be written. */
const LIFETIME_MS_MAX = 3650 * 86_400_000;

/** `RESOURCE [NODE] [lifetime=SPAN]`. */
function readWords({ words }: Call): Words | string {
  const [resource, ...rest] = words;
  const node = rest.find((word) => !word.includes('=')) ?? null;
  const lifetime = rest.find((word) => word.startsWith('lifetime='))?.slice('lifetime='.length);
  if (resource === undefined) return 'missing resource';
  const known = [node, lifetime ?? null].filter((one) => one !== null);
  if (rest.length > known.length) return 'too many arguments';
  if (lifetime === undefined) return { resource, node, until: null };
  const endEpochS = endOfSpan(Math.floor(Date.now() / 1000), lifetime);
  if (endEpochS !== null) return { resource, node, until: endText(1000 * endEpochS) };
  const spanMs = spanMsOf(lifetime);
  if (spanMs === null || spanMs > LIFETIME_MS_MAX)
    return `lifetime "${lifetime}" is not a time; expected for example PT5M or P30D`;
  return { resource, node, until: endText(Date.now() + spanMs) };
}

/** In the format of `crm_resource`: `2026-11-27 09:02:24Z`. */
const endText = (epochMs: number): string =>
  `${new Date(epochMs).toISOString().slice(0, 19).replace('T', ' ')}Z`;

type ChooseNode = (
  root: XmlElement,
  resource: string,
  isPromoted: boolean,
) => { readonly node: string } | string;

/** `choose`: the node if none is named, or why there is none. */
const withConstraint =
  (edit: typeof moveResource, choose: ChooseNode) =>
  async (call: Call, terminal: Terminal): Promise<ExitCode> => {
    const words = readWords(call);
    if (typeof words === 'string') return misusedBecause(call, terminal, words);
    const isPromoted = call.flags.has('--promoted');
    return changeCib(call, terminal, (root) => {
      const { node, resource } = words;
      const isKnown = findResource(root, resource) !== null;
      const chosen =
        node === null && isKnown ? choose(root, resource, isPromoted) : { node: node ?? '' };
      if (typeof chosen === 'string') return err([problem('usage', chosen)]);
      return edit(root, { ...words, ...chosen, isPromoted });
    });
  };

export const resourceMoveWithConstraint = withConstraint(moveResource, () => 'missing node');
export const resourceBan = withConstraint(banResource, (root, resource, isPromoted) => {
  const nodes = nodesOfResource(root, resource, isPromoted);
  // Of a promotable clone, crm_resource bans the node of the promoted instance.
  const [node, other] = nodes.length > 1 ? nodesOfResource(root, resource, true) : nodes;
  if (node !== undefined && other === undefined) return { node };
  const where = nodes.length === 0 ? 'does not run' : `runs on ${nodes.join(', ')}`;
  return `"${resource}" ${where}: name the node to keep it off`;
});

export async function resourceClear(call: Call, terminal: Terminal): Promise<ExitCode> {
  const [resource, node, ...more] = call.words;
  if (resource === undefined || more.length > 0) {
    return misusedBecause(call, terminal, 'expected a resource, and at most one node');
  }
  const what = {
    node: node ?? null,
    isPromoted: call.flags.has('--promoted'),
    expiredAtEpochS: call.flags.has('--expired') ? Math.floor(Date.now() / 1000) : null,
  };
  return changeCib(call, terminal, (root) => clearResource(root, resource, what));
}
