/** Changes a CIB: reads, edits and checks it, then writes the whole change. If somebody else was faster, it starts again. */
import { setTimeout as sleep } from 'node:timers/promises';
import { err, hasErrors, ok, type Problem, type Result } from '../../base/problem.ts';
import { newFindings, withNeededSchema } from '../../cluster/cib/check.ts';
import type { Edit } from '../../cluster/cib/edit/document.ts';
import { withConfigurationChange } from '../../cluster/cib/version.ts';
import { writeXml, type XmlElement } from '../../cluster/xml/element.ts';
import { OUTDATED } from '../here/cib-requests.ts';
import type { CibSource } from './cib-source.ts';
import { writeCibFile, writeLive } from './write-cib.ts';

export type Change = (root: XmlElement, isPacemaker: boolean) => Edit;

export interface EditedCib {
  /** The CIB before the change. */
  readonly source: CibSource;
  readonly next: XmlElement;
  readonly warnings: readonly Problem[];
}

export interface EditOptions {
  readonly isDryRun?: boolean;
  /** Called after the edit. The cluster refuses the write if one of these resources may run by then. */
  readonly expectStopped?: () => readonly string[];
  /** Called once, before anything is written. */
  readonly onEdited?: (source: CibSource, edit: Edit) => Promise<void>;
}

/** Attempts when others change the configuration at the same time; more conflicts than this have another cause. */
const ATTEMPTS_MAX = 20;
const RETRY_MS = 20;

/** After an error, the previous CIB stays in force. */
export async function editCib(
  open: () => Promise<Result<CibSource, readonly Problem[]>>,
  change: Change,
  { isDryRun = false, onEdited, expectStopped }: EditOptions = {},
): Promise<Result<EditedCib, readonly Problem[]>> {
  for (let attempt = 1; ; attempt += 1) {
    const opened = await open();
    if (!opened.ok) return opened;
    const source = opened.value;
    const made = makeChange(source, change, isDryRun);
    if (attempt === 1) await onEdited?.(source, made);
    if (!made.ok) return made;
    const { root: next, warnings } = made.value;
    const isWritten = !isDryRun && writeXml(source.root) !== writeXml(next);
    const written = isWritten ? await write(source, next, expectStopped?.() ?? []) : ok([]);
    if (written.ok)
      return ok({
        source,
        next,
        warnings: [...warnings, ...withoutRepeats(warnings, written.value)],
      });
    const isOutdated = written.error.some(({ code }) => code === OUTDATED);
    if (!isOutdated || attempt === ATTEMPTS_MAX)
      return err([...warnings, ...withoutRepeats(warnings, written.error)]);
    // The conflicting change may not be on disk yet.
    await sleep(Math.random() * RETRY_MS * attempt);
  }
}

/** The changed document, or the errors that the change would introduce. */
function makeChange(
  { root, isFile, isPacemaker = false }: CibSource,
  change: Change,
  isDryRun: boolean,
): Edit {
  const edit = change(root, isPacemaker);
  if (!edit.ok) return edit;
  const raised = withNeededSchema(root, edit.value.root);
  const warnings = [...edit.value.warnings, ...raised.warnings];
  // The embedded cluster checks what it takes over, and says what it has found.
  const isCheckedThere = !isFile && !isPacemaker && !isDryRun;
  if (!isCheckedThere) warnings.push(...withoutRepeats(warnings, newFindings(root, raised.root)));
  return hasErrors(warnings) ? err(warnings) : ok({ root: raised.root, warnings });
}

/** An edit's own warning about an unknown name also says what to do, so the general finding is left out. */
function withoutRepeats(known: readonly Problem[], found: readonly Problem[]): readonly Problem[] {
  const hasUnknownName = known.some(({ code }) => code === 'edit-unknown');
  return found.filter(
    ({ code, message }) =>
      !(hasUnknownName && code === 'cib-unknown-reference') &&
      !known.some((one) => one.message === message),
  );
}

/** Returns warnings, or the reason why nothing has changed. */
async function write(
  source: CibSource,
  next: XmlElement,
  stopped: readonly string[],
): Promise<Result<readonly Problem[], readonly Problem[]>> {
  if (source.isPacemaker === true) {
    const { writePacemaker } = await import('./pacemaker-cib.ts');
    return writePacemaker(source, next, stopped);
  }
  if (!source.isFile) return writeLive(source, next, stopped);
  const written = await writeCibFile(source.path, withConfigurationChange(next, Date.now()));
  return written.ok ? ok([]) : written;
}
