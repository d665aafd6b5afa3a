/**
 * The streams that a program writes to: data on stdout, messages on stderr. Programs receive them as
 * an argument, so that tests can read the output.
 */
import { lacksRoot } from '../../host/sudo-user.ts';
import { fstatSync, writeSync } from 'node:fs';
import { AssertionFailure } from '../../base/assert.ts';
import { systemErrorCode } from '../../host/errno.ts';
import { sourceStack } from '../../host/source-stack.ts';
import { fileBytes } from '../../base/file-text.ts';
import { renderProblem, type Problem, problem, type Result } from '../../base/problem.ts';
import { exitCode, type ExitCode } from '../../client/exit-code.ts';
import type { Flags } from './options.ts';

export interface Terminal {
  /** Writes data to stdout, exactly as given; a terminal gets `onTerminal(text)`. */
  out(text: string): void;
  /** Writes messages to stderr, in the same way. */
  err(text: string): void;
  /** Writes text that moves the cursor; absent: `out` and `err` do. */
  readonly draw?: (text: string, to: 'out' | 'err') => void;
  /** True when stderr is a terminal: progress may be shown there. */
  readonly isWatched: boolean;
  /** True when stdout is a terminal. */
  readonly isOutWatched: boolean;
  /** Set while a command reports its changes as JSON (json-report.ts). */
  readonly account?: Account;
}

/** The report of a command; it grows while the command runs. */
export interface Account {
  readonly changes: Change[];
  readonly findings: Problem[];
  /** With `--dry-run`: what would change. */
  diff?: string;
  /** Of the commands of a kind of data: what it does, or would do. */
  steps?: readonly string[];
}

/** Kinds of elements in the configuration of a cluster. */
export type CibPart =
  | 'property'
  | 'node'
  | 'resource'
  | 'constraint'
  | 'fencing-level'
  | 'defaults'
  | 'tag'
  | 'alert'
  | 'acl';

/** A change that a command has made, as its JSON report shows it. */
export type Change =
  | { readonly kind: 'file'; readonly name: string; readonly state: 'written' | 'removed' }
  | {
      readonly kind: CibPart;
      readonly name: string;
      readonly state: 'created' | 'changed' | 'removed';
    }
  | {
      readonly kind: 'resource';
      readonly name: string;
      readonly state: 'restarted' | 'moved' | 'cleaned';
    }
  | {
      readonly kind: 'service';
      readonly name: string;
      readonly state: 'started' | 'stopped' | 'restarted' | 'enabled' | 'disabled';
    };

/** The terminal of this process. Avoids Node's streams if possible, because they load slowly. */
export function processTerminal(): Terminal {
  const out = writerTo(1, () => process.stdout);
  const err = writerTo(2, () => process.stderr);
  return {
    out: (text) => {
      out(shownAt(1, text));
    },
    err: (text) => {
      err(shownAt(2, text));
    },
    draw: (text, to) => {
      (to === 'out' ? out : err)(text);
    },
    get isWatched() {
      return isPerson(2);
    },
    get isOutWatched() {
      return isPerson(1);
    },
  };
}

/** Checking for a terminal takes longer than comparing the texts, so it comes second. */
function shownAt(descriptor: 1 | 2, text: string): string {
  const shown = onTerminal(text);
  return shown !== text && isPerson(descriptor) ? shown : text;
}

/** Writes synchronously; after the first failure, for example a full pipe, through Node's stream. */
function writerTo(
  descriptor: 1 | 2,
  streamOf: () => NodeJS.WritableStream,
): (text: string) => void {
  let stream: NodeJS.WritableStream | null = null;
  return (text) => {
    let rest = fileBytes(text);
    try {
      while (stream === null && rest.length > 0) rest = rest.subarray(writeSync(descriptor, rest));
    } catch {
      stream = streamOf();
      stream.on('error', noteLostOutput);
    }
    if (rest.length > 0) stream?.write(rest);
  };
}

let isOutputLost = false;

/**
 * A reader that stops early (`booth list | head -1`) is not an error. A full disk is one, and the
 * exit code must say so.
 */
function noteLostOutput(thrown: NodeJS.ErrnoException): void {
  if (thrown.code === 'EPIPE' || isOutputLost) return;
  isOutputLost = true;
  process.exitCode = 1;
  try {
    writeSync(2, `error: cannot write the output: ${thrown.message}\n`);
  } catch {
    // stderr fails too: only the exit code is left.
  }
}

/** Only a device can be a terminal. Node's streams, which know it, load slowly. */
const isPerson = (descriptor: 1 | 2): boolean => {
  try {
    const streamOf = { 1: () => process.stdout, 2: () => process.stderr }[descriptor];
    return fstatSync(descriptor).isCharacterDevice() && streamOf().isTTY;
  } catch {
    return false;
  }
};

/** Prints one line on stderr, for example `info: …`. */
export const tell = (
  terminal: Terminal,
  level: 'info' | 'warning' | 'error',
  text: string,
): void => {
  terminal.err(`${level}: ${text}\n`);
};

/** Shows the result of `--dry-run`. */
export const showDiff = (terminal: Terminal, diff: string): void => {
  if (terminal.account === undefined) terminal.out(diff);
  else terminal.account.diff = diff;
};

/** The element only serves to compute `where`, so JSON output omits it. */
const withoutElement = ({ element: _, ...found }: Problem): Problem => found;

