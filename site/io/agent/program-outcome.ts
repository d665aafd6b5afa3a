/** Translates the end of an agent's program into the outcome of an operation. */
import { type OperationOutcome, OCF } from '../../../core/cluster/transition/operation.ts';
import type { ProgramEnd } from '../../../core/host/bounded-program.ts';
import { secondsText } from '../../../core/base/span.ts';
import { startFailure } from '../../../core/host/start-failure.ts';

const EXIT_REASON_LIMIT_CHARS = 400;

export interface Judgement {
  /** The name in messages. */
  readonly file: string;
  readonly timeoutMs: number;
  /** A recurring monitor has started well before, so its output is seldom the cause of a failure. */
  readonly isRecurring?: boolean;
  /** Translates the exit code into an OCF code; absent: it is one already. */
  readonly codeOf?: (exitCode: number) => number;
  /** Finds the reason in the output; default: the text after `ocf-exit-reason:`. */
  readonly reasonIn?: (printed: { readonly stdout: string; readonly stderr: string }) => string;
}

/** A program that did not answer, because of a timeout for example, gets a status other than `done`. */
export function outcomeOf(end: ProgramEnd, judgement: Judgement): OperationOutcome {
  const { execMs } = end;
  if (end.kind === 'not-started') {
    const exitReason = `cannot start ${judgement.file}: ${startFailure(judgement.file, end.errno)}`;
    const returnCode = codeOfErrno[end.errno] ?? OCF.generic;
    const status = returnCode === OCF.notInstalled ? 'not-installed' : 'error';
    return { status, returnCode, exitReason, output: '', execMs };
  }
  const output = `${end.stdout}${end.stderr}`.trim();
  const reason = (judgement.reasonIn ?? ocfExitReasonIn)(end).slice(0, EXIT_REASON_LIMIT_CHARS);
  const { cause, code, signal } = end;
  if (cause === 'timeout') {
    const late = `did not finish within ${secondsText(judgement.timeoutMs)}`;
    const exitReason = reason === '' ? late : reason;
    return { status: 'timeout', returnCode: OCF.generic, exitReason, output, execMs };
  }
  if (cause === 'cancelled') {
    return { status: 'cancelled', returnCode: OCF.generic, exitReason: reason, output, execMs };
  }
  if (code === null) {
    const exitReason = `killed by ${String(signal)}`;
    return { status: 'error', returnCode: OCF.generic, exitReason, output, execMs };
  }
  const returnCode = judgement.codeOf === undefined ? code : judgement.codeOf(code);
  const exitReason =
    reason === '' && isError(returnCode) ? guessedReason(end, returnCode, judgement) : reason;
  return { status: 'done', returnCode, exitReason, output, execMs };
}

/** False for results that tell the state of a resource: running, not running, promoted. */
const isError = (returnCode: number): boolean =>
  ![OCF.success, OCF.notRunning, OCF.promoted].some((code) => code === returnCode);

function guessedReason(
  end: { readonly stderr: string },
  returnCode: number,
  { isRecurring = false }: Judgement,
): string {
  const words = lastWordsOf(end);
  return isRecurring && words !== '' && !isErrorLine(words)
    ? `code ${String(returnCode)} without a reason; last output: ${words}`
    : words;
}

/** As `ocf_log err` prints it. */
const isErrorLine = (line: string): boolean => /\b(?:ERROR|CRIT):/.test(line);

/**
 * The last error that an agent logged, or else what it printed last: often the shell's complaint about a missing program,
 * whose `/path/of/agent: line 220: ` is left out.
 */
function lastWordsOf({ stderr }: { readonly stderr: string }): string {
  const isChatter = (line: string): boolean => /\b(?:INFO|DEBUG):/.test(line);
  const said = stderr.split('\n').filter((line) => !isChatter(line));
  const words = said.findLast(isErrorLine)?.trim() ?? lastLineOf({ stderr: said.join('\n') });
  return words.replace(/^\/\S+: (?:line )?\d+: /, '').slice(0, EXIT_REASON_LIMIT_CHARS);
}

/** An outcome without running a program. */
export const answered = (
  returnCode: number,
  exitReason = '',
  status: OperationOutcome['status'] = 'done',
): OperationOutcome => ({ status, returnCode, exitReason, output: '', execMs: 0 });

/** The outcome if the program does not exist. */
export const notInstalled = (reason: string): OperationOutcome =>
  answered(OCF.notInstalled, reason, 'not-installed');

/** The last line on standard error that is not empty. */
export const lastLineOf = ({ stderr }: { readonly stderr: string }): string =>
  stderr
    .split('\n')
    .map((line) => line.trim())
    .findLast((line) => line !== '') ?? '';

const codeOfErrno: Readonly<Record<string, number>> = {
  ENOENT: OCF.notInstalled,
  ENOTDIR: OCF.notInstalled,
  EACCES: OCF.permission,
};

/** The last reason that the agent has printed with the prefix of OCF agents. */
function ocfExitReasonIn({ stderr }: { readonly stderr: string }): string {
  const prefix = 'ocf-exit-reason:';
  const last = stderr.split('\n').findLast((line) => line.startsWith(prefix));
  return (last ?? '').slice(prefix.length).trim();
}
