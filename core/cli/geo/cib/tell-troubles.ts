/** Reports which resources do not run after a change with `--wait`, and why. */
import { problem } from '../../../base/problem.ts';
import { primitivesOf } from '../../../cluster/cib/edit/clone.ts';
import { idOf } from '../../../cluster/cib/edit/document.ts';
import { readCib } from '../../../cluster/cib/read/read.ts';
import { troublesIn, type Trouble } from '../../../cluster/scheduler/explain/troubles.ts';
import type { XmlElement } from '../../../cluster/xml/element.ts';
import { readAgain, type CibSource } from '../../../client/cluster/cib-source.ts';
import { tellErrors, tell, type Terminal } from '../../terminal/terminal.ts';
import { exitCode, type ExitCode } from '../../../client/exit-code.ts';
import { momentHere } from '../../../host/named-time.ts';

/** A change that is in force. */
export interface MadeChange {
  /** The cluster before the change. */
  readonly source: CibSource;
  /** Words of the command; the resources among them are always reported. */
  readonly words: readonly string[];
  /** True if the command was to start the resources. */
  readonly isStart: boolean;
}

/**
 * Reports failures of the resources that the command names, and new failures of other resources; returns 1 if there are
 * any. A resource that only waits, for its ticket for instance, is a failure only if the command was to start it.
 */
export async function tellTroubles(
  { source, words, isStart }: MadeChange,
  terminal: Terminal,
): Promise<ExitCode> {
  const now = await readAgain(source);
  if (!now.ok) return tellErrors(terminal, now.error);
  const { root } = now.value;
  // A deleted resource is only in the document before the change, and may still run.
  const named = new Set(
    [source.root, root]
      .flatMap((one) => words.flatMap((word) => primitivesOf(one, word)))
      .map(idOf),
  );
  const isFailure = ({ kind }: Trouble): boolean =>
    kind === 'failed' || (isStart && kind === 'held-back');
  const before = new Set(troublesOf(source.root).filter(isFailure).map(nameOf));
  const troubles = troublesOf(root).filter(
    (found) => named.has(found.resource) || (found.kind === 'failed' && !before.has(nameOf(found))),
  );
  for (const found of troubles) if (!isFailure(found)) tell(terminal, 'info', found.text);
  const failures = troubles.filter(isFailure);
  if (failures.length === 0) return exitCode.success;
  return tellErrors(
    terminal,
    failures.map(({ text }) => problem('resource-in-trouble', text)),
  );
}

const nameOf = ({ resource }: Trouble): string => resource;

function troublesOf(root: XmlElement): readonly Trouble[] {
  const moment = momentHere();
  return troublesIn(readCib(root, moment).cib, moment);
}
