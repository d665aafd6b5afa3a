/** Changes the CIB for a command: reads, edits and checks it, then writes the whole change or shows it as a diff. */
import { hasErrors, problem, type Problem, err, ok, type Result } from '../../../base/problem.ts';
import { setTimeout as sleep } from 'node:timers/promises';
import { newFindings, withNeededSchema } from '../../../cluster/cib/check.ts';
import type { Edit } from '../../../cluster/cib/edit/document.ts';
import { spanMsOf } from '../../../base/span.ts';
import { DURATION_MAX_MS } from '../../../cluster/cib/value.ts';
import { withConfigurationChange } from '../../../cluster/cib/version.ts';
import { OUTDATED } from '../../../client/here/cib-requests.ts';
import { type XmlElement, formatXml, writeXml } from '../../../cluster/xml/element.ts';
import { type Call, misused } from '../../terminal/command.ts';
import { openSource, type CibSource } from './cib-source.ts';
import { cibChanges } from './cib-changes.ts';
import { tellErrors, showDiff, type Terminal, wrongFormat } from '../../terminal/terminal.ts';
import { exitCode, type ExitCode } from '../../../client/exit-code.ts';
import { lineDiff } from '../../../base/line-diff.ts';
import type { Waiting } from './wait-until-idle.ts';
import { writeCibFile, writeLive } from './write-cib.ts';

/** A command's edit of the document. */
export type Change = (root: XmlElement, isPacemaker: boolean) => Edit;

/** Attempts when others change the configuration at the same time; more conflicts than this have another cause. */
const ATTEMPTS_MAX = 20;
const RETRY_MS = 20;
/** 1 hour, as for `crm_resource` and pcs. */
const DEFAULT_WAIT_MS = 3_600_000;

/** Changes the CIB that the call names; after an error the previous CIB stays in force. */
export async function changeCib(call: Call, terminal: Terminal, change: Change): Promise<ExitCode> {
  const timeoutMs = readWait(call);
  if (!timeoutMs.ok) return misused(call, terminal, [timeoutMs.error]);
  if (call.format === 'cmd') {
    return misused(call, terminal, [wrongFormat(call.format, ['text', 'json'])]);
  }
  for (let attempt = 1; ; attempt += 1) {
    const source = await openSource(call);
    if (!source.ok) return tellErrors(terminal, source.error);
    const isDryRun = call.flags.has('--dry-run');
    const made = makeChange(source.value, change, isDryRun);
    if (attempt === 1) tellErrors(terminal, await warningsBefore(call, source.value, made));
    if (!made.ok) return tellErrors(terminal, made.error);
    const { root: next, warnings } = made.value;
    if (isDryRun) {
      tellErrors(terminal, warnings);
      showDiff(terminal, diffText(source.value, next));
      return exitCode.success;
    }
    const isChanged = writeXml(source.value.root) !== writeXml(next);
    const written = isChanged ? await write(source.value, next) : ok([]);
    if (written.ok) {
      tellErrors(terminal, [...warnings, ...untold(warnings, written.value)]);
      terminal.account?.changes.push(...cibChanges(source.value.root, next));
      if (timeoutMs.value === null) return exitCode.success;
      const { waitUntilSettled } = await import('./wait-until-idle.ts');
      return waitUntilSettled(waitingFor(call, source.value, timeoutMs.value), terminal);
    }
    const isOutdated = written.error.some(({ code }) => code === OUTDATED);
    if (!isOutdated || attempt === ATTEMPTS_MAX)
      return tellErrors(terminal, [...warnings, ...untold(warnings, written.error)]);
    // The conflicting change may not be on disk yet.
    await sleep(Math.random() * RETRY_MS * attempt);
  }
}

async function warningsBefore(
  call: Call,
  { root, isFile, doubts = [] }: CibSource,
  made: Edit,
): Promise<readonly Problem[]> {
  if (isFile) return doubts;
  if (!made.ok) return [];
  const { predictChange } = await import('./predict-change.ts');
  return predictChange(call, root, made.value.root);
}

/** The time to wait in ms; null without `--wait`. */
function readWait({ flags }: Call): Result<number | null, Problem> {
  const text = flags.get('--wait');
  if (text === undefined) return ok(null);
  const other = (['-f', '--dry-run'] as const).find((flag) => flags.has(flag));
  if (other !== undefined) {
    const why = other === '-f' ? 'nothing runs in a file' : 'nothing changes';
    return err(problem('usage', `--wait and ${other} exclude each other: ${why}`));
  }
  if (text === '') return ok(DEFAULT_WAIT_MS);
  const spanMs = spanMsOf(text);
  if (spanMs !== null && spanMs > 0) return ok(Math.min(spanMs, DURATION_MAX_MS));
  return err(problem('usage', `--wait: "${text}" is not a time; expected for example --wait=30`));
}

const waitingFor = ({ verb, words }: Call, source: CibSource, timeoutMs: number): Waiting => ({
  source,
  words,
  isStart: ['create', 'enable'].includes(verb.at(-1) ?? ''),
  timeoutMs,
});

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
  if (!isCheckedThere) warnings.push(...untold(warnings, newFindings(root, raised.root)));
  return hasErrors(warnings) ? err(warnings) : ok({ root: raised.root, warnings });
}

/** An edit's own warning about an unknown name also says what to do, so the general finding is left out. */
function untold(told: readonly Problem[], found: readonly Problem[]): readonly Problem[] {
  const isUnknownTold = told.some(({ code }) => code === 'edit-unknown');
  return found.filter(
    ({ code, message }) =>
      !(isUnknownTold && code === 'cib-unknown-reference') &&
      !told.some((one) => one.message === message),
  );
}

const diffText = ({ path, root }: CibSource, next: XmlElement): string =>
  lineDiff(formatXml(root).trimEnd(), formatXml(next).trimEnd(), [path, `${path} (changed)`]);

/** Returns warnings, or the reason why nothing has changed. */
async function write(
  source: CibSource,
  next: XmlElement,
): Promise<Result<readonly Problem[], readonly Problem[]>> {
  if (source.isPacemaker === true) {
    const { writePacemaker } = await import('./pacemaker-cib.ts');
    return writePacemaker(source, next);
  }
  if (!source.isFile) return writeLive(source, next);
  const written = await writeCibFile(source.path, withConfigurationChange(next, Date.now()));
  return written.ok ? ok([]) : written;
}
