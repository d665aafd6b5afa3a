import { rename } from 'node:fs/promises';
import { join } from 'node:path';
import { readVersion } from '../../../core/cluster/cib/version.ts';
import {
  type XmlElement,
  element,
  withChildren,
  formatXml,
} from '../../../core/cluster/xml/element.ts';
import { writeFileAtomic } from '../../../core/host/atomic-file.ts';
import { dropOldest, numberedFiles } from '../../../core/host/numbered-files.ts';
import { readCibFile } from './read-cib-file.ts';
import { affixesOf, stateName, statePath } from '../../../core/host/state-files.ts';

/**
 * Backup copies beside `cib.xml`: the last valid configurations as `cib-N.raw` with rising N, as in Pacemaker, and
 * unusable files as `cib.xml.corrupt-N` and `cib.xml.refused-N`. The newest ten of each kind are kept.
 */
export const COPIES_MAX = 10;

export type SetAsideReason = 'corrupt' | 'refused';

/**
 * Saves a copy without the status section, which would be out of date when the copy is needed. `newest` is the version of
 * the newest copy, which is not saved again; returns that of this one.
 */
export async function keepCopy(
  folder: string,
  root: XmlElement,
  newest: string | null,
): Promise<string> {
  const { adminEpoch, epoch } = readVersion(root);
  const version = `${adminEpoch}.${epoch}`;
  if (version === newest) return version;
  const copies = await numberedFiles(folder, ...affixesOf('cib-*.raw'));
  const next = (copies.at(-1)?.number ?? 0) + 1;
  await writeFileAtomic(
    statePath(folder, 'cib-*.raw', next),
    formatXml(withoutStatus(root)),
    0o600,
  );
  await dropOldest(folder, copies, COPIES_MAX - 1);
  return version;
}

/** The newest copy that is a valid CIB; null: there is none. */
export async function lastGoodCopy(
  folder: string,
): Promise<{ readonly name: string; readonly root: XmlElement } | null> {
  for (const { name } of (await numberedFiles(folder, ...affixesOf('cib-*.raw'))).toReversed()) {
    const content = await readCibFile(join(folder, name));
    if (content.kind === 'valid') return { name, root: withoutStatus(content.root) };
  }
  return null;
}

/** Renames an unusable `cib.xml`; returns the new name. */
export async function setAside(folder: string, reason: SetAsideReason): Promise<string> {
  const pattern = `cib.xml.${reason}-*` as const;
  const older = await numberedFiles(folder, ...affixesOf(pattern));
  const name = stateName(pattern, (older.at(-1)?.number ?? 0) + 1);
  await rename(statePath(folder, 'cib.xml'), join(folder, name));
  await dropOldest(folder, older, COPIES_MAX - 1);
  return name;
}

const withoutStatus = (root: XmlElement): XmlElement =>
  withChildren(
    root,
    root.children.map((child) =>
      child.kind === 'element' && child.name === 'status' ? element('status') : child,
    ),
  );
