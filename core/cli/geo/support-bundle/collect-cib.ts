/** Collects the CIB of this site, from Pacemaker or from the embedded cluster. */
import { basename, dirname } from 'node:path';
import { err, ok, type Result } from '../../../base/problem.ts';
import { PACEMAKER_CIB } from '../../../client/here/pacemaker-node.ts';
import type { XmlElement } from '../../../cluster/xml/element.ts';
import { readXml } from '../../../cluster/xml/read.ts';
import { askTool } from '../../../host/system-tool.ts';
import { notCollected, partOf, type BundlePart } from '../../../host/bundle-part.ts';
import { openFolder, readWhole } from './owned-folder.ts';

const NAME = 'cib.xml';
const CIBADMIN_MS = 30_000;

/** A report is often needed while the cluster is down. Pacemaker's file then still has the configuration. */
export function collectPacemakerCib(): BundlePart<XmlElement> {
  const { code, stdout, said } = askTool('cibadmin', ['--query'], { timeoutMs: CIBADMIN_MS });
  if (code === 0) return partOf(NAME, parseCib(stdout, 'the output of cibadmin'));
  const saved = collectCibFile(PACEMAKER_CIB);
  const instead = saved.reason ?? `${PACEMAKER_CIB} is included instead, which has no status`;
  return { ...saved, reason: `cibadmin --query: ${said}; ${instead}` };
}

export function collectCibFile(path: string): BundlePart<XmlElement> {
  const folder = openFolder(dirname(path));
  const bytes = folder.ok ? readWhole(folder.value, basename(path)) : folder;
  return bytes.ok
    ? partOf(NAME, parseCib(bytes.value.toString(), path))
    : notCollected(NAME, bytes.error);
}

/** The message of the parser is not passed on, because it may quote a password. */
function parseCib(text: string, source: string): Result<XmlElement, string> {
  const read = readXml(text, source);
  return read.ok
    ? ok(read.value)
    : err(`${source} is not valid XML, so its secrets cannot be removed`);
}
