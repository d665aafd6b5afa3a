/**
 * Writes a changed CIB, as a whole or not at all: to a file, or to the embedded cluster of this host, through its daemon if
 * one runs. The change is refused if the configuration in force has changed since it was read.
 */
import { statSync, existsSync } from 'node:fs';
import { dirname } from 'node:path';
import { problem, type Problem, err, ok, type Result } from '../../base/problem.ts';
import { writeFileAtomic, makeFolder } from '../../host/atomic-file.ts';
import { errnoText } from '../../host/errno.ts';
import { readSavedXml } from '../../host/saved-xml.ts';
import { type XmlElement, formatXml } from '../../cluster/xml/element.ts';
import { XML_MAX_CHARACTERS } from '../../cluster/xml/read.ts';
import { readVersion } from '../../cluster/cib/version.ts';
import { adoptConfiguration } from '../../cluster/cib/adopt.ts';
import { askCib, OUTDATED, type CibAnswer } from '../here/cib-requests.ts';
import { readSource, type CibSource } from './cib-source.ts';
import { lockFolderOf } from '../../host/lock-file.ts';

/** The mode of the file. Only the owner can read a new file, as it may have passwords of fence devices. */
const modeOf = (path: string): number =>
  (statSync(path, { throwIfNoEntry: false })?.mode ?? 0o600) & 0o777;

/** Replaces the file; after a failure it is unchanged. */
export async function writeCibFile(
  path: string,
  root: XmlElement,
): Promise<Result<null, readonly Problem[]>> {
  const refuse = (why: string): Result<null, readonly Problem[]> => {
    const message = `cannot write the CIB: ${why}; the file has not changed`;
    return err([problem('cib-file-write', message, { file: path })]);
  };
  try {
    const around = aroundRoot(path);
    if (!around.ok) return refuse(around.error);
    const text = `${around.value.before}${formatXml(root).trimEnd()}${around.value.after}`;
    await writeFileAtomic(path, text, modeOf(path));
    return ok(null);
  } catch (thrown) {
    return refuse(errnoText(thrown));
  }
}

interface Around {
  readonly before: string;
  readonly after: string;
}

/** The text around the root element, such as the XML declaration and comments, which is kept. */
function aroundRoot(path: string): Result<Around, string> {
  const found = statSync(path, { throwIfNoEntry: false });
  if (found === undefined) return ok({ before: '', after: '\n' });
  if (!found.isFile()) return err('it is not a regular file');
  const saved = readSavedXml(path, XML_MAX_CHARACTERS);
  if (!saved.ok) return err(saved.error.why);
  const { text, compressedBy } = saved.value;
  if (compressedBy !== null) return err(`it is compressed; first: ${compressedBy} -d ${path}`);
  const [before = ''] = /^(?:\s|<\?[^]*?\?>|<!--[^]*?-->)*/.exec(text) ?? [];
  const end = text.lastIndexOf('</cib>');
  return ok({ before, after: end < 0 ? '\n' : text.slice(end + '</cib>'.length) });
}

type Written = Result<readonly Problem[], readonly Problem[]>;

const versionOf = (root: XmlElement): string => {
  const { adminEpoch, epoch } = readVersion(root);
  return `${adminEpoch}.${epoch}`;
};

/** Applies the document's configuration; returns warnings, or the reason why nothing has changed. */
export async function writeLive(
  source: CibSource,
  next: XmlElement,
  stopped: readonly string[] = [],
): Promise<Written> {
  const base = versionOf(source.root);
  const request = {
    kind: 'configure',
    base,
    document: formatXml(next),
    ...(stopped.length === 0 ? {} : { stopped }),
  } as const;
  const answer = await askCib(dirname(source.path), request);
  if (!answer.ok) return err([answer.error]);
  if (answer.value === null) return writeWithoutDaemon(source, next);
  return changeAnswer(answer.value);
}

/** Reads the daemon's answer: warnings, or the reason why nothing has changed. */
export function changeAnswer(answer: CibAnswer): Written {
  if (answer.kind === 'done') return ok(answer.problems);
  if (answer.kind === 'refused') return err(answer.problems);
  return err([problem('cib-no-answer', 'the daemon sent an unexpected answer')]);
}

/**
 * Replaces the file while no daemon runs. The lock on the folder is the one that daemons take: only one `geo` at a time
 * writes, and a daemon that starts meanwhile waits. The lock ends with the process.
 */
async function writeWithoutDaemon(source: CibSource, next: XmlElement): Promise<Written> {
  if (source.isNew === true) await makeFolder(dirname(source.path), 0o700);
  const lock = await lockFolderOf(source.path, { what: 'cib', code: 'cib-locked' });
  if (!lock.ok) return err([lock.error]);
  try {
    const isFirst = source.isNew === true && !existsSync(source.path);
    const now = isFirst ? ok(source) : readSource(source.path, false);
    if (!now.ok) return now;
    if (versionOf(now.value.root) !== versionOf(source.root)) {
      const message = 'the configuration was changed at the same time; run the command again';
      return err([problem(OUTDATED, message, { file: source.path })]);
    }
    const adoption = adoptConfiguration(now.value.root, next, Date.now());
    if (adoption.kind === 'unchanged') return ok([]);
    if (adoption.kind === 'refused') return err(adoption.problems);
    const written = await writeCibFile(source.path, adoption.root);
    return written.ok ? ok(adoption.problems) : written;
  } finally {
    await lock.value.release();
  }
}
