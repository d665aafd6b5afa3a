/**
 * Runs a command line of geo, booth, boothd or geostore: finds the command, checks its options and
 * starts its handler. `help` may come first, or after a group of commands.
 */
import { problem, type Problem, err, ok, type Result } from '../../base/problem.ts';
import { commit, versionLine } from '../../base/version.ts';
import { configPath } from '../../base/config-path.ts';
import { resolveHere, type Here } from '../../client/here/here.ts';
import { exitCode, type ExitCode } from '../../client/exit-code.ts';
import { isJsonWanted, wrongFormat, type Terminal, tellErrorsAs } from './terminal.ts';
import { type Call, type Program, misused, misusedBecause } from './command.ts';
import {
  type Found,
  commandHelp,
  commandsIn,
  follow,
  groupHelp,
  programHelp,
} from './command-tree.ts';
import { withJsonReport } from './json-report.ts';
import { likelyCommands } from './likely-command.ts';
import { type FlagName, type Flags, type Line, readRequestTimeout } from './options.ts';
import { readLine } from './read-line.ts';

/** Resolves with the exit code of the process. */
export function runLine(
  program: Program,
  typed: readonly string[],
  terminal: Terminal,
): Promise<number> {
  return runWords(program, program.respell?.(typed) ?? typed, terminal);
}

async function runWords(
  program: Program,
  argv: readonly string[],
  terminal: Terminal,
): Promise<number> {
  const line = readLine(argv, program.options);
  const instead = await findInstead(program, argv, line.ok ? line.value.words : plainWords(argv));
  if (instead !== null) return run({ ...instead, ...emptyLine }, { program, argv }, terminal);
  if (!line.ok) return refuseLine(program, { argv, fault: line.error }, terminal);
  const { words, isHelp } = withoutHelp(program, line.value);
  const [first] = words;
  if (first === 'version' || (first === undefined && line.value.flags.has('--version'))) {
    terminal.out(versionOf(program));
    return exitCode.success;
  }
  if (first === undefined) return helpOfProgram(program, isHelp, terminal);
  const { path, found } = follow(program, words);
  const isGroup = words.length === 1 && Object.hasOwn(program.nouns, first);
  const isWhole = found?.verb.length === words.length || line.value.flags.has('--help');
  if (found === null || (isHelp && (isGroup || !isWhole))) {
    return listCommands(program, { words, path, isHelp }, terminal);
  }
  if (isHelp) {
    terminal.out(commandHelp(program, found.command));
    return exitCode.success;
  }
  return run({ ...line.value, ...found }, { program, argv }, terminal);
}

/** The output of booth's commands keeps its exact form. */
const versionOf = ({ name, manner }: Program): string =>
  versionLine(name, manner === 'booth' ? null : commit);

const emptyLine: Omit<Line, 'words'> = { flags: new Map(), given: [] };

async function run(
  line: Found & Line,
  { program, argv }: Pick<Call, 'program' | 'argv'>,
  terminal: Terminal,
): Promise<number> {
  const read = settingsIn(line);
  const settings = read.ok ? read.value : { ...defaults, format: 'json' };
  // Spreading `here` would resolve it.
  const call: Call = Object.assign(hereOf(line.flags), { ...line, program, argv, ...settings });
  const start = async (to: Terminal): Promise<number> => {
    const refused = refusalOf(call);
    if (refused !== null) return misusedBecause(call, to, refused);
    if (!read.ok) return misused(call, to, [read.error]);
    if (isAboutOwnCluster(call)) tellErrorsAs(program, to, call.here.clusterDoubts);
    return (program.run ?? line.command.run)(call, to);
  };
  const isReported = line.flags.get('--output-format') === 'json' && program.manner === 'pcs';
  if (!isReported) return start(terminal);
  const report = { changes: [], findings: [] };
  const isTrial = line.flags.has('--dry-run');
  return withJsonReport(start, terminal, isTrial ? { ...report, diff: '' } : report);
}

/** The reason why the command does not accept the line; null: it does. */
function refusalOf({ command, verb, words, flags, program }: Call): string | null {
  const name = `"${program.name} ${verb.join(' ')}"`;
  const ignoresWords = command.ignores !== undefined;
  if (command.takes === '' && words.length > 0 && !ignoresWords) {
    const hint = command.flags.includes('--cib')
      ? `; to name a file: --cib ${words.join(' ')}`
      : '';
    return `"${words.join(' ')}" is not expected after ${name}${hint}`;
  }
  const { flags: known, ignores = [], alsoTakes = [] } = command;
  // The same options select a member in all commands, also where the state folder alone is enough.
  const self: FlagName[] = known.includes('--state-dir') ? ['--self'] : [];
  const taken = [...known, ...ignores, ...alsoTakes, ...self];
  const foreign = [...flags.keys()].filter((flag) => !taken.includes(flag));
  return foreign.length === 0 ? null : `unknown option '${foreign.join("', '")}' of ${name}`;
}

const isAboutOwnCluster = ({ command, flags }: Call): boolean =>
  command.flags.includes('-f') && !flags.has('-f') && !flags.has('--node');

type Settings = Pick<Call, 'format' | 'requestTimeoutMs'>;
const defaults: Settings = { format: 'text', requestTimeoutMs: null };

