/**
 * Reads XML strictly. fast-xml-parser builds the tree, but it accepts input that is not XML and changes some values, so the
 * text is scanned and validated first, and references and white space in attributes are decoded here.
 */
import { XMLParser, XMLValidator } from 'fast-xml-parser';
import { type Problem, problem, type Result, err, ok } from '../../base/problem.ts';
import type { XmlAttribute, XmlElement, XmlNode } from './element.ts';
import { withoutReferences } from './characters.ts';
import { scanXml } from './scan.ts';
import { isRecord } from '../../base/json.ts';

/** Longer documents are refused. */
export const XML_MAX_CHARACTERS = 16 * 1024 * 1024;

/** The limit for nested elements; a CIB needs about 10 levels. */
export const XML_MAX_DEPTH = 100;

/** Prefix of attribute names, so that a name such as `constructor` does not collide with a property of the object. */
const ATTRIBUTE = '@';
const TEXT = '#text';
const CDATA = '#cdata';
const COMMENT = '#comment';
const ATTRIBUTES = ':@';

const parser = new XMLParser({
  preserveOrder: true,
  ignoreAttributes: false,
  attributeNamePrefix: ATTRIBUTE,
  textNodeName: TEXT,
  cdataPropName: CDATA,
  commentPropName: COMMENT,
  trimValues: false,
  parseTagValue: false,
  parseAttributeValue: false,
  processEntities: false,
  ignoreDeclaration: true,
  maxNestedTags: XML_MAX_DEPTH + 1,
  onDangerousProperty: (name) => name,
});

/**
 * Reads a document and returns its root element; invalid input is a problem with line and column. Never throws. The XML
 * declaration and comments outside the root element are dropped.
 */
export function readXml(text: string, file?: string): Result<XmlElement, Problem> {
  if (text.length > XML_MAX_CHARACTERS) {
    const message = `the document has ${text.length} characters, the limit is ${XML_MAX_CHARACTERS}`;
    return err(problem('xml-too-large', message, placed(file)));
  }
  const normalized = text.replace(/^\ufeff/, '').replace(/\r\n?/g, '\n');
  const fault = scanXml(normalized, XML_MAX_DEPTH);
  if (fault !== null) {
    const where = positionOf(normalized, fault.index);
    return err(problem(fault.code, fault.message, placed(file, where.line, where.column)));
  }
  const verdict = XMLValidator.validate(normalized);
  if (verdict !== true) {
    const { msg, line, col } = verdict.err;
    return err(problem('xml-invalid', lowerCased(msg), placed(file, line, col)));
  }
  return parse(normalized, file);
}

function parse(text: string, file: string | undefined): Result<XmlElement, Problem> {
  try {
    const tree: unknown = parser.parse(text);
    const root = nodesOf(tree).find((node) => node.kind === 'element');
    if (root !== undefined) return ok(root);
    return err(problem('xml-no-root', 'the document has no root element', placed(file)));
  } catch (thrown) {
    const reason =
      thrown instanceof Error
        ? lowerCased(thrown.message)
        : 'the parser failed for an unknown reason';
    return err(problem('xml-invalid', reason, placed(file)));
  }
}

function nodesOf(list: unknown): readonly XmlNode[] {
  if (!Array.isArray(list)) return [];
  const nodes: XmlNode[] = [];
  for (const item of list as readonly unknown[]) {
    const node = nodeOf(item);
    const last = nodes.at(-1);
    if (node?.kind === 'text' && last?.kind === 'text') {
      nodes[nodes.length - 1] = { kind: 'text', text: last.text + node.text };
    } else if (node !== null) {
      nodes.push(node);
    }
  }
  return nodes;
}

function nodeOf(item: unknown): XmlNode | null {
  if (!isRecord(item)) return null;
  for (const name of Object.keys(item)) {
    const content = item[name];
    if (name === TEXT) return textNode(withoutReferences(String(content)));
    if (name === CDATA) return textNode(rawText(content));
    if (name === COMMENT) return { kind: 'comment', text: rawText(content) };
    if (name !== ATTRIBUTES) return elementOf(name, item[ATTRIBUTES], content);
  }
  return null;
}

const elementOf = (name: string, attributes: unknown, content: unknown): XmlElement => ({
  kind: 'element',
  name,
  attributes: isRecord(attributes) ? attributesOf(attributes) : [],
  children: nodesOf(content),
});

/** White space in an attribute counts as a space unless it is written as a reference (XML 1.0, 3.3.3). */
const attributesOf = (attributes: Readonly<Record<string, unknown>>): readonly XmlAttribute[] =>
  Object.entries(attributes).map(([name, value]) => [
    name.slice(ATTRIBUTE.length),
    withoutReferences(String(value).replace(/[\t\n\r]/g, ' ')),
  ]);

/** Empty text and empty CDATA sections make no node. */
const textNode = (text: string): XmlNode | null => (text === '' ? null : { kind: 'text', text });

/** The text of a comment or CDATA section, which the parser wraps in a node of its own. */
function rawText(content: unknown): string {
  const first: unknown = Array.isArray(content) ? content[0] : undefined;
  return isRecord(first) ? String(first[TEXT] ?? '') : '';
}

/** A message of the parser in the form of our messages: lower case, without a full stop. */
const lowerCased = (message: string): string =>
  message.slice(0, 1).toLowerCase() + message.slice(1, 300).replace(/\.$/, '');

function positionOf(text: string, index: number): { line: number; column: number } {
  const before = text.slice(0, index);
  return { line: before.split('\n').length, column: index - before.lastIndexOf('\n') };
}

const placed = (
  file: string | undefined,
  line?: number,
  column?: number,
): { file?: string; line?: number; column?: number } => ({
  ...(file === undefined ? {} : { file }),
  ...(line === undefined ? {} : { line }),
  ...(column === undefined ? {} : { column }),
});
