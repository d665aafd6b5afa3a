/** Makes `docs/all-commands.md` from the command tables, so that the manual lists every command. */
import { boothProgram } from '../../booth/booth-commands.ts';
import { geostoreProgram } from '../../booth/geostore-commands.ts';
import { sectionOf } from '../../terminal/command-tree.ts';
import type { Program } from '../../terminal/command.ts';
import { allCommands, type CommandFacts } from '../completion/command-facts.ts';

const INTRODUCTION = `# All commands

This page is generated from the programs. \`geo help COMMAND\` and the manual pages add the options, the exit codes and an example.
[Commands](commands.md) describes what all commands have in common.

In \`geo booth ticket\`, \`geo booth site\`, \`geo booth member\` and \`geo booth witness\`, you can omit the word \`booth\`.`;

export function commandList(geo: Program): string {
  const nouns = Object.keys(geo.nouns);
  const titleOf = ({ names: [name] }: CommandFacts): string => {
    const [noun = ''] = name.split(' ');
    return nouns.includes(noun) ? `geo ${noun}` : sectionOf(geo, [], name);
  };
  const commands = allCommands(geo);
  const titles = new Set([
    ...Object.keys(geo.sections?.[''] ?? {}),
    ...commands.map(titleOf).filter((title) => !title.startsWith('geo ')),
    ...nouns.map((noun) => `geo ${noun}`),
  ]);
  const tables = [...titles].flatMap((title) => {
    const own = commands.filter((command) => titleOf(command) === title);
    return own.length === 0 ? [] : [table(title, geo, own)];
  });
  const others = [boothProgram, geostoreProgram].map((program) =>
    table(program.name, program, allCommands(program)),
  );
  return `${[INTRODUCTION, ...tables, ...others].join('\n\n')}\n`;
}

function table(title: string, { name }: Program, commands: readonly CommandFacts[]): string {
  const rows = commands.map(({ names: [first, ...aliases], takes, does }) => {
    const usage = `${name} ${first} ${takes.replaceAll(/\s+/g, ' ')}`.trimEnd();
    const text = `${does.charAt(0).toUpperCase()}${does.slice(1).replaceAll(/[<*_]/g, '\\$&')}.`;
    const also = aliases.map((alias) => `\`${name} ${alias}\``).join(', ');
    const cells = [`\`${usage}\``, also === '' ? text : `${text} Also: ${also}.`];
    return `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`;
  });
  return [`## ${title}`, '', '| Command | What it does |', '|---|---|', ...rows].join('\n');
}
