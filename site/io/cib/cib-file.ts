import { type FSWatcher, watch } from 'node:fs';
import { mkdir, stat } from 'node:fs/promises';
import {
  type Problem,
  problem,
  warning,
  type Result,
  err,
  ok,
} from '../../../core/base/problem.ts';
import { adoptConfiguration } from '../../../core/cluster/cib/adopt.ts';
import { writeFileAtomic } from '../../../core/host/atomic-file.ts';
import { errnoText } from '../../../core/host/errno.ts';
import { type XmlElement, formatXml } from '../../../core/cluster/xml/element.ts';
import { keepCopy, setAside } from './cib-copies.ts';
import { type CibFileOptions, openCib } from './open-cib.ts';
import { readCibFile } from './read-cib-file.ts';
import type { Code } from '../../../core/base/codes.ts';
import { stateName, statePath } from '../../../core/host/state-files.ts';

/**
 * The file `cib.xml` of an embedded site. It keeps the cluster's document across restarts, and lets an administrator
 * edit the configuration. Writes are atomic, backup copies are kept, and edits by others are noticed. While the daemon
 * runs, the document in its memory is the valid one.
 */
export interface CibFile {
  /** The document that was last read or written. */
  current(): XmlElement;
  /**
   * Writes the document to disk. Calls during a write share the next write, which takes the newest document. After a
   * failure the file is unchanged.
   */
  write(root: XmlElement): Promise<Result<null, Problem>>;
  /** Checks for edits by others now. This also happens when the system reports a change, and before each write. */
  check(): Promise<void>;
  /** Stops watching the file, after the running write. */
  close(): Promise<void>;
}

/** Wait after the last reported change, as an editor may write the file in several pieces. */
const SETTLE_MS = 100;

interface Session extends CibFileOptions {
  readonly path: string;
  current: XmlElement;
  /** The newest document that must be written. */
  wanted: XmlElement;
  /** Identifies the file that was last read or written; null: there was none. */
  identity: string | null;
  /** `admin_epoch.epoch` of the newest backup copy. */
  copied: string | null;
  /** The last job on the file: jobs run one after the other. */
  tail: Promise<unknown>;
  queued: Promise<Result<null, Problem>> | null;
}

/** Opens or creates `cib.xml`; fails if the file is unusable and there is no backup copy. */
export async function openCibFile(options: CibFileOptions): Promise<Result<CibFile, Problem>> {
  try {
    await mkdir(options.folder, { recursive: true, mode: 0o700 });
    const opened = await openCib(options);
    if (!opened.ok) return opened;
    const session: Session = {
      ...options,
      path: statePath(options.folder, 'cib.xml'),
      current: opened.value.root,
      wanted: opened.value.root,
      identity: null,
      copied: null,
      tail: Promise.resolve(),
      queued: null,
    };
    if (opened.value.isOnDisk) await noteOnDisk(session);
    else await store(session, session.current);
    return ok(serve(session));
  } catch (thrown) {
    return err(failure(options.folder, thrown));
  }
}

function serve(session: Session): CibFile {
  const check = (): Promise<void> => inTurn(session, () => lookForForeign(session));
  const watching = startWatching(session, check);
  return {
    current: () => session.current,
    write(root) {
      session.wanted = root;
      session.queued ??= inTurn(session, () => writeWanted(session));
      return session.queued;
    },
    check,
    async close() {
      watching.stop();
      await session.tail;
    },
  };
}

function inTurn<T>(session: Session, work: () => Promise<T>): Promise<T> {
  const done = session.tail.then(work);
  session.tail = done.catch(() => undefined);
  return done;
}

async function writeWanted(session: Session): Promise<Result<null, Problem>> {
  await lookForForeign(session);
  session.queued = null;
  try {
    await store(session, session.wanted);
    return ok(null);
  } catch (thrown) {
    return err(failure(session.path, thrown));
  }
}

