/** Opens a CIB in a file, or the CIB of the cluster of this host. */
import { existsSync, readdirSync } from 'node:fs';
import { dirname } from 'node:path';
import { hostname } from 'node:os';
import { problem, type Problem, err, ok, type Result } from '../../base/problem.ts';
import { schemaWarnings } from '../../cluster/cib/check.ts';
import { withPlaces } from '../../cluster/cib/problem-place.ts';
import { CIB_SCHEMA, emptyCib, SITE_NODE_ID } from '../../cluster/cib/empty.ts';
import { element, type XmlElement, withoutFormatting } from '../../cluster/xml/element.ts';
import { readRunningCib } from '../here/cib-requests.ts';
import { whoAmI } from '../here/member-and-key.ts';
import type { Here } from '../here/here.ts';
import { readCibText, readSavedCib } from './read-cib.ts';

export interface CibSource {
  /** Name of the CIB in messages and diffs. */
  readonly path: string;
  /** The document without white space between elements. */
  readonly root: XmlElement;
  /** The text that was read; absent for a new CIB. */
  readonly text?: string;
  readonly isFile: boolean;
  /** True for the CIB of a Pacemaker cluster, which is changed with Pacemaker's tools. */
  readonly isPacemaker?: boolean;
  /** True if no daemon has ever run here, so that there is no file yet. */
  readonly isNew?: boolean;
  /** True if no daemon has answered, so that the states of the resources may be out of date. */
  readonly isStored?: boolean;
  /** Reasons why the configuration in force may be another, or why no cluster would take the file. */
  readonly doubts?: readonly Problem[] | undefined;
}

/** `mayBeNew`: a missing file counts as an empty CIB. */
export const openFile = (file: string, mayBeNew: boolean): Result<CibSource, readonly Problem[]> =>
  mayBeNew && !existsSync(file)
    ? ok({ path: file, root: emptyDocument(), isFile: true })
    : readSource(file, true);

/** `mayBeNew`: an embedded cluster that has never run counts as empty, so that it can be configured. */
export async function openCluster(
  here: Here,
  mayBeNew = false,
): Promise<Result<CibSource, readonly Problem[]>> {
  const { cluster } = here;
  if (!cluster.ok) return err([cluster.error]);
  if (cluster.value.kind === 'pacemaker') {
    const { openPacemaker } = await import('./pacemaker-cib.ts');
    return openPacemaker();
  }
  const path = cluster.value.cibPath;
  if (!mayBeNew || existsSync(path)) return readOwn(path);
  const root = await newCluster(here, path);
  if (root === null) return readOwn(path);
  return ok({ path, root, isFile: false, isNew: true });
}

/**
 * The first CIB of an embedded cluster, so that it can be configured before its daemon has ever run; null if `path` has had
 * a CIB before, or if this host is an arbitrator, which has no cluster.
 */
async function newCluster(here: Here, path: string): Promise<XmlElement | null> {
  if (hasCibFiles(dirname(path)) || (await isArbitrator(here))) return null;
  return emptyCib({ id: SITE_NODE_ID, name: hostname() }, Date.now());
}

/** True if there is a CIB or a backup copy of it. A CIB that is lost is restored from its copies by the daemon. */
function hasCibFiles(folder: string): boolean {
  try {
    return readdirSync(folder).some((name) => name.startsWith('cib'));
  } catch {
    return false;
  }
}

async function isArbitrator(here: Here): Promise<boolean> {
  const { config } = await here.file();
  if (config === null) return false;
  const self = whoAmI(config, here.self);
  return self.ok && self.value.role === 'arbitrator';
}

/** Reads the same CIB again. */
export async function readAgain(
  source: Omit<CibSource, 'root'>,
): Promise<Result<CibSource, readonly Problem[]>> {
  if (source.isFile) return readSource(source.path, true);
  if (source.isPacemaker !== true) return readOwn(source.path);
  const { openPacemaker } = await import('./pacemaker-cib.ts');
  return openPacemaker();
}

/** The content of a file that a change creates. */
const emptyDocument = (): XmlElement =>
  element('cib', { 'validate-with': CIB_SCHEMA, epoch: '0', num_updates: '0', admin_epoch: '0' }, [
    element(
      'configuration',
      {},
      ['crm_config', 'nodes', 'resources', 'constraints'].map((name) => element(name)),
    ),
    element('status'),
  ]);

/** Reads the CIB of the embedded cluster: from its daemon if one runs, otherwise from the file. */
export async function readOwn(path: string): Promise<Result<CibSource, readonly Problem[]>> {
  const { told, doubts } = await readRunningCib(dirname(path));
  if (told !== null) {
    const root = readCibText(told.document, path);
    if (!root.ok) return err([root.error]);
    return ok({ path, text: told.document, root: withoutFormatting(root.value), isFile: false });
  }
  const source = readSource(path, false);
  return source.ok ? ok({ ...source.value, doubts, isStored: true }) : source;
}

/** Reads a CIB from a file. */
export function readSource(path: string, isFile: boolean): Result<CibSource, readonly Problem[]> {
  const saved = readSavedCib(path, ({ reason, why }) => {
    const hint = isFile
      ? '; "geo cluster cib FILE" writes the CIB of this host to a file'
      : '; the daemon of a site writes this file; "geo booth status" shows whether a daemon runs';
    const message = `cannot read the CIB: ${why}${reason === 'missing' ? hint : ''}`;
    return problem('cib-file-unreadable', message, { file: path });
  });
  if (!saved.ok) return err([saved.error]);
  const { root, text } = saved.value;
  const doubts = isFile ? withPlaces(schemaWarnings(root), text, path) : undefined;
  return ok({ ...saved.value, root: withoutFormatting(root), isFile, doubts });
}
