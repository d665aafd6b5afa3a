/** Reads and checks a CIB file of an embedded site. */
import { readFile, stat } from 'node:fs/promises';
import { type Problem, hasErrors, problem } from '../../../core/base/problem.ts';
import { withPlaces } from '../../../core/cluster/cib/problem-place.ts';
import { checkCib } from '../../../core/cluster/cib/check.ts';
import { errnoCode, errnoText } from '../../../core/host/errno.ts';
import { type XmlElement, withoutFormatting } from '../../../core/cluster/xml/element.ts';
import { readXml, XML_MAX_CHARACTERS } from '../../../core/cluster/xml/read.ts';

/** The content of a CIB file. */
export type CibFileContent =
  | { readonly kind: 'missing' }
  /** `warnings` name parts that geobooth does not support. */
  | { readonly kind: 'valid'; readonly root: XmlElement; readonly warnings: readonly Problem[] }
  /** Not readable, or not complete XML. */
  | { readonly kind: 'damaged'; readonly problem: Problem }
  /** XML, but a configuration with errors. */
  | { readonly kind: 'invalid'; readonly problems: readonly Problem[] };

/** Reads a CIB file, at most 16 MiB; never throws. The root is without formatting. */
export async function readCibFile(path: string): Promise<CibFileContent> {
  const text = await readText(path);
  if (text === null) return { kind: 'missing' };
  if (typeof text !== 'string') return { kind: 'damaged', problem: text };
  const document = readXml(text, path);
  if (!document.ok) return { kind: 'damaged', problem: document.error };
  const root = withoutFormatting(document.value);
  const problems = withPlaces(checkCib(root, { isInForce: true }).problems, text, path);
  return hasErrors(problems)
    ? { kind: 'invalid', problems }
    : { kind: 'valid', root, warnings: problems };
}

/** The text; null if there is no file; or why it cannot be read. */
async function readText(path: string): Promise<string | null | Problem> {
  const unreadable = (reason: string): Problem =>
    problem('cib-file-unreadable', `cannot read the CIB: ${reason}`, { file: path });
  try {
    const found = await stat(path);
    if (!found.isFile()) return unreadable('it is not a regular file');
    if (found.size > XML_MAX_CHARACTERS) {
      return unreadable(`it has ${found.size} bytes, the limit is ${XML_MAX_CHARACTERS}`);
    }
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(await readFile(path));
  } catch (thrown) {
    if (errnoCode(thrown) === 'ENOENT') return null;
    return unreadable(
      errnoCode(thrown) === 'ERR_ENCODING_INVALID_ENCODED_DATA'
        ? 'it is not UTF-8'
        : errnoText(thrown),
    );
  }
}
