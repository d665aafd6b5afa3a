/**
 * What a mutant is: the sources with one promise broken on purpose, as an edit of their text. The
 * sources know nothing of it; a mutant exists only in the program that its run is bundled into.
 */
import type { Search } from '../explore/explore.ts';

/** `find` stands in the file exactly once, or the mutant is out of date and its run fails. */
export interface Edit {
  /** From the top of the repository. */
  readonly file: string;
  readonly find: string;
  readonly replace: string;
}

export type Mutant = Fault & (CaughtBySeeds | CaughtByExplorer);

interface CaughtBySeeds {
  /** Caught within so many seeds, from 0: of its theme, or else without one. */
  readonly seeds: number;
  /** The seed that is known to catch it, where the seeds before it take long. It is tried first. */
  readonly firstSeed?: number;
  readonly search?: never;
}

interface CaughtByExplorer {
  /** The explorer finds a violation within these bounds. */
  readonly search: Search;
  readonly seeds?: never;
  readonly firstSeed?: never;
}

interface Fault {
  /** Kebab case; names it on the command line. */
  readonly name: string;
  /** The rule that it breaks (docs/protocol.md#rules-of-a-ticket). */
  readonly rule: string;
  /** What it does, and which fault of old it brings back. */
  readonly recreates: string;
  /** More than one where a second rule would cover for the broken one; said in `recreates`. */
  readonly edits: readonly Edit[];
  /** Where seeds without a theme rarely bring about what it takes: the directed plan they are drawn around. */
  readonly theme?: string;
  /** Directed plans in each of which it is caught as well. */
  readonly scenarios?: readonly string[];
  /** Only these checkers look, where others would see no more than what follows from it. */
  readonly checkers?: readonly string[];
  /** The assertion that must fail. Without it a mutant runs with all assertions off: they would see it first. */
  readonly claim?: string;
}

/** An edit of a module in `core/ring/ticket`, which is named without its folder and extension. */
export const ticketEdit = (module: string, find: string, replace: string): Edit => ({
  file: `core/ring/ticket/${module}.ts`,
  find,
  replace,
});

const withoutAssertions: Edit = {
  file: 'core/base/assert.ts',
  find: '  if (!condition) throw new AssertionFailure(claim);\n',
  replace: '',
};

export const editsOf = ({ edits, claim }: Mutant): readonly Edit[] =>
  claim === undefined ? [...edits, withoutAssertions] : edits;

/** No mutant states more. */
export const MOST_SEEDS = 20;

/** The file's text with its edits; throws when one does not fit exactly once. */
export function applyEdits(text: string, edits: readonly Edit[]): string {
  return edits.reduce((before, { file, find, replace }) => {
    const pieces = before.split(find);
    if (pieces.length === 2) return pieces.join(replace);
    throw new Error(
      `${file} has ${String(pieces.length - 1)} places like this, expected exactly one; ` +
        `the sources have moved on, bring the mutant after them:\n${find}`,
    );
  }, text);
}
