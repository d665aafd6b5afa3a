// Finds the commands of geo in messages and pages, and checks them against the command table.
import { parseAst } from 'vitest/node';
import { type Destination, follow } from '../../core/cli/terminal/command-tree.ts';
import { allOptions, flagSpellings } from '../../core/cli/terminal/options.ts';
import { geo } from '../../site/geo-with-kinds.ts';

/** Stands for an expression in a template. */
const VALUE = '‹›';

/** "geo" is also the subject of sentences, and a part of terms such as "geo attribute". */
const PROSE =
  /^geo (?:(?:attributes?|commands?|as|asks|can|cannot|clears|fences|for|has|is|on|still)\b|clusters?\b(?! [a-z])|[\d-]|crm_)/;

const OTHER_PROGRAMS =
  /(?<=^|: |&& )(?:crm_ticket|chronyc|chmod|df|kill|ping|poweroff|rm|pcs|nft|firewall-cmd|ufw|iptables|systemctl) (?:-|‹|makestep|\d|[a-z]+ [a-z]+$)[^;]*/g;

export interface Mention {
  readonly line: string;
  /** It begins a text or follows a colon, as advice does. A later command of a chain runs with the first one. */
  readonly isAdvice: boolean;
}

/** A command ends at punctuation, at a quotation mark or at the next command. */
function commandsIn(text: string): Mention[] {
  const found = text
    .replaceAll(/='[^'\n]*'/g, '=VALUE')
    .matchAll(/(?<![\w/.-])geo (?:(?!\bgeo |[,.:](?: |$)|&&| \| | #)[^;"`()\n])+/g);
  return [...found]
    .filter(([line]) => !PROSE.test(line))
    .map(({ 0: line, index, input }) => ({
      line: line
        .replaceAll(/(?<=[a-z])‹/g, ' ‹')
        .replaceAll(/\\?\|\S+/g, '')
        .trim(),
      isAdvice: /(?:^|: |^sudo )$/.test(input.slice(Math.max(0, index - 6), index)),
    }));
}

function stringsIn(node, found: string[] = []): string[] {
  if (node === null || typeof node !== 'object') return found;
  if (node.type === 'TemplateLiteral')
    found.push(node.quasis.map(({ value }) => value.cooked).join(VALUE));
  if (node.type === 'JSXText' || (node.type === 'Literal' && typeof node.value === 'string'))
    found.push(node.value);
  for (const key in node) stringsIn(node[key], found);
  return found;
}

/** Those in string literals. Comments are not shown to users. */
export function commandsInSource(path: string, text: string): Mention[] {
  if (!/geo |next|finding\(|bad\(/.test(text)) return [];
  const strings = stringsIn(parseAst(text, { lang: path.endsWith('x') ? 'tsx' : 'ts' }));
  return strings.flatMap((one) => [
    ...commandsIn(one),
    ...(one.match(OTHER_PROGRAMS) ?? []).map((line) => ({ line, isAdvice: true })),
  ]);
}

export const commandsInPage = (text: string): Mention[] =>
  commandsIn(text.replaceAll(/ *\\\n */g, ' '));

const spellings = new Map(
  allOptions(geo.options).flatMap((one) =>
    flagSpellings(one).map((spelling) => [spelling, one.name]),
  ),
);

/** Building the tree of commands is slow, and only the first words choose a command. */
const destinations = new Map<string, Destination>();

function destinationOf(line: string) {
  const typed = line.split(' ').slice(1);
  const argv = geo.respell?.(typed) ?? typed;
  const words = argv.filter((word) => !word.startsWith('-') && word !== 'help');
  const key = words.slice(0, 4).join(' ');
  if (!destinations.has(key)) destinations.set(key, follow(geo, words));
  return { argv, words, ...destinations.get(key) };
}

/** The first name of the row in the command table. Another program is named by its first word. null: the text leaves it open. */
export function nameOfCommand(line: string): string | null {
  const plain = line.replace(/^sudo /, '');
  if (!plain.startsWith('geo ')) return plain.split(' ')[0];
  const { found } = destinationOf(plain);
  return found === null ? null : `geo ${found.command.name.split('|')[0]}`;
}

/** null: geo has the command, and that has all the options of the line. */
export function faultOf(line: string): string | null {
  if (!line.startsWith('geo ')) return null;
  const { argv, words, path, found } = destinationOf(line);
  // The text names a group of commands, or leaves the command open.
  if (found === null)
    return /^(?:$|[A-Z<‹…[{])/.test(words[path.length] ?? '') ? null : 'no such command';
  const { flags, ignores = [], alsoTakes = [] } = found.command;
  const taken = [
    ...flags,
    ...ignores,
    ...alsoTakes,
    '--help',
    ...(flags.includes('--state-dir') ? ['--self'] : []),
  ];
  const unknown = argv
    .flatMap((word) => /^\[?(--?[a-z][\w-]*)(?:[=\]]|$)/.exec(word)?.[1] ?? [])
    .find(
      (option) => !taken.includes(option === '--json' ? '--output-format' : spellings.get(option)),
    );
  return unknown === undefined ? null : `no option ${unknown}`;
}
