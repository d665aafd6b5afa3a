/** Builds commander's tree from the command table. commander then finds the command of a line, and formats the help. */
import { Command as Node, type HelpConfiguration } from 'commander';
import { exitCodeLines } from '../../client/exit-code.ts';
import { type Call, type Command, type Program, takesText } from './command.ts';
import { type NamedOption, optionOf, optionsNamed } from './options.ts';
import { folded } from './wrap-lines.ts';

/** A command, the name by which it was typed, and the arguments after that name. */
export type Found = Pick<Call, 'command' | 'verb' | 'words'>;

/** Where the words of a line lead. */
export interface Destination {
  /** The leading words that name a command or a group of commands. */
  readonly path: readonly string[];
  /** The command with the longest matching name; null: the words name a group, or nothing. */
  readonly found: Found | null;
}

/** Lets commander follow the words. Only the commands below the first word are built. */
export function follow(
  { commands, nouns }: Pick<Program, 'commands' | 'nouns'>,
  words: readonly string[],
): Destination {
  const rows = new Map<string, Command>();
  let path: readonly string[] = [];
  const arriveAt = (node: Node, at: readonly string[]): Node =>
    node.allowExcessArguments().action(() => void (path = at));
  const root = arriveAt(new Node().helpOption(false).helpCommand(false), []);
  for (const command of commands) {
    for (const name of namesOf(command).filter((one) => one.split(' ')[0] === words[0])) {
      if (!rows.has(name)) rows.set(name, command);
      // Each alias gets a path of its own, because commander's aliases must have the same parent.
      name.split(' ').reduce((parent, word, index, verb) => {
        const known = parent.commands.find((child) => child.name() === word);
        return known ?? arriveAt(parent.command(word), verb.slice(0, index + 1));
      }, root);
    }
  }
  root.parse(['--', ...words], { from: 'user' });
  // `geo resource` is a command, but `geo resource xyz` is an unknown one and not an argument.
  const shortest = Object.hasOwn(nouns, words[0] ?? '') && words.length > 1 ? 2 : 1;
  for (let length = path.length; length >= shortest; length -= 1) {
    const verb = path.slice(0, length);
    const command = rows.get(verb.join(' '));
    if (command !== undefined)
      return { path, found: { command, verb, words: words.slice(length) } };
  }
  return { path, found: null };
}

const namesOf = ({ name }: Command): readonly string[] => name.split('|');

/** The commands that have a name in this group, each under that name. */
export const commandsIn = (
  { commands }: Program,
  group: readonly string[],
): readonly (readonly [name: string, command: Command])[] =>
  commands.flatMap((command) => {
    const start = group.map((word) => `${word} `).join('');
    const name = namesOf(command).find((one) => `${one} `.startsWith(start));
    return name === undefined ? [] : [[name, command] as const];
  });

type Entry = readonly [name: string, description: string, section?: string];

const OTHER = 'Other';

const beginsWith = (name: string, start: string): boolean => `${name} `.startsWith(`${start} `);

/** The heading under which the help of a group lists a command. */
export const sectionOf = ({ sections }: Program, group: readonly string[], name: string): string =>
  Object.entries(sections?.[group.join(' ')] ?? {}).find(([, starts]) =>
    starts.some((start) => beginsWith(name, start)),
  )?.[0] ?? OTHER;

/** A list with sections is an overview, so it has only the first clause of each description. */
function inSections(
  program: Program,
  group: readonly string[],
  entries: readonly Entry[],
): readonly Entry[] {
  const sections = program.sections?.[group.join(' ')];
  if (sections === undefined) return entries;
  const starts = Object.values(sections).flat();
  const rank = ([name]: Entry): number => {
    const index = starts.findIndex((start) => beginsWith(name, start));
    return index < 0 ? starts.length : index;
  };
  return entries
    .toSorted((one, other) => rank(one) - rank(other))
    .map(([name, text]) => [name, text.split('; ')[0] ?? '', sectionOf(program, group, name)]);
}

interface HelpPage {
  /** The first line, without `Usage:`. */
  readonly usage: string;
  readonly description: string;
  readonly flags: readonly NamedOption[];
  readonly commands: readonly Entry[];
  readonly examples: readonly string[];
  /** The last paragraph. */
  readonly end: string;
}

function helpText({ usage, description, flags, commands, examples, end }: HelpPage): string {
  const optional = new Set<string | undefined>(
    flags.filter((one) => one.isValueOptional).map(({ name }) => name),
  );
  const layout: HelpConfiguration = {
    helpWidth: 80,
    minWidthToWrap: 20,
    commandUsage: () => usage,
    subcommandTerm: (child) => child.name(),
    optionTerm: (option) =>
      optional.has(option.long) ? option.flags.replace(/ (<.*>)$/, '[=$1]') : option.flags,
  };
  const node = new Node().description(description).helpOption(false).helpCommand(false);
  for (const one of flags) node.addOption(optionOf(one));
  for (const [name, text, section = 'Commands'] of commands)
    node.addCommand(new Node(name).description(text).helpGroup(`${section}:`));
  const lines = examples.map((example) => `  ${example}\n`).join('');
  return `${node.configureHelp(layout).helpInformation()}\nExamples:\n${lines}\n${end}`;
}

const exitCodesText = (lines: readonly string[]): string =>
  `Exit codes:\n${lines.map((line) => `${folded(line, 5)}\n`).join('')}`;

/** The help of one command. */
export function commandHelp(program: Program, command: Command): string {
  const [name = '', ...others] = namesOf(command);
  const also = others.map((other) => `${program.name} ${other}`).join(', ');
  return helpText({
    usage: takesText(program, command).replace('Usage: ', ''),
    description: also === '' ? command.does : `${command.does}\n\n${folded(`Also: ${also}`, 6)}`,
    flags: optionsNamed([...command.flags, '--help'], program.options),
    commands: [],
    examples: [`${program.name} ${command.example}`],
    end: exitCodesText(exitCodeLines(program.name, name)),
  });
}

/** The help of a group, such as `geo resource`. */
export function groupHelp(program: Program, group: readonly string[]): string {
  const commands = commandsIn(program, group);
  return helpText({
    usage: `${[program.name, ...group].join(' ')} <command>`,
    description: '',
    flags: [],
    commands: inSections(
      program,
      group,
      commands.map(([name, { does }]) => [name, does]),
    ),
    examples: commands.slice(0, 1).map(([, { example }]) => `${program.name} ${example}`),
    end: `"${program.name} help COMMAND" prints the help of a command.\n`,
  });
}

/** The help of a whole program. Commands that share their first word get one line. */
export function programHelp(program: Program): string {
  const { name, does, commands, nouns, examples } = program;
  const single = commands.flatMap((command) => {
    const [first = ''] = namesOf(command);
    return Object.hasOwn(nouns, first.split(' ')[0] ?? '') ? [] : [[first, command] as const];
  });
  const flags = Object.keys(nouns).length === 0 ? commands.flatMap((one) => one.flags) : [];
  return helpText({
    usage: `${name} <command> [options]`,
    description: does,
    flags: optionsNamed([...new Set(flags), '--version', '--help'], program.options),
    commands: inSections(
      program,
      [],
      [
        ...single.map(([one, command]) => [one, command.does] as const),
        ...Object.entries(nouns),
        ['help [<command>]', 'print the help of a command'],
      ],
    ),
    examples,
    end:
      Object.keys(nouns).length === 0
        ? exitCodesText(exitCodeLines(name, null))
        : `${exitCodesText(exitCodeLines(name, ''))}  Some commands have more; "${name} help COMMAND" lists them.\n`,
  });
}
