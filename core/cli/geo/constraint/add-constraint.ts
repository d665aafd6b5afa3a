/** Adds a constraint, unless the same one exists under the given id: exports of resources and of constraints overlap. */
import { ok } from '../../../base/problem.ts';
import type { ExitCode } from '../../../client/exit-code.ts';
import { constraintsOf } from '../../../cluster/cib/edit/constraint.ts';
import { idOf, withSection } from '../../../cluster/cib/edit/document.ts';
import { childElements, withChildren, type XmlElement } from '../../../cluster/xml/element.ts';
import type { Call } from '../../terminal/command.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { changeCib } from '../cib-access/change-cib.ts';
import { type Change } from '../../../client/cluster/edit-cib.ts';
import { commandsText } from '../cib-access/command-lines.ts';
import { constraintKinds } from './constraint-lines.ts';
import { constraintCommandsOf } from './render-constraint-commands.ts';

export const addConstraint = (call: Call, terminal: Terminal, add: Change): Promise<ExitCode> =>
  changeCib(call, terminal, (root, isPacemaker) => {
    const isNamed = (one: XmlElement): boolean => call.words.includes(`id=${idOf(one)}`);
    const edit = add(root, isPacemaker);
    if (edit.ok || !constraintsOf(root).some(isNamed)) return edit;
    const again = add(
      withOnly(root, (one) => !isNamed(one)),
      isPacemaker,
    );
    const commandIn = (of: XmlElement): string =>
      commandsText(constraintCommandsOf(withOnly(of, isNamed), constraintKinds));
    return again.ok && commandIn(again.value.root) === commandIn(root)
      ? ok({ root, warnings: [] })
      : edit;
  });

const withOnly = (root: XmlElement, isKept: (constraint: XmlElement) => boolean): XmlElement =>
  withSection(root, 'constraints', (section) =>
    withChildren(section, childElements(section).filter(isKept)),
  );
