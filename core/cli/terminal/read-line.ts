/** Splits a command line into arguments and options with commander. As in pcs and booth, options may appear anywhere. */
import { Command as Parser, CommanderError } from 'commander';
import { problem, type Problem, err, ok, type Result } from '../../base/problem.ts';
import { nearest } from '../../base/spelling.ts';
import { storableText } from '../../cluster/xml/characters.ts';
import {
  type ExtraOptions,
  type FlagName,
  type Line,
  type NamedOption,
  allOptions,
  flagSpellings,
  optionOf,
} from './options.ts';

type BySpelling = ReadonlyMap<string, NamedOption>;

const asJson = { name: '--output-format', value: 'json' } as const;

const usage = (message: string): Result<never, Problem> => err(problem('usage', message));

/** Parses a command line. Fails at the first option that is unknown or lacks its value. */
export function readLine(argv: readonly string[], extra?: ExtraOptions): Result<Line, Problem> {
  const unwritable = argv.find((word) => storableText(word).includes('\uFFFD'));
  if (unwritable !== undefined)
    return usage(`${JSON.stringify(unwritable)} has control characters or is not UTF-8`);
  const given: { readonly name: FlagName; readonly value: string }[] = [];
  const parser = new Parser().exitOverride().configureOutput({ outputError: () => undefined });
  const options = allOptions(extra);
  const known: BySpelling = new Map(
    options.flatMap((one) => flagSpellings(one).map((spelling) => [spelling, one])),
  );
  for (const one of options) {
    const [{ name }, option] = [one, optionOf(one)];
    parser.addOption(option).on(`option:${option.name()}`, (value: string | undefined) => {
      given.push(name === '--json' ? asJson : { name, value: unmasked(value ?? '') });
    });
  }
  const end = endOfOptions(argv);
  try {
    const { operands, unknown } = parser.parseOptions(
      argv.slice(0, end).map((word) => masked(word, known)),
    );
    if (unknown[0] !== undefined) return usage(describeUnknown(unknown[0], known));
    const words = operands.map(unmasked);
    const last = given.at(-1)?.name;
    if (last === '--self-fence')
      given.push(...argv.slice(end).map((value) => ({ name: last, value })));
    else words.push(...argv.slice(end));
    return ok({ words, flags: new Map(given.map(({ name, value }) => [name, value])), given });
  } catch (thrown) {
    if (!(thrown instanceof CommanderError)) throw thrown;
    return usage(describeMissingValue(argv.at(-1) ?? '', known));
  }
}

/** Everything after `--self-fence PROGRAM` belongs to that program, including its options. */
function endOfOptions(argv: readonly string[]): number {
  const at = argv.findIndex((word) => word.split('=')[0] === '--self-fence');
  return at < 0 ? argv.length : at + (argv[at] === '--self-fence' ? 2 : 1);
}

/**
 * commander would take the score `-INFINITY` for an option, and the resource in `--wait web` for the value of `--wait`.
 * A NUL hides both from it, because no argument of a process can contain that character.
 */
function masked(word: string, known: BySpelling): string {
  if (/^-(?:inf|infinity|[0-9]+)$/i.test(word)) return `\0${word}`;
  return known.get(word)?.isValueOptional === true ? `${word}=\0` : word;
}

const unmasked = (word: string): string => word.replace(/=?\0/, '');

function describeUnknown(word: string, known: BySpelling): string {
  const [spelling = '', ...value] = word.split('=');
  if (spelling === '--clone') return 'write clone instead of --clone';
  if (known.has(spelling)) return `option '${spelling}' takes no value, got "${value.join('=')}"`;
  // Every single letter is similar to every other, so only long options are suggested.
  const meant = nearest(
    spelling,
    [...known.keys()].filter((one) => one.startsWith('--')),
  );
  return `unknown option '${spelling}'${meant === null ? '' : `: did you mean ${meant}?`}`;
}

/** Only the last word of a line can lack its value. In a group such as `-wc` that is the last letter. */
function describeMissingValue(word: string, known: BySpelling): string {
  const spelling = word.startsWith('--') ? word : `-${word.slice(-1)}`;
  return `option '${spelling}' needs a value: ${known.get(spelling)?.value ?? 'VALUE'}`;
}
