/** Prints the commands that create resources, in an order in which none of them can start without its ticket. */
import { warning, type Problem } from '../../../base/problem.ts';
import { constraintsOf } from '../../../cluster/cib/edit/constraint.ts';
import { idOf, withSection } from '../../../cluster/cib/edit/document.ts';
import { pairsIn } from '../../../cluster/cib/edit/name-values.ts';
import { readCib } from '../../../cluster/cib/read/read.ts';
import { ticketsByResource } from '../../../cluster/scheduler/ticket-loss/dependents.ts';
import {
  attribute,
  descendantsNamed,
  withChildren,
  type XmlElement,
} from '../../../cluster/xml/element.ts';
import { constraintCommandsOf } from '../constraint/render-constraint-commands.ts';
import {
  commandsText,
  resourceCommandsOf,
  shellWord,
  withInside,
  type CommandPieces,
} from '../cib-access/command-lines.ts';

export interface Export {
  readonly text: string;
  readonly warnings: readonly Problem[];
}

/** A resource that depends on a ticket is created disabled, and enabled only after its constraints were added. */
export function exportResources(root: XmlElement, resources: readonly XmlElement[]): Export {
  const tied = ticketsByResource(readCib(root).cib);
  const all = resources.flatMap(withInside);
  const held = all.filter((one) => one.name === 'primitive' && tied.has(idOf(one)));
  const creation = commandsText(resourceCommandsOf(resources, new Set(held)));
  const ids = new Set(
    all.filter((one) => withInside(one).some((inner) => tied.has(idOf(inner)))).map(idOf),
  );
  const exported = new Set(all.map(idOf));
  const ties = constraintsOf(root).filter(
    (one) =>
      one.name !== 'rsc_location' &&
      subjectsOf(one).some((id) => ids.has(id)) &&
      subjectsOf(one).every((id) => exported.has(id)),
  );
  const copy = withSection(
    withSection(root, 'resources', (section) => withChildren(section, resources)),
    'constraints',
    (section) => withChildren(section, ties),
  );
  const kept = ticketsByResource(readCib(copy).cib);
  const lostBy = (one: XmlElement): readonly string[] =>
    (tied.get(idOf(one)) ?? []).filter((ticket) => kept.get(idOf(one))?.includes(ticket) !== true);
  const tying = commandsText(
    [
      ...constraintCommandsOf(copy, ['ticket', 'order', 'colocation']),
      ...held.filter((one) => lostBy(one).length === 0).map(enabling),
    ],
    ' &&',
  );
  return {
    text: `${creation}${tying}`,
    warnings: held.flatMap((one) =>
      lostBy(one).map((ticket) =>
        warning(
          'starts-without-ticket',
          `"${idOf(one)}" is created disabled, because these commands lack what ties it to ticket "${ticket}"; tie it, and then enable it`,
        ),
      ),
    ),
  };
}

const subjectsOf = (constraint: XmlElement): readonly string[] => [
  ...['rsc', 'with-rsc', 'first', 'then'].flatMap((name) => attribute(constraint, name) ?? []),
  ...descendantsNamed(constraint, 'resource_ref').map(idOf),
];

function enabling(primitive: XmlElement): CommandPieces {
  const role = new Map(pairsIn(primitive, 'meta_attributes')).get('target-role') ?? '';
  return [`geo resource meta ${shellWord(idOf(primitive))} ${shellWord(`target-role=${role}`)}`];
}