/** Checks the options that mean the same in every command. */
function settingsIn({ command, flags }: Found & Pick<Line, 'flags'>): Result<Settings, Problem> {
  const format = flags.get('--output-format') ?? 'text';
  const formats = command.formats ?? ['text', 'json'];
  if (!formats.includes(format)) return err(wrongFormat(format, formats));
  const timeout = readRequestTimeout(flags.get('--request-timeout') ?? null);
  if (!timeout.ok) return timeout;
  const named = flags.get('--name');
  // With -f or --state-dir the command does not need to find the ring.
  const isRingMeant = !flags.has('--state-dir') && !flags.has('-f');
  if (named !== undefined && flags.has('--config') && isRingMeant) {
    return err(problem('usage', '--name and -c both name a configuration; give one of them'));
  }
  if (named === '' || named?.includes('/') === true) {
    const message = `--name must not be empty or contain "/", got "${named}"`;
    return err(problem('usage', message));
  }
  return ok({ format, requestTimeoutMs: timeout.value });
}

/** `here` is resolved when first used, because many commands need neither ring nor cluster. */
export function hereOf(flags: Flags): Pick<Call, 'here'> {
  let here: Here | null = null;
  const name = flags.get('--name');
  const path = name === undefined ? configPath(flags.get('--config')) : `/etc/booth/${name}.conf`;
  return {
    get here() {
      here ??= resolveHere({
        configPath: path,
        self: flags.get('--self') ?? null,
        stateDir: flags.get('--state-dir') ?? null,
      });
      return here;
    },
  };
}

/** Recognizes `geo help booth ticket`, `geo booth ticket --help` and, as in pcs, `geo booth ticket help`. */
function withoutHelp(
  program: Program,
  { words, flags }: Line,
): { readonly words: readonly string[]; readonly isHelp: boolean } {
  if (words[0] === 'help') return { words: words.slice(1), isHelp: true };
  const isLast = words.at(-1) === 'help' && follow(program, words).found === null;
  return isLast
    ? { words: words.slice(0, -1), isHelp: true }
    : { words, isHelp: flags.has('--help') };
}

/** Refuses a line that cannot be parsed; with `--output-format json` the report has the reason too. */
async function refuseLine(
  program: Program,
  { argv, fault }: { readonly argv: readonly string[]; readonly fault: Problem },
  terminal: Terminal,
): Promise<number> {
  const { usageExit } = follow(program, plainWords(argv)).found?.command ?? {};
  const refuse = (to: Terminal): Promise<number> => {
    const exit = tellErrorsAs(program, to, [fault]);
    return Promise.resolve(usageExit ?? exit);
  };
  return isJsonWanted(argv) && program.manner === 'pcs'
    ? withJsonReport(refuse, terminal)
    : refuse(terminal);
}

/** Guesses the words of a line with unknown options. */
const plainWords = (argv: readonly string[]): readonly string[] =>
  argv.filter((word, index) => !word.startsWith('-') && argv[index - 1] !== '-f');

/** Finds a command that only names its replacement, with everything typed after it. */
async function findInstead(
  program: Program,
  argv: readonly string[],
  words: readonly string[],
): Promise<Found | null> {
  if (words.length === 0 || argv.some((word) => word === '-h' || word === '--help')) return null;
  const offered = follow(program, words).found;
  const isWhole = offered?.verb.length === words.length;
  // The remaining words are arguments, except that `status nodes` is a command of pcs and not the status of a ticket.
  const hasArguments = offered !== null && offered.command.takes !== '' && offered.verb.length > 1;
  if (program.replaced === undefined || isWhole || hasArguments) return null;
  const { found } = follow({ commands: [await program.replaced()], nouns: {} }, words);
  if (found === null || found.verb.length <= (offered?.verb.length ?? 0)) return null;
  const rest = [...argv];
  for (const word of found.verb) rest.splice(rest.indexOf(word), 1);
  return { ...found, words: rest };
}

/** Without any command, pcs prints the help as an error on stderr, and booth prints it on stdout. */
function helpOfProgram(program: Program, isHelp: boolean, terminal: Terminal): ExitCode {
  const isAnswer = isHelp || program.manner === 'booth';
  if (isAnswer) terminal.out(programHelp(program));
  else terminal.err(programHelp(program));
  return isAnswer ? exitCode.success : exitCode.failure;
}

/** Lists the commands of a group: on stdout if help was requested, else as an error. Suggests a command for an unknown word. */
function listCommands(
  program: Program,
  {
    words,
    path,
    isHelp,
  }: Record<'words' | 'path', readonly string[]> & { readonly isHelp: boolean },
  terminal: Terminal,
): ExitCode {
  const [only, ...others] = commandsIn(program, path);
  if (isHelp && only !== undefined && others.length === 0) {
    terminal.out(commandHelp(program, only[1]));
    return exitCode.success;
  }
  const seeList = `"${[program.name, 'help', ...path].join(' ')}" lists the commands`;
  const unknown = words[path.length];
  if (unknown !== undefined) {
    const likely = likelyCommands(program, words, path.length).map(
      (name) => `"${program.name} ${name}"`,
    );
    const next = likely.length === 0 ? seeList : `did you mean ${likely.join(' or ')}?`;
    return tellErrorsAs(program, terminal, [
      problem('usage', `unknown command '${unknown}': ${next}`),
    ]);
  }
  const text = groupHelp(program, path);
  if (isHelp) {
    terminal.out(text);
    return exitCode.success;
  }
  const exit = tellErrorsAs(program, terminal, [problem('usage', `missing command: ${seeList}`)]);
  if (program.manner === 'pcs') terminal.err(`\n${text}`);
  return exit;
}
