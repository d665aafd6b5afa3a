/** Finds out which resources do not run after a change, and why. */
import { err, ok, problem, type Problem, type Result } from '../../base/problem.ts';
import { primitivesOf } from '../../cluster/cib/edit/clone.ts';
import { idOf } from '../../cluster/cib/edit/document.ts';
import { readCib } from '../../cluster/cib/read/read.ts';
import { troublesIn, type Trouble } from '../../cluster/scheduler/explain/troubles.ts';
import type { XmlElement } from '../../cluster/xml/element.ts';
import { readAgain, type CibSource } from './cib-source.ts';
import { momentHere } from '../../host/named-time.ts';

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
 * Fails with the failures of the named resources, and with new failures of other resources. Otherwise, it says what the named ones
 * wait for. A resource that only waits, for its ticket for instance, is a failure only if the command was to start it.
 */
export async function troublesAfter({
  source,
  words,
  isStart,
}: MadeChange): Promise<Result<readonly string[], readonly Problem[]>> {
  const now = await readAgain(source);
  if (!now.ok) return now;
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
  const failures = troubles
    .filter(isFailure)
    .map(({ text }) => problem('resource-in-trouble', text));
  return failures.length > 0 ? err(failures) : ok(troubles.map(({ text }) => text));
}

const nameOf = ({ resource }: Trouble): string => resource;

function troublesOf(root: XmlElement): readonly Trouble[] {
  const moment = momentHere();
  return troublesIn(readCib(root, moment).cib, moment);
}
