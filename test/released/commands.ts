/** The commands of geo with their options, as a release's own completion and help tell them. */
import type { Answer, Line } from './run-lines.ts';

export interface CommandRow {
  /** The words behind `geo`; others of the same meaning follow. */
  readonly names: readonly string[];
  /** What follows them, in the words of the help. */
  readonly takes: string;
  /** `-c --config FILE`: all spellings, and what stands for the value if there is one. */
  readonly options: readonly string[];
}

type Ask = (lines: readonly Line[]) => Promise<readonly Answer[]>;

/** Words behind `geo` whose completions are asked for next. */
interface Lead {
  readonly name: string;
  /** What could be typed in place of its last word. */
  readonly siblings: readonly string[];
  /** False: its help is that of a shorter name. It is an argument, or a word like `set` in `resource defaults set`. */
  readonly isNew: boolean;
}

/** Completion knows the words, level by level; help says what each command takes. */
export async function commandsOf(ask: Ask): Promise<readonly CommandRow[]> {
  const rows = new Map<string, CommandRow>();
  const seen = new Set<string>();
  let level: readonly Lead[] = [{ name: '', siblings: [], isNew: true }];
  while (level.length > 0) {
    const next = await ask(level.map(({ name }) => ['geo', '__complete', ...wordsOf(name), '']));
    const found = level.flatMap((parent, index) => {
      const siblings = suggested(next[index]?.out ?? '');
      // A list of arguments, such as the names of properties, can be completed without end.
      const isList = !parent.isNew && siblings.every((word) => parent.siblings.includes(word));
      const names = isList ? [] : siblings.map((word) => [...wordsOf(parent.name), word].join(' '));
      return names.map((name) => ({ name, siblings, parent }));
    });
    const helps = await ask(found.map(({ name }) => ['geo', ...wordsOf(name), '--help']));
    const leads = found.map((one, index) => {
      const text = helps[index]?.out ?? '';
      return { ...one, text, isNew: !seen.has(text) };
    });
    for (const { name, text } of leads) {
      const row = readHelp(name, text);
      if (row !== null && !rows.has(text)) rows.set(text, row);
      seen.add(text);
    }
    level = leads.filter(({ isNew, parent }) => isNew || parent.isNew);
  }
  return [...rows.values()];
}

const wordsOf = (name: string): readonly string[] => name.split(' ').filter((word) => word !== '');

const suggested = (out: string): readonly string[] =>
  out
    .split('\n')
    .map((line) => line.split('\t')[0] ?? '')
    .filter((word) => /^[a-z][a-z-]*$/.test(word));

/** Lines that are broken go on with blanks. */
const paragraph = (text: string, start: string): string =>
  new RegExp(`^${start} ((?:.|\\n )*)$`, 'm').exec(text)?.[1]?.replaceAll(/\s+/g, ' ') ?? '';

/** null: a group of commands, or a command's other name. */
function readHelp(name: string, text: string): CommandRow | null {
  const usage = `${paragraph(text, 'Usage:')} `;
  if (!usage.startsWith(`geo ${name} `)) return null;
  const takes = usage.slice(`geo ${name} `.length).replace('[options] ', '').trim();
  if (takes === '<command>' || takes === '[command]') return null;
  const others = paragraph(text, '(?:Also|The same):').replaceAll('geo ', '').split(', ');
  const options = text.matchAll(/^ {2}(-[^ ,]+(?:, --[^ ]+)?)(?: <([^>]+)>)?(?: |$)/gm);
  return {
    names: [name, ...others.filter((other) => other !== '')],
    takes,
    options: [...options]
      .map(([, spellings = '', value]) =>
        [...spellings.split(', '), ...(value === undefined ? [] : [value.toUpperCase()])].join(' '),
      )
      .filter((option) => option !== '-h --help'),
  };
}

/** One line a command: names, what it takes, options; between them tabs. */
export const printCommands = (rows: readonly CommandRow[]): string =>
  rows
    .map(({ names, takes, options }) => [names.join(' | '), takes, options.join(', ')].join('\t'))
    .sort()
    .map((line) => `${line}\n`)
    .join('');
