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

/** Completion knows the words, level by level; help says what each command takes. */
export async function commandsOf(ask: Ask): Promise<readonly CommandRow[]> {
  const rows = new Map<string, CommandRow>();
  const seen = new Set<string>();
  let level: readonly string[] = [''];
  while (level.length > 0) {
    const next = await ask(level.map((name) => ['geo', '__complete', ...wordsOf(name), '']));
    const names = next.flatMap(({ out }, index) =>
      suggested(out).map((word) => [...wordsOf(level[index] ?? ''), word].join(' ')),
    );
    const helps = await ask(names.map((name) => ['geo', ...wordsOf(name), '--help']));
    const texts = helps.map(({ out }) => out);
    // An argument shows the help of the command or group in front of it. Completing it further would never end.
    level = names.filter((_, index) => !seen.has(texts[index] ?? ''));
    for (const text of texts) seen.add(text);
    for (const [index, name] of names.entries()) {
      const text = texts[index] ?? '';
      const row = readHelp(name, text);
      if (row !== null) rows.set(text, row);
    }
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
  const others = paragraph(text, 'The same:').replaceAll('geo ', '').split(', ');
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

/** The same file again. */
export const readCommands = (text: string): readonly CommandRow[] =>
  text
    .trimEnd()
    .split('\n')
    .map((line) => {
      const [names = '', takes = '', options = ''] = line.split('\t');
      const listed = options.split(', ').filter((option) => option !== '');
      return { names: names.split(' | '), takes, options: listed };
    });

/** One line a command: names, what it takes, options; between them tabs. */
export const printCommands = (rows: readonly CommandRow[]): string =>
  rows
    .map(({ names, takes, options }) => [names.join(' | '), takes, options.join(', ')].join('\t'))
    .sort()
    .map((line) => `${line}\n`)
    .join('');
