/**
 * Completes the last word of a command line of geo with commands, options and existing names. The caller provides the
 * names.
 */
import type { CommandFacts, OptionFacts } from './command-facts.ts';
import { alternativesOf, wordsAfter } from './next-arguments.ts';

export interface Suggestion {
  readonly word: string;
  /** One line, which may be empty. */
  readonly help: string;
}

/**
 * Returns the names for a placeholder of the help (`ticket`, `site`, `resource`) in a command, after the words that are
 * `written` behind it. Options come with each value (`kind=Optional`). Null: file names, which the shell completes.
 */
export type NamesOf = (
  kind: string,
  command: string,
  written: readonly string[],
) => readonly string[] | null;

export interface Completion {
  readonly suggestions: readonly Suggestion[];
  readonly isFileWanted: boolean;
}

const nothing: Completion = { suggestions: [], isFileWanted: false };

/** `before`: the complete words after `geo`; `current`: the beginning of the next word, which may be empty. */
export function completeLine(
  commands: readonly CommandFacts[],
  before: readonly string[],
  current: string,
  namesOf: NamesOf,
): Completion {
  const { words, open } = withoutOptions(commands, before);
  const found = findCommand(commands, words);
  const written = words.slice(found?.name.split(' ').length ?? 0);
  const named = (taken: string): Completion =>
    namesFor(taken, (kind) => namesOf(kind, found?.name ?? '', written));
  if (open !== null) return only(named(`<${open}>`), current);
  const [, option = '', value] = /^(--[^=]+)=(.*)$/s.exec(current) ?? [];
  if (value !== undefined) {
    const kind = optionOf(commands, option)?.value ?? null;
    if (kind === null) return nothing;
    const { suggestions, isFileWanted } = named(`<${kind}>`);
    const whole = suggestions.map(({ word, help }) => ({ word: `${option}=${word}`, help }));
    return only({ suggestions: whole, isFileWanted }, current);
  }
  if (current.startsWith('-')) return only(optionsOf(found?.command ?? null), current);
  const next = nextWords(commands, words);
  if (found === null) return only({ suggestions: next, isFileWanted: false }, current);
  const parts = wordsAfter(found.command.takes, written).map(named);
  const suggestions = [...next, ...parts.flatMap((part) => part.suggestions)];
  return only({ suggestions, isFileWanted: parts.some((part) => part.isFileWanted) }, current);
}

/** The suggestions that begin with the typed part of the word, without duplicates; values only after their `=`. */
function only({ suggestions, isFileWanted }: Completion, current: string): Completion {
  const fitting = suggestions
    .filter(({ word }) => word.startsWith(current))
    .map(({ word, help }) => ({
      word: current.includes('=') ? word : word.replace(/(?<==).*/s, ''),
      help,
    }));
  const byWord = new Map(fitting.toReversed().map((one) => [one.word, one]));
  return { suggestions: [...byWord.values()].toReversed(), isFileWanted };
}

interface Line {
  readonly words: readonly string[];
  /** Placeholder of the value that the last option still needs; null: it needs none. */
  readonly open: string | null;
}

function withoutOptions(commands: readonly CommandFacts[], before: readonly string[]): Line {
  const words: string[] = [];
  let open: string | null = null;
  for (const word of before) {
    if (open !== null) open = null;
    else if (!word.startsWith('-')) words.push(word);
    else if (!word.includes('=')) open = optionOf(commands, word)?.value ?? null;
  }
  return { words: words[0] === 'help' ? words.slice(1) : words, open };
}

/** Any command will do, as an option has the same meaning in all commands. */
const optionOf = (commands: readonly CommandFacts[], spelling: string): OptionFacts | undefined =>
  commands.flatMap(({ options }) => options).find(({ spellings }) => spellings.includes(spelling));

interface Found {
  readonly command: CommandFacts;
  /** The name or alias that was typed. */
  readonly name: string;
}

/** The longest command name that the line begins with; null: no command is complete yet. */
function findCommand(commands: readonly CommandFacts[], words: readonly string[]): Found | null {
  const line = `${words.join(' ')} `;
  const found = commands.flatMap((command) =>
    command.names
      .filter((name) => line.startsWith(`${name} `))
      .map((name): Found => ({ command, name })),
  );
  return found.toSorted((one, other) => other.name.length - one.name.length)[0] ?? null;
}

/** The next words of all commands that begin with the line. */
function nextWords(
  commands: readonly CommandFacts[],
  words: readonly string[],
): readonly Suggestion[] {
  return commands.flatMap(({ names, does }) =>
    names.flatMap((name): readonly Suggestion[] => {
      const all = name.split(' ');
      const word = all[words.length];
      if (word === undefined || words.some((one, index) => all[index] !== one)) return [];
      return [{ word, help: all.length === words.length + 1 ? does : '' }];
    }),
  );
}

const optionsOf = (command: CommandFacts | null): Completion => ({
  suggestions: [
    ...(command?.options ?? []).flatMap(({ spellings, help }) =>
      spellings.map((word) => ({ word, help })),
    ),
    { word: '--help', help: 'print this help' },
  ],
  isFileWanted: false,
});

/** Suggestions for one word of `takes`: the word itself, or names in place of its placeholder (`ticket=<ticket>`). */
function namesFor(taken: string, namesOf: (kind: string) => readonly string[] | null): Completion {
  const suggestions: Suggestion[] = [];
  let isFileWanted = false;
  for (const word of alternativesOf(taken)) {
    const [, plain = '', kind] = /^([^<[]*)(?:<([^>]+)>)?/.exec(word) ?? [];
    const names = kind === undefined ? [''] : namesOf(kind);
    if (names === null) isFileWanted = true;
    else if (names.length === 0 && plain !== '') suggestions.push({ word: plain, help: '' });
    else suggestions.push(...names.map((name) => ({ word: `${plain}${name}`, help: '' })));
  }
  return { suggestions, isFileWanted };
}
