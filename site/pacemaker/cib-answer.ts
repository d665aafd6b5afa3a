/** Reads the answer of `cibadmin --query --xpath`. */
import { problem, type Problem, err, ok, type Result } from '../../core/base/problem.ts';
import { element, type XmlElement } from '../../core/cluster/xml/element.ts';
import { readXml } from '../../core/cluster/xml/read.ts';
import { wordsOf, type ToolExit } from './crm-ticket-arguments.ts';

/** Exit code if the CIB has none of the elements that were asked for. */
const ABSENT = 105;

export const readAnswer = (text: string): Result<XmlElement, Problem> =>
  readXml(text, 'the answer of cibadmin');

/** The elements found, in the order of the CIB, as children of one element. */
export function partsOfAnswer(exit: ToolExit): Result<XmlElement, Problem> {
  if (exit.code === ABSENT) return ok(element('xpath-query'));
  if (exit.code !== 0) return err(unreadable(wordsOf(exit)));
  const document = exit.document ?? readAnswer(exit.stdout);
  if (!document.ok) return err(unreadable(document.error.message));
  const answer = document.value;
  // cibadmin wraps several elements in <xpath-query>, but prints a single one without it.
  return ok(answer.name === 'xpath-query' ? answer : element('xpath-query', {}, [answer]));
}

const unreadable = (why: string): Problem =>
  problem('cluster-unseen', `cannot read the tickets from the cluster with cibadmin: ${why}`);
