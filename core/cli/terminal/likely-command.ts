/** Suggests the command that a line with an unknown word most likely means. */
import { nearest } from '../../base/spelling.ts';
import type { Program } from './command.ts';

/** `words[known]` is the first unknown word. Returns names of commands or groups; empty: none is similar. */
export function likelyCommands(
  { commands }: Pick<Program, 'commands'>,
  words: readonly string[],
  known: number,
): readonly string[] {
  const names = commands.flatMap(({ name }) => name.split('|'));
  const meant = corrected(names, words, known);
  const usual = (name: string): string =>
    commands.map((one) => one.name.split('|')).find((all) => all.includes(name))?.[0] ?? name;
  if (meant !== null) return [usual(meant)];
  const [first = '', ...rest] = words;
  const inner = names.flatMap((name) => name.split(' ').slice(1));
  return withWords(names, [nearest(first, inner) ?? first, ...rest]).map(usual);
}

/** The line up to the last word that is like a known one: `boot tiket grnat web` → `booth ticket grant`. */
function corrected(
  names: readonly string[],
  words: readonly string[],
  known: number,
): string | null {
  const sure = words.slice(0, known);
  for (const word of words.slice(known)) {
    const start = sure.map((one) => `${one} `).join('');
    const next = names.flatMap((name) =>
      name.startsWith(start) ? (name.slice(start.length).split(' ')[0] ?? []) : [],
    );
    const meant = nearest(word, next);
    if (meant === null) break;
    sure.push(meant);
  }
  return sure.length === known ? null : sure.join(' ');
}

const SUGGESTIONS_MAX = 3;

/** Commands whose first words were left out: `explain web` → `booth ticket explain`. */
function withWords(names: readonly string[], words: readonly string[]): readonly string[] {
  for (let count = words.length; count > 0; count -= 1) {
    const end = ` ${words.slice(0, count).join(' ')}`;
    const found = names.filter((name) => name.endsWith(end));
    if (found.length > 0) return found.slice(0, SUGGESTIONS_MAX);
  }
  return [];
}
