/**
 * Defines the rows of the command table: name, arguments, options and handler of each command. Help,
 * completion, manual pages and the command line parser are all made from these rows.
 */
import { type ExitCode, type ProgramName, exitCode } from '../../client/exit-code.ts';
import type { Here } from '../../client/here/here.ts';
import type { DataOperations } from '../../operations/data-kind.ts';
import { folded } from './wrap-lines.ts';
import type { ExtraOptions, FlagName, Flags, Line } from './options.ts';
import { type Terminal, type Manner, tellErrorsAs } from './terminal.ts';
import { problem, type Problem } from '../../base/problem.ts';

export interface Command {
  /** `resource group add`; aliases follow after `|`. */
  readonly name: string;
  /** Arguments after the name, as the help shows them. */
  readonly takes: string;
  /** Description in the help: one line, lower case. */
  readonly does: string;
  readonly flags: readonly FlagName[];
  /** Options that booth accepts here without effect. If present, surplus words are ignored too. */
  readonly ignores?: readonly FlagName[];
  /** Options that are accepted but not shown, because another form does the same. */
  readonly alsoTakes?: readonly FlagName[];
  /** Index of the word that names a member of the ring. */
  readonly memberAt?: number;
  /** That word may also name a location. */
  readonly takesLocation?: true;
  /** Index of the word that names a trusted host, which may be a member. */
  readonly hostAt?: number;
  /** Its messages show members by their names. */
  readonly showsNames?: true;
  /** The exit code of a wrong command line, if 1 has another meaning. */
  readonly usageExit?: ExitCode;
  /** Example without the name of the program. */
  readonly example: string;
  /** Values of `--output-format`; default: text and json. */
  readonly formats?: readonly string[];
  /** Resolves with the exit code of the process. */
  readonly run: (call: Call, terminal: Terminal) => Promise<number>;
}

/** Arguments of a command's handler; all options are known and valid. */
export interface Call extends Line {
  readonly program: Program;
  readonly command: Command;
  /** The name of the command as typed. */
  readonly verb: readonly string[];
  /** Words after the name. */
  readonly words: readonly string[];
  readonly flags: Flags;
  /** `--output-format`; default: `text`. */
  readonly format: string;
  /** `--request-timeout`; null: each request has its own default. */
  readonly requestTimeoutMs: number | null;
  /** The ring, member and cluster that the options select. */
  readonly here: Here;
  /** The whole command line as typed. */
  readonly argv: readonly string[];
}

/**
 * For each group of commands, the headings of its help, each with the names that the commands below it begin with.
 * The key `''` is the program itself.
 */
export type HelpSections = Readonly<Record<string, Readonly<Record<string, readonly string[]>>>>;

/** A program with its commands. */
export interface Program {
  readonly name: ProgramName;
  /** One sentence. */
  readonly does: string;
  readonly commands: readonly Command[];
  readonly options?: ExtraOptions;
  readonly loadKinds?: () => Promise<readonly DataOperations[]>;
  /** One row for all commands that are not offered; it names what to use instead, and takes any option. */
  readonly replaced?: () => Promise<Command>;
  /** Rewrites a line before it is read. */
  readonly respell?: (argv: readonly string[]) => readonly string[];
  /** Runs a command whose line is valid; default: its own `run`. */
  readonly run?: Command['run'];
  /** First words that several commands share, each with a description. */
  readonly nouns: Readonly<Record<string, string>>;
  readonly sections?: HelpSections;
  readonly examples: readonly string[];
  /**
   * `pcs`: errors also show the usage, and `--output-format json` always prints a document.
   * `booth`: errors are one line, and only data goes to stdout.
   */
  readonly manner: Manner;
}

export const kindsOf = async ({ program }: Call): Promise<readonly DataOperations[]> =>
  (await program.loadKinds?.()) ?? [];

/** Options that select a ring. */
export const ringFlags: readonly FlagName[] = ['--name', '--config'];
/** Options that name the site of a ticket as well as a word does: `--to` of release 0.1.0-first, `-s` of booth. */
export const siteFlags: readonly FlagName[] = ['--to', '-s'];
/** Options that select a CIB. */
export const cibFlags: readonly FlagName[] = ['-f', '--state-dir', '--config', '--name'];
/** Options of every command that changes the CIB. */
export const editFlags: readonly FlagName[] = [
  ...cibFlags,
  '--dry-run',
  '--force',
  '--wait',
  '--output-format',
];

/** True if the command can change a CIB: such commands have `--wait`, or `-f` with `--dry-run`. */
export const changesCib = ({ flags }: Command): boolean =>
  flags.includes('--wait') || (flags.includes('-f') && flags.includes('--dry-run'));

/** `Usage: geo resource create <id> …`. */
export const takesText = (program: Program, { name, takes }: Command): string =>
  folded(`Usage: ${program.name} ${name.split('|')[0] ?? ''} ${takes}`.trimEnd(), 11);

/** Refuses with several reasons. */
export function misused(call: Call, terminal: Terminal, problems: readonly Problem[]): ExitCode {
  tellErrorsAs(call.program, terminal, problems);
  if (call.program.manner === 'pcs') {
    terminal.err(`\n${takesText(call.program, call.command)}\n`);
  }
  return call.command.usageExit ?? exitCode.failure;
}

/** Refuses with one reason. */
export const misusedBecause = (call: Call, terminal: Terminal, message: string): ExitCode =>
  misused(call, terminal, [problem('usage', message)]);
