/** Reads a CIB that somebody has saved, and tells what the text is if it is no CIB. */
import { fileKindOf } from '../../base/file-kind.ts';
import { problem, type Problem, err, ok, type Result } from '../../base/problem.ts';
import type { XmlElement } from '../../cluster/xml/element.ts';
import { readXml, XML_MAX_CHARACTERS } from '../../cluster/xml/read.ts';
import { readSavedXml, type UnreadXml } from '../../host/saved-xml.ts';

export interface SavedCib {
  readonly path: string;
  readonly text: string;
  readonly root: XmlElement;
}

/**
 * `unread` makes the problem of a file whose text cannot be read. `refuse` sees the text before it is parsed, and can refuse it.
 */
export function readSavedCib(
  path: string,
  unread: (failure: UnreadXml) => Problem,
  refuse: (text: string, path: string) => Problem | null = () => null,
): Result<SavedCib, Problem> {
  const saved = readSavedXml(path, XML_MAX_CHARACTERS);
  if (!saved.ok) return err(unread(saved.error));
  const refused = refuse(saved.value.text, path);
  if (refused !== null) return err(refused);
  const root = readCibText(saved.value.text, path);
  return root.ok ? ok({ path, text: saved.value.text, root: root.value }) : root;
}

/** The root element; a text of another kind is called by its name. */
export function readCibText(text: string, path: string): Result<XmlElement, Problem> {
  const document = readXml(text, path);
  if (!document.ok) {
    if (text.trim() === '' || text.trimStart().startsWith('<')) return document;
    const kind = fileKindOf(text) ?? 'other text';
    const message = `expected a CIB, which is XML, and found ${kind}; ${howToGet}`;
    return err(problem(document.error.code, message, { file: path }));
  }
  if (document.value.name === 'cib') return ok(document.value);
  const message = `the root element is "${document.value.name}", expected "cib"; ${howToGet}`;
  return err(problem('cib-wrong-root', message, { file: path }));
}

const howToGet =
  'on a host of the cluster, "geo cluster cib FILE" or "cibadmin --query > FILE" writes the CIB';