async function store(session: Session, root: XmlElement): Promise<void> {
  await writeFileAtomic(session.path, formatXml(root), 0o600);
  session.current = root;
  await noteOnDisk(session);
}

/** Remembers which file was written, and saves a backup copy of each new configuration. */
async function noteOnDisk(session: Session): Promise<void> {
  session.identity = await identityOf(session.path);
  try {
    session.copied = await keepCopy(session.folder, session.current, session.copied);
  } catch (thrown) {
    const message = `cannot keep a backup copy of cib.xml: ${errnoText(thrown)}`;
    session.onFinding(warning('cib-file-copy', message, { file: session.folder }));
  }
}

/** Handles a `cib.xml` that somebody else has changed, replaced or deleted. Never throws. */
async function lookForForeign(session: Session): Promise<void> {
  const identity = await identityOf(session.path);
  if (identity === session.identity) return;
  const content = await readCibFile(session.path);
  session.identity = identity;
  try {
    switch (content.kind) {
      case 'missing':
        session.onFinding(
          finding(session, 'cib-file-missing', 'cib.xml was missing; the daemon writes it again'),
        );
        await store(session, session.current);
        return;
      case 'valid':
        return await takeOver(session, content.root, content.warnings);
      case 'damaged':
        return await refuse(session, [content.problem]);
      case 'invalid':
        return await refuse(session, content.problems);
    }
  } catch (thrown) {
    session.onFinding(failure(session.path, thrown));
  }
}

async function takeOver(
  session: Session,
  foreign: XmlElement,
  warnings: readonly Problem[],
): Promise<void> {
  const adoption = adoptConfiguration(session.current, foreign, session.nowEpochMs());
  if (adoption.kind === 'unchanged') return store(session, session.current);
  if (adoption.kind === 'refused') return refuse(session, adoption.problems);
  for (const found of warnings) session.onFinding(found);
  session.onForeignConfiguration(foreign);
}

async function refuse(session: Session, problems: readonly Problem[]): Promise<void> {
  const name = await setAside(session.folder, 'refused');
  const message = `the edited cib.xml has errors and was renamed to ${name}; the previous configuration stays active`;
  for (const found of [finding(session, 'cib-file-refused', message), ...problems]) {
    session.onFinding(found);
  }
  await store(session, session.current);
}

/** Identifies a version of the file: every edit or replacement changes at least one of these values. */
async function identityOf(path: string): Promise<string | null> {
  try {
    const { ino, size, mtimeNs, ctimeNs } = await stat(path, { bigint: true });
    return [ino, size, mtimeNs, ctimeNs].join(':');
  } catch {
    return null;
  }
}

/** Checks the file when the system reports a change in the folder. */
function startWatching(session: Session, check: () => Promise<void>): { stop: () => void } {
  let timer: NodeJS.Timeout | null = null;
  const stopTimer = (): void => {
    if (timer !== null) clearTimeout(timer);
  };
  const onNotice = (_event: string, name: string | null): void => {
    if (name !== null && name !== stateName('cib.xml')) return;
    stopTimer();
    timer = setTimeout(() => void check(), SETTLE_MS).unref();
  };
  const report = (thrown: unknown): void => {
    const message = `cannot watch cib.xml: ${errnoText(thrown)}; an edit takes effect only when the daemon next writes the file`;
    session.onFinding(finding(session, 'cib-file-watch', message));
  };
  let watcher: FSWatcher | null = null;
  try {
    watcher = watch(session.folder, { persistent: false }, onNotice).on('error', report);
  } catch (thrown) {
    report(thrown);
  }
  return {
    stop() {
      stopTimer();
      watcher?.close();
    },
  };
}

const finding = (session: Session, code: Code, message: string): Problem =>
  warning(code, message, { file: session.path });

const failure = (path: string, thrown: unknown): Problem =>
  problem('cib-file-write', `cannot write cib.xml: ${errnoText(thrown)}`, { file: path });
