/**
 * Finds the next possible arguments of a command, for completion. They are read from the usage text in the help,
 * `<ticket> [<site>]` or `[add <resource>...] [remove <resource>...]`, which becomes a state machine whose steps are
 * words, so that brackets can be nested.
 */

/** A word of the usage text: `set`, `<ticket>`, `stop|demote`, `id=<new id>`. */
export type TakenWord = string;

interface State {
  /** null: this step needs no word. */
  readonly word: TakenWord | null;
  readonly next: number[];
}

const END = 0;
/** Brackets inside a word belong to the word: `<node>[=<score>]`. */
const PART = /\s+\|\s+|\[(?=\S)|\]|\.\.\.|(?:<[^>]*>|(?<=[=>])\[[^\]]*\]|\.(?!\.\.)|[^\s[\]<>.])+/g;

/** The possible next words after the typed words, without duplicates. */
export function wordsAfter(takes: string, written: readonly string[]): readonly TakenWord[] {
  const states = statesOf(takes);
  let reached = spread(states, [states.length - 1]);
  for (const word of written) {
    const taken = reached.filter((at) => fits(states[at]?.word ?? null, word));
    reached = spread(
      states,
      taken.flatMap((at) => states[at]?.next ?? []),
    );
  }
  return [...new Set(reached.flatMap((at) => states[at]?.word ?? []))];
}

/** The alternatives in a word: `prefers|avoids`, `loss-policy=stop|demote`. */
export function alternativesOf(word: TakenWord): readonly string[] {
  const [, before = '', values = word] = /^([a-z-]+=)([^<]*)$/.exec(word) ?? [];
  return values.split(/\|(?![^<]*>)/).map((value) => `${before}${value}`);
}

/** A plain word fits only itself; a placeholder fits any text after its plain beginning. */
function fits(taken: TakenWord | null, word: string): boolean {
  if (taken === null) return false;
  return alternativesOf(taken).some((one) => {
    const plain = one.split(/[<[]/)[0] ?? '';
    if (plain === one) return one === word;
    return word.startsWith(plain) && (word.includes('=') || !/^<[^>]*>=/.test(one));
  });
}

/** All states that can be reached without a further word. */
function spread(states: readonly State[], from: readonly number[]): readonly number[] {
  const reached = new Set(from);
  for (const at of reached) {
    if (states[at]?.word === null) for (const next of states[at].next) reached.add(next);
  }
  return [...reached];
}

/** The states of a usage text; the last one is the start. */
function statesOf(takes: string): readonly State[] {
  const parts = takes.match(PART) ?? [];
  const states: State[] = [{ word: null, next: [] }];
  const add = (word: string | null, next: number[]): number => states.push({ word, next }) - 1;
  let at = parts.length - 1;

  /** Reads backwards, so that the following states always exist already. */
  const readAlternatives = (exit: number): number => {
    const entries = [exit];
    for (; at >= 0 && parts[at] !== '['; at -= 1) {
      const part = parts[at] ?? '';
      const entry = entries.at(-1) ?? exit;
      if (part.trim() === '|') entries.push(exit);
      else entries[entries.length - 1] = readItem(entry);
    }
    return add(null, entries);
  };
  const readItem = (exit: number): number => {
    if (parts[at] !== '...') return readOne(exit);
    at -= 1;
    const again = add(null, [exit]);
    const entry = readOne(again);
    states[again]?.next.push(entry);
    return entry;
  };
  const readOne = (exit: number): number => {
    if (parts[at] !== ']') return add(parts[at] ?? '', [exit]);
    at -= 1;
    return add(null, [readAlternatives(exit), exit]);
  };

  add(null, [readAlternatives(END)]);
  return states;
}