/** Prints problems on stderr, one per line, and adds them to the JSON report. */
export const tellProblems = (terminal: Terminal, problems: readonly Problem[]): void => {
  for (const found of problems) terminal.err(`${renderProblem(found)}\n`);
  terminal.account?.findings.push(...problems.map(withoutElement));
};

/**
 * Runs a program and sets the exit code of this process. Does not call `process.exit`, which would
 * cut off output that is still on its way through a pipe.
 */
export async function runProgram(
  program: (argv: readonly string[], terminal: Terminal) => Promise<number>,
): Promise<void> {
  const terminal = processTerminal();
  try {
    const code = await program(process.argv.slice(2), terminal);
    process.exitCode = isOutputLost ? 1 : code;
  } catch (thrown) {
    tell(terminal, 'error', thrown instanceof Error ? thrown.message : String(thrown));
    if (isBug(thrown)) terminal.err(`${printable(sourceStack(thrown.stack ?? ''))}\n`);
    process.exitCode = 1;
  }
}

/** Node's own errors have a code, and are usually caused by the input. */
const isBug = (thrown: unknown): thrown is Error =>
  [AssertionFailure, TypeError, ReferenceError].some((kind) => thrown instanceof kind) &&
  systemErrorCode(thrown) === undefined;

/** Prints one indented JSON document. */
export const printJson = (terminal: Terminal, document: unknown): void => {
  terminal.out(`${JSON.stringify(document, null, 2)}\n`);
};

/** Also works for a command line that cannot be parsed. */
export const isJsonWanted = (argv: readonly string[]): boolean =>
  /--(?:output-format[= ])?json(?: |$)/.test(argv.join(' '));

/** `formats`: values that the command accepts. */
export const wrongFormat = (given: string, formats: readonly string[]): Problem =>
  problem('usage', `--output-format must be ${formats.join(' or ')}, got "${given}"`);

/** Prints a parsed text answer as JSON, or the reason why it could not be parsed. */
export function printParsed<T>(
  terminal: Terminal,
  parsed: Result<T, Problem>,
  documentOf: (value: T) => unknown,
): ExitCode {
  if (!parsed.ok) {
    tellProblems(terminal, [parsed.error]);
    return exitCode.failure;
  }
  printJson(terminal, documentOf(parsed.value));
  return exitCode.success;
}

/**
 * Prints the text of an answer. The HMAC does not protect this text, so control characters are
 * escaped on a terminal; through a pipe the text stays byte for byte.
 */
export const printAnswerText = (terminal: Terminal, text: string): void => {
  const shown = printable(text);
  terminal.out(shown !== text && terminal.isOutWatched ? shown : text);
};

const escaped = (character: string): string =>
  `\\x${character.charCodeAt(0).toString(16).padStart(2, '0')}`;

/** Escapes control characters as `\xNN`, except newline and tab. */
export const printable = (text: string): string =>
  text.replaceAll(/[\u0000-\u0008\u000b-\u001f\u007f-\u009f]/g, escaped);

/** The same, but keeps the colours of this program. No text of users or other hosts can move the cursor. */
export const onTerminal = (text: string): string =>
  text.replaceAll(/\u001b\[(?:0|3[1-3])m|[\u0000-\u0008\u000b-\u001f\u007f-\u009f]/g, (found) =>
    found.length > 1 ? found : escaped(found),
  );

/** Prints `Error: …` or `Warning: …` lines, as pcs does, and returns exit code 1. */
export function tellErrors(terminal: Terminal, problems: readonly Problem[]): ExitCode {
  for (const found of problems) terminal.err(`${pcsStyle(found)}\n`);
  if (problems.some(({ message }) => lacksRoot(message)))
    terminal.err('info: run the command with sudo\n');
  terminal.account?.findings.push(...problems.map(withoutElement));
  return exitCode.failure;
}

/** How a program says what is wrong: in the style of pcs, or of booth. */
export type Manner = 'pcs' | 'booth';

/** Prints problems in the style of the program and returns exit code 1. */
export const tellErrorsAs = (
  { manner }: { readonly manner: Manner },
  terminal: Terminal,
  problems: readonly Problem[],
): ExitCode =>
  manner === 'pcs' ? tellErrors(terminal, problems) : tellErrorsPlainly(terminal, problems);

/** Prints `error: …` or `warning: …` lines, as booth does, and returns exit code 1. */
export function tellErrorsPlainly(terminal: Terminal, problems: readonly Problem[]): ExitCode {
  tellProblems(terminal, problems);
  return exitCode.failure;
}

/** `Error: …` or `Warning: …`, then file and line if the problem has them. */
function pcsStyle(found: Problem): string {
  const prefix = found.severity === 'error' ? 'Error' : 'Warning';
  return `${prefix}: ${renderProblem(found).replace(`${found.severity}: `, '')}`;
}

/** A running daemon keeps its old configuration until it is told to reload. */
export const tellReload = ({ flags }: { readonly flags: Flags }, terminal: Terminal): void => {
  const message = `a running daemon uses the change after "geo booth reload${ringWords(flags)}"`;
  tell(terminal, 'info', message);
};

/** The options that select the ring, for a command that is to be typed next; each begins with a space. */
export function ringWords(flags: Flags): string {
  const [name, path] = [flags.get('--name'), flags.get('--config')];
  return name !== undefined ? ` --name ${name}` : path !== undefined ? ` -c ${path}` : '';
}

/** For steps that are undone later: reports their findings, but not their changes. */
export const withoutChanges = (terminal: Terminal): Terminal =>
  terminal.account === undefined
    ? terminal
    : { ...terminal, account: { ...terminal.account, changes: [] } };
