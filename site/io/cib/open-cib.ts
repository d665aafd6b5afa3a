/** Finds the document that an embedded cluster starts with: `cib.xml`, a backup copy, or an empty one. */
import {
  type Problem,
  problem,
  warning,
  type Result,
  err,
  ok,
} from '../../../core/base/problem.ts';
import { emptyCib, ONLINE } from '../../../core/cluster/cib/empty.ts';
import { withNodeState } from '../../../core/cluster/cib/patch-node.ts';
import { withConfigurationChange } from '../../../core/cluster/cib/version.ts';
import type { XmlElement } from '../../../core/cluster/xml/element.ts';
import { type SetAsideReason, lastGoodCopy, setAside } from './cib-copies.ts';
import { readCibFile } from './read-cib-file.ts';
import { statePath } from '../../../core/host/state-files.ts';

/** What `openCibFile` needs from the cluster that uses the file. */
export interface CibFileOptions {
  /** Created with mode 0700 if missing. */
  readonly folder: string;
  /** The node for a new CIB. */
  readonly node: { readonly id: string; readonly name: string };
  readonly nowEpochMs: () => number;
  /** Called with problems and warnings for the log. */
  readonly onFinding: (found: Problem) => void;
  /**
   * Called when somebody else has changed the configuration in the file. The cluster must adopt it with
   * `adoptConfiguration`, and write the result.
   */
  readonly onForeignConfiguration: (foreign: XmlElement) => void;
}

/** The document to start from; `isOnDisk` is false if it must be written first. */
export interface OpenedCib {
  readonly root: XmlElement;
  readonly isOnDisk: boolean;
}

/**
 * Finds the document to start from: `cib.xml`, else the newest valid backup copy, else a new CIB if there never was a
 * file. An unusable file without a copy is an error and stays in place: the site must not start without the
 * configuration that somebody wrote.
 */
export async function openCib(options: CibFileOptions): Promise<Result<OpenedCib, Problem>> {
  const path = statePath(options.folder, 'cib.xml');
  const content = await readCibFile(path);
  switch (content.kind) {
    case 'valid':
      for (const found of content.warnings) options.onFinding(found);
      return ok({ root: content.root, isOnDisk: true });
    case 'missing':
      return ok({ root: (await restored(options, path)) ?? fresh(options), isOnDisk: false });
    case 'damaged':
      return instead(options, path, 'corrupt', [content.problem]);
    case 'invalid':
      return instead(options, path, 'refused', content.problems);
  }
}

async function instead(
  options: CibFileOptions,
  path: string,
  reason: SetAsideReason,
  problems: readonly Problem[],
): Promise<Result<OpenedCib, Problem>> {
  const copy = await lastGoodCopy(options.folder);
  const [first] = problems;
  if (copy === null) {
    const because = first === undefined ? '' : `: ${first.message}`;
    const where = first?.where ?? { file: path };
    return err(
      problem(
        'cib-file-unusable',
        `cib.xml cannot be used, and there is no backup copy; correct the file${because}`,
        where,
      ),
    );
  }
  for (const found of problems) options.onFinding(found);
  const name = await setAside(options.folder, reason);
  const message = `cib.xml ${reason === 'corrupt' ? 'is damaged' : 'has errors'} and was renamed to ${name}`;
  options.onFinding(warning(`cib-file-${reason}`, message, { file: path }));
  const root = await restored(options, path);
  return ok({ root: root ?? fresh(options), isOnDisk: false });
}

/** The newest valid backup copy, with a new version and its node online; null: there is none. */
async function restored(options: CibFileOptions, path: string): Promise<XmlElement | null> {
  const copy = await lastGoodCopy(options.folder);
  if (copy === null) return null;
  const message = `using the configuration of the backup copy ${copy.name}; the state of all resources is checked again`;
  options.onFinding(warning('cib-file-restored', message, { file: path }));
  return withNodeState(
    withConfigurationChange(copy.root, options.nowEpochMs()),
    options.node,
    ONLINE,
  );
}

const fresh = (options: CibFileOptions): XmlElement => emptyCib(options.node, options.nowEpochMs());
