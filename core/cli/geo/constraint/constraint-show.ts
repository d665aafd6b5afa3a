/** Lists constraints, all or those of one kind, and the constraints that name a resource. */
import { problem, warning, type Problem } from '../../../base/problem.ts';
import { readCib } from '../../../cluster/cib/read/read.ts';
import { constraintsOf, hasSets } from '../../../cluster/cib/edit/constraint.ts';
import { idOf, withSection } from '../../../cluster/cib/edit/document.ts';
import { referencesTo } from '../../../cluster/cib/edit/reference.ts';
import {
  type XmlElement,
  attribute,
  childElements,
  withChildren,
} from '../../../cluster/xml/element.ts';
import { type Call, misusedBecause } from '../../terminal/command.ts';
import type { ExitCode } from '../../../client/exit-code.ts';
import { commandsText } from '../cib-access/command-lines.ts';
import { constraintCommandsOf } from './render-constraint-commands.ts';
import { constraintsJson } from './constraint-json.ts';
import { constraintKinds, constraintLines, type ConstraintKind } from './constraint-lines.ts';
import { indented, textOfLines } from '../output/indented.ts';
import { showCib } from '../cib-access/show-cib.ts';
import { type Terminal, tellErrors } from '../../terminal/terminal.ts';
import { unknownResources } from '../../../cluster/cib/edit/meta.ts';
import { isNode, unknownNode } from '../../../cluster/cib/edit/node.ts';

/** Lists constraints; `--full` adds ids. */
export async function constraintShow(call: Call, terminal: Terminal): Promise<ExitCode> {
  const { words, flags, verb } = call;
  const isLocation = verb[1] === 'location';
  const [by, ...names] = words;
  if (by !== undefined && !(isLocation && (by === 'resources' || by === 'nodes'))) {
    const more = isLocation ? '; expected: resources RESOURCE..., or nodes NODE...' : '';
    return misusedBecause(call, terminal, `unexpected "${words.join(' ')}"${more}`);
  }
  const isFull = flags.has('--full');
  if (isFull && call.format !== 'text') {
    const message = '--full works only with text output; the other formats always have all ids';
    return tellErrors(terminal, [problem('usage', message)]);
  }
  const kinds = kindsOf(verb);
  const chosen = (root: XmlElement): XmlElement =>
    by === undefined || names.length === 0 ? root : locationsOf(root, by, names);
  return showCib(call, terminal, {
    text: ({ root }) => textOfLines(constraintLines(chosen(root), kinds, isFull)),
    json: ({ root }) => constraintsJson(chosen(root), kinds),
    cmd: ({ root }) => commandsText(constraintCommandsOf(chosen(root), kinds)),
    warnings: ({ root }) => [
      ...(kinds.includes('ticket') ? readCib(root).unguarded : []),
      ...unknownNames(root, by, names),
    ],
  });
}

/** Only warnings, because pcs prints an empty list for such a name, and succeeds. */
const unknownNames = (
  root: XmlElement,
  by: string | undefined,
  names: readonly string[],
): readonly Problem[] =>
  (by === 'nodes'
    ? names.filter((name) => !isNode(root, name)).map((name) => unknownNode(root, name))
    : unknownResources(root, names)
  ).map((message) => warning('edit-unknown', message));

/** The document with only the constraints that name one of these resources or nodes. */
const locationsOf = (root: XmlElement, by: string, names: readonly string[]): XmlElement =>
  withSection(root, 'constraints', (section) =>
    withChildren(
      section,
      childElements(section).filter((one) =>
        names.includes(attribute(one, by === 'nodes' ? 'node' : 'rsc') ?? ''),
      ),
    ),
  );

const kindsOf = (verb: readonly string[]): readonly ConstraintKind[] => {
  const one = constraintKinds.find((kind) => kind === verb[1]);
  return one === undefined ? constraintKinds : [one];
};

/** Sorts ids of constraints: first plain constraints, then constraints with sets, each by kind. */
function constraintsInOrder(root: XmlElement, ids: readonly string[]): readonly string[] {
  const rank = (of: XmlElement): string => `${hasSets(of) ? 'sets' : 'plain'} ${of.name}`;
  return constraintsOf(root)
    .filter((one) => ids.includes(idOf(one)))
    .toSorted((a, b) => (rank(a) < rank(b) ? -1 : rank(a) > rank(b) ? 1 : 0))
    .map(idOf);
}

/** Lists the constraints that name a resource. */
export async function constraintReferences(call: Call, terminal: Terminal): Promise<ExitCode> {
  if (call.words.length === 0) return misusedBecause(call, terminal, 'missing resource');
  const found = (
    root: XmlElement,
  ): readonly { readonly resource: string; readonly constraints: readonly string[] }[] =>
    call.words.map((resource) => ({
      resource,
      constraints: constraintsInOrder(root, referencesTo(root, [resource])),
    }));
  return showCib(call, terminal, {
    text: ({ root }) =>
      textOfLines(
        found(root).flatMap(({ resource, constraints }) => [
          `Resource: ${resource}`,
          ...indented(constraints.length === 0 ? ['No Matches.'] : constraints),
        ]),
      ),
    json: ({ root }) => ({ references: found(root) }),
    warnings: ({ root }) => unknownNames(root, 'resources', call.words),
  });
}
