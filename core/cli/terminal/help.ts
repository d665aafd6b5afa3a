/** Writes the help of programs, groups of commands and single commands, from the rows of the command table. */
import { exitCodeTable } from '../../client/exit-code.ts';
import { type Command, type Program, takesText } from './command.ts';
import { folded } from './wrap-lines.ts';
import { type FlagName, flagFacts, flagSpellings } from './options.ts';

/** The help of one command. */
export function commandHelp(program: Program, command: Command): string {
  const others = command.name.split('|').slice(1);
  const names = others.map((name) => `${program.name} ${name}`).join(', ');
  const also = others.length === 0 ? '' : `\n${folded(`Also: ${names}`, 6)}\n`;
  return [
    `${takesText(program, command)}\n\n`,
    `${folded(command.does, 0)}\n${also}`,
    `\nOptions:\n${[...command.flags, '--help' as const].map(flagLine).join('')}`,
    `\nExamples:\n  ${program.name} ${command.example}\n`,
    `\nExit codes:\n${exitLines(program, command)}`,
  ].join('');
}

function exitLines({ name }: Program, { exits = [] }: Command): string {
  const more = exitCodeTable.filter(
    ({ code, programs }) => exits.includes(code) && programs.includes(name),
  );
  const rows = [
    '  0  done',
    '  1  refused or failed; the reason is on stderr',
    ...more.map(({ code, meaning }) => `  ${String(code)}  ${meaning}`),
  ];
  return rows.map((row) => `${folded(row, 5)}\n`).join('');
}

/** Lists the commands that begin with `words`, one per line. */
export function listHelp(
  program: Program,
  words: readonly string[],
  commands: readonly Command[],
): string {
  const group = words.join(' ');
  const [first] = commands;
  return [
    `Usage: ${program.name} ${group} <command>\n\nCommands:\n`,
    ...commands.map((command) => line(nameBelow(command, group), command.does)),
    `\n"${program.name} help COMMAND" prints the help of a command.\n`,
    `\nExamples:\n  ${program.name} ${first?.example ?? group}\n`,
  ].join('');
}

const nameBelow = ({ name }: Command, group: string): string => {
  const names = name.split('|');
  return names.find((one) => `${one} `.startsWith(group)) ?? names[0] ?? '';
};

/** The help of a whole program: commands (those that share a first word as one line), options, exit codes. */
export function programHelp(program: Program): string {
  const { name, does, commands, nouns, examples } = program;
  const single = commands.filter((command) => !(firstWord(command) in nouns));
  const isFlat = Object.keys(nouns).length === 0;
  const flags = new Set(commands.flatMap((command) => command.flags));
  return [
    `Usage: ${name} <command> [options]\n\n${folded(does, 0)}\n\nCommands:\n`,
    ...single.map((command) => line(nameBelow(command, ''), command.does)),
    ...Object.entries(nouns).map(([noun, about]) => line(noun, about)),
    line('help [<command>]', 'print the help of a command'),
    `\nOptions:\n`,
    ...(isFlat ? [...flags].map(flagLine) : []),
    ...(['--version', '--help'] as const).map(flagLine),
    `\nExamples:\n${examples.map((example) => `  ${example}\n`).join('')}`,
    `\nExit codes:\n`,
    ...exitCodeTable
      .filter(({ programs }) => programs.includes(name))
      .map(({ code, meaning }) => `${folded(`  ${String(code)}  ${meaning}`, 5)}\n`),
  ].join('');
}

const firstWord = ({ name }: Command): string => name.split(/[ |]/)[0] ?? '';

function flagLine(name: FlagName): string {
  const { value, help } = flagFacts(name);
  const spellings = flagSpellings(name).join(', ');
  return line(`${spellings}${value === null ? '' : ` <${value.toLowerCase()}>`}`, help);
}

/** Formats name and meaning in two columns. */
function line(name: string, meaning: string): string {
  const width = 30;
  const head = `  ${name}`.padEnd(width);
  const gap = head.length >= width && !head.endsWith(' ') ? `\n${' '.repeat(width)}` : '';
  return `${folded(`${head}${gap}${meaning}`, width)}\n`;
}
