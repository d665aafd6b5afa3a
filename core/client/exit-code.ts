/**
 * Exit codes of all programs, in one table that their help texts show.
 *
 * Differs from booth: a client that stops waiting for the outcome of a grant or revoke exits with 3;
 * booth exits with 0, although the outcome is unknown.
 */
export const exitCode = {
  success: 0,
  failure: 1,
  /** The named site is not configured, or gave no definite answer. */
  unknownSite: 2,
  /** Of `geo diff`, which like diff(1) uses 1 for differences. */
  trouble: 2,
  /** The request was accepted, but its outcome is not known yet. */
  undecided: 3,
  /** Done on some hosts, failed on others. */
  partly: 4,
  /** Warnings, but no errors. */
  attention: 5,
  notRunning: 7,
} as const;

export type ExitCode = (typeof exitCode)[keyof typeof exitCode];

/** Names by which the programs are started. */
export type ProgramName = 'geo' | 'boothd' | 'booth' | 'geostore' | 'booth-keygen';

interface ExitCodeRow {
  readonly code: ExitCode;
  readonly meaning: string;
  readonly programs: readonly ProgramName[];
  /** The last words of the commands that can return the code; empty: all commands. */
  readonly commands: readonly string[];
}

const all: readonly ProgramName[] = ['geo', 'boothd', 'booth', 'geostore', 'booth-keygen'];
const booth: readonly ProgramName[] = ['boothd', 'booth'];

const rows: readonly (readonly [ExitCode, readonly ProgramName[], readonly string[], string])[] = [
  [exitCode.success, all, [], 'success'],
  [
    exitCode.success,
    ['geo', ...booth],
    ['grant'],
    'also if the cluster has not stored the grant yet',
  ],
  [exitCode.success, ['geo', ...booth], ['revoke'], 'also if no site held the ticket'],
  [exitCode.failure, all, [], 'refused or failed; the reason is on stderr'],
  [exitCode.failure, ['geo'], ['geo status'], 'with --check: WARNING'],
  [exitCode.failure, ['geo'], ['geo diff'], 'there are differences'],
  [exitCode.trouble, ['geo'], ['geo diff'], 'refused or failed; the reason is on stderr'],
  [exitCode.unknownSite, ['geo'], ['geo status'], 'with --check: CRITICAL'],
  [
    exitCode.unknownSite,
    [...booth, 'geostore'],
    ['list', 'peers', 'get'],
    '-s names no configured member, or the member gave no definite answer',
  ],
  [
    exitCode.undecided,
    ['geo', ...booth],
    ['grant', 'revoke', 'geo move', 'drill'],
    'accepted, but the outcome is not known yet; see "booth list"',
  ],
  [exitCode.undecided, ['geo'], ['geo status'], 'with --check: UNKNOWN'],
  [exitCode.undecided, ['geo'], ['ticket held'], 'unknown, because the daemon does not answer'],
  [
    exitCode.partly,
    ['geo'],
    ['host auth', 'booth sync', 'member restrict', 'site drain', 'geo standby'],
    'partly done, partly failed',
  ],
  [
    exitCode.partly,
    ['geo'],
    ['geo apply'],
    'other hosts have to join first, or need a step by hand',
  ],
  [exitCode.attention, ['geo'], ['doctor'], 'warnings, but no errors'],
  [exitCode.attention, ['geo'], ['booth health'], 'the daemon works, but something else does not'],
  [exitCode.attention, ['geo'], ['drill'], 'the downtime exceeded the target'],
  [exitCode.notRunning, booth, ['status'], 'the daemon is not running on this host'],
  [exitCode.notRunning, ['geo'], ['booth health'], 'the daemon is not running on this host'],
];

/** One row for each meaning. The help and the manual are generated from it. */
export const exitCodeTable: readonly ExitCodeRow[] = rows.map(
  ([code, programs, commands, meaning]) => ({ code, programs, commands, meaning }),
);

/** `grant, revoke: accepted, but …` */
export const meaningWithCommands = ({ commands, meaning }: ExitCodeRow): string =>
  commands.length === 0 ? meaning : `${commands.join(', ')}: ${meaning}`;

/** The exit codes of a command as lines of its help; null: those of the whole program. */
export function exitCodeLines(program: ProgramName, command: string | null): readonly string[] {
  const applies = ({ programs, commands }: ExitCodeRow): boolean =>
    programs.includes(program) &&
    (command === null ||
      commands.length === 0 ||
      commands.some((end) => ` ${program} ${command}`.endsWith(` ${end}`)));
  return exitCodeTable
    .filter(applies)
    .filter(
      ({ code, commands }) =>
        command !== 'diff' || code !== exitCode.failure || commands.length > 0,
    )
    .map((row) => `  ${row.code}  ${command === null ? meaningWithCommands(row) : row.meaning}`);
}
