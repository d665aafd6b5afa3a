/** Rules of a CIB as lines of text, and in the syntax of the command line. */
import { type XmlElement, attribute, childElements } from '../../../cluster/xml/element.ts';
import { indented } from '../output/indented.ts';

/** `Rule: …` with its expressions below; `isFull` adds ids, `effect` is ` (expired)` or ` (not yet in effect)`. */
export function ruleLines(rule: XmlElement, isFull: boolean, effect = ''): readonly string[] {
  const facts = ['boolean-op', 'role', 'score', 'score-attribute']
    .flatMap((name) => {
      const value = attribute(rule, name);
      return value === null ? [] : [`${name}=${value}`];
    })
    .join(' ');
  const parts = childElements(rule).flatMap((part) =>
    part.name === 'rule' ? ruleLines(part, isFull) : expressionLines(part, isFull),
  );
  return [`Rule${effect}: ${facts}${idText(rule, isFull)}`, ...indented(parts)];
}

/** The fields of a `date_spec` or duration get a line of their own. */
function expressionLines(of: XmlElement, isFull: boolean): readonly string[] {
  const [inner] = childElements(of);
  if (of.name !== 'date_expression' || inner === undefined) {
    return [`Expression: ${expressionText(of)}${idText(of, isFull)}`];
  }
  const isSpec = inner.name === 'date_spec';
  const head = isSpec ? 'Expression:' : `Expression: ${rangeText(of, 'duration')}`;
  const spans = `${isSpec ? 'Date Spec' : 'Duration'}: ${spansText(inner)}`;
  return [`${head}${idText(of, isFull)}`, ...indented([`${spans}${idText(inner, isFull)}`])];
}

/** A whole rule in the syntax of the command line. */
export const ruleText = (rule: XmlElement): string =>
  childElements(rule)
    .map((part) => (part.name === 'rule' ? `(${ruleText(part)})` : expressionText(part)))
    .join(` ${attribute(rule, 'boolean-op') ?? 'and'} `);

export const idText = (of: XmlElement, isFull: boolean): string =>
  isFull ? ` (id: ${attribute(of, 'id') ?? ''})` : '';

/** An expression in the syntax of the command line. */
export function expressionText(of: XmlElement): string {
  const read = (name: string): string => attribute(of, name) ?? '';
  const [inner] = childElements(of);
  switch (of.name) {
    case 'date_expression':
      return dateText(of, inner ?? null);
    case 'rsc_expression':
      return `resource ${read('class')}:${read('provider')}:${read('type')}`;
    case 'op_expression':
      return `op ${[read('name'), read('interval')].filter(Boolean).join(' interval=')}`;
    default: {
      const [operation, name] = [read('operation'), read('attribute')];
      if (operation === 'defined' || operation === 'not_defined') return `${operation} ${name}`;
      return [name, operation, read('type'), quoted(read('value'))].filter(Boolean).join(' ');
    }
  }
}

function dateText(of: XmlElement, inner: XmlElement | null): string {
  const [start, end] = [attribute(of, 'start'), attribute(of, 'end')];
  const spans = inner === null ? '' : spansText(inner);
  switch (attribute(of, 'operation')) {
    case 'date_spec':
      return `date-spec ${spans}`;
    case 'lt':
      return `date lt ${end ?? ''}`;
    case 'gt':
      return `date gt ${start ?? ''}`;
    default:
      return rangeText(of, spans === '' ? (end ?? '') : `duration ${spans}`);
  }
}

const rangeText = (of: XmlElement, until: string): string =>
  ['date in_range', attribute(of, 'start'), 'to', until].filter(Boolean).join(' ');

const spansText = (of: XmlElement): string =>
  of.attributes
    .filter(([name]) => name !== 'id')
    .map(([name, value]) => `${name}=${value}`)
    .join(' ');

const quoted = (text: string): string => (/\s/.test(text) ? `"${text}"` : text);
