/** Rules as JSON, in the format of `pcs resource config --output-format json`. */
import { idOf } from '../../../cluster/cib/edit/document.ts';
import { type XmlElement, childElements, childNamed } from '../../../cluster/xml/element.ts';
import { expressionText, ruleText } from './rule-lines.ts';

/** A rule or an expression, with everything inside it. */
export const ruleJson = (of: XmlElement): object => ({
  id: idOf(of),
  type: of.name.toUpperCase(),
  in_effect: 'UNKNOWN',
  options: optionsOf(of),
  date_spec: spansJson(of, 'date_spec'),
  duration: spansJson(of, 'duration'),
  expressions: of.name === 'rule' ? childElements(of).map(ruleJson) : [],
  as_string: of.name === 'rule' ? ruleText(of) : expressionText(of),
});

const optionsOf = (of: XmlElement): object =>
  Object.fromEntries(of.attributes.filter(([name]) => name !== 'id'));

function spansJson(of: XmlElement, name: string): object | null {
  const found = childNamed(of, name);
  return found === null ? null : { id: idOf(found), options: optionsOf(found) };
}
